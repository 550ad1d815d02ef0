// Cuts and hashes nothing: the members have done that before.
#include "ledger/contracts/archive.h"

#include <algorithm>

#include "crypto/hash.h"
#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view sealed_event = "RangeSealed(uint64,bytes32,uint64,uint64)";
constexpr std::string_view placed_event = "PiecesPlaced(uint64,uint64)";
constexpr uint8_t range_area = 14, placement_area = 15;

Hash32 counts_slot() {
    return slot_key(range_area, 0, 0);
}
Hash32 manifest_slot(uint64_t number) {
    return slot_key(range_area, number + 1, 0);
}
Hash32 bounds_slot(uint64_t number) {
    return slot_key(range_area, number + 1, 1);
}
Hash32 keeper_slot(uint64_t placement, size_t place) {
    return slot_key(placement_area, placement, field_after(1, place));
}

ReadSlot reading(Storage& storage) {
    return [&storage](const Hash32& key) { return storage.read(key); };
}

uint64_t number_of_zone(std::string_view name) {
    if (name.empty()) return 0;
    const Hash32 hash = crypto::sha256(view_of(name));
    return std::max<uint64_t>(1, ByteReader(hash.view()).u64());
}

/// If the operator has not set the capacity, it counts as a terabyte.
uint64_t weight_of(std::optional<uint64_t> capacity_gb) {
    constexpr uint64_t gigabytes_of_one = 1000 / placement::Keeper::weight_usual + 1;
    if (!capacity_gb) return placement::Keeper::weight_usual;
    return std::min((*capacity_gb + gigabytes_of_one - 1) / gigabytes_of_one,
                    placement::Keeper::weight_max);
}

class Archive {
  public:
    Archive(Host& host, Meter& meter, const NativeCall& /*call*/, const Rules& rules)
        : storage_(host, meter, validators_address()), rules_(rules) {}

    static std::span<const Method<Archive>> methods() {
        static constexpr Method<Archive> all[] = {
            {seal_range_signature, false, &Archive::on_seal},
            {place_pieces_signature, false, &Archive::on_place},
        };
        return all;
    }
    Bytes output;

  private:
    Reason on_seal(abi::Decoder& in);
    Reason on_place(abi::Decoder& in);
    /// False: nothing has changed.
    bool place(const chain::MemberSet& members, ArchiveCounts& counts);
    void write_counts(const ArchiveCounts& counts) {
        storage_.write(counts_slot(), U256(0, 0, counts.placements, counts.ranges));
    }

    Storage storage_;
    const Rules& rules_;
};

bool Archive::place(const chain::MemberSet& members, ArchiveCounts& counts) {
    const auto now = current_keepers(storage_, rules_, members);
    if (now == read_keepers(reading(storage_), counts.placements)) return false;
    ++counts.placements;
    storage_.write(slot_key(placement_area, counts.placements, 0),
                   U256(0, 0, now.size(), storage_.host().block().number.value));
    for (size_t i = 0; i < now.size(); ++i)
        storage_.write(keeper_slot(counts.placements, i),
                       U256(0, now[i].zone, now[i].weight, now[i].id.value));
    storage_.emit(placed_event, abi::word_of(counts.placements), abi::word_of(now.size()), {});
    return true;
}

Reason Archive::on_place(abi::Decoder& in) {
    if (!in.done()) return "malformed arguments";
    ArchiveCounts counts = read_archive_counts(reading(storage_));
    if (!place(members_for_call(storage_, rules_.set.charges_long_reads()), counts))
        return "the keepers are those that there were";
    write_counts(counts);
    return std::nullopt;
}

Reason Archive::on_seal(abi::Decoder& in) {
    chain::SealedRange range{.number = in.number64()};
    range.from = Height(in.number64());
    range.upto = Height(in.number64());
    range.manifest = in.hash();
    in.expect(5 * abi::word_bytes);
    const ByteView signature_bytes = in.bytes(chain::member_signature_bytes * chain::members_max);
    if (!in.done() || signature_bytes.size() % chain::member_signature_bytes != 0)
        return "malformed arguments";
    ArchiveCounts counts = read_archive_counts(reading(storage_));
    if (range.number != counts.ranges) return "another range came before";
    const Height after =
        counts.ranges == 0
            ? range.from
            : read_archived_range(reading(storage_), counts.ranges - 1).range.upto.next();
    if (range.from != after || range.from == Height{} || range.upto < range.from ||
        range.upto >= storage_.host().block().number)
        return "the range does not follow the one before it";
    const auto signatures = chain::decode_member_signatures(signature_bytes);
    storage_.meter().charge(contract_gas::signature * signatures.size());
    const chain::MemberSet members = members_for_call(storage_, rules_.set.charges_long_reads());
    if (storage_.out_of_gas()) return std::nullopt;  // no expensive check without gas
    if (!chain::check_member_signatures(chain::bytes_to_sign(range, rules_.genesis), signatures,
                                        members, chain::quorum_rule_of(rules_.engine)))
        return "not the word of a quorum";
    place(members, counts);
    storage_.write(manifest_slot(range.number),
                   U256::from_big_endian(range.manifest.view()).value());
    storage_.write(bounds_slot(range.number),
                   U256(0, counts.placements, range.upto.value, range.from.value));
    ++counts.ranges;
    write_counts(counts);
    storage_.emit(sealed_event, abi::word_of(range.number), range.manifest,
                  abi::Encoder().word(range.from.value).word(range.upto.value).take());
    return std::nullopt;
}

}  // namespace

Bytes encode_seal_range(const chain::SealedRange& range,
                        std::span<const chain::MemberSignature> signatures) {
    return abi::call_to(seal_range_signature)
        .word(range.number)
        .word(range.from.value)
        .word(range.upto.value)
        .hash(range.manifest)
        .word(5 * abi::word_bytes)
        .bytes(chain::encode_member_signatures(signatures))
        .take();
}

Bytes encode_place_pieces() {
    return abi::call_to(place_pieces_signature).take();
}

ArchiveCounts read_archive_counts(const ReadSlot& read) {
    const U256 slot = read(counts_slot());
    return {.ranges = slot.limbs[0], .placements = slot.limbs[1]};
}

ArchivedRange read_archived_range(const ReadSlot& read, uint64_t number) {
    const U256 bounds = read(bounds_slot(number));
    return {.range = {.number = number,
                      .from = Height(bounds.limbs[0]),
                      .upto = Height(bounds.limbs[1]),
                      .manifest = {read(manifest_slot(number)).to_big_endian()}},
            .placement = bounds.limbs[2]};
}

std::vector<placement::Keeper> read_keepers(const ReadSlot& read, uint64_t placement) {
    std::vector<placement::Keeper> keepers;
    const uint64_t count = read(slot_key(placement_area, placement, 0)).limbs[1];
    for (uint64_t i = 0; i < std::min<uint64_t>(count, chain::members_max); ++i) {
        const U256 slot = read(keeper_slot(placement, i));
        keepers.push_back(
            {.id = NodeId(slot.limbs[0]), .weight = slot.limbs[1], .zone = slot.limbs[2]});
    }
    return keepers;
}

placement::Keeper keeper_of(const MemberNote& note) {
    return {
        .id = note.id, .weight = weight_of(note.capacity_gb), .zone = number_of_zone(note.zone)};
}

std::vector<placement::Keeper> current_keepers(Storage& storage, const Rules& rules,
                                               const chain::MemberSet& members) {
    const uint64_t now = storage.host().block().timestamp;
    std::vector<placement::Keeper> keepers;
    for (const chain::Member& member : members.members) {
        const auto faults = decode_member_faults(storage.read(member_faults_slot(member.id)));
        if (faults.is_silent_for(rules.parameters.archive_timeout_s, now)) continue;
        keepers.push_back(keeper_of(note_of(storage, member.id)));
    }
    return keepers;
}

bool is_about_archive(ByteView call, const Rules& rules) {
    return rules.set.accepts_member_reports() && rules.traits().has_operators &&
           find_method<Archive>(Archive::methods(), call) != nullptr;
}

RunResult call_archive(Host& host, const NativeCall& call, const Rules& rules) {
    return run_contract<Archive>(host, validators_address(), call, rules);
}

}  // namespace holdfast::ledger

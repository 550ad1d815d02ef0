// Checks and stores reports, and lists them.
#include "ledger/contracts/faults/fault_reports.h"

#include <algorithm>

namespace holdfast::ledger {
namespace {

constexpr std::string_view reported_event = "FaultReported(uint64,uint64,uint64,uint64)";
constexpr uint8_t member_area = 7, list_area = 8;
constexpr size_t fault_words = 3;

}  // namespace

Bytes encode_report(const chain::FaultReport& report,
                    std::span<const chain::MemberSignature> signatures) {
    return abi::call_to(report_signature)
        .word(report.about.value)
        .word(static_cast<uint64_t>(report.condition))
        .word(report.number)
        .word(4 * abi::word_bytes)
        .bytes(chain::encode_member_signatures(signatures))
        .take();
}

Bytes encode_faults_call() {
    return abi::call_to(faults_signature).take();
}

Hash32 member_faults_slot(NodeId id) {
    return slot_key(member_area, id.value, 0);
}

MemberFaults decode_member_faults(const U256& slot) {
    return {.reports = slot.limbs[0],
            .silent_since = Height(slot.limbs[1]),
            .silent_since_s = slot.limbs[2]};
}

std::optional<std::vector<Fault>> read_faults(ByteView response) {
    const auto word = [&](size_t index) {
        return U256::from_big_endian(response.subspan(index * abi::word_bytes, abi::word_bytes))
            .value_or(U256{})
            .low64();
    };
    if (response.size() < 2 * abi::word_bytes) return std::nullopt;
    const uint64_t count = word(1);
    if (count > faults_shown_max || response.size() != (2 + fault_words * count) * abi::word_bytes)
        return std::nullopt;
    std::vector<Fault> faults;
    for (size_t at = 2; faults.size() < count; at += fault_words)
        faults.push_back({.about = NodeId(word(at)),
                          .condition = static_cast<chain::Reachability>(word(at + 1)),
                          .height = Height(word(at + 2))});
    return faults;
}

Reason take_report(Storage& storage, const Rules& rules, const chain::MemberSet& members,
                   const chain::FaultReport& report, ByteView signatures) {
    if (members.find(report.about) == nullptr) return "no such member";
    const Hash32 slot = member_faults_slot(report.about);
    const MemberFaults before = decode_member_faults(storage.read(slot));
    const bool is_silent = before.silent_since != Height{};
    if (report.number != before.reports) return "another report came before";
    if (is_silent == (report.condition == chain::Reachability::silent)) return "this is known";
    const auto signed_by = chain::decode_member_signatures(signatures);
    storage.meter().charge(contract_gas::signature * signed_by.size());
    if (storage.out_of_gas()) return std::nullopt;  // no expensive check without gas
    if (!chain::check_report(report, signed_by, members, rules.genesis,
                             chain::quorum_rule_of(rules.engine)))
        return "not the word of a quorum";

    const Height height = storage.host().block().number;
    const bool falls_silent = report.condition == chain::Reachability::silent;
    const uint64_t now = storage.host().block().timestamp;
    storage.write(slot, falls_silent ? U256(0, now, height.value, before.reports + 1)
                                     : U256(before.reports + 1));
    const uint64_t place = storage.read(slot_key(list_area, 0, 0)).low64() + 1;
    storage.write(slot_key(list_area, 0, 0), place);
    storage.write(slot_key(list_area, place, 0), U256(0, static_cast<uint64_t>(report.condition),
                                                      report.about.value, height.value));
    storage.emit(reported_event, abi::word_of(report.about.value),
                 abi::word_of(static_cast<uint64_t>(report.condition)),
                 abi::Encoder().word(report.number).word(signed_by.size()).take());
    return std::nullopt;
}

Bytes list_faults(Storage& storage) {
    const uint64_t newest = storage.read(slot_key(list_area, 0, 0)).low64();
    const uint64_t count = std::min(newest, faults_shown_max);
    abi::Encoder out;
    out.word(abi::word_bytes).word(count);
    for (uint64_t i = 0; i < count && !storage.out_of_gas(); ++i) {
        const U256 one = storage.read(slot_key(list_area, newest - i, 0));
        out.word(one.limbs[1]).word(one.limbs[2]).word(one.limbs[0]);
    }
    return out.take();
}

}  // namespace holdfast::ledger

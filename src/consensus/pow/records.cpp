// Journal records, and how store and journal become a tree again.
#include "consensus/pow/records.h"

namespace holdfast::pow {
namespace {

constexpr uint8_t without_block = 0;
constexpr uint8_t with_block = 1;

std::optional<Checkpoint> checkpoint_of_chain(const Rules& rules, ByteView bytes) {
    auto checkpoint = decoded<Checkpoint>(bytes);
    if (!checkpoint || checkpoint->header.target > rules.target_max) return std::nullopt;
    return *checkpoint;
}

}  // namespace

std::optional<RestoredState> restore_from_store(const Rules& rules, Height applied,
                                                const Bytes& checkpoint,
                                                const std::vector<Bytes>& earlier,
                                                size_t headers_max) {
    std::vector<Checkpoint> checkpoints;
    // More do not help: only after a standstill is the part that is not final so long.
    const size_t kept = headers_max - headers_max / 4;
    const size_t skipped = earlier.size() - std::min(earlier.size(), kept);
    for (size_t i = skipped; i < earlier.size(); ++i) {
        auto one = checkpoint_of_chain(rules, earlier[i]);
        if (!one) return std::nullopt;
        checkpoints.push_back(std::move(*one));
    }
    if (applied == Height{})
        return RestoredState{
            .tree = Tree(rules, std::nullopt, headers_max), .applied = rules.genesis, .last = {}};
    auto newest = checkpoint_of_chain(rules, checkpoint);
    if (!newest || newest->header.height != applied) return std::nullopt;
    const Hash32 tip = hash_of(newest->header);
    checkpoints.push_back(std::move(*newest));
    const bool from_genesis = checkpoints.front().header.height == Height(1);
    Tree tree(rules, from_genesis ? std::nullopt : std::optional(checkpoints.front()), headers_max);
    for (size_t i = from_genesis ? 0 : 1; i < checkpoints.size(); ++i) {
        const Tree::Addition addition = tree.add(checkpoints[i].header);
        if (addition.what != Tree::Added::fresh || addition.block->work != checkpoints[i].work)
            return std::nullopt;
        addition.block->validity = Validity::good;
        tree.mark_body_stored(*addition.block);
    }
    return RestoredState{.tree = std::move(tree), .applied = tip, .last = {}};
}

Buffer encode(const Record& record) {
    ByteWriter out(64 + header_bytes + (record.header ? record.payload->size() : 0));
    out.u8(record.header ? with_block : without_block);
    out.fixed(record.final);
    if (record.header) {
        out(*record.header);
        out.bytes(*record.payload);
    }
    return make_buffer(out.take());
}

Result<Record> decode_record(ByteView bytes) {
    ByteReader in(bytes);
    const uint8_t kind = in.u8();
    if (kind > with_block) in.fail_with(codec_errc::bad_value);
    Record record;
    record.final = in.fixed<Hash32>();
    if (kind == with_block) {
        in(record.header.emplace());
        record.payload = make_buffer(in.bytes_copy(in.left()));
        const bool fits = consensus::payload_digest(*record.payload) == record.header->payload;
        if (!fits || !is_sealed(*record.header)) in.fail_with(codec_errc::bad_value);
    }
    TRY(in.finish());
    return record;
}

std::optional<RestoredState> restore_state(const Rules& rules, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           size_t headers_max) {
    auto kept = restore_from_store(rules, base.applied, base.checkpoint, base.earlier, headers_max);
    if (!kept) return std::nullopt;
    RestoredState restored = std::move(*kept);
    std::vector<std::pair<Record, consensus::Token>> blocks;
    std::vector<Hash32> finals;
    for (const consensus::JournalRecord& stored : records) {
        restored.last = std::max(restored.last, stored.token);
        auto record = decode_record(*stored.bytes);
        if (!record) continue;
        finals.push_back(record->final);
        if (record->header) blocks.emplace_back(std::move(*record), stored.token);
    }
    // Bodies may have arrived in any order. At equal height, the order of the records remains.
    std::ranges::stable_sort(blocks, {}, [](const auto& one) { return one.first.header->height; });
    for (auto& [record, token] : blocks) {
        Block* block = restored.tree.add(*record.header).block;
        if (block != nullptr) block->token = token;
        if (block != nullptr) block->payload = std::move(record.payload);
    }
    std::ranges::sort(blocks, {}, [](const auto& one) { return one.second; });
    for (const auto& [record, token] : blocks) {
        Block* block = restored.tree.find(hash_of(*record.header));
        if (block != nullptr && !block->whole && block->seen == 0)
            restored.tree.mark_body_stored(*block);
    }
    for (auto final = finals.rbegin(); final != finals.rend(); ++final) {
        Block* block = restored.tree.find(*final);
        if (block == nullptr) continue;
        restored.tree.make_final(*block, U256{});  // the ledger may still be on another chain
        break;
    }
    Block* final = ancestor(restored.tree.find(restored.applied), base.final);
    if (final != nullptr && is_in_past(restored.tree.final(), *final))
        restored.tree.make_final(*final, U256{});
    return restored;
}

}  // namespace holdfast::pow

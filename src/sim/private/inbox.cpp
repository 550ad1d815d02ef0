// The first node that has a block shows it: final blocks are the same everywhere.
#include "sim/private/inbox.h"

#include "crypto/hash.h"
#include "sim/plan/private_plans.h"

namespace holdfast::sim {

Address inbox_address(uint64_t number) {
    Address address;
    address.bytes.fill(0x1b);
    address.bytes.back() = static_cast<uint8_t>(number);
    return address;
}

// log2(topic, the first two bytes of the data as a number), then stop.
Bytes inbox_code() {
    Bytes code{0x5f, 0x35, 0x60, 240, 0x1c, 0x7f};
    append(code, crypto::keccak256(view_of("holdfast private post")).view());
    append(code, Bytes{0x5f, 0x5f, 0xa2, 0x00});
    return code;
}

std::optional<group::SharedBlock> InboxHistory::block(uint64_t number) const {
    return number < blocks_.size() ? std::optional(blocks_[number]) : std::nullopt;
}

void InboxHistory::advance() {
    if (shared_ == nullptr) return;
    for (const auto& [id, machine] : shared_->machines())
        if (!shared_->plan().lies(id)) read(ledger::reader_at_head(machine->store_disk()));
}

void InboxHistory::read(const ledger::LedgerView& reader) {
    while (blocks_.size() <= reader.finalized().value) {
        const Height next(blocks_.size());
        const auto header = reader.header(next);
        const auto hash = reader.block_hash(next);
        if (!header || !hash) break;
        if (next != Height(0)) {
            const auto block = reader.block(next);
            if (!block) break;
            take(reader, *block);
        }
        blocks_.push_back({.number = next.value, .hash = *hash, .time_s = header->timestamp});
    }
}

std::vector<InboxHistory::Entry> InboxHistory::forget_after(Height height) {
    blocks_.resize(std::min<size_t>(blocks_.size(), height.value + 1));
    const auto first = std::ranges::find_if(
        all_, [height](const Entry& it) { return it.post.block.number > height.value; });
    std::vector<Entry> discarded(first, all_.end());
    all_.erase(first, all_.end());
    return discarded;
}

void InboxHistory::take(const ledger::LedgerView& reader, const chain::Block& block) {
    std::optional<std::vector<chain::Receipt>> receipts;
    for (size_t index = 0; index < block.transactions.size(); ++index) {
        const chain::RecoveredTransaction& one = *block.transactions[index];
        const auto& to = one.transaction.to;
        if (!to || (*to != inbox_address(1) && *to != inbox_address(2))) continue;
        if (!receipts) receipts = reader.receipts(block.header.number);
        if (!receipts || !receipts->at(index).success) continue;
        all_.push_back({.post = {.block = {.number = block.header.number.value,
                                           .hash = block.hash,
                                           .time_s = block.header.timestamp},
                                 .index = index,
                                 .sender = one.sender,
                                 .nonce = one.transaction.nonce,
                                 .data = one.transaction.data},
                        .inbox = *to});
    }
}

}  // namespace holdfast::sim

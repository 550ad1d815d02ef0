// Reading senders from one snapshot, and bringing them up to date.
#include "node/sender_reads.h"

#include "ledger/snapshot/snapshot.h"

namespace holdfast::node {

std::vector<SenderRead> read_senders(env::StateStore& store,
                                     std::span<const ledger::TransactionPtr> transactions) {
    const ledger::LedgerView reader(store.snapshot());
    if (ledger::is_installing(reader.view())) return {};
    const Height head = reader.head();
    std::vector<SenderRead> reads;
    reads.reserve(transactions.size());
    for (const ledger::TransactionPtr& one : transactions) {
        const chain::Account account = reader.account_at_head(one->sender);
        reads.push_back(
            {.height = head,
             .funds = {
                 .address = one->sender, .nonce = account.nonce, .balance = account.balance}});
    }
    return reads;
}

void RecentChanges::add(std::vector<chain::AccountFunds> changed) {
    ++head_;
    blocks_.push_front(std::move(changed));
    if (blocks_.size() > blocks_max) blocks_.pop_back();
}

std::optional<chain::AccountFunds> RecentChanges::update(const SenderRead& read) const {
    const Address& address = read.funds.address;
    for (size_t age = 0; read.height.value + age < head_.value; ++age) {
        if (age == blocks_.size()) return std::nullopt;
        const auto& changed = blocks_[age];
        const auto found =
            std::ranges::lower_bound(changed, address, {}, &chain::AccountFunds::address);
        if (found != changed.end() && found->address == address) return *found;
    }
    return read.funds;
}

}  // namespace holdfast::node

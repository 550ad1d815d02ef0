// Names are in transactions and their logs, in genesis, and in bundles from elsewhere.
#include "ledger/queries/misplaced_accounts.h"

#include <set>

#include "chain/members/approval.h"
#include "chain/transactions/contract_address.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/queries/link_proof.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

constexpr size_t transactions_in_page = 20'000;
constexpr uint64_t blocks_in_page = 5'000;
constexpr uint64_t payment_gas = 21'000;  ///< of a transaction that runs no code

// No transaction names a contract that a factory creates, and that only contracts call.
void add_contracts_with_logs(const LedgerView& reader, Height height, std::set<Address>& named) {
    const auto receipts = reader.receipts(height);
    if (!receipts) return;
    for (const chain::Receipt& receipt : *receipts)
        for (const chain::Log& log : receipt.logs)
            if (log.address != links_address()) named.insert(log.address);
}

}  // namespace

MisplacedPage find_misplaced(const LedgerView& reader, Height from,
                             const std::function<Result<chain::Genesis>()>& genesis) {
    MisplacedPage page{.accounts = {}, .contracts = {}, .next = from};
    const ReadSlot slots = links_slots(reader);
    const Hash32 here = reader.genesis();
    if (!is_part(slots, here))
        return {.accounts = {}, .contracts = {}, .next = reader.head().next()};
    std::set<Address> named;
    if (from == Height{})
        if (const auto whole = genesis())
            for (const auto& [address, account] : whole->alloc) named.insert(address);
    size_t transactions = 0;
    const Height end = std::min(reader.head(), from + blocks_in_page);
    for (; page.next <= end && transactions < transactions_in_page; page.next = page.next.next()) {
        const auto block = reader.block(page.next);
        if (!block) continue;
        transactions += block->transactions.size();
        bool has_bundles = false;
        for (const auto& one : block->transactions) {
            named.insert(one->sender);
            named.insert(one->transaction.to
                             ? *one->transaction.to
                             : chain::contract_address(one->sender, one->transaction.nonce));
            has_bundles |= one->transaction.to == links_address();
        }
        if (block->header.gas_used > payment_gas * block->transactions.size())
            add_contracts_with_logs(reader, page.next, named);
        if (!has_bundles) continue;
        for (const chain::Bundle& bundle : decided_bundles(reader, page.next))
            for (const chain::Move& move : bundle.moves) {
                if (move.to_ledger == here) named.insert(move.to);
                if (move.from_ledger == here) named.insert(move.from);
            }
    }
    // They pay for what moves: see links_homes.h.
    const auto head = reader.header(reader.head());
    const bool is_gas_free = head && head->base_fee_per_gas.is_zero();
    const chain::MemberSet payers =
        is_gas_free ? chain::MemberSet{}
                    : reader.members(reader.head()).value_or(chain::MemberSet{});
    for (const Address& account : named) {
        const Hash32 home = belongs_to(slots, account);
        if (home == here || chain::is_operator(payers, account)) continue;
        const chain::Account known = reader.account_at_head(account);
        const bool has_code = known.code_hash != chain::new_account().code_hash;
        if (has_code && is_own_code(reader.code(account, reader.head()).value_or(Bytes{})))
            page.contracts.push_back(account);
        if (!known.balance.is_zero() && !has_code)
            page.accounts.push_back({.account = account, .balance = known.balance, .home = home});
    }
    return page;
}

}  // namespace holdfast::ledger

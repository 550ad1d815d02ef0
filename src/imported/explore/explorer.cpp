// All answers are about the newest block, since there will be no other.
#include "imported/explore/explorer.h"

#include "ethereum/errors.h"
#include "ledger/simulate/ethereum_rules.h"

namespace holdfast::imported {
namespace {

std::unexpected<Error> refuse_change() {
    return fail(errc::read_only, "this chain was imported, and is only read here");
}

}  // namespace

Explorer::Explorer(ledger::LedgerView reader, ethereum::Forks forks)
    : reader_(std::move(reader)),
      forks_(std::move(forks)),
      head_(reader_.header(reader_.head()).value_or(chain::Header{})),
      head_hash_(reader_.block_hash(reader_.head()).value_or(Hash32{})) {
    genesis_.chain_id = forks_.chain_id;
    genesis_.gas_limit = head_.gas_limit;
    genesis_.rules = chain::final_rules;
    genesis_.fees.base_fee_min = {};
    // More than an import accepts, so that simulations know which balances are possible.
    constexpr unsigned supply_bits_max = 241;
    genesis_.alloc_summary = {.genesis_hash = reader_.genesis(),
                              .supply = U256(1) << supply_bits_max};
    const ethereum::Fork fork = forks_.at(head_);
    if (fork.revision >= chain::Revision::london)
        next_block_.base_fee = forks_.dialect.has_fixed_base_fee
                                   ? head_.base_fee_per_gas
                                   : ethereum::next_base_fee(head_, fork);
    next_block_.blob_base_fee =
        ethereum::blob_base_fee(ethereum::next_excess_blob_gas(head_, fork), fork.blobs);
}

Result<std::unique_ptr<Explorer>> Explorer::open(const env::StateStore& store) {
    auto forks = ledger::forks_in(store);
    if (!forks) return fail(ethereum::errc::no_chain, "no chain was imported here");
    return std::unique_ptr<Explorer>(
        new Explorer(ledger::LedgerView(store.snapshot()), std::move(*forks)));
}

void Explorer::submit(ledger::TransactionPtr /*transaction*/, std::function<void(Status)> done) {
    done(refuse_change());
}

void Explorer::submit_ready(ledger::TransactionPtr /*transaction*/,
                            std::function<void(Status)> done) {
    done(refuse_change());
}

void Explorer::status(std::function<void(node::NodeStatus)> done) {
    node::NodeStatus status;
    status.engine = "ethereum";
    status.phase = node::Phase::serving;
    status.is_ready = true;
    status.head = status.certified = head_.number;
    status.head_hash = head_hash_;
    status.head_time_ms = forks_.seconds_of(head_) * 1000;
    done(status);
}

}  // namespace holdfast::imported

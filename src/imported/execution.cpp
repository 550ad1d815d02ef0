// Executes the transactions in order, then the block's own payments. [YP §11, EIP-4895]
#include "imported/execution.h"

#include "base/check.h"
#include "chain/transactions/transaction.h"
#include "crypto/hash.h"
#include "imported/check.h"
#include "ledger/simulate/commit_state.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/touched_accounts.h"
#include "ledger/transition.h"

namespace holdfast::imported {
namespace {

using chain::Revision;

constexpr uint64_t transaction_gas_max = 16'777'216;  // [EIP-7825]

class Execution {
  public:
    Execution(const ethereum::Block& block, const Address& proposer, const ethereum::Forks& forks,
              const ledger::LedgerView& reader, bool has_empty_accounts,
              ledger::OverriddenState& state)
        : block_(block),
          forks_(forks),
          reader_(reader),
          past_{reader_, block.header.number.previous()},
          has_empty_accounts_(has_empty_accounts),
          state_(state),
          rules_(ledger::rules_of(forks, block.header)),
          context_(ledger::context_of(forks, block.header, proposer)) {}

    Result<Executed> run(const std::vector<TransactionPtr>& transactions) {
        ledger::begin_ethereum_block(state_, forks_, block_.header, {codes_, nullptr, &past_});
        for (const TransactionPtr& transaction : transactions) TRY(add(*transaction));
        ledger::JournaledState last(state_, context_);
        auto requests = ledger::requests_of_block(last, executed_.receipts, forks_, rules_,
                                                  {codes_, nullptr, &past_});
        if (!requests) return wrong("its requests to the validators cannot be read");
        if (block_.rest.header_fields >= ethereum::header_fields(Revision::prague))
            executed_.requests_hash = ledger::requests_hash(*requests, rules_);
        executed_.requests = std::move(*requests);
        pay_for_block(last);
        pay_validators(last);
        state_.lay(last);
        if (block_.rest.withdrawals && has_empty_accounts_)
            for (const ethereum::Withdrawal& it : *block_.rest.withdrawals)
                state_.touch(it.address, false);
        return std::move(executed_);
    }

  private:
    [[nodiscard]] std::unexpected<Error> wrong(std::string_view why) const {
        return refuse(ethereum::errc::wrong_result, block_.header.number, why);
    }

    Status add(const chain::RecoveredTransaction& transaction) {
        ledger::JournaledState state(state_, context_);
        ledger::TouchedAccounts touched(state_);
        auto applied = ledger::apply_imported(
            state, transaction, block_.header.gas_limit - gas_used_, forks_, rules_,
            {codes_, has_empty_accounts_ ? &touched : nullptr, &past_});
        if (!applied)
            return wrong(fmt::format("transaction {}: {}", executed_.receipts.size(),
                                     describe(applied.error().reason)));
        state_.lay(state);
        if (has_empty_accounts_) touched.apply_touches(context_.beneficiary, rules_.revision);
        gas_used_ += applied->gas_used;
        executed_.receipts.push_back({.type = transaction.transaction.type,
                                      .success = applied->success,
                                      .cumulative_gas_used = gas_used_,
                                      .logs_bloom = chain::bloom_of(applied->logs),
                                      .logs = std::move(applied->logs)});
        if (rules_.revision < Revision::byzantium)
            executed_.roots.push_back(
                ledger::root_with(reader_.view(), past_.newest, reader_.head(), state_));
        return {};
    }

    /// GoQuorum's Raft pays the reward of proof of work.
    void pay_for_block(ledger::JournaledState& state) const {
        const ethereum::Engine engine = forks_.engine_at(block_.header);
        if (engine == ethereum::Engine::work || engine == ethereum::Engine::raft)
            return pay_miners(state);
        const ethereum::Stage& stage = forks_.dialect.at(block_.header.number.value);
        if (!stage.reward.is_zero())
            state.add_balance(stage.reward_account.value_or(context_.beneficiary), stage.reward);
    }

    /// The miner of a block that came too late gets a part as well. [YP §11.3]
    void pay_miners(ledger::JournaledState& state) const {
        constexpr uint64_t generations = 8, nephew_part = 32;
        const U256 reward = ledger::block_reward(rules_.revision);
        const uint64_t number = block_.header.number.value;
        for (const Bytes& bytes : block_.rest.ommers) {
            const auto ommer = ethereum::decode_header(bytes);
            CHECK(ommer.has_value(), "check_ommers has read it");
            const uint64_t age = number - ommer->header.number.value;
            state.add_balance(ommer->header.beneficiary,
                              reward * U256(generations - age) / U256(generations));
            state.add_balance(block_.header.beneficiary, reward / U256(nephew_part));
        }
        state.add_balance(block_.header.beneficiary, reward);
    }

    void pay_validators(ledger::JournaledState& state) const {
        const U256 gwei = 1'000'000'000;
        if (!block_.rest.withdrawals) return;
        for (const ethereum::Withdrawal& it : *block_.rest.withdrawals)
            state.add_balance(it.address, gwei * U256(it.gwei));
    }

    const ethereum::Block& block_;
    const ethereum::Forks& forks_;
    const ledger::LedgerView& reader_;
    ledger::PastBlocks past_;
    bool has_empty_accounts_;
    ledger::OverriddenState& state_;
    ledger::Rules rules_;
    ledger::BlockContext context_;
    evm::CodeCache codes_;
    uint64_t gas_used_ = 0;
    Executed executed_;
};

chain::TxRules transaction_rules(const chain::Header& header, const ethereum::Forks& forks) {
    const Revision revision = forks.at(header).revision;
    chain::TxRules rules{.chain_id = forks.chain_id,
                         .require_chain_id = false,
                         .gas_limit_max = UINT64_MAX,
                         .code_bytes_max = forks.dialect.at(header.number.value).code_bytes_max,
                         .bytes_max = ethereum::block_bytes_max,
                         .allow_blobs = true,
                         .revision = revision};
    // The other clients have settings for the gas of a transaction, and for when chain ids begin.
    if (forks.dialect.client != ethereum::Client::geth)
        rules.newest_type = chain::TxType::legacy;
    else if (revision >= Revision::osaka)
        rules.gas_limit_max = transaction_gas_max;
    return rules;
}

/// It is signed without a chain id, and only then gets its other v. Null: it is not private.
std::optional<Result<chain::RecoveredTransaction>> recover_private(ByteView raw,
                                                                   const ethereum::Forks& forks,
                                                                   const chain::TxRules& rules) {
    const auto transaction = chain::decode_transaction(raw, rules.bytes_max);
    if (!transaction || !ledger::is_private_transaction(forks, *transaction)) return std::nullopt;
    chain::Transaction as_signed = *transaction;
    as_signed.chain_id.reset();
    auto recovered = chain::recover_transaction(chain::encode_transaction(as_signed), rules);
    if (recovered)
        *recovered = {*transaction, recovered->sender, crypto::keccak256(raw), to_bytes(raw)};
    return recovered;
}

}  // namespace

Result<std::vector<TransactionPtr>> recover_transactions(const ethereum::Block& block,
                                                         const ethereum::Forks& forks) {
    const chain::TxRules rules = transaction_rules(block.header, forks);
    const std::vector<ByteView> raw(block.transactions.begin(), block.transactions.end());
    auto recovered = chain::recover_transactions(raw, rules);
    std::vector<TransactionPtr> transactions;
    uint64_t blobs = 0;
    for (auto& one : recovered) {
        if (!one) one = recover_private(raw[transactions.size()], forks, rules).value_or(one);
        if (!one)
            return refuse(
                ethereum::errc::wrong_header, block.header.number,
                fmt::format("transaction {}: {}", transactions.size(), describe(one.error())));
        blobs += one->transaction.blob_hashes.size();
        transactions.push_back(
            std::make_shared<const chain::RecoveredTransaction>(std::move(*one)));
    }
    if (blobs * ethereum::gas_per_blob != block.header.blob_gas_used)
        return refuse(
            ethereum::errc::wrong_header, block.header.number,
            fmt::format("{} blobs, and blob gas of {}", blobs, block.header.blob_gas_used));
    return transactions;
}

Result<Executed> execute(const ethereum::Block& block, const Address& proposer,
                         const std::vector<TransactionPtr>& transactions,
                         const ethereum::Forks& forks, const ledger::LedgerView& reader,
                         bool has_empty_accounts, ledger::OverriddenState& state) {
    return Execution(block, proposer, forks, reader, has_empty_accounts, state).run(transactions);
}

}  // namespace holdfast::imported

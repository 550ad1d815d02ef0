// Texts, order and defaults are geth's, because clients know them. [geth
// internal/ethapi/simulate.go]
#include "ledger/simulate/simulate_blocks.h"

#include "base/check.h"
#include "chain/errors.h"
#include "crypto/hash.h"
#include "crypto/typed_address.h"
#include "ethereum/block.h"
#include "evm/tracer.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/dev_state.h"
#include "ledger/ledger.h"
#include "ledger/named_transactions.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "ledger/simulate/commit_state.h"
#include "ledger/simulate/ethereum_rules.h"
#include "ledger/simulate/overridden_state.h"
#include "ledger/simulate/replay.h"
#include "ledger/simulate/simulate.h"
#include "ledger/simulate/touched_accounts.h"
#include "ledger/state/host.h"

namespace holdfast::ledger {
namespace {

/// Collects payments as logs, in their order among those of contracts, and the result of the
/// transaction.
class PaymentLogs final : public evm::Tracer {
  public:
    /// `first`: the number of the next log of the block.
    PaymentLogs(Host& host, bool is_wanted, uint64_t first)
        : host_(host), is_wanted_(is_wanted), first_(first), next_(first) {}

    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void emit(const chain::Log& /*log*/) override { numbers_.push_back(next_++); }
    void destroy(const Address& address, const Address& heir, const U256& balance) override;
    [[nodiscard]] bool follows_steps() const override { return false; }

    /// The transaction's logs, with payments in place of their markers. Keeps in `logs` only those
    /// that a receipt has.
    std::vector<SimulatedLog> finish(std::vector<chain::Log>& logs);
    /// The number of the next log after the transaction.
    [[nodiscard]] uint64_t next() const { return next_; }
    /// The result of the outermost call.
    [[nodiscard]] const evm::Result& result() const { return result_; }

  private:
    struct Payment {
        Address from, to;
        U256 value;
        bool is_undone = false;
    };
    struct OpenFrame {
        std::optional<size_t> payment;
        size_t logs_before = 0;
    };
    void note(const Payment& payment);

    Host& host_;
    bool is_wanted_;
    std::vector<Payment> payments_;
    std::vector<OpenFrame> open_;  ///< the calls that have not ended
    uint64_t first_, next_;
    std::vector<uint64_t> numbers_;  ///< for the logs that were not reverted so far
    evm::Result result_;
};

// Reverting a call also removes its logs from the state. So a payment is a marker among them until
// the transaction ends.

/// More topics than code can give a log, so that no other log looks like a marker.
constexpr size_t topics_of_marker = chain::log_topics_max + 1;

/// The address for money as a token. [EIP-7528]
Address money() {
    Address address;
    address.bytes.fill(0xee);
    return address;
}

void PaymentLogs::note(const Payment& payment) {
    if (!is_wanted_ || payment.value.is_zero()) return;
    const Hash32 index{U256(payments_.size()).to_big_endian()};
    payments_.push_back(payment);
    numbers_.push_back(next_++);
    host_.emit(
        {.address = money(), .topics = std::vector<Hash32>(topics_of_marker, index), .data = {}});
}

void PaymentLogs::begin_call(const evm::Message& message) {
    const size_t before = payments_.size();
    const bool pays = message.kind == evm::CallKind::call || evm::is_creation(message.kind);
    if (pays) note({.from = message.caller, .to = message.recipient, .value = message.value});
    open_.push_back({.payment = payments_.size() > before ? std::optional(before) : std::nullopt,
                     .logs_before = numbers_.size()});
}

// The marker was emitted before the call's snapshot, so a failed call does not remove it.
void PaymentLogs::end_call(const evm::Result& result) {
    CHECK(!open_.empty(), "each call that ends has begun");
    if (!result.success()) numbers_.resize(open_.back().logs_before);
    if (const auto payment = open_.back().payment) {
        if (!result.success()) payments_[*payment].is_undone = true;
        if (result.created != Address{}) payments_[*payment].to = result.created;
    }
    open_.pop_back();
    if (open_.empty()) result_ = result;
}

void PaymentLogs::destroy(const Address& address, const Address& heir, const U256& balance) {
    note({.from = address, .to = heir, .value = balance});
}

// Other clients also number logs that were reverted. Logs of native contracts are not traced: with
// any of these, only the remaining logs are numbered.
std::vector<SimulatedLog> PaymentLogs::finish(std::vector<chain::Log>& logs) {
    static const Hash32 transfer = crypto::keccak256(view_of("Transfer(address,address,uint256)"));
    const bool has_seen_all = numbers_.size() == logs.size();
    std::vector<SimulatedLog> all;
    for (size_t i = 0; i < logs.size(); ++i) {
        const chain::Log& log = logs[i];
        const uint64_t number = has_seen_all ? numbers_[i] : first_ + all.size();
        if (log.topics.size() < topics_of_marker) {
            all.push_back({log, number});
            continue;
        }
        const auto index = U256::from_big_endian(log.topics.front().view());
        const Payment& payment = payments_.at(index.value().low64());
        if (payment.is_undone) continue;
        all.push_back({{.address = log.address,
                        .topics = {transfer, abi::word_of(payment.from), abi::word_of(payment.to)},
                        .data = to_bytes(Hash32{payment.value.to_big_endian()}.view())},
                       number});
    }
    if (!has_seen_all) next_ = first_ + all.size();
    std::erase_if(logs,
                  [](const chain::Log& log) { return log.topics.size() == topics_of_marker; });
    return all;
}

constexpr uint64_t seconds_between = 12;

/// All blocks with their numbers and times. Gaps are filled with empty ones.
class BlockPlan {
  public:
    explicit BlockPlan(const chain::Header& base)
        : base_(base.number.value), number_(base_), time_(base.timestamp) {}

    Status add(BlockToSimulate block) {
        const uint64_t number = block.block.number.value_or(number_ + 1);
        if (number <= number_)
            return fail(errc::simulated_numbers,
                        fmt::format("block numbers must be in order: {} <= {}", number, number_));
        if (number - base_ > simulated_blocks_max)
            return fail(errc::too_many_simulated, "too many blocks");
        while (number_ + 1 < number) TRY(put({}));
        return put(std::move(block));
    }
    std::vector<BlockToSimulate> take() { return std::move(blocks_); }

  private:
    Status put(BlockToSimulate block) {
        const uint64_t time = block.block.timestamp.value_or(time_ + seconds_between);
        if (time <= time_)
            return fail(errc::simulated_times,
                        fmt::format("block timestamps must be in order: {} <= {}", time, time_));
        block.block.number = ++number_;
        block.block.timestamp = time_ = time;
        blocks_.push_back(std::move(block));
        return {};
    }

    uint64_t base_, number_, time_;
    std::vector<BlockToSimulate> blocks_;
};

class Simulation {
  public:
    Simulation(const LedgerView& reader, const chain::Genesis& genesis, const chain::Header& base,
               const SimulationRules& how)
        : genesis_(genesis),
          reader_(reader),
          forks_(forks_in(reader.view())),
          past_blocks_{reader, base.number},
          how_(how),
          gas_left_(how.gas_max),
          fees_(genesis.fees),
          past_(reader.view(), base.number, reader.head()),
          state_(past_, StoredAccounts{reader.view(), base.number, reader.head()}),
          money_(genesis),
          parent_(base),
          parent_hash_(reader.block_hash(base.number).value_or(Hash32{})) {
        state_.lay(set_after(reader.view(), base.number, reader.head()));
        if (forks_) return;
        rules_ = rules_at(reader, genesis, base.number.next());
        if (base.number < reader.head()) fees_ = terms_at(reader, genesis, base.number.next()).fees;
    }

    Result<SimulatedBlock> next(const BlockToSimulate& requested);

  private:
    [[nodiscard]] chain::Header begin_header(const BlockOverride& change) const;
    [[nodiscard]] U256 next_base_fee(const chain::Header& header) const;
    void begin(const chain::Header& header);
    void end_ethereum(chain::Header& header, const std::vector<chain::Receipt>& receipts);
    EvmContext machine(evm::Tracer* tracer = nullptr) {
        return {codes_, tracer, forks_ ? &past_blocks_ : nullptr, &moved_};
    }
    Status run(const SimulatedTransaction& requested, SimulatedBlock& into,
               std::vector<chain::Receipt>& receipts);
    /// The price of blob gas. Free for a transaction without such a price, unless fees are checked.
    [[nodiscard]] U256 blob_price(const chain::Transaction& shape) const {
        const bool is_free = !how_.validates && shape.max_fee_per_blob_gas.is_zero();
        return is_free ? U256{} : context_.blob_base_fee;
    }
    [[nodiscard]] uint64_t nonce_of(JournaledState& state, const Address& account) const;
    /// Returns the price that the sender pays.
    Result<U256> check(JournaledState& state, const SimulatedTransaction& requested,
                       const chain::Transaction& shape) const;
    void seal(SimulatedBlock& block, const std::vector<chain::Receipt>& receipts);

    const chain::Genesis& genesis_;
    const LedgerView& reader_;
    std::optional<ethereum::Forks> forks_;  ///< for an imported chain
    PastBlocks past_blocks_;
    SimulationRules how_;
    uint64_t gas_left_;
    Rules rules_;
    chain::FeeRules fees_;
    PastState past_;
    OverriddenState state_;
    MoneySupply money_;
    evm::CodeCache codes_;
    evm::MovedPrecompiles moved_;  ///< for this block only
    BlockContext context_;
    uint64_t next_log_ = 0;      ///< number of the next log in the block
    std::vector<Hash32> roots_;  ///< after each transaction, before Byzantium
    chain::Header parent_;
    Hash32 parent_hash_;
};

// Without a price to pay, the base fee must be zero too, unless fees are checked.
U256 Simulation::next_base_fee(const chain::Header& header) const {
    if (!how_.validates) return {};
    if (!forks_)
        return rules_.set.keeps_free() && fees_.begins_free()
                   ? U256{}
                   : chain::next_base_fee(parent_, fees_);
    const bool has_one = forks_->at(header).revision >= chain::Revision::london;
    return has_one ? ethereum::next_base_fee(parent_, forks_->at(parent_)) : U256{};
}

chain::Header Simulation::begin_header(const BlockOverride& change) const {
    chain::Header header;
    header.parent_hash = parent_hash_;
    header.ommers_hash = chain::empty_list_hash();
    header.withdrawals_root = chain::empty_trie_root();
    header.requests_hash = chain::empty_requests_hash();
    header.number = Height(*change.number);
    header.timestamp = *change.timestamp;
    header.gas_limit = change.gas_limit.value_or(parent_.gas_limit);
    header.beneficiary = change.beneficiary.value_or(parent_.beneficiary);
    header.prev_randao = change.prev_randao.value_or(Hash32{});
    // Block 0 may have a difficulty although the merge came before it.
    if (forks_ && forks_->at(parent_).revision < chain::Revision::paris)
        header.difficulty = parent_.difficulty;
    header.base_fee_per_gas = change.base_fee ? *change.base_fee : next_base_fee(header);
    if (!forks_) return header;
    header.excess_blob_gas = ethereum::next_excess_blob_gas(parent_, forks_->at(header));
    return header;
}

/// What happens before the first transaction.
void Simulation::begin(const chain::Header& header) {
    if (forks_) return begin_ethereum_block(state_, *forks_, header, machine());
    JournaledState first(state_, context_);
    begin_block(first, header, rules_, {});
    state_.lay(first);
}

/// Blocks of imported chains are complete, including the state root.
void Simulation::end_ethereum(chain::Header& header, const std::vector<chain::Receipt>& receipts) {
    JournaledState last(state_, context_);
    const auto requests = requests_of_block(last, receipts, *forks_, rules_, machine());
    header.requests_hash = requests_hash(requests.value_or(std::vector<Bytes>{}), rules_);
    if (forks_->engine_at(parent_) == ethereum::Engine::work)
        last.add_balance(header.beneficiary, block_reward(rules_.revision));
    state_.lay(last);
    header.state_root = root_with(reader_.view(), past_blocks_.newest, reader_.head(), state_);
}

Result<SimulatedBlock> Simulation::next(const BlockToSimulate& requested) {
    if (!forks_) TRY(check_overrides(requested.accounts, rules_));
    TRY(money_.add(requested.accounts));
    SimulatedBlock block;
    chain::Header& header = block.block.header = begin_header(requested.block);
    if (forks_) rules_ = rules_of(*forks_, header);
    moved_ = TRY(move_precompiles(requested.accounts, rules_));
    context_ = forks_ ? context_of(*forks_, header) : context_of(genesis_, header);
    context_.blob_base_fee = requested.block.blob_base_fee.value_or(context_.blob_base_fee);
    next_log_ = 0;
    roots_.clear();
    state_.lay(requested.accounts);
    begin(header);
    std::vector<chain::Receipt> receipts;
    for (const SimulatedTransaction& transaction : requested.transactions)
        TRY(run(transaction, block, receipts));
    if (forks_) end_ethereum(header, receipts);
    seal(block, receipts);
    return block;
}

uint64_t Simulation::nonce_of(JournaledState& state, const Address& account) const {
    const auto links = [&state](const Hash32& key) { return state.storage(links_address(), key); };
    return next_nonce(links, account, state.account(account), genesis_.parameters);
}

Result<U256> Simulation::check(JournaledState& state, const SimulatedTransaction& requested,
                               const chain::Transaction& shape) const {
    const std::string who = "address " + crypto::with_checksum(requested.from);
    const auto refuse = [&](Errc code, const std::string& why) {
        return fail(code, fmt::format("{} (supplied gas {})", why, shape.gas_limit));
    };
    const chain::Account sender = state.account(requested.from);
    const uint64_t nonce = nonce_of(state, requested.from);
    if (how_.validates && shape.nonce != nonce)
        return refuse(shape.nonce < nonce ? errc::nonce_too_low : errc::nonce_too_high,
                      fmt::format("{}, tx: {} state: {}", who, shape.nonce, nonce));
    if (how_.validates && shape.nonce == UINT64_MAX)  // [EIP-2681]
        return refuse(chain::errc::tx_nonce_max, fmt::format("{}, nonce: {}", who, shape.nonce));
    const U256& cap = shape.max_fee_per_gas;
    const bool is_priced = how_.validates || !cap.is_zero();
    const auto price = is_priced ? chain::effective_gas_price(shape, context_.base_fee) : U256{};
    if (!price)
        return refuse(errc::fee_cap_below_base_fee,
                      fmt::format("{}, maxFeePerGas: {}, baseFee: {}", who, cap.to_decimal(),
                                  context_.base_fee.to_decimal()));
    const U256 blob_gas = ethereum::gas_per_blob * shape.blob_hashes.size();
    if (!shape.blob_hashes.empty() && shape.max_fee_per_blob_gas < blob_price(shape))
        return refuse(errc::fee_cap_below_base_fee,
                      fmt::format("{}, maxFeePerBlobGas: {}, blobBaseFee: {}", who,
                                  shape.max_fee_per_blob_gas.to_decimal(),
                                  context_.blob_base_fee.to_decimal()));
    const auto gas = checked_mul(U256(shape.gas_limit), cap);
    const auto blobs = checked_mul(blob_gas, shape.max_fee_per_blob_gas);
    const auto fees = gas && blobs ? checked_add(*gas, *blobs) : std::nullopt;
    const auto cost = fees ? checked_add(*fees, shape.value) : std::nullopt;
    if (!cost || sender.balance < *cost)
        return refuse(errc::insufficient_funds,
                      fmt::format("{} have {} want {}", who, sender.balance.to_decimal(),
                                  cost ? cost->to_decimal() : "more than any account can hold"));
    if (!forks_) TRY(check_payer(requested.from, *cost, rules_));
    const uint64_t least = least_gas(shape, rules_.set, rules_.revision);
    if (shape.gas_limit < least)
        return refuse(chain::errc::tx_gas_below_intrinsic,
                      fmt::format("have {}, want {}", shape.gas_limit, least));
    const uint64_t init_code_max = chain::init_code_bytes_max(rules_.parameters.code_bytes_max);
    if (!shape.to && shape.data.size() > init_code_max)
        return refuse(chain::errc::tx_init_code_too_large,
                      fmt::format("code size {} limit {}", shape.data.size(), init_code_max));
    if (!rules_.set.runs_contracts()) TRY(check_target(state, shape.to, rules_));
    return *price;
}

Status Simulation::run(const SimulatedTransaction& requested, SimulatedBlock& into,
                       std::vector<chain::Receipt>& receipts) {
    chain::Header& header = into.block.header;
    const uint64_t gas_available = header.gas_limit - header.gas_used;
    chain::RecoveredTransaction shown{
        .transaction = requested.transaction, .sender = requested.from, .hash = {}, .raw = {}};
    chain::Transaction& shape = shown.transaction;
    if (!requested.names_gas) shape.gas_limit = gas_available;
    if (shape.gas_limit > gas_available)
        return fail(errc::block_gas_exceeded,
                    fmt::format("block gas limit reached: remaining: {}, required: {}",
                                gas_available, shape.gas_limit));
    shape.gas_limit = std::min(shape.gas_limit, gas_left_);
    BlockContext context = context_;
    // Otherwise a transaction without a price would pay less than the base fee.
    if (!how_.validates && shape.max_fee_per_gas.is_zero()) context.base_fee = {};
    if (!shape.blob_hashes.empty()) context.blob_base_fee = blob_price(shape);
    JournaledState state(state_, context);
    const uint64_t nonce = nonce_of(state, requested.from);
    if (!requested.names_nonce) shape.nonce = nonce;
    const auto price = TRY(check(state, requested, shape));
    shown.raw = chain::encode_transaction(shape);
    shown.hash = crypto::keccak256(shown.raw);

    chain::RecoveredTransaction counted = shown;
    counted.transaction.nonce = nonce;
    PaymentLogs payments(state, how_.logs_payments, next_log_);
    TouchedAccounts touched(state_, &payments);
    evm::Tracer* const tracer = forks_ ? static_cast<evm::Tracer*>(&touched) : &payments;
    Applied applied = execute_transaction(state, counted, price, rules_, machine(tracer));
    state_.lay(state);
    if (forks_) touched.apply_touches(context_.beneficiary, rules_.revision);
    if (rules_.revision < chain::Revision::byzantium)
        roots_.push_back(root_with(reader_.view(), past_blocks_.newest, reader_.head(), state_));
    const evm::Result& ended = payments.result();
    SimulatedResult result{
        .success = applied.success,
        .reverted = ended.exit == evm::Exit::revert,
        .halted = evm::error_text(ended.exit),
        .output = ended.output,
        .gas_used = applied.gas_used,
        .gas_most =
            std::max(applied.gas_used, shape.gas_limit - static_cast<uint64_t>(ended.gas_left)),
        .logs = payments.finish(applied.logs)};
    next_log_ = payments.next();
    gas_left_ -= applied.gas_used;
    header.gas_used += applied.gas_used;
    header.blob_gas_used += ethereum::gas_per_blob * shape.blob_hashes.size();
    receipts.push_back({.type = shape.type,
                        .success = result.success,
                        .cumulative_gas_used = header.gas_used,
                        .logs_bloom = chain::bloom_of(applied.logs),
                        .logs = std::move(applied.logs)});
    chain::add_to(header.logs_bloom, receipts.back().logs_bloom);
    into.block.transactions.push_back(
        std::make_shared<const chain::RecoveredTransaction>(std::move(shown)));
    into.results.push_back(std::move(result));
    return {};
}

void Simulation::seal(SimulatedBlock& block, const std::vector<chain::Receipt>& receipts) {
    chain::Header& header = block.block.header;
    header.transactions_root = chain::transactions_root(block.block.transactions);
    header.receipts_root = ethereum::receipts_root(receipts, roots_);
    block.header_fields = ethereum::header_fields(rules_.revision);
    parent_hash_ = block.block.hash = ethereum::header_hash(header, block.header_fields);
    parent_ = header;
}

}  // namespace

// NOLINTNEXTLINE(misc-no-recursion): a history has no history of its own
Result<std::vector<SimulatedBlock>> simulate_blocks(const LedgerView& reader,
                                                    const chain::Genesis& genesis, Height height,
                                                    std::vector<BlockToSimulate> blocks,
                                                    const SimulationRules& rules) {
    if (const History* old = reader.history_at(height))
        return simulate_blocks(old->reader, old->genesis, height, std::move(blocks), rules);
    const auto base = reader.header(height);
    // Blocks of an imported chain get a state root, which needs the tries.
    const Height oldest =
        forks_in(reader.view()) ? reader.oldest_recent_state() : reader.oldest_state();
    if (!base || height < oldest)
        return fail(errc::unknown_height, "no such block here, or not its state");
    BlockPlan plan(*base);
    for (BlockToSimulate& block : blocks) TRY(plan.add(std::move(block)));
    Simulation simulation(reader, genesis, *base, rules);
    std::vector<SimulatedBlock> result;
    for (const BlockToSimulate& block : plan.take()) result.push_back(TRY(simulation.next(block)));
    return result;
}

}  // namespace holdfast::ledger

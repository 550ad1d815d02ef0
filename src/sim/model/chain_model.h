// A second implementation of what ledgers should hold: the chain as nodes executed it, and an
// interpreter of transfers and fees that shares no rule with ledger/.
#pragma once

#include <functional>
#include <map>
#include <unordered_map>
#include <vector>

#include "chain/genesis/genesis.h"
#include "env/state_store.h"
#include "ledger/ledger.h"
#include "sim/model/link_model.h"
#include "sim/model/member_model.h"
#include "sim/plan/contracts.h"

namespace holdfast::sim {

/// Gas limit and fees by the votes of the operators, read from their calls alone.
class ParameterModel {
  public:
    explicit ParameterModel(const chain::Genesis& genesis)
        : fees(genesis.fees), gas_limit(genesis.gas_limit) {}

    /// A call of the parameters contract that succeeded.
    void take(ByteView call);
    /// The values are those of `height` from now on. Call it for each block, in order.
    void begin(Height height);

    chain::FeeRules fees;
    uint64_t gas_limit;

  private:
    struct Change {
        uint64_t from = 0;
        std::string name;
        U256 value;
    };
    std::vector<Change> later_;  ///< in the order of the votes
};

/// What is kept of a block.
struct ChainBlock {
    Hash32 hash;
    Hash32 parent;
    Address beneficiary;
    U256 base_fee;
    uint64_t timestamp = 0;
    uint64_t gas_limit = 0;
    uint64_t gas_used = 0;
    std::vector<ledger::TransactionPtr> transactions;
    chain::Origin origin;
    uint64_t next_rules = 1;  ///< from its header; under the first rules, headers do not have it
    struct TxResult {
        bool success = false;
        uint64_t gas = 0;
        size_t logs = 0;
        std::vector<StakePayout> paid;  ///< from the logs of the staking contract
        std::vector<BundleEvent> bundles;
        std::vector<AssetEvent> assets;
    };
    std::vector<TxResult> tx_result;  ///< one for each of `transactions`
};

/// What is kept of a block in a store; null if it is not there.
std::optional<ChainBlock> kept_block(const ledger::LedgerView& reader, Height height);

/// Height -> block, the first that any node executed there.
class Chain {
  public:
    explicit Chain(Height founding_block = {}) : top_(founding_block) {}

    /// `store`, of the node that executed the block, fills gaps: a node may die before it reports a
    /// block. May be null.
    void take(const ledger::Executed& executed, const env::StateView* store);
    /// Add the next block, and remove the newest: for ledgers that roll blocks back (Branches).
    void append(ChainBlock block);
    void roll_back();

    /// All blocks from 1 to here are known.
    [[nodiscard]] Height top() const { return top_; }
    /// Null if not known.
    [[nodiscard]] const ChainBlock* at(Height height) const;
    /// Null if it is in no block up to `top`. Only the first place counts.
    [[nodiscard]] std::optional<Height> height_of(const Hash32& transaction) const;

  private:
    void fill(Height below, const env::StateView& store);
    void advance();

    std::unordered_map<Height, ChainBlock> blocks_;
    std::unordered_map<Hash32, Height> places_;
    Height top_;
};

/// Executes the chain again, with a second implementation of the rules. [EIP-1559, YP §6]
class Interpreter {
  public:
    struct State {
        Height since;
        U256 balance;
        uint64_t nonce = 0;
    };
    Interpreter(const chain::Genesis& genesis, std::shared_ptr<const Chain> chain);

    /// Continues to the top of the chain. Cheap if there is nothing new.
    void advance();
    /// Forgets everything above `height`, where the chain was rolled back to.
    void go_back(Height height);
    [[nodiscard]] Height at() const { return at_; }
    /// Null beyond `at`.
    [[nodiscard]] std::optional<U256> balance(const Address& account, Height height) const;
    [[nodiscard]] State state(const Address& account, Height height) const;
    /// The accounts that block `height` changed.
    [[nodiscard]] const std::vector<Address>& touched(Height height) const;
    [[nodiscard]] std::vector<Address> accounts() const;
    [[nodiscard]] const U256& burnt(Height height) const { return burnt_.at(height - first_); }
    /// The balances of genesis, and what was issued since then up to `height`.
    [[nodiscard]] const U256& issued(Height height) const { return issued_.at(height - first_); }
    /// The part of `issued` that is the stake of the members of genesis.
    [[nodiscard]] const U256& founding_stake() const { return founding_stake_; }
    /// Members and stakes at the top of the chain; null without epochs.
    [[nodiscard]] const MemberModel* members() const { return members_.get(); }
    /// How often each page of the clients' contract was written. The first is unused.
    using Pages = std::array<uint64_t, book_pages + 1>;
    [[nodiscard]] const Pages& pages(Height height) const { return pages_.at(height - first_); }
    /// The pages that are set on the slate (contracts.h), as a bit set.
    [[nodiscard]] uint64_t slate(Height height) const { return slates_.at(height - first_); }
    /// The block in which each sender has succeeded with each name, up to `at`.
    using UsedNames = std::map<std::pair<Address, Hash32>, Height>;
    [[nodiscard]] const UsedNames& used_names() const { return used_names_; }
    /// The members that the block computed, if it ends an epoch.
    [[nodiscard]] const MemberModel::Weights* computed(Height height) const;
    /// A lie that the block's transactions proved.
    struct Offence {
        Height height;
        NodeId offender;
    };
    [[nodiscard]] const std::vector<Offence>& offences() const { return offences_; }
    /// Calls with another result than the model's, since the last time.
    std::vector<std::string> take_contract_problems() {
        return std::exchange(contract_problems_, {});
    }
    /// Broken rules since the last call.
    std::vector<std::string> take_problems() { return std::exchange(problems_, {}); }

  private:
    void execute(Height height, const ChainBlock& block);
    void run(Height height, const ChainBlock& block, size_t index);
    /// The contract that it created, which has destroyed itself; null if there was none.
    std::optional<Address> run_book(Height height, const ChainBlock::TxResult& tx_result,
                                    const chain::Transaction& call);
    void run_slate(Height height, const ChainBlock::TxResult& tx_result,
                   const chain::Transaction& call);
    void run_named(Height height, const ChainBlock::TxResult& tx_result,
                   const chain::RecoveredTransaction& payment);
    void pay_from_stakes(Height height, const std::vector<StakePayout>& payments);
    void pay_for_bundles(Height height, const std::vector<BundleEvent>& events);
    void call_contract(Height height, const chain::RecoveredTransaction& call,
                       const ChainBlock::TxResult& tx_result);
    void close(Height height, const ChainBlock& block);
    [[nodiscard]] uint64_t rules_of(Height height) const;
    void check_base_fee(Height height, const ChainBlock& block);
    void check_sum(Height height);
    State& open(const Address& account, Height height);
    void problem(Height height, std::string_view what);

    std::shared_ptr<const Chain> chain_;
    ParameterModel parameters_;
    std::unique_ptr<MemberModel> members_;
    LinkModel links_;
    std::map<Height, MemberModel::Weights> computed_;
    std::vector<Offence> offences_;
    std::vector<std::string> contract_problems_;
    uint64_t epoch_blocks_ = 0, first_rules_ = 1;
    U256 founding_stake_;
    U256 work_reward_;  ///< for a block, with proof of work
    std::vector<Address> contracts_;
    std::unordered_map<Address, std::vector<State>> states_;  ///< by height
    std::vector<std::vector<Address>> touched_;               ///< by height
    std::vector<U256> burnt_, issued_;                        ///< by height
    std::vector<Pages> pages_;                                ///< by height
    std::vector<uint64_t> slates_{0};                         ///< by height
    UsedNames used_names_;
    /// With proof of work: `links_` before each block that changed it.
    std::map<Height, LinkModel> links_before_;
    U256 sum_;
    Height first_, at_;  ///< the founding block, from which the lists by height count
    U256 parent_base_fee_;
    uint64_t parent_gas_limit_ = 0, parent_gas_used_ = 0;
    std::vector<std::string> problems_;
};

/// For ledgers that roll blocks back: every block that any ledger had, by its hash, and a chain
/// that can switch to that of any ledger, together with its interpreter.
class Branches {
  public:
    explicit Branches(const chain::Genesis& genesis)
        : chain_(std::make_shared<Chain>()),
          interpreter_(std::make_shared<Interpreter>(genesis, chain_)) {}

    /// Makes `chain` that of this ledger.
    void switch_to(const env::StateView& store);
    [[nodiscard]] const std::shared_ptr<Chain>& chain() const { return chain_; }
    [[nodiscard]] const std::shared_ptr<Interpreter>& interpreter() const { return interpreter_; }

  private:
    std::unordered_map<Hash32, ChainBlock> blocks_;
    std::shared_ptr<Chain> chain_;
    std::shared_ptr<Interpreter> interpreter_;
};

}  // namespace holdfast::sim

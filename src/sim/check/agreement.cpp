// Checks the chain: all nodes execute the same one, and it has exactly the right transactions.
#include <unordered_set>

#include <fmt/format.h>

#include "ledger/ledger_view.h"
#include "node/node.h"
#include "sim/check/checkers.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

// A1, A2, A4: all nodes execute the same block at each height, in order, each block on the one
// before; and what engines deliver is the same everywhere. Keeps the chain that the other checkers
// read.

class Agreement final : public Checker {
  public:
    explicit Agreement(const Models& models) : stage_(models.stage), chain_(models.chain) {}
    [[nodiscard]] std::string_view name() const override { return "agreement"; }

    void on_start(NodeId node, const NodeStart& start) override {
        // The last block of an epoch may be in the ledger before the engine counts it.
        const env::StateStore* store = stage_.view(node).store;
        const Height head = store != nullptr ? ledger::reader_at_head(*store).head() : Height{};
        boots_[node] = {.delivered = start.base.applied,
                        .executed = std::max(start.base.applied, head)};
    }
    void on_input(NodeId node, const consensus::Input& input) override {
        if (const auto* synced = std::get_if<consensus::Synced>(&input))
            boots_[node].delivered = std::max(boots_[node].delivered, synced->position);
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                delivered(node, *deliver);
            if (const auto* final = std::get_if<consensus::Final>(&effect);
                final != nullptr && final->upto > boots_[node].delivered)
                violated(fmt::format("node {} calls {} final, and has delivered up to {}", node,
                                     final->upto, boots_[node].delivered));
        }
    }
    void on_block(NodeId node, const ledger::Executed& executed) override;

  private:
    struct Delivered {
        uint64_t payload = 0;
        consensus::Origin origin;
    };
    struct Boot {
        Height delivered, executed;
        uint64_t snapshots = 0;
    };
    void delivered(NodeId node, const consensus::Deliver& deliver);
    bool jumped(NodeId node);
    void check_chain(NodeId node, const chain::Block& block);

    const RunView& stage_;
    std::shared_ptr<Chain> chain_;
    std::map<NodeId, Boot> boots_;
    std::unordered_map<Height, Delivered> delivered_;
    std::unordered_map<Height, chain::Origin> origins_;
    std::optional<Hash32> genesis_;
};

void Agreement::delivered(NodeId node, const consensus::Deliver& deliver) {
    Boot& boot = boots_[node];
    if (deliver.position != boot.delivered.next())
        violated(
            fmt::format("node {} delivers {} after {}", node, deliver.position, boot.delivered));
    boot.delivered = deliver.position;
    const Delivered now{fingerprint(*deliver.payload), deliver.origin};
    const auto [first, fresh] = delivered_.try_emplace(deliver.position, now);
    if (fresh) return;
    if (first->second.payload != now.payload)
        violated(fmt::format("node {} delivers another payload than others did at {}", node,
                             deliver.position));
    if (first->second.origin != now.origin)
        violated(fmt::format("node {} delivers {} as of another origin than others did", node,
                             deliver.position));
}

// A snapshot replaces blocks. The node counts the snapshots that it took.
bool Agreement::jumped(NodeId node) {
    const NodeView view = stage_.view(node);
    if (view.node == nullptr) return false;
    const uint64_t snapshots = view.node->status().counters.snapshots_synced;
    return std::exchange(boots_[node].snapshots, snapshots) < snapshots;
}

void Agreement::on_block(NodeId node, const ledger::Executed& executed) {
    Boot& boot = boots_[node];
    const Height height = executed.block.header.number;
    if (height != boot.executed.next() && (height <= boot.executed || !jumped(node)))
        violated(fmt::format("node {} executes block {} after {}", node, height, boot.executed));
    boot.executed = height;
    if (const ChainBlock* first = chain_->at(height)) {
        if (first->hash != executed.block.hash)
            violated(fmt::format("node {} executes another block {} than others did: {}, not {}",
                                 node, height, to_hex(executed.block.hash.view()),
                                 to_hex(first->hash.view())));
        return;
    }
    chain_->take(executed, stage_.view(node).store);
    check_chain(node, executed.block);
}

void Agreement::check_chain(NodeId node, const chain::Block& block) {
    const Height height = block.header.number;
    const Hash32& parent = block.header.parent_hash;
    if (height == stage_.genesis().first().next()) {
        if (!genesis_) genesis_ = parent;
        if (*genesis_ != parent) violated(fmt::format("node {} begins on another genesis", node));
    } else if (const ChainBlock* before = chain_->at(height.previous());
               before != nullptr && before->hash != parent) {
        violated(
            fmt::format("block {} of node {} is not on block {}", height, node, height.previous()));
    }
    const auto extra = chain::extra_of(block.header);
    if (!extra) return violated(fmt::format("block {} says nothing of its origin", height));
    origins_[height] = extra->origin;
    const auto before = origins_.find(height.previous());
    if (before == origins_.end()) return;
    // Some engines start to count views again in each epoch. And in Paxos, a value that an earlier
    // leader left in a later slot may follow values of a newer leader.
    const bool views_restart =
        stage_.plan().engine == "paxos" ||
        (stage_.plan().engine == "bft" && extra->origin.epoch > before->second.epoch);
    if ((extra->origin.view < before->second.view && !views_restart) ||
        extra->origin.epoch < before->second.epoch)
        violated(fmt::format("block {} is of view {} in epoch {}, the one before of {} in {}",
                             height, extra->origin.view, extra->origin.epoch, before->second.view,
                             before->second.epoch));
}

}  // namespace

CheckerPtr make_agreement(const Models& models) {
    return std::make_unique<Agreement>(models);
}

// A2: on the chain a transaction is executed once, and the nonces of each account count up by one.

namespace {

class Integrity final : public Checker {
  public:
    explicit Integrity(const Models& models) : chain_(models.chain), at_(chain_->top()) {
        for (const auto& [address, account] : models.stage.genesis().alloc)
            nonces_[address] = account.nonce;
    }
    [[nodiscard]] std::string_view name() const override { return "integrity"; }

    void on_block(NodeId /*node*/, const ledger::Executed& /*executed*/) override {
        while (at_ < chain_->top()) {
            ++at_;
            for (const auto& transaction : chain_->at(at_)->transactions) check(*transaction);
        }
    }

  private:
    void check(const chain::RecoveredTransaction& recovered) {
        // The chain only keeps the first place.
        const auto place = chain_->height_of(recovered.hash);
        if (place != at_ || !in_block_.insert_or_assign(recovered.hash, at_).second)
            violated(fmt::format("transaction {} is executed in block {} and again in {}",
                                 to_hex(recovered.hash.view()), place.value_or(at_), at_));
        uint64_t& next = nonces_[recovered.sender];
        const uint64_t nonce = recovered.transaction.nonce;
        if (nonce != next)
            violated(fmt::format("block {} has nonce {} of {}, whose next is {}", at_, nonce,
                                 to_hex(recovered.sender.view()), next));
        next = nonce + 1;
    }

    std::shared_ptr<const Chain> chain_;
    std::unordered_map<Address, uint64_t> nonces_;
    std::unordered_map<Hash32, Height> in_block_;
    Height at_;
};

}  // namespace

CheckerPtr make_integrity(const Models& models) {
    return std::make_unique<Integrity>(models);
}

// A3: each executed transaction was created by a client or an operator, and no node admits one that
// could cost more than there is.

namespace {

class Validity final : public Checker {
  public:
    explicit Validity(const Models& models)
        : chain_(models.chain), interpreter_(models.interpreter), at_(chain_->top()) {
        const Plan& plan = models.stage.plan();
        for (uint64_t id = 1; id <= plan.nodes + plan.spares; ++id)
            for (const NodeId payer : {NodeId(id), plan.first_of_operator(NodeId(id))})
                if (plan.reports(NodeId(id))) reporters_.insert(account(reporter_number(payer)));
    }
    [[nodiscard]] std::string_view name() const override { return "validity"; }

    void on_made(const Hash32& transaction) override { made_.insert(transaction); }
    void on_admitted(NodeId node, const chain::RecoveredTransaction& taken) override {
        const chain::Transaction& it = taken.transaction;
        const auto fee = checked_mul(U256(it.gas_limit), it.max_fee_per_gas);
        const auto cost = fee ? checked_add(*fee, it.value) : std::nullopt;
        if (!cost || *cost > interpreter_->issued(interpreter_->at()))
            violated(fmt::format("node {} takes in {}, which can cost more than was ever issued",
                                 node, to_hex(taken.hash.view())));
    }
    void on_block(NodeId /*node*/, const ledger::Executed& /*executed*/) override {
        while (at_ < chain_->top()) {
            ++at_;
            for (const auto& transaction : chain_->at(at_)->transactions)
                if (!made_.contains(transaction->hash) && !reporters_.contains(transaction->sender))
                    violated(fmt::format("transaction {} of block {} was made by no client",
                                         to_hex(transaction->hash.view()), at_));
        }
    }

  private:
    std::shared_ptr<const Chain> chain_;
    std::shared_ptr<const Interpreter> interpreter_;
    std::unordered_set<Hash32> made_;
    std::unordered_set<Address> reporters_;  ///< accounts that nodes use for reports
    Height at_;
};

}  // namespace

CheckerPtr make_validity(const Models& models) {
    return std::make_unique<Validity>(models);
}

// A8: a transaction that was acknowledged is in the chain, in the block that the client was told,
// and at the end on every node that was healed.

namespace {

class Acked final : public Checker {
  public:
    explicit Acked(const Models& models) : stage_(models.stage), chain_(models.chain) {}
    [[nodiscard]] std::string_view name() const override { return "acked"; }

    void on_response(const Call& call, const CallResponse& response) override {
        if (call.kind == OperationKind::read) return;
        open_.emplace(response.height, call.transaction);
        check_open();
    }
    // A block may be reported after the answer that depends on it.
    void on_block(NodeId /*node*/, const ledger::Executed& /*executed*/) override { check_open(); }
    void at_end() override {
        check_open();
        for (const auto& [height, transaction] : open_)
            violated(fmt::format("{} was acknowledged in block {}, which no node executed",
                                 to_hex(transaction.view()), height));
        open_.clear();
        std::vector<NodeId> core = stage_.core();
        if (core.empty()) core = stage_.nodes();
        for (const NodeId node : core) check_node(node);
    }

  private:
    void check_open() {
        while (!open_.empty() && open_.begin()->first <= chain_->top()) {
            const auto [height, transaction] = *open_.begin();
            open_.erase(open_.begin());
            acked_.emplace(height, transaction);
            const auto place = chain_->height_of(transaction);
            if (place == height) continue;
            violated(fmt::format("{} was acknowledged in block {}, and is {}",
                                 to_hex(transaction.view()), height,
                                 place ? fmt::format("in block {}", *place) : "nowhere"));
        }
    }
    void check_node(NodeId id);

    const RunView& stage_;
    std::shared_ptr<const Chain> chain_;
    std::multimap<Height, Hash32> open_, acked_;
};

void Acked::check_node(NodeId id) {
    const NodeView view = stage_.view(id);
    if (!view.up || view.store == nullptr || acked_.empty()) return;
    const ledger::LedgerView reader = ledger::reader_at_head(*view.store);
    const Height head = reader.head(), lowest = reader.lowest_block();
    const Height newest = acked_.rbegin()->first;
    // A node that is up but was not healed may be behind.
    if (head < newest && !stage_.core().empty())
        return violated(
            fmt::format("node {} ends at block {}, and {} was acknowledged", id, head, newest));
    for (const auto& [height, transaction] : acked_) {
        if (height < lowest || height > head) continue;
        const auto place = reader.place_of(transaction);
        if (!place || place->height != height)
            violated(fmt::format("node {} lacks {}, acknowledged in block {}", id,
                                 to_hex(transaction.view()), height));
        if (reader.block_hash(height) != chain_->at(height)->hash)
            violated(fmt::format("node {} has another block {}", id, height));
    }
}

}  // namespace

CheckerPtr make_acked(const Models& models) {
    return std::make_unique<Acked>(models);
}

}  // namespace holdfast::sim

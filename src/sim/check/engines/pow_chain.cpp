// Checks proof of work: the work in headers, and which blocks are final.
#include <cmath>
#include <set>

#include <fmt/format.h>

#include "consensus/pow/headers/header.h"
#include "consensus/pow/pow.h"
#include "consensus/pow/records.h"
#include "ledger/ledger_view.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

// Checks the rules of a header by its checkpoint and its ancestors, with its own arithmetic. No
// node works on less than it had: the chain with the most work counts, not the longest.

/// The upper bits of a target are enough to compare it.
double size_of(const U256& target) {
    return static_cast<double>((target >> 192).low64());
}

/// 2^256 / (target + 1), rounded down. The greatest number of 256 bits is one less than that power.
U256 work_in(const U256& target) {
    static const U256 most = U256{} - U256(1);
    const U256 parts = target + U256(1);
    const U256 whole = most / parts;
    return most % parts == target ? whole + U256(1) : whole;
}

class PowWork final : public Checker {
  public:
    explicit PowWork(const Models& models) : rules_(pow::config_for(models.stage.genesis()).rules) {
        known_[rules_.genesis] = {.parent = {}, .height = {}, .time_ms = rules_.genesis_time_ms};
    }
    [[nodiscard]] std::string_view name() const override { return "pow-work"; }

    void on_start(NodeId node, const NodeStart& start) override {
        boots_[node] = {};
        stand_on(node, start.base.checkpoint);
        if (!has_bodies(start.base, start.records)) boots_[node].bare = start.base.applied;
    }
    void on_input(NodeId node, const consensus::Input& input) override {
        if (const auto* synced = std::get_if<consensus::Synced>(&input)) {
            boots_[node] = {.tip = {}, .most = {}, .bare = synced->position};
            for (const Bytes& checkpoint : synced->earlier) stand_on(node, checkpoint);
            stand_on(node, synced->checkpoint);
        }
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* revert = std::get_if<consensus::Revert>(&effect))
                go_back(node, *revert);
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                stand_on(node, deliver->checkpoint);
            if (std::holds_alternative<consensus::NeedPayload>(effect)) works(node);
        }
    }

  private:
    struct Known {
        Hash32 parent;
        Height height;
        WallMillis time_ms = 0;
        U256 work;  ///< of the chain up to here
    };
    struct Boot {
        Hash32 tip;
        U256 most;    ///< the most work below it that it could return to
        Height bare;  ///< up to here, the ledger has blocks whose bodies the engine lacks
    };

    /// Whether the journal has every block that may still be rolled back.
    static bool has_bodies(const consensus::Base& base,
                           const std::vector<consensus::JournalRecord>& records);
    const Known* learn(const Bytes& checkpoint);
    void judge(const pow::Header& header, const Known& parent);
    void stand_on(NodeId node, const Bytes& checkpoint) {
        if (checkpoint.empty() || learn(checkpoint) == nullptr) return;
        boots_[node].tip = pow::hash_of(decoded<pow::Checkpoint>(checkpoint)->header);
    }
    void go_back(NodeId node, const consensus::Revert& revert) {
        Hash32& tip = boots_[node].tip;
        while (known_[tip].height > revert.above) tip = known_[tip].parent;
    }
    void works(NodeId node) {
        Boot& boot = boots_[node];
        const U256 work = known_[boot.tip].work;
        if (work < boot.most)
            violated(fmt::format("node {} works on top of {} hashes at block {}, and has had {}",
                                 node, work.to_decimal(), known_[boot.tip].height,
                                 boot.most.to_decimal()));
        // A node that left a chain without its bodies cannot return while another one is checked.
        if (boot.bare == Height{} || known_[boot.tip].height > boot.bare + rules_.final_depth)
            boot.most = std::max(boot.most, work);
    }

    pow::Rules rules_;
    std::unordered_map<Hash32, Known> known_;
    std::map<NodeId, Boot> boots_;
};

bool PowWork::has_bodies(const consensus::Base& base,
                         const std::vector<consensus::JournalRecord>& records) {
    std::set<Hash32> bodies;
    for (const consensus::JournalRecord& record : records)
        if (const auto read = pow::decode_record(*record.bytes); read && read->header)
            bodies.insert(pow::hash_of(*read->header));
    const auto is_here = [&](const Bytes& bytes) {
        const auto checkpoint = decoded<pow::Checkpoint>(bytes);
        return !checkpoint || checkpoint->header.height <= base.final ||
               bodies.contains(pow::hash_of(checkpoint->header));
    };
    return (base.checkpoint.empty() || is_here(base.checkpoint)) &&
           std::ranges::all_of(base.earlier, is_here);
}

const PowWork::Known* PowWork::learn(const Bytes& bytes) {
    const auto checkpoint = decoded<pow::Checkpoint>(bytes);
    if (!checkpoint) {
        violated("a mark does not decode");
        return nullptr;
    }
    const pow::Header& header = checkpoint->header;
    const auto [place, fresh] = known_.try_emplace(pow::hash_of(header));
    if (!fresh) return &place->second;
    const auto parent = known_.find(header.parent);
    if (parent == known_.end()) {
        violated(fmt::format("block {} is there before its parent ever was", header.height));
        return nullptr;
    }
    judge(header, parent->second);
    place->second = {.parent = header.parent,
                     .height = header.height,
                     .time_ms = header.time_ms,
                     .work = parent->second.work + work_in(header.target)};
    if (checkpoint->work != place->second.work)
        violated(fmt::format("block {} says of its chain that it took {} hashes, it were {}",
                             header.height, checkpoint->work.to_decimal(),
                             place->second.work.to_decimal()));
    return &place->second;
}

void PowWork::judge(const pow::Header& header, const Known& parent) {
    constexpr size_t median_of = 11;
    constexpr double tolerance = 0.001;
    const auto expect = [&](bool holds, std::string_view rule) {
        if (!holds) violated(fmt::format("block {}: {}", header.height, rule));
    };
    expect(*U256::from_big_endian(pow::hash_of(header).view()) <= header.target,
           "it has no proof of work");
    expect(header.height == parent.height.next(), "its height is wrong");
    const double late = static_cast<double>(parent.time_ms) -
                        static_cast<double>(rules_.genesis_time_ms) -
                        static_cast<double>(rules_.interval_ms * parent.height.value);
    const double wanted = std::min(
        size_of(rules_.genesis_target) * std::exp2(late / static_cast<double>(rules_.half_life_ms)),
        size_of(rules_.target_max));
    expect(std::abs(size_of(header.target) - wanted) < wanted * tolerance,
           "its target is not the schedule's");
    std::vector<WallMillis> times;
    for (const Known* one = &parent; times.size() < median_of; one = &known_.at(one->parent)) {
        times.push_back(one->time_ms);
        if (one->height == Height{}) break;
    }
    std::ranges::sort(times);
    expect(header.time_ms > times[times.size() / 2], "its time is not above the median");
}

}  // namespace

CheckerPtr make_pow_work(const Models& models) {
    return std::make_unique<PowWork>(models);
}

// With proof of work, the chain is what is final: at each height, the same block for all nodes,
// each on the one before, which never changes. Keeps the chain that the other checkers read.

namespace {

class PowFinal final : public Checker {
  public:
    explicit PowFinal(const Models& models) : stage_(models.stage), chain_(models.chain) {}
    [[nodiscard]] std::string_view name() const override { return "pow-final"; }

    void on_start(NodeId node, const NodeStart& /*start*/) override { compared_.erase(node); }
    void on_block(NodeId node, const ledger::Executed& /*executed*/) override { look(node); }
    void on_rolled_back(NodeId node, const ledger::RolledBack& taken) override {
        const Height lowest = taken.blocks.back().header.number;
        for (const chain::Block& block : taken.blocks) {
            const ChainBlock* final = chain_->at(block.header.number);
            if (final != nullptr && final->hash == block.hash)
                violated(fmt::format("node {} rolls back {} blocks down to {}, and {} is final",
                                     node, taken.blocks.size(), lowest, block.header.number));
        }
        look(node);
    }
    void at_end() override {
        for (const NodeId node : stage_.nodes()) {
            compared_.erase(node);
            look(node);
        }
    }

  private:
    void look(NodeId node);

    const RunView& stage_;
    std::shared_ptr<Chain> chain_;
    std::map<NodeId, Height> compared_;  ///< in this boot
};

void PowFinal::look(NodeId node) {
    const env::StateStore* store = stage_.view(node).store;
    if (store == nullptr) return;
    const ledger::LedgerView reader = ledger::reader_at_head(*store);
    const Height final = reader.final();
    for (Height& at = compared_[node]; at < final;) {
        ++at;
        const auto hash = reader.block_hash(at);
        if (!hash) return violated(fmt::format("node {} lacks block {}, which is final", node, at));
        if (const ChainBlock* known = chain_->at(at)) {
            if (known->hash == *hash) continue;
            return violated(
                fmt::format("for node {} another block {} is final than for others: "
                            "{}, not {}",
                            node, at, to_hex(hash->view()), to_hex(known->hash.view())));
        }
        auto kept = kept_block(reader, at);
        if (!kept) return violated(fmt::format("node {} has pruned block {} too soon", node, at));
        const ChainBlock* before = chain_->at(at.previous());
        if (before != nullptr && before->hash != kept->parent)
            violated(fmt::format("final block {} of node {} is not on the one before", at, node));
        chain_->append(std::move(*kept));
    }
}

}  // namespace

CheckerPtr make_pow_final(const Models& models) {
    return std::make_unique<PowFinal>(models);
}

}  // namespace holdfast::sim

// The steps of links/bundles.qnt. They come from the logs of the links contract in each block, and
// from the state after it, read as a wallet reads it. Each block counts once, from the first honest
// node that has it.
#include <set>

#include <fmt/ranges.h>

#include "ledger/contracts/links/links.h"
#include "ledger/simulate/simulate.h"
#include "sim/model/link_model.h"
#include "sim/run/link_traffic.h"
#include "sim/steps/steps.h"

namespace holdfast::sim {
namespace {

using chain::BundleStatus;

std::string_view status_text(BundleStatus status) {
    constexpr std::array names{"Unknown", "Preparing", "Held", "Refused", "Committed", "Aborted"};
    return names.at(static_cast<size_t>(status));
}

/// The difference, which can be negative.
std::string difference_text(const U256& one, const U256& other) {
    return one < other ? "-" + (other - one).to_decimal() : (one - other).to_decimal();
}

/// Money has the number of its ledger. The issued assets of ledger 2 have 21 and 22.
struct NumberedAsset {
    size_t number = 0;
    Hash32 home;
};

/// What the ledgers of a run have in common.
struct LinkedSteps {
    StepList& steps;
    std::vector<Hash32> ledgers;
    std::vector<U256> issued;  ///< by genesis; block rewards never reach the accounts that pay
    Numbering ledger_numbers, names;
    std::map<Hash32, NumberedAsset> assets;
    std::vector<std::string> tokens;
    std::map<size_t, std::string> bundles;
    bool is_described = true;
};

class BundlesObserver final : public Checker {
  public:
    BundlesObserver(const RunView& stage, LinkedSteps& all)
        : stage_(stage),
          all_(all),
          id_(chain::genesis_hash(stage.genesis())),
          here_(all.ledger_numbers.of(id_)) {}
    [[nodiscard]] std::string_view name() const override { return "bundles-steps"; }

    // A node may die after it has executed a block and before it reports that.
    void on_start(NodeId node, const NodeStart& /*start*/) override { catch_up(node); }
    void on_block(NodeId node, const ledger::Executed& /*executed*/) override { catch_up(node); }

  private:
    void add(std::string_view step) {
        all_.steps.add(stage_.now(), step, fmt::format("block {}", height_));
    }
    void catch_up(NodeId node);
    void learn(const BundleEvent& event);
    void take(const BundleEvent& event);
    void take(const AssetEvent& event);
    void find_forgotten(const ledger::LedgerView& reader);
    void audit(const ledger::LedgerView& reader);
    [[nodiscard]] U256 call_view(const ledger::LedgerView& reader, Bytes call) const;

    const RunView& stage_;
    LinkedSteps& all_;
    Hash32 id_;
    size_t here_;
    Height height_;
    uint64_t time_ = 0;
    std::set<Hash32> open_, coordinated_;
    std::set<std::pair<Hash32, Address>> owners_;  ///< of tokens, by asset
    std::string books_;                            ///< as last audited
    bool has_new_steps_ = false;
};

void BundlesObserver::catch_up(NodeId node) {
    const ledger::LedgerView reader = ledger::reader_at_head(*stage_.view(node).store);
    while (height_ < reader.head()) {
        const auto block = reader.block(height_.next());
        const auto receipts = reader.receipts(height_.next());
        if (!block || !receipts) return;  // another node has it
        ++height_;
        if (block->header.timestamp != time_) {
            time_ = block->header.timestamp;
            add(fmt::format("tick({}, {})", here_, time_));
        }
        for (const chain::Receipt& receipt : *receipts) {
            for (const AssetEvent& event : asset_events_in(receipt)) take(event);
            for (const BundleEvent& event : bundle_events_in(receipt)) take(event);
        }
        if (receipts->empty() || height_ < reader.oldest_state()) continue;
        find_forgotten(reader);
        audit(reader);
    }
}

void BundlesObserver::learn(const BundleEvent& event) {
    std::vector<std::string> moves;
    for (const chain::Move& move : event.bundle.moves) {
        const size_t source = all_.ledger_numbers.of(move.from_ledger);
        const size_t target = all_.ledger_numbers.of(move.to_ledger);
        moves.push_back(fmt::format("{{source: {}, target: {}, asset: {}, amount: {}}}", source,
                                    target, all_.assets.at(move.asset).number,
                                    move.amount.to_decimal()));
        if (move.to_ledger == id_ && move.asset != id_) owners_.emplace(move.asset, move.to);
    }
    all_.bundles.try_emplace(all_.names.of(event.name),
                             fmt::format("{{deadline: {}, moves: [{}]}}", event.bundle.deadline,
                                         fmt::join(moves, ", ")));
    if (event.bundle.coordinator() == id_) coordinated_.insert(event.name);
}

void BundlesObserver::take(const BundleEvent& event) {
    if (!event.payer && event.status == BundleStatus::unknown) return learn(event);
    const size_t name = all_.names.of(event.name);
    has_new_steps_ = true;
    if (event.payer)
        return add(fmt::format("hear({}, {}, {}, {})", here_, name,
                               all_.ledger_numbers.of(*event.payer), status_text(event.status)));
    open_.insert(event.name);
    const bool is_decision =
        event.status == BundleStatus::committed || event.status == BundleStatus::aborted;
    if (is_decision && !coordinated_.contains(event.name))
        return add(fmt::format("finish({}, {}, {})", here_, name, status_text(event.status)));
    constexpr std::array actions{"", "begin", "prepare", "refuse", "commit", "abort"};
    add(fmt::format("{}({}, {})", actions.at(static_cast<size_t>(event.status)), here_, name));
}

void BundlesObserver::take(const AssetEvent& event) {
    const size_t token = all_.assets.at(event.asset).number;
    has_new_steps_ = true;
    if (event.kind == AssetEvent::Kind::described)
        return add(fmt::format("describe({}, {})", here_, token));
    owners_.emplace(event.asset, event.owner);
    add(fmt::format("{}({}, {}, {})", event.kind == AssetEvent::Kind::issued ? "issue" : "redeem",
                    here_, token, event.amount.to_decimal()));
}

// Forgetting leaves no log.
void BundlesObserver::find_forgotten(const ledger::LedgerView& reader) {
    std::erase_if(open_, [&](const Hash32& name) {
        const auto slot = reader.slot(ledger::links_address(), ledger::status_slot(name), height_);
        if (!slot) return false;
        const ledger::StatusRecord record = ledger::decode_status(*slot);
        if (record.status != BundleStatus::unknown && !record.is_kept) return false;
        add(fmt::format("forget({}, {}, {})", here_, all_.names.of(name), record.is_kept));
        return true;
    });
}

U256 BundlesObserver::call_view(const ledger::LedgerView& reader, Bytes call) const {
    const auto response =
        ledger::simulate(reader, stage_.genesis(), height_,
                         {.to = ledger::links_address(), .data = std::move(call)});
    if (!response || !response->success) return {};
    return U256::from_big_endian(ByteView(response->output).first(Hash32::size_bytes))
        .value_or(U256{});
}

// Gas and other payments also change balances in the ledger's own money. So its purse is all that
// is not in the contract. The contract counts money from its issuer as the supply of a token.
void BundlesObserver::audit(const ledger::LedgerView& reader) {
    const auto contract = reader.account(ledger::links_address(), height_);
    if (!contract) return;
    std::vector<std::string> purse, sent, vault;
    std::vector<size_t> described;
    for (const auto& [asset, numbered] : all_.assets) {
        const auto& [number, home] = numbered;
        const U256 supply = call_view(reader, ledger::encode_supply_of(asset));
        if (home == id_ && asset != id_)
            vault.push_back(fmt::format("{} -> {}", number, supply.to_decimal()));
        if (!call_view(reader, ledger::encode_description_of(asset)).is_zero())
            described.push_back(number);
        U256 tokens;
        for (const auto& [owned, owner] : owners_)
            if (owned == asset)
                tokens += call_view(reader, ledger::encode_balance_of(asset, owner));
        purse.push_back(fmt::format("{} -> {}", number,
                                    asset == id_
                                        ? difference_text(all_.issued[here_ - 1], contract->balance)
                                        : tokens.to_decimal()));
        for (const Hash32& other : all_.ledgers) {
            const U256 outflow = call_view(reader, ledger::encode_money_with(other, asset));
            const U256 inflow = other == home && other != id_ ? supply : U256{};
            sent.push_back(fmt::format("({}, {}) -> {}", all_.ledger_numbers.of(other), number,
                                       difference_text(outflow, inflow)));
        }
    }
    std::string books =
        fmt::format("{{purse: Map({}), sent: Map({}), vault: Map({}), described: Set({})}}",
                    fmt::join(purse, ", "), fmt::join(sent, ", "), fmt::join(vault, ", "),
                    fmt::join(described, ", "));
    if (!std::exchange(has_new_steps_, false) && books == books_) return;
    books_ = std::move(books);
    add(fmt::format("audit({}, {})", here_, books_));
}

class BundlesWriter final : public StepWriter {
  public:
    explicit BundlesWriter(StepList& steps) : all_{.steps = steps} {}

    std::unique_ptr<Checker> observe(const RunView& stage) override {
        const chain::Genesis& genesis = stage.genesis();
        // Blocks that can be rolled back, and a reserve in the contract, are not specified.
        if (stage.plan().is_pow() || genesis.alloc.contains(ledger::links_address()))
            all_.is_described = false;
        number_assets(all_.ledgers.emplace_back(chain::genesis_hash(genesis)));
        U256& issued = all_.issued.emplace_back();
        for (const auto& [address, account] : genesis.alloc) issued += account.balance;
        return std::make_unique<BundlesObserver>(stage, all_);
    }
    [[nodiscard]] std::string heading() const override {
        if (all_.ledgers.empty() || !all_.is_described) return {};
        std::vector<std::string> issued, bundles;
        issued.reserve(all_.issued.size());
        bundles.reserve(all_.bundles.size());
        for (const U256& it : all_.issued)
            issued.push_back(fmt::format("{} -> {}", issued.size() + 1, it.to_decimal()));
        for (const auto& [name, text] : all_.bundles)
            bundles.push_back(fmt::format("{} -> {}", name, text));
        return fmt::format(
            "import bundles\nISSUED = Map({})\nTOKENS = Map({})\nBUNDLES = Map({})\n",
            fmt::join(issued, ", "), fmt::join(all_.tokens, ", "), fmt::join(bundles, ", "));
    }

  private:
    void number_assets(const Hash32& home) {
        const size_t here = all_.ledger_numbers.of(home);
        all_.assets[home] = {.number = here, .home = home};
        size_t number = 10 * here;
        for (const ledger::IssuedAsset& asset : assets_issued_on(home)) {
            all_.assets[asset.name()] = {.number = ++number, .home = home};
            all_.tokens.push_back(
                fmt::format("{} -> {{home: {}, isUnique: {}}}", number, here, asset.is_unique));
        }
    }

    LinkedSteps all_;
};

}  // namespace

std::unique_ptr<StepWriter> make_bundles_writer(StepList& steps) {
    return std::make_unique<BundlesWriter>(steps);
}

}  // namespace holdfast::sim

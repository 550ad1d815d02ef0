// Five nodes on one ledger with a sealed range, which keep and delete blocks and pieces.
#include <set>

#include "archive/range.h"
#include "env/memory_pieces.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/history/pruning.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_chain.h"
#include "sim/check/archive_copies.h"
#include "sim/check/checkers.h"
#include "sim/model/archive_model.h"

namespace holdfast::sim {
namespace {

using ledger::testing::TestChain;

constexpr uint64_t nodes_there = 5;
const Height sealed_upto(6);

class ArchiveStage final : public RunView {
  public:
    explicit ArchiveStage(const TestChain& chain) : chain_(chain) { plan_.nodes = nodes_there; }
    [[nodiscard]] const Plan& plan() const override { return plan_; }
    [[nodiscard]] const chain::Genesis& genesis() const override { return chain_.genesis(); }
    [[nodiscard]] Duration now() const override { return {}; }
    [[nodiscard]] std::vector<NodeId> nodes() const override {
        std::vector<NodeId> all;
        for (uint64_t id = 1; id <= nodes_there; ++id)
            if (!plan_.lies(NodeId(id))) all.emplace_back(id);
        return all;
    }
    void let_lie(const std::vector<uint64_t>& byzantine) {
        for (const uint64_t id : byzantine) plan_.byzantine |= uint64_t{1} << (id - 1);
    }
    [[nodiscard]] NodeView view(NodeId node) const override {
        return {.id = node,
                .up = true,
                .store = node == restarted                       ? before_sealing.get()
                         : has_forgotten.contains(node) || !full ? chain_.store.get()
                                                                 : full.get(),
                .pieces = &pieces.at(node.value - 1)};
    }
    std::array<env::MemoryPieces, nodes_there> pieces;
    std::shared_ptr<env::MemoryStore> full;  ///< with all blocks
    std::shared_ptr<env::MemoryStore> before_sealing;
    NodeId restarted;  ///< with the ledger as it was before the range was sealed
    std::set<NodeId> has_forgotten;

  private:
    const TestChain& chain_;
    Plan plan_;
};

class ArchiveMarginTest : public ::testing::Test {
  protected:
    ArchiveMarginTest() {
        for (int i = 0; i < 20; ++i) chain_.execute({});
        const auto whole = archive::read_range(chain_.reader(), Height(1), sealed_upto);
        cut_ = archive::cut_range(0, Height(1), sealed_upto, *whole, {.needed = 2, .pieces = 5});
        chain_.store->write(
            {{env::Column::meta, ledger::keys::manifest_at(0), archive::encode(cut_.manifest)}});
        const chain::SealedRange range{.number = 0,
                                       .from = Height(1),
                                       .upto = sealed_upto,
                                       .manifest = archive::name_of(cut_.manifest)};
        std::vector<chain::MemberSignature> signatures;
        for (uint64_t id = 1; id <= nodes_there; ++id)
            signatures.push_back({.signer = NodeId(id),
                                  .signature = ledger::testing::member_key(id).sign(
                                      chain::bytes_to_sign(range, chain_.reader().genesis()))});
        stage_.before_sealing = env::copy_of(*chain_.store);
        sealed_ = chain_.execute({ledger::testing::make_transaction(
            {.to = ledger::validators_address(),
             .data = ledger::encode_seal_range(range, signatures),
             .gas_limit = 1'000'000})});
        stage_.full = env::copy_of(*chain_.store);
        checker_ = make_archive_margin(Models{.stage = stage_, .interpreter = {}});
    }
    static chain::Genesis genesis() {
        chain::Genesis genesis = ledger::testing::make_genesis(8, nodes_there);
        genesis.rules = chain::newest_rules;
        return genesis;
    }
    void has_blocks(const std::vector<uint64_t>& nodes) {
        for (const uint64_t id : nodes) {
            checker_->on_block(NodeId(id), sealed_);
            checker_->on_store_flushed(NodeId(id));
        }
    }
    size_t piece_of(uint64_t node) {
        ArchiveModel model(stage_);
        const auto keepers = model.keepers(0, model.read(NodeId(node)).placements);
        return static_cast<size_t>(std::ranges::find(keepers, NodeId(node)) - keepers.begin());
    }
    void keeps(uint64_t node, size_t piece) {
        const Bytes& bytes = cut_.pieces.at(piece);
        stage_.pieces.at(node - 1).write(cut_.manifest.pieces[piece], bytes);
        checker_->on_piece_written(NodeId(node), cut_.manifest.pieces[piece], bytes);
    }
    /// Node 5 is not a keeper any more. Nodes learn of it with `has_blocks`.
    void place_without_node_5() {
        const auto call = [](uint64_t from, uint64_t nonce, Bytes data) {
            return ledger::testing::make_transaction({.from = from,
                                                      .nonce = nonce,
                                                      .to = ledger::validators_address(),
                                                      .data = std::move(data),
                                                      .gas_limit = 1'000'000});
        };
        sealed_ = chain_.execute({call(5, 0, ledger::encode_set_capacity(NodeId(5), 0)),
                                  call(0, 1, ledger::encode_place_pieces())});
        stage_.full = env::copy_of(*chain_.store);
    }
    void lets_blocks_go(uint64_t node) {
        ledger::prune_bodies(*chain_.store, sealed_upto.next());
        stage_.has_forgotten.insert(NodeId(node));
        checker_->on_blocks_erased(NodeId(node));
        checker_->after_event();
    }
    size_t findings() { return checker_->take_findings().size(); }

    TestChain chain_{genesis()};
    ArchiveStage stage_{chain_};
    archive::EncodedRange cut_;
    ledger::Executed sealed_;
    CheckerPtr checker_;
};

TEST_F(ArchiveMarginTest, IsSilentWhenEverybodyHasWhatIsHis) {
    has_blocks({1, 2, 3, 4});
    keeps(5, piece_of(5));
    keeps(1, piece_of(1));
    lets_blocks_go(1);
    keeps(2, piece_of(2));
    lets_blocks_go(2);
    EXPECT_EQ(findings(), 0U);
}

TEST_F(ArchiveMarginTest, SeesWhoLetsGoWithoutItsOwnPieces) {
    has_blocks({1, 2, 3, 4, 5});
    keeps(1, piece_of(2));
    lets_blocks_go(1);
    EXPECT_EQ(findings(), 1U);
}

TEST_F(ArchiveMarginTest, DemandsNothingForARangeThatAPowerFailureUndid) {
    has_blocks({1, 2, 3, 4, 5});
    stage_.restarted = NodeId(1);
    checker_->on_start(NodeId(1), {{}, {}, {}, 2});
    stage_.restarted = {};
    lets_blocks_go(1);
    EXPECT_EQ(findings(), 0U);
}

TEST_F(ArchiveMarginTest, DemandsOwnPiecesAfterARestartWithTheWholeLedger) {
    has_blocks({1, 2, 3, 4, 5});
    checker_->on_start(NodeId(1), {{}, {}, {}, 2});
    lets_blocks_go(1);
    EXPECT_EQ(findings(), 1U);
}

TEST_F(ArchiveMarginTest, SeesWhoLetsGoThoughOneHasNothing) {
    has_blocks({1, 2, 3, 4});
    keeps(1, piece_of(1));
    lets_blocks_go(1);
    EXPECT_EQ(findings(), 1U);
}

TEST_F(ArchiveMarginTest, LetsANodeThatIsBehindGoByItsOwnPlacement) {
    has_blocks({1});
    keeps(1, piece_of(1));
    place_without_node_5();
    has_blocks({2, 3, 4});
    lets_blocks_go(1);
    EXPECT_EQ(findings(), 0U);
}

TEST_F(ArchiveMarginTest, SeesWhoLetsGoThoughOneHasNothingByAnyPlacement) {
    has_blocks({1});
    keeps(1, piece_of(1));
    place_without_node_5();
    has_blocks({2, 3});
    lets_blocks_go(1);
    EXPECT_EQ(findings(), 1U);
}

TEST_F(ArchiveMarginTest, BelievesThoseWhoLieThatTheyHaveTheirPieces) {
    stage_.let_lie({3, 4, 5});
    has_blocks({1, 2});
    keeps(1, piece_of(1));
    keeps(2, piece_of(2));
    lets_blocks_go(2);
    lets_blocks_go(1);
    EXPECT_EQ(findings(), 0U);
}

TEST_F(ArchiveMarginTest, SeesAPieceThatGoesTooSoon) {
    has_blocks({1, 2, 3, 4});
    keeps(1, piece_of(5));
    const Hash32& name = cut_.manifest.pieces[piece_of(5)];
    checker_->on_piece_removed(NodeId(1), name);
    EXPECT_EQ(findings(), 1U);
    keeps(1, piece_of(5));
    keeps(5, piece_of(5));
    checker_->on_piece_removed(NodeId(1), name);
    EXPECT_EQ(findings(), 0U);
}

TEST_F(ArchiveMarginTest, SeesWhoLeavesTheOnlyCopyToOneMachine) {
    has_blocks({1, 2});
    for (size_t piece = 0; piece < nodes_there; ++piece) keeps(2, piece);
    keeps(1, piece_of(1));
    lets_blocks_go(1);
    const auto found = checker_->take_findings();
    EXPECT_TRUE(std::ranges::any_of(
        found, [](const std::string& one) { return one.contains("node 2 has the only copy"); }));
}

TEST_F(ArchiveMarginTest, SeesWhatIsLostThoughTheLedgersThatAreLeftDoNotKnowOfIt) {
    stage_.restarted = NodeId(1);
    for (size_t piece = 0; piece < nodes_there; ++piece) keeps(2, piece);
    stage_.has_forgotten.insert(NodeId(2));
    ledger::prune_bodies(*chain_.store, sealed_upto.next());
    ledger::prune_bodies(*stage_.before_sealing, sealed_upto.next());
    const std::vector<NodeView> behind{stage_.view(NodeId(1))}, newest{stage_.view(NodeId(2))};
    const auto lost = [&](std::span<const NodeView> machines) {
        return lost_range(machines, newest, PiecesCounted::their_own_pieces);
    };
    EXPECT_EQ(lost(newest), "");
    EXPECT_NE(lost(behind), "");
    EXPECT_NE(lost({}), "");
}

TEST_F(ArchiveMarginTest, SeesAPieceThatIsNotWhatItsNamePromises) {
    checker_->on_piece_written(NodeId(1), cut_.manifest.pieces[0], cut_.pieces[1]);
    EXPECT_EQ(findings(), 1U);
}

}  // namespace
}  // namespace holdfast::sim

// A batch of fetched blocks in which the members change twice. Each block is attested by the
// members in force before it, which are neither those of the batch's first block nor of its last.
#include "node/sync/sync_server.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

/// Each of these nodes checks fetched blocks with code of its own.
enum class Fetcher : uint8_t { raft_member, bft_member, observer_by_feed, observer_by_sync };

std::string name_of_fetcher(const ::testing::TestParamInfo<Fetcher>& info) {
    constexpr std::array names{"RaftMember", "BftMember", "ObserverByFeed", "ObserverBySync"};
    return names.at(static_cast<size_t>(info.param));
}

/// The ledger has six members and 14 blocks. Block 8 removes member 5, and block 12 removes member
/// 4. With `bft`, an epoch has four blocks, so the members stay at the end of the first one. Then
/// all nodes stop, and the test plays the peers of a node that has no block yet.
class MembersChangeInABatch : public NodeTest, public ::testing::WithParamInterface<Fetcher> {
  protected:
    static constexpr Height first_change{8}, second_change{12}, last{14};
    /// The blocks with a change, and their neighbours.
    static constexpr std::array near_changes{Height(7), Height(8), Height(9), Height(12),
                                             Height(13)};
    using Blocks = std::vector<SyncBlock>;

    void SetUp() override {
        make(6, [](chain::Genesis& genesis) {
            for (uint8_t voter = 1; voter <= 6; ++voter)
                genesis.alloc[account(voter)] = genesis.alloc.at(account(1));
            if (GetParam() != Fetcher::bft_member) return;
            genesis.engine = chain::EngineKind::bft;
            genesis.bft.epoch_blocks = 4;
        });
        for (uint64_t id = 1; id <= 5; ++id) machine(id).start();
        execute_each(0, 7);
        remove_in_one_block(5, 0, {2, 3, 4, 5});
        execute_each(7, 10);
        remove_in_one_block(4, 1, {2, 3, 4});
        execute_each(10, 12);
        ASSERT_EQ(machine(1).status().certified, last);
        const ledger::LedgerView source(machine(1).store.snapshot());
        ASSERT_EQ(source.members_since(second_change.previous()), first_change);
        ASSERT_EQ(source.members_since(last), second_change);
        for (const Height since : {Height(0), first_change, second_change})
            sets_.push_back(source.members(since).value());
        blocks_ = read_sync_blocks(source, Height(1), last);
        ASSERT_EQ(blocks_.size(), last.value);
        for (auto& one : machines_) one->crash();
    }
    void remove_in_one_block(uint64_t id, uint64_t nonce, std::initializer_list<uint8_t> voters) {
        machine(1).node->together([&] {
            for (const uint8_t voter : voters)
                EXPECT_TRUE(machine(1).node->submit(
                    make_transaction(voter, nonce, ledger::validators_address(), 0,
                                     ledger::encode_remove_member(NodeId(id)))));
        });
        run_until_idle();
    }

    /// A change takes effect after its block, so the outgoing members attest that block.
    [[nodiscard]] const chain::MemberSet& attesting(Height height) const {
        return sets_.at(height <= first_change ? 0 : height <= second_change ? 1 : 2);
    }
    /// The true blocks, but all of `signers` have signed the certificate at `height`.
    [[nodiscard]] Blocks signed_by(const chain::MemberSet& signers, Height height) const {
        Blocks blocks = blocks_;
        chain::Certificate& certificate = blocks.at(height.value - 1).certificate.value();
        certificate.signatures.clear();
        for (const chain::Member& one : signers.members)
            certificate.signatures.emplace_back(
                one.id, chain::attest(crypto::NodeKey(node_seed(one.id.value, 1)), one.id,
                                      chain::genesis_hash(genesis_), signers.epoch, height,
                                      certificate.block_hash)
                            .signature);
        return blocks;
    }

    /// Starts the fetching node with an empty store. Each peer replies with all its blocks from the
    /// requested one on. The node executes nothing at first, so it still knows only the members of
    /// genesis while it checks the first replies.
    ledger::LedgerView fetch(const std::function<Blocks(NodeId peer)>& blocks_of,
                             Duration total = 20s) {
        const bool observes =
            GetParam() == Fetcher::observer_by_feed || GetParam() == Fetcher::observer_by_sync;
        const uint64_t id = observes ? 7 : 6;
        machines_.resize(id - 1);
        machines_.push_back(std::make_unique<Machine>(genesis_, id, wire_, clock_));
        Machine& fetcher = machine(id);
        fetcher.observer.on = observes;
        if (GetParam() == Fetcher::observer_by_sync) fetcher.catch_up_blocks_max = 1000;
        fetcher.start();
        fetcher.node->on_neighbours({NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)});
        tamper_ = [&](Wire::Item& item) { turn_into_reply(item, blocks_of); };
        fetcher.lanes.stalled = env::Lane::execute;
        pass(4s);
        fetcher.lanes.stalled.reset();
        slow_ = {id};
        pass(total);
        tamper_ = {};
        EXPECT_FALSE(fetcher.stopped);
        return ledger::LedgerView(fetcher.store.snapshot());
    }
    static void turn_into_reply(Wire::Item& item, const std::function<Blocks(NodeId)>& blocks_of) {
        const Message request = decode_message(*item.bytes).value();
        const auto* by_sync = std::get_if<BlocksRequest>(&request);
        const auto* by_feed = std::get_if<FeedRequest>(&request);
        if (by_sync == nullptr && by_feed == nullptr) return;
        const Height from = by_sync != nullptr ? by_sync->from : by_feed->from;
        Blocks blocks = blocks_of(item.to);
        const Height head(blocks.size());
        std::erase_if(blocks, [from](const SyncBlock& one) { return one.header.number < from; });
        if (by_feed != nullptr && blocks.empty()) return;  // the peer waits for its next block
        std::swap(item.from, item.to);
        item.bytes =
            by_sync != nullptr
                ? encode_message(BlocksReply{.lowest = Height(1), .head = head, .blocks = blocks})
                : encode_message(FeedReply{.from = from, .blocks = blocks});
    }

    std::vector<chain::MemberSet> sets_;  ///< of genesis, and after each change
    Blocks blocks_;
};

TEST_P(MembersChangeInABatch, EachTrueCertificateIsStored) {
    const ledger::LedgerView fetched = fetch([&](NodeId) { return blocks_; });
    EXPECT_EQ(fetched.certified(), last);
    for (const SyncBlock& block : blocks_)
        EXPECT_EQ(fetched.certificate(block.header.number), block.certificate)
            << "block " << block.header.number.value;
}

TEST_P(MembersChangeInABatch, OnlyACertificateOfTheMembersBeforeItsBlockIsStored) {
    for (const Height height : near_changes)
        for (const chain::MemberSet& signers : sets_) {
            const Blocks blocks = signed_by(signers, height);
            const ledger::LedgerView fetched = fetch([&](NodeId) { return blocks; });
            const bool is_stored =
                fetched.certificate(height) == blocks.at(height.value - 1).certificate;
            EXPECT_EQ(is_stored, signers == attesting(height))
                << "block " << height.value << ", signed by " << signers.members.size();
        }
}

/// A member of a Raft ledger trusts its peers, and executes whatever they send. These nodes do not.
class UntrustedBatch : public MembersChangeInABatch {};

TEST_P(UntrustedBatch, OnlyACertificateOfTheMembersBeforeABlockGetsItExecuted) {
    for (const Height height : near_changes)
        for (const chain::MemberSet& signers : sets_) {
            Blocks blocks = signed_by(signers, height);
            blocks.resize(height.value);
            const ledger::LedgerView fetched = fetch([&](NodeId) { return blocks; });
            EXPECT_EQ(fetched.head() == height, signers == attesting(height))
                << "block " << height.value << ", signed by " << signers.members.size();
        }
}

/// The blocks above the first change have no certificates, and only two nodes have them. Two nodes
/// are a third of each set of members, but a removed node does not count.
class UncertifiedBatch : public MembersChangeInABatch {
  protected:
    Height head_if_reported_by(uint64_t one, uint64_t other) {
        const auto blocks_of = [&](NodeId peer) {
            Blocks blocks = blocks_;
            if (peer.value != one && peer.value != other) blocks.resize(first_change.value);
            for (SyncBlock& block : blocks)
                if (block.header.number > first_change) block.certificate.reset();
            return blocks;
        };
        return fetch(blocks_of, 120s).head();  // long enough to ask each peer several times
    }
};

TEST_P(UncertifiedBatch, AReportCountsOnlyForBlocksThatItsSenderAttests) {
    EXPECT_EQ(head_if_reported_by(4, 5), first_change);
    EXPECT_EQ(head_if_reported_by(3, 4), second_change);
    EXPECT_EQ(head_if_reported_by(2, 3), last);
}

INSTANTIATE_TEST_SUITE_P(Fetchers, MembersChangeInABatch,
                         ::testing::Values(Fetcher::raft_member, Fetcher::bft_member,
                                           Fetcher::observer_by_feed, Fetcher::observer_by_sync),
                         name_of_fetcher);
INSTANTIATE_TEST_SUITE_P(Fetchers, UntrustedBatch,
                         ::testing::Values(Fetcher::bft_member, Fetcher::observer_by_feed,
                                           Fetcher::observer_by_sync),
                         name_of_fetcher);
INSTANTIATE_TEST_SUITE_P(Fetchers, UncertifiedBatch, ::testing::Values(Fetcher::bft_member),
                         name_of_fetcher);

}  // namespace
}  // namespace holdfast::node

// Which blocks of a peer are believed: each way to lie about one, and who vouches for what.
#include "node/finality/uncertified.h"

#include <gtest/gtest.h>

#include "chain/receipt.h"
#include "node/testing/actors_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

const Hash32 genesis = crypto::sha256(to_bytes("genesis"));

class UncertifiedPeersTest : public ::testing::Test {
  protected:
    UncertifiedPeersTest() {
        for (uint64_t id = 1; id <= 4; ++id) members_.members.push_back(member(id));
        Hash32 parent;
        for (uint64_t number = 11; number <= 14; ++number) {
            SyncBlock block;
            block.header.number = Height(number);
            block.header.parent_hash = parent;
            chain::put_extra(block.header, {}, {});
            block.transactions = {to_bytes(std::to_string(number))};
            block.header.transactions_root = chain::ordered_root(block.transactions);
            parent = chain::header_hash(block.header);
            blocks_.push_back(std::move(block));
        }
    }
    void certify(size_t index, std::initializer_list<uint64_t> signers) {
        const chain::Header& header = blocks_[index].header;
        chain::Certificate certificate{header.number, chain::header_hash(header), {}};
        for (const uint64_t id : signers) {
            const auto one = chain::attest(crypto::NodeKey(node_seed(id, 1)), NodeId(id), genesis,
                                           members_.epoch, header.number, certificate.block_hash);
            certificate.signatures.emplace_back(NodeId(id), one.signature);
        }
        blocks_[index].certificate = certificate;
    }
    [[nodiscard]] CheckedBlocks examined(uint64_t upto = 100) const {
        return examine(blocks_, Height(11), Height(upto), members_, genesis);
    }
    chain::MemberSet members_;
    std::vector<SyncBlock> blocks_;
};

TEST_F(UncertifiedPeersTest, ACertificateVouchesForWhatIsBelowIt) {
    certify(2, {1, 2, 4});
    const CheckedBlocks found = examined();
    EXPECT_EQ(found.error, "");
    EXPECT_EQ(found.certified, 3U);
    EXPECT_EQ(found.hashes.size(), 4U);
}

TEST_F(UncertifiedPeersTest, WhatIsBeyondTheKnownMembersIsLeft) {
    certify(1, {1, 2, 3});
    certify(3, {1, 2});
    const CheckedBlocks found = examined(12);
    EXPECT_EQ(found.error, "");
    EXPECT_EQ(found.certified, 2U);
    EXPECT_EQ(found.hashes.size(), 2U);
}

// The certificate of an epoch's last block may be lost with the quorum.
TEST_F(UncertifiedPeersTest, TheBlockOfARecoveryVouchesAcrossEpochs) {
    Context::RecoveryPoint named{.height = Height(13),
                                 .block = chain::header_hash(blocks_[2].header)};
    const auto examined_upto_11 = [&] {
        return examine(blocks_, Height(11), Height(11), members_, genesis, named);
    };
    EXPECT_EQ(examined_upto_11().certified, 3U);
    EXPECT_EQ(examined_upto_11().hashes.size(), 3U);
    named.height = Height(12);
    EXPECT_EQ(examined_upto_11().error,
              "it sent another block than the one that the operators named");
    named.height = Height(15);  // beyond this answer
    EXPECT_EQ(examined_upto_11().hashes.size(), 1U);
}

TEST_F(UncertifiedPeersTest, AProblemIsNamed) {
    certify(3, {1, 2});
    EXPECT_EQ(examined().error, "it sent a certificate that does not hold");
    blocks_[3].certificate.reset();
    EXPECT_EQ(examined().error, "");
    certify(1, {1, 2, 3});
    blocks_[1].header.gas_used = 1;  // another block than the one certified
    EXPECT_EQ(examined().error, "it sent blocks that do not follow each other");
    EXPECT_EQ(examined().certified, 0U);
    blocks_[1].transactions.push_back({});
    EXPECT_EQ(examined().error, "it sent a block with other transactions than its header names");
    blocks_[0].header.extra_data = {};
    EXPECT_EQ(examined().error, "it sent blocks out of order");
}

TEST_F(UncertifiedPeersTest, MoreThanAThirdOfTheWeightIsBelieved) {
    const std::vector<Hash32> hashes = examined().hashes;
    const std::vector<Hash32> others(hashes.size(), Hash32{});
    UncertifiedBlocks uncertified;
    uncertified.note(NodeId(1), Height(11), hashes);
    uncertified.note(NodeId(1), Height(11), hashes);  // a vote counts once
    uncertified.note(NodeId(2), Height(11), others);
    uncertified.note(NodeId(9), Height(11), hashes);  // a stranger
    EXPECT_EQ(uncertified.believed(Height(11), hashes, members_), 0U);
    uncertified.note(NodeId(3), Height(11), std::span(hashes).first(2));
    EXPECT_EQ(uncertified.believed(Height(11), hashes, members_), 2U);
    uncertified.forget(Height(12));
    EXPECT_EQ(uncertified.believed(Height(11), hashes, members_), 0U);
}

// Those who lie weigh less than a third.
TEST_F(UncertifiedPeersTest, AThirdIsEnough) {
    const std::vector<Hash32> hashes = examined().hashes;
    UncertifiedBlocks uncertified;
    uncertified.note(NodeId(1), Height(11), hashes);
    EXPECT_EQ(uncertified.believed(Height(11), hashes, members_), 0U);
    members_.members.pop_back();
    EXPECT_EQ(uncertified.believed(Height(11), hashes, members_), 4U);
}

}  // namespace
}  // namespace holdfast::node

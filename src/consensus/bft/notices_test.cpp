// Among seven members, who gets a certificate and who only a notice, and how long a member waits
// whose votes are withheld.
#include <gtest/gtest.h>

#include "chain/genesis/schedule.h"
#include "consensus/bft/messages.h"
#include "consensus/bft/testing/family_test.h"
#include "crypto/signature_cache.h"

namespace holdfast::bft {
namespace {

using consensus::Packet;

/// All messages take the same time: one round.
class SevenMembers : public testing::Test {
  protected:
    SevenMembers() : cluster_(family(), {{"early", 0}}, {}) {
        crypto::enable_signature_cache();
        consensus::Members members;
        for (NodeId id(1); id.value <= 7; ++id)
            members.voters.push_back(
                {.id = id, .weight = 1, .voting_key = key_of(id).public_key()});
        for (const consensus::Voter& voter : members.voters) cluster_.add(voter.id, members);
    }
    void propose() {
        const NodeId leader = cluster_.machine(NodeId(1)).engine->leader();
        const auto need = std::exchange(cluster_.machine(leader).need, std::nullopt);
        cluster_.feed(leader, cluster_.payload_for(need.value(), std::to_string(++payloads_)));
    }
    void pass_a_round() {
        for (const Packet& packet : std::exchange(cluster_.packets(), {})) {
            const Body body = *decode(*packet.bytes);
            if (is_lost_(packet, body)) continue;
            if (std::holds_alternative<Certified>(body)) ++certificates_to_[packet.to];
            cluster_.feed(packet.to, consensus::Received{packet.from, packet.bytes});
        }
    }
    void agree_on_a_block() {
        certificates_to_.clear();
        propose();
        while (!cluster_.packets().empty()) pass_a_round();
        EXPECT_EQ(cluster_.history().size(), payloads_);
        EXPECT_EQ(cluster_.problems(), std::vector<std::string>{});
    }
    uint64_t view_of(NodeId id) { return cluster_.machine(id).engine->status().view; }
    /// A member that leads neither the current view nor the next.
    NodeId bystander() {
        const uint64_t view = view_of(NodeId(1));
        std::vector<chain::ProposerWeight> turns;
        for (NodeId id(1); id.value <= 7; ++id) turns.push_back({id, 1});
        NodeId id(1);
        while (id == chain::leader_of(turns, 0, view) || id == chain::leader_of(turns, 0, view + 1))
            ++id;
        return id;
    }

    consensus::Cluster cluster_;
    std::function<bool(const Packet&, const Body&)> is_lost_ = [](auto&, auto&) { return false; };
    std::map<NodeId, size_t> certificates_to_;
    uint64_t payloads_ = 0;
};

TEST_F(SevenMembers, OnlyTheNextLeaderGetsCertificatesThatItHasNotRequested) {
    agree_on_a_block();
    agree_on_a_block();
    ASSERT_EQ(certificates_to_.size(), 1U);
    EXPECT_EQ(certificates_to_.begin()->first, cluster_.machine(NodeId(1)).engine->leader());
}

TEST_F(SevenMembers, AMemberWithoutVotesLeavesAViewThreeDelaysAfterAnother) {
    agree_on_a_block();
    const NodeId victim = bystander();
    const NodeId other(victim.value % 7 + 1);
    // Only one member answers it.
    is_lost_ = [&](const Packet& packet, const Body& body) {
        return packet.to == victim &&
               (std::holds_alternative<Vote>(body) ||
                (std::holds_alternative<Certified>(body) && packet.from != other));
    };
    propose();
    while (view_of(other) == 2) pass_a_round();
    for (int round = 0; round < 3; ++round) {
        EXPECT_EQ(view_of(victim), 2U);
        pass_a_round();
    }
    EXPECT_EQ(view_of(victim), 3U);
}

TEST_F(SevenMembers, AMemberRequestsTheCertificateIfTheVotesThatItCheckedWereBad) {
    agree_on_a_block();
    const NodeId victim = bystander();
    cluster_.machine(victim).workers_wait = true;
    is_lost_ = [&](const Packet& packet, const Body& body) {
        const auto* vote = std::get_if<Vote>(&body);
        if (packet.to != victim || vote == nullptr) return false;
        Vote bad = *vote;
        bad.signed_statement.signature.bytes[0] ^= 1;
        cluster_.feed(victim, consensus::Received{packet.from, encode(bad)});
        return true;
    };
    agree_on_a_block();
    EXPECT_FALSE(certificates_to_.contains(victim));
    cluster_.machine(victim).workers_wait = false;
    cluster_.respond(victim);
    while (!cluster_.packets().empty()) pass_a_round();
    EXPECT_EQ(view_of(victim), 3U);
}

TEST_F(SevenMembers, AnOlderProgramGetsEachCertificateAlsoAfterItReplacedANewerOne) {
    agree_on_a_block();
    const NodeId older = bystander();
    for (auto& [id, machine] : cluster_.machines()) {
        if (id == older) continue;
        cluster_.feed(id, consensus::Neighbours{{older}});
        cluster_.feed(id, consensus::Neighbours{});
    }
    is_lost_ = [&](const Packet& packet, const Body& body) {
        return std::holds_alternative<CertificateNotice>(body) &&
               (packet.from == older || packet.to == older);
    };
    agree_on_a_block();
    EXPECT_EQ(certificates_to_[older], 2 * 6U);
}

}  // namespace
}  // namespace holdfast::bft

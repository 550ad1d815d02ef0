// Which inbox the members choose, on a shared ledger that has restarted after its block 10.
#include "app/private/inbox_claims.h"

#include <gtest/gtest.h>

#include "app/private/inbox.h"
#include "chain/members/recovery.h"
#include "private/sealing/key_post.h"
#include "private/sealing/testing/test_group.h"

namespace holdfast::app {
namespace {

class InboxClaimsTest : public ::testing::Test {
  protected:
    /// The bytes of addresses.
    static constexpr uint8_t original = 1, plain = 2, other_plain = 3, supervised = 4,
                             other_supervised = 5;
    static constexpr int none = 0, refused = -1;

    static Address at(uint8_t inbox) { return sealing::testing::filled<Address>(inbox); }

    InboxClaimsTest() {
        genesis.chain_id = 77;
        genesis.engine = chain::EngineKind::hosted;
        genesis.hosted = {.ledger = sealing::testing::filled<Hash32>(1), .inbox = at(original)};
        for (const uint8_t id : {uint8_t{1}, uint8_t{2}})
            genesis.members.members.push_back(
                {.id = NodeId(id),
                 .voting_key = sealing::testing::voting_key(id).public_key(),
                 .transport_key = sealing::testing::sealing_key(id).listed(),
                 .operator_account = at(id),
                 .endpoint = fmt::format("a:{}", id)});
        recoveries.emplace_back();
        recoveries[0].certified = recoveries[0].height = Height(10);
        recoveries[0].members = genesis.members;
        recoveries[0].between = {Hash32{}};
    }
    [[nodiscard]] Bytes first_key(uint8_t key = 1) const {
        auto draft =
            sealing::draft_first_key_post(genesis, {.signer = NodeId(1),
                                                    .sealing_key = sealing::testing::sealing_key(1),
                                                    .random = {}})
                .value();
        const auto signature = sealing::testing::voting_key(key).sign(draft.message);
        return sealing::finish_key_post(std::move(draft), signature);
    }
    [[nodiscard]] Bytes move_to(uint8_t inbox, uint8_t signer = 1) const {
        const Hash32 ledger = chain::genesis_hash(genesis);
        const auto& key = sealing::testing::voting_key(signer);
        return move_post(ledger, NodeId(signer), key.sign(move_message(ledger, at(inbox))));
    }
    void send(uint8_t inbox, Bytes data, uint64_t block = 11) {
        posts.push_back(
            {.post = {.block = {.number = block}, .data = std::move(data)}, .to = at(inbox)});
    }
    const CallNode call_node = [this](
                                   std::string_view method,
                                   const boost::json::array& params) -> Result<boost::json::value> {
        if (method == "holdfast_genesis") {
            boost::json::object response;
            if (!recoveries.empty())
                response["continuations"] = to_hex0x(chain::encode_recoveries(recoveries));
            return response;
        }
        const std::string_view address = params.at(0).as_string();
        const bool is_plain =
            address == to_hex0x(at(plain).view()) || address == to_hex0x(at(other_plain).view());
        return boost::json::value(to_hex0x(is_plain ? inbox_code() : Bytes{1}));
    };
    bool stays(uint8_t present) {
        return stays_in(call_node, find_claims(call_node, posts, genesis).value(), genesis,
                        at(present))
            .value();
    }
    int chosen(std::optional<Address> wanted = {}) {
        const auto claims = find_claims(call_node, posts, genesis).value();
        const auto inbox = choose_inbox(call_node, claims, genesis, wanted);
        if (inbox) return *inbox ? (*inbox)->bytes[0] : none;
        EXPECT_EQ(inbox.error().code, errc::private_no_inbox);
        return refused;
    }

    chain::Genesis genesis;
    chain::Recoveries recoveries;
    std::vector<FoundPost> posts;
};

TEST_F(InboxClaimsTest, copies_and_posts_of_strangers_claim_nothing) {
    send(plain, first_key());
    send(plain, move_to(other_plain));
    send(plain, move_to(plain, 9));
    send(original, first_key(9));
    send(plain, Bytes{1, 1});
    ++genesis.chain_id;
    send(plain, move_to(plain));
    send(original, first_key());
    --genesis.chain_id;
    EXPECT_EQ(chosen(), none);
    send(original, first_key());
    EXPECT_EQ(chosen(), original);
}

TEST_F(InboxClaimsTest, the_first_move_wins_against_another_founder_and_a_replay) {
    send(plain, move_to(plain, 2));
    send(other_plain, move_to(other_plain));
    send(original, first_key());
    EXPECT_EQ(chosen(), plain);
    EXPECT_EQ(chosen(at(plain)), plain);
    EXPECT_EQ(chosen(at(other_plain)), refused);
    EXPECT_EQ(chosen(at(original)), refused);
}

TEST_F(InboxClaimsTest, a_ledger_that_has_its_first_post_does_not_move) {
    send(original, first_key(), 5);
    send(plain, move_to(plain));
    EXPECT_EQ(chosen(), original);
    EXPECT_EQ(chosen(at(plain)), refused);
}

TEST_F(InboxClaimsTest, a_node_does_not_return_to_a_contract_that_it_has_passed_over) {
    send(original, first_key());
    EXPECT_FALSE(stays(plain)) << "its move is lost";
    send(plain, move_to(plain, 2));
    send(other_plain, move_to(other_plain));
    EXPECT_TRUE(stays(plain));
    EXPECT_FALSE(stays(other_plain)) << "another move was first";
}

TEST_F(InboxClaimsTest, members_can_pass_over_a_new_contract_at_the_old_address) {
    send(original, first_key());
    send(plain, move_to(plain, 2));
    EXPECT_EQ(chosen(), original);
    EXPECT_EQ(chosen(at(plain)), plain);
}

TEST_F(InboxClaimsTest, moves_count_only_after_a_recovery) {
    send(plain, move_to(plain), 10);
    EXPECT_EQ(chosen(), none);
    send(plain, move_to(plain), 11);
    EXPECT_EQ(chosen(), plain);
    recoveries.clear();
    EXPECT_EQ(chosen(), none);
}

TEST_F(InboxClaimsTest, one_founder_cannot_impose_another_contract) {
    send(supervised, move_to(supervised));
    EXPECT_EQ(chosen(), refused);
    EXPECT_EQ(chosen(at(supervised)), supervised);
    EXPECT_EQ(chosen(at(other_supervised)), refused);
    EXPECT_EQ(chosen(at(plain)), none);
    send(plain, move_to(plain, 2));
    EXPECT_EQ(chosen(), refused);
    EXPECT_EQ(chosen(at(plain)), plain);
}

}  // namespace
}  // namespace holdfast::app

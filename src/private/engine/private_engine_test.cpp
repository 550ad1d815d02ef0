// When an idle private ledger gets empty blocks.
#include "private/engine/private_engine.h"

#include <gtest/gtest.h>

#include "private/engine/messages.h"

namespace holdfast::private_engine {
namespace {

/// One member, whose shared ledger orders each payload at once.
class Member {
  public:
    Member() {
        consensus::Effects effects;
        const consensus::Base base{.members = {.epoch = 1, .voters = {{.id = NodeId(1)}}}};
        engine_ = restore({.self = NodeId(1)}, base, now_, effects);
        carry_out(effects);
    }
    void pay() { respond(make_buffer(Bytes(150))); }
    void want_no_empty(bool is_so) {
        const FromShared reported = Condition{.state = Condition::State::current,
                                              .checkpoint = checkpoint_,
                                              .note = {},
                                              .wants_no_empty = is_so};
        step(consensus::Received{.from = shared_ledger, .bytes = encode(reported)});
    }
    /// The seconds in which it had a block.
    std::vector<int> run(int seconds) {
        std::vector<int> found;
        for (int second = 1; second <= seconds; ++second) {
            now_ += 1s;
            const size_t before = blocks_;
            respond(make_buffer(Bytes(32)));
            step(consensus::Tick{});
            if (blocks_ > before) found.push_back(second);
        }
        return found;
    }

  private:
    void respond(Buffer payload) {
        if (payload_request_)
            step(consensus::PayloadReady{.request_id = *payload_request_,
                                         .payload = std::move(payload)});
    }
    void step(consensus::Input input) {
        consensus::Effects effects;
        engine_->step(now_, std::move(input), effects);
        carry_out(effects);
    }
    void carry_out(const consensus::Effects& effects) {
        for (const consensus::Effect& effect : effects) {
            if (const auto* it = std::get_if<consensus::NeedPayload>(&effect))
                payload_request_ = it->request_id;
            if (std::holds_alternative<consensus::Cancel>(effect)) payload_request_.reset();
            if (std::holds_alternative<consensus::Deliver>(effect)) ++blocks_;
            const auto* sent = std::get_if<consensus::Send>(&effect);
            if (sent == nullptr) continue;
            const auto message = decode_to_shared(*sent->bytes);
            if (const auto* it = std::get_if<Post>(&*message)) order(it->payload);
        }
    }
    void order(const Buffer& payload) {
        Bytes after = std::exchange(checkpoint_, Bytes{static_cast<uint8_t>(blocks_ + 1)});
        const FromShared ordered = Ordered{.after = std::move(after),
                                           .checkpoint = checkpoint_,
                                           .proposer = NodeId(1),
                                           .payload = payload};
        step(consensus::Received{.from = shared_ledger, .bytes = encode(ordered)});
    }

    Instant now_{1'000s};
    Bytes checkpoint_;
    size_t blocks_ = 0;
    std::optional<consensus::RequestId> payload_request_;
    std::unique_ptr<consensus::Engine> engine_;
};

TEST(PrivateEngine, confirms_transactions_by_empty_blocks_that_become_rare) {
    Member member;
    EXPECT_EQ(member.run(130), (std::vector{60, 120}));
    member.pay();
    EXPECT_EQ(member.run(130), (std::vector{1, 2, 4, 8, 16, 32, 64, 124}));
    member.pay();
    EXPECT_EQ(member.run(3), (std::vector{1, 2}));
}

TEST(PrivateEngine, adds_no_empty_block_while_operators_approve_a_restart) {
    Member member;
    member.want_no_empty(true);
    EXPECT_EQ(member.run(130), std::vector<int>{});
    member.pay();
    EXPECT_EQ(member.run(10), std::vector<int>{});
    member.want_no_empty(false);
    EXPECT_FALSE(member.run(60).empty());
}

}  // namespace
}  // namespace holdfast::private_engine

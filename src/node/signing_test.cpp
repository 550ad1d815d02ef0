// A device signs when it can, and the node works meanwhile.
#include "node/shared/signing.h"

#include <gtest/gtest.h>

#include "node/shared/withheld_keys.h"
#include "node/testing/actors_test.h"
#include "node/testing/doubles_test.h"

namespace holdfast::node {
namespace {

constexpr Errc unplugged{"test.unplugged"};

class TestDevice final : public crypto::VotingDevice {
  public:
    [[nodiscard]] const crypto::NodePublicKey& public_key() const override {
        return key.public_key();
    }
    [[nodiscard]] Result<crypto::NodeSignature> sign(ByteView message) const override {
        if (!is_there) return fail(unplugged);
        return key.sign(message);
    }
    crypto::NodeKey key{crypto::NodeSeed{}};
    bool is_there = true;
};

class SigningTest : public ::testing::Test {
  protected:
    void request_signature(const std::string& text) {
        signing_.sign(key_, to_bytes(std::string_view(text)), note(text));
    }
    void vote(uint64_t request_id, const std::string& text) {
        const consensus::Sign statement{.request_id = consensus::RequestId(request_id),
                                        .key = key_.public_key(),
                                        .message = to_bytes(std::string_view(text))};
        signing_.sign(key_, statement, note(text));
    }
    Signing::OnSigned note(const std::string& text) {
        return [this, text](const crypto::NodeSignature& signature) {
            EXPECT_TRUE(crypto::verify(key_.public_key(), view_of(text), signature));
            signed_.push_back(text);
        };
    }
    void respond() { ASSERT_TRUE(lanes_.run_one(env::Lane::sign)); }

    std::shared_ptr<TestDevice> device_ = std::make_shared<TestDevice>();
    crypto::VotingKey key_{device_};
    testing::ManualLanes lanes_;
    testing::FakeClock clock_;
    Signing signing_{lanes_, clock_, {}};
    std::vector<std::string> signed_;
};

TEST_F(SigningTest, KeyInMemorySignsAtOnce) {
    key_ = crypto::VotingKey(crypto::NodeSeed{});
    request_signature("a");
    EXPECT_EQ(signed_, std::vector<std::string>{"a"});
    EXPECT_EQ(lanes_.waiting(env::Lane::sign), 0U);
}

TEST_F(SigningTest, VotesGoFirstAndOnlyIfNeeded) {
    request_signature("a");  // the device has it already
    request_signature("b");
    request_signature("b");
    vote(1, "vote 1");
    vote(2, "vote 2");
    signing_.cancel(consensus::RequestId(1));
    for (int i = 0; i < 3; ++i) respond();
    EXPECT_EQ(signed_, (std::vector<std::string>{"a", "vote 2", "b"}));
    EXPECT_EQ(lanes_.waiting(env::Lane::sign), 0U);
}

TEST_F(SigningTest, RefusalIsReportedAndTriedAgain) {
    device_->is_there = false;
    vote(1, "vote");
    respond();
    EXPECT_TRUE(signed_.empty());
    EXPECT_NE(signing_.problem().find("test.unplugged"), std::string::npos);
    signing_.on_tick();
    EXPECT_EQ(lanes_.waiting(env::Lane::sign), 0U) << "not at once";
    clock_.advance(*signing_.deadline() - clock_.now());
    device_->is_there = true;
    signing_.on_tick();
    respond();
    EXPECT_EQ(signed_.size(), 1U);
    EXPECT_EQ(signing_.problem(), "");
    EXPECT_FALSE(signing_.deadline());
}

TEST_F(SigningTest, RefusalOfWhatIsNoLongerNeededIsNotRepeated) {
    device_->is_there = false;
    vote(1, "vote");
    signing_.cancel(consensus::RequestId(1));
    respond();
    clock_.advance(10s);
    signing_.on_tick();
    EXPECT_EQ(lanes_.waiting(env::Lane::sign), 0U);
}

TEST_F(SigningTest, SilenceIsReported) {
    vote(1, "vote");
    EXPECT_EQ(signing_.problem(), "");
    clock_.advance(*signing_.deadline() - clock_.now());
    signing_.on_tick();
    EXPECT_NE(signing_.problem(), "");
    EXPECT_FALSE(signing_.deadline()) << "nothing to do but wait";
    respond();
    EXPECT_EQ(signing_.problem(), "");
}

TEST(WithheldKeys, NeitherThePresentNorAFormerOneSigns) {
    const crypto::VotingKey present(testing::node_seed(1, 1)), former(testing::node_seed(1, 2));
    Config config;
    config.voting_key = present;
    config.other_voting_keys = {former};
    const auto signs_as = [&config](const crypto::VotingKey& key) {
        return config.key_of(key.public_key()).public_key() == key.public_key();
    };
    ASSERT_TRUE(signs_as(present) && signs_as(former));
    withhold_voting_keys(config, testing::node_seed(9, 1));
    EXPECT_FALSE(signs_as(present));
    EXPECT_FALSE(signs_as(former));
}

}  // namespace
}  // namespace holdfast::node

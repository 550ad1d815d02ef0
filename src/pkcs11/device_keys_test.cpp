// Keys in SoftHSM: created there, used, and found again after their sessions were lost.
#include "pkcs11/device_keys.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "crypto/curve_points.h"
#include "crypto/hash.h"
#include "pkcs11/session.h"

namespace holdfast::pkcs11 {
namespace {

namespace fs = std::filesystem;

constexpr auto library = "/usr/lib/softhsm/libsofthsm2.so";

KeyUri uri(std::string_view path) {
    return KeyUri::parse(fmt::format("pkcs11:{}?module-path={}", path, library)).value();
}

PinPrompt pin(std::string digits) {
    return [digits = std::move(digits)](const std::string& /*token*/) { return digits; };
}

class DeviceKeys : public ::testing::Test {
  protected:
    // SoftHSM reads its settings once a process.
    static void SetUpTestSuite() {
        if (!fs::exists(library)) return;
        folder_ = fs::temp_directory_path() / fmt::format("pkcs11_test_{}", ::getpid());
        fs::create_directories(folder_ / "tokens");
        std::ofstream(folder_ / "conf")
            << "directories.tokendir = " << (folder_ / "tokens").string() << "\n";
        ::setenv("SOFTHSM2_CONF", (folder_ / "conf").c_str(), 1);
        is_ready_ = std::system(
                        "softhsm2-util --init-token --free --label test --pin 1234 "
                        "--so-pin 1234 > /dev/null") == 0;
    }
    static void TearDownTestSuite() { fs::remove_all(folder_); }
    void SetUp() override {
        if (!is_ready_) GTEST_SKIP() << "softhsm2 is not installed";
    }

  private:
    static inline fs::path folder_;
    static inline bool is_ready_ = false;
};

TEST_F(DeviceKeys, VotingKeySignsAlsoAfterItsSessionWasLost) {
    const KeyUri name = uri("token=test;object=voting");
    EXPECT_EQ(open_voting_key(name, pin("1234")).error().code, errc::not_in_device);
    ASSERT_TRUE(create_voting_key(name, pin("1234")));
    EXPECT_EQ(create_voting_key(name, pin("1234")).error().code, errc::is_there);
    const auto key = open_voting_key(name, pin("1234"));
    ASSERT_TRUE(key) << describe(key.error());
    EXPECT_FALSE(key->sign_at_once(view_of("a")));
    for (int i = 0; i < 3; ++i) {
        const auto signature = key->sign(view_of("a"));
        ASSERT_TRUE(signature) << describe(signature.error());
        EXPECT_TRUE(crypto::verify(key->public_key(), view_of("a"), *signature));
        modules_at(library)->front()->start_again();
    }
}

TEST_F(DeviceKeys, AccountKeyGivesSignaturesThatTransactionsAccept) {
    const KeyUri name = uri("token=test;object=payer");
    ASSERT_TRUE(create_account_key(name, pin("1234")));
    const auto key = open_account_key(name, pin("1234"));
    ASSERT_TRUE(key) << describe(key.error());
    for (uint8_t i = 0; i < 16; ++i) {
        const Hash32 digest = crypto::keccak256({&i, 1});
        const auto signature = key->sign(digest);
        ASSERT_TRUE(signature) << describe(signature.error());
        EXPECT_TRUE(crypto::has_low_s(*signature));
        EXPECT_EQ(crypto::recover(digest, *signature), key->public_key());
    }
}

TEST_F(DeviceKeys, KeysOnOtherCurvesAreRefusedWithTheirNames) {
    const auto create = [](CK_KEY_TYPE type, const std::string& label, std::string_view curve) {
        const KeyKind kind{
            .type = type,
            .sign = 0,
            .generate = type == CKK_EC ? CKM_EC_KEY_PAIR_GEN : CKM_EC_EDWARDS_KEY_PAIR_GEN,
            .curve = {},
            .curves = {from_hex(curve).value()},
            .point_bytes = 0,
            .is_on_curve = nullptr};
        KeyUri name = uri("token=test;object=" + label);
        EXPECT_TRUE(Session(name, kind, pin("1234")).create_key()) << label;
        return name;
    };
    const auto expect_refused = [](const auto& key, std::string_view expected_text) {
        ASSERT_FALSE(key) << expected_text;
        EXPECT_EQ(key.error().code, errc::wrong_curve);
        EXPECT_TRUE(key.error().detail.ends_with(expected_text)) << key.error().detail;
    };
    expect_refused(open_account_key(create(CKK_EC, "a", "06082a8648ce3d030107"), pin("1234")),
                   "P-256, not on secp256k1");
    expect_refused(open_account_key(create(CKK_EC, "b", "06052b81040022"), pin("1234")),
                   "P-384, not on secp256k1");
    expect_refused(open_voting_key(create(CKK_EC_EDWARDS, "c", "06032b6571"), pin("1234")),
                   "448, not on Ed25519");
    expect_refused(open_voting_key(create(CKK_EC_EDWARDS, "d", "06032b656e"), pin("1234")),
                   "25519, not on Ed25519");
}

TEST(DevicePoints, AreCheckedWhateverTheirCurveIsCalled) {
    crypto::PublicKey account = crypto::public_key(crypto::SecretKey{{1}}).value();
    EXPECT_TRUE(crypto::is_on_curve(account));
    account.bytes.back() ^= 1;
    EXPECT_FALSE(crypto::is_on_curve(account));
    EXPECT_TRUE(crypto::is_on_curve(crypto::NodeKey(crypto::NodeSeed{{1}}).public_key()));
    EXPECT_FALSE(crypto::is_on_curve(crypto::NodePublicKey{{1}})) << "the neutral point";
}

// A device locks itself after some wrong ones.
TEST_F(DeviceKeys, WrongPinIsNotTriedAgain) {
    int prompts = 0;
    const PinPrompt wrong = [&prompts](const std::string& token) -> Result<std::string> {
        EXPECT_EQ(token, "test");
        ++prompts;
        return std::string("9999");
    };
    modules_at(library)->front()->start_again();  // ends all logins
    EXPECT_EQ(open_voting_key(uri("token=test;object=voting"), wrong).error().code, errc::bad_pin);
    EXPECT_EQ(prompts, 1);
}

TEST_F(DeviceKeys, MissingTokenIsNamed) {
    const auto key = open_voting_key(uri("token=another;object=voting"), pin("1234"));
    EXPECT_EQ(key.error().code, errc::not_in_device);
    EXPECT_NE(key.error().detail.find("token=another"), std::string::npos);
}

TEST_F(DeviceKeys, EachPartOfAUriSelects) {
    ASSERT_TRUE(create_voting_key(uri("object=parts"), pin("1234")));
    EXPECT_TRUE(open_voting_key(uri("library-manufacturer=SoftHSM;object=parts"), pin("1234")));
    for (const std::string part :
         {"slot-description", "slot-manufacturer", "library-manufacturer", "library-description"})
        EXPECT_FALSE(open_voting_key(uri(part + "=other;object=parts"), pin("1234"))) << part;
}

TEST(KeyUri, NamesOneKeyAndNoPin) {
    const auto refused = [](std::string text) { return !KeyUri::parse(std::move(text)); };
    EXPECT_TRUE(refused("pkcs11:token=a"));
    EXPECT_TRUE(refused("pkcs11:token=a;object=b;colour=red"));
    EXPECT_TRUE(refused("pkcs11:token=a;object=b?pin-value=1234"));
    EXPECT_TRUE(refused("pkcs11:token=a;object=b c"));
    EXPECT_TRUE(refused("keys/voting.key"));
    const auto found = KeyUri::parse("pkcs11:token=a;object=b%20c?pin-source=file:/etc/pin");
    ASSERT_TRUE(found);
    EXPECT_EQ(found->label(), "b c");
    EXPECT_EQ(found->pin_file(), "/etc/pin");
    EXPECT_EQ(found->name(), "pkcs11:token=a;object=b%20c");
    const KeyUri next = found->with_label("b c-2");
    EXPECT_EQ(next.text(), "pkcs11:token=a;object=b%20c-2?pin-source=file:/etc/pin");
    EXPECT_EQ(next.label(), "b c-2");
}

}  // namespace
}  // namespace holdfast::pkcs11

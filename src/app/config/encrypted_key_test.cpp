// Encrypted key files: those of other tools, our own, damaged ones, and where the passphrase is.
#include "app/config/encrypted_key.h"

#include <gtest/gtest.h>

#include "app/config/keys.h"
#include "app/config/node_keys.h"
#include "app/config/testing/test_folder.h"
#include "crypto/passphrase.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

// The two test vectors of the Web3 Secret Storage Definition.
constexpr std::string_view secret =
    "7a28b5ba57c53603b0b07b56bba752f7784bf506fa95edc395f5cf6c7514fe9d";
constexpr std::string_view by_pbkdf2 =
    R"({"crypto": {"cipher": "aes-128-ctr",
        "cipherparams": {"iv": "6087dab2f9fdbbfaddc31a909735c1e6"},
        "ciphertext": "5318b4d5bcd28de64ee5559e671353e16f075ecae9f99c7a79a38af5f869aa46",
        "kdf": "pbkdf2", "kdfparams": {"c": 262144, "dklen": 32, "prf": "hmac-sha256",
        "salt": "ae3cd4e7013836a3df6bd7241b12db061dbe2c6785853cce422d148a624ce0bd"},
        "mac": "517ead924a9d0dc3124507e3393d175ce3ff7c1e96529c6c555ce9e51205e9b2"},
        "id": "3198bc9c-6672-5ab3-d995-4942343ae5b6", "version": 3})";
constexpr std::string_view by_scrypt =
    R"({"Crypto": {"cipher": "aes-128-ctr",
        "cipherparams": {"iv": "83dbcc02d8ccb40e466191a123791e0e"},
        "ciphertext": "d172bf743a674da9cdad04534d56926ef8358534d458fffccd4e6ad2fbde479c",
        "kdf": "scrypt", "kdfparams": {"dklen": 32, "n": 262144, "r": 1, "p": 8,
        "salt": "ab0c7876052600dd703518d6fc3fe8984592145b591fc8fb5c6d43190334ba19"},
        "mac": "2103ac29920d71da29f15d75b4a16dbe95cfd7ff8faea1056c33131d846e3097"},
        "id": "3198bc9c-6672-5ab3-d995-4942343ae5b6", "version": 3})";

std::string replaced(std::string_view text, std::string_view old, std::string_view by) {
    std::string changed(text);
    return changed.replace(changed.find(old), old.size(), by);
}

class EncryptedKeys : public testing::Test {
  protected:
    EncryptedKeys() { write_passphrase("correct horse\r\nand a second line\n"); }
    void TearDown() override { ::unsetenv(passphrase_variable); }
    void write_passphrase(std::string_view passphrase) {
        EXPECT_TRUE(storage::write_file(folder_ / "passphrase", view_of(passphrase), 0600));
        ::setenv(passphrase_variable, (folder_ / "passphrase").c_str(), 1);
    }

    TestFolder folder_;
};

TEST_F(EncryptedKeys, OfOtherToolsAreRead) {
    EXPECT_EQ(to_hex(decrypt_key(by_pbkdf2, "testpassword").value()), secret);
    EXPECT_EQ(to_hex(decrypt_key(by_scrypt, "testpassword").value()), secret);
    EXPECT_EQ(decrypt_key(by_pbkdf2, "testpasswords").error().code, crypto::errc::wrong_passphrase);
}

TEST_F(EncryptedKeys, OpenWithAPassphraseThatEthersHasConverted) {
    EXPECT_EQ(to_hex(decrypt_key(by_pbkdf2, "\uff54estpassword").value()), secret);  // full width
    EXPECT_EQ(decrypt_key(by_pbkdf2, "\xff").error().code, crypto::errc::wrong_passphrase);
}

TEST_F(EncryptedKeys, ThatAreDamagedAreRefusedQuickly) {
    const auto code = [](const std::string& text) {
        return decrypt_key(text, "testpassword").error().code;
    };
    EXPECT_EQ(code("{"), errc::key_unreadable);
    EXPECT_EQ(code("{}"), errc::key_unreadable);
    EXPECT_EQ(code(replaced(by_scrypt, "\"version\": 3", "\"version\": 4")), errc::key_unreadable);
    EXPECT_EQ(code(replaced(by_scrypt, "83dbcc02", "83dbcc")), errc::key_unreadable);
    EXPECT_EQ(code(replaced(by_scrypt, "aes-128-ctr", "aes-128-cbc")), errc::key_unreadable);
    for (const char* n : {"1099511627776", "18446744073709551615", "0", "262143"})
        EXPECT_EQ(code(replaced(by_scrypt, "262144", n)), crypto::errc::costly_passphrase) << n;
    EXPECT_EQ(code(replaced(by_pbkdf2, "262144", "4000000000")), crypto::errc::costly_passphrase);
}

TEST_F(EncryptedKeys, StayTheSameKeyInEitherForm) {
    const crypto::SecretKey key = new_account_key();
    const auto file = folder_ / "k";
    ASSERT_TRUE(write_key(file, key.view()));
    ASSERT_TRUE(rewrite_key(file, KeyForm::encrypted));
    EXPECT_EQ(form_of(file), KeyForm::encrypted);
    const Bytes text = storage::read_file(file, 1 << 16).value();
    EXPECT_EQ(text_of(text).find(to_hex(key.view())), std::string_view::npos);
    EXPECT_NE(text_of(text).find(to_hex(account_of(key).view())), std::string_view::npos);
    EXPECT_EQ(read_secret_key(file.string()).value(), key);

    ASSERT_TRUE(rewrite_key(file, KeyForm::encrypted));
    EXPECT_EQ(storage::read_file(file, 1 << 16).value(), text) << "it has that form already";
    write_passphrase(
        "\xef\xbb\xbf"
        "correct horse");
    ASSERT_TRUE(rewrite_key(file, KeyForm::plain));
    EXPECT_EQ(form_of(file), KeyForm::plain);
    EXPECT_EQ(read_secret_key(file.string()).value(), key);
}

TEST_F(EncryptedKeys, NeedTheirPassphrase) {
    const auto file = folder_ / "k";
    ASSERT_TRUE(write_key(file, new_account_key().view(), KeyForm::encrypted));
    write_passphrase("wrong");
    const auto refused = read_account_key(file.string());
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, crypto::errc::wrong_passphrase);
    EXPECT_NE(refused.error().detail.find(file.string()), std::string::npos);
    EXPECT_FALSE(rewrite_key(file, KeyForm::plain));
    EXPECT_EQ(form_of(file), KeyForm::encrypted);

    write_passphrase("\n");
    EXPECT_EQ(write_key(folder_ / "other", new_node_key().view(), KeyForm::encrypted).error().code,
              errc::key_locked);
    EXPECT_FALSE(std::filesystem::exists(folder_ / "other"));
    ::setenv(passphrase_variable, (folder_ / "none").c_str(), 1);
    EXPECT_EQ(new_passphrase().error().code, errc::key_locked);
}

TEST_F(EncryptedKeys, BehindALinkStayBehindIt) {
    const auto link = folder_ / "link";
    ASSERT_TRUE(write_key(folder_ / "k", new_node_key().view()));
    std::filesystem::create_symlink("k", link);
    ASSERT_TRUE(rewrite_key(link, KeyForm::encrypted));
    EXPECT_TRUE(std::filesystem::is_symlink(link));
    EXPECT_EQ(form_of(folder_ / "k"), KeyForm::encrypted);
}

// ethers keeps the words from which a wallet derives its other accounts.
TEST_F(EncryptedKeys, WithTheWordsOfAWalletStayAsTheyAre) {
    write_passphrase("testpassword");
    const std::string text = replaced(by_pbkdf2, "\"version\"",
                                      "\"x-ethers\": {\"mnemonicCiphertext\": \"\"}, \"version\"");
    ASSERT_TRUE(storage::write_file(folder_ / "k", view_of(text), 0600));
    EXPECT_TRUE(read_node_key(folder_ / "k"));
    EXPECT_EQ(rewrite_key(folder_ / "k", KeyForm::plain).error().code, errc::key_unreadable);
}

TEST_F(EncryptedKeys, OpenWithTheCredentialsOfSystemd) {
    ::unsetenv(passphrase_variable);
    ASSERT_TRUE(storage::write_file(folder_ / "holdfast.passphrase", view_of("of systemd"), 0400));
    ::setenv("CREDENTIALS_DIRECTORY", (folder_ / "").c_str(), 1);
    EXPECT_EQ(new_passphrase().value(), "of systemd");
    ::unsetenv("CREDENTIALS_DIRECTORY");
}

}  // namespace
}  // namespace holdfast::app

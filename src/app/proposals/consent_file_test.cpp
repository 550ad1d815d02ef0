// A consent survives its file, and no damaged or edited file is read as another one.
#include "app/proposals/consent_file.h"

#include <gtest/gtest.h>

#include "app/config/keys.h"
#include "app/proposals/errors.h"

namespace holdfast::app {
namespace {

Consent signed_consent() {
    const auto old_key = read_account_key("dev:1").value();
    const auto new_key = read_account_key("dev:2").value();
    Consent consent{.ledger = Hash32{{1}},
                    .instance = Hash32{{2}},
                    .change = {NodeId(3), 1, account_of(new_key), 1'800'000'000},
                    .present = account_of(old_key)};
    EXPECT_TRUE(consent.sign(old_key) && consent.sign(new_key));
    return consent;
}

TEST(ConsentFile, IsReadAsEditorsSaveIt) {
    const Consent consent = signed_consent();
    const std::string text = consent_file_text(consent);
    EXPECT_EQ(parse_consent_file(text).value(), consent);
    EXPECT_EQ(parse_consent_file("\xef\xbb\xbf" + text + "\r\n").value(), consent);
}

TEST(ConsentFile, OnlyItsTwoKeysSign) {
    EXPECT_EQ(signed_consent().sign(read_account_key("dev:3").value()).error().code,
              errc::proposal_no_operator);
}

TEST(ConsentFile, NoChangedOrMissingByteGivesAnotherConsent) {
    const Consent consent = signed_consent();
    const std::string text = consent_file_text(consent);
    for (size_t at = 0; at + 1 < text.size(); ++at) {
        EXPECT_FALSE(parse_consent_file(text.substr(0, at))) << at;
        std::string changed = text;
        changed[at] = changed[at] == '1' ? '2' : '1';
        EXPECT_FALSE(parse_consent_file(changed)) << changed;
    }
}

}  // namespace
}  // namespace holdfast::app

// A card survives editors and mail, but no change of its keys.
#include "private/auditor/auditor_card.h"

#include <gtest/gtest.h>

#include "ledger/testing/test_cast.h"
#include "private/auditor/errors.h"

namespace holdfast::auditor {
namespace {

using namespace ledger::testing;

AuditorCard card_of(uint64_t id) {
    return {.voting_key = make_member(id).voting_key,
            .sealing_key = make_member(id).transport_key,
            .operator_account = account_address(id),
            .reader_account = plain_address(id)};
}

TEST(AuditorCard, IsReadAsEditorsSaveIt) {
    std::string saved = "\xef\xbb\xbf\r\n";
    for (const char c : card_file(card_of(1), member_key(1)))
        saved += c == '\n' ? " \r\n\t" : std::string(1, c);
    EXPECT_EQ(parse_card_file(saved).value(), card_of(1));
}

TEST(AuditorCard, IsRefusedAfterAnyChange) {
    const std::string file = card_file(card_of(1), member_key(1));
    for (size_t at = 0; at + 1 < file.size(); ++at) {
        std::string changed = file;
        changed[at] = changed[at] == '0' ? '1' : '0';
        EXPECT_EQ(parse_card_file(changed).error().code, errc::bad_card) << at;
        EXPECT_EQ(parse_card_file(file.substr(0, at)).error().code, errc::bad_card) << at;
    }
    EXPECT_FALSE(parse_card_file(card_file(card_of(1), member_key(2))));
}

TEST(AuditorCard, NeedsItsWholeFingerprint) {
    std::string typed = fingerprint_of(card_of(1));
    for (char& c : typed) c = c == '-' ? ' ' : static_cast<char>(std::toupper(c));
    EXPECT_TRUE(check_fingerprint(card_of(1), typed));
    EXPECT_FALSE(check_fingerprint(card_of(1), typed.substr(0, 9)));
    EXPECT_FALSE(check_fingerprint(card_of(1), ""));
    AuditorCard other = card_of(1);
    other.sealing_key = card_of(2).sealing_key;
    EXPECT_EQ(check_fingerprint(other, typed).error().code, errc::other_fingerprint);
}

}  // namespace
}  // namespace holdfast::auditor

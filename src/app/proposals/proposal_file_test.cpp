// Files of every subject survive the way to a key and back, and cannot mislead their signer.
#include "app/proposals/proposal_file.h"

#include <gtest/gtest.h>

#include "app/config/keys.h"
#include "app/config/testing/test_folder.h"
#include "app/proposals/errors.h"
#include "app/proposals/proposal_report.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

using chain::Verdict;

constexpr uint64_t signing_time_s = 1'800'000'000;

crypto::AccountKey key_number(int number) {
    return read_account_key("dev:" + std::to_string(number)).value();
}

/// With two pages.
ReleaseListSubject list_subject() {
    const Hash32 here{{1}}, other{{2}};
    const ledger::IssuedAsset token{.home = other, .issuer = {}, .id = here};
    const chain::Bundle bundle{9, 1, {{other, {}, here, {}, token.name(), U256(5)}}};
    const std::vector<ledger::ListEntry> entries(2, {.bundle = bundle, .offset = U256(2)});
    return {here, here, {other, 3, ledger::cut_into_pages(entries, 1)}, {token}};
}

std::vector<Subject> all_subjects() {
    const Hash32 here{{1}}, other{{2}};
    const Address account = account_of(key_number(1));
    const chain::SetParameters fee{Height(9), {{"baseFeeMin", U256(5'000'000'000)}}};
    const chain::Member member{.id = NodeId(5), .endpoint = "\x1b[2J:1"};
    return {
        chain::Proposal{here, here, fee, "\x1b[2J", account, 1, signing_time_s},
        MemberSubject{here, 7, 8, {ledger::Action::add, member}},
        ParametersSubject{here, 1, fee},
        AdministratorSubject{here, 1, {account}},
        RulesSubject{here, Height(100), {{8}}},
        SpreadSubject{{1, {{here, 128}, {other, 0}}}},
        ReleaseSubject{here, other, {other, here, 2, U256(3)}, account},
        list_subject(),
        ReopenSubject{here, other, {.instance = other}, {.height = Height(4), .members = here}}};
}

/// The first two keys are its operators.
ProposalFile unsigned_file(const Subject& subject) {
    return {.subject = subject,
            .review = {.operators = {{account_of(key_number(1))}, {account_of(key_number(2))}}}};
}

ProposalFile with_verdict(ProposalFile file, int signer, Verdict verdict) {
    const auto key = key_number(signer);
    const auto position = next_position(file, account_of(key), verdict, signing_time_s).value();
    EXPECT_TRUE(sign_response(file, position, key));
    return parse_proposal_file(proposal_file_text(file)).value();
}

TEST(ProposalFile, KeepsSubjectAndSigner) {
    for (const Subject& subject : all_subjects()) {
        const auto file = with_verdict(unsigned_file(subject), 2, Verdict::approve);
        EXPECT_EQ(id_of(file.subject), id_of(subject));
        EXPECT_TRUE(file.responses.contains(account_of(key_number(2)))) << kind_of(subject);
    }
}

TEST(ProposalFile, HasNoPartOfAListThatItsApprovalsDoNotCover) {
    std::vector<ReleaseListSubject> changed(4, list_subject());
    changed[0].list.pages[1].entries[0].offset = {};
    changed[1].list.pages.pop_back();
    changed[2].list.pages.clear();
    changed[3].issued[0].is_unique = true;
    for (const ReleaseListSubject& one : changed) EXPECT_FALSE(decode_subject(encode_subject(one)));
}

TEST(ProposalFile, KeepsTheLaterVerdictOfTwoCopies) {
    for (const Subject& subject : all_subjects()) {
        auto approved = with_verdict(unsigned_file(subject), 2, Verdict::approve);
        auto withdrawn = with_verdict(approved, 2, Verdict::withdraw);
        EXPECT_EQ(with_verdict(withdrawn, 2, Verdict::approve).approvals().size(), 1U);
        ASSERT_TRUE(withdrawn.add(approved.responses.begin()->second));
        ASSERT_TRUE(approved.add(withdrawn.responses.begin()->second));
        EXPECT_TRUE(approved.approvals().empty() && withdrawn.approvals().empty());
    }
}

TEST(ProposalFile, HasNoRejectionThatPassesForAnApproval) {
    for (const Subject& subject : all_subjects())
        EXPECT_NE(digest_of(subject, {0, Verdict::reject}), digest_of(subject, {}));
}

TEST(ProposalFile, OutdatesTheLedgersResponseWithASlowClock) {
    auto file = unsigned_file(all_subjects().front());
    file.review.operators[0].counter = 2 * signing_time_s;
    file = with_verdict(file, 1, Verdict::reject);
    EXPECT_GT(file.responses.begin()->second.position.counter, 2 * signing_time_s);
}

TEST(ProposalFile, CannotGetAnApprovalThatOutlastsItsWithdrawal) {
    const Subject subject = all_subjects().front();
    EXPECT_TRUE(check_revocable(subject, {signing_time_s + 1}, signing_time_s));
    EXPECT_FALSE(check_revocable(subject, {signing_time_s + 3600}, signing_time_s));
    EXPECT_FALSE(check_revocable(subject, {1}, signing_time_s - 92 * chain::day_s));
}

TEST(ProposalFile, RefusesOtherKeys) {
    auto file = unsigned_file(all_subjects().front());
    EXPECT_EQ(next_position(file, account_of(key_number(3)), Verdict::approve, 0),
              fail(errc::proposal_no_operator));
}

TEST(ProposalFile, IsReadAsSavedOrRefusedWithTheCause) {
    const auto refusal = [](const std::string& saved) {
        const auto file = parse_proposal_file(saved);
        return file ? "" : file.error().detail;
    };
    std::string text = proposal_file_text(unsigned_file(all_subjects().front()));
    EXPECT_EQ(refusal("\xEF\xBB\xBF" + text + "\r\n"), "");
    EXPECT_TRUE(refusal("\xFF\xFE{}").contains("UTF-16"));
    EXPECT_TRUE(refusal(text.substr(0, 100)).contains("cut off"));
    EXPECT_TRUE(refusal("[]").contains("not a proposal"));
    text.at(text.find("5000000000")) = '1';
    EXPECT_TRUE(refusal(text).contains("not what would be signed"));
}

TEST(ProposalFile, WithoutItsListOfResponsesIsDamaged) {
    std::string text = proposal_file_text(unsigned_file(all_subjects().front()));
    text.at(text.find("\"answers\"") + 1) = 'A';
    EXPECT_EQ(parse_proposal_file(text).error().code, errc::proposal_bad_file);
}

TEST(ProposalFile, IsLargeOnlyIfItBeginsLikeARecoveryPlan) {
    const TestFolder folder;
    const auto refusal = [&](std::string text, size_t bytes) {
        text.resize(bytes, ' ');
        EXPECT_TRUE(storage::write_file(folder / "file", view_of(text), 0644));
        return read_proposal_files({folder / "file"}).error().code;
    };
    EXPECT_EQ(refusal("[]", proposal_file_bytes_max), errc::proposal_bad_file);
    EXPECT_EQ(refusal("[]", proposal_file_bytes_max + 1), errc::proposal_file_too_large);
    EXPECT_TRUE(read_recovery_file(folder / "file").error().detail.contains("not written by"));
    EXPECT_EQ(refusal(R"({"format": "holdfast/recovery/v1"})", proposal_file_bytes_max + 1),
              node::errc::recovery_malformed);
}

TEST(ProposalReport, PrintsNoControlCharacters) {
    for (const Subject& subject : all_subjects())
        EXPECT_FALSE(subject_report(subject).contains('\x1b'));
    const ParametersSubject named{.change = {Height(1), {{"\x1b[2J", U256(1)}}}};
    EXPECT_FALSE(decode_subject(encode_subject(named)));
    const Review forged{.findings = {"\nChange: none"}, .objection = "\x1b[2J"};
    const std::string report = review_report(forged, ReviewSource::file);
    EXPECT_TRUE(report.contains("as the file claims it"));
    EXPECT_FALSE(report.contains("\nChange") || report.contains('\x1b'));
}

TEST(ProposalReport, PricesAFeeWithoutTheTrial) {
    EXPECT_TRUE(subject_report(all_subjects().front()).contains("5 gwei for each gas"));
}

}  // namespace
}  // namespace holdfast::app

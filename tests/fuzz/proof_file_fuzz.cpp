// Proof files from anyone: what is read in the strict form is written as the same bytes, and the
// check of it ends, whatever it finds. Files of proposals, and their subjects, are safe to print.
// An auditor accepts no run of blocks without a certificate.
#include <cstdint>

#include "app/client/transaction_file.h"
#include "app/proposals/proposal_report.h"
#include "base/check.h"
#include "chain/proofs/proof.h"
#include "json_mutator.h"
#include "ledger/testing/test_cast.h"
#include "private/auditor/auditor_card.h"
#include "private/auditor/run_checker.h"
#include "private/sealing/post_event.h"

namespace {

void check_proposal_file(holdfast::ByteView input) {
    namespace app = holdfast::app;
    auto file = app::parse_proposal_file(holdfast::text_of(input));
    if (const auto subject = app::decode_subject(input)) {
        CHECK(app::encode_subject(*subject) == holdfast::to_bytes(input), "one form for each");
        file = app::ProposalFile{.subject = *subject};
    }
    if (!file) return;
    const std::string shown = app::subject_report(file->subject) +
                              app::review_report(file->review, app::ReviewSource::file);
    CHECK(shown.find_first_of("\x1b\r\b") == std::string::npos, "text stays text");
}

void check_transaction_file(std::string_view text) {
    namespace app = holdfast::app;
    if (const auto file = app::parse_transaction_file(text, "a file"))
        CHECK(app::parse_transaction_file(app::transaction_file_text(*file), "a file") == *file,
              "what is written reads back");
}

void check_as_auditor(holdfast::ByteView input) {
    using namespace holdfast;
    if (const auto card = auditor::parse_card_file(text_of(input)))
        CHECK(auditor::check_fingerprint(*card, auditor::fingerprint_of(*card)).has_value(),
              "a card has its fingerprint");
    static const auditor::ProvenMembers members(ledger::testing::make_genesis());
    if (const auto proof = decoded<chain::HeadProof>(input)) {
        auditor::ProvenMembers next = members;
        if (auto all = chain::decode_recoveries(proof->recoveries))
            (void)next.assume(std::move(*all));
        for (const chain::MemberChange& change : proof->changes) (void)next.follow(change);
        CHECK(!next.check(proof->head).has_value(), "no member has signed it");
    }
    auto run = decoded<chain::BlockRun>(input);
    if (!run || run->blocks.empty()) return;
    run->instance = members.instance();
    auditor::RunChecker checker(
        members, {.number = UINT64_MAX, .hash = {}, .time_s = 0},
        {.inbox = {}, .topics = {crypto::keccak256(view_of(sealing::post_event))}},
        run->blocks.front().header.number.value, UINT64_MAX);
    const auto range = checker.take(*run);
    CHECK(!range || !*range, "no member has signed it");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    check_proposal_file({data, size});
    check_as_auditor({data, size});
    namespace chain = holdfast::chain;
    const std::string_view text = holdfast::text_of({data, size});
    check_transaction_file(text);
    const auto proof = chain::parse_proof(text, chain::JsonStrictness::any);
    const auto strict = chain::parse_proof(text, chain::JsonStrictness::strict);
    if (!proof) {
        CHECK(!strict.has_value(), "the strict form is one of all");
        return 0;
    }
    const std::string written = chain::proof_to_json(*proof);
    CHECK(strict.has_value() == (written == text), "one form for each proof");
    const auto again = chain::parse_proof(written, chain::JsonStrictness::strict);
    CHECK(again.has_value() && *again == *proof, "what is written reads back");
    const auto genesis = chain::genesis_hash(proof->genesis);
    const bool good = chain::check_proof(*proof, genesis).has_value();
    auto other = genesis;
    other.bytes[0] ^= 1;
    CHECK(!chain::check_proof(*proof, other).has_value(), "a proof is of one ledger");
    CHECK(good == chain::check_proof(*again, genesis).has_value(), "and says the same twice");
    return 0;
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t size_max,
                                          unsigned seed) {
    return holdfast::fuzz::JsonMutator(seed).mutate(data, size, size_max);
}

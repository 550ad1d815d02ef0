// A subject with signed responses, as it travels to a key without a network and back. Commands that
// use no file build the same value in memory.
#pragma once

#include <map>

#include "app/client/recovery_file.h"
#include "app/proposals/subject.h"

namespace holdfast::app {

/// What a node reported about a subject. No signature covers it, so in a file it is only a claim.
struct Review {
    struct Operator {
        Address account;
        uint64_t counter = 0;  ///< of its response on the ledger; for a MemberSubject, its nonce
    };
    uint64_t time_s = 0;
    bool is_on_ledger = false;
    std::vector<Operator> operators;
    std::vector<std::string> findings;  ///< of the trial, a line each
    std::string objection;              ///< why an approval needs --force; empty: it does not

    [[nodiscard]] bool has_trial() const { return !findings.empty() || !objection.empty(); }
};

struct ProposalFile {
    Subject subject;
    Review review;
    std::map<Address, chain::Response> responses;  ///< by their signers
    /// Of a recovery, whose file keeps the format that `recover apply` reads.
    std::optional<RecoveryFile> plan;

    /// Keeps each signer's greatest position. False if the signature is malformed.
    bool add(const chain::Response& response);
    [[nodiscard]] std::vector<crypto::RecoverableSignature> approvals() const;
};

/// It outdates all that the file knows of this operator. Errors: errc::proposal_no_operator.
Result<chain::Position> next_position(const ProposalFile& file, const Address& account,
                                      chain::Verdict verdict, uint64_t now_s);
/// Refuses an approval that the file's author could keep, and use after it was withdrawn: one with
/// a counter from the future, or for a proposal that cannot be opened yet. Errors:
/// errc::proposal_risky.
Status check_revocable(const Subject& subject, const chain::Position& position, uint64_t now_s);
/// Replaces this operator's response. Errors: those of the key.
Status sign_response(ProposalFile& file, const chain::Position& position,
                     const crypto::AccountKey& key);
/// Errors: errc::proposal_risky.
Status check_no_objection(const Review& review);

std::string proposal_file_text(const ProposalFile& file);
/// Not for recoveries. Errors: errc::proposal_bad_file.
Result<ProposalFile> parse_proposal_file(std::string_view saved);

/// Merges one or more copies, and keeps the review of the first. Errors: errc::proposal_bad_file,
/// errc::proposal_file_too_large, those of read_recovery_file.
Result<ProposalFile> read_proposal_files(const std::vector<std::string>& paths);
/// Errors: those of storage.
Status write_proposal_file(const std::string& path, const ProposalFile& file);
/// Before `file` replaces another one. If signatures would be lost, copies that one, and returns
/// the copy's name. Errors: errc::proposal_bad_file if it is no proposal, those of storage.
Result<std::optional<std::string>> keep_replaced_file(const std::string& path,
                                                      const ProposalFile& file);

}  // namespace holdfast::app

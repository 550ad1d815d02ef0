// The messages between validators, and their encoding, with a limit on everything. A message beyond
// a limit is refused as a whole: bytes from outside never reach a CHECK.
#pragma once

#include <variant>

#include "consensus/bft/values.h"

namespace holdfast::bft {

inline constexpr size_t justification_max = 64;
inline constexpr size_t rejoin_views_max = 1024;

/// A leader's proposal, with the certificates that its parent needs: without them, a member that
/// left a view by another certificate than the leader could not vote. [commonware, "Fetching
/// Missing Certificates"] An early proposal has none.
struct Propose {
    Candidate candidate;
    std::vector<Certificate> justification;
};
/// The sender's own vote.
struct Vote {
    SignedStatement signed_statement;
};
struct Certified {
    Certificate certificate;
};
/// The leader is alive, but has nothing to propose yet.
struct LeaderIdle {
    EpochView place;
};
/// The sender's progress, for members that can help it or need its help: R8.
struct ProgressReport {
    EpochView floor;
    View current = 0;
    Height final;
};
/// Requests this candidate.
struct Fetch {
    Hash32 digest;
};
struct Fetched {
    Candidate candidate;
    std::optional<Certificate> certificate;  ///< of its notarization or finality, if known
};
/// What the receiver needs is only in the sender's ledger, up to this height: sync blocks.
struct SyncHint {
    Height upto;
};
/// Asks what may be final by now, for a read, or what the sender may have signed, if it lost its
/// journal. A sender never repeats `number`, not even after a restart.
struct Inquiry {
    uint64_t number = 0;
};
/// The highest place that the sender knows to be notarized, final or skipped, with the certificate
/// (none at an epoch's root), and the highest at which it has signed anything, or may have.
struct InquiryReply {
    uint64_t number = 0;
    EpochView seen;
    EpochView highest_signed;
    std::optional<Certificate> certificate;
};

/// Asks what the sender may have signed: it lost its journal.
struct RejoinRequest {
    uint64_t number = 0;  ///< as in an Inquiry
};
/// How far the sender has signed, and what it has notarized above `floor`. Up to there, views are
/// final, or it knows nothing of them.
struct RejoinReply {
    uint64_t number = 0;
    EpochView floor;
    View highest_signed = 0;
    std::vector<std::pair<View, Hash32>> notarized;  ///< by ascending view
};

/// The place of the receiver's newest block in the sequence of views: from a node that has
/// continued from there itself, and has no later certificate.
struct CheckpointHint {
    Checkpoint checkpoint;
};

enum class SkipReason : uint8_t { none, stopping, catching_up, disk, execution };
/// Asks the others to skip the sender's turns for the next second; `none` withdraws that. It is not
/// signed, since it promises nothing and affects only its sender.
struct SkipRequest {
    SkipReason reason = SkipReason::none;
};

/// The sender has the certificate of this statement, and sends it on request.
struct CertificateNotice {
    Statement statement;
};
struct CertificateRequest {
    Statement statement;
};

/// New kinds come last: an older program drops what it does not know.
using Body = std::variant<Propose, Vote, Certified, LeaderIdle, ProgressReport, Fetch, Fetched,
                          SyncHint, Inquiry, InquiryReply, RejoinRequest, RejoinReply,
                          CheckpointHint, SkipRequest, CertificateNotice, CertificateRequest>;

Buffer encode(const Body& body);
/// Errors: codec_errc.
Result<Body> decode(ByteView bytes);

}  // namespace holdfast::bft

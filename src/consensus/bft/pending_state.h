// What the state machine keeps besides votes: candidates, and everything that is pending.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <utility>

#include "chain/genesis/schedule.h"
#include "consensus/bft/bft.h"
#include "consensus/bft/checkpoints.h"
#include "consensus/bft/messages.h"
#include "consensus/bft/slot.h"

namespace holdfast::bft {

/// The voters of an epoch, and their turns to lead.
struct Epoch {
    uint64_t number = 0;
    consensus::Members members;
    std::vector<chain::ProposerWeight> turns;
    consensus::Weight whole = 0;

    Epoch() = default;
    Epoch(uint64_t number_given, const consensus::Members& voters);
    /// Null if the node is no voter.
    [[nodiscard]] const consensus::Voter* voter(NodeId id) const;
    [[nodiscard]] NodeId leader_of(View view) const {
        return chain::leader_of(turns, number, view);
    }
    /// Counts the signers, but does not check their signatures.
    [[nodiscard]] bool has_quorum(const Certificate& certificate) const;
    /// There are other voters, and a quorum needs all of them: so none may be dishonest.
    [[nodiscard]] bool is_unanimous() const { return consensus::is_unanimous(members); }
    /// No proposal can have been notarized that voters of this weight have not voted for: every
    /// quorum has an honest one of them, whichever members are dishonest.
    [[nodiscard]] bool can_exclude(consensus::Weight part) const;
    /// Can the others replace the journal that this one has lost?
    [[nodiscard]] bool can_replace_journal_of(NodeId id) const;
};

/// Proposals and votes are accepted for so many views beyond the current one. This limits the
/// memory, whatever a member sends.
inline constexpr View views_ahead_max = 8;
/// Pending checks of signatures. What exceeds this is dropped, and comes again.
inline constexpr size_t verifying_max = 4096;

/// A view in which this member may propose, and the parent of that proposal.
struct ProposalSlot {
    View view = 0, parent_view = 0;
    Hash32 parent;
    bool operator==(const ProposalSlot&) const = default;
};

/// A request to the host for a payload.
struct PayloadRequest {
    consensus::RequestId id;
    ProposalSlot opening;
    Instant waiting_sent_at;
};

/// What this node knows from its ledger alone about its place in the sequence of views.
struct LedgerAnchor {
    std::optional<Checkpoint>
        checkpoint;        ///< it continued from there, and has delivered nothing since
    bool is_lost = false;  ///< the newest block came with a checkpoint that was refused
};

enum class Validity : uint8_t { unknown, requested, later, good, bad };

/// A candidate, and how far it is trusted.
struct CandidateEntry {
    Candidate candidate;
    SignatureState signature = SignatureState::unchecked;
    Validity validity = Validity::unknown;
    bool is_written = false;                 ///< to the journal
    Instant retry_at;                        ///< if `validity` is later
    std::optional<Certificate> certificate;  ///< once delivered: what went into its checkpoint
};

struct VoteCheck {
    Statement statement;
    std::vector<NodeId> signers;
};
struct CertificateCheck {
    Certificate certificate;
    NodeId from;
};
/// What has arrived for a statement while its signatures are checked.
struct OtherSources {
    std::vector<CertificateCheck> certificates;
    std::set<NodeId> holders;  ///< they have sent a notice
};
struct ProposalCheck {
    Hash32 digest;
};
struct EvidenceCheck {
    chain::Evidence evidence;
};
struct CheckpointCheck {
    CheckpointBlock block;
    Checkpoint checkpoint;
};
using PendingCheck =
    std::variant<VoteCheck, CertificateCheck, ProposalCheck, EvidenceCheck, CheckpointCheck>;

/// A peer that reported its progress, and got what it lacked.
struct CatchUpThrottle {
    Instant repeat_at;
    bool here = false;  ///< it was in this epoch
};

/// A requested candidate.
struct PendingFetch {
    Instant repeat_at;
    uint64_t tries = 0;
};

/// One question to all members; `reads` wait for the answers.
struct Round {
    uint64_t number = 0;
    Instant repeat_at;
    std::map<NodeId, InquiryReply> responses;
    std::map<NodeId, RejoinReply> rejoin_replies;
    unsigned attempts = 0;
    std::vector<consensus::ReadId> reads;
};

/// Served when everything up to `target` is final.
struct PendingRead {
    EpochView target;
    consensus::ReadId id;
};

/// An own statement that does not count yet.
struct UnsyncedVote {
    consensus::Token token;
    SignedStatement signed_statement;
};

/// The first proposals and votes of the next epoch, from voters that have entered it a moment
/// sooner. If they were dropped, its first view could last until a time-out.
class EarlyMessages {
  public:
    using List = std::vector<std::pair<NodeId, Body>>;

    /// Ignores all other messages, and those over the sender's limit.
    void keep(NodeId from, const Body& body, const Epoch& present);
    /// In the order of their arrival.
    List take() { return std::exchange(messages_, {}); }

  private:
    List messages_;
};

/// The proposals that a member holds: the open ones, which every step looks through, and the
/// delivered ones, which it only keeps for slower peers.
class Candidates {
  public:
    using Map = std::map<Hash32, CandidateEntry>;

    /// Keeps delivered ones until they exceed `settled_bytes_max` bytes of payload, but always the
    /// last one.
    explicit Candidates(size_t settled_bytes_max) : settled_bytes_max_(settled_bytes_max) {}

    /// Null if it is not here.
    [[nodiscard]] const CandidateEntry* find(const Hash32& digest) const;
    [[nodiscard]] CandidateEntry* find(const Hash32& digest);
    /// Not delivered yet.
    [[nodiscard]] const Map& open() const { return open_; }
    [[nodiscard]] Map& open() { return open_; }
    [[nodiscard]] size_t size() const { return open_.size() + settled_.size(); }

    /// Returns the existing one if it is here already.
    CandidateEntry& add(const Candidate& candidate);
    /// Marks it as delivered, and keeps the certificate with it.
    const Certificate& mark_delivered(const Hash32& digest, const Certificate& certificate);
    /// Drops the oldest delivered ones.
    void forget_old();

  private:
    Map open_, settled_;
    std::deque<Hash32> order_;  ///< of the settled, oldest first
    size_t settled_bytes_ = 0;
    size_t settled_bytes_max_;
};

}  // namespace holdfast::bft

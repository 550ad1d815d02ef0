// The values of the protocol: proposals, candidates, certificates and places. Their encoding is the
// same in messages, in the journal and in a block's checkpoint.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "base/codec.h"
#include "chain/members/certificate.h"
#include "chain/members/statement.h"
#include "consensus/engine.h"
#include "consensus/wire.h"

namespace holdfast::bft {

using chain::SignedStatement;
using chain::Statement;
using chain::StatementKind;
using consensus::ordinal_max;

/// Views are counted from 1 in each epoch; 0 is the epoch's root.
using View = uint64_t;
inline constexpr size_t payload_bytes_max = size_t{12} * 1024 * 1024;
inline constexpr size_t voters_max = 1024;

/// A place in the sequence of views.
struct EpochView {
    uint64_t epoch = 0;
    View view = 0;
    auto operator<=>(const EpochView&) const = default;
};

void fields(auto& codec, Like<EpochView> auto& it) {
    consensus::counters(codec, it.epoch, it.view);
}

/// A statement that can be part of a certificate, at a place that can exist.
inline bool is_vote(const Statement& statement) {
    return statement.kind != StatementKind::propose && statement.view > 0 &&
           statement.view <= ordinal_max && statement.epoch <= ordinal_max;
}

inline Statement skip_in(EpochView place) {
    return {.kind = StatementKind::skip, .epoch = place.epoch, .view = place.view, .digest = {}};
}
inline EpochView place_of(const Statement& statement) {
    return {.epoch = statement.epoch, .view = statement.view};
}

/// A leader's proposal, with the hash of its payload.
struct Proposal {
    EpochView place;
    View parent_view = 0;
    Hash32 parent;        ///< digest of the parent; the epoch's root if `parent_view` is 0
    Height height;        ///< of the block; a filler has its parent's
    Hash32 payload_hash;  ///< SHA-256; zero in a filler

    bool operator==(const Proposal&) const = default;
    /// Has no height of its own and no payload. It only gives its ancestors another chance to
    /// become final, when no more blocks may follow.
    [[nodiscard]] bool is_filler() const { return payload_hash.is_zero(); }
    [[nodiscard]] Hash32 digest() const;
};

void fields(auto& codec, Like<Proposal> auto& it) {
    codec(it.place);
    consensus::counters(codec, it.parent_view);
    codec(it.parent);
    consensus::counters(codec, it.height);
    codec(it.payload_hash);
    codec.expect([&] { return it.parent_view < it.place.view; });
}

/// The parent of an epoch's first proposals. Only the block that closed the epoch before can be
/// final there, so the number is enough.
Hash32 root_digest(const Hash32& genesis, uint64_t epoch);

/// A proposal with everything that is needed to vote for it.
struct Candidate {
    Proposal proposal;
    Hash32 digest;
    crypto::NodeSignature signature;  ///< of the leader
    Buffer payload;                   ///< empty in a filler, never null
};

/// The same statement, signed by voters of more than two thirds of the weight.
struct Certificate {
    Statement statement;
    std::vector<std::pair<NodeId, crypto::NodeSignature>> signatures;  ///< by ascending signer
    bool operator==(const Certificate&) const = default;
};

/// Stored with a block, so that an engine can continue from it.
struct Checkpoint {
    Proposal proposal;
    Certificate certificate;  ///< of the proposal's notarization or finality
    bool operator==(const Checkpoint&) const = default;
};

/// Enough to encode a vote, a candidate without its payload, or a certificate without signatures.
inline constexpr size_t fixed_bytes_max = 256;
/// A little more than the encoding takes.
size_t size_of(const Candidate& candidate);
size_t size_of(const Certificate& certificate);

/// Refuses a payload that does not match the proposal.
void fields(ByteReader& in, Candidate& candidate);
void fields(ByteWriter& out, const Candidate& candidate);
/// Refuses unsorted or repeated signers, but does not check whether they are a quorum.
void fields(auto& codec, Like<Certificate> auto& it) {
    codec(it.statement);
    codec.list(it.signatures, voters_max);
    codec.expect([&] {
        return is_vote(it.statement) && is_ascending(it.signatures, chain::signer_of) &&
               (it.signatures.empty() || it.signatures.front().first != NodeId{});
    });
}
/// Refuses a certificate for anything but the proposal.
void fields(auto& codec, Like<Checkpoint> auto& it) {
    codec(it.proposal, it.certificate);
    codec.expect([&] {
        const Statement& statement = it.certificate.statement;
        return place_of(statement) == it.proposal.place && statement.digest == it.proposal.digest();
    });
}

}  // namespace holdfast::bft

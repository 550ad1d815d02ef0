// Raft's messages, and their encoding, with a limit on everything. A message beyond a limit is
// refused as a whole: bytes from outside never reach a CHECK. [Raft Fig. 2]
#pragma once

#include <variant>

#include "consensus/crash_faults/messages.h"
#include "consensus/raft/log.h"

namespace holdfast::raft {

inline constexpr size_t entry_bytes_max = size_t{12} * 1024 * 1024;
inline constexpr size_t append_entries_max = 4096;
using consensus::ordinal_max;

/// The sender's term and identity, before every message.
struct Header {
    Term term;
    SenderId identity;
    bool operator==(const Header&) const = default;
};

/// `poll` asks whether an election could be won, and promises nothing. [RaftDiss §9.6]
enum class Ballot : uint8_t { poll = 0, vote = 1 };

struct VoteRequest {
    Ballot ballot = Ballot::vote;
    bool transfer = false;          ///< on the leader's order: also granted by voters that hear it
    uint64_t seat_incarnation = 0;  ///< of the seat that the candidate asks for this vote
    EntryId last;
};
struct VoteReply {
    Ballot ballot = Ballot::vote;
    bool granted = false;
};
struct Append {
    EntryId previous;
    Index commit;
    uint64_t round = 0;       ///< of the leader's proofs that it still leads. [RaftDiss §6.4]
    bool wants_reply = true;  ///< false if it only reports a new commit index
    std::vector<Entry> entries;
};
struct AppendReply {
    bool accepted = false;
    Index index;   ///< accepted: on disk up to here. Refused: the previous index that did not fit.
    EntryId hint;  ///< refused: the last entry here that may fit
    uint64_t round = 0;
};
using consensus::CatchUpNotice;
/// Campaign at once. [RaftDiss §3.10]
struct TimeoutNow {};
/// Sent by a node that refuses a vote because it hears a leader: the candidate can get the blocks
/// up to here from it. This is about the ledger, so it is valid in any term.
struct AheadNotice {
    Height upto;
};
using consensus::BootId;
using consensus::Declined;
using consensus::ReadReply;
using consensus::ReadRequest;

using Body = std::variant<VoteRequest, VoteReply, Append, AppendReply, CatchUpNotice, TimeoutNow,
                          ReadRequest, ReadReply, AheadNotice, Declined>;
struct Message {
    Header header;
    Body body;
};

Buffer encode(const Header& header, const Body& body);
/// Errors: codec_errc. In an accepted Append, positions are consecutive, terms never fall or exceed
/// the header's, and configurations decode.
Result<Message> decode(ByteView bytes);

/// The encoding of entries in the journal and in messages. Their index follows from their place.
void fields(auto& codec, Like<EntryId> auto& it) {
    counters(codec, it.term, it.index);
}
void fields(auto& codec, Like<Entry> auto& it) {
    counters(codec, it.term);
    codec.one_of(it.kind, EntryKind::payload, EntryKind::configuration);
    counters(codec, it.position);
    codec(it.proposer, it.epoch);
    codec.bytes(it.data, entry_bytes_max);
    codec.expect([&] {
        return (it.kind != EntryKind::no_op || it.data->empty()) &&
               (it.kind != EntryKind::configuration || decoded<Change>(*it.data));
    });
}

}  // namespace holdfast::raft

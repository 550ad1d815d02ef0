// What the participants of a recovery send each other. A report is small, and is repeated each
// second. It names its large attachments by their hashes, and the others fetch those in parts.
// Nothing here is signed: the connection proves the sender, and no participant passes a report on.
#pragma once

#include <variant>

#include "chain/members/recovery.h"
#include "consensus/salvage.h"
#include "node/shared/sync_block.h"

namespace holdfast::node {

inline constexpr uint64_t attachment_bytes_max = uint64_t{1} << 30;
inline constexpr size_t reported_journals_max = 64, reported_keys_max = 64;

struct AttachmentName {
    Hash32 hash;
    uint64_t length_bytes = 0;
    auto operator<=>(const AttachmentName&) const = default;
};

/// A block whose place in the engine's journals is known, so that they can be read from there on.
struct ResumePoint {
    Height height;
    Bytes checkpoint;
    bool operator==(const ResumePoint&) const = default;
};

/// A plan, as the participants that have stored it report it.
struct SharedPlan {
    chain::Recovery recovery;  ///< with the approvals that are known
    /// The random numbers of the participants. The number of a restart is their hash.
    std::vector<Hash32> numbers;
    AttachmentName blocks;  ///< those above `recovery.certified`
    /// Too few of the members that a recovery keeps have their votes, so a restart must follow.
    bool needs_restart = false;
    bool operator==(const SharedPlan&) const = default;
};

Hash32 number_of_restart(std::span<const Hash32> numbers);

struct Report {
    /// Of two reports of one run of the command, the one with the higher serial is the newer.
    uint64_t run = 0, serial = 0;

    // The sender's copy.
    Hash32 number;  ///< random: see RecoveryRecord
    Height certified, head;
    /// The sender has compared its store with its peers', and the fields below describe the result.
    bool is_complete = false;
    AttachmentName blocks;    ///< those that it has executed above `certified`
    AttachmentName journals;  ///< all on its machine, of this instance
    std::optional<ResumePoint> resume;
    std::optional<ResumePoint> resume_by_observer;  ///< an observer's word, for lack of a member's
    /// It has a journal that it cannot compare with its store, and which may have later blocks.
    bool has_unread_journal = false;
    /// It could read one of its copies only up to some damage, or not at all.
    bool has_damaged_copy = false;
    bool keeps_votes = false;  ///< its journal has all its votes in this instance
    std::vector<crypto::NodePublicKey> voting_keys;  ///< that it can sign with

    // Its operator's options.
    std::string address;  ///< empty: the one in the ledger
    std::vector<NodeId> lost, without;
    /// The new addresses that others have reported to the sender. They are only dialled.
    std::vector<std::pair<NodeId, std::string>> addresses;

    // How far it has come.
    std::optional<Hash32> plan;  ///< the name of the plan that it has computed or stored
    std::optional<SharedPlan> stored;
    bool will_vote = false;  ///< at once, after the stored plan
    bool is_done = false;    ///< it needs nothing more from the others
    bool operator==(const Report&) const = default;
};

struct AttachmentRequest {
    Hash32 hash;
    uint64_t offset = 0;
};
struct AttachmentPart {
    Hash32 hash;
    uint64_t offset = 0;
    Bytes bytes;
};

/// The content of a RecoveryMessage.
using ExchangeMessage = std::variant<Report, AttachmentRequest, AttachmentPart>;
Buffer encode_exchange_message(const ExchangeMessage& message);
/// Errors: codec_errc.
Result<ExchangeMessage> decode_exchange_message(ByteView bytes);

Bytes encode_blocks(std::span<const SyncBlock> blocks);
Result<std::vector<SyncBlock>> decode_blocks(ByteView bytes);
Bytes encode_journals(std::span<const consensus::JournalRecords> journals);
Result<std::vector<consensus::JournalRecords>> decode_journals(ByteView bytes);

/// What a participant keeps on its disk, from its first report until it has applied a plan.
struct RecoveryRecord {
    /// Drawn for this disk. A member votes at once after a restart only if the plan covers this
    /// number. So a plan that it has used before a second loss cannot make it vote twice.
    Hash32 number;
    /// While there is a plan, the member approves no other, and its node must not start.
    std::optional<SharedPlan> plan;
    std::vector<SyncBlock> blocks;  ///< of that plan
    /// A quorum has stored the plan, so operators may sign it. That stays true if they go silent.
    bool may_be_signed = false;
    bool is_approved = false;  ///< by enough operators: it can no longer be abandoned
    bool will_vote = false;    ///< at once, after the approved plan
};
Bytes encode(const RecoveryRecord& record);
/// Errors: codec_errc, also if the checksum is wrong.
Result<RecoveryRecord> decode_recovery_record(ByteView bytes);

}  // namespace holdfast::node

// The storage of the validators contract: the slots of members and proposals, with metered access.
//
// A slot's key is that of `slot_key`, by area, index and field:
//   globals   field 0 epoch, 1 count of members, 2 count of proposals, 3 count of pending changes
//   list      index i < count: the i-th member's id, in no order
//   member    by id: field 0.. as in member_slots.h; `used` stays permanently: ids are never reused
//   proposal  index i < count: field 0 hash, 1 {action, approvals}, 2.. the member; 16.. approvals
//             {account, height}
//   pending   index i < count: field 1 action, 2.. the member
//   former    by id: field 0 voting key, of a member that left at a boundary
// and those in retired_keys.h.
#pragma once

#include <vector>

#include "ledger/contracts/members/member_slots.h"

namespace holdfast::ledger {

/// `move` changes the endpoint.
enum class Action : uint8_t { add = 1, remove = 2, move = 3, change_keys = 4 };

struct Approval {
    Address account;
    Height at;
    bool operator==(const Approval&) const = default;
};

/// A proposal from before rules 8.
struct MemberVote {
    Hash32 hash;  ///< Keccak-256 of the call's data
    Action action = Action::add;
    chain::Member member;
    std::vector<Approval> approvals;
    bool operator==(const MemberVote&) const = default;
};

/// A decided change that waits for the end of the epoch.
struct PendingChange {
    Action action = Action::add;
    chain::Member member;
    bool operator==(const PendingChange&) const = default;
};

class ValidatorsStore {
  public:
    ValidatorsStore(Host& host, Meter& meter) : storage_(host, meter, validators_address()) {}

    Storage& storage() { return storage_; }
    Host& host() { return storage_.host(); }

    uint64_t epoch();
    void set_epoch(uint64_t epoch);
    /// By ascending id.
    chain::MemberSet members();
    bool was_used(NodeId id);
    bool is_member(NodeId id);
    void add_member(const chain::Member& member);
    void remove_member(NodeId id);
    std::vector<MemberVote> proposals();
    /// Replaces all proposals. Only changed slots cost gas.
    void set_proposals(const std::vector<MemberVote>& proposals);
    /// The id can never be used again, as if it had been a member's.
    void mark_used(NodeId id);

    std::vector<PendingChange> pending();
    void set_pending(const std::vector<PendingChange>& changes);
    /// Writes all differences, with the epoch, and keeps voting keys that are no longer in use.
    void replace_members(const chain::MemberSet& now, const chain::MemberSet& next);
    /// For a candidate that has lost its seat: if it has another voting key by now, the one that it
    /// had as a member ends with this epoch.
    void retire_replaced_key(const Rules& rules, NodeId id);
    /// The key of a member in that epoch, or of one that left at a boundary; null if there never
    /// was one.
    std::optional<crypto::NodePublicKey> voting_key(const Rules& rules, NodeId id, uint64_t epoch);

  private:
    U256 read(const Hash32& key) { return storage_.read(key); }
    void write(const Hash32& key, const U256& value) { storage_.write(key, value); }
    void write_proposal(uint64_t index, const MemberVote& proposal, uint64_t approvals_before);
    void clear_proposal(uint64_t index, uint64_t approvals_before);
    crypto::NodePublicKey former_key(NodeId id);

    Storage storage_;
};

/// The members, for a call that needs their keys or operators. If `is_charged`, each costs one slot
/// read, before it is read. Empty if the gas has run out.
chain::MemberSet members_for_call(Storage& storage, bool is_charged);

}  // namespace holdfast::ledger

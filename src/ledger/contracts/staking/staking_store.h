// The storage of the staking contract: candidates, their stake and its owners, pending withdrawals,
// and each member's turns in the epoch.
//
// A slot's key is that of `slot_key`, by area, numbers and field:
//   globals    field 0 count of listed candidates, 1 issued, 2 slashed and burnt
//   listed     index i < count: the i-th listed candidate's id, in no order
//   candidate  by id: field 0.. as in member_slots.h (its weight is 1), 16 {expected since, place
//              in the list + 1, flags: 1 jailed, 2 tombstoned, 4 expected; jailed until},
//              17 stake, 18 {era, shares}
//   leaving    by id and epoch: field 0 stake, 1 shares, of what was taken back in that epoch;
//              from rules 8 on, 2 count of proven lies of that epoch
//   holding    by account and id (`account_slot_key`): field 0 shares of the candidate, 1 count of
//              withdrawals, 2.. withdrawals {epoch, shares of what leaves in that epoch}
//   later      by account and id: in the field of its number, the shares of a later era
//   duty       by id: field 0 {time of the last turn (48 bits) and silent seconds (16), epoch,
//              proposed, missed}; the first word is zero before rules 6
// For each key that was ever used: 1 at the SHA-256 of "holdfast/staking/key" and the key.
#pragma once

#include "ledger/contracts/members/member_slots.h"
#include "ledger/contracts/staking/stake_pool.h"

namespace holdfast::ledger {

/// The state of a candidate, without its stake.
struct CandidateState {
    uint64_t place = 0;  ///< in the list, from 1; 0: not in it
    bool jailed = false;
    bool tombstoned = false;
    bool expected = false;      ///< no seat until its node has signed a recent block
    uint64_t jailed_until = 0;  ///< the epoch from which on it can ask to return
    Height expected_since;      ///< expected since this block
    [[nodiscard]] bool is_barred() const { return jailed || tombstoned; }
    bool operator==(const CandidateState&) const = default;
};

/// Shares of the stake that leaves a candidate in an epoch.
struct Withdrawal {
    uint64_t epoch = 0;
    U256 shares;
    bool operator==(const Withdrawal&) const = default;
};

/// A member's turns in an epoch so far.
struct ProposerStats {
    uint64_t epoch = 0;
    uint64_t proposed = 0;
    uint64_t missed = 0;
    // These two are kept for the next epochs: see duty.h.
    uint64_t last_turn_s = 0;  ///< time of the block that counted its last turn
    uint64_t silent_s = 0;     ///< how long it has been silent
    bool operator==(const ProposerStats&) const = default;
};

class StakingStore {
  public:
    StakingStore(Host& host, Meter& meter) : storage_(host, meter, staking_address()) {}

    Storage& storage() { return storage_; }

    bool exists(NodeId id);
    chain::Member member(NodeId id);
    /// Adds a candidate, or changes one.
    void put_candidate(const chain::Member& member);
    bool key_was_used(const crypto::NodePublicKey& key);
    CandidateState standing(NodeId id);
    void set_candidate_state(NodeId id, const CandidateState& standing);
    Pool pool(NodeId id);
    void set_pool(NodeId id, const Pool& pool);

    uint64_t listed_count();
    std::vector<NodeId> listed();
    void put_on_list(NodeId id);
    void take_off_list(NodeId id);

    Pool leaving(NodeId id, uint64_t epoch);
    void set_leaving(NodeId id, uint64_t epoch, const Pool& pool);
    uint64_t offences_in(NodeId id, uint64_t epoch);
    void count_offence(NodeId id, uint64_t epoch);
    /// Shares of the given era of the pool.
    U256 holding(NodeId id, const Address& holder, uint64_t era);
    void set_holding(NodeId id, const Address& holder, uint64_t era, const U256& shares);
    /// Ordered by epoch.
    std::vector<Withdrawal> withdrawals(NodeId id, const Address& holder);
    void set_withdrawals(NodeId id, const Address& holder, const std::vector<Withdrawal>& all);

    /// Without turns if the stored ones are of another epoch.
    ProposerStats duty(NodeId id, uint64_t epoch);
    void set_duty(NodeId id, const ProposerStats& duty);

    U256 issued();
    U256 slashed();
    void set_issued(const U256& amount);
    void set_slashed(const U256& amount);

  private:
    U256 read(const Hash32& key) { return storage_.read(key); }
    void write(const Hash32& key, const U256& value) { storage_.write(key, value); }

    Storage storage_;
};

/// The slots with the sums of what was issued, and of what was slashed and burnt.
Hash32 issued_slot();
Hash32 slashed_slot();

}  // namespace holdfast::ledger

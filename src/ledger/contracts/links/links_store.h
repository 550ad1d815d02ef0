// The storage of the links contract.
//
// Slots by area; of a hash, a key contains the first 29 bytes:
//   1 globals  field 0 family, 1 steward: both from genesis, 2 owed: see links_accounts.h,
//              3 count of links, 4 of open bundles, 6 time of the last `release`, 7 standstills
//   2 link     by ledger: field 0 {part, engine + 1, height followed}, 1 hash of its members,
//              2 instance, 3 is 1 once a proof has shown it under rules 8
//   3 list     index i < count: the i-th ledger
//   4 there    by SHA-256 of {ledger, asset}: how much of that is on the ledger
//   5 status   by bundle: a StatusRecord; nothing: it is unknown, or forgotten
//   6 consent  by SHA-256 of {bundle, account}: 1 if it agrees; later, for an account that gave
//              only its consent, the status
//   7 supply   by asset: of a token. At its home, that includes what is on other ledgers
//   8 balance  by SHA-256 of {asset, account}
//   9 open     index i < count: a bundle that is not forgotten, in no order
//   10 to 12: see homes.h; 13: links_work.h
//   14 second  256 to a slot: 1 if a bundle with that deadline was forgotten
//   15 total   by SHA-256 of {ledger, asset}: the fields are those of Total
//   16 descriptions, 17 allowances, 18 lists of assets: see issued_assets.h; 19: links_arrivals.h
//   20 window  by SHA-256 of {instance, paying ledger}: see links_corrections.cpp
#pragma once

#include <functional>

#include "chain/bundle.h"
#include "chain/members/member_history.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// Genesis can set these: see docs/develop/linked-ledgers.md.
Hash32 family_slot();
Hash32 steward_slot();

/// The slot of a token's balance.
Hash32 token_slot(const Hash32& asset, const Address& owner);

/// What this ledger has counted about one asset and one other ledger, from rules 8 on. Amounts wrap
/// around, so only differences have a meaning. See links_corrections.h.
enum class Total : uint8_t {
    sent = 0,
    received = 1,
    repayments = 2,  ///< calls of `repay`
    releases = 3,    ///< calls of `release`
};
Hash32 total_slot(const Hash32& ledger, const Hash32& asset, Total total);

/// The slot that all proofs between ledgers are about.
Hash32 status_slot(const Hash32& bundle);
struct StatusRecord {
    chain::BundleStatus status = chain::BundleStatus::unknown;
    /// At the coordinator: the participants that sent a statement, as bits by their position.
    uint64_t reporters = 0;
    /// The participants whose statement is still missing, in the same form. See links_sources.h.
    uint64_t awaited = 0;
    /// This ledger has done its part, but another one that should pay has not.
    bool is_partial = false;
    /// All is done here. Only the status stays, for ledgers that need it.
    bool is_kept = false;
    /// Money from other ledgers is reserved by rules 6: see links_accounts.h.
    bool is_late = false;
    /// The participants that count it, as bits by their position: those that held it under rules 8,
    /// unless they have committed without counting. Only a coordinator under rules 8 sets any, and
    /// participants copy them from its commit. See links_sources.h.
    uint64_t counting = 0;
    uint64_t place = 0;  ///< among the open bundles
    Height since;        ///< the block that has the log with the moves
    bool operator==(const StatusRecord&) const = default;

    /// The answer to contracts here: committed only once all ledgers have paid.
    [[nodiscard]] chain::BundleStatus visible_state() const;
};
StatusRecord decode_status(const U256& slot);
U256 encode_status(const StatusRecord& record);
/// A coordinator forgets a bundle only after all others have finished it. If it does not know one
/// this many seconds after the deadline, it has lost its newest blocks, and no proof of a decision
/// exists.
inline constexpr uint64_t loss_is_certain_after = 86'400;
Hash32 open_count_slot();
Hash32 open_slot(uint64_t place);

/// What an account has done about a bundle. Values above `given` are the bundle's status, which
/// stays until the account has claimed it.
enum class Consent : uint8_t {
    none = 0,
    given = 1,
    refused = static_cast<uint8_t>(chain::BundleStatus::refused),
    committed = static_cast<uint8_t>(chain::BundleStatus::committed),
    aborted = static_cast<uint8_t>(chain::BundleStatus::aborted),
};
Hash32 consent_slot(const Hash32& bundle, const Address& account);

/// How far another ledger is followed.
struct Link {
    chain::EngineKind engine = chain::EngineKind::raft;
    Height height;
    Hash32 members;
    Hash32 instance;
    uint64_t part = 0;  ///< see chain::Parameters
    bool operator==(const Link&) const = default;
};

/// The slot with the hash of another ledger's members, as far as they are followed: an anchor to
/// check what they signed.
Hash32 link_members_slot(const Hash32& ledger);
Hash32 link_instance_slot(const Hash32& ledger);

/// Together they give LinksStore::may_have_forgotten. Neighbouring deadlines share a slot.
Hash32 forgotten_slot(uint64_t deadline);
bool is_forgotten_in(const U256& slot, uint64_t deadline);

/// Null: the ledger was not admitted.
std::optional<Link> read_link(const ReadSlot& read, const Hash32& ledger);
std::vector<Hash32> read_linked_ledgers(const ReadSlot& read);

class LinksStore {
  public:
    LinksStore(Host& host, Meter& meter) : storage_(host, meter, links_address()) {}

    Storage& storage() { return storage_; }
    Host& host() { return storage_.host(); }
    /// Each read costs gas. The result is valid as long as the store.
    ReadSlot reader() {
        return [this](const Hash32& key) { return storage_.read(key); };
    }

    std::optional<Link> link(const Hash32& ledger) { return read_link(reader(), ledger); }
    void put_link(const Hash32& ledger, const Link& link);
    bool is_seen_counting(const Hash32& ledger);
    void put_seen_counting(const Hash32& ledger);

    StatusRecord status(const Hash32& bundle) {
        return decode_status(storage_.read(status_slot(bundle)));
    }
    /// Keeps the place and `since` of a known bundle.
    void put_status(const Hash32& bundle, const StatusRecord& next);
    /// `is_kept`: the status stays as a statement for other ledgers.
    void forget(const Hash32& bundle, uint64_t deadline, bool is_kept);
    /// False: no bundle with this deadline was forgotten, so one that is unknown here is new. Or it
    /// was in lost blocks, and the coordinator's decision must still be carried out.
    bool may_have_forgotten(uint64_t deadline);
    /// In seconds; 0: the operators have never released lost money.
    uint64_t released_at();
    void put_released_at(uint64_t time);
    /// From then on, late lost payments of `payer` need a release. 0: none has arrived yet.
    uint64_t window_end(const Hash32& instance, const Hash32& payer);
    void put_window_end(const Hash32& instance, const Hash32& payer, uint64_t time);

    Consent consent(const Hash32& bundle, const Address& account);
    void put_consent(const Hash32& bundle, const Address& account, Consent consent);

    U256 there(const Hash32& ledger, const Hash32& asset);
    void put_there(const Hash32& ledger, const Hash32& asset, const U256& amount);
    U256 supply(const Hash32& asset);
    void put_supply(const Hash32& asset, const U256& amount);
    U256 balance(const Hash32& asset, const Address& owner);
    void put_balance(const Hash32& asset, const Address& owner, const U256& amount);
    U256 total(const Hash32& ledger, const Hash32& asset, Total which);
    void add_total(const Hash32& ledger, const Hash32& asset, Total which, const U256& amount);
    U256 owed();
    void put_owed(const U256& amount);

  private:
    Storage storage_;
};

}  // namespace holdfast::ledger

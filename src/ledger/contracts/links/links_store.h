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
//   20 window  by SHA-256 of {instance, payer}: links_corrections.cpp; 21 to 23: release_lists.h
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

/// What one ledger knows about one bundle. It fills one slot. In each set of participants, bit i
/// stands for `Bundle::participants()[i]`, and the coordinator has no bit.
struct StatusRecord {
    chain::BundleStatus status = chain::BundleStatus::unknown;
    /// Only at the coordinator: the participants whose statement has arrived. While the bundle is
    /// `preparing`, these are the votes. The decision empties the set, and `acknowledge` fills it
    /// again. The coordinator forgets the bundle only when it is full.
    uint64_t reporters = 0;
    /// The sources whose final statement this ledger still needs, to credit their money or to
    /// report the result to a consenting account (links_sources.h). The end of the bundle here sets
    /// it, and each `acknowledge` clears one bit. The bundle cannot be forgotten until the set is
    /// empty.
    uint64_t awaited = 0;
    /// This ledger has committed, but an awaited source has proven that it did not pay. That
    /// happens only if a ledger has lied or lost blocks. Contracts here then see the bundle as
    /// aborted.
    bool is_partial = false;
    /// The bundle is forgotten, but another ledger can still need this one's statement. So the
    /// record stays permanently, with only `status`, `is_partial` and `total_keepers`.
    bool is_kept = false;
    /// Money from participants was not reserved when the bundle was held here, but only later, with
    /// their statements (links_accounts.h). It is false if the bundle was never held here, or under
    /// rules 5, which reserved everything at once. It is stored because the rules can change while
    /// a bundle is open, and the end must free exactly what was reserved.
    bool defers_reservation = false;
    /// The participants that add this bundle's moves to their totals (see Total). A move is counted
    /// only if both of its ledgers do that, or their totals would differ without any loss.
    ///
    /// A coordinator under rules 8 sets the bit of each participant that votes under rules 8,
    /// unless that one has committed without counting. Participants copy the set from its commit,
    /// and an abort empties it. The coordinator also waits for the commit of these participants
    /// before it credits their money, because only they keep that statement for it.
    uint64_t total_keepers = 0;
    /// The bundle's index in the list of open bundles, where relayers find their work. It changes
    /// when another bundle is forgotten.
    uint64_t place = 0;
    /// The block in which the bundle became known here. Its BundleBegun log has the moves.
    Height since;
    bool operator==(const StatusRecord&) const = default;

    /// The state that `fateOf` returns. It is `committed` only once all awaited sources have paid.
    [[nodiscard]] chain::BundleStatus visible_state() const;
};
StatusRecord decode_status(const U256& slot);
U256 encode_status(const StatusRecord& record);
/// A coordinator forgets a bundle only after all others have finished it. If it does not know one
/// this many seconds after the deadline, it has lost its newest blocks, and no proof of a decision
/// exists.
inline constexpr uint64_t loss_is_certain_after = 86'400;
/// These two hold the list of the bundles that are known here and not forgotten.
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
    /// The block after which `members` are in force. Only statements of later blocks are accepted.
    /// With proof of work, it is the newest block that counts.
    Height height;
    /// The hash of the members, or with proof of work the name of that block's checkpoint.
    Hash32 members;
    /// What the members' signatures name: the ledger's genesis, or its newest followed recovery. So
    /// signatures from before a restart are worthless once the link has followed it.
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
    /// Whether a statement of that ledger has shown it under rules 8.
    bool is_known_total_keeper(const Hash32& ledger);
    void put_known_total_keeper(const Hash32& ledger);

    StatusRecord status(const Hash32& bundle) {
        return decode_status(storage_.read(status_slot(bundle)));
    }
    /// Keeps the place and `since` of a known bundle.
    void put_status(const Hash32& bundle, const StatusRecord& next);
    /// Takes the bundle off the open list, and marks its deadline. If `is_kept`, its state stays as
    /// a statement for other ledgers.
    void forget(const Hash32& bundle, uint64_t deadline, bool is_kept);
    /// False: no bundle with this deadline was forgotten, so one that is unknown here is new. Or it
    /// was in lost blocks, and the coordinator's decision must still be carried out.
    bool may_have_forgotten(uint64_t deadline);
    /// The time of the last `release`, in seconds, or 0 if there was none.
    uint64_t released_at();
    void put_released_at(uint64_t time);
    /// From this time on, lost payments of the ledger `source` need a release if they are past
    /// their deadline. It is 0 until the first lost payment of that ledger arrives in this
    /// instance.
    uint64_t window_end(const Hash32& instance, const Hash32& source);
    void put_window_end(const Hash32& instance, const Hash32& source, uint64_t time);

    Consent consent(const Hash32& bundle, const Address& account);
    void put_consent(const Hash32& bundle, const Address& account, Consent consent);

    /// How much of the asset is on that ledger, and so can come back from it.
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

// The effect of a bundle on one ledger's accounts. A bundle is first held, and then settled or
// undone. All checks happen when money is held or reserved, so settling and undoing cannot fail.
//
// To hold outgoing money is to take it from its payer. To reserve incoming money is to book it as
// arrived, without crediting its receiver yet. Money is reserved only after its source has proven
// that it holds it: otherwise any account could reserve everything, and block all payments. So a
// participant reserves the coordinator's money at `prepare`, and another participant's money with
// that ledger's `committed`. The coordinator reserves at the last vote.
//
// A ledger's own money is the asset of its family: of the ledger that genesis names, or its own.
// All other assets are tokens. Any amount of an asset can come from the ledger that it began on,
// its origin. From elsewhere, only as much can come as went there. The parts of one ledger
// (homes.h) trust each other. So the origin of their money has one count for all of them, and the
// other parts count their money as coming from the origin.
//
// `owed` is the part of the contract's balance that has an owner: what is on other ledgers, held or
// reserved. The rest is the family's reserve from genesis: a later ledger of a family starts with
// all of its money there.
//
// An issued asset (issued_assets.h) is a token everywhere, also at its home. Its home is exactly
// one ledger, whatever family or parts that ledger has.
#pragma once

#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::ledger {

/// The reason for a revert if another ledger returns more of an asset than it was sent.
inline constexpr std::string_view returns_too_much = "more than went there";

/// A function that returns a reason may have done a part of its work, so the call must then revert.
/// The parameters `defers_reservation` and `total_keepers` are the fields of StatusRecord.
class LinkAccounts {
  public:
    LinkAccounts(LinksStore& store, const Rules& rules);

    /// Takes the money of the payers here, and reserves the incoming money that is proven so far.
    Reason hold(const chain::Bundle& bundle, bool defers_reservation);
    /// Checks that a participant could pay out the money of other participants now. That money is
    /// not reserved, but money that could never arrive must not be taken at its source.
    Reason check_participant_credits(const chain::Bundle& bundle);
    /// Reserves the money that comes to the coordinator. After a reason, nothing is reserved, so
    /// the call can continue and abort the bundle.
    Reason reserve_participant_credits(const chain::Bundle& bundle);
    /// Completes all moves, except for those with a source of their own (links_sources.h): those
    /// wait for `receive`.
    void settle(const chain::Bundle& bundle, uint64_t total_keepers);
    /// Refunds the payers here, and frees what `hold` has reserved.
    void undo(const chain::Bundle& bundle, bool defers_reservation);
    /// Pays out all that comes from `source`, after its own statement. `is_reserved`: it was
    /// reserved by the coordinator's decision, or by older rules when it was held.
    Reason receive(const chain::Bundle& bundle, const Hash32& source, bool is_reserved,
                   uint64_t total_keepers);
    /// Call it if money from `source` was reserved, and will not come.
    void free_reservations(const chain::Bundle& bundle, const Hash32& source);
    /// Returns to the payers what they sent to the ledger `destination`, which has proven that it
    /// never credits it.
    Reason take_back(const chain::Bundle& bundle, const Hash32& destination);
    /// Whether the move is settled later than the others.
    [[nodiscard]] bool has_own_source(const chain::Bundle& bundle, const chain::Move& move,
                                      uint64_t total_keepers) const;
    /// The participants whose statements this ledger needs after its own part: see `sources_of`.
    [[nodiscard]] uint64_t awaited_sources(const chain::Bundle& bundle, bool is_committed,
                                           uint64_t total_keepers) const;

    /// These repeat this ledger's half of a move, whose other half has happened: see
    /// links_corrections.h.
    Reason repeat_debit(const chain::Move& move);
    Reason repeat_credit(const chain::Move& move);

    /// From now on, this much of our money counts as being on that ledger.
    Reason allow(const Hash32& ledger, const U256& amount);
    /// The ledger becomes a part; call it before that is stored. Its money then counts as that of
    /// all parts.
    void join(const Hash32& ledger);
    Reason send(const Hash32& asset, const Address& from, const Address& to, const U256& amount);
    /// Call it only at the home of an asset that is described.
    Reason issue(const Hash32& asset, const Address& to, const U256& amount);
    /// What a bundle holds is in no balance, so the issuer cannot reach it.
    Reason redeem(const Hash32& asset, const Address& from, const U256& amount);

    /// The asset that this ledger's accounts hold as their balance.
    [[nodiscard]] const Hash32& money() const { return money_; }

  private:
    [[nodiscard]] std::optional<IssuedAsset> description(const Hash32& asset);
    /// The only ledger that can increase the supply.
    [[nodiscard]] Hash32 origin_of(const Hash32& asset);
    /// Whether the asset is neither described nor the money of a known ledger.
    [[nodiscard]] bool lacks_description(const Hash32& asset);
    Reason add_supply(const Hash32& asset, const U256& amount);
    Reason take_tokens(const Hash32& asset, const Address& from, const U256& amount);
    void give_tokens(const Hash32& asset, const Address& to, const U256& amount);
    void list_exchange(const Hash32& ledger, const chain::Move& move);
    Reason hold_debit(const chain::Move& move);
    Reason reserve_credit(const chain::Move& move);
    /// The moves to this ledger whose source is another ledger, and not the coordinator.
    [[nodiscard]] std::vector<chain::Move> participant_credits(const chain::Bundle& bundle) const;
    /// Adds a move between this ledger and another one to the totals.
    void add_to_totals(const chain::Move& move);
    void pay(const Hash32& asset, const Address& to, const U256& amount);
    /// Books money that leaves for that ledger, which also reverses `reserve_credit`. Money that
    /// returns to its origin stops existing here. Any other is counted there, so that it can
    /// return.
    void book_outgoing(const Hash32& ledger, const chain::Move& move);
    /// The name under which money to or from that ledger is counted.
    [[nodiscard]] Hash32 counterparty(const Hash32& other, const Hash32& asset);
    /// The part of the contract's balance that is not owed.
    [[nodiscard]] U256 family_reserve();
    [[nodiscard]] bool is_here(const Hash32& ledger) const { return ledger == here_; }

    LinksStore& store_;
    Hash32 here_;
    Hash32 money_;
    chain::RuleSet rules_;
};

}  // namespace holdfast::ledger

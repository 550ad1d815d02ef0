// The effect of a bundle on one ledger's accounts. First all is held, then settled or undone. What
// was held cannot fail later.
//
// Incoming money is reserved first. From rules 6 on, that happens only after the paying ledger has
// proven that it took the money: otherwise any account could reserve everything, and block all
// payments. So a participant reserves money from the coordinator when it holds its part, and the
// rest with the payer's own `committed`. The coordinator reserves when it decides.
//
// A ledger's own money is the asset of its family: of the ledger that genesis names, or its own.
// All others are tokens. Any amount of an asset can come from the ledger that it began on. From
// elsewhere, only as much can come as went there. The parts of one ledger (homes.h) trust each
// other: on the ledger that their money began on, they have one count together, and elsewhere the
// money counts as from there. `owed` is the part of the contract's money that has an owner: what is
// on other ledgers, and what is held. The rest is the reserve from genesis: a later ledger of a
// family starts with all of its money there.
//
// An issued asset (issued_assets.h) is a token everywhere, also at its home. That is exactly one
// ledger, whatever family or parts it has.
#pragma once

#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::ledger {

/// The reason for a revert if another ledger returns more of an asset than it was sent.
inline constexpr std::string_view returns_too_much = "more than went there";

class LinkAccounts {
  public:
    LinkAccounts(LinksStore& store, const Rules& rules);

    /// All or nothing: the caller must revert after an error. `is_late`: by rules 6, here and
    /// below.
    Reason hold(const chain::Bundle& bundle, bool is_late);
    /// For a participant, before it agrees: checks whether money from third ledgers could be paid
    /// out now. It is not reserved, but money that could never arrive must not be taken there.
    Reason check_third_party_credits(const chain::Bundle& bundle);
    /// For the coordinator, before it settles. If the incoming money cannot be paid out in full,
    /// nothing is reserved.
    Reason reserve(const chain::Bundle& bundle);
    /// Completes all moves, except for those with a source of their own (links_sources.h): those
    /// stay reserved. `counting`, here and below: see StatusRecord.
    void settle(const chain::Bundle& bundle, uint64_t counting);
    void undo(const chain::Bundle& bundle, bool is_late);
    /// Pays out all that comes from `source`, after its own statement. `is_reserved`: it was
    /// reserved by the coordinator's decision, or by older rules when it was held.
    Reason receive(const chain::Bundle& bundle, const Hash32& source, bool is_reserved,
                   uint64_t counting);
    /// For money that was reserved and does not come.
    void release(const chain::Bundle& bundle, const Hash32& source);
    /// Returns to the payers what they sent to `receiver`, which has proven that it never credits
    /// it.
    Reason take_back(const chain::Bundle& bundle, const Hash32& receiver);
    /// Whether the move is settled later than the others.
    [[nodiscard]] bool has_own_source(const chain::Bundle& bundle, const chain::Move& move,
                                      uint64_t counting) const;

    /// This ledger's half of a move, whose other half has happened: see links_corrections.h.
    Reason repeat_debit(const chain::Move& move);
    Reason repeat_credit(const chain::Move& move);

    /// From now on, this much of our money counts as being on that ledger.
    Reason allow(const Hash32& ledger, const U256& amount);
    /// The ledger becomes a part; call it before that is stored. Its money then counts as that of
    /// all parts.
    void join(const Hash32& ledger);
    Reason send(const Hash32& asset, const Address& from, const Address& to, const U256& amount);
    /// At the home of a described asset.
    Reason issue(const Hash32& asset, const Address& to, const U256& amount);
    /// What a bundle holds is in no balance, so the issuer cannot reach it.
    Reason redeem(const Hash32& asset, const Address& from, const U256& amount);

    /// The asset that this ledger's accounts hold as their balance.
    [[nodiscard]] const Hash32& money() const { return money_; }

  private:
    [[nodiscard]] std::optional<IssuedAsset> description(const Hash32& asset);
    /// The only ledger that can increase the supply.
    [[nodiscard]] Hash32 origin_of(const Hash32& asset);
    [[nodiscard]] bool lacks_description(const Hash32& asset);
    Reason add_supply(const Hash32& asset, const U256& amount);
    Reason take_tokens(const Hash32& asset, const Address& from, const U256& amount);
    void give_tokens(const Hash32& asset, const Address& to, const U256& amount);
    void list_exchange(const Hash32& ledger, const chain::Move& move);
    Reason hold_debit(const chain::Move& move);
    Reason reserve_credit(const chain::Move& move);
    /// The moves that others than the coordinator pay here.
    [[nodiscard]] std::vector<chain::Move> third_party_credits(const chain::Bundle& bundle) const;
    /// Adds a move between this ledger and another one to the totals.
    void count(const chain::Move& move);
    void pay(const Hash32& asset, const Address& to, const U256& amount);
    void leave_with(const Hash32& ledger, const chain::Move& move);
    /// The name under which money to or from that ledger is counted.
    [[nodiscard]] Hash32 counting_name(const Hash32& other, const Hash32& asset);
    [[nodiscard]] U256 reserve();
    [[nodiscard]] bool is_here(const Hash32& ledger) const { return ledger == here_; }

    LinksStore& store_;
    Hash32 here_;
    Hash32 money_;
    chain::RuleSet rules_;
};

}  // namespace holdfast::ledger

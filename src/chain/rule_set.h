// A numbered set of rules defines the results of execution. A ledger starts with the set that its
// genesis names, and changes to a newer one when its members vote for it
// (ledger/rules/rules_vote.h). So blocks of any age are verified by the rules of their time.
#pragma once

#include <compare>
#include <cstdint>

namespace holdfast::chain {

/// Each set is the one before it, with the changes that these functions describe.
struct RuleSet {
    uint64_t number = 1;
    auto operator<=>(const RuleSet&) const = default;

    /// A header's extra data is the hash of what it commits to, in the 32 bytes that Ethereum's
    /// clients accept. Before, it was the data itself.
    [[nodiscard]] constexpr bool hashes_extra() const { return number >= 2; }
    /// If genesis sets the base fee and its minimum to zero, the fee stays zero. Before, one full
    /// block ended that.
    [[nodiscard]] constexpr bool keeps_free() const { return number >= 2; }
    /// Contracts run, and may call native ones. Before, transactions to or with one were left out.
    [[nodiscard]] constexpr bool runs_contracts() const { return number >= 3; }
    /// The validators contract accepts a quorum's report that a member is silent, or back, and a
    /// new endpoint from its operator. Before, it had no such functions.
    [[nodiscard]] constexpr bool accepts_member_reports() const { return number >= 4; }
    /// Ledgers can be linked, and bundles of payments happen on all of several ledgers or on none.
    [[nodiscard]] constexpr bool links_ledgers() const { return number >= 5; }

    // Rules 6 repair what rules 5 get wrong, and add nothing else.

    /// A vote for newer rules is a call that succeeds; before, it counted although it reverted,
    /// since the links contract has the address that votes are sent to.
    [[nodiscard]] constexpr bool accepts_votes() const { return number >= 6; }
    /// A ledger credits money only after the ledger that it comes from has reported its own commit;
    /// before, the coordinator of a bundle vouched for all participants. Nothing is reserved for
    /// money that is not proven.
    [[nodiscard]] constexpr bool verifies_each_source() const { return number >= 6; }
    /// An account that moves between the parts of a ledger skips nonces, so a payment that was
    /// refused because of the move never becomes valid.
    [[nodiscard]] constexpr bool skips_nonces_on_moves() const { return number >= 6; }
    /// Money that was sent to an address before its contract existed can be moved to the part that
    /// has the contract.
    [[nodiscard]] constexpr bool moves_money_to_code() const { return number >= 6; }
    /// A candidate by stake gets a seat only after its node has signed a recent block.
    [[nodiscard]] constexpr bool seats_only_arrived() const { return number >= 6; }
    /// A validator is jailed for absence only if it was silent for a minimum time as well, and not
    /// if many were silent: then the network was slow.
    [[nodiscard]] constexpr bool absence_takes_time() const { return number >= 6; }
    /// The fee is paid before destroyed accounts are removed, so it can be destroyed with them.
    [[nodiscard]] constexpr bool pays_fee_before_removal() const { return number >= 6; }
    /// The links contract follows the members of another ledger across its restart from a backup;
    /// before, it refused that.
    [[nodiscard]] constexpr bool follows_restarts() const { return number >= 6; }
    /// The links contract follows ledgers with auditors (Member::weight); before, their members
    /// were malformed.
    [[nodiscard]] constexpr bool follows_auditors() const { return number >= 6; }
    /// A call of the links contract pays for the size of its input, and for the list of members.
    [[nodiscard]] constexpr bool charges_links_by_size() const { return number >= 6; }
    /// A pool of stakes that has lost everything starts again. Before, it kept its shares, and they
    /// had no price.
    [[nodiscard]] constexpr bool restarts_empty_pools() const { return number >= 6; }

    /// The members can change parameters of genesis by a vote.
    [[nodiscard]] constexpr bool changes_parameters() const { return number >= 7; }

    /// The coordinator of a bundle credits money only after the paying ledger has proven its
    /// commit, as all other ledgers do. Before, a proof that the money was held was enough.
    [[nodiscard]] constexpr bool credits_only_commits() const { return number >= 8; }
    /// The links contract counts what it sends and receives. After a restart from a backup, two
    /// ledgers compare their counts, and a difference becomes a debt.
    [[nodiscard]] constexpr bool counts_link_totals() const { return number >= 8; }
    /// A bundle cannot name one ledger in two ways. Before, that ledger's proofs also counted for
    /// the second name, whose payments it never took.
    [[nodiscard]] constexpr bool refuses_ledger_aliases() const { return number >= 8; }
    /// An account with storage gets a nonce when its money is moved home. Before, it was deleted
    /// without its storage, and later results depended on what a node had cached.
    [[nodiscard]] constexpr bool keeps_storage_owners() const { return number >= 8; }
    /// A link follows several changes of members in one call.
    [[nodiscard]] constexpr bool follows_in_batches() const { return number >= 8; }
    /// A link that catches up with mined blocks needs the work of 1,000 to make one final.
    [[nodiscard]] constexpr bool has_fixed_milestones() const { return number >= 8; }
    /// A link follows a recovery that its known operators approve, also if they are uncertified.
    [[nodiscard]] constexpr bool follows_kept_members() const { return number >= 8; }
    /// An account can take back its consent to a bundle that was never held.
    [[nodiscard]] constexpr bool ends_consents() const { return number >= 8; }
    /// Only `begin` implies its caller's consent. Before, `prepare` and `finish` did too, so a
    /// stranger's bundle could take the money of its relayer.
    [[nodiscard]] constexpr bool protects_relayers() const { return number >= 8; }
    /// Gas, fees, sizes and time-outs have limits that follow from their effect. Before, the limits
    /// only prevented overflow.
    [[nodiscard]] constexpr bool limits_by_effect() const { return number >= 8; }
    /// Calls of all native contracts pay for the list of members, and for the code that they read.
    [[nodiscard]] constexpr bool charges_long_reads() const { return number >= 8; }
    /// A stake is cut for a limited number of offences, however many are proven.
    [[nodiscard]] constexpr bool limits_stake_cuts() const { return number >= 8; }
    /// A voting key that a candidate without a seat has replaced ends with the epoch. Before, it
    /// counted until the next seat.
    [[nodiscard]] constexpr bool retires_replaced_keys() const { return number >= 8; }
    /// Each of several recoveries after one block takes effect. Before, only the last did, and lost
    /// members got seats with their stakes.
    [[nodiscard]] constexpr bool applies_each_recovery() const { return number >= 8; }
    /// Standbys must arrive again after a recovery. Before, lost ones got seats.
    [[nodiscard]] constexpr bool expects_standbys_again() const { return number >= 8; }
    /// A private ledger refuses a change of members that those who stay cannot certify.
    [[nodiscard]] constexpr bool guards_private_members() const { return number >= 8; }
    /// A member of a private ledger cannot change its keys so often that no other post counts.
    [[nodiscard]] constexpr bool limits_key_changes() const { return number >= 8; }
    /// The posts of a private ledger name the shared ledger's newest recovery, so those from before
    /// it no longer count. The group key is replaced after each recovery.
    [[nodiscard]] constexpr bool binds_posts_to_restarts() const { return number >= 8; }
    /// On a ledger founded under these rules, only cards that a member's operator has sent count.
    [[nodiscard]] constexpr bool needs_approved_cards() const { return number >= 8; }
    /// The headers of a private ledger show nothing about its logs.
    [[nodiscard]] constexpr bool hides_private_logs() const { return number >= 8; }
    /// Operators decide by proposals with deadlines by the clock, and can admit observers.
    [[nodiscard]] constexpr bool has_proposals() const { return number >= 8; }
    /// Contracts can issue assets, which cross links as money does.
    [[nodiscard]] constexpr bool has_issued_assets() const { return number >= 8; }
    /// On a private ledger founded under these rules, members have sealing keys for it alone.
    [[nodiscard]] constexpr bool has_own_sealing_keys() const { return number >= 8; }

    /// For each sender and name, at most one transaction succeeds. Before, a name was only data.
    [[nodiscard]] constexpr bool has_named_transactions() const { return number >= 9; }
    /// One approval pays a list of the payments that a restart has lost, each of them at most once.
    [[nodiscard]] constexpr bool has_release_lists() const { return number >= 9; }
    /// The account of a member's operator can be replaced: by both keys together, or by a proposal.
    [[nodiscard]] constexpr bool replaces_operators() const { return number >= 9; }
    /// A member can have a name that people recognise.
    [[nodiscard]] constexpr bool has_member_names() const { return number >= 9; }
    /// A ledger can continue another network: its block numbers, its older EVM and its unit of
    /// time.
    [[nodiscard]] constexpr bool continues_networks() const { return number >= 9; }
};

/// From this set on, accounts can have roles and quotas.
inline constexpr RuleSet first_rules_with_rights{5};
/// The newest set that this program knows.
inline constexpr RuleSet newest_rules{9};
/// The set that new ledgers start with. Once it is released, it never changes. A ledger under newer
/// rules is an experiment, and a later program may not open it.
inline constexpr RuleSet final_rules{9};

}  // namespace holdfast::chain

// The links contract as a class, for the files that share its functions. One object serves one
// call. A function that returns a reason may have changed the state: the call then reverts.
#pragma once

#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_accounts.h"
#include "ledger/contracts/links/links_calls.h"
#include "ledger/contracts/links/links_follow.h"
#include "ledger/contracts/links/release_lists.h"

namespace holdfast::ledger {

namespace links {
inline constexpr std::string_view malformed = "malformed arguments";
inline constexpr std::string_view own_money = "send this ledger's own money as always";
inline constexpr std::string_view native_payer = "a native contract cannot pay";
inline constexpr std::string_view not_here = "another ledger's part";
inline constexpr std::string_view not_decided = "it is not decided";
/// No transaction is larger.
inline constexpr size_t argument_bytes_max = chain::transaction_bytes_max;

/// Whether the state is final: refused, committed or aborted.
inline bool is_over(chain::BundleStatus status) {
    using enum chain::BundleStatus;
    return status == refused || status == committed || status == aborted;
}
}  // namespace links

class Links {
  public:
    Links(Host& host, Meter& meter, const NativeCall& call, const Rules& rules);
    static std::span<const Method<Links>> methods();
    Bytes output;

  private:
    Reason on_admit(abi::Decoder& in);
    Reason on_follow(abi::Decoder& in);
    Reason on_follow_all(abi::Decoder& in);
    Reason on_agree(abi::Decoder& in);
    Reason on_refuse(abi::Decoder& in);
    Reason on_retract(abi::Decoder& in);
    Reason on_claim(abi::Decoder& in);
    Reason on_send(abi::Decoder& in);
    Reason on_status_of(abi::Decoder& in);
    Reason on_balance_of(abi::Decoder& in);
    Reason on_supply_of(abi::Decoder& in);
    Reason on_money_with(abi::Decoder& in);
    Reason on_link_of(abi::Decoder& in);
    Reason on_spread(abi::Decoder& in);
    Reason on_home_of(abi::Decoder& in);
    Reason on_adopt(abi::Decoder& in);
    Reason on_repay(abi::Decoder& in);
    Reason on_release(abi::Decoder& in);
    Reason on_release_list(abi::Decoder& in);
    Reason on_reopen(abi::Decoder& in);
    Reason on_arrival_of(abi::Decoder& in);
    Reason on_issue(abi::Decoder& in);
    Reason on_redeem(abi::Decoder& in);
    Reason on_describe(abi::Decoder& in);
    Reason on_approve(abi::Decoder& in);
    Reason on_send_from(abi::Decoder& in);
    Reason on_allowance(abi::Decoder& in);
    Reason on_description_of(abi::Decoder& in);
    Reason on_this_ledger(abi::Decoder& in);
    Reason on_assets_of(abi::Decoder& in);
    Reason on_assets_with(abi::Decoder& in);
    Reason on_install(abi::Decoder& in);

    /// Runs a function that only the rules with this feature have.
    template <bool (chain::RuleSet::*Feature)() const, Reason (Links::*Function)(abi::Decoder&)>
    Reason since(abi::Decoder& in) {
        return (rules_.set.*Feature)() ? (this->*Function)(in) : unknown_function;
    }
    /// Lets the call succeed with this word as its output.
    Reason succeed_with(const U256& word) {
        output = abi::Encoder().word(word).take();
        return std::nullopt;
    }
    Reason describe(const IssuedAsset& asset, const Hash32& name);
    Reason list_assets(abi::Decoder& in, const AssetList& list);
    Reason send(const Hash32& asset, const Address& from, const Address& to, const U256& amount);

    /// The arguments of a step. Each value is their number.
    enum class StepArguments : uint8_t { bundle = 1, bundle_proof, participant_bundle_proof };
    /// A call about one bundle: its arguments, and what this ledger knows about the bundle.
    struct BundleStep {
        chain::Bundle bundle;
        Hash32 name;
        /// The record on this ledger. A step changes it here first, and `put_record` stores it.
        StatusRecord record;
        Hash32 participant;  ///< for `vote` and `acknowledge`: the ledger that the proof is from
        ByteView proof;
    };
    template <StepArguments Arguments, Reason (Links::*Step)(BundleStep&)>
    Reason on_step(abi::Decoder& in) {
        BundleStep step;
        const Reason why = read_step(in, Arguments, step);
        return why ? why : (this->*Step)(step);
    }
    Reason read_step(abi::Decoder& in, StepArguments arguments, BundleStep& step);
    /// Decodes the bundle and reads its record. It refuses a bundle that is not for this ledger.
    Reason look_up(ByteView bundle, BundleStep& step);

    Reason begin(BundleStep& step);
    Reason prepare(BundleStep& step);
    Reason vote(BundleStep& step);
    Reason cancel(BundleStep& step);
    Reason finish(BundleStep& step);
    Reason acknowledge(BundleStep& step);
    Reason forget(BundleStep& step);
    Reason refuse(ByteView bundle);
    Reason retract(const Hash32& bundle);

    /// Checks the consent of the payers here, takes their money, and reserves what can be reserved.
    Reason hold(BundleStep& step);
    /// For a commit that finds the bundle unknown. The coordinator could commit only because this
    /// ledger had held the bundle, so those blocks are lost. After the deadline, no more money is
    /// taken, even if its owner had agreed.
    Reason hold_again(BundleStep& step);
    /// Ends the bundle here, except for money that comes with another ledger's own statement.
    void decide(BundleStep& step, chain::BundleStatus status);
    /// Stores the record, and logs a change of its state. `defers_reservation` and `total_keepers`
    /// are taken from `step`, because they outlast the changes of state.
    void put_record(BundleStep& step, StatusRecord next);
    /// The state has only a bundle's name, so relayers find its moves in this log.
    void log_moves(const BundleStep& step);

    Reason read_statement(const BundleStep& step, const Hash32& ledger, ForeignStatus& peer);
    /// Reads the participant's statement, and refuses it if that ledger's state can still change.
    Reason read_final_statement(const BundleStep& step, ForeignStatus& peer);
    /// Whether the participant's statement can still move money here. This is true at most once.
    [[nodiscard]] bool is_unsettled_with_participant(const BundleStep& step) const;
    /// The participant's money arrives with this statement, or never will.
    Reason settle_with_participant(const BundleStep& step, const ForeignStatus& peer);
    /// Stops waiting for the participant.
    void record_statement(BundleStep& step, const ForeignStatus& peer);
    /// Whether another ledger can need this ledger's statement after the bundle is forgotten.
    [[nodiscard]] bool must_keep_statement(const BundleStep& step) const;
    /// Whether this ledger has a link to each ledger whose statement it will need.
    [[nodiscard]] bool knows_sources(const chain::Bundle& bundle);
    /// The coordinator's StatusRecord::total_keepers, without the ledgers that this one has never
    /// seen under rules 8. A dishonest coordinator could name a destination with older rules. Only
    /// this ledger would then count the payment, and the money would seem to be missing.
    [[nodiscard]] uint64_t confirmed_keepers(const chain::Bundle& bundle, uint64_t total_keepers);
    /// Whether the coordinator's decision proves where the account belongs now. About an account
    /// that leaves another ledger, only a part is believed, because parts trust each other.
    [[nodiscard]] bool proves_new_home(const chain::Bundle& bundle, const chain::Move& move);

    bool has_consent(const BundleStep& step, const Address& payer);
    /// Ends the consent of the payers here. For those that wait for the result, the consent becomes
    /// `status`, which stays until they claim it.
    void notify_consenting(const BundleStep& step, chain::BundleStatus status);
    [[nodiscard]] bool takes_from_caller(const chain::Bundle& bundle) const;
    /// Native contracts rely on their balance. They never call, except in a simulation.
    [[nodiscard]] bool can_pay(const Address& account) const {
        return find_native(account, rules_) == nullptr;
    }

    /// For a bundle that is unknown here after its deadline: whether it was perhaps forgotten, or
    /// corrected by the operators. If not, it has had no effect here, and may still arrive.
    [[nodiscard]] bool may_be_over(const chain::Bundle& bundle);
    /// Whether only `release` may pay what this overdue bundle brings.
    [[nodiscard]] bool is_left_to_operators(const chain::Bundle& bundle);
    /// Call it when a lost payment arrives again. It uses up the number of the next release,
    /// because the operators may be about to pay out the same money.
    void void_releases(const chain::Bundle& bundle);
    /// Why the operators have not approved the text; null if they have.
    Reason refuse_correction(ByteView approvals, std::string_view text);
    /// A release and a repayment in one, so only totals change. A home that has lost an asset's
    /// issuer together with a round trip can do neither of them alone.
    void offset_debt(const Hash32& ledger, const Hash32& asset, const U256& amount);

    // What other functions must note for lists (release_lists.h). Before rules 9, they do nothing.

    /// Whether a list or a late arrival has paid any move of the bundle.
    [[nodiscard]] bool is_corrected(const chain::Bundle& bundle);
    void mark_as_corrected(const chain::Bundle& bundle);
    void count_repayment(const Hash32& ledger, const Hash32& asset, const Address& account,
                         const U256& amount);
    /// Voids each list for that ledger, except for the one that continues with `next_page`.
    void advance_lists(const Hash32& ledger, const Hash32& next_page);

    /// Pays or skips the entry, and logs which.
    Reason release_entry(const Hash32& ledger, const ListEntry& entry);
    std::optional<SkipReason> reason_to_skip(const BundleStep& step, const ListEntry& entry);
    /// Books all effects of a paid entry, except for `credit`: what its receiver has got.
    void record_entry(const BundleStep& step, const ListEntry& entry, const chain::Move& credit);

    /// Whether the bundle's salt is an idempotency key: see links_arrivals.h.
    [[nodiscard]] bool has_key(const chain::Bundle& bundle) const;
    /// The bundle with the same key that is held or committed here, or zero.
    Hash32 key_owner(const chain::Bundle& bundle);
    /// Call it at a participant when the bundle gets a new state. A failed bundle frees its key.
    void record_arrival(const BundleStep& step, chain::BundleStatus status);

    Reason acknowledge_under_rules_5(BundleStep& step);
    [[nodiscard]] bool keeps_statement_before_rules_8(const BundleStep& step) const;

    [[nodiscard]] bool is_coordinator(const BundleStep& step) const {
        return step.bundle.coordinator() == here_;
    }
    [[nodiscard]] bool is_past_deadline(const BundleStep& step) {
        return now() >= step.bundle.deadline;
    }
    [[nodiscard]] uint64_t now() { return store_.host().block().timestamp; }

    LinksStore store_;
    LinkAccounts accounts_;
    const Rules& rules_;
    Address caller_;
    Hash32 here_;
};

}  // namespace holdfast::ledger

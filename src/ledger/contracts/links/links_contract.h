// The links contract as a class, for the files that share its functions. Each step of a bundle does
// its part or finds it done. A step that comes too early, or with other data, reverts.
#pragma once

#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_accounts.h"
#include "ledger/contracts/links/links_calls.h"
#include "ledger/contracts/links/links_follow.h"

namespace holdfast::ledger {

namespace links {
inline constexpr std::string_view malformed = "malformed arguments";
inline constexpr std::string_view own_money = "send this ledger's own money as always";
inline constexpr std::string_view native_payer = "a native contract cannot pay";
/// No transaction is larger.
inline constexpr size_t argument_bytes_max = chain::transaction_bytes_max;
}  // namespace links

class Links {
  public:
    Links(Host& host, Meter& meter, const NativeCall& call, const Rules& rules)
        : store_(host, meter),
          accounts_(store_, rules),
          rules_(rules),
          caller_(call.caller),
          here_(rules.ledger) {
        if (rules.set.charges_links_by_size())
            meter.charge(call.data.size() / abi::word_bytes * contract_gas::input_word);
    }

    static std::span<const Method<Links>> methods() {
        static constexpr Method<Links> all[] = {
            {admit_signature, false, &Links::on_admit},
            {follow_signature, false, &Links::on_follow},
            {follow_all_signature, false, &Links::on_follow_all},
            {agree_signature, false, &Links::on_agree},
            {refuse_signature, false, &Links::on_refuse},
            {retract_signature, false, &Links::on_retract},
            {claim_signature, false, &Links::on_claim},
            {begin_signature, false, &Links::on_begin},
            {prepare_signature, false, &Links::on_prepare},
            {vote_signature, false, &Links::on_vote},
            {cancel_signature, false, &Links::on_cancel},
            {finish_signature, false, &Links::on_finish},
            {acknowledge_signature, false, &Links::on_acknowledge},
            {forget_signature, false, &Links::on_forget},
            {send_signature, false, &Links::on_send},
            {status_of_signature, false, &Links::on_status_of},
            {balance_of_signature, false, &Links::on_balance_of},
            {supply_of_signature, false, &Links::on_supply_of},
            {money_with_signature, false, &Links::on_money_with},
            {link_of_signature, false, &Links::on_link_of},
            {spread_signature, false, &Links::on_spread},
            {home_of_signature, false, &Links::on_home_of},
            {adopt_signature, false, &Links::on_adopt},
            {repay_signature, false, &Links::on_repay},
            {release_signature, false, &Links::on_release},
            {reopen_signature, false, &Links::on_reopen},
            {arrival_of_signature, false, &Links::on_arrival_of},
            {issue_signature, false, &Links::with_assets<&Links::on_issue>},
            {redeem_signature, false, &Links::with_assets<&Links::on_redeem>},
            {describe_signature, false, &Links::with_assets<&Links::on_describe>},
            {approve_asset_signature, false, &Links::with_assets<&Links::on_approve>},
            {send_from_signature, false, &Links::with_assets<&Links::on_send_from>},
            {allowance_signature, false, &Links::with_assets<&Links::on_allowance>},
            {description_of_signature, false, &Links::with_assets<&Links::on_description_of>},
            {this_ledger_signature, false, &Links::with_assets<&Links::on_this_ledger>},
            {assets_of_signature, false, &Links::with_assets<&Links::on_assets_of>},
            {assets_with_signature, false, &Links::with_assets<&Links::on_assets_with>},
            {install_signature, false, &Links::with_assets<&Links::on_install>},
        };
        return all;
    }
    Bytes output;

  private:
    Reason on_admit(abi::Decoder& in);
    Reason on_follow(abi::Decoder& in);
    Reason on_follow_all(abi::Decoder& in);
    Reason on_agree(abi::Decoder& in);
    Reason on_refuse(abi::Decoder& in);
    Reason on_retract(abi::Decoder& in);
    Reason on_claim(abi::Decoder& in);
    Reason on_begin(abi::Decoder& in);
    Reason on_prepare(abi::Decoder& in);
    Reason on_vote(abi::Decoder& in);
    Reason on_cancel(abi::Decoder& in);
    Reason on_finish(abi::Decoder& in);
    Reason on_acknowledge(abi::Decoder& in);
    Reason on_forget(abi::Decoder& in);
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

    /// Older rules do not have the function.
    template <Reason (Links::*Function)(abi::Decoder&)>
    Reason with_assets(abi::Decoder& in) {
        return rules_.set.has_issued_assets() ? (this->*Function)(in) : unknown_function;
    }
    Reason describe(const IssuedAsset& asset, const Hash32& name);
    Reason list_assets(abi::Decoder& in, const AssetList& list);
    Reason send(const Hash32& asset, const Address& from, const Address& to, const U256& amount);

    /// The bundle of a call, and its state on this ledger.
    struct BundleContext {
        chain::Bundle bundle;
        Hash32 name;
        StatusRecord record;
    };
    Reason look_up(ByteView bundle, BundleContext& found);
    Reason read_case(abi::Decoder& in, BundleContext& found);
    /// The same with a proof from another ledger after the bundle. If `participant` is set, that
    /// ledger's name is before the bundle.
    Reason read_case(abi::Decoder& in, BundleContext& found, ByteView& proof,
                     Hash32* participant = nullptr);
    [[nodiscard]] bool is_coordinator(const BundleContext& it) const {
        return it.bundle.coordinator() == here_;
    }
    [[nodiscard]] bool takes_from_caller(const chain::Bundle& bundle) const;
    Reason refuse(ByteView bundle);
    Reason retract(const Hash32& bundle);
    /// The bits of the coordinator's StatusRecord::counting that this ledger can confirm.
    [[nodiscard]] uint64_t believed(const chain::Bundle& bundle, uint64_t counting);
    /// For an unknown bundle after its deadline. False: it has had no effect here, and may arrive.
    [[nodiscard]] bool may_be_over(const chain::Bundle& bundle);
    /// Only `release` may pay what this late bundle brings.
    [[nodiscard]] bool is_left_to_operators(const chain::Bundle& bundle);
    /// A lost payment arrives again. The operators may just be about to pay it out themselves.
    void void_releases(const chain::Bundle& bundle);
    bool has_consent(const BundleContext& it, const Address& payer);
    /// Native contracts rely on their balance. They never call, except in a simulation.
    [[nodiscard]] bool can_pay(const Address& account) const {
        return find_native(account, rules_) == nullptr;
    }
    Reason hold(BundleContext& it);
    /// Ends the bundle here, except for money that comes with another ledger's own statement.
    void decide(BundleContext& it, chain::BundleStatus status);
    /// Records what a participant has done. Its money arrives with this statement, or never will.
    Reason record_statement(BundleContext& it, const Hash32& participant, uint64_t bit,
                            const ForeignStatus& peer);
    Reason receive_money(const BundleContext& it, const Hash32& participant,
                         const ForeignStatus& peer);
    /// Whether the coordinator's decision proves where the account belongs now.
    [[nodiscard]] bool proves_new_home(const chain::Bundle& bundle, const chain::Move& move);
    void notify_consenting(const BundleContext& it, chain::BundleStatus status);
    void put(BundleContext& it, StatusRecord next);
    void log_moves(const BundleContext& it);
    /// Whether this ledger knows all ledgers whose statements it will need.
    [[nodiscard]] bool knows_sources(const chain::Bundle& bundle);
    [[nodiscard]] uint64_t now() { return store_.host().block().timestamp; }

    LinksStore store_;
    LinkAccounts accounts_;
    const Rules& rules_;
    Address caller_;
    Hash32 here_;
};

}  // namespace holdfast::ledger

// The table of the links contract's functions, and those without a file of their own: admitting and
// following ledgers, the operators' votes, payments with tokens on one ledger, and the views.
#include "ledger/contracts/links/links_contract.h"

#include "ledger/contracts/links/links_homes.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view admitted_event = "LedgerAdmitted(bytes32,uint64,uint256)";
constexpr std::string_view sent_event = "Sent(bytes32,address,address,uint256)";

}  // namespace

using links::argument_bytes_max;
using links::malformed;

RunResult call_links(Host& host, const NativeCall& call, const Rules& rules) {
    return run_contract<Links>(host, links_address(), call, rules);
}

Links::Links(Host& host, Meter& meter, const NativeCall& call, const Rules& rules)
    : store_(host, meter),
      accounts_(store_, rules),
      rules_(rules),
      caller_(call.caller),
      here_(rules.ledger) {
    if (rules.set.charges_links_by_size())
        meter.charge(call.data.size() / abi::word_bytes * contract_gas::input_word);
}

std::span<const Method<Links>> Links::methods() {
    using enum StepArguments;
    constexpr auto assets = &chain::RuleSet::has_issued_assets;
    constexpr auto totals = &chain::RuleSet::counts_link_totals;
    static constexpr Method<Links> all[] = {
        {admit_signature, false, &Links::on_admit},
        {follow_signature, false, &Links::on_follow},
        {follow_all_signature, false,
         &Links::since<&chain::RuleSet::follows_in_batches, &Links::on_follow_all>},
        {agree_signature, false, &Links::on_agree},
        {refuse_signature, false, &Links::on_refuse},
        {retract_signature, false,
         &Links::since<&chain::RuleSet::ends_consents, &Links::on_retract>},
        {claim_signature, false, &Links::on_claim},
        {begin_signature, false, &Links::on_step<bundle, &Links::begin>},
        {prepare_signature, false, &Links::on_step<bundle_proof, &Links::prepare>},
        {vote_signature, false, &Links::on_step<participant_bundle_proof, &Links::vote>},
        {cancel_signature, false, &Links::on_step<bundle, &Links::cancel>},
        {finish_signature, false, &Links::on_step<bundle_proof, &Links::finish>},
        {acknowledge_signature, false,
         &Links::on_step<participant_bundle_proof, &Links::acknowledge>},
        {forget_signature, false, &Links::on_step<bundle, &Links::forget>},
        {send_signature, false, &Links::on_send},
        {status_of_signature, false, &Links::on_status_of},
        {balance_of_signature, false, &Links::on_balance_of},
        {supply_of_signature, false, &Links::on_supply_of},
        {money_with_signature, false, &Links::on_money_with},
        {link_of_signature, false, &Links::on_link_of},
        {spread_signature, false, &Links::on_spread},
        {home_of_signature, false, &Links::on_home_of},
        {adopt_signature, false, &Links::since<&chain::RuleSet::accepts_votes, &Links::on_adopt>},
        {repay_signature, false, &Links::since<totals, &Links::on_repay>},
        {release_signature, false, &Links::since<totals, &Links::on_release>},
        {release_list_signature, false,
         &Links::since<&chain::RuleSet::has_release_lists, &Links::on_release_list>},
        {reopen_signature, false, &Links::since<totals, &Links::on_reopen>},
        {arrival_of_signature, false, &Links::since<totals, &Links::on_arrival_of>},
        {issue_signature, false, &Links::since<assets, &Links::on_issue>},
        {redeem_signature, false, &Links::since<assets, &Links::on_redeem>},
        {describe_signature, false, &Links::since<assets, &Links::on_describe>},
        {approve_asset_signature, false, &Links::since<assets, &Links::on_approve>},
        {send_from_signature, false, &Links::since<assets, &Links::on_send_from>},
        {allowance_signature, false, &Links::since<assets, &Links::on_allowance>},
        {description_of_signature, false, &Links::since<assets, &Links::on_description_of>},
        {this_ledger_signature, false, &Links::since<assets, &Links::on_this_ledger>},
        {assets_of_signature, false, &Links::since<assets, &Links::on_assets_of>},
        {assets_with_signature, false, &Links::since<assets, &Links::on_assets_with>},
        {install_signature, false, &Links::since<assets, &Links::on_install>},
    };
    return all;
}

Reason Links::on_admit(abi::Decoder& in) {
    in.expect(2 * abi::word_bytes);
    const U256 allowance = in.number();
    const ByteView genesis = in.bytes(argument_bytes_max);
    if (!in.done()) return malformed;
    Hash32 ledger;
    if (const Reason why = admit_ledger(store_, rules_, genesis, ledger)) return why;
    if (ledger == here_) return "that is this ledger";
    if (!allowance.is_zero()) {
        const U256 steward = store_.storage().read(steward_slot());
        if (steward.is_zero() || Hash32{steward.to_big_endian()} != abi::word_of(caller_))
            return "only whom genesis names may allow that";
        if (const Reason why = accounts_.allow(ledger, allowance)) return why;
    }
    store_.storage().emit(admitted_event, ledger, {}, to_bytes(allowance.to_big_endian()));
    return std::nullopt;
}

Reason Links::on_follow(abi::Decoder& in) {
    const Hash32 ledger = in.hash();
    in.expect(2 * abi::word_bytes);
    const ByteView step = in.bytes(argument_bytes_max);
    return in.done() ? follow_ledger(store_, rules_, ledger, step) : malformed;
}

Reason Links::on_follow_all(abi::Decoder& in) {
    const Hash32 ledger = in.hash();
    in.expect(2 * abi::word_bytes);
    const ByteView steps = in.bytes(argument_bytes_max);
    return in.done() ? follow_steps(store_, rules_, ledger, steps) : malformed;
}

Reason Links::on_spread(abi::Decoder& in) {
    in.expect(2 * abi::word_bytes);
    const uint64_t second = in.number64();
    const ByteView decision = in.bytes(argument_bytes_max);
    const ByteView approvals = in.bytes(argument_bytes_max);
    if (!in.done() || second != 2 * abi::word_bytes + abi::size_of_bytes(decision.size()))
        return malformed;
    return decide_spread(store_, accounts_, rules_, decision, approvals);
}

// The ledger counts votes in whole blocks, so nothing is left to do here.
Reason Links::on_adopt(abi::Decoder& in) {
    in.number64();
    in.number64();
    in.expect(3 * abi::word_bytes);
    in.bytes(argument_bytes_max);
    return in.done() ? std::nullopt : Reason(malformed);
}

Reason Links::on_send(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    const Address to = in.address();
    const U256 amount = in.number();
    if (!in.done()) return malformed;
    return asset == accounts_.money() ? links::own_money : send(asset, caller_, to, amount);
}

Reason Links::send(const Hash32& asset, const Address& from, const Address& to,
                   const U256& amount) {
    if (const Reason why = accounts_.send(asset, from, to, amount)) return why;
    store_.storage().emit(sent_event, asset, abi::word_of(to),
                          abi::Encoder().address(from).word(amount).take());
    return std::nullopt;
}

Reason Links::on_status_of(abi::Decoder& in) {
    const Hash32 bundle = in.hash();
    if (!in.done()) return malformed;
    return succeed_with(static_cast<uint64_t>(store_.status(bundle).visible_state()));
}

Reason Links::on_balance_of(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    const Address owner = in.address();
    return in.done() ? succeed_with(store_.balance(asset, owner)) : malformed;
}

Reason Links::on_supply_of(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    return in.done() ? succeed_with(store_.supply(asset)) : malformed;
}

Reason Links::on_money_with(abi::Decoder& in) {
    const Hash32 ledger = in.hash(), asset = in.hash();
    return in.done() ? succeed_with(store_.there(ledger, asset)) : malformed;
}

Reason Links::on_link_of(abi::Decoder& in) {
    const Link link = store_.link(in.hash()).value_or(Link{.engine = {}});
    if (!in.done()) return malformed;
    abi::Encoder out;
    out.word(static_cast<uint64_t>(link.engine)).word(link.height.value).hash(link.members);
    output = out.take();
    return std::nullopt;
}

Reason Links::on_home_of(abi::Decoder& in) {
    const Address account = in.address();
    if (!in.done()) return malformed;
    const chain::Account& state = store_.host().account(account);
    const Home home = home_of(store_.reader(), here_, rules_.set, account, state);
    return succeed_with(abi::number_of(home.ledger));
}

}  // namespace holdfast::ledger

// The contracts make each step happen once, except a deposit. The other checks here only save gas,
// and give better errors.
#include "app/links/token_ledger.h"

#include <fmt/format.h>

#include "app/client/refusals.h"
#include "app/links/asset_text.h"
#include "app/links/link_transfer.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_install.h"
#include "node/shared/config.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// More than one ledger needs for all steps of a transfer, and for the installation.
constexpr uint64_t token_steps_gas = 3'000'000, token_install_gas = 6'000'000;

/// A node decodes only Error(string) and Panic(uint256).
std::string revert_text(const CallError& error) {
    const auto reason = error.revert_reason();
    if (!reason) return error.detail;
    if (!reason->empty()) return std::string(*reason);
    boost::system::error_code ignored;
    const auto data = decode<Bytes>(json::parse(error.data_json, ignored), "").value_or(Bytes{});
    if (data.empty()) return "the token reverts without a reason";
    if (equal(data, ledger::abi::selector("EnforcedPause()"))) return "the token is paused";
    return "the token reverts with " + to_hex0x(data);
}

constexpr size_t token_selector_bytes = 4;

/// For calls whose last word is a deadline or an amount that depends on the moment.
bool equal_before_last_word(ByteView one, ByteView other) {
    const size_t size = other.size() - ledger::abi::word_bytes;
    return one.size() == other.size() && equal(one.first(size), other.first(size));
}

Step order_step(const token_link::Order& order, uint64_t deadline) {
    Bytes data = token_link::encode_send(order, deadline);
    const auto is_same = [data](const U256& /*value*/, ByteView call) {
        return equal_before_last_word(call, data);
    };
    return {.label = attempt_label(order.attempt),
            .to = token_link::address(),
            .data = std::move(data),
            .is_same = is_same,
            .is_quiet = true};
}

/// For `deliver` and `withdraw`, whose token follows two words. Money gets its texts with its first
/// payout, so only the asset is compared, and the first `same_bytes`.
Step payout_step(std::string label, const token_link::Token& token, Bytes data, size_t same_bytes) {
    constexpr size_t head_bytes = token_selector_bytes + 2 * ledger::abi::word_bytes;
    const auto is_same = [data, same_bytes, asset = token.asset()](const U256&, ByteView call) {
        if (call.size() < head_bytes) return false;
        const auto paid = token_link::decode_token(ledger::abi::Encoder()
                                                       .word(ledger::abi::word_bytes)
                                                       .raw(call.subspan(head_bytes))
                                                       .take());
        return paid && paid->asset() == asset &&
               equal(call.first(same_bytes), ByteView(data).first(same_bytes));
    };
    return {.label = std::move(label),
            .to = token_link::address(),
            .data = std::move(data),
            .is_same = is_same};
}

Step delivery_step(const token_link::Token& token, const Address& owner) {
    return payout_step("", token, token_link::encode_deliver(token, owner),
                       token_selector_bytes + 2 * ledger::abi::word_bytes);
}

Step withdrawal_step(const token_link::Token& token, const U256& amount) {
    return payout_step("withdraw", token, token_link::encode_withdraw(token, amount),
                       token_selector_bytes);
}

}  // namespace

// The call has only what the balance lacks, so the label keeps the amount that was asked for.
Step deposit_step(const U256& amount) {
    return {.label = "deposit " + amount.to_decimal(),
            .to = token_link::address(),
            .is_same = [](const U256&, ByteView) { return true; },
            .is_quiet = true};
}

Result<TokenLedger> TokenLedger::open(LinkedNode& node, LinkSigner signer) {
    const chain::RuleSet rules = TRY(node.rules());
    if (!rules.has_issued_assets())
        return fail(errc::links_unknown,
                    fmt::format("{} has rules {}, and tokens need rules 8: its operators can vote "
                                "for them, with `holdfast rules`",
                                node.name(), rules.number));
    if (rules.continues_networks()) TRY(node.check_evm(chain::Revision::cancun, "linked tokens"));
    TokenLedger opened(node, std::move(signer));
    opened.is_installed_ = TRY(node.has_code(token_link::address()));
    return opened;
}

// Any token can revert with the words of the links contract or of a node. So the name of the error,
// which chooses the advice, depends on the called contract and never on the reason.
std::unexpected<Error> TokenLedger::refusal(const CallError& error, const Address& called) const {
    constexpr size_t reason_bytes_max = 300;
    if (error.code == errc::no_receipt || error.is(node::errc::no_leader) ||
        error.is(node::errc::read_timeout))
        return fail(errc::transfer_unfinished, error.detail);
    const auto placed = [this](std::string_view reason) {
        return fmt::format("{}, on {}", issuer_text(reason, reason_bytes_max), node().name());
    };
    if (is_failed_execution(error) && called != ledger::links_address())
        return fail(errc::token_refused, placed(revert_text(error)));
    Error shown = error;
    if (error.code == errc::rpc_refused) shown.detail = placed(error.detail);
    return std::unexpected(shown);
}

std::unexpected<Error> TokenLedger::invalid_output() const {
    return fail(errc::rpc_malformed, node().client().url() + ": no output of the token link");
}

CallResult<Bytes> TokenLedger::simulate(const Address& from, const ContractSend& call) {
    json::array params{json::object{{"from", to_hex0x(from.view())},
                                    {"to", to_hex0x(call.to.view())},
                                    {"value", call.value.to_hex_quantity()},
                                    {"data", to_hex0x(call.data)}},
                       "latest"};
    if (!is_installed_) {
        json::object overrides;
        overrides[to_hex0x(token_link::address().view())] =
            json::object{{"code", to_hex0x(token_link::code())}};
        params.emplace_back(std::move(overrides));
    }
    return node().client().fetch<Bytes>("eth_call", std::move(params));
}

Result<Bytes> TokenLedger::view(const Bytes& call) {
    auto output = simulate(account_.address(), {.to = token_link::address(), .data = call});
    if (!output) return refusal(output.error(), token_link::address());
    if (output->size() < ledger::abi::word_bytes) return invalid_output();
    return std::move(*output);
}

Result<token_link::Token> TokenLedger::token_at(const Address& local, bool is_unique,
                                                const U256& number) {
    const Bytes output = TRY(view(token_link::encode_token_at(local, is_unique, number)));
    if (auto token = token_link::decode_token(output)) return std::move(*token);
    return invalid_output();
}

Result<Address> TokenLedger::contract_of(const token_link::Token& token) {
    const Hash32 money = TRY(node().money());
    if (token.home == node().ledger() || token.asset() == money) return token.origin;
    const Bytes output = TRY(view(token_link::encode_wrapper_of(token)));
    return ledger::abi::Decoder(output).address();
}

Result<token_link::Transfer> TokenLedger::transfer_of(const token_link::Order& order) {
    const Bytes output = TRY(view(token_link::encode_transfer_of(account_.address(), order)));
    if (auto transfer = token_link::decode_transfer(output)) return std::move(*transfer);
    return invalid_output();
}

Result<Hash32> TokenLedger::arrival_of(const Hash32& from_ledger, const token_link::Order& order) {
    const Bytes output =
        TRY(view(token_link::encode_arrival_of(from_ledger, account_.address(), order)));
    return ledger::abi::Decoder(output).hash();
}

Result<U256> TokenLedger::waiting(const Hash32& asset, const Address& owner) {
    const Bytes output = TRY(view(token_link::encode_waiting(asset, owner)));
    return ledger::abi::Decoder(output).number();
}

Result<Bytes> TokenLedger::next_approval(const token_link::Order& order) {
    const Bytes output = TRY(view(token_link::encode_next_approval(order)));
    Hash32 money;
    if (order.token.is_zero()) money = TRY(node().money());
    if (auto call = token_link::decode_next_approval(output, order, money)) return std::move(*call);
    return invalid_output();
}

Status TokenLedger::check_owned(const token_link::Order& order) {
    TRY(next_approval(order));
    return {};
}

// A node refuses an estimate if the account lacks a role, or has its home on another part.
Status TokenLedger::check_can_send(const U256& value) {
    RpcClient& client = node().client();
    const auto trial = prepare(client, account_.address(), token_link::address(), {},
                               token_link::encode_mailbox_of(account_.address()));
    if (!trial) return refusal(trial.error(), token_link::address());
    const U256 fees =
        trial->max_fee_per_gas * U256(token_steps_gas + (is_installed_ ? 0 : token_install_gas));
    const U256 balance = TRY(fetch_balance(client, account_.address()));
    if (balance >= value && balance - value >= fees) return {};
    return fail_with_reason(
        fmt::format("insufficient funds: {} has {} on {}, and needs {}up to {} for gas",
                    crypto::with_checksum(account_.address()), amount_text(balance), node().name(),
                    value.is_zero() ? "" : amount_text(value) + " and ", amount_text(fees)));
}

Status TokenLedger::check_payout(const token_link::Token& token, const Address& to,
                                 const U256& value) {
    auto call = ledger::abi::call_to(token.is_unique ? "transferFrom(address,address,uint256)"
                                                     : "transfer(address,uint256)");
    if (token.is_unique) call.address(token_link::address());
    const Bytes data = call.address(to).word(value).take();
    const auto output = simulate(token_link::address(), {.to = token.origin, .data = data});
    if (!output) return refusal(output.error(), token.origin);
    if (Hash32::from(*output) == Hash32{})
        return fail(errc::token_refused, "its transfer returns false, on " + node().name());
    return {};
}

Result<bool> TokenLedger::is_done_by(Action* naming, Step step) {
    if (naming == nullptr) return false;
    step.wait_ms = account_.signer().wait_ms;
    return TRY(naming->find(node().client(), account_.address(), step)).has_value();
}

Status TokenLedger::take_step(std::string_view text, Step step,
                              const std::function<Result<bool>()>& is_done, Action* naming) {
    const LinkSigner& signer = account_.signer();
    step.wait_ms = signer.wait_ms;
    ContractSend call{.to = step.to.value(), .data = step.data, .wait_ms = step.wait_ms};
    if (step.adjust)
        call.check = [&step](uint64_t nonce) {
            chain::Transaction unsigned_call;
            unsigned_call.nonce = nonce;
            return step.adjust(unsigned_call);
        };
    const auto executed = naming != nullptr ? naming->send(node().client(), signer.key, step)
                                            : execute(node().client(), signer.key, call);
    if (executed) {
        account_.show(fmt::format("{}, in block {}", text, executed->height()));
        return {};
    }
    // This step has used up its wait.
    if (executed.error().code == errc::no_receipt) return refusal(executed.error(), call.to);
    if (executed.error().code == errc::action_unknown)
        return fail(errc::transfer_unfinished, executed.error().detail);
    if (is_done && account_.await_pending() && is_done().value_or(false)) {
        account_.show(text);
        return {};
    }
    if (executed.error().code == errc::action_conflict) return std::unexpected(executed.error());
    // Only a call returns the data of the token's own errors.
    const auto again = simulate(account_.address(), call);
    return refusal(again ? CallError(executed.error()) : again.error(), call.to);
}

Status TokenLedger::install() {
    const auto is_done = [this] { return node().has_code(token_link::address()); };
    if (!is_installed_) is_installed_ = TRY(is_done());
    if (is_installed_) return {};
    Step call{.to = ledger::links_address(), .data = ledger::encode_install(token_link::code())};
    TRY(take_step("installed the token link", std::move(call), is_done));
    is_installed_ = true;
    return {};
}

Status TokenLedger::approve(const token_link::Order& order,
                            const std::function<Result<bool>()>& is_used) {
    constexpr int approvals_max = 2;  // some tokens first need one of zero
    for (int i = 0; i < approvals_max; ++i) {
        const Bytes call = TRY(next_approval(order));
        if (call.empty() || TRY(is_used())) break;
        const auto is_done = [&]() -> Result<bool> {
            return TRY(next_approval(order)) != call ? true : is_used();
        };
        Step step{.to = token_link::approval_contract(order), .data = call};
        // Once the nonce is fixed, another run's approval either shows here, or is used after this
        // one. Otherwise this one could come last, and leave an allowance behind.
        step.adjust = [&](const chain::Transaction&) -> Status {
            if (!TRY(is_done())) return {};
            return fail(errc::transfer_unfinished, "another run has changed the allowance");
        };
        TRY(take_step("approved the token link", std::move(step), is_done));
    }
    return {};
}

Result<bool> TokenLedger::has_named(const token_link::Order& order, Action& naming) {
    return is_done_by(&naming, order_step(order, 0));
}

Status TokenLedger::send(const token_link::Order& order, uint64_t within_s, Action* naming) {
    const auto is_done = [&]() -> Result<bool> {
        return TRY(transfer_of(order)).status != chain::BundleStatus::unknown;
    };
    TRY(install());
    // If another run has sent the order meanwhile, too few tokens may be left to approve.
    if (const Status approved = approve(order, is_done); !approved)
        return is_done().value_or(false) ? Status() : approved;
    const uint64_t deadline = TRY(deadline_after(node(), within_s));
    return take_step("sent", order_step(order, deadline), is_done, naming);
}

Result<U256> TokenLedger::deliver(const token_link::Token& token, const Address& owner,
                                  Action* naming) {
    if (TRY(is_done_by(naming, delivery_step(token, owner)))) return U256();
    const U256 amount = TRY(waiting(token.asset(), owner));
    if (amount.is_zero()) return amount;
    TRY(install());
    const auto is_done = [&]() -> Result<bool> {
        return TRY(waiting(token.asset(), owner)).is_zero();
    };
    TRY(take_step("delivered to " + crypto::with_checksum(owner), delivery_step(token, owner),
                  is_done, naming));
    return amount;
}

Result<U256> TokenLedger::withdraw(const token_link::Token& token, Action* naming) {
    if (TRY(is_done_by(naming, withdrawal_step(token, {})))) return U256();
    auto delivered = deliver(token, account_.address(), naming);
    // If only the estimate has failed, it is not known whether the token or the node has refused.
    const bool is_refused = !delivered && (delivered.error().code == errc::token_refused ||
                                           delivered.error().code == errc::rpc_refused);
    if (is_refused && is_installed_) {
        // A mailbox is paid out whole or not at all. A balance can leave in parts.
        TRY(take_step("collected the mailbox",
                      {.to = token_link::address(),
                       .data = token_link::encode_collect(token.asset(), account_.address())}));
        delivered = U256();
    }
    if (!delivered) return delivered;
    const U256 amount = TRY(node().balance(token.asset(), account_.address()));
    if (amount.is_zero()) return delivered;
    TRY(install());
    const Bytes approval =
        ledger::encode_approve_asset(token.asset(), token_link::address(), amount);
    TRY(take_step("approved the token link", {.to = ledger::links_address(), .data = approval}));
    TRY(take_step("withdrawn", withdrawal_step(token, amount), {}, naming));
    if (TRY(node().balance(token.asset(), account_.address())).is_zero())
        return *delivered + amount;
    return fail(errc::transfer_unfinished,
                "only a part has left the links contract, and the rest stays yours",
                "run the command again without --reference, or with another one");
}

Status TokenLedger::provide(const token_link::Token& token, const U256& amount,
                            const std::function<Result<bool>()>& is_overtaken, Action* naming) {
    if (TRY(is_done_by(naming, deposit_step(amount)))) return {};
    TRY(account_.await_pending());
    const auto read_balance = [&] { return node().balance(token.asset(), account_.address()); };
    const U256 balance = TRY(read_balance());
    if (balance >= amount) return {};
    const Address local = TRY(contract_of(token));
    const token_link::Order order{.token = local,
                                  .is_unique = token.is_unique,
                                  .value = token.is_unique ? token.number : amount - balance};
    if (TRY(token_at(local, token.is_unique, token.number)).asset() != token.asset())
        return fail(errc::token_refused,
                    "the token's name, symbol, decimals or URI have changed, so a deposit would "
                    "be another asset");
    TRY(check_owned(order));
    TRY(install());
    const auto is_done = [&]() -> Result<bool> { return TRY(read_balance()) >= amount; };
    const auto is_used = [&]() -> Result<bool> { return TRY(is_done()) ? true : is_overtaken(); };
    TRY(approve(order, is_used));
    Step step = deposit_step(amount);
    step.data = token_link::encode_deposit(local, token.is_unique, order.value);
    // Only a name refuses a second deposit. Without one, all transactions before it must be known.
    const auto check = [&](const chain::Transaction& deposit) -> Status {
        TRY(account_.await_before(deposit.nonce, errc::no_receipt));
        const U256 now = TRY(read_balance());
        if (now == balance && !TRY(is_overtaken())) return {};
        return fail(errc::transfer_unfinished,
                    "the account's balance in the links contract has changed meanwhile");
    };
    if (naming == nullptr) step.adjust = check;
    return take_step("deposited", std::move(step), is_done, naming);
}

Status TokenLedger::cancel(const chain::Bundle& bundle, Action* naming) {
    Status cancelled = take_step(
        "cancelled", {.to = token_link::address(), .data = token_link::encode_cancel(bundle)}, {},
        naming);
    // This call runs no code of a token, so its reason is that of the links contract.
    if (!cancelled && cancelled.error().code == errc::token_refused)
        cancelled.error().code = errc::rpc_refused;
    return cancelled;
}

}  // namespace holdfast::app

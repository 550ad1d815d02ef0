// The contracts make each step happen once, except a deposit. The other checks here only save gas,
// and give better errors.
#include "app/links/token_ledger.h"

#include <thread>

#include <fmt/format.h>

#include "app/config/keys.h"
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

}  // namespace

TokenLedger::TokenLedger(LinkedNode& node, TokenSigner signer)
    : node_(&node),
      signer_(std::move(signer)),
      account_(account_of(signer_.key)),
      can_confirm_(!node.is_final_by_work()) {}

Result<TokenLedger> TokenLedger::open(LinkedNode& node, TokenSigner signer) {
    const chain::RuleSet rules = TRY(node.rules());
    if (!rules.has_issued_assets())
        return fail(errc::links_unknown,
                    fmt::format("{} has rules {}, and tokens need rules 8: its operators can vote "
                                "for them, with `holdfast rules`",
                                node.name(), rules.number));
    TokenLedger opened(node, std::move(signer));
    opened.is_installed_ = TRY(node.has_code(token_link::address()));
    return opened;
}

void TokenLedger::show(std::string_view text) const {
    if (signer_.on_step) signer_.on_step(fmt::format("{}: {}", node_->name(), text));
}

// Any token can revert with the words of the links contract or of a node. So the name of the error,
// which chooses the advice, depends on the called contract and never on the reason.
std::unexpected<Error> TokenLedger::refusal(const CallError& error, const Address& called) const {
    constexpr size_t reason_bytes_max = 300;
    if (error.code == errc::no_receipt || error.is(node::errc::no_leader) ||
        error.is(node::errc::read_timeout))
        return fail(errc::transfer_unfinished, error.detail);
    const auto placed = [this](std::string_view reason) {
        return fmt::format("{}, on {}", issuer_text(reason, reason_bytes_max), node_->name());
    };
    if (is_failed_execution(error) && called != ledger::links_address())
        return fail(errc::token_refused, placed(revert_text(error)));
    Error shown = error;
    if (error.code == errc::rpc_refused) shown.detail = placed(error.detail);
    return std::unexpected(shown);
}

std::unexpected<Error> TokenLedger::invalid_output() const {
    return fail(errc::rpc_malformed, node_->client().url() + ": no output of the token link");
}

Status TokenLedger::await_confirmation() {
    const auto until =
        std::chrono::steady_clock::now() + std::chrono::milliseconds(signer_.wait_ms);
    while (can_confirm_) {
        const Status confirmed = node_->confirm_newest();
        if (confirmed) break;
        // A private ledger on proof of work always refuses, with the error of one that is cut off.
        can_confirm_ = !TRY(node_->is_private());
        if (can_confirm_ && std::chrono::steady_clock::now() >= until)
            return fail(errc::transfer_unfinished, confirmed.error().detail);
        std::this_thread::sleep_for(100ms);
    }
    return {};
}

std::string TokenLedger::warning() const {
    if (can_confirm_) return "";
    return fmt::format(". The node of {} may only be behind, so first ask another one",
                       node_->name());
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
    return node_->client().fetch<Bytes>("eth_call", std::move(params));
}

Result<Bytes> TokenLedger::view(const Bytes& call) {
    auto output = simulate(account_, {.to = token_link::address(), .data = call});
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
    const Hash32 money = TRY(node_->money());
    if (token.home == node_->ledger() || token.asset() == money) return token.origin;
    const Bytes output = TRY(view(token_link::encode_wrapper_of(token)));
    return ledger::abi::Decoder(output).address();
}

Result<token_link::Transfer> TokenLedger::transfer_of(const token_link::Order& order) {
    const Bytes output = TRY(view(token_link::encode_transfer_of(account_, order)));
    if (auto transfer = token_link::decode_transfer(output)) return std::move(*transfer);
    return invalid_output();
}

Result<Hash32> TokenLedger::arrival_of(const Hash32& from_ledger, const token_link::Order& order) {
    const Bytes output = TRY(view(token_link::encode_arrival_of(from_ledger, account_, order)));
    return ledger::abi::Decoder(output).hash();
}

// The state keeps no trace of a refund. Its log has the status that the receiver's ledger proved.
Result<Refund> TokenLedger::refund_of(const chain::Bundle& bundle) {
    const auto logs = fetch_link_logs(
        node_->client(), {ledger::abi::topic(ledger::bundle_paid_event), bundle.name()});
    if (!logs && logs.error().code != errc::rpc_refused) return std::unexpected(logs.error());
    if (!logs || logs->empty()) return Refund::unknown;
    const auto proven = Hash32::from(logs->front().log.data);
    if (!proven) return fail(errc::rpc_malformed, node_->client().url() + ": an invalid log");
    for (const auto failed : {chain::BundleStatus::refused, chain::BundleStatus::aborted})
        if (*proven == ledger::abi::word_of(static_cast<uint64_t>(failed))) return Refund::made;
    return Refund::none;
}

Result<U256> TokenLedger::waiting(const Hash32& asset, const Address& owner) {
    const Bytes output = TRY(view(token_link::encode_waiting(asset, owner)));
    return ledger::abi::Decoder(output).number();
}

Result<Bytes> TokenLedger::next_approval(const token_link::Order& order) {
    const Bytes output = TRY(view(token_link::encode_next_approval(order)));
    Hash32 money;
    if (order.token.is_zero()) money = TRY(node_->money());
    if (auto call = token_link::decode_next_approval(output, order, money)) return std::move(*call);
    return invalid_output();
}

Status TokenLedger::check_owned(const token_link::Order& order) {
    TRY(next_approval(order));
    return {};
}

// A node refuses an estimate if the account lacks a role, or has its home on another part.
Status TokenLedger::check_can_send(const U256& value) {
    RpcClient& client = node_->client();
    const auto trial = prepare(client, account_, token_link::address(), {},
                               token_link::encode_mailbox_of(account_));
    if (!trial) return refusal(trial.error(), token_link::address());
    const U256 fees =
        trial->max_fee_per_gas * U256(token_steps_gas + (is_installed_ ? 0 : token_install_gas));
    const U256 balance = TRY(fetch_balance(client, account_));
    if (balance >= value && balance - value >= fees) return {};
    return fail_with_reason(
        fmt::format("insufficient funds: {} has {} on {}, and needs {}up to {} for gas",
                    crypto::with_checksum(account_), amount_text(balance), node_->name(),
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
        return fail(errc::token_refused, "its transfer returns false, on " + node_->name());
    return {};
}

Status TokenLedger::await_pending() {
    const uint64_t next = TRY(fetch_number(node_->client(), "eth_getTransactionCount",
                                           {to_hex0x(account_.view()), "pending"}));
    return await_before(next, errc::transfer_unfinished);
}

Status TokenLedger::await_before(uint64_t nonce, Errc late) {
    if (TRY(await_nonce(node_->client(), account_, nonce, signer_.wait_ms))) return {};
    return fail(late, "a transaction of this account is still pending on " + node_->name());
}

Status TokenLedger::take_step(std::string_view text, ContractSend call,
                              const std::function<Result<bool>()>& is_done) {
    call.wait_ms = signer_.wait_ms;
    const auto executed = execute(node_->client(), signer_.key, call);
    if (executed) {
        show(fmt::format("{}, in block {}", text, executed->height()));
        return {};
    }
    // This step has used up its wait.
    if (executed.error().code == errc::no_receipt) return refusal(executed.error(), call.to);
    if (is_done && await_pending() && is_done().value_or(false)) {
        show(text);
        return {};
    }
    // Only a call returns the data of the token's own errors.
    const auto again = simulate(account_, call);
    return refusal(again ? CallError(executed.error()) : again.error(), call.to);
}

Status TokenLedger::install() {
    const auto is_done = [this] { return node_->has_code(token_link::address()); };
    if (!is_installed_) is_installed_ = TRY(is_done());
    if (is_installed_) return {};
    ContractSend call{.to = ledger::links_address(),
                      .data = ledger::encode_install(token_link::code())};
    TRY(take_step("installed the token link", std::move(call), is_done));
    is_installed_ = true;
    return {};
}

Status TokenLedger::approve(const token_link::Order& order) {
    constexpr int approvals_max = 2;  // some tokens first need one of zero
    for (int i = 0; i < approvals_max; ++i) {
        const Bytes call = TRY(next_approval(order));
        if (call.empty()) break;
        const auto is_done = [&]() -> Result<bool> { return TRY(next_approval(order)) != call; };
        TRY(take_step("approved the token link",
                      {.to = token_link::approval_contract(order), .data = call}, is_done));
    }
    return {};
}

Status TokenLedger::send(const token_link::Order& order, uint64_t within_s) {
    const auto is_done = [&]() -> Result<bool> {
        return TRY(transfer_of(order)).status != chain::BundleStatus::unknown;
    };
    TRY(install());
    // If another run has sent the order meanwhile, too few tokens may be left to approve.
    if (const Status approved = approve(order); !approved)
        return is_done().value_or(false) ? Status() : approved;
    const uint64_t deadline = TRY(deadline_after(*node_, within_s));
    return take_step(
        "sent", {.to = token_link::address(), .data = token_link::encode_send(order, deadline)},
        is_done);
}

Result<U256> TokenLedger::deliver(const token_link::Token& token, const Address& owner) {
    const U256 amount = TRY(waiting(token.asset(), owner));
    if (amount.is_zero()) return amount;
    TRY(install());
    const auto is_done = [&]() -> Result<bool> {
        return TRY(waiting(token.asset(), owner)).is_zero();
    };
    TRY(take_step("delivered to " + crypto::with_checksum(owner),
                  {.to = token_link::address(), .data = token_link::encode_deliver(token, owner)},
                  is_done));
    return amount;
}

Result<U256> TokenLedger::withdraw(const token_link::Token& token) {
    auto delivered = deliver(token, account_);
    // If only the estimate has failed, it is not known whether the token or the node has refused.
    const bool is_refused = !delivered && (delivered.error().code == errc::token_refused ||
                                           delivered.error().code == errc::rpc_refused);
    if (is_refused && is_installed_) {
        // A mailbox is paid out whole or not at all. A balance can leave in parts.
        TRY(take_step("collected the mailbox",
                      {.to = token_link::address(),
                       .data = token_link::encode_collect(token.asset(), account_)}));
        delivered = U256();
    }
    if (!delivered) return delivered;
    const U256 amount = TRY(node_->balance(token.asset(), account_));
    if (amount.is_zero()) return delivered;
    TRY(install());
    const Bytes approval =
        ledger::encode_approve_asset(token.asset(), token_link::address(), amount);
    TRY(take_step("approved the token link", {.to = ledger::links_address(), .data = approval}));
    TRY(take_step("withdrawn", {.to = token_link::address(),
                                .data = token_link::encode_withdraw(token, amount)}));
    if (TRY(node_->balance(token.asset(), account_)).is_zero()) return *delivered + amount;
    return fail(errc::transfer_unfinished,
                "only a part has left the links contract, and the rest stays yours");
}

Status TokenLedger::provide(const token_link::Token& token, const U256& amount,
                            const std::function<Result<bool>()>& is_overtaken) {
    TRY(await_pending());
    const auto read_balance = [&] { return node_->balance(token.asset(), account_); };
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
    TRY(approve(order));
    const auto is_done = [&]() -> Result<bool> { return TRY(read_balance()) >= amount; };
    // No contract refuses a second deposit. So all transactions before its nonce must be known.
    const auto check = [&](uint64_t nonce) -> Status {
        TRY(await_before(nonce, errc::no_receipt));
        const U256 now = TRY(read_balance());
        if (now == balance && !TRY(is_overtaken())) return {};
        return fail(errc::transfer_unfinished,
                    "the account's balance in the links contract has changed meanwhile");
    };
    return take_step("deposited",
                     {.to = token_link::address(),
                      .data = token_link::encode_deposit(local, token.is_unique, order.value),
                      .check = check},
                     is_done);
}

Status TokenLedger::cancel(const chain::Bundle& bundle) {
    Status cancelled = take_step(
        "cancelled", {.to = token_link::address(), .data = token_link::encode_cancel(bundle)});
    // This call runs no code of a token, so its reason is that of the links contract.
    if (!cancelled && cancelled.error().code == errc::token_refused)
        cancelled.error().code = errc::rpc_refused;
    return cancelled;
}

}  // namespace holdfast::app

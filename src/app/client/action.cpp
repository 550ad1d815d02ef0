// The ledger alone keeps a step from happening twice. This file finds out which answer is true,
// and avoids attempts that would only cost a fee.
#include "app/client/action.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "app/client/earlier_attempts.h"
#include "app/client/transaction_file.h"
#include "app/config/keys.h"
#include "app/config/print.h"
#include "base/check.h"
#include "chain/transactions/transaction_name.h"
#include "crypto/typed_address.h"
#include "diagnosis/installation.h"
#include "ledger/contracts/abi.h"

namespace holdfast::app {
namespace {

constexpr size_t selector_bytes = 4;
/// What a name adds to a given amount of gas: its slot, and its bytes.
constexpr uint64_t gas_for_name = 25'000;

ActionClock::time_point deadline_of(const Step& step) {
    return ActionClock::now() + std::chrono::milliseconds(step.wait_ms);
}

Result<bool> means_the_same(RpcClient& client, const UsedName& used, const Step& step) {
    if (!step.is_same) return used.content == chain::content_hash(*step.to, step.value, step.data);
    if (!used.receipt)
        return fail(errc::action_unknown,
                    fmt::format("the reference was used in block {}, but this node has deleted "
                                "that block, and cannot show for what",
                                used.block),
                    "run the same command at a node that has all old blocks");
    const auto raw = client.fetch<Bytes>("eth_getRawTransactionByHash",
                                         {to_hex0x(used.receipt->transaction.view())});
    if (!raw) return unknown_because(raw.error());
    const auto first = chain::decode_transaction(*raw);
    const auto named = first ? chain::named_call(first->to, first->data) : std::nullopt;
    if (!named || chain::content_hash(*first->to, first->value, named->call) != used.content)
        return fail(errc::action_unknown, "the node shows another transaction for the reference");
    return first->to == step.to && step.is_same(first->value, named->call);
}

bool can_be_named(const Step& step) {
    return step.to && chain::can_have_name(step.data);
}

}  // namespace

Signer::Signer(const crypto::AccountKey& own) : account(account_of(own)), key(own) {}

Hash32 name_of_step(std::string_view reference, std::string_view label) {
    std::string text(reference);
    // No command line contains a zero byte, so no other reference has this name.
    if (!label.empty()) text.append(1, '\0').append(label);
    return chain::name_of_reference(text);
}

bool has_same_start(ByteView call, ByteView other) {
    constexpr size_t size = selector_bytes + ledger::abi::word_bytes;
    return call.size() >= size && other.size() >= size &&
           equal(call.first(size), other.first(size));
}

U256 argument_of(ByteView call, size_t position) {
    const size_t at = selector_bytes + position * ledger::abi::word_bytes;
    return at < call.size() ? ledger::abi::Decoder(call.subspan(at)).number() : U256{};
}

Result<bool> has_names(RpcClient& client) {
    const auto rules = client.fetch<RulesResponse>("holdfast_rules");
    if (!rules && rules.error().is(RpcFailure::unknown_method)) return false;
    return TRY(rules).in_force.has_named_transactions();
}

Action::Action(ActionOptions options) : options_(std::move(options)) {}

const std::string& Action::reference() {
    constexpr size_t random_bytes = 16;
    if (!reference_.empty()) return reference_;
    reference_ =
        may_be_repeat() ? options_.reference : to_hex(random_hash().view().first(random_bytes));
    print_err("holdfast: reference {}\n", reference_);
    return reference_;
}

void Action::add_reference(boost::json::object& result) const {
    if (!reference_.empty()) result["reference"] = reference_;
}

Result<Signer> Action::signer(const std::string& key_source) const {
    if (is_offline()) return Signer(TRY(crypto::typed_address(options_.signer)));
    return Signer(TRY(read_account_key(key_source)));
}

Result<std::optional<Executed>> Action::find(RpcClient& client, const Address& sender,
                                             const Step& step) {
    is_refused_ = false;
    if (!may_be_repeat() || !can_be_named(step)) return std::nullopt;
    const Hash32 name = name_of_step(reference(), step.label);
    const auto used = TRY(look_up_name(client, sender, name, deadline_of(step)));
    if (!used) return std::nullopt;
    if (!TRY(means_the_same(client, *used, step))) return fail(errc::action_conflict, used->text());
    if (!step.is_quiet && reported_.insert(used->text()).second)
        print_err("holdfast: already done, by {}\n", used->text());
    Executed done = used->executed();
    done.reference = reference_;
    return done;
}

Result<Executed> Action::settle(RpcClient& client, const Address& sender, const Step& step,
                                Error refusal) {
    const bool is_final = refusal.code.name.starts_with("action.");
    if (!may_be_repeat() || is_final) return std::unexpected(std::move(refusal));
    const bool is_open = leaves_open(refusal);
    const Status waited = is_open ? Status{} : await_pending(client, sender, deadline_of(step));
    Step without_wait = step;
    if (is_open || !waited) without_wait.wait_ms = 0;
    auto done = find(client, sender, without_wait);
    if (done && *done) return std::move(**done);
    if (!done && done.error().code == errc::action_conflict) return std::unexpected(done.error());
    if (is_open) return unknown_because(refusal);
    if (!done) return std::unexpected(done.error());
    if (!waited)
        return fail(errc::action_unknown, fmt::format("{}, and this attempt has met {}",
                                                      waited.error().detail, describe(refusal)));
    return refuse(std::move(refusal));
}

std::unexpected<Error> Action::refuse(Error refusal) {
    is_refused_ = true;
    return std::unexpected(std::move(refusal));
}

Result<Executed> Action::once(RpcClient& client, const Address& sender, const Step& step,
                              const std::function<Result<Executed>()>& attempt) {
    if (auto earlier = TRY(find(client, sender, step))) return std::move(*earlier);
    auto done = attempt();
    if (done) return done;
    return settle(client, sender, step, std::move(done.error()));
}

Result<bool> Action::can_name(RpcClient& client, const Step& step) {
    if (!can_be_named(step)) return false;
    if (may_be_repeat()) return true;  // `find` has refused a ledger without names
    return has_names(client);
}

Result<chain::Transaction> Action::transaction_of(RpcClient& client, const Address& sender,
                                                  const Step& step, bool is_named) {
    Bytes data =
        is_named ? chain::with_name(step.data, name_of_step(reference(), step.label)) : step.data;
    CHECK(step.to || step.gas, "a creation has its gas");
    auto gas = step.gas;
    if (gas && is_named) *gas += gas_for_name;
    auto made =
        TRY(prepare(client, sender, step.to.value_or(Address{}), step.value, std::move(data), gas));
    made.to = step.to;
    if (step.adjust) TRY(step.adjust(made));
    return made;
}

Result<Executed> Action::sign_and_send(RpcClient& client, const Signer& signer, Step& step) {
    if (const auto before = step.before) TRY(before(step));
    is_named_ = TRY(can_name(client, step));
    std::optional<Executed> by_other_run;
    bool is_signed = false;
    const auto make = [&]() -> Result<chain::Transaction> {
        for (const auto deadline = deadline_of(step);;) {
            auto made = transaction_of(client, signer.account, step, is_named_);
            if (!made && !may_be_repeat() && is_named_ && !is_signed &&
                cannot_check_names(client, signer.account)) {
                print_err(
                    "holdfast: not all parts can check the reference, so it is not used: "
                    "another run would count again\n");
                is_named_ = false;
                continue;
            }
            is_signed = true;
            if (!made || !may_be_repeat() || !is_named_) return made;
            // In this order, an attempt with a lower nonce is either in the pool, or executed.
            const bool is_pending =
                shows_attempt(client, signer.account, name_of_step(reference_, step.label));
            if (is_pending) TRY(await_pending(client, signer.account, deadline));
            by_other_run = TRY(find(client, signer.account, step));
            if (by_other_run) return fail(errc::outrun);
            if (!is_pending || ActionClock::now() >= deadline) return made;
        }
    };
    auto sent = build_and_send(client, signer.key.value(), make, step.wait_ms);
    if (by_other_run) return std::move(*by_other_run);
    if (!sent) return std::unexpected(std::move(sent.error()));
    auto done = TRY(executed_of(std::move(*sent)));
    if (is_named_) done.reference = reference_;
    return done;
}

Result<Executed> Action::write_unsigned(RpcClient& client, const Address& sender,
                                        std::vector<Step> steps) {
    TransactionFile file{.signer = sender};
    std::optional<Executed> done;
    for (Step& step : steps) {
        done = TRY(find(client, sender, step));
        if (done) continue;
        const auto made = [&]() -> Result<chain::Transaction> {
            if (const auto before = step.before) TRY(before(step));
            const bool is_named = TRY(can_name(client, step));
            return transaction_of(client, sender, step, is_named);
        }();
        if (made)
            file.transactions.push_back(*made);
        else
            done = TRY(settle(client, sender, step, made.error()));
    }
    if (file.transactions.empty()) return std::move(done.value());
    file.ledger = TRY(fetch_ledger_id(client));
    file.reference = reference_;
    TRY(prepare_for_days(client, file));
    TRY(write_new_transaction_file(options_.out, file));
    return fail(errc::action_written);
}

Result<Executed> Action::send(RpcClient& client, const Signer& signer, Step step) {
    return send(client, signer, std::vector{std::move(step)});
}

Result<Executed> Action::send(RpcClient& client, const Signer& signer, std::vector<Step> steps) {
    if (!signer.key) return write_unsigned(client, signer.account, std::move(steps));
    client.read_as(*signer.key);
    std::optional<Executed> done;
    for (Step& step : steps) {
        const auto attempt = [&] { return sign_and_send(client, signer, step); };
        done = TRY(once(client, signer.account, step, attempt));
    }
    return std::move(done.value());
}

Result<ExitCode> Action::conclude(Result<ExitCode> result) {
    if (result) return result;
    Error& error = result.error();
    if (error.code == errc::action_written) {
        print_err(
            "Nothing is signed or sent yet. Where the key is, run: holdfast offline sign {} --key "
            "KEY\n",
            diagnosis::shell_quoted(options_.out));
        boost::json::object written{{"file", options_.out}};
        add_reference(written);
        if (options_.is_json) print_out("{}\n", boost::json::serialize(written));
        return ExitCode::ok;
    }
    // A node's refusal outside of a step leaves open what an earlier run has done.
    const bool is_open = leaves_open(error) || (error.code == errc::rpc_refused && !is_refused_);
    if (may_be_repeat()) return is_open ? unknown_because(error) : result;
    // Without --reference, errors keep the names and exit codes that scripts know.
    if (is_named_ && (error.code == errc::no_receipt || error.code == errc::disputed)) {
        error.detail += "; its reference is " + reference_;
        error.repair =
            "it may still be acknowledged: `holdfast transaction HASH` shows it. To repeat the "
            "command safely, add --reference with this reference. Without it, it can act twice";
    }
    return result;
}

}  // namespace holdfast::app

// A signed transaction cannot be made again here. So nothing is sent that would revert, or wait in
// the pool: either would cost another trip to the key.
#include "app/client/send_file.h"

#include <fmt/format.h>

#include "app/client/action.h"
#include "app/client/earlier_attempts.h"
#include "crypto/hash.h"

namespace holdfast::app {
namespace {

struct SignedAttempt {
    RpcClient& client;
    const chain::Transaction& transaction;
    Address signer;
    uint64_t wait_ms = 0;

    [[nodiscard]] ActionClock::time_point deadline() const {
        return ActionClock::now() + std::chrono::milliseconds(wait_ms);
    }
};

/// With proof of work, no read is linearizable.
Result<uint64_t> fetch_final_nonce(const SignedAttempt& attempt) {
    RpcClient& client = attempt.client;
    {
        const RpcClient::SureReads sure(client);
        const auto head = client.call("eth_blockNumber");
        if (!head && (is_unsure(head.error()) || leaves_open(head.error())))
            return unknown_because(head.error());
    }
    const auto next = fetch_nonce(client, attempt.signer, "finalized");
    return next ? next : unknown_because(next.error());
}

/// Null: it is not executed, and still can be.
Result<std::optional<Executed>> find_signed(const SignedAttempt& attempt) {
    const auto& [client, transaction, signer, wait_ms] = attempt;
    // First, so that the other answers are at least as new.
    const bool is_nonce_used = TRY(fetch_final_nonce(attempt)) > transaction.nonce;
    const auto named = chain::named_call(transaction.to, transaction.data);
    if (named) {
        const auto used = TRY(look_up_name(client, signer, named->name, attempt.deadline()));
        if (used &&
            used->content != chain::content_hash(*transaction.to, transaction.value, named->call))
            return fail(errc::action_conflict, used->text());
        if (used) return used->executed();
    }
    const Hash32 hash = crypto::keccak256(chain::encode_transaction(transaction));
    const auto receipt = fetch_receipt(client, hash);
    if (!receipt) return unknown_because(receipt.error());
    if (*receipt && (*receipt)->has_succeeded)
        return Executed{.transaction = hash, .receipt = **receipt, .is_repeat = true};
    if (*receipt)
        return fail(errc::offline_outdated,
                    fmt::format("its transaction {} has reverted", to_hex0x(hash.view())));
    if (!is_nonce_used) return std::nullopt;
    // Without a name, only the other transaction shows that the node has not deleted this one.
    const auto rival =
        client.fetch<Hash32>("ots_getTransactionBySenderAndNonce",
                             {to_hex0x(signer.view()), U256(transaction.nonce).to_hex_quantity()});
    if (!named && (!rival || *rival == hash))
        return fail(errc::action_unknown,
                    "the nonce is used, and this node does not show by which transaction",
                    "send the file to a node that has all old blocks");
    return fail(errc::offline_outdated,
                fmt::format("another transaction of its account has used the nonce {}, so this one "
                            "will never be executed",
                            transaction.nonce));
}

Status check_executable(const SignedAttempt& attempt) {
    const auto& [client, transaction, signer, wait_ms] = attempt;
    const uint64_t next = TRY(fetch_nonce(client, signer, "pending"));
    if (next < transaction.nonce)
        return fail(errc::offline_outdated,
                    fmt::format("it has the nonce {}, but its account is only at {}",
                                transaction.nonce, next));
    const U256 price = TRY(fetch_quantity(client, "eth_gasPrice"));
    const U256 tip = TRY(fetch_quantity(client, "eth_maxPriorityFeePerGas"));
    const U256 base_fee = checked_sub(price, tip).value_or(price);
    if (base_fee > transaction.max_fee_per_gas)
        return fail(errc::offline_outdated,
                    fmt::format("it offers {} for gas, which costs {} now",
                                amount_text(transaction.max_fee_per_gas), amount_text(base_fee)));
    boost::json::object call{{"from", to_hex0x(signer.view())},
                             {"value", transaction.value.to_hex_quantity()},
                             {"data", to_hex0x(transaction.data)}};
    if (transaction.to) call["to"] = to_hex0x(transaction.to->view());
    const uint64_t gas = TRY(fetch_number(client, "eth_estimateGas", {call}));
    if (gas <= transaction.gas_limit) return {};
    return fail(errc::offline_outdated,
                fmt::format("it has {} gas, and needs {} now", transaction.gas_limit, gas));
}

Result<Executed> send_once(const SignedAttempt& attempt, const CheckSigned& check) {
    if (auto earlier = TRY(find_signed(attempt))) return std::move(*earlier);
    auto done = [&]() -> Result<Executed> {
        TRY(check(attempt.transaction));
        TRY(check_executable(attempt));
        return executed_of(
            TRY(send_signed(attempt.client, attempt.transaction, attempt.signer, attempt.wait_ms)));
    }();
    if (done) return done;
    if (leaves_open(done.error())) return unknown_because(done.error());
    // The cause may be another run that has sent this file, or a file with the same reference.
    const Status waited = await_pending(attempt.client, attempt.signer, attempt.deadline());
    if (auto earlier = TRY(find_signed(attempt))) return std::move(*earlier);
    const bool has_name =
        chain::named_call(attempt.transaction.to, attempt.transaction.data).has_value();
    if (done.error().code == errc::offline_outdated && !has_name)
        done.error().repair =
            "it has no reference, and stays valid until its nonce is used. Write the file again, "
            "and sign that only if it shows the same nonce: otherwise both can be executed";
    return waited ? done : unknown_because(waited.error());
}

}  // namespace

Result<Executed> send_file(RpcClient& client, const TransactionFile& file, const CheckSigned& check,
                           uint64_t wait_ms) {
    const auto ledger = fetch_ledger_id(client);
    if (!ledger) return unknown_because(ledger.error());
    if (*ledger != file.ledger)
        return fail(
            errc::offline_other_ledger,
            fmt::format("it names the genesis {}, and {} has {}", to_hex0x(file.ledger.view()),
                        client.url(), to_hex0x(ledger->view())));
    Executed last;
    for (const chain::Transaction& one : file.transactions)
        last = TRY(send_once({client, one, file.signer, wait_ms}, check));
    last.reference = file.reference;
    return last;
}

}  // namespace holdfast::app

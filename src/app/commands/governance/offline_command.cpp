// holdfast offline: shows, signs and sends the file that a command wrote with --signer and --out.
// Only `send` uses the network. docs/reference/actions.md is the manual.
#include <fmt/format.h>

#include "app/client/action.h"
#include "app/client/connection.h"
#include "app/client/fetch_status.h"
#include "app/client/send_file.h"
#include "app/commands/governance/can_stop.h"
#include "app/commands/governance/stake_forecast.h"
#include "app/commands/governance/transaction_words.h"
#include "app/commands/verbs.h"
#include "app/proposals/member_checks.h"
#include "base/time.h"
#include "crypto/typed_address.h"
#include "diagnosis/installation.h"

namespace holdfast::app {
namespace {

struct OfflineArguments {
    Connection connection;
    std::string file, key;
    uint64_t wait_ms = 30'000;
    bool json = false, force = false;
};

Result<ExitCode> show_offline_file(const OfflineArguments& options) {
    const auto file = TRY(read_transaction_file(options.file));
    print_out("{}", transaction_file_report(file));
    return ExitCode::ok;
}

Result<ExitCode> sign_offline_file(const OfflineArguments& options) {
    auto file = TRY(read_transaction_file(options.file));
    print_out("{}", transaction_file_report(file));
    for (const chain::Transaction& one : file.transactions)
        if (!transaction_words(one)) return fail(errc::offline_unexplained, options.file);
    const auto key = TRY(read_account_key(options.key));
    if (account_of(key) != file.signer)
        return fail(errc::offline_other_key,
                    fmt::format("it is the key of {}, and the file is for {}",
                                crypto::with_checksum(account_of(key)),
                                crypto::with_checksum(file.signer)));
    // Another signature would give another hash, and a copy of the first may be sent already.
    if (!file.is_signed()) {
        for (chain::Transaction& one : file.transactions)
            one.signature = TRY(key.sign(chain::signing_hash(one)));
        TRY(write_transaction_file(options.file, file));
    }
    print_err("Signed. Where the network is, run: holdfast offline send {}\n",
              diagnosis::shell_quoted(options.file));
    return ExitCode::ok;
}

U256 number_at(const solidity::Decoded& call, size_t position) {
    return ledger::abi::Decoder(call.values.at(position).bytes).number();
}

std::optional<StakeMove> stake_move_of(const solidity::Decoded& call, const U256& value) {
    const auto id = [&call](size_t position) { return NodeId(number_at(call, position).low64()); };
    if (call.name == "bond" || call.name == "bondMore" || call.name == "delegate")
        return StakeMove{.to = id(0), .value = value};
    if (call.name == "unbond") return StakeMove{.from = id(0), .value = number_at(call, 1)};
    if (call.name != "redelegate") return std::nullopt;
    return StakeMove{.from = id(0), .to = id(1), .value = number_at(call, 2)};
}

Status check_signed_absence(RpcClient& client, NodeId member, uint64_t until_s, bool is_forced) {
    // The contract would take such an announcement for a return.
    if (until_s <= TRY(fetch_whole_status(client)).facts.value().head.time_ms / 1000)
        return fail(errc::offline_outdated, "the absence has ended at " + utc_text(until_s * 1000));
    if (is_forced) return {};
    const StopVerdict verdict = judge_stop_patiently(client, {member});
    return verdict.allows_stop() ? Status{} : fail(errc::quorum_at_risk, verdict.why);
}

/// Other members may have left since the file was written.
Status check_signed_call(RpcClient& client, const Address& signer,
                         const chain::Transaction& transaction, bool is_forced) {
    const auto call = native_call_of(transaction);
    if (!call) return {};
    if (const auto move = stake_move_of(*call, transaction.value))
        return check_stake_move(client, signer, *move, is_forced);
    if (call->name == "setAway" && !number_at(*call, 1).is_zero())
        return check_signed_absence(client, NodeId(number_at(*call, 0).low64()),
                                    number_at(*call, 1).low64(), is_forced);
    if (call->name != "removeMember" || is_forced) return {};
    const auto changes = TRY(fetch_changes(client));
    return check_removal(client, changes,
                         {ledger::Action::remove, {.id = NodeId(number_at(*call, 0).low64())}});
}

Result<ExitCode> send_offline_file(const OfflineArguments& options) {
    const auto file = TRY(read_transaction_file(options.file));
    if (!file.is_signed()) return fail(errc::offline_not_signed, options.file);
    if (!file.reference.empty()) print_err("holdfast: reference {}\n", file.reference);
    const auto client = connect_to(endpoints_of(options.connection), options.key);
    const auto check = [&](const chain::Transaction& one) {
        return check_signed_call(*client, file.signer, one, options.force);
    };
    auto done = send_file(*client, file, check, options.wait_ms);
    if (!done && done.error().code == errc::action_unknown && done.error().repair.empty())
        done.error().repair = "send the same file again, later or to another node";
    if (!done) return std::unexpected(done.error());
    if (done->is_repeat) print_err("holdfast: already done\n");
    if (options.json) return print_json(done->to_json());
    print_out("done in block {}, transaction {}\n", done->height(), done->transaction_text());
    return ExitCode::ok;
}

}  // namespace

void add_offline_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<OfflineArguments>();
    CliCommand command(app, "offline", "Sign transactions with a key that stays offline");
    const auto verb = [&](const char* name, const char* about,
                          Result<ExitCode> (*act)(const OfflineArguments&)) {
        return command.verb(name, about)
            .runs(chosen, options, act)
            .option("file", options->file, "File that a command wrote with --signer and --out",
                    opt::required);
    };
    verb("show", "Show what a file does; needs no network", show_offline_file);
    verb("sign", "Show what a file does, and sign it; needs no network", sign_offline_file)
        .key(options->key, "the file's signer", opt::required);
    verb("send", "Send a signed file; a repeat does no harm", send_offline_file)
        .rpc(options->connection)
        .option("--key", options->key, "Key of a reader, if the ledger demands that role")
        .wait_ms(options->wait_ms)
        .option("--force", options->force, "Send it even if the ledger then has no quorum")
        .json(options->json);
}

}  // namespace holdfast::app

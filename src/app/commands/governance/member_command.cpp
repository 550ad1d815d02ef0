// holdfast member: shows the members and the proposed changes, and sends an operator's approval.
#include <chrono>
#include <memory>
#include <thread>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/fetch_status.h"
#include "app/client/json_at.h"
#include "app/client/member_changes.h"
#include "app/commands/verbs.h"
#include "app/config/config.h"
#include "app/config/keys.h"
#include "base/utc.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/members/validators.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct MemberArguments {
    Connection connection;
    std::string key, voting_key, transport_key, account, endpoint, proposal;
    uint64_t id = 0, weight = 1, wait_ms = 30'000;
    bool json = false, force = false;
};

Result<ExitCode> list_members(const MemberArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto response = TRY(client->call("holdfast_members"));
    if (options.json) return print_json(response);
    const json::value* members = field_at(response, "/members");
    if (members == nullptr || !members->is_array())
        return fail(errc::rpc_malformed, "the answer contains no members");
    fmt::print("{:<4} {:<22} {:>6}  {}\n", "id", "endpoint", "weight", "operator");
    for (const json::value& member : members->as_array()) {
        const auto account = fixed_from_hex<Address>(text_at(member, "/operatorAccount"));
        fmt::print("{:<4} {:<22} {:>6}  {}\n", number_at(member, "/id"),
                   text_at(member, "/endpoint"), number_at(member, "/weight"),
                   account ? crypto::with_checksum(*account) : "");
        if (const std::string zone = text_at(member, "/zone"); !zone.empty())
            fmt::print("     in zone {}\n", zone);
        if (const uint64_t until = number_at(member, "/awayUntil"); until != 0)
            fmt::print("     may be away until {}\n", utc_text(until * 1000));
    }
    return ExitCode::ok;
}

Result<ExitCode> list_proposals(const MemberArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto changes = TRY(fetch_changes(*client));
    if (options.json) return print_json(changes_json(changes));
    const std::string text = changes_text(changes);
    fmt::print("{}", text.empty() ? "no open proposals, and no pending changes\n" : text);
    return ExitCode::ok;
}

/// An operator pays for each approval, so one without money cannot approve anything.
void warn_of_no_money(RpcClient& client, const Address& account) {
    const auto balance = fetch_balance(client, account);
    const auto price = fetch_quantity(client, "eth_gasPrice");
    if (balance && price && balance->is_zero() && !price->is_zero())
        fmt::print(stderr,
                   "holdfast: {} has no money, so this member's operator cannot pay for approvals. "
                   "Send it some: holdfast transfer --to {} --value 1ether --key KEY\n",
                   crypto::with_checksum(account), crypto::with_checksum(account));
}

void report_approval(const MemberArguments& options, const Executed& done) {
    const auto approval = ledger::read_approval(done.logs());
    if (options.json) {
        json::object out = done.to_json();
        if (approval) {
            out["proposal"] = to_hex0x(approval->proposal.view());
            out["approvals"] = approval->approvals;
            out["needed"] = approval->needed;
            out["decided"] = approval->approvals >= approval->needed;
            if (approval->boundary) out["boundary"] = approval->boundary->value;
            if (approval->is_expected) out["expected"] = true;
        }
        print_json(out);
        return;
    }
    fmt::print("approved in transaction {}", to_hex0x(done.transaction.view()));
    if (!approval) return fmt::print("\n");
    fmt::print(", by {} of {} needed operators\n", approval->approvals, approval->needed);
    if (approval->is_in_force)
        fmt::print("decided: in force since block {}\n", done.height());
    else if (approval->is_expected)
        fmt::print("decided: the node becomes a member once it has caught up. Start it now\n");
    else if (approval->boundary)
        fmt::print("decided: in force after block {}, the last of this epoch\n",
                   *approval->boundary);
    else
        fmt::print(
            "the other operators approve it with\n"
            "  holdfast member approve {} --key OPERATOR_KEY\n",
            to_hex0x(approval->proposal.view()).substr(0, 10));
}

/// Sends a payment of nothing, and returns the members that have certified its block or a later
/// one.
Result<std::set<NodeId>> fetch_signers(RpcClient& client, const crypto::AccountKey& key,
                                       uint64_t wait_ms) {
    const auto trial = TRY(
        execute(client, key, {.to = account_of(key), .value = {}, .data = {}, .wait_ms = wait_ms}));
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(wait_ms);
    uint64_t certified = 0;
    while ((certified = number_at(TRY(fetch_status(client)), "/certified")) < trial.height()) {
        if (std::chrono::steady_clock::now() >= deadline)
            return fail(errc::too_few_sign, fmt::format("block {} has no certificate after {} ms",
                                                        trial.height(), wait_ms));
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    const auto certificate =
        TRY(client.call("holdfast_certificate", {U256(certified).to_hex_quantity()}));
    const json::value* signatures = field_at(certificate, "/signatures");
    if (signatures == nullptr || !signatures->is_array())
        return fail(errc::rpc_malformed, "no certificate");
    std::set<NodeId> signers;
    for (const json::value& one : signatures->get_array())
        signers.emplace(number_at(one, "/signer"));
    return signers;
}

/// A private ledger makes blocks without a quorum, but a removal that the old members never sign
/// voids all later proofs. The member that leaves cannot sign it: it may not post any more.
Status check_private_removal(RpcClient& client, const crypto::AccountKey& key, uint64_t wait_ms,
                             const chain::MemberSet& members, NodeId leaving) {
    const auto is_operator_quorum = [&](const auto& signs) {
        uint64_t weight = 0;
        for (const chain::Member& one : members.members)
            if (one.id != leaving && signs(one.id)) weight += one.weight;
        return chain::is_quorum(weight, members.total_weight(), chain::QuorumRule::majority);
    };
    if (!is_operator_quorum([](NodeId) { return true; }))
        return fail(
            errc::too_few_sign,
            fmt::format("member {} cannot sign its own removal, and the others are no majority",
                        leaving));
    const auto signers = TRY(fetch_signers(client, key, wait_ms));
    if (is_operator_quorum([&](NodeId id) { return signers.contains(id); })) return {};
    return fail(errc::too_few_sign,
                fmt::format("the newest certificate needs the signature of member {}", leaving));
}

/// Uses the members that this node reports as missing.
Status check_removal(RpcClient& client, const crypto::AccountKey& key, uint64_t wait_ms,
                     const MemberChanges& changes, const ledger::PendingChange& change) {
    const auto status = TRY(fetch_status(client));
    const auto engine = chain::engine_kind_from(text_at(status, "/engine"));
    if (engine && chain::traits_of(*engine).is_private)
        return check_private_removal(client, key, wait_ms, changes.members, change.member.id);
    const json::value* missing = field_at(status, "/missing");
    if (!engine || missing == nullptr || !missing->is_array()) return {};
    std::set<NodeId> away;
    for (const json::value& member : missing->get_array()) away.emplace(number_at(member, "/id"));
    return check_remaining_quorum(changes, change, away, *engine);
}

/// Warns how many members the ledger can lose after the change, and of old blocks at risk.
void warn_of_losses(RpcClient& client, const MemberChanges& changes,
                    const ledger::PendingChange& change) {
    const auto status = client.call("holdfast_status");
    if (!status) return;
    const auto engine = chain::engine_kind_from(text_at(*status, "/engine"));
    const std::string losses = engine ? losses_text(changes, change, *engine) : "";
    if (!losses.empty()) fmt::print(stderr, "holdfast: {}\n", losses);
    const uint64_t at_risk = number_at(*status, "/archive/atRisk");
    if (change.action == ledger::Action::remove && at_risk != 0)
        fmt::print(stderr,
                   "holdfast: {} ranges of old blocks would not survive the loss of one more node, "
                   "and this member takes its pieces along: wait until `holdfast archive status` "
                   "shows 0 ranges\n",
                   at_risk);
}

/// One call both proposes and approves. The change takes effect when more than half of the
/// operators have approved it.
Result<ExitCode> approve(const MemberArguments& options, RpcClient& client,
                         const MemberChanges& changes, const ledger::PendingChange& change) {
    const auto key = TRY(read_account_key(options.key));
    if (is_done(changes, change)) {
        fmt::print(stderr, "holdfast: nothing to do: this change is already decided\n");
        if (options.json) print_json(json::object{{"decided", true}});
        return ExitCode::ok;
    }
    for (const std::string& warning : warnings_about(changes, change))
        fmt::print(stderr, "holdfast: {}\n", warning);
    const bool adds = change.action == ledger::Action::add;
    if (change.action == ledger::Action::remove && !options.force)
        TRY(check_removal(client, key, options.wait_ms, changes, change));
    warn_of_losses(client, changes, change);
    if (adds) warn_of_no_money(client, change.member.operator_account);
    Bytes call = adds ? ledger::encode_add_member(change.member)
                      : ledger::encode_remove_member(change.member.id);
    report_approval(options, TRY(execute(client, key,
                                         {.to = ledger::validators_address(),
                                          .value = {},
                                          .data = std::move(call),
                                          .wait_ms = options.wait_ms})));
    return ExitCode::ok;
}

Result<ExitCode> propose(const MemberArguments& options, const ledger::PendingChange& change) {
    const auto client = connect_to(endpoints_of(options.connection));
    return approve(options, *client, TRY(fetch_changes(*client)), change);
}

Result<ExitCode> approve_open(const MemberArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection));
    const auto changes = TRY(fetch_changes(*client));
    const auto open = TRY(find_proposal(changes, options.proposal));
    return approve(options, *client, changes, {open.action, open.member});
}

Result<ExitCode> add_member(const MemberArguments& options) {
    chain::Member member{
        .id = NodeId(options.id), .endpoint = options.endpoint, .weight = options.weight};
    const auto voting = fixed_from_hex<crypto::NodePublicKey>(options.voting_key);
    const auto transport = fixed_from_hex<crypto::NodePublicKey>(options.transport_key);
    if (!voting || !transport)
        return refuse_option(
            fmt::format("--{} is not a public key: use 0x and 64 hexadecimal digits",
                        voting ? "transport-key" : "voting-key"));
    member.operator_account = TRY(crypto::typed_address(options.account));
    if (!parse_endpoint(options.endpoint))
        return refuse_option(fmt::format(
            "--endpoint {} is not host:port: use the member's listen.peers", options.endpoint));
    member.voting_key = *voting;
    member.transport_key = *transport;
    return propose(options, {ledger::Action::add, member});
}

}  // namespace

void add_member_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<MemberArguments>();
    CLI::App* command =
        app.add_subcommand("member", "Show the members, and propose or approve changes");
    command->require_subcommand(1);
    CLI::App* list =
        command->add_subcommand("list", "List the current members; --json adds their keys");
    CLI::App* proposals =
        command->add_subcommand("proposals", "List open proposals, with approvals and expiry");
    CLI::App* add =
        command->add_subcommand("add", "Propose a new member, or approve that proposal");
    CLI::App* remove =
        command->add_subcommand("remove", "Propose to remove a member, or approve that");
    CLI::App* approve = command->add_subcommand("approve", "Approve an open proposal");
    for (CLI::App* verb : {list, proposals, add, remove, approve}) {
        add_rpc_option(*verb, options->connection);
        verb->add_flag("--json", options->json, "Print JSON");
    }
    approve
        ->add_option("proposal", options->proposal,
                     "First digits of the proposal's hash, or the id of its member")
        ->required();
    for (CLI::App* verb : {add, remove})
        verb->add_option("--id", options->id, "Id of the member")->required();
    for (CLI::App* verb : {add, remove, approve}) {
        add_key_option(*verb, options->key, "an operator");
        add_wait_option(*verb, options->wait_ms);
    }
    for (CLI::App* verb : {remove, approve})
        verb->add_flag("--force", options->force, "Remove the member even if the ledger may stop");
    add->add_option("--voting-key", options->voting_key,
                    "Public voting key, from `holdfast init --join`")
        ->required();
    add->add_option("--transport-key", options->transport_key,
                    "Public transport key, from the same output")
        ->required();
    add->add_option("--account", options->account, "Account of the member's operator")->required();
    add->add_option("--endpoint", options->endpoint,
                    "Address where other members reach the node, as host:port")
        ->required();
    add->add_option("--weight", options->weight, "Weight of the member's vote")
        ->capture_default_str();
    on_verb(*list, chosen, options, list_members);
    on_verb(*proposals, chosen, options, list_proposals);
    on_verb(*add, chosen, options, add_member);
    on_verb(*approve, chosen, options, approve_open);
    on_verb(*remove, chosen, options, [](const MemberArguments& given) {
        return propose(
            given, {ledger::Action::remove, chain::Member{.id = NodeId(given.id), .weight = 0}});
    });
    add_own_member_commands(*command, chosen);
}

}  // namespace holdfast::app

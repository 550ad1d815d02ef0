// holdfast stake: lists candidates and their stake, and changes both.
#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "app/client/action.h"
#include "app/client/connection.h"
#include "app/client/member_changes.h"
#include "app/commands/governance/stake_forecast.h"
#include "app/commands/governance/stake_holdings.h"
#include "app/commands/verbs.h"
#include "app/config/config.h"
#include "app/config/keys.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/staking/staking.h"
#include "ledger/contracts/view_results.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct StakeArguments {
    Connection connection;
    std::string key, account, value, voting_key, transport_key, endpoint;
    uint64_t id = 0, to = 0, wait_ms = 30'000;
    bool json = false, force = false;
};

std::string standing_of(const ledger::Candidate& one, const chain::MemberSet& members,
                        uint64_t epoch, bool is_expected) {
    if (one.never_returns) return "excluded because of repeated lies";
    if (one.is_jailed)
        return one.jailed_until > epoch
                   ? fmt::format("in jail until epoch {}, now {}", one.jailed_until, epoch)
                   : "in jail: holdfast stake unjail lets it return";
    if (members.find(one.member.id) != nullptr) return "has a seat";
    return is_expected ? "can get a seat once its node has caught up: start it" : "standby";
}

Result<ExitCode> list_candidates(const StakeArguments& options) {
    const auto client = connect_to(endpoints_of(options.connection), options.key);
    const auto candidates = TRY(fetch_candidates(*client));
    const auto members = TRY(fetch_members(*client));
    const auto expected = TRY(fetch_expected(*client));
    const auto is_expected = [&](NodeId id) { return expected && expected->contains(id); };
    json::array list;
    for (const ledger::Candidate& one : candidates.all) {
        const std::string account = crypto::with_checksum(one.member.operator_account);
        const std::string standing =
            standing_of(one, members, candidates.epoch, is_expected(one.member.id));
        if (!options.json)
            print_out("{:<5} {:>24}  {}  {}  {}\n", one.member.id, amount_text(one.stake), account,
                      one.member.endpoint, standing);
        list.push_back(json::object{{"id", one.member.id.value},
                                    {"stake", one.stake.to_decimal()},
                                    {"account", account},
                                    {"endpoint", one.member.endpoint},
                                    {"isMember", members.find(one.member.id) != nullptr},
                                    {"isExpected", is_expected(one.member.id)},
                                    {"isJailed", one.is_jailed},
                                    {"jailedUntilEpoch", one.jailed_until},
                                    {"neverReturns", one.never_returns}});
    }
    if (options.json)
        print_json(json::object{{"epoch", candidates.epoch}, {"candidates", std::move(list)}});
    return ExitCode::ok;
}

Result<ExitCode> show_holdings(const StakeArguments& options) {
    const auto account = TRY(crypto::typed_address(options.account));
    const auto client = connect_to(endpoints_of(options.connection), options.key);
    const auto holdings = TRY(fetch_holdings(*client, account));
    print_out("{}\n",
              options.json ? json::serialize(holdings_json(holdings)) : holdings_text(holdings));
    return ExitCode::ok;
}

/// Sends `call` with `value`, and prints `confirmation`. First prints how `move` changes the
/// members.
Result<ExitCode> send(const StakeArguments& options, Action& action, const U256& value, Bytes call,
                      std::string_view confirmation, const std::optional<StakeMove>& move = {}) {
    const Signer signer = TRY(action.signer(options.key));
    const auto client = connect_to(endpoints_of(options.connection), options.key);
    Step step{.to = ledger::staking_address(),
              .value = value,
              .data = std::move(call),
              .wait_ms = options.wait_ms};
    if (move)
        step.before = [&](Step&) {
            return check_stake_move(*client, signer.account, *move, options.force);
        };
    const auto done = TRY(action.send(*client, signer, std::move(step)));
    if (options.json)
        print_json(done.to_json());
    else
        print_out(
            "{}\n"
            "block {}, transaction {}\n",
            confirmation, done.height(), done.transaction_text());
    return ExitCode::ok;
}

/// Null if it is not an amount. Then prints the reason on standard error.
std::optional<U256> amount_of(const StakeArguments& options, bool may_be_all) {
    if (may_be_all && options.value == "all") return U256{} - U256(1);
    const auto amount = parse_amount(options.value);
    if (!amount || amount->is_zero())
        print_err("holdfast: --value {} is not an amount: use for example 1.5ether{}\n",
                  options.value, may_be_all ? ", or all" : "");
    return amount && !amount->is_zero() ? amount : std::nullopt;
}

Result<ExitCode> bond(const StakeArguments& options, Action& action) {
    const auto value = amount_of(options, false);
    if (!value) return ExitCode::usage;
    const NodeId id(options.id);
    const StakeMove joins{.from = {}, .to = id, .value = *value};
    if (options.voting_key.empty() && options.transport_key.empty() && options.endpoint.empty())
        return send(options, action, *value, ledger::encode_bond_more(id),
                    fmt::format("candidate {} has {} more at stake", id, amount_text(*value)),
                    joins);
    const auto voting = fixed_from_hex<crypto::NodePublicKey>(options.voting_key);
    const auto transport = fixed_from_hex<crypto::NodePublicKey>(options.transport_key);
    if (!voting || !transport)
        return refuse_option(
            "a new candidate needs --voting-key, --transport-key and --endpoint, as `holdfast init "
            "--join` prints them. To add stake to an existing candidate, omit all three");
    if (!parse_endpoint(options.endpoint))
        return refuse_option("--endpoint is not host:port: use the node's listen.peers");
    return send(options, action, *value,
                ledger::encode_bond(id, *voting, *transport, options.endpoint),
                fmt::format("{} is a candidate, with {} at stake. If its node does not run, start "
                            "it now: seats are given at the end of the epoch, and from rules 6 on "
                            "only to nodes that have caught up",
                            id, amount_text(*value)),
                joins);
}

Result<ExitCode> unbond(const StakeArguments& options, Action& action) {
    const auto value = amount_of(options, true);
    if (!value) return ExitCode::usage;
    return send(options, action, {}, ledger::encode_unbond(NodeId(options.id), *value),
                "taken back; `holdfast stake show ACCOUNT` shows when it can be paid out",
                StakeMove{.from = NodeId(options.id), .to = {}, .value = *value});
}

Result<ExitCode> withdraw(const StakeArguments& options, Action& action) {
    return send(options, action, {}, ledger::encode_withdraw(NodeId(options.id)), "paid out");
}

Result<ExitCode> unjail(const StakeArguments& options, Action& action) {
    return send(options, action, {}, ledger::encode_unjail(NodeId(options.id)),
                fmt::format("candidate {} is out of jail. Seats are given at the end of the epoch, "
                            "and from rules 6 on only to nodes that have caught up",
                            options.id));
}

Result<ExitCode> delegate(const StakeArguments& options, Action& action) {
    const auto value = amount_of(options, false);
    if (!value) return ExitCode::usage;
    return send(options, action, *value, ledger::encode_delegate(NodeId(options.id)),
                fmt::format("delegated {} to candidate {}", amount_text(*value), options.id),
                StakeMove{.from = {}, .to = NodeId(options.id), .value = *value});
}

Result<ExitCode> redelegate(const StakeArguments& options, Action& action) {
    const auto value = amount_of(options, true);
    if (!value) return ExitCode::usage;
    return send(options, action, {},
                ledger::encode_redelegate(NodeId(options.id), NodeId(options.to), *value),
                fmt::format("moved from candidate {} to {}", options.id, options.to),
                StakeMove{.from = NodeId(options.id), .to = NodeId(options.to), .value = *value});
}

}  // namespace

void add_stake_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<StakeArguments>();
    CliCommand command(app, "stake", "Manage stakes and candidates (policies pos, dpos)");
    using Act = Result<ExitCode> (*)(const StakeArguments&);
    const auto verb = [&](const char* name, const char* about, Act act) {
        return command.verb(name, about)
            .runs(chosen, options, act)
            .rpc(options->connection)
            .json(options->json);
    };
    using Sends = Result<ExitCode> (*)(const StakeArguments&, Action&);
    const auto paid = [&](const char* name, const char* about, Sends act, const char* value_help) {
        CliCommand made = command.verb(name, about);
        made.sends(chosen, options, act)
            .rpc(options->connection)
            .json(options->json)
            .id(options->id, "the candidate", opt::required)
            .key_or_signer(options->key, "the account");
        if (value_help != nullptr)
            made.option("--value", options->value, value_help, opt::required)
                .option("--force", options->force,
                        "Move the stake even if the ledger then has no quorum");
        return made.wait_ms(options->wait_ms);
    };
    constexpr const char* amount = "Amount, such as 1.5ether";
    constexpr const char* amount_or_all = "Amount, such as 1.5ether, or all";
    verb("list", "List all candidates, the highest stake first", list_candidates);
    verb("show", "Show the stake and withdrawals of an account", show_holdings)
        .option("account", options->account, "Address of the account", opt::required);
    paid("bond", "Add a new candidate, or add stake to your own", bond, amount)
        .option("--voting-key", options->voting_key,
                "For a new candidate: public voting key, from `holdfast init --join`")
        .option("--transport-key", options->transport_key,
                "For a new candidate: public transport key, from the same output")
        .option("--endpoint", options->endpoint,
                "For a new candidate: address of its node for peers, as host:port");
    paid("unbond", "Take back stake, which is paid out later", unbond, amount_or_all);
    paid("withdraw", "Pay out stake that was taken back", withdraw, nullptr);
    paid("unjail", "Let a candidate return after its time in jail", unjail, nullptr);
    paid("delegate", "With dpos: delegate stake to a candidate", delegate, amount);
    paid("redelegate", "With dpos: move stake to another candidate", redelegate, amount_or_all)
        .option("--to", options->to, "Id of the other candidate", opt::required);
}

}  // namespace holdfast::app

// holdfast rules: shows the rules of execution, and which nodes know newer ones, and sends votes
// for them.
#include <memory>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/operator_approvals.h"
#include "app/client/sender.h"
#include "app/commands/governance/rules.h"
#include "app/commands/verbs.h"
#include "app/config/genesis_file.h"
#include "app/config/keys.h"
#include "ledger/contracts/contract.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc rules_by_work{"rules.by_work"};            ///< blocks vote, not operators
inline constexpr Errc rules_in_force{"rules.in_force"};          ///< these or newer ones apply
inline constexpr Errc rules_not_enough{"rules.not_enough"};      ///< too few approvals
inline constexpr Errc rules_bad_approval{"rules.bad_approval"};  ///< wrong text or signer
}  // namespace errc

namespace {

namespace json = boost::json;

/// Approvals within the same range of this many blocks get the same last block.
constexpr uint64_t until_step = 100'000;

struct RulesArguments {
    Connection connection;
    std::string key;
    uint64_t number = chain::final_rules.number, until = 0, wait_ms = 30'000;
    std::vector<std::string> approvals;
    std::vector<uint64_t> without;
    bool json = false;
};

/// The subject of a vote and the voters, as a node returns them.
struct Electorate {
    Hash32 genesis;
    chain::Genesis rules;
    chain::MemberSet members;
    Height until;
    json::value nodes;  ///< the current rules, and the newest that each node knows
};

/// The current rules, and the newest that each node knows. During an upgrade, old nodes do not have
/// this method.
Result<json::value> fetch_rules(RpcClient& client) {
    auto response = client.call("holdfast_rules");
    if (response || !response.error().is(RpcFailure::unknown_method)) return response;
    return fail(errc::rules_unknown, client.url() +
                                         ": this node runs the first release, which knows only "
                                         "rules 1: upgrade it, or ask an upgraded node: --rpc");
}

/// Checks that the vote would change the rules.
Status check_number(const json::value& nodes, uint64_t number) {
    if (chain::RuleSet{number} > chain::newest_rules)
        return fail(errc::rules_unknown,
                    fmt::format("this program knows rules up to {}, not {}: install a newer one",
                                chain::newest_rules.number, number));
    const auto now = nodes.at("rules").to_number<uint64_t>();
    if (number > now) return {};
    return fail(errc::rules_in_force, fmt::format("rules {} already apply: nothing to do", now));
}

Result<Electorate> fetch_electorate(RpcClient& client, const RulesArguments& options) {
    Electorate result;
    result.nodes = TRY(fetch_rules(client));
    TRY(check_number(result.nodes, options.number));
    const auto genesis = TRY(client.call("holdfast_genesis"));
    result.rules = TRY(chain::parse_genesis(json::serialize(genesis.at("genesis"))));
    if (!result.rules.traits().has_operators) {
        const ledger::WorkVote vote = ledger::work_vote(result.rules);
        return fail(
            errc::rules_by_work,
            fmt::format(
                "with proof of work, blocks vote: each node votes for the newest rules that it "
                "knows. They apply once {} of {} blocks have voted for them and are final",
                vote.needed, vote.blocks));
    }
    result.genesis = chain::genesis_hash(result.rules);
    result.members = TRY(fetch_operators(client));
    const auto head = TRY(fetch_number(client, "eth_blockNumber"));
    result.until =
        Height(options.until != 0 ? options.until : (head / until_step + 2) * until_step);
    return result;
}

Result<ExitCode> show_rules(const RulesArguments& options) {
    const auto connected = connect_to(endpoints_of(options.connection));
    const auto response = TRY(fetch_rules(*connected));
    if (options.json) return print_json(response);
    fmt::print("rules {} apply; this node knows rules up to {}\n",
               json::serialize(response.at("rules")), json::serialize(response.at("known")));
    if (const std::string risk = risk_under({response.at("rules").to_number<uint64_t>()});
        !risk.empty())
        fmt::print("{}: vote for rules {}\n", risk, chain::final_rules.number);
    for (const json::value& member : response.at("members").as_array()) {
        const json::value& known = member.at("known");
        fmt::print("node {}: {}\n", json::serialize(member.at("id")),
                   known.is_null() ? "unknown; it is away, or runs the first release"
                                   : "knows rules up to " + json::serialize(known));
    }
    return ExitCode::ok;
}

Result<ExitCode> approve(const RulesArguments& options) {
    const auto key = TRY(read_account_key(options.key));
    const auto connected = connect_to(endpoints_of(options.connection));
    RpcClient& client = *connected;
    const auto electorate = TRY(fetch_electorate(client, options));
    const Address account = account_of(key);
    if (!chain::is_operator(electorate.members, account))
        return fail(errc::rules_bad_approval,
                    to_hex0x(account.view()) + " operates no member of this ledger");
    fmt::print(
        stderr, "{}",
        activated_contracts(electorate.rules, {electorate.nodes.at("rules").to_number<uint64_t>()},
                            {options.number}));
    const std::string text =
        ledger::approval_text(electorate.genesis, {options.number}, electorate.until);
    const auto signature = TRY(sign_approval(text, key));
    fmt::print(stderr,
               "{}\n"
               "Send this approval to the operator who runs: holdfast rules adopt --number {} "
               "--until {} --approval ...\n",
               text, options.number, electorate.until);
    fmt::print("{}\n", to_hex0x(ledger::encode_approval(signature)));
    return ExitCode::ok;
}

/// Decodes the approvals, and checks that there are enough before a transaction costs gas.
Result<ledger::RulesVote> gather(const RulesArguments& options, const Electorate& electorate,
                                 const crypto::AccountKey& key) {
    ledger::RulesVote vote{.rules = {options.number}, .until = electorate.until, .approvals = {}};
    const std::string subject =
        ledger::approval_text(electorate.genesis, vote.rules, electorate.until);
    vote.approvals.push_back(TRY(sign_approval(subject, key)));
    for (const std::string& text : options.approvals) {
        const auto approval = read_approval(text);
        if (!approval)
            return fail(errc::rules_bad_approval, "\"" + text + "\" is not 65 bytes in hex");
        ledger::RulesVote one = vote;
        one.approvals = {*approval};
        if (ledger::approving_operators(one, electorate.members, electorate.genesis).empty())
            return fail(errc::rules_bad_approval,
                        fmt::format("{} is not an operator's approval of: {} Use --number and "
                                    "--until as `rules approve` printed them",
                                    text, subject));
        vote.approvals.push_back(*approval);
    }
    const auto operators =
        ledger::approving_operators(vote, electorate.members, electorate.genesis);
    if (!ledger::is_operator_quorum(operators, electorate.members, electorate.rules.quorum_rule()))
        return fail(errc::rules_not_enough,
                    fmt::format("approved by {} so far, but {} are needed; each of the others must "
                                "run: holdfast rules approve --number {} --until {} --key KEY",
                                operators.size(),
                                electorate.rules.quorum_rule() == chain::QuorumRule::majority
                                    ? "more than half of the operators"
                                    : "those of more than two thirds of the weight",
                                options.number, electorate.until));
    return vote;
}

/// No node can estimate this gas: under rules 5 the call reverts, although the vote counts.
uint64_t gas_of_vote(const ledger::RulesVote& vote) {
    const chain::Transaction call{.to = ledger::rules_address(),
                                  .data = ledger::encode_rules_vote(vote)};
    return std::max(chain::intrinsic_gas(call), chain::floor_gas(call)) +
           ledger::contract_gas::call;
}

Result<ExitCode> adopt(const RulesArguments& options) {
    const auto key = TRY(read_account_key(options.key));
    const auto connected = connect_to(endpoints_of(options.connection));
    RpcClient& client = *connected;
    const auto electorate = TRY(fetch_electorate(client, options));
    TRY(check_rules_known(electorate.nodes, electorate.members, electorate.rules.quorum_rule(),
                          {options.number}, options.without));
    const auto vote = TRY(gather(options, electorate, key));
    const auto make = [&] {
        return prepare(client, account_of(key), ledger::rules_address(), U256(0),
                       ledger::encode_rules_vote(vote), gas_of_vote(vote));
    };
    const auto receipt = TRY(build_and_send(client, key, make, options.wait_ms)).receipt;
    const std::string block(receipt.at("blockNumber").as_string());
    const uint64_t height = U256::parse(block).value_or(U256{}).low64();
    // The members may have changed in the meantime.
    const auto now = TRY(fetch_rules(client));
    if (now.at("rules").to_number<uint64_t>() < options.number)
        return fail(errc::rules_not_enough,
                    fmt::format("the vote is in block {}, but decided nothing: the members have "
                                "changed, or it came too late",
                                height));
    const uint64_t from = height + 1;
    if (options.json)
        return print_json(json::object{{"rules", options.number}, {"fromBlock", from}});
    fmt::print("rules {} apply from block {} on\n", options.number, from);
    return ExitCode::ok;
}

}  // namespace

void add_rules_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<RulesArguments>();
    CLI::App* command =
        app.add_subcommand("rules", "Show the rules of execution, and vote for new ones");
    command->require_subcommand(1);
    CLI::App* show =
        command->add_subcommand("show", "Show the current rules, and those each node knows");
    CLI::App* approve_verb =
        command->add_subcommand("approve", "Print an operator's approval of newer rules");
    CLI::App* adopt_verb =
        command->add_subcommand("adopt", "Send the vote, with the approvals of all operators");
    for (CLI::App* verb : {show, approve_verb, adopt_verb})
        add_rpc_option(*verb, options->connection);
    show->add_flag("--json", options->json, "Print JSON");
    for (CLI::App* verb : {approve_verb, adopt_verb}) {
        add_key_option(*verb, options->key, "an operator");
        verb->add_option("--number", options->number, "Number of the rules")->capture_default_str();
        verb->add_option("--until", options->until,
                         "Last block in which the vote counts, the same for all operators "
                         "(default: the same for approvals within 100,000 blocks)");
    }
    adopt_verb->add_option("--approval", options->approvals,
                           "Approval that `rules approve` printed; may be repeated");
    adopt_verb->add_option(
        "--without", options->without,
        "Id of a node that does not know the new rules, and will stop; may be repeated");
    adopt_verb->add_flag("--json", options->json, "Print JSON");
    add_wait_option(*adopt_verb, options->wait_ms);
    on_verb(*show, chosen, options, show_rules);
    on_verb(*approve_verb, chosen, options, approve);
    on_verb(*adopt_verb, chosen, options, adopt);
}

}  // namespace holdfast::app

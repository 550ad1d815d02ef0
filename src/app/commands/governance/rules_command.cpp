// holdfast rules: shows the rules of execution, and which nodes know newer ones, and sends votes
// for them.
#include <memory>

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/operator_approvals.h"
#include "app/commands/governance/rules.h"
#include "app/commands/verbs.h"
#include "app/config/keys.h"
#include "app/proposals/delivery.h"
#include "app/proposals/rules_checks.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::app {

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

Result<RulesSubject> draft_rules(const LedgerClient& client, const RulesArguments& options) {
    TRY(check_adoptable(client, {options.number}));
    const auto head = TRY(fetch_number(*client.rpc, "eth_blockNumber"));
    const Height until(options.until != 0 ? options.until : (head / until_step + 2) * until_step);
    return RulesSubject{.ledger = client.id, .until = until, .change = {{options.number}}};
}

Result<ExitCode> show_rules(const RulesArguments& options) {
    const auto connected = connect_to(endpoints_of(options.connection), options.key);
    const auto response = TRY(fetch_rules(*connected));
    if (options.json) return print_json(response.whole);
    print_out("rules {} apply; this node knows rules up to {}\n", response.in_force.number,
              response.known.number);
    if (const std::string risk = risk_under(response.in_force); !risk.empty())
        print_out("{}: vote for rules {}\n", risk, chain::final_rules.number);
    for (const auto& [id, known] : response.members)
        print_out("node {}: {}\n", id,
                  known ? fmt::format("knows rules up to {}", *known)
                        : "unknown; it is away, or runs the first release");
    return ExitCode::ok;
}

Result<ExitCode> approve(const RulesArguments& options) {
    const auto key = TRY(read_account_key(options.key));
    const auto client = TRY(connect_ledger(endpoints_of(options.connection), options.key));
    const auto subject = TRY(draft_rules(client, options));
    const Address account = account_of(key);
    if (!chain::is_operator(client.members, account))
        return fail(errc::rules_bad_approval,
                    to_hex0x(account.view()) + " operates no member of this ledger");
    const auto genesis = TRY(fetch_genesis_of(*client.rpc));
    print_err("{}", activated_contracts(genesis, client.rules, {options.number}));
    const auto signature = TRY(key.sign(digest_of(subject, {})));
    print_err(
        "{}\n"
        "Send this approval to the operator who runs: holdfast rules adopt --number {} "
        "--until {} --approval ...\n",
        subject_text(subject), options.number, subject.until);
    print_out("{}\n", to_hex0x(chain::encode_approval(signature)));
    return ExitCode::ok;
}

/// Decodes the approvals, and checks that there are enough before a transaction costs gas.
Result<ApprovalSignatures> gather(const RulesArguments& options, const LedgerClient& client,
                                  const RulesSubject& subject, const crypto::AccountKey& key) {
    const Hash32 digest = digest_of(subject, {});
    ApprovalSignatures approvals;
    approvals.push_back(TRY(key.sign(digest)));
    for (const std::string& text : options.approvals) {
        const auto approval = read_approval(text);
        if (!approval)
            return fail(errc::rules_bad_approval, "\"" + text + "\" is not 65 bytes in hex");
        if (chain::approving_operators(digest, std::array{*approval}, client.members).empty())
            return fail(errc::rules_bad_approval,
                        fmt::format("{} is not an operator's approval of: {} Use --number and "
                                    "--until as `rules approve` printed them",
                                    text, subject_text(subject)));
        approvals.push_back(*approval);
    }
    const auto operators = chain::approving_operators(digest, approvals, client.members);
    const chain::QuorumRule rule = chain::quorum_rule_of(client.engine);
    if (chain::is_operator_quorum(operators, client.members, rule)) return approvals;
    return fail(errc::rules_not_enough,
                fmt::format("approved by {} so far, but {} are needed; each of the others must "
                            "run: holdfast rules approve --number {} --until {} --key KEY",
                            operators.size(),
                            rule == chain::QuorumRule::majority
                                ? "more than half of the operators"
                                : "those of more than two thirds of the weight",
                            options.number, subject.until));
}

Result<ExitCode> adopt(const RulesArguments& options, Action& action) {
    const auto key = TRY(read_account_key(options.key));
    const auto client = TRY(connect_ledger(endpoints_of(options.connection), options.key));
    // The default of --until depends on the newest block.
    const Step vote{
        .to = ledger::rules_address(),
        .wait_ms = options.wait_ms,
        .is_same = same_but_approvals(ledger::encode_rules_vote({.rules = {options.number}}), {1})};
    const auto send = [&]() -> Result<Executed> {
        const auto subject = TRY(draft_rules(client, options));
        TRY(check_rules_known(client, {options.number}, options.without));
        const auto approvals = TRY(gather(options, client, subject, key));
        return send_approvals(
            client, subject, approvals,
            {.action = action, .payer = key, .wait_ms = options.wait_ms, .is_same = vote.is_same});
    };
    const Executed done = TRY(action.once(*client.rpc, account_of(key), vote, send));
    json::object result{{"rules", options.number}, {"fromBlock", done.height() + 1}};
    done.add_reference(result);
    if (options.json) return print_json(result);
    print_out("rules {} apply from block {} on\n", options.number, done.height() + 1);
    return ExitCode::ok;
}

}  // namespace

void add_rules_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<RulesArguments>();
    CliCommand command(app, "rules", "Show the rules of execution, and vote for new ones");
    const auto operator_verb = [&](CliCommand verb) {
        return verb.rpc(options->connection)
            .key(options->key, "an operator", opt::required)
            .option("--number", options->number, "Number of the rules", opt::shows_default)
            .option("--until", options->until,
                    "Last block in which the vote counts, the same for all operators "
                    "(default: the same for approvals within 100,000 blocks)");
    };
    command.verb("show", "Show the current rules, and those each node knows")
        .runs(chosen, options, show_rules)
        .rpc(options->connection)
        .json(options->json);
    operator_verb(command.verb("approve", "Print an operator's approval of newer rules")
                      .runs(chosen, options, approve));
    operator_verb(command.verb("adopt", "Send the vote, with the approvals of a quorum")
                      .sends(chosen, options, adopt))
        .option("--approval", options->approvals,
                "Approval that `rules approve` printed; may be repeated")
        .option("--without", options->without,
                "Id of a node that does not know the new rules, and will stop; may be repeated")
        .json(options->json)
        .wait_ms(options->wait_ms);
}

}  // namespace holdfast::app

// Shows the engines, asks for one, and warns about choices that are rarely intended.
#include "app/setup/engine_choice.h"

#include <array>
#include <charconv>
#include <istream>
#include <ostream>

#include <fmt/format.h>

#include "app/config/chain_ids.h"
#include "app/config/development.h"
#include "app/config/print.h"
#include "app/setup/init.h"
#include "base/check.h"

namespace holdfast::app {
namespace {

using chain::EngineKind;

constexpr std::array facts{
    EngineFacts{EngineKind::bft, 4, "no member: any may lie", "14,600", "3.0 ms"},
    EngineFacts{EngineKind::raft, 3, "every member", "20,500", "1.1 ms"},
    EngineFacts{EngineKind::paxos, 3, "every member", "21,100", "1.0 ms"},
    EngineFacts{EngineKind::pow, 3, "work: any node may join", "", ""},
};

std::string pow_speed_text() {
    const chain::PowParameters pow;
    return fmt::format("a block each {} s, final after {} minutes", pow.interval_ms / 1000,
                       pow.final_depth * pow.interval_ms / 60'000);
}

std::optional<std::string> named(std::string_view response) {
    while (response.ends_with(' ') || response.ends_with('\r')) response.remove_suffix(1);
    while (response.starts_with(' ')) response.remove_prefix(1);
    if (response.empty()) return std::string(chain::to_string(facts.front().engine));
    if (chain::engine_kind_from(response)) return std::string(response);
    size_t number = 0;
    const auto [end, error] =
        std::from_chars(response.data(), response.data() + response.size(), number);
    if (error != std::errc{} || end != response.data() + response.size() || number == 0 ||
        number > facts.size())
        return std::nullopt;
    return std::string(chain::to_string(facts[number - 1].engine));
}

}  // namespace

std::span<const EngineFacts> engine_facts() {
    return facts;
}

chain::Tolerance tolerance_with(EngineKind engine, size_t nodes) {
    CHECK(nodes > 0, "a ledger has members");
    if (engine == EngineKind::pow) return {.failing = nodes - 1, .lying = (nodes - 1) / 2};
    chain::MemberSet members;
    members.members.resize(nodes);
    return chain::tolerance_of(members, engine);
}

std::string engines_text(std::optional<size_t> nodes) {
    std::string text = fmt::format("     {:<6} {:>5}  {:>11}  {:>7}  {:<24}  {}\n", "", "nodes",
                                   "may be down", "may lie", "trusts", "transfers");
    for (size_t i = 0; i < facts.size(); ++i) {
        const EngineFacts& one = facts[i];
        const size_t count = nodes.value_or(one.nodes_usual);
        const chain::Tolerance borne = tolerance_with(one.engine, count);
        const bool is_work = one.engine == EngineKind::pow;
        text += fmt::format("  {}  {:<6} {:>5}  {:>11}  {:>7}  {:<24}  {}\n", i + 1,
                            chain::to_string(one.engine), count, borne.failing,
                            is_work ? "< half" : std::to_string(borne.lying), one.trusts,
                            is_work ? pow_speed_text()
                                    : fmt::format("{} a second, a lone one in {}",
                                                  one.transfers_per_second, one.transfer_latency));
    }
    return text + "Speeds are of 3 or 4 nodes that share two cores.\n";
}

std::string prompt_for_engine(std::istream& in, std::ostream& out, std::optional<size_t> nodes) {
    out << "How should the nodes agree? This cannot be changed later. "
           "See docs/concepts/engines.md.\n\n"
        << engines_text(nodes) << "\nNumber or name [bft]: " << std::flush;
    std::string response;
    while (std::getline(in, response)) {
        if (auto engine = named(response)) return *engine;
        out << "1 to " << facts.size() << ", or a name from the list [bft]: " << std::flush;
    }
    out << '\n';
    return *named({});
}

std::vector<std::string> warnings_about(const InitOptions& options, size_t nodes) {
    std::vector<std::string> warnings;
    if (chain::RuleSet{options.rules} > chain::final_rules)
        warnings.push_back(
            fmt::format("this ledger is a trial: rules {} may still change, and then no later "
                        "program opens it; to keep it, begin with --rules {}",
                        options.rules, chain::final_rules.number));
    if (options.dev) return warnings;
    const auto engine = chain::engine_kind_from(options.engine);
    if (engine && nodes > 1 && tolerance_with(*engine, nodes).failing == 0) {
        size_t enough = nodes;
        while (tolerance_with(*engine, enough).failing == 0) ++enough;
        warnings.push_back(fmt::format(
            "with {} and {} nodes, one node down stops the ledger; {} nodes go on without one",
            options.engine, nodes, enough));
    }
    if ((options.policy == "pos" || options.policy == "dpos") && options.stake_ether == 0)
        warnings.push_back(fmt::format(
            "the founders have 1 ether at stake each, and by {} a larger stake has more weight: "
            "one newcomer whose node is down could stop the ledger. Give them more: --stake 1000",
            options.policy));
    const auto network = network_with(options.chain_id);
    // A network that moves here keeps its id.
    const bool is_moved = !options.state.empty() && options.chain_id != development_chain_id;
    if (network && !is_moved)
        warnings.push_back(
            fmt::format("chain id {} is that of {}: a transaction signed for one of the two "
                        "ledgers is valid on "
                        "the other. For an id that no known network has: --chain-id {}",
                        options.chain_id, *network, free_chain_id()));
    return warnings;
}

void print_warnings(const std::vector<std::string>& warnings) {
    for (const std::string& warning : warnings) print_err("holdfast: warning: {}\n", warning);
    if (!warnings.empty())
        print_err(
            "holdfast: to change this, delete the new folder before the first start, and run "
            "`holdfast init` again\n");
}

}  // namespace holdfast::app

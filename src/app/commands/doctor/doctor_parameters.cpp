// Older rules accepted values that rules 8 refuse, and a ledger keeps them until a vote.
#include <set>

#include <fmt/format.h>

#include "app/client/json_at.h"
#include "app/client/parameter_effects.h"
#include "app/commands/doctor/doctor.h"
#include "chain/genesis/term_limits.h"

namespace holdfast::app {

std::vector<Diagnosis> examine_parameters(RpcClient& client, const boost::json::value& status) {
    const auto kind = chain::engine_kind_from(text_at(status, "/engine"));
    const auto response = client.call("holdfast_parameters");
    if (!kind || !response) return {};
    const chain::EngineKind engine = *kind;
    const auto terms = read_ledger_terms(*response, engine);
    if (!terms) return {};
    std::vector<Diagnosis> all;
    const auto report = [&](const std::vector<chain::LimitViolation>& excesses,
                            const std::string& when) {
        for (const chain::LimitViolation& one : excesses)
            all.push_back(
                {.subject = "parameters",
                 .health = Health::warning,
                 .found = fmt::format("{}{} {}", when, one.name, one.why),
                 .repair = !chain::traits_of(engine).has_operators
                               ? "with proof of work, only a new ledger can have another value"
                               : "the operators should vote for a value within the limit: "
                                 "`holdfast parameters change`, from rules 7 on"});
    };
    report(chain::excesses_of(terms->now, engine), "");
    std::set<Height> blocks;
    for (const ledger::Decision& one : terms->later) blocks.insert(one.from);
    chain::ChainParams before = terms->now;
    for (const Height block : blocks) {
        const chain::ChainParams then = ledger::terms_at(terms->now, terms->later, block, engine);
        report(chain::new_excesses(before, then, engine), fmt::format("from block {} on, ", block));
        before = then;
    }
    return all;
}

}  // namespace holdfast::app

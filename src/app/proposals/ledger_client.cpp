// Nodes of the first release do not report their rules.
#include "app/proposals/ledger_client.h"

#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/client/fetch_status.h"
#include "app/config/clocks.h"
#include "app/proposals/errors.h"

namespace holdfast::app {

Result<LedgerClient> connect_ledger(const std::vector<std::string>& endpoints,
                                    const std::string& reader) {
    LedgerClient client{.rpc = connect_to(endpoints, reader)};
    client.id = TRY(fetch_ledger_id(*client.rpc));
    const auto listed = TRY(client.rpc->fetch<MembersResponse>("holdfast_members"));
    for (const auto& one : listed.members) {
        chain::Member& member = client.members.members.emplace_back(one.member);
        member.operator_account = one.replaced_by.value_or(member.operator_account);
        if (!one.name.empty()) client.names[member.id] = one.name;
    }
    const auto node = TRY(fetch_whole_status(*client.rpc)).facts.value();
    client.engine = chain::engine_kind_from(node.engine).value_or(client.engine);
    client.self = node.self;
    const auto rules = client.rpc->fetch<RulesResponse>("holdfast_rules");
    if (rules || !rules.error().is(RpcFailure::unknown_method)) client.rules = TRY(rules).in_force;
    return client;
}

Result<LedgerClients> deciding_ledgers(const LedgerClients& all, const Subject& subject) {
    LedgerClients deciding;
    for (const Hash32& id : ledgers_of(subject)) {
        const auto found = std::ranges::find(all, id, &LedgerClient::id);
        if (found == all.end())
            return fail(
                errc::proposal_other_ledger,
                fmt::format("ledger {} decides this: name one of its nodes with {}",
                            to_hex0x(id.view()), change_of(subject) ? "--rpc" : "--ledger"));
        deciding.push_back(*found);
    }
    return deciding;
}

std::set<Address> operators_of(const LedgerClients& clients) {
    std::set<Address> all;
    for (const LedgerClient& client : clients) all.merge(chain::operators_of(client.members));
    return all;
}

uint64_t unix_time_s() {
    return unix_time_ms() / 1000;
}

}  // namespace holdfast::app

// The rules in force, and the newest that members know. Operators check them before they vote.
#include "api/methods/methods.h"
#include "api/methods/status_replies.h"
#include "api/wire/json.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::api::method {
namespace {

std::string rules_json(const node::NodeStatus& status, chain::RuleSet in_force) {
    JsonOut out;
    out.object().key("rules").number(in_force.number);
    out.key("known").number(status.newest_rules.number);
    out.key("members").array();
    for (const chain::Member& member : status.members.members) {
        const auto reported = std::ranges::find(status.peers_know, member.id,
                                                &std::pair<NodeId, chain::RuleSet>::first);
        out.object().key("id").number(member.id.value).key("known");
        if (member.id == status.self)
            out.number(status.newest_rules.number);
        else if (reported != status.peers_know.end())
            out.number(reported->second.number);
        else
            out.null();
        out.end_object();
    }
    return out.end_array().end_object().take();
}

}  // namespace

// A client can read a vote's receipt from the store before the status has that block.
void rules(Service& service, const Call& call) {
    with_status(service, [call](Service& self, const node::NodeStatus& status) {
        const auto refuse = [call](const Error& error) { call.reply(rpc_fail(error)); };
        if (is_blank(status)) return refuse(no_status());
        const auto read = [call, status,
                           &backend = self.backend()](const ledger::LedgerView& reader) {
            const auto stored = ledger::rules_after(reader.head(), reader, backend.genesis());
            return [call, text = rules_json(status, std::max(status.rules, stored))] {
                call.reply(text);
            };
        };
        self.read_briefly(read, refuse);
    });
}

}  // namespace holdfast::api::method

// The rules in force, and the newest that members know. Operators check them before they vote.
#include "api/methods/methods.h"
#include "api/methods/status_replies.h"
#include "api/wire/json.h"

namespace holdfast::api::method {

void rules(Service& service, const Call& call) {
    reply_from_status(service, call, [](const node::NodeStatus& status) {
        JsonOut out;
        out.object().key("rules").number(status.rules.number);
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
    });
}

}  // namespace holdfast::api::method

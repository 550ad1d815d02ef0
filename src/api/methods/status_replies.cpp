// Replies from the node's status.
#include "api/methods/status_replies.h"

#include "console/overview.h"

namespace holdfast::api {

void reply_from_status(Service& service, const Call& call,
                       std::string (*write)(const node::NodeStatus& status)) {
    service.backend().status([call, write](const node::NodeStatus& status) {
        call.reply(is_blank(status) ? RpcResult(rpc_fail(no_status())) : RpcResult(write(status)));
    });
}

node::NodeStatus status_for(const Caller& caller, node::NodeStatus status) {
    if (!caller.refusal) return status;
    for (std::string* text : {&status.problem, &status.agreement.note})
        *text = console::without_details(*text);
    return status;
}

}  // namespace holdfast::api

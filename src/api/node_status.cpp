// A blank status has no engine: see NodeAdapter::status.
#include "api/node_status.h"

#include "api/service.h"
#include "console/overview.h"

namespace holdfast::api {

Error no_status() {
    return {node::errc::overloaded, "too many calls wait for the core thread"};
}

void with_status(Service& service, std::function<void(Service&, const node::NodeStatus&)> use) {
    service.backend().status(
        [weak = service.weak_from_this(), use = std::move(use)](node::NodeStatus status) {
            const auto self = weak.lock();
            if (self == nullptr) return;
            self->post([weak, use, status = std::move(status)] {
                if (const auto late = weak.lock()) use(*late, status);
            });
        });
}

void reply_from_status(Service& service, const Call& call,
                       std::string (*write)(const node::NodeStatus& status)) {
    service.backend().status([call, write](const node::NodeStatus& status) {
        call.reply(is_blank(status) ? Answer(rpc_fail(no_status())) : Answer(write(status)));
    });
}

node::NodeStatus status_for(const Caller& caller, node::NodeStatus status) {
    if (!caller.refusal) return status;
    for (std::string* text : {&status.trouble, &status.agreement.note})
        *text = console::without_details(*text);
    return status;
}

}  // namespace holdfast::api

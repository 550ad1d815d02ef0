// A blank status has no engine: see NodeAdapter::status.
#include "api/service/node_status.h"

#include <algorithm>

#include "api/service/telemetry.h"

namespace holdfast::api {

Error no_status() {
    return {node::errc::overloaded, "too many calls wait for the core thread"};
}

void with_status(Service& service, std::function<void(Service&, const node::NodeStatus&)> use) {
    service.backend().status(
        [weak = service.weak_from_this(), use = std::move(use)](node::NodeStatus status) {
            const auto self = weak.lock();
            if (self == nullptr) return;
            self->post([weak, use, status = std::move(status)]() mutable {
                const auto late = weak.lock();
                if (late == nullptr) return;
                if (const auto& telemetry = late->config().telemetry)
                    telemetry->add_non_voters(status);
                use(*late, status);
            });
        });
}

std::string sync_progress(const node::PublicStatus::Facts& status, const Backend& backend) {
    if (status.state != node::NodeState::syncing && backend.check_current()) return "false";
    JsonOut out;
    out.object().key("startingBlock").quantity(status.head);
    out.key("currentBlock").quantity(status.head);
    out.key("highestBlock").quantity(std::max(status.sync_target, status.head)).end_object();
    return out.take();
}

std::string sync_notice(const node::NodeStatus& status, const Backend& backend) {
    const auto facts = node::public_part_of(status).facts;
    std::string progress = facts ? sync_progress(*facts, backend) : "false";
    if (progress == "false") return progress;
    JsonOut out;
    out.object().key("syncing").boolean(true).key("status").raw(progress);
    return out.end_object().take();
}

}  // namespace holdfast::api

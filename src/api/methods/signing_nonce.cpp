// A linearizable read comes first. It is repeated while the members elect a leader, because clients
// do not repeat a request that was refused.
#include "api/methods/signing_nonce.h"

namespace holdfast::api {
namespace {

constexpr Duration confirmation_pause = 50ms;
/// Longer than one read may take. Within this time, a node notices that it is cut off.
constexpr Duration confirmation_time_max = 6s;

/// With the header Holdfast-Consistency, a client has either waited already, or does not want to.
bool leaves_safety_to_node(const Call& call) {
    return call.retries() == Retries::safe && call.caller().consistency == Consistency::usual;
}

void confirm_until(Service& service, const Call& call, Instant end,
                   const std::function<void(Status)>& then) {
    if (const Status current = call.check_current(); !current) return then(current);
    const auto self = service.shared_from_this();
    const auto on_result = [self, call, end, then](const Result<Height>& point) {
        if (point) return then({});
        const bool may_pass = point.error().code == node::errc::no_leader ||
                              point.error().code == node::errc::read_timeout;
        const auto again = [self, call, end, then] { confirm_until(*self, call, end, then); };
        if (may_pass && self->now() < end && !call.is_over() &&
            self->later(confirmation_pause, again))
            return;
        then(std::unexpected(point.error()));
    };
    service.backend().linearizable_if_offered([self, on_result](const Result<Height>& point) {
        self->dispatch([on_result, point] { on_result(point); });
    });
}

}  // namespace

void await_acknowledged(Service& service, const Call& call,
                        const std::function<void(Status)>& then) {
    if (!leaves_safety_to_node(call)) return then(call.check_current());
    confirm_until(service, call, service.now() + confirmation_time_max, then);
}

void read_signing_nonce(Service& service, const Call& call, const Address& account,
                        std::function<void(uint64_t)> then) {
    const auto self = service.shared_from_this();
    auto on_nonce = [call, then = std::move(then)](const Result<uint64_t>& nonce) {
        if (!nonce) return call.reply(rpc_fail(nonce.error()));
        then(*nonce);
    };
    await_acknowledged(service, call,
                       [self, call, account, on_nonce = std::move(on_nonce)](const Status& waited) {
                           if (!waited) return call.reply(rpc_fail(waited.error()));
                           self->backend().next_nonce(account, on_nonce);
                       });
}

}  // namespace holdfast::api

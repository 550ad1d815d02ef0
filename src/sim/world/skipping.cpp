// The inputs and messages of `bft` that concern slow members, and notices of certificates.
#include "sim/world/skipping.h"

#include "consensus/bft/messages.h"

namespace holdfast::sim {
namespace {

bool is_newer_message(const Buffer& bytes) {
    const auto body = bft::decode(*bytes);
    return body && (std::holds_alternative<bft::SkipRequest>(*body) ||
                    std::holds_alternative<bft::CertificateNotice>(*body) ||
                    std::holds_alternative<bft::CertificateRequest>(*body));
}

}  // namespace

consensus::Input false_alarm(NodeId self, uint64_t nodes, NodeId leader, Random& random) {
    using enum consensus::AdminAction;
    if (random.chance(1, 2))
        return consensus::Received{NodeId(self.value % nodes + 1),
                                   bft::encode(bft::SkipRequest{bft::SkipReason::disk})};
    if (random.chance(1, 2)) {
        constexpr std::array actions{execution_lags, execution_ready, proposal_overdue};
        return consensus::Admin{.action = actions.at(random.below(actions.size())),
                                .target = leader};
    }
    consensus::Neighbours connected;
    for (NodeId id(1); id.value <= nodes; ++id)
        if (id != self && random.chance(3, 4)) connected.reachable.push_back(id);
    return connected;
}

bool is_unknown_to_older(const consensus::Input& input) {
    if (const auto* received = std::get_if<consensus::Received>(&input))
        return is_newer_message(received->bytes);
    return std::holds_alternative<consensus::Admin>(input) ||
           std::holds_alternative<consensus::Neighbours>(input);
}

void erase_unknown_to_older(consensus::Effects& effects) {
    std::erase_if(effects, [](const consensus::Effect& effect) {
        const auto* send = std::get_if<consensus::Send>(&effect);
        return send != nullptr && is_newer_message(send->bytes);
    });
}

}  // namespace holdfast::sim

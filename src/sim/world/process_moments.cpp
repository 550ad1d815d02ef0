// Moments of a process that an ambush can wait for (plan/plan_draw_ambushes.cpp).
#include "base/sometimes.h"
#include "sim/world/process.h"

namespace holdfast::sim {

void Process::look_at_leader() {
    if (engine_ == nullptr) return;  // it catches up to a recovery
    const NodeId leader = engine_->leader();
    if (leader == NodeId{} || std::exchange(leader_, leader) == leader) return;
    ++leaders_;
    if (leader == machine_.id_)
        HF_SOMETIMES("sim.leads");
    else
        HF_SOMETIMES("sim.new_leader");
}

void Process::look_at_message(const Buffer& message) const {
    static const uint8_t blocks = node::encode_message(node::BlocksReply{})->front(),
                         request = node::encode_message(node::ChunkRequest{})->front(),
                         chunk = node::encode_message(node::ChunkReply{})->front();
    if (message->empty()) return;
    if (message->front() == blocks) HF_SOMETIMES("sim.blocks_arrive");
    if (message->front() == request) HF_SOMETIMES("sim.chunk_asked");
    if (message->front() != chunk) return;
    HF_SOMETIMES("sim.chunk_arrives");
    const auto read = node::decode_message(*message);
    if (!read) return;
    const auto& reply = std::get<node::ChunkReply>(*read);
    if (!reply.cursor.empty()) HF_SOMETIMES("sim.second_chunk");
    if (reply.next.empty()) HF_SOMETIMES("sim.last_chunk");
}

}  // namespace holdfast::sim

// Engines for a node's tests: one that does what its script says, and the smallest that orders
// anything.
#pragma once

#include <functional>

#include "consensus/engine.h"
#include "node/testing/doubles_test.h"

namespace holdfast::node::testing {

/// Does what its script says; remembers what it was told.
class ScriptedEngine final : public consensus::Engine {
  public:
    using Script = std::function<void(const consensus::Input&, consensus::Effects&)>;
    explicit ScriptedEngine(Script script) : script_(std::move(script)) {}
    void step(Instant /*now*/, consensus::Input input, consensus::Effects& out) override {
        script_(input, out);
    }
    [[nodiscard]] consensus::EngineStatus status() const override { return {.role = "scripted"}; }
    [[nodiscard]] consensus::Probe probe() const override { return {}; }

  private:
    Script script_;
};

/// The smallest engine that orders payloads: node 1 proposes, and the others accept. It persists
/// its proposals, and asks to catch up when it learns of a position beyond the next.
class DictatorEngine final : public consensus::Engine {
  public:
    DictatorEngine(NodeId self, std::vector<NodeId> others, Height applied)
        : self_(self), others_(std::move(others)), next_(applied.next()) {}

    void start(consensus::Effects& out) { request_payload(out); }
    void step(Instant /*now*/, consensus::Input input, consensus::Effects& out) override {
        if (auto* ready = std::get_if<consensus::PayloadReady>(&input)) propose(*ready, out);
        if (auto* received = std::get_if<consensus::Received>(&input)) follow(*received, out);
        if (auto* read = std::get_if<consensus::Read>(&input))
            out.emplace_back(consensus::ReadAt{.id = read->id, .height = next_.previous()});
        if (auto* changed = std::get_if<consensus::MembersChanged>(&input))
            members_changed_ = *changed;
        if (auto* synced = std::get_if<consensus::Synced>(&input))
            if (synced->position >= next_) next_ = synced->position.next();
        if (auto* reported = std::get_if<consensus::SilentMembers>(&input))
            silent = reported->members;
        if (std::holds_alternative<consensus::Durable>(input) && self_.value == 1)
            request_payload(out);
    }
    [[nodiscard]] consensus::EngineStatus status() const override { return {.role = "dictator"}; }
    [[nodiscard]] consensus::Probe probe() const override { return {}; }
    [[nodiscard]] std::vector<NodeId> counted() const override {
        std::vector<NodeId> ids{self_};
        if (!members_changed_) return others_;
        for (const auto& voter : members_changed_->members.voters) ids.push_back(voter.id);
        return ids;
    }
    [[nodiscard]] NodeId leader() const override { return leader_known ? NodeId(1) : NodeId{}; }
    [[nodiscard]] const std::optional<consensus::MembersChanged>& members_changed() const {
        return members_changed_;
    }

    [[nodiscard]] Height next() const { return next_; }

    bool leader_known = false;
    std::vector<NodeId> silent;  ///< as it was told last

  private:
    void request_payload(consensus::Effects& out) {
        if (self_.value != 1) return;
        out.emplace_back(consensus::NeedPayload{.request_id = ++last_request_id_,
                                                .ancestors = {},
                                                .bytes_max = chain::payload_bytes_max});
    }
    void propose(const consensus::PayloadReady& ready, consensus::Effects& out) {
        ByteWriter message;
        message.ordinal(next_);
        message.raw(*ready.payload);
        const Buffer bytes = make_buffer(message.take());
        out.emplace_back(consensus::Persist{.token = ++last_token_, .record = bytes});
        for (const NodeId to : others_) out.emplace_back(consensus::Send{.to = to, .bytes = bytes});
        deliver(ready.payload, out);
    }
    void follow(const consensus::Received& received, consensus::Effects& out) {
        ByteReader in(*received.bytes);
        const auto position = in.ordinal<Height>();
        if (position > next_)
            out.emplace_back(
                consensus::CatchUp{.from = next_, .upto = position, .source = received.from});
        if (position == next_) deliver(make_buffer(to_bytes(in.rest())), out);
    }
    void deliver(const Buffer& payload, consensus::Effects& out) {
        out.emplace_back(consensus::Deliver{.position = next_,
                                            .payload = payload,
                                            .origin = {.proposer = NodeId(1)},
                                            .checkpoint = to_bytes(std::string_view("mark"))});
        out.emplace_back(consensus::Final{next_});
        ++next_;
    }

    NodeId self_;
    std::vector<NodeId> others_;
    Height next_;
    consensus::RequestId last_request_id_;
    consensus::Token last_token_;
    std::optional<consensus::MembersChanged> members_changed_;
};

}  // namespace holdfast::node::testing

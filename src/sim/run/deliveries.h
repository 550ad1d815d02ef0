// For checks of recoveries: an observer that judges nothing.
#pragma once

#include <algorithm>
#include <map>

#include "sim/plan/observer.h"
#include "sim/world/disk.h"

namespace holdfast::sim {

/// All payloads that any node delivered.
class Deliveries final : public Checker {
  public:
    [[nodiscard]] std::string_view name() const override { return "deliveries"; }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects)
            if (const auto* it = std::get_if<consensus::Deliver>(&effect)) {
                if (payloads.empty() || it->position > payloads.rbegin()->first) first = node;
                payloads.insert_or_assign(it->position, it->payload);
            }
    }
    [[nodiscard]] bool is_in(const JournalDisk& journal, Height height) const {
        const auto payload = payloads.find(height);
        return payload != payloads.end() && std::ranges::any_of(journal.list(), [&](uint64_t file) {
                   const Bytes bytes = journal.read(file);
                   return !std::ranges::search(bytes, *payload->second).empty();
               });
    }
    std::map<Height, Buffer> payloads;
    NodeId first;  ///< that delivered the newest
};

}  // namespace holdfast::sim

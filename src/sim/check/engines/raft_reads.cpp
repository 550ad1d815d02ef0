// R-RI: a read gets a height at or above everything that was final anywhere when it was asked.
#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class ReadIndex final : public Checker {
  public:
    explicit ReadIndex(std::string_view name) : name_(name) {}
    [[nodiscard]] std::string_view name() const override { return name_; }

    void on_start(NodeId node, const NodeStart& /*start*/) override { requested_[node].clear(); }
    void on_input(NodeId node, const consensus::Input& input) override {
        if (const auto* read = std::get_if<consensus::Read>(&input))
            requested_[node][read->id] = final_;
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                final_ = std::max(final_, deliver->position);
            if (const auto* refused = std::get_if<consensus::ReadRefused>(&effect))
                requested_[node].erase(refused->id);
            if (const auto* at = std::get_if<consensus::ReadAt>(&effect)) responded(node, *at);
        }
    }

  private:
    void responded(NodeId node, const consensus::ReadAt& at) {
        auto& requested = requested_[node];
        const auto place = requested.find(at.id);
        if (place == requested.end())
            return violated(
                fmt::format("node {} answers read {}, which was not requested", node, at.id));
        if (at.height < place->second)
            violated(fmt::format("node {} places read {} at {}, and {} was final when it was asked",
                                 node, at.id, at.height, place->second));
        requested.erase(place);
    }
    std::string_view name_;
    std::map<NodeId, std::map<consensus::ReadId, Height>> requested_;
    Height final_;  ///< the highest position delivered anywhere
};

}  // namespace

CheckerPtr make_read_index(std::string_view name) {
    return std::make_unique<ReadIndex>(name);
}

}  // namespace holdfast::sim

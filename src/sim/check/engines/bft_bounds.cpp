// I11, I12 and I15: what an engine stores, and what it sends while it makes no progress, stays
// below generous, fixed limits. No timer is set for longer than its cap.
#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t verifying_max = 4200;
constexpr uint64_t fetching_max = 80;
constexpr uint64_t reads_max = 2100;
constexpr uint64_t views_ahead_max = 9;
/// The longest wait is 16 * 4 * 8 times the time that a message may need.
constexpr int64_t deltas_of_a_timer_max = 512;
constexpr Duration extra_wait_max = 10s;
/// To each peer: at once, and in each time that a message may need.
constexpr uint64_t messages_at_once = 1000, messages_in_a_delta = 200;

class BftBounds final : public Checker {
  public:
    explicit BftBounds(const Models& models) : stage_(models.stage), bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-bounds"; }

    void on_start(NodeId node, const NodeStart& /*start*/) override {
        boots_[node] = {.since = stage_.now()};
    }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> effects) override;
    void on_timer(NodeId node, Duration wait) override {
        const Duration delta(static_cast<int64_t>(stage_.plan().delta_us));
        if (wait > delta * deltas_of_a_timer_max + extra_wait_max)
            violated(fmt::format("node {} sets its timer to {} ms", node, wait / 1ms));
    }

  private:
    struct Boot {
        std::pair<uint64_t, uint64_t> view;
        uint64_t delivered = 0;
        Duration since{};
        uint64_t messages_sent = 0;  ///< since then
    };
    void expect(NodeId node, std::string_view what, uint64_t value, uint64_t max) {
        if (value > max)
            violated(fmt::format("node {}: {} is {}, at most {}", node, what, value, max));
    }

    const RunView& stage_;
    std::shared_ptr<const BftModel> bft_;
    std::map<NodeId, Boot> boots_;
};

void BftBounds::on_effects(NodeId node, const consensus::Engine& engine,
                           std::span<const consensus::Effect> effects) {
    // This runs after every event of every node, so it builds no map.
    const consensus::Probe probe = engine.probe();
    const auto value_of = [&probe](std::string_view name) {
        const auto at = std::ranges::find(probe, name, &consensus::Probe::value_type::first);
        return at == probe.end() ? 0 : at->second;
    };
    expect(node, "signatures being checked", value_of("verifying"), verifying_max);
    expect(node, "candidates being fetched", value_of("fetching"), fetching_max);
    expect(node, "reads in the engine", value_of("reads"), reads_max);
    // Certificates of any view are accepted, but honest members have been in that view.
    const std::pair view(value_of("epoch"), value_of("view"));
    const uint64_t highest = std::max(view.second, bft_->highest_view(view.first));
    const uint64_t delivered_view = value_of("delivered_view");
    if (highest > delivered_view)
        expect(node, "views with books", value_of("slots"),
               highest - delivered_view + views_ahead_max);

    Boot& boot = boots_[node];
    const uint64_t delivered = value_of("delivered");
    if (view != boot.view || delivered != boot.delivered)
        boot = {.view = view, .delivered = delivered, .since = stage_.now(), .messages_sent = 0};
    for (const consensus::Effect& effect : effects)
        if (std::holds_alternative<consensus::Send>(effect)) ++boot.messages_sent;
    const auto deltas = static_cast<uint64_t>((stage_.now() - boot.since).count()) /
                        std::max<uint64_t>(1, stage_.plan().delta_us);
    expect(node, "messages sent while it stands still", boot.messages_sent,
           stage_.nodes().size() * (messages_at_once + deltas * messages_in_a_delta));
}

}  // namespace

CheckerPtr make_bft_bounds(const Models& models) {
    return std::make_unique<BftBounds>(models);
}

}  // namespace holdfast::sim

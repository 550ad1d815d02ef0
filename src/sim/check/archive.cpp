// Sealed ranges can always be read, whatever happened to the disks. Once all nodes are healed, each
// has the pieces that it should keep.
#include <fmt/format.h>

#include "crypto/hash.h"
#include "node/node.h"
#include "sim/check/archive_copies.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

/// Nodes are not asked after every event.
constexpr Duration request_interval = 200ms;
/// This tries every choice of machines, so it runs even less often.
constexpr Duration promise_interval = 5s;

class ArchiveKept final : public Checker {
  public:
    explicit ArchiveKept(const Models& models) : stage_(models.stage) {}
    [[nodiscard]] std::string_view name() const override { return "archive"; }

    [[nodiscard]] std::string waits_for() const override {
        if (stage_.now() >= next_request_at_) {
            next_request_at_ = stage_.now() + request_interval;
            waits_for_ = look();
        }
        return waits_for_;
    }
    void at_end() override {
        const std::string lost = permanently_lost();
        if (!lost.empty()) violated("the archive has lost " + lost);
    }

  private:
    [[nodiscard]] std::string permanently_lost() const {
        const std::vector<NodeView> all = stage_.node_views();
        return lost_range(all, all, PiecesCounted::everything);
    }
    [[nodiscard]] static bool has_rot(const env::PieceStore& pieces) {
        return std::ranges::any_of(pieces.list(), [&](const Hash32& name) {
            return crypto::sha256(pieces.read(name).value()) != name;
        });
    }
    /// An operator that reads it may retire so many machines at once.
    [[nodiscard]] std::string wrong_promise() const {
        uint64_t promised = 0;
        for (const NodeId id : stage_.core())
            if (const node::Node* node = stage_.view(id).node; node != nullptr)
                promised = std::max(promised, node->archive().may_lose.value_or(0));
        // What dishonest members claim to keep may be nowhere.
        if (promised == 0 || stage_.plan().byzantine != 0) return {};
        const std::string lost = lost_without_any(stage_.node_views(), promised);
        if (lost.empty()) return {};
        return fmt::format("any {} members may be lost, says a node, and {} would be gone",
                           promised, lost);
    }
    /// As long as some nodes are cut off, they may have the missing pieces. And no node can reach
    /// one that has no stake any more.
    [[nodiscard]] std::string look() const {
        if (!stage_.are_all_healed() || stage_.plan().has_stakes()) return {};
        for (const NodeId id : stage_.core()) {
            if (stage_.view(id).node == nullptr) continue;
            if (has_rot(*stage_.view(id).pieces))
                return fmt::format("node {} has a damaged piece, and takes it for intact", id);
            const node::ArchiveStatus archive = stage_.view(id).node->archive();
            if (archive.lacking + archive.out_of_reach + archive.unread != 0)
                return fmt::format(
                    "node {} lacks pieces of {} ranges, cannot read {} and has not read {}; lost "
                    "permanently: {}",
                    id, archive.lacking, archive.out_of_reach, archive.unread, permanently_lost());
        }
        if (stage_.now() >= promise_at_) {
            promise_at_ = stage_.now() + promise_interval;
            wrong_promise_ = wrong_promise();
        }
        return wrong_promise_;
    }

    const RunView& stage_;
    mutable Duration next_request_at_{}, promise_at_{};
    mutable std::string waits_for_, wrong_promise_;
};

}  // namespace

CheckerPtr make_archive(const Models& models) {
    return std::make_unique<ArchiveKept>(models);
}

}  // namespace holdfast::sim

// Pieces in memory, for tests and the simulator, and ways to damage them.
#pragma once

#include <map>

#include "base/random.h"
#include "env/piece_store.h"

namespace holdfast::env {

class MemoryPieces final : public PieceStore {
  public:
    [[nodiscard]] std::vector<Hash32> list() const override {
        std::vector<Hash32> names;
        names.reserve(pieces_.size());
        for (const auto& [name, bytes] : pieces_) names.push_back(name);
        return names;
    }
    [[nodiscard]] std::optional<Bytes> read(const Hash32& name) const override {
        const auto place = pieces_.find(name);
        if (is_unreadable || place == pieces_.end()) return std::nullopt;
        return place->second;
    }
    bool write(const Hash32& name, ByteView bytes) override {
        if (is_full) return false;
        pieces_.insert_or_assign(name, to_bytes(bytes));
        return true;
    }
    void remove(const Hash32& name) override { pieces_.erase(name); }

    void clear() { pieces_.clear(); }
    /// False: there is nothing to damage.
    bool damage_one(Random& random) {
        if (pieces_.empty()) return false;
        Bytes& bytes =
            std::next(pieces_.begin(), static_cast<std::ptrdiff_t>(random.below(pieces_.size())))
                ->second;
        if (bytes.empty()) return false;
        bytes[random.below(bytes.size())] ^= static_cast<uint8_t>(1U << random.below(8));
        return true;
    }

    bool is_full = false;
    bool is_unreadable = false;

  private:
    std::map<Hash32, Bytes> pieces_;
};

}  // namespace holdfast::env

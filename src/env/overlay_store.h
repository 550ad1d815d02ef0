// Writes on top of a store that does not change: to see the effect of something without storing it.
#pragma once

#include <array>
#include <map>

#include "env/state_store.h"

namespace holdfast::env {

/// For one thread, and only as long as `below` does not change.
class OverlayStore final : public StateStore {
  public:
    explicit OverlayStore(const StateView& below) : below_(below) {}

    [[nodiscard]] std::optional<Bytes> get(Column column, ByteView key) const override;
    void scan(Column column, ByteView from,
              const std::function<bool(ByteView key, ByteView value)>& visit) const override;
    void write(Batch batch) override;
    void flush() override {}
    void erase_range(Column column, ByteView from, ByteView to) override;
    [[nodiscard]] std::shared_ptr<const StateView> snapshot() const override;

  private:
    using Table = std::map<Bytes, std::optional<Bytes>, ByteOrder>;  ///< null: deleted
    const StateView& below_;
    std::array<Table, column_count> tables_;
};

}  // namespace holdfast::env

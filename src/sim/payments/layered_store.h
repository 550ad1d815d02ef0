// A store that has only its own writes, on top of another one that no longer changes. So a ledger
// can continue from one state in many ways, and no state is copied.
#pragma once

#include <array>
#include <map>

#include "env/state_store.h"

namespace holdfast::sim::payments {

class LayeredStore final : public env::StateStore {
  public:
    /// Null: the store is empty.
    explicit LayeredStore(std::shared_ptr<const LayeredStore> below) : below_(std::move(below)) {}

    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override;
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override;
    void write(env::Batch batch) override;
    void flush() override {}
    void erase_range(env::Column column, ByteView from, ByteView to) override;
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        return std::make_shared<const LayeredStore>(*this);
    }

  private:
    /// A null value hides those below.
    using Table = std::map<Bytes, std::optional<Bytes>, ByteOrder>;
    [[nodiscard]] const Table& table(env::Column column) const {
        return tables_[static_cast<size_t>(column)];
    }

    std::shared_ptr<const LayeredStore> below_;
    std::array<Table, env::column_count> tables_;
};

}  // namespace holdfast::sim::payments

// One lock around everything.
#include "dev/locked_store.h"

#include <algorithm>

#include "base/check.h"
#include "crypto/hash.h"
#include "ledger/history/block_records.h"
#include "ledger/state/store_layout.h"

namespace holdfast::dev {

class LockedStore::View final : public env::StateView {
  public:
    explicit View(std::shared_ptr<Shared> shared)
        : shared_(std::move(shared)), view_(shared_->store.snapshot()), rows_(shared_->rows) {}
    ~View() override {
        const MutexLock lock(shared_->mutex);
        view_.reset();
    }
    View(const View&) = delete;
    View& operator=(const View&) = delete;

    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        {
            const MutexLock lock(shared_->mutex);
            if (auto value = view_->get(column, key)) return value;
        }
        return find_in(*rows_, column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        const MutexLock lock(shared_->mutex);
        view_->scan(column, from, visit);
    }

  private:
    std::shared_ptr<Shared> shared_;
    std::shared_ptr<const env::StateView> view_;
    std::shared_ptr<const Rows> rows_;
};

std::optional<Bytes> LockedStore::find_in(const Rows& rows, env::Column column, ByteView key) {
    for (const auto& row : rows)
        if (auto value = row->record(column, key)) return value;
    return std::nullopt;
}

void LockedStore::add(std::shared_ptr<const EmptyBlocks> row) {
    const MutexLock lock(shared_->mutex);
    Rows rows = *shared_->rows;
    rows.push_back(std::move(row));
    shared_->rows = std::make_shared<const Rows>(std::move(rows));
}

std::shared_ptr<const EmptyBlocks> LockedStore::newest_row() const {
    const MutexLock lock(shared_->mutex);
    return shared_->rows->empty() ? nullptr : shared_->rows->back();
}

void LockedStore::remove_newest_row() {
    const MutexLock lock(shared_->mutex);
    Rows rows = *shared_->rows;
    rows.pop_back();
    shared_->rows = std::make_shared<const Rows>(std::move(rows));
}

std::optional<Bytes> LockedStore::get(env::Column column, ByteView key) const {
    const MutexLock lock(shared_->mutex);
    if (auto value = shared_->store.get(column, key)) return value;
    return find_in(*shared_->rows, column, key);
}

void LockedStore::scan(env::Column column, ByteView from,
                       const std::function<bool(ByteView, ByteView)>& visit) const {
    const MutexLock lock(shared_->mutex);
    shared_->store.scan(column, from, visit);
}

// The store keeps unflushed writes apart, to simulate power failures: here there are none.
void LockedStore::write(env::Batch batch) {
    const MutexLock lock(shared_->mutex);
    shared_->store.write(std::move(batch));
    shared_->store.flush();
}

void LockedStore::erase_range(env::Column column, ByteView from, ByteView to) {
    const MutexLock lock(shared_->mutex);
    shared_->store.erase_range(column, from, to);
    shared_->store.flush();
}

std::shared_ptr<const env::StateView> LockedStore::snapshot() const {
    const MutexLock lock(shared_->mutex);
    return std::make_shared<const View>(shared_);
}

// Only what cannot be computed alone is kept: the hashes, each of which names the one before, and
// the base fees.

using env::Column;
using ledger::keys::BlockPart;
using ledger::keys::read_big_endian;

EmptyBlocks::EmptyBlocks(const chain::Block& last, uint64_t count, uint64_t seconds,
                         const chain::FeeRules& fees)
    : before_(last),
      extra_(chain::extra_of(last.header).value_or(chain::Extra{})),
      seconds_(seconds) {
    CHECK(last.transactions.empty(), "an empty block is the model");
    hashes_.reserve(count);
    base_fees_.reserve(count);
    chain::Header header = last.header;
    for (size_t i = 0; i < count; ++i) {
        base_fees_.push_back(chain::next_base_fee(header, fees).low64());
        header = make(i, hash(newest()), base_fees_.back());
        hashes_.push_back(chain::header_hash(header));
        places_.push_back({read_big_endian(hashes_.back().view()), static_cast<uint32_t>(i)});
    }
    std::ranges::sort(places_);
}

chain::Header EmptyBlocks::make(size_t index, const Hash32& parent, uint64_t base_fee) const {
    chain::Header header = before_.header;
    header.number = before_.header.number + (index + 1);
    header.timestamp = before_.header.timestamp + seconds_ * (index + 1);
    header.parent_hash = parent;
    header.prev_randao = crypto::keccak256(parent.view());
    header.base_fee_per_gas = base_fee;
    chain::Extra extra = extra_;
    extra.time_ms = header.timestamp * 1000;
    chain::put_extra(header, extra, extra.next_rules);
    return header;
}

const Hash32& EmptyBlocks::hash(Height height) const {
    return height < first() ? before_.hash : hashes_.at(height - first());
}

chain::Header EmptyBlocks::header(Height height) const {
    const size_t index = height - first();
    return make(index, hash(height.previous()), base_fees_.at(index));
}

std::optional<Height> EmptyBlocks::find(const Hash32& hash) const {
    auto place =
        std::ranges::lower_bound(places_, read_big_endian(hash.view()), {}, &HashIndexEntry::start);
    for (; place != places_.end() && place->start == read_big_endian(hash.view()); ++place)
        if (place->index < hashes_.size() && hashes_[place->index] == hash)
            return first() + place->index;
    return std::nullopt;
}

void EmptyBlocks::cut(Height newest) {
    hashes_.resize(newest < first() ? 0 : newest - before_.header.number);
    base_fees_.resize(hashes_.size());
}

std::optional<Bytes> EmptyBlocks::record(Column column, ByteView key) const {
    if (column == Column::hashes) {
        const auto hash = Hash32::from(key);
        const auto height = hash ? find(*hash) : std::nullopt;
        return height ? std::optional(ledger::encode_number(height->value)) : std::nullopt;
    }
    if (column != Column::blocks || key.size() != 1 + sizeof(uint64_t)) return std::nullopt;
    const Height height(read_big_endian(key.subspan(1)));
    if (height < first() || height > newest()) return std::nullopt;
    switch (BlockPart(key[0])) {
        case BlockPart::header:
            return ledger::encode_header_record(hash(height), header(height));
        case BlockPart::body:
            return ledger::encode_body({});
        case BlockPart::receipts:
            return ledger::encode_receipts({});
        case BlockPart::checkpoint:
            return Bytes{};
        case BlockPart::given:
        case BlockPart::reverts:
            return std::nullopt;
    }
    return std::nullopt;
}

}  // namespace holdfast::dev

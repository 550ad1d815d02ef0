// A key here is the column's key, then eight bytes with the number and kind of the write. Tables on
// disk have the same form, so it is the same in every version of RocksDB.
#include "storage/memtable.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <memory>

#include <rocksdb/memtablerep.h>

namespace rocksdb {
// KeyComparator's own `decode_key` names it, but not every build of RocksDB exports it. We never
// call that.
[[gnu::weak]] Slice GetLengthPrefixedSlice(const char* data);  // NOLINT
}  // namespace rocksdb

namespace holdfast::storage {
namespace {

static_assert(std::endian::native == std::endian::little, "numbers are read as they are stored");
constexpr size_t word_bytes = sizeof(uint64_t);

uint64_t key_word_at(const rocksdb::Slice& key, size_t place) {
    uint64_t word = 0;
    std::memcpy(&word, key.data() + place, word_bytes);
    return word;
}

/// By the column's key, and then the newest write first. The kind is the lowest byte, and ignored.
int compare_keys(const rocksdb::Slice& a, const rocksdb::Slice& b) {
    const size_t a_end = a.size() - word_bytes, b_end = b.size() - word_bytes;
    const size_t both = std::min(a_end, b_end);
    // The last word may reach into the number.
    for (size_t place = 0; place < both; place += word_bytes) {
        const uint64_t difference = key_word_at(a, place) ^ key_word_at(b, place);
        if (difference == 0) continue;
        const size_t first = place + static_cast<size_t>(std::countr_zero(difference)) / 8;
        if (first >= both) break;
        return static_cast<uint8_t>(a[first]) - static_cast<uint8_t>(b[first]);
    }
    if (a_end != b_end) return a_end < b_end ? -1 : 1;
    const uint64_t a_number = key_word_at(a, a_end) >> 8, b_number = key_word_at(b, b_end) >> 8;
    if (a_number == b_number) return 0;
    return a_number > b_number ? -1 : 1;
}

class EntryOrder final : public rocksdb::MemTableRep::KeyComparator {
  public:
    /// An entry begins with the length of its key, seven bits a byte, the lowest first.
    [[nodiscard]] rocksdb::Slice decode_key(const char* entry) const override {
        size_t length = 0;
        for (unsigned shift = 0;; shift += 7) {
            const size_t byte = static_cast<uint8_t>(*entry++);
            length |= (byte & 0x7f) << shift;
            if (byte < 0x80) return {entry, length};
        }
    }
    int operator()(const char* entry, const char* other) const override {
        return compare_keys(decode_key(entry), decode_key(other));
    }
    int operator()(const char* entry, const rocksdb::Slice& key) const override {
        return compare_keys(decode_key(entry), key);
    }
};

/// Searches from the place of the last insertion. RocksDB has an option for that, but with it a
/// memtable's keys and range deletions share their hints, which corrupts both lists.
class HintedList final : public rocksdb::MemTableRep {
  public:
    HintedList(rocksdb::Allocator* allocator, rocksdb::Logger* logger)
        : MemTableRep(allocator),
          list_(rocksdb::SkipListFactory().CreateMemTableRep(order_, allocator, nullptr, logger)) {}

    void Insert(rocksdb::KeyHandle entry) override { list_->InsertWithHint(entry, &hint_); }
    bool InsertKey(rocksdb::KeyHandle entry) override {
        return list_->InsertKeyWithHint(entry, &hint_);
    }

    rocksdb::KeyHandle Allocate(size_t bytes, char** buffer) override {
        return list_->Allocate(bytes, buffer);
    }
    [[nodiscard]] bool Contains(const char* entry) const override { return list_->Contains(entry); }
    void Get(const rocksdb::LookupKey& key, void* context,
             bool (*visit)(void*, const char*)) override {
        list_->Get(key, context, visit);
    }
    uint64_t ApproximateNumEntries(const rocksdb::Slice& from, const rocksdb::Slice& to) override {
        return list_->ApproximateNumEntries(from, to);
    }
    size_t ApproximateMemoryUsage() override { return list_->ApproximateMemoryUsage(); }
    Iterator* GetIterator(rocksdb::Arena* arena) override { return list_->GetIterator(arena); }

  private:
    EntryOrder order_;
    std::unique_ptr<rocksdb::MemTableRep> list_;
    void* hint_ = nullptr;  ///< belongs to the allocator
};

/// Keeps the name of its base, so that RocksDB's tools can load the store's file of options.
class HintedListFactory final : public rocksdb::SkipListFactory {
  public:
    using SkipListFactory::CreateMemTableRep;
    rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& /*order*/,
                                            rocksdb::Allocator* allocator,
                                            const rocksdb::SliceTransform* /*prefixes*/,
                                            rocksdb::Logger* logger) override {
        return new HintedList(allocator, logger);
    }
    [[nodiscard]] bool IsInsertConcurrentlySupported() const override { return false; }
};

}  // namespace

void set_memtable(rocksdb::Options& options) {
    options.memtable_factory = std::make_shared<HintedListFactory>();
    options.allow_concurrent_memtable_write = false;
}

}  // namespace holdfast::storage

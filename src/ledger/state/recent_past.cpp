// Writing, searching and deleting spans.
#include "ledger/state/recent_past.h"

#include "base/check.h"
#include "base/portion.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t of_spans = 2;
enum class SpanRecord : uint8_t { reach, head, fingerprints, values };
/// A span of large blocks ends at this size, but only after its second block: so spans are written
/// faster than blocks arrive.
constexpr uint64_t span_bytes_usual = 1 << 20, span_blocks_least = 2;
constexpr size_t spans_erased_at_once_max = 8;

struct Reach {
    Height from, upto;  ///< the spans have the blocks above `from`, up to and including `upto`
    uint64_t bytes = 0;
};
void fields(auto& codec, Like<Reach> auto& it) {
    codec(it.from, it.upto, it.bytes);
}

struct SpanHead {
    Height last;
    uint64_t time_s = 0, bytes = 0;
};
void fields(auto& codec, Like<SpanHead> auto& it) {
    codec(it.last, it.time_s, it.bytes);
}

Bytes span_key(SpanRecord kind) {
    return {of_spans, static_cast<uint8_t>(kind)};
}

Bytes head_key(Height first) {
    return keys::joined(span_key(SpanRecord::head), keys::of_height(first));
}

Bytes fingerprints_key(size_t shard, Height last) {
    Bytes key = span_key(SpanRecord::fingerprints);
    key.push_back(static_cast<uint8_t>(shard));
    keys::append_big_endian(key, last.value);
    return key;
}

Bytes values_key(size_t shard, Height last) {
    Bytes key = keys::joined(span_key(SpanRecord::values), keys::of_height(last));
    key.push_back(static_cast<uint8_t>(shard));
    return key;
}

template <class Record>
std::optional<Record> read_span_record(const env::StateView& view, ByteView key) {
    const auto stored = view.get(env::Column::undo, key);
    if (!stored) return std::nullopt;
    auto record = decoded<Record>(*stored);
    CHECK(record.has_value(), "the store gives back the records of spans that we wrote");
    return *record;
}

/// The key of an account is one hash, and that of a slot two.
struct KeyFingerprint {
    explicit KeyFingerprint(ByteView key) {
        const uint64_t bits =
            keys::read_big_endian(key) ^ keys::read_big_endian(key.subspan(Hash32::size_bytes)) * 3;
        shard = bits % RecentSpan::shards;
        fingerprint = static_cast<uint32_t>(bits >> 32);
    }
    size_t shard;
    uint32_t fingerprint;
};

bool has_fingerprint(ByteView fingerprints, uint32_t fingerprint) {
    for (ByteReader in(fingerprints); in.left() >= sizeof fingerprint;)
        if (in.u32() == fingerprint) return true;
    return false;
}

std::optional<Bytes> first_above(ByteView values, ByteView key, Height height) {
    ByteReader in(values);
    const auto first = in.ordinal<Height>();
    while (in.left() > 0 && !in.failed()) {
        const Height block = first + in.u8();
        const ByteView its_key = in.raw(in.u8());
        const ByteView old = in.raw(in.u8());
        if (block > height && equal(its_key, key)) return to_bytes(old);
    }
    CHECK(!in.failed(), "the store gives back the old values that we wrote");
    return std::nullopt;
}

void erase_old_spans(const env::StateView& view, const RecentPastLimits& limits, uint64_t now_s,
                     Reach& reach, env::Batch& batch) {
    for (size_t count = 0; count < spans_erased_at_once_max; ++count) {
        Bytes key = head_key(reach.from.next());
        const auto oldest = read_span_record<SpanHead>(view, key);
        if (!oldest || (reach.bytes <= limits.bytes && now_s <= oldest->time_s + limits.seconds))
            return;
        batch.push_back({env::Column::undo, std::move(key), std::nullopt});
        for (size_t shard = 0; shard < RecentSpan::shards; ++shard)
            for (const auto key_of : {fingerprints_key, values_key})
                batch.push_back({env::Column::undo, key_of(shard, oldest->last), std::nullopt});
        reach.from = oldest->last;
        reach.bytes -= oldest->bytes;
    }
}

class WithoutSpans final : public env::StateView {
  public:
    explicit WithoutSpans(std::shared_ptr<const env::StateView> view) : view_(std::move(view)) {}

    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        return is_hidden(column, key) ? std::nullopt : view_->get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        view_->scan(column, from, [&](ByteView key, ByteView value) {
            return !is_hidden(column, key) && visit(key, value);  // they are the column's last
        });
    }

  private:
    static bool is_hidden(env::Column column, ByteView key) {
        return column == env::Column::undo && !key.empty() && key.front() == of_spans;
    }

    std::shared_ptr<const env::StateView> view_;
};

}  // namespace

uint64_t RecentSpan::blocks_max() {
    return portion(128, span_blocks_least);
}

void RecentSpan::add_next(const env::StateView& view) {
    each_overwritten_value(view, first_ + blocks_, [this](ByteView key, ByteView old) {
        CHECK(key.size() <= UINT8_MAX && old.size() <= UINT8_MAX, "accounts and slots are short");
        const KeyFingerprint found(key);
        fingerprints_.at(found.shard).u32(found.fingerprint);
        ByteWriter& out = values_.at(found.shard);
        if (out.size() == 0) out.ordinal(first_);
        out.u8(static_cast<uint8_t>(blocks_));
        for (const ByteView part : {key, old}) {
            out.u8(static_cast<uint8_t>(part.size()));
            out.raw(part);
        }
        bytes_ += sizeof found.fingerprint + 3 + key.size() + old.size();
    });
    ++blocks_;
}

bool RecentSpan::is_full() const {
    return blocks_ >= blocks_max() || (blocks_ >= span_blocks_least && bytes_ >= span_bytes_usual);
}

void RecentSpan::finish(env::StateStore& store, const RecentPastLimits& limits, uint64_t now_s,
                        uint64_t time_s, env::Batch& batch) {
    auto reach = read_span_record<Reach>(store, span_key(SpanRecord::reach));
    if (!reach || reach->upto.next() != first_) {
        erase_recent_past(store);
        reach = Reach{.from = first_.previous(), .upto = first_.previous()};
    }
    if (blocks_ > 0) {
        const Height last = reach->upto + blocks_;
        batch.push_back(
            {env::Column::undo, head_key(first_), encoded(SpanHead{last, time_s, bytes_})});
        // Also empty fingerprints: a search ends at those of the newest span.
        for (size_t shard = 0; shard < shards; ++shard) {
            batch.push_back(
                {env::Column::undo, fingerprints_key(shard, last), fingerprints_.at(shard).take()});
            batch.push_back({env::Column::undo, values_key(shard, last), values_.at(shard).take()});
        }
        reach->upto = last;
        reach->bytes += bytes_;
    }
    erase_old_spans(store, limits, now_s, *reach, batch);
    batch.push_back({env::Column::undo, span_key(SpanRecord::reach), encoded(*reach)});
}

std::optional<Height> recent_past_from(const env::StateView& view) {
    const auto reach = read_span_record<Reach>(view, span_key(SpanRecord::reach));
    if (!reach || meta_number(view, keys::undo_from) != reach->upto.value + 1) return std::nullopt;
    return reach->from;
}

std::optional<Bytes> overwritten_in_spans(const env::StateView& view, ByteView key, Height height,
                                          Height undo_from) {
    const KeyFingerprint wanted(key);
    const Bytes from = fingerprints_key(wanted.shard, height.next());
    const ByteView prefix = ByteView(from).first(from.size() - sizeof(uint64_t));
    std::optional<Bytes> found;
    view.scan(env::Column::undo, from, [&](ByteView place, ByteView fingerprints) {
        if (!text_of(place).starts_with(text_of(prefix))) return false;
        const Height last(keys::read_big_endian(place.subspan(prefix.size())));
        if (has_fingerprint(fingerprints, wanted.fingerprint)) {
            const auto values = view.get(env::Column::undo, values_key(wanted.shard, last));
            CHECK(values.has_value(), "the records of a span are written and deleted together");
            found = first_above(*values, key, height);
        }
        return !found && last.next() < undo_from;
    });
    return found;
}

void erase_recent_past(env::StateStore& store) {
    if (store.get(env::Column::undo, span_key(SpanRecord::reach)))
        store.erase_range(env::Column::undo, Bytes{of_spans}, Bytes{of_spans + 1});
}

std::shared_ptr<const env::StateView> without_recent_past(
    std::shared_ptr<const env::StateView> view) {
    return std::make_shared<WithoutSpans>(std::move(view));
}

}  // namespace holdfast::ledger

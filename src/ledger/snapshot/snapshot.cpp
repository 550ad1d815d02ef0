// Writes a snapshot's stream from a view, and checks a stream by its roots.
#include "ledger/snapshot/snapshot.h"

#include "crypto/hash.h"
#include "ledger/ledger.h"
#include "ledger/state/live_state.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

using env::Column;

constexpr size_t item_value_bytes_max = 1 << 20;
static_assert(item_value_bytes_max >= chain::code_bytes_most);
constexpr size_t items_max = 1 << 20;

/// Collects items until the piece is full.
class PieceWriter {
  public:
    explicit PieceWriter(size_t bytes_max) : bytes_max_(bytes_max) {}
    [[nodiscard]] bool full() const { return count_ == items_max || items_.size() >= bytes_max_; }
    void add(SnapshotItemKind kind, ByteView key, ByteView value) {
        items_.u8(static_cast<uint8_t>(kind));
        items_.raw(key);
        items_.bytes(value);
        ++count_;
    }
    Bytes take() {
        ByteWriter out(4 + items_.size());
        out.count(count_);
        out.raw(items_.take());
        return out.take();
    }

  private:
    ByteWriter items_;
    size_t count_ = 0;
    size_t bytes_max_;
};

/// The smallest key after `key`.
Bytes just_after(ByteView key) {
    Bytes next = to_bytes(key);
    next.push_back(0);
    return next;
}

/// Where the stream continues: the kind and key of the last written item.
struct Cursor {
    SnapshotItemKind kind = SnapshotItemKind::account;
    Bytes key;  ///< in its column
    [[nodiscard]] Bytes encode() const {
        Bytes out{static_cast<uint8_t>(kind)};
        append(out, key);
        return out;
    }
};

class Exporter {
  public:
    Exporter(const env::StateView& view, size_t bytes_max) : view_(view), piece_(bytes_max) {}

    /// Continues after `cursor`. False once the piece is full.
    bool slots_of(ByteView account_key, ByteView from) {
        // Most accounts have no slots: one scan finds the next account that does.
        if (next_slot_ && ByteOrder()(account_key, *next_slot_) &&
            !text_of(*next_slot_).starts_with(text_of(account_key)))
            return !piece_.full();
        next_slot_ = Bytes(Hash32::size_bytes + 1, 0xff);  // after those of every account
        view_.scan(Column::slots, from, [&](ByteView key, ByteView value) {
            if (!equal(key.first(Hash32::size_bytes), account_key) || piece_.full()) {
                next_slot_ = to_bytes(key);
                return false;
            }
            piece_.add(SnapshotItemKind::slot, key.last(Hash32::size_bytes), value);
            cursor_ = {SnapshotItemKind::slot, to_bytes(key)};
            return true;
        });
        return !piece_.full();
    }
    bool accounts(ByteView from) {
        view_.scan(Column::accounts, from, [&](ByteView key, ByteView value) {
            if (piece_.full()) return false;
            piece_.add(SnapshotItemKind::account, key, value);
            cursor_ = {SnapshotItemKind::account, to_bytes(key)};
            return slots_of(key, key);
        });
        return !piece_.full();
    }
    bool code(ByteView from) {
        view_.scan(Column::code, from, [&](ByteView key, ByteView value) {
            if (piece_.full()) return false;
            piece_.add(SnapshotItemKind::code, key, value);
            cursor_ = {SnapshotItemKind::code, to_bytes(key)};
            return true;
        });
        return !piece_.full();
    }
    Bytes take() { return piece_.take(); }
    [[nodiscard]] const Cursor& cursor() const { return cursor_; }

  private:
    const env::StateView& view_;
    PieceWriter piece_;
    Cursor cursor_;
    std::optional<Bytes> next_slot_;  ///< the first one after the last account that was looked up
};

bool ascends(std::optional<Hash32>& last, const Hash32& next) {
    if (last && next <= *last) return false;
    last = next;
    return true;
}

}  // namespace

Bytes export_chunk(const LedgerView& reader, Bytes& cursor, size_t bytes_max) {
    Exporter out(reader.view(), std::min(bytes_max, snapshot_piece_bytes_max / 2));
    const auto kind = cursor.empty() ? SnapshotItemKind::account : SnapshotItemKind(cursor[0]);
    const ByteView key = cursor.empty() ? ByteView{} : ByteView(cursor).subspan(1);
    bool has_capacity = true;
    if (kind == SnapshotItemKind::code) {
        has_capacity = out.code(just_after(key));
    } else {
        if (key.size() >= Hash32::size_bytes) {
            const ByteView account_key = key.first(Hash32::size_bytes);
            // An account's own key sorts before those of all its slots.
            has_capacity = out.slots_of(account_key, just_after(key));
            has_capacity = has_capacity && out.accounts(just_after(account_key));
        } else {
            has_capacity = out.accounts({});
        }
        has_capacity = has_capacity && out.code({});
    }
    cursor = has_capacity ? Bytes{} : out.cursor().encode();
    return out.take();
}

SnapshotStream::SnapshotStream(Sinks sinks, KeptNodes of_accounts, KeptNodes of_slots)
    : sinks_(std::move(sinks)),
      accounts_(of_accounts,
                [this](const Bytes& path, const Bytes& record) {
                    if (sinks_.node) sinks_.node(Column::account_trie, path, record);
                }),
      slots_(of_slots, [this](const Bytes& path, const Bytes& record) {
          if (sinks_.node)
              sinks_.node(Column::slot_trie, keys::joined(account_key_->view(), path), record);
      }) {}

Status SnapshotStream::add(ByteView piece) {
    ByteReader in(piece);
    const size_t count = in.count(items_max);
    for (size_t i = 0; i < count; ++i) {
        SnapshotItem item;
        item.kind = SnapshotItemKind(in.u8());
        item.key = in.fixed<Hash32>();
        item.value = in.bytes(item_value_bytes_max);
        if (in.failed()) break;
        Status done = fail(errc::bad_snapshot, "unknown kind of item");
        if (item.kind == SnapshotItemKind::account) done = on_account(item);
        if (item.kind == SnapshotItemKind::slot) done = on_slot(item);
        if (item.kind == SnapshotItemKind::code) done = on_code(item);
        if (!done) return done;
        if (sinks_.item) sinks_.item(item, account_key_.value_or(Hash32{}));
    }
    if (const auto finished = in.finish(); !finished)
        return fail(errc::bad_snapshot, describe(finished.error()));
    return {};
}

Status SnapshotStream::end_account() {
    if (!account_key_) return {};
    const Hash32 root = slots_.finish();
    slot_key_.reset();
    if (root != account_.storage_root)
        return fail(errc::bad_snapshot, "the storage of an account does not hash to its root");
    return {};
}

Status SnapshotStream::on_account(const SnapshotItem& item) {
    if (code_key_) return fail(errc::bad_snapshot, "an account after code");
    TRY(end_account());
    if (!ascends(account_key_, item.key)) return fail(errc::bad_snapshot, "accounts out of order");
    const auto account = chain::decode_account(item.value);
    if (!account) return fail(errc::bad_snapshot, describe(account.error()));
    const auto total = checked_add(total_balance_, account->balance);
    if (!total) return fail(errc::bad_snapshot, "the balances overflow");
    total_balance_ = *total;
    account_ = *account;
    if (account_.code_hash != chain::new_account().code_hash)
        missing_code_.insert(account_.code_hash);
    accounts_.add(item.key, to_bytes(item.value));
    return {};
}

Status SnapshotStream::on_slot(const SnapshotItem& item) {
    if (!account_key_ || code_key_) return fail(errc::bad_snapshot, "a slot without its account");
    if (!ascends(slot_key_, item.key)) return fail(errc::bad_snapshot, "slots out of order");
    const auto value = U256::from_big_endian(item.value);
    if (!value || value->is_zero() || item.value[0] == 0)
        return fail(errc::bad_snapshot, "a slot that is zero, too long or has leading zeros");
    slots_.add(item.key, *slot_trie_value(*value));
    return {};
}

Status SnapshotStream::on_code(const SnapshotItem& item) {
    if (!code_key_) {
        TRY(end_account());
    }
    if (!ascends(code_key_, item.key)) return fail(errc::bad_snapshot, "code out of order");
    if (crypto::keccak256(item.value) != item.key)
        return fail(errc::bad_snapshot, "code does not hash to its name");
    missing_code_.erase(item.key);
    return {};
}

Result<Hash32> SnapshotStream::finish() {
    if (!code_key_) {
        TRY(end_account());
    }
    if (!missing_code_.empty())
        return fail(errc::bad_snapshot, "the code of a contract is missing");
    return accounts_.finish();
}

}  // namespace holdfast::ledger

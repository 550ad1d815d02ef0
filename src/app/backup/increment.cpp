// Records come in the order of their keys: first the heights in `meta`, then the header at which
// the previous backup ended. So it is known whether an increment is possible before one is stored.
#include "app/backup/increment.h"

#include <array>

#include <fmt/format.h>

#include "app/backup/vault_parts.h"
#include "app/config/keys.h"
#include "base/codec.h"
#include "env/limits.h"
#include "ledger/state/store_layout.h"
#include "node/backup/tail_replay.h"
#include "node/backup/tail_writer.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

/// Each backup and each restore reads all increments after the full backup.
constexpr size_t increments_max = 1000;
constexpr uint8_t no_column = 0xff;

Bytes first_record_of_increment() {
    ByteWriter out;
    out.u8(no_column);
    out.text("increment");
    out.text("");
    return out.take();
}

Bytes cursor_at(env::Column column, ByteView key) {
    Bytes cursor{static_cast<uint8_t>(column)};
    append(cursor, key);
    return cursor;
}

/// Chooses the records of an increment, and stores them.
class IncrementRecords {
  public:
    using Part = ledger::keys::BlockPart;
    /// Certificates have a column of their own, and are counted like a part of their block.
    // NOLINTNEXTLINE(bugprone-invalid-enum-default-initialization): no real part has the number 0
    static constexpr Part certificate_part{};
    enum class Next : uint8_t { more, done, impossible };

    IncrementRecords(VaultParts& parts, const BackupEnd& before, const BackupOrigin& origin)
        : parts_(parts), before_(before), origin_(origin) {}

    Result<Next> add(ByteView piece) {
        ByteReader in(piece);
        Bytes last;
        while (in.left() > 0) {
            const ByteView rest = piece.last(in.left());
            const auto column = static_cast<env::Column>(in.u8());
            const ByteView key = in.bytes(env::stored_bytes_max);
            const ByteView value = in.bytes(env::stored_bytes_max);
            if (in.failed()) return fail(storage::errc::bad_copy, "a piece is malformed");
            const Next next = TRY(add(column, key, value, rest.first(rest.size() - in.left())));
            if (next != Next::more) return next;
            if (in.left() == 0) last = cursor_at(column, key);
        }
        const auto wanted = std::ranges::upper_bound(starts_, last);
        if (!was_wanted_ && wanted != starts_.end() && origin_.skip_to) origin_.skip_to(*wanted);
        return Next::more;
    }
    /// Blocks that a node has fetched after a snapshot lack some of these records.
    [[nodiscard]] bool has_all_up_to(Height head) const {
        const auto has = [&](Part part, Height last) {
            const auto next = next_heights_.find(part);
            return (next == next_heights_.end() ? before_.certified.next() : next->second) > last;
        };
        return fits_ && has(Part::header, head) && has(Part::body, head) &&
               has(Part::checkpoint, head) &&
               (!origin_.genesis.traits().members_sign ||
                has(certificate_part, history_.certified()));
    }
    [[nodiscard]] Height lowest_block() const { return archived_.lowest_block(); }

  private:
    Result<Next> add(env::Column column, ByteView key, ByteView value, ByteView record) {
        namespace keys = ledger::keys;
        if (column > env::Column::certificates) return Next::done;
        if (column == env::Column::meta) {
            was_wanted_ = true;
            history_.look_at(key, value);
            archived_.look_at(key, value);
            for (const std::string_view name :
                 {keys::genesis, keys::head, keys::certified, keys::final, keys::importing,
                  keys::recoveries, keys::recoveries_reached})
                if (text_of(key) == name) append(waiting_, record);
            return Next::more;
        }
        const bool is_block = column == env::Column::blocks && !key.empty();
        const Height height(keys::read_big_endian(is_block ? key.subspan(1) : key));
        if (!fits_ && is_block && equal(key, keys::block_part(Part::header, before_.certified))) {
            if (parts_.label_of(history_.hash_with(value)) != before_.history ||
                history_.certified() < std::max(before_.certified, Height(1)) ||
                lowest_block() > before_.certified.next())
                return Next::impossible;
            fits_ = true;
            TRY(parts_.add(waiting_));
        }
        const auto part = is_block ? static_cast<Part>(key.front()) : certificate_part;
        // The header that was compared stays: without new blocks, it ends this backup too.
        const bool is_replayed = part == Part::receipts || part == Part::reverts;
        was_wanted_ =
            (is_block || column == env::Column::certificates) && !is_replayed &&
            (part == Part::header ? height >= before_.certified : height > before_.certified);
        if (!was_wanted_) return Next::more;
        // A development network has set state by hand, which no block repeats.
        if (!fits_ || part == Part::given) return Next::impossible;
        Height& next = next_heights_.try_emplace(part, before_.certified.next()).first->second;
        if (height > next) return Next::impossible;
        next = height.next();
        TRY(parts_.add(record));
        return Next::more;
    }
    [[nodiscard]] Bytes start_of(Part part) const {
        return cursor_at(env::Column::blocks, ledger::keys::block_part(part, before_.certified));
    }

    VaultParts& parts_;
    BackupEnd before_;
    const BackupOrigin& origin_;
    /// Where wanted records begin, in order. The last is behind all of them.
    const std::array<Bytes, 6> starts_{
        start_of(Part::header),
        start_of(Part::body),
        start_of(Part::checkpoint),
        start_of(Part::given),
        cursor_at(env::Column::certificates, ledger::keys::of_height(before_.certified)),
        cursor_at(env::Column::accounts, {})};
    HistoryRecords history_;
    ArchivedRanges archived_;
    Bytes waiting_ = first_record_of_increment();  ///< until the histories are compared
    std::map<Part, Height> next_heights_;
    bool fits_ = false;        ///< the origin continues the previous backup
    bool was_wanted_ = false;  ///< the last record; then the next one may be too
};

/// Whether this machine may add to the backup, with these recipients.
bool is_own(const VaultBackup& backup, const PartCipher* cipher) {
    if (cipher == nullptr || !backup.encrypted) return cipher == nullptr && !backup.encrypted;
    return backup.encrypted->key == cipher->key_name() &&
           backup.encrypted->seal == cipher->seal(sealed_text(*backup.encrypted));
}

/// As for a full backup, a part that cannot be read is of no use, whatever the reason.
Result<IncrementBasis> without_basis(const Error& why) {
    if (why.code == storage::errc::bucket_unreachable) return std::unexpected(why);
    return IncrementBasis{.last = {}, .is_damaged = true};
}

/// The writer of a tail reads the blocks, so they get all checks of its replay.
Status replay_blocks(env::StateStore& store, const chain::Genesis& genesis,
                     const ledger::LedgerView& increment) {
    const std::string name = "increment";
    TRY(roll_back_uncertified(store, genesis));
    const auto cursor = node::begin_tail(ledger::reader_at_head(store), name);
    if (!cursor) return fail(errc::backup_damaged, "the backup before it has no certified block");
    const crypto::NodeKey key(new_node_key());
    node::TailWriter writer(*cursor, key, {.interval = {}, .empty_interval = {}}, Instant{});
    const auto replay =
        TRY(node::TailReplay::open(store, genesis, name, key.public_key(), all_cores()));
    while (const auto upload = TRY(writer.next(increment, Instant{}))) {
        TRY(replay->apply(*upload->bytes));
        writer.on_stored();
    }
    if (replay->head() != increment.finalized())
        return fail(errc::backup_damaged,
                    fmt::format("it ends early, at block {}", replay->head()));
    return {};
}

Status apply_in_scratch(env::StateStore& store, const BackupOrigin& records,
                        const std::filesystem::path& scratch) {
    auto copy = TRY(storage::StoreCopy::begin(scratch));
    const Bytes first = first_record_of_increment();
    TRY(each_piece(records, [&](ByteView piece) {
        return copy->add(text_of(piece).starts_with(text_of(first)) ? piece.subspan(first.size())
                                                                    : piece);
    }));
    TRY(copy->finish());
    const auto blocks = TRY(storage::open_rocks_store(scratch, {.read_only = true}));
    Status replayed = replay_blocks(store, records.genesis, ledger::LedgerView(blocks->snapshot()));
    if (replayed || replayed.error().code == ledger::errc::unknown_rules) return replayed;
    return fail(errc::backup_damaged, fmt::format("{}: {}", records.name, replayed.error().detail));
}

}  // namespace

Status apply_increment(env::StateStore& store, const BackupOrigin& records,
                       const std::filesystem::path& scratch) {
    const Status applied = apply_in_scratch(store, records, scratch);
    std::error_code ignored;
    std::filesystem::remove_all(scratch, ignored);
    return applied;
}

Result<IncrementBasis> find_increment_basis(storage::Objects& vault, const PartCipher* cipher) {
    auto last = find_backup(vault, {});
    if (!last && last.error().code == storage::errc::bucket_unreachable)
        return std::unexpected(last.error());
    // add_backup reports other errors.
    if (!last || !last->end || !is_own(*last, cipher)) return IncrementBasis{};
    const auto needed = backups_needed_by(vault, *last);
    if (!needed) return without_basis(needed.error());
    if (needed->size() > increments_max || last->bytes >= 2 * needed->front().bytes)
        return IncrementBasis{};
    for (const VaultBackup& backup : *needed) {
        if (!is_own(backup, cipher)) return IncrementBasis{};
        if (const Status sound = check_backup(vault, backup, [](uint64_t) {}); !sound)
            return without_basis(sound.error());
    }
    return IncrementBasis{.last = std::move(*last)};
}

Result<std::optional<AddedBackup>> add_increment(storage::Objects& vault, const VaultBackup& last,
                                                 BackupOrigin& origin, WallMillis now_ms,
                                                 const std::function<void(uint64_t)>& progress,
                                                 const PartCipher* cipher) {
    using Next = IncrementRecords::Next;
    // A replay cannot follow `private again`, which replaces certified blocks.
    if (origin.genesis.traits().is_private) return std::optional<AddedBackup>();
    AddedBackup added;
    VaultBackup& made = added.backup;
    made.previous = last.name;
    made.time_ms = now_ms;
    made.genesis = origin.genesis;
    made.config = without_passes(origin.config);
    made.bytes = last.bytes;
    made.first_block = last.first_block;
    made.is_increment = true;
    if (cipher != nullptr)
        made.encrypted = {.key = last.encrypted->key, .ledger = last.encrypted->ledger};
    VaultParts parts(vault, nullptr, cipher, added);
    TRY(parts.begin(false));
    IncrementRecords records(parts, last.end.value(), origin);
    for (Next next = Next::more; next == Next::more;) {
        const auto piece = TRY(origin.next());
        next = piece ? TRY(records.add(*piece)) : Next::done;
        if (next == Next::impossible) return std::optional<AddedBackup>();
        progress(made.bytes - last.bytes);
    }
    if (!records.has_all_up_to(made.height)) return std::optional<AddedBackup>();
    if (const Height first = made.first_block.value_or(Height{}); first > Height(1)) {
        if (records.lowest_block() < first) return std::optional<AddedBackup>();
        const auto earlier = origin.old_blocks(first.previous());
        if (earlier) return std::optional<AddedBackup>();
        note_missing_blocks(origin, first, earlier.error());
    }
    TRY(parts.end_records());
    TRY(publish_backup(vault, made, cipher));
    parts.finish();
    return std::optional(std::move(added));
}

}  // namespace holdfast::app

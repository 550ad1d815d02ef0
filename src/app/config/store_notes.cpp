// The file is a hash of its content, followed by that content.
#include "app/config/store_notes.h"

#include <algorithm>

#include "base/codec.h"
#include "crypto/hash.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/store_layout.h"
#include "node/members/recovery.h"
#include "node/shared/journal_sync_point.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::app {
namespace {

constexpr std::string_view store_notes_name = "store-notes";
constexpr size_t store_notes_bytes_max = 64 << 20;
constexpr size_t noted_peers_max = 1 << 16;
/// In the meta column of a store that got notes: their instance and their members.
constexpr std::string_view carried_members_key = "carried_members";

void noted_fields(auto& codec, auto& notes) {
    codec(notes.genesis, notes.journal.incarnation, notes.journal.last, notes.members);
    codec.list(notes.peer_journals, noted_peers_max, [&](auto& one) {
        codec(one.peer);
        codec.bytes(one.record, store_notes_bytes_max);
    });
}

/// Null unless they are newer than the members at the head. A later recovery makes them void,
/// because it may have discarded the blocks that named them.
std::optional<chain::MemberSet> carried_members(const ledger::LedgerView& reader) {
    const auto record = reader.view().get(env::Column::meta, view_of(carried_members_key));
    if (!record) return std::nullopt;
    ByteReader in(*record);
    Hash32 instance;
    chain::MemberSet carried;
    in(instance, carried);
    if (!in.finish() || instance != ledger::newest_instance(reader.view(), reader.genesis()))
        return std::nullopt;
    const auto at_head = reader.members(reader.head());
    if (at_head && at_head->epoch >= carried.epoch) return std::nullopt;
    return carried;
}

}  // namespace

StoreNotes notes_of(const env::StateView& store) {
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    StoreNotes notes{.genesis = reader.genesis(),
                     .recoveries = ledger::recoveries(store),
                     .journal = node::known_sync_point(reader),
                     .members = carried_members(reader).value_or(
                         reader.members(reader.head()).value_or(chain::MemberSet{})),
                     .peer_journals = {}};
    const std::string_view prefix = ledger::keys::peer_journals;
    store.scan(env::Column::meta, view_of(prefix), [&](ByteView key, ByteView value) {
        if (!text_of(key).starts_with(prefix)) return false;
        notes.peer_journals.push_back(
            {.peer = NodeId(ledger::keys::read_big_endian(key.subspan(prefix.size()))),
             .record = to_bytes(value)});
        return notes.peer_journals.size() < noted_peers_max;
    });
    return notes;
}

Status write_store_notes(const std::filesystem::path& data, const StoreNotes& notes) {
    ByteWriter out;
    out.bytes(notes.recoveries.empty() ? Bytes{} : chain::encode_recoveries(notes.recoveries));
    noted_fields(out, notes);
    const Bytes content = out.take();
    Bytes file = to_bytes(crypto::sha256(content).view());
    file.insert(file.end(), content.begin(), content.end());
    // A node calls this every few seconds. An earlier write may have ended before its last sync,
    // and syncing an unchanged folder costs almost nothing.
    if (storage::read_file(data / store_notes_name, file.size()) == file &&
        storage::sync_folder(data))
        return {};
    return storage::write_file(data / store_notes_name, file, 0644);
}

Result<std::optional<StoreNotes>> read_store_notes(const std::filesystem::path& data) {
    if (!TRY(storage::path_exists(data / store_notes_name))) return std::nullopt;
    const Bytes file = TRY(storage::read_file(data / store_notes_name, store_notes_bytes_max));
    if (file.size() < Hash32::size_bytes) return std::nullopt;
    const ByteView content = ByteView(file).subspan(Hash32::size_bytes);
    const Hash32 hash = crypto::sha256(content);
    if (!std::ranges::equal(hash.view(), ByteView(file).first(Hash32::size_bytes)))
        return std::nullopt;
    ByteReader in(content);
    StoreNotes notes;
    const auto recoveries = in.bytes(content.size());
    noted_fields(in, notes);
    if (!in.finish()) return std::nullopt;
    if (recoveries.empty()) return notes;
    auto all = chain::decode_recoveries(recoveries);
    if (!all) return std::nullopt;
    notes.recoveries = std::move(*all);
    return notes;
}

Status carry_over(const StoreNotes& notes, env::StateStore& store, const chain::Genesis& genesis) {
    if (!notes.recoveries.empty())
        TRY(node::apply_recovery(store, genesis,
                                 {.recoveries = notes.recoveries, .tail_from = {}, .tail = {}}));
    node::record_sync_point(store, notes.journal);
    ByteWriter members;
    members(notes.instance(), notes.members);
    env::Batch batch;
    batch.push_back({env::Column::meta, to_bytes(carried_members_key), members.take()});
    for (const StoreNotes::PeerJournal& one : notes.peer_journals)
        batch.push_back({env::Column::meta, ledger::keys::peer_journals_of(one.peer), one.record});
    store.write(std::move(batch));
    store.flush();
    return {};
}

// The members at the head stay peers. If all stores were replaced, only they can certify the blocks
// that the journals replay.
Config::Bootstrap bootstrap_for(const env::StateView& store, const Config::Bootstrap& configured) {
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    auto peers = carried_members(reader);
    if (!peers || peers->epoch <= configured.epoch) return configured;
    const auto at_head = reader.members(reader.head()).value_or(chain::MemberSet{});
    for (const chain::Member& one : at_head.members)
        if (!chain::shares_id_or_key(peers->members, one)) peers->members.push_back(one);
    std::ranges::sort(peers->members, {}, &chain::Member::id);
    Config::Bootstrap result{.epoch = peers->epoch, .members = {}, .addresses = {}};
    for (const chain::Member& one : peers->members)
        result.members.push_back(
            {.id = one.id, .transport_key = one.transport_key, .endpoint = one.endpoint});
    return result;
}

}  // namespace holdfast::app

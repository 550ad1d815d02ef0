// Journals and stores as folders.
#include "app/folder/data_folder.h"

#include <fmt/format.h>

#include "app/folder/first_store.h"
#include "app/folder/genesis_file.h"
#include "app/folder/keys.h"
#include "app/folder/whole_folder.h"
#include "journal/recovery.h"
#include "ledger/continuations.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

Status create_journal_in(const fs::path& folder, const journal::Identity& identity,
                         journal::Birth birth) {
    TRY(make_folder(folder));
    auto device = TRY(storage::open_journal_folder(folder));
    return journal::Journal::create(*device, identity, birth, random_number());
}

/// The journal for after a recovery, until the store has followed it.
fs::path next_journal(const fs::path& data) {
    return data / "journal.next";
}

fs::path restart_note(const fs::path& data) {
    return data / "restart";
}

Status move_folder(const fs::path& from, const fs::path& to) {
    const std::error_code error = storage::rename_durably(from, to);
    if (!error) return {};
    return fail(storage::errc::cannot_write,
                fmt::format("{} cannot be renamed: {}", from.string(), error.message()));
}

}  // namespace

fs::path journal_folder(const fs::path& data) {
    return data / "journal";
}

fs::path store_folder(const fs::path& data) {
    return data / "store";
}

fs::path archive_folder(const fs::path& data) {
    return data / "archive";
}

bool is_restored(const std::filesystem::path& data) {
    std::error_code error;
    return std::filesystem::exists(data / manifest_name, error) &&
           !std::filesystem::exists(journal_folder(data), error);
}

Status create_journal(const fs::path& data, const journal::Identity& identity,
                      journal::Birth birth) {
    return create_whole(journal_folder(data), [&](const fs::path& folder) {
        return create_journal_in(folder, identity, birth);
    });
}

Status set_aside(const fs::path& folder) {
    std::error_code error;
    if (!fs::exists(folder, error)) return {};
    for (unsigned number = 1; number < 1000; ++number) {
        const fs::path aside = folder.string() + fmt::format(".discarded-{}", number);
        if (!fs::exists(aside, error)) return move_folder(folder, aside);
    }
    return fail(storage::errc::cannot_write,
                folder.string() + " cannot be renamed: every name for it is taken");
}

Hash32 instance_of(const fs::path& data, const chain::Genesis& genesis) {
    const Hash32 hash = chain::genesis_hash(genesis);
    const auto store = storage::open_rocks_store(store_folder(data), {.read_only = true});
    return store ? ledger::newest_instance(**store, hash) : hash;
}

Status prepare_restart(const fs::path& data, const journal::Identity& identity,
                       const Hash32& instance) {
    TRY(set_aside(journal_folder(data)));
    TRY(create_journal(data, identity, journal::Birth::rejoin));
    return storage::write_file(restart_note(data), view_of(to_hex0x(instance.view())), 0644);
}

void forget_restart(const fs::path& data) {
    std::error_code ignored;
    fs::remove(restart_note(data), ignored);
}

std::optional<Hash32> prepared_restart(const fs::path& data) {
    constexpr size_t bytes_max = 100;
    const auto note = storage::read_file(restart_note(data), bytes_max);
    return note ? fixed_from_hex<Hash32>(text_of(*note)) : std::nullopt;
}

Status go_on(const Config& config, const node::Recovery& recovery,
             std::optional<journal::Birth> birth) {
    const chain::Genesis genesis =
        chain::without_accounts(TRY(read_genesis(config.path(config.genesis))));
    const fs::path data = config.path(config.data);
    const auto lock = TRY(storage::FolderLock::take(data));
    const Hash32 instance = recovery.newest().name();
    // It was done before: since then, the journal may have votes.
    if (instance_of(data, genesis) == instance) return finish_recovery(data, instance);
    if (birth && prepared_restart(data) == instance) birth = journal::Birth::newborn;
    std::error_code ignored;
    fs::remove_all(next_journal(data), ignored);
    if (birth)
        TRY(create_journal_in(next_journal(data), {.genesis = instance, .node = NodeId(config.id)},
                              *birth));
    {
        const auto store = TRY(storage::open_rocks_store(store_folder(data), {}));
        if (auto ok = node::carry_out(*store, genesis, recovery); !ok) {
            fs::remove_all(next_journal(data), ignored);
            return ok;
        }
    }
    forget_restart(data);  // before this node can vote: after a later loss it is no newborn
    return finish_recovery(data, instance);
}

Status finish_recovery(const fs::path& data, const Hash32& instance) {
    std::error_code error;
    if (!fs::exists(next_journal(data), error)) return {};
    const auto device = storage::open_journal_folder(next_journal(data), storage::Use::read);
    const bool is_next =
        device && journal::scan(**device, {.genesis = instance, .node = {}}).finding ==
                      journal::Finding::wrong_node;  // right ledger; the node does not matter
    if (!is_next) {
        fs::remove_all(next_journal(data), error);
        return {};
    }
    TRY(set_aside(journal_folder(data)));
    return move_folder(next_journal(data), journal_folder(data));
}

}  // namespace holdfast::app

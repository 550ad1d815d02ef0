// The files around private/group/loss.h. The old data is set aside only when the new one is
// complete.
#include "app/private/private_restart.h"

#include <fmt/format.h>

#include "app/config/data_folder.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "app/config/keys.h"
#include "app/private/audited_ledger.h"
#include "app/private/inbox_claims.h"
#include "app/private/restart_files.h"
#include "app/private/restart_founding.h"
#include "app/private/shared_node.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/links/links.h"
#include "private/group/errors.h"
#include "private/group/loss.h"
#include "storage/files.h"
#include "storage/placed_folder.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

bool knows_shared_ledger(const ledger::LedgerView& reader, const Hash32& shared) {
    const auto members =
        reader.slot(ledger::links_address(), ledger::link_members_slot(shared), reader.head());
    return members && !members->is_zero();
}

std::string lines_of(const group::LossReport& damage) {
    std::string lines;
    auto removal = damage.removals.begin();
    for (size_t count = 0; count <= damage.transactions.size(); ++count) {
        if (count > 0) lines += to_hex0x(damage.transactions[count - 1]->raw) + "\n";
        for (; removal != damage.removals.end() && removal->after == count; ++removal)
            lines += fmt::format("{}{}\n", removal_prefix, removal->member);
    }
    return lines;
}

Status note_loss(const Config& config, const ledger::LedgerView& reader,
                 const group::LossReport& damage, SharedNode& shared) {
    std::string lines = lines_of(damage);
    const auto before = TRY(read_loss(config));
    const auto name = shared.fetch<Hash32>("holdfast_genesisHash");
    if (!name && !name.error().is(RpcFailure::unknown_method)) return std::unexpected(name.error());
    group::Loss loss = *damage.loss;
    loss.was_linked = name && knows_shared_ledger(reader, *name);
    if (before) loss.include(*before);
    // The deleted blocks may have had the removal of a member, which must be sent before these.
    if (damage.may_lack_transactions)
        TRY(prepend_transactions(left_transactions_file(config), std::exchange(lines, {})));
    // Those of an earlier run that are not sent yet came from later blocks.
    TRY(prepend_transactions(lost_transactions_file(config), lines));
    return write_loss(config, loss);
}

/// Has the store and the records that replace those of `data`.
fs::path next_data(const fs::path& data) {
    return storage::draft_of(store_folder(data), "next");
}

Status make_next_data(const ledger::LedgerView& old, Height kept, const chain::Genesis& genesis,
                      const fs::path& data) {
    const fs::path next = next_data(data);
    std::error_code error;
    fs::remove_all(next, error);
    TRY(create_store(next, genesis, {}));
    const auto store = TRY(storage::open_rocks_store(store_folder(next), {}));
    if (const auto differs = TRY(group::copy_kept_blocks(old, kept, genesis, *store)))
        return fail(storage::errc::damaged,
                    fmt::format("block {} executes to another hash than before", *differs));
    for (const group::Post& post : group::kept_key_posts(old, kept, records_in(data)))
        TRY(records_in(next).keep_key_post(post));
    return {};
}

/// Once the old store is set aside. Each step can be repeated after a crash, until the last.
Status use_next_data(const fs::path& data) {
    const fs::path next = next_data(data);
    if (storage::has_content(store_folder(data)) || !storage::has_content(store_folder(next)))
        return {};
    TRY(set_aside_all_but_store(data));
    std::error_code error;
    if (TRY(storage::path_exists(records_folder(next))))
        TRY(create_atomically(records_folder(data), [&](const fs::path& folder) -> Status {
            fs::copy(records_folder(next), folder, error);
            if (!error) return {};
            return storage::fail_at(storage::errc::cannot_write, folder, error);
        }));
    TRY(storage::put_in_place(store_folder(next), store_folder(data)));
    fs::remove_all(next, error);
    return {};
}

Status replace_data(const fs::path& data) {
    TRY(storage::sync_tree(next_data(data)));
    TRY(storage::set_aside(store_folder(data)));
    return use_next_data(data);
}

/// Also finishes what an interrupted command has left.
Result<storage::FolderLock> lock_whole_data(const fs::path& data) {
    TRY(check_links(data));
    std::ignore = storage::rename_durably(displaced_data(data), data);  // only if `data` is missing
    auto lock = TRY(storage::FolderLock::take(data));
    TRY(use_next_data(data));
    return lock;
}

Status keep_inbox(Config config, const Address& inbox) {
    config.shared.inbox = crypto::with_checksum(inbox);
    return storage::write_file(config.path(config.file_name), view_of(config_to_toml(config)),
                               0644);
}

/// A node that is behind would make blocks seem lost. With proof of work, no node can be sure.
Result<group::SharedBlock> fetch_whole_ledger(SharedNode& shared, const chain::Genesis& genesis) {
    const auto first = TRY(shared.block(0));
    if (!first || first->hash != genesis.hosted.ledger)
        return fail(group::errc::other_ledger, without_password(shared.address()));
    const bool has_recovered = !TRY(shared.recoveries()).empty();
    auto newest = shared.newest(true);
    return newest || has_recovered ? newest : shared.newest(false);
}

}  // namespace

Result<RestartResult> restart_private(const Config& config, const PrivateRestartOptions& options) {
    if (has_no_seat(config))
        return fail(errc::config_invalid,
                    "with shared.genesis, use `holdfast private auditor again`");
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    const auto payer = TRY(read_account_key(config.key_source(config.shared.key)));
    const Address inbox = inbox_of(config, genesis);
    SharedNode shared(config.shared.nodes, inbox, payer);
    TRY(fetch_whole_ledger(shared, genesis));
    const auto recoveries = TRY(shared.recoveries());
    const fs::path data = config.path(config.data);
    const auto lock = TRY(lock_whole_data(data));
    RestartResult result;
    bool is_replaced = false;
    {
        const auto store = TRY(storage::open_rocks_store(store_folder(data), {.read_only = true}));
        const ledger::LedgerView reader(store->snapshot());
        const auto damage = TRY(
            group::find_damage(reader, NodeId(config.id), records_in(data), shared, recoveries));
        result = {.kept = damage.kept,
                  .lost = damage.transactions.size(),
                  .is_auditor = damage.is_auditor,
                  .may_lack_transactions = damage.may_lack_transactions};
        if (result.kept == Height{}) {
            const auto found =
                TRY(recreate_ledger(config, genesis, shared.address(), recoveries, options));
            result.is_founded = found.is_new;
            if (found.inbox != inbox) result.moved_to = found.inbox;
        } else if (options.inbox && *options.inbox != inbox) {
            return fail(errc::private_no_inbox,
                        fmt::format("blocks up to {} are still in the inbox {}: leave out --inbox",
                                    result.kept, crypto::with_checksum(inbox)));
        }
        if (result.moved_to) TRY(keep_inbox(config, *result.moved_to));
        if (damage.loss) TRY(note_loss(config, reader, damage, shared));
        is_replaced = damage.needs_new_store;
        if (is_replaced) TRY(make_next_data(reader, result.kept, genesis, data));
    }
    TRY(records_in(is_replaced ? next_data(data) : data).keep_recoveries(recoveries));
    if (is_replaced) TRY(replace_data(data));
    return result;
}

// Without the records: a backup may be older than a recovery that they have.
Result<Height> restart_auditor(const Config& config) {
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    const auto shared = TRY(open_audited_ledger(config, {.genesis = &genesis}));
    const fs::path data = config.path(config.data);
    if (!has_data(config))
        return fail(errc::private_no_data, "for a service, give its own settings as --config");
    const auto lock = TRY(lock_whole_data(data));
    const auto recoveries = TRY(shared->recoveries());
    TRY(shared->check_current());
    group::LossReport damage;
    {
        const auto store = TRY(storage::open_rocks_store(store_folder(data), {.read_only = true}));
        const ledger::LedgerView reader(store->snapshot());
        damage = TRY(
            group::find_damage(reader, NodeId(config.id), records_in(data), *shared, recoveries));
        // The founders may create the ledger again, in another inbox or an earlier block.
        if (damage.kept == Height{}) return fail(errc::auditor_all_lost, shared->age_text());
        if (damage.needs_new_store) TRY(make_next_data(reader, damage.kept, genesis, data));
    }
    const group::Records records = records_in(damage.needs_new_store ? next_data(data) : data);
    TRY(shared->keep_in(records, inbox_of(config, genesis)));
    TRY(records.keep_recoveries(recoveries));
    if (damage.needs_new_store) TRY(replace_data(data));
    return damage.kept;
}

}  // namespace holdfast::app

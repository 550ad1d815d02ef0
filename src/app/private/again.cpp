// The marks in the old store show which blocks the shared ledger still has.
#include "app/private/again.h"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "app/folder/data_folder.h"
#include "app/folder/first_store.h"
#include "app/folder/genesis_file.h"
#include "app/folder/keys.h"
#include "app/private/again_files.h"
#include "app/private/again_founding.h"
#include "app/private/shared_node.h"
#include "group/approvals.h"
#include "group/errors.h"
#include "group/mark.h"
#include "ledger/certificates.h"
#include "ledger/continuations.h"
#include "ledger/contracts/links.h"
#include "ledger/ledger.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

Result<group::Mark> stored_mark(const ledger::Reader& reader, Height height) {
    return decoded<group::Mark>(reader.mark(height).value_or(Bytes{}));
}

/// If a block is gone, so are all later ones.
Result<Height> newest_kept(const ledger::Reader& reader, SharedNode& shared) {
    Height kept, lost = reader.head().next();
    while (kept.next() < lost) {
        const Height middle((kept.value + lost.value) / 2);
        const auto mark = TRY(stored_mark(reader, middle));
        const auto there = TRY(shared.block(mark.place.block));
        (there && there->hash == mark.block_hash ? kept : lost) = middle;
    }
    return kept;
}

/// Whether the shared ledger has restarted since the private one began, and the private one has
/// not. Then other members may have lost blocks that this node never had.
bool has_missed_restart(const ledger::Reader& reader, std::span<const group::HostRecovery> all,
                        const group::Records& records) {
    const Hash32 cause = group::newest_restart(all);
    const auto restart = std::ranges::find(all, cause, &group::HostRecovery::name);
    const chain::Continuations own = ledger::continuations(reader.view());
    if (restart == all.end() || std::ranges::find(own, cause, group::cause_of) != own.end())
        return false;
    if (const auto first = stored_mark(reader, Height(1)))
        return first->key.block <= restart->height;
    return !records.recoveries().value_or(std::set<Hash32>{}).contains(cause);
}

bool knows_shared_ledger(const ledger::Reader& reader, const Hash32& shared) {
    const auto members =
        reader.slot(ledger::links_address(), ledger::link_members_slot(shared), reader.head());
    return members && !members->is_zero();
}

/// Returns the number of lost transactions.
Result<size_t> note_loss(const Config& config, const ledger::Reader& reader, Loss loss,
                         SharedNode& shared) {
    std::string lines;
    size_t count = 0;
    for (Height height = loss.kept.next(); height <= reader.head(); ++height) {
        const auto block = reader.block(height);
        if (!block) continue;
        for (const auto& transaction : block->transactions)
            lines += to_hex0x(transaction->raw) + "\n";
        count += block->transactions.size();
    }
    // Those of an earlier run that are not sent yet came from later blocks.
    if (has_lost_transactions(config)) lines += TRY(read_lost_transactions(config));
    for (const chain::Continuation& one : ledger::continuations(reader.view()))
        loss.earlier.push_back(one.name());
    const auto before = TRY(read_loss(config));
    const auto name = shared.call("holdfast_genesisHash");
    if (!name && !is_unknown_method(name.error())) return std::unexpected(name.error());
    const auto hash = name && name->is_string()
                          ? fixed_from_hex<Hash32>(std::string_view(name->get_string()))
                          : std::nullopt;
    loss.was_linked =
        (before && before->was_linked) || (hash && knows_shared_ledger(reader, *hash));
    TRY(storage::write_file(lost_transactions_file(config), view_of(lines), 0600));
    TRY(write_loss(config, loss));
    return count;
}

/// Executes the kept blocks again, since the shared ledger may have pruned their posts. A restart
/// after the last one is left out: its approvals may be lost, and if not, the node reads them
/// again.
Status copy_kept_blocks(const ledger::Reader& old, Height kept, const chain::Genesis& genesis,
                        env::StateStore& store) {
    const auto copy = TRY(ledger::Ledger::open(store, genesis));
    const chain::Continuations restarts = ledger::continuations(old.view());
    for (Height height(1); height <= kept; ++height) {
        auto block = old.block(height);
        if (!block) break;  // pruned here: the node reads the rest from the shared ledger
        if (chain::last_before(restarts, height) != nullptr)
            TRY(copy->adopt(chain::before(restarts, height)));
        const auto extra = TRY(chain::extra_of(block->header));
        const auto executed = copy->execute({.height = height,
                                             .time_ms = extra.time_ms,
                                             .fee_recipient = block->header.beneficiary,
                                             .payload_hash = extra.payload_hash,
                                             .origin = extra.origin,
                                             .mark = old.mark(height).value_or(Bytes{}),
                                             .transactions = std::move(block->transactions),
                                             .given = {}});
        if (executed.block.hash != block->hash)
            return fail(storage::errc::damaged,
                        fmt::format("block {} executes to another hash than before", height));
        if (const auto certificate = old.certificate(height))
            ledger::put_certificate(store, *certificate);
    }
    ledger::vouch(store, std::min(old.certified(), copy->head()));
    store.flush();
    return {};
}

fs::path next_data(const fs::path& data) {
    return data.string() + ".next";
}

Status make_next_data(const ledger::Reader& old, Height kept, const chain::Genesis& genesis,
                      const fs::path& data) {
    const fs::path next = next_data(data);
    std::error_code error;
    fs::remove_all(next, error);
    TRY(create_store(next, genesis, {}));
    const auto store = TRY(storage::open_rocks_store(store_folder(next), {}));
    TRY(copy_kept_blocks(old, kept, genesis, *store));
    const auto mark = stored_mark(old, kept);
    const auto key_post = mark ? records_in(data).key_post(mark->key) : std::nullopt;
    return key_post ? records_in(next).keep_key_post(*key_post) : Status{};
}

/// Also after a crash between the two renames.
Status use_next_data(const fs::path& data) {
    std::error_code error;
    if (fs::exists(store_folder(data), error) || !fs::exists(next_data(data), error)) return {};
    TRY(set_aside(data));
    error = storage::rename_durably(next_data(data), data);
    if (!error) return {};
    return fail(storage::errc::cannot_write, fmt::format("{}: {}", data.string(), error.message()));
}

/// A node that is behind would make blocks seem lost. With proof of work, no node can be sure.
Result<group::HostBlock> ask_whole_ledger(SharedNode& shared, const chain::Genesis& genesis) {
    const auto first = TRY(shared.block(0));
    if (!first || first->hash != genesis.hosted.ledger)
        return fail(group::errc::other_ledger, shared.address());
    const bool has_recovered = !TRY(shared.recoveries()).empty();
    auto newest = shared.newest(true);
    return newest || has_recovered ? newest : shared.newest(false);
}

}  // namespace

Result<BeganAgain> begin_again(const Config& config, const std::function<Status()>& publish_card) {
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    const auto payer = TRY(read_account_key(config.key_source(config.shared.key)));
    SharedNode shared(config.shared.nodes, genesis.hosted.inbox, payer);
    const auto newest = TRY(ask_whole_ledger(shared, genesis));
    const auto recoveries = TRY(shared.recoveries());
    const fs::path data = config.path(config.data);
    TRY(use_next_data(data));
    const auto lock = TRY(storage::FolderLock::take(data));
    BeganAgain result;
    bool is_replaced = false;
    {
        const auto store = TRY(storage::open_rocks_store(store_folder(data), {.read_only = true}));
        const ledger::Reader reader(store->snapshot());
        result.kept = TRY(newest_kept(reader, shared));
        if (result.kept == Height{} && !TRY(has_first_key_post(config, genesis, shared, newest))) {
            TRY(found_again(config, genesis, shared.address(), publish_card));
            result.is_founded = true;
        }
        const bool has_lost = result.kept < reader.head();
        const auto members = reader.members(reader.head());
        const chain::Member* self = members ? members->find(NodeId(config.id)) : nullptr;
        result.is_auditor = self != nullptr && self->weight == 0;
        if (!result.is_auditor &&
            (has_lost || has_missed_restart(reader, recoveries, records_in(data))))
            result.lost = TRY(note_loss(
                config, reader,
                {.kept = result.kept, .cause = group::newest_restart(recoveries), .earlier = {}},
                shared));
        const chain::Continuations restarts = ledger::continuations(reader.view());
        is_replaced = has_lost || chain::last_before(restarts, result.kept.next()) != nullptr;
        if (is_replaced) TRY(make_next_data(reader, result.kept, genesis, data));
    }
    TRY(records_in(is_replaced ? next_data(data) : data).keep_recoveries(recoveries));
    if (!is_replaced) return result;
    TRY(set_aside(data));
    TRY(use_next_data(data));
    return result;
}

}  // namespace holdfast::app

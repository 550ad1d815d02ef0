// Installs a snapshot so that a crash at any write leaves either the old state or the new one.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/portion.h"
#include "crypto/hash.h"
#include "ledger/contracts/staking/staking_store.h"
#include "ledger/history/block_records.h"
#include "ledger/history/pruning.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

using env::Column;
using keys::BlockPart;

constexpr size_t imported_items_max = 8192;

void erase_staged(env::StateStore& store) {
    store.erase_range(Column::meta, keys::import_piece_at(0), keys::import_piece_at(UINT64_MAX));
    store.erase_range(Column::meta, keys::import_change_at(0), keys::import_change_at(UINT64_MAX));
}

/// What to install. Written once all staged data has been checked.
struct Plan {
    chain::CertifiedHeader block;
    chain::MemberSet members;  ///< after it
    Bytes checkpoint;
    U256 burnt, issued;
    uint64_t pieces = 0, changes = 0;
};

void fields(auto& codec, Like<Plan> auto& it) {
    codec(it.block, it.members);
    codec.bytes(it.checkpoint, SIZE_MAX);
    codec(it.burnt, it.issued, it.pieces, it.changes);
}

Plan decode_plan(ByteView record) {
    auto plan = decoded<Plan>(record);
    CHECK(plan.has_value(), "the store gives back the plan that we wrote");
    return std::move(*plan);
}

/// Writes in batches of bounded size. While `importing` is set, their order does not matter.
class Installer {
  public:
    explicit Installer(env::StateStore& store) : store_(store) {}
    void put(Column column, Bytes key, Bytes value) {
        batch_.push_back({column, std::move(key), std::move(value)});
        if (batch_.size() >= portion(imported_items_max, 4)) write();
    }
    void write() {
        if (!batch_.empty()) store_.write(std::exchange(batch_, {}));
    }

  private:
    env::StateStore& store_;
    env::Batch batch_;
};

void install_state(env::StateStore& store, const Plan& plan) {
    for (const Column column :
         {Column::accounts, Column::slots, Column::account_trie, Column::slot_trie, Column::undo})
        erase_column(store, column);
    Installer installer(store);
    SnapshotStream stream({
        .item =
            [&](const SnapshotItem& item, const Hash32& account) {
                switch (item.kind) {
                    case SnapshotItemKind::account:
                        return installer.put(Column::accounts, to_bytes(item.key.view()),
                                             to_bytes(item.value));
                    case SnapshotItemKind::slot:
                        return installer.put(Column::slots,
                                             keys::joined(account.view(), item.key.view()),
                                             to_bytes(item.value));
                    case SnapshotItemKind::code:
                        return installer.put(Column::code, to_bytes(item.key.view()),
                                             to_bytes(item.value));
                }
            },
        .node = [&](Column column, Bytes key,
                    const Bytes& node) { installer.put(column, std::move(key), node); },
    });
    for (uint64_t piece = 0; piece < plan.pieces; ++piece) {
        const auto bytes = store.get(Column::meta, keys::import_piece_at(piece));
        CHECK(bytes && stream.add(*bytes), "staged pieces were good when they were staged");
    }
    const auto root = stream.finish();
    CHECK(root && *root == plan.block.header.state_root, "staged pieces hashed to the root before");
    installer.write();
}

void put_certified(env::Batch& batch, const chain::CertifiedHeader& block) {
    const Height height = block.header.number;
    const chain::Certificate certificate = chain::certificate_of(block);
    // None if operators approved the block instead.
    Bytes signatures = block.signatures.empty() ? Bytes{} : encoded(certificate);
    batch.push_back({Column::blocks, keys::block_part(BlockPart::header, height),
                     encode_header_record(certificate.block_hash, block.header)});
    batch.push_back(
        {Column::hashes, to_bytes(certificate.block_hash.view()), encode_number(height.value)});
    batch.push_back({Column::certificates, keys::of_height(height), std::move(signatures)});
}

/// Stores the blocks that changed the members as if they had been executed here: for proofs, and
/// for nodes that take a snapshot from here. Returns the last of them.
std::optional<chain::Header> install_history(env::StateStore& store, uint64_t changes) {
    std::optional<chain::Header> last;
    for (uint64_t number = 0; number < changes; ++number) {
        const auto bytes = store.get(Column::meta, keys::import_change_at(number));
        CHECK(bytes.has_value(), "staged changes stay until they are installed");
        const auto change = decoded<chain::MemberChange>(*bytes);
        CHECK(change.has_value(), "staged changes were good when they were staged");
        env::Batch batch;
        put_certified(batch, change->block);
        put_members(batch, change->block.header.number, change->members);
        store.write(std::move(batch));
        last = change->block.header;
    }
    return last;
}

/// A recovery at the snapshot's own block replaces the members that came with the block. The old
/// ones decided on the recovery, and proofs need them.
void keep_deciding_members(env::StateStore& store, const Plan& plan) {
    const Height height = plan.block.header.number;
    const chain::Recoveries all = recoveries(store);
    const auto recovery = std::ranges::find(all, height, &chain::Recovery::height);
    const auto brought = store.get(Column::meta, keys::members_at(height));
    if (recovery == all.end() || !brought) return;
    store.write(
        {{Column::meta, keys::recovery_members_at(static_cast<uint64_t>(recovery - all.begin())),
          brought}});
}

void install(env::StateStore& store, const Plan& plan) {
    const Height height = plan.block.header.number;
    prune_bodies(store, height);
    install_state(store, plan);
    const auto last_change = install_history(store, plan.changes);
    keep_deciding_members(store, plan);
    const auto meta = [](std::string_view key, std::optional<Bytes> value) {
        return env::BatchItem{Column::meta, to_bytes(key), std::move(value)};
    };
    env::Batch batch{
        {Column::blocks, keys::block_part(BlockPart::checkpoint, height), plan.checkpoint},
        meta(keys::head, encode_head({height, chain::header_hash(plan.block.header)})),
        meta(keys::burnt, encode_amount(plan.burnt)),
        meta(keys::issued,
             plan.issued.is_zero() ? std::nullopt : std::optional(encode_amount(plan.issued))),
        meta(keys::lowest_block, encode_number(height.value + 1)),
        meta(keys::state_from, encode_number(height.value)),
        meta(keys::undo_from, encode_number(height.value + 1)),
        meta(keys::past_from, std::nullopt),
        meta(keys::no_small_nodes, encode_number(keys::of_all_tries)),
        meta(keys::importing, std::nullopt),
    };
    if (last_change != plan.block.header) put_certified(batch, plan.block);
    put_members(batch, height, plan.members);
    store.write(std::move(batch));
    erase_staged(store);
    store.flush();
}

/// Finds the issued amount in the staking contract's storage, which the root covers.
std::function<void(const SnapshotItem&, const Hash32&)> find_issued(const Rules& rules,
                                                                    U256& issued) {
    if (!rules.has_stakes()) return {};
    return [&issued, contract = crypto::keccak256(staking_address().view()),
            slot = crypto::keccak256(issued_slot().view())](const SnapshotItem& item,
                                                            const Hash32& account) {
        if (item.kind == SnapshotItemKind::slot && account == contract && item.key == slot)
            issued = U256::from_big_endian(item.value).value_or(U256{});
    };
}

}  // namespace

SnapshotImport::SnapshotImport(env::StateStore& store, const Rules& rules,
                               chain::MemberHistory history)
    : store_(store),
      history_(std::move(history)),
      stream_({.item = find_issued(rules, issued_), .node = {}}) {
    erase_staged(store_);
}

// Staged changes were attested by members that this ledger trusts, so no peer can fill the disk.
Status SnapshotImport::follow(const chain::MemberChange& change) {
    TRY(history_.follow(change));
    store_.write({{Column::meta, keys::import_change_at(changes_++), encoded(change)}});
    return {};
}

Status SnapshotImport::add(ByteView piece) {
    if (piece.size() > snapshot_piece_bytes_max || pieces_ >= snapshot_pieces_max)
        return fail(errc::bad_snapshot, "larger than any snapshot");
    TRY(stream_.add(piece));
    store_.write({{Column::meta, keys::import_piece_at(pieces_++), to_bytes(piece)}});
    return {};
}

Status SnapshotImport::finish(const chain::CertifiedHeader& block, const chain::MemberSet& members,
                              ByteView checkpoint) {
    const chain::Header& header = block.header;
    const auto root = stream_.finish();
    const auto supply = meta_amount(store_, keys::supply);
    CHECK(supply.has_value(), "the supply is written at creation");
    const auto made = checked_add(*supply, issued_);
    const auto burnt = made ? checked_sub(*made, stream_.total_balance()) : std::nullopt;
    Status verdict;
    if (auto attested = history_.check(block); !attested) {
        verdict = std::move(attested);
    } else if (!root) {
        verdict = std::unexpected(root.error());
    } else if (*root != header.state_root) {
        verdict = fail(errc::bad_snapshot, "the state does not hash to the header's root");
    } else if (!history_.are_members_after(header, members)) {
        verdict = fail(errc::bad_snapshot, "the members are not those that the header names");
    } else if (!burnt) {
        verdict = fail(errc::bad_snapshot, "there is more money than was ever made");
    }
    if (!verdict) {
        erase_staged(store_);
        return verdict;
    }
    const Plan plan{.block = block,
                    .members = members,
                    .checkpoint = to_bytes(checkpoint),
                    .burnt = *burnt,
                    .issued = issued_,
                    .pieces = pieces_,
                    .changes = changes_};
    // On stable storage before the old state is changed: from here on, the installation must
    // finish.
    store_.write({{Column::meta, to_bytes(keys::importing), encoded(plan)}});
    store_.flush();
    install(store_, plan);
    return {};
}

void SnapshotImport::recover(env::StateStore& store) {
    if (const auto plan = store.get(Column::meta, view_of(keys::importing))) {
        install(store, decode_plan(*plan));
        return;
    }
    // After a crash while pieces arrived, an import cannot continue from the middle.
    if (store.get(Column::meta, keys::import_piece_at(0)) ||
        store.get(Column::meta, keys::import_change_at(0)))
        erase_staged(store);
}

}  // namespace holdfast::ledger

// The ledger's part in a recovery after a lost quorum (chain/members/recovery.h): storing it, and
// applying it when the ledger reaches its block.
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {

using env::Column;
using keys::BlockPart;

void put_members(env::Batch& batch, Height height, const chain::MemberSet& members) {
    batch.push_back({Column::meta, keys::members_at(height), encoded(members)});
}

// The operators' approval takes effect at the last block of the old members. If a snapshot brought
// later blocks, it already has.
Status Ledger::apply_recoveries() {
    recoveries_ = recoveries(store_);
    size_t held = recoveries_reached(store_);
    for (; held < recoveries_.size() && recoveries_[held].height <= head(); ++held) {
        const chain::Recovery& next = recoveries_[held];
        env::Batch batch;
        put_recoveries_reached(batch, held + 1);
        put_members(batch, next.height, next.members);
        auto deciding = deciding_members(store_, recoveries_, held);
        // A snapshot has the members of its block's last recovery, and was checked when it came.
        if (deciding == chain::last_before(recoveries_, next.height.next())->members)
            deciding.reset();
        if (deciding)  // the new members can replace them at that block
            batch.push_back({Column::meta, keys::recovery_members_at(held), encoded(*deciding)});
        if (next.height == head()) {
            const Hash32 before = held == 0 ? reader_at_head(store_).genesis() : next.instance;
            if (next.block != head_.hash)
                return fail(chain::errc::recovery_invalid,
                            fmt::format("block {} is {} here, and the operators named {}", head(),
                                        to_hex0x(head_.hash.view()), to_hex0x(next.block.view())));
            if (deciding)
                TRY(chain::check_recovery(next, before, *deciding, genesis_.quorum_rule()));
            // The new members' engine starts from this block. A private ledger keeps its place on
            // the shared one.
            if (!genesis_.traits().is_private)
                batch.push_back(
                    {Column::blocks, keys::block_part(BlockPart::checkpoint, head()), Bytes{}});
            members_ = next.members;
            vouch(store_, head());
        }
        store_.write(std::move(batch));
    }
    recoveries_reached_ = held;
    rules_.genesis =
        chain::instance_at(recoveries_, head().next(), reader_at_head(store_).genesis());
    // The count of views restarts.
    if (held > 0 && recoveries_[held - 1].height == head()) head_origin_.view = 0;
    return {};
}

std::optional<Height> Ledger::awaited() const {
    if (recoveries_reached_ == recoveries_.size()) return std::nullopt;
    return recoveries_[recoveries_reached_].height;
}

// A node that returns late may have executed more blocks alone. Those without a quorum's
// certificate can be discarded.
Status Ledger::adopt(const chain::Recoveries& all) {
    const LedgerView reader = reader_at_head(store_);
    TRY(check_way(reader, all));
    const size_t known = recoveries(store_).size();
    if (all.size() <= known) return {};
    const chain::Recovery& next = all[known];
    // Checked now if possible, and otherwise when the ledger reaches the block.
    if (const auto deciding = deciding_members(store_, all, known))
        TRY(chain::check_recovery(next, newest_instance(store_, reader.genesis()), *deciding,
                                  genesis_.quorum_rule()));
    // Without this block, other blocks may have been executed below it too.
    const bool is_here = reader.block_hash(next.height) == next.block;
    TRY(roll_back(is_here ? next.height : reader.certified()));
    env::Batch batch;
    put_recoveries(batch, all);
    store_.write(std::move(batch));
    TRY(load_head());
    store_.flush();
    return {};
}

}  // namespace holdfast::ledger

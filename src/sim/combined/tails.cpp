// The steps are those of node/backup/tail_writer.h. A cursor survives everything, also a replaced
// store, because the writer must notice that by itself.
#include "sim/combined/tails.h"

#include <fmt/format.h>

#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/verify/verify.h"

namespace holdfast::sim {
namespace {

/// Like real encryption, it gives other bytes each time.
Bytes with_nonce(uint64_t nonce, ByteView segment) {
    ByteWriter out;
    out.u64(nonce);
    out.raw(segment);
    return out.take();
}

ByteView without_nonce(ByteView bytes) {
    return bytes.subspan(sizeof(uint64_t));
}

/// The one that the machine's store names, as for a node that starts.
crypto::NodeKey transport_key_of(const Machine& machine, const chain::Genesis& genesis) {
    const auto self =
        ledger::named_peer(ledger::reader_at_head(machine.store_disk()), genesis, machine.id());
    for (uint64_t number = 1; self && number < machine.keys(); ++number)
        if (crypto::NodeKey key(transport_seed(machine.id(), number));
            key.public_key() == self->transport_key)
            return key;
    return crypto::NodeKey(transport_seed(machine.id(), 0));
}

bool is_in_store(const env::StateView& store, const node::BlockId& block) {
    return ledger::reader_at_head(store).block_hash(block.height) == block.hash;
}

}  // namespace

Tails::Tails(LedgerSite& site, Script& script, bool before_signing)
    : site_(site), script_(script), before_signing_(before_signing) {
    site.cluster().context().backup_before_signing = before_signing;
    site.has_all_certified = before_signing && !site.has_keeper();
    site.on_going_back.emplace_back([this](Height last) {
        if (!is_restarting_) site_.has_all_certified = false;
        certified_ = last;
    });
    script_.every(20ms, [this] {
        check_certificates();
        for (const auto& [id, machine] : site_.cluster().machines())
            if (machine->up()) step(*machine);
    });
}

// --------------------------------------------------------------------------------------- uploads

void Tails::step(Machine& machine) {
    Uploader& it = uploaders_[machine.id()];
    if (std::exchange(it.boot, machine.boots()) != machine.boots()) {
        it.writer.reset();
        if (it.stored != nullptr && it.stored->has_base) start_writer(machine);
    }
    if (!it.writer && !begin_base(machine)) return;
    if (it.is_uploading || !machine.up()) return;
    const auto next =
        it.writer->next(ledger::reader_at_head(machine.store_disk()), machine.clock().now());
    if (!next) return give_up(machine, next.error());
    if (!*next) return;
    if ((*next)->is_new) it.saved_cursor = node::encode_cursor(it.writer->cursor());
    upload(machine, **next);
}

// The copy ends as that of `holdfast backup` does.
bool Tails::begin_base(Machine& machine) {
    const std::string name = fmt::format("{} of node {}", stored_.size(), machine.id());
    const auto cursor = node::begin_tail(ledger::reader_at_head(machine.store_disk()), name);
    if (!cursor) return false;
    Stored made{.node = machine.id(), .name = name, .base = env::copy_of(machine.store_disk())};
    const auto settle = [&]() -> Status {
        const auto opened = TRY(ledger::Ledger::open(*made.base, site_.genesis()));
        TRY(opened->roll_back(ledger::reader_at_head(*made.base).settled()));
        made.replayed = env::copy_of(*made.base);
        made.replay = TRY(node::TailReplay::open(*made.replayed, site_.genesis(), name));
        return {};
    };
    if (const Status settled = settle(); !settled) {
        violate(made, describe(settled.error()));
        return false;
    }
    Stored& stored = stored_.emplace_back(std::move(made));
    Uploader& it = uploaders_[machine.id()];
    it.stored = &stored;
    it.saved_cursor = node::encode_cursor(*cursor);
    start_writer(machine);
    respond_after(script_.a_while(10ms, 400ms), machine, [this, &machine, &stored] {
        stored.has_base = true;
        report(machine);
    });
    return true;
}

void Tails::start_writer(Machine& machine) {
    Uploader& it = uploaders_[machine.id()];
    const crypto::NodeKey key = transport_key_of(machine, site_.genesis());
    it.stored->key = key.public_key();
    ++it.writers;
    it.is_uploading = false;
    const auto encrypt = [this](ByteView segment) {
        return with_nonce(script_.random().next(), segment);
    };
    it.writer.emplace(node::decode_cursor(it.saved_cursor).value(), key,
                      node::TailOptions{.interval = 200ms,
                                        .empty_interval = 3s,
                                        .before_signing = before_signing_,
                                        .encrypt = encrypt},
                      machine.clock().now());
    report(machine);
}

void Tails::respond_after(Duration time, Machine& machine, std::function<void()> action) {
    const Uploader& it = uploaders_[machine.id()];
    script_.after(time, [&machine, &it, writers = it.writers, action = std::move(action)] {
        if (machine.up() && machine.boots() == it.boot && it.writer && it.writers == writers)
            action();
    });
}

void Tails::upload(Machine& machine, const node::TailUpload& segment) {
    enum UploadFault : uint8_t { fails, hangs, arrives_late, loses_response, kinds };
    constexpr uint64_t uploads_for_each_kind = 40;
    const uint64_t fault = has_faults_ ? script_.random().below(uploads_for_each_kind) : +kinds;
    Uploader& it = uploaders_[machine.id()];
    it.is_uploading = true;
    const Duration takes = script_.a_while(1ms, fault == hangs ? 1500ms : 15ms);
    const Duration arrives = fault == arrives_late ? script_.a_while(takes, 2s) : takes / 2;
    const auto is_created = std::make_shared<bool>(false);
    if (fault != fails && fault != hangs)
        script_.after(arrives, [this, &stored = *it.stored, segment, is_created] {
            *is_created = put(stored, segment.number, *segment.bytes);
        });
    respond_after(takes, machine, [this, &machine, &it, fault, segment, is_created] {
        it.is_uploading = false;
        if (fault < kinds) return it.writer->on_failed(machine.clock().now());
        if (*is_created) {
            it.writer->on_stored();
            return report(machine);
        }
        const Bytes& found = it.stored->segments.at(segment.number);
        script_.count(found == *segment.bytes ? "segment found again"
                                              : "segment of an earlier boot");
        if (const Status own = it.writer->on_exists(found); !own)
            return violate(*it.stored, describe(own.error()));
        report(machine);
    });
}

bool Tails::put(Stored& stored, uint64_t number, const Bytes& bytes) {
    if (!stored.segments.try_emplace(number, bytes).second) return false;
    const size_t recoveries = ledger::recoveries_reached(*stored.replayed);
    if (const Status applied = stored.replay->apply(without_nonce(bytes)); !applied)
        violate(stored, describe(applied.error()));
    if (ledger::recoveries_reached(*stored.replayed) > recoveries)
        script_.count("tail followed a recovery");
    return true;
}

void Tails::report(Machine& machine) {
    Uploader& it = uploaders_[machine.id()];
    const node::BackupReach reach = it.stored->confirmed = it.writer->reach();
    if (!is_in_store(*it.stored->replayed, reach.newest))
        violate(*it.stored, fmt::format("it lacks the confirmed block {}", reach.newest.height));
    if (it.stored->has_base)
        machine.handle([&machine, reach] { machine.node()->on_backed_up(reach); });
}

void Tails::give_up(Machine& machine, const Error& reason) {
    Uploader& it = uploaders_[machine.id()];
    script_.note(fmt::format("{}: backup {}: {}", site_.name(), it.stored->name, reason.detail));
    script_.count("tail needed a base");
    it.writer.reset();
    it.stored = nullptr;
}

// ---------------------------------------------------------------------------------------- checks

void Tails::violate(const Stored& stored, std::string_view what) {
    script_.violate("tail", fmt::format("{}: backup {}: {}", site_.name(), stored.name, what));
}

bool Tails::has_block(NodeId node, const node::BlockId& block) const {
    return std::ranges::any_of(stored_, [&](const Stored& one) {
        return one.node == node && one.has_base && is_in_store(*one.replayed, block);
    });
}

void Tails::check_certificates() {
    if (!before_signing_) return;
    const ledger::LedgerView reader = site_.newest();
    while (certified_ < reader.certified()) {
        const auto certificate = reader.certificate(++certified_);
        if (!certificate) continue;
        for (const auto& [signer, signature] : certificate->signatures)
            if (!has_block(signer, {.height = certified_, .hash = certificate->block_hash}))
                script_.violate("backed-up",
                                fmt::format("{}: node {} attests block {}, which its backup lacks",
                                            site_.name(), signer, certified_));
    }
}

LedgerSite::Backup Tails::restore(const Stored& stored, node::TailEnd end) {
    LedgerSite::Backup store = env::copy_of(*stored.base);
    const auto replay_all = [&]() -> Result<node::BlockId> {
        const auto replay =
            TRY(node::TailReplay::open(*store, site_.genesis(), stored.name, stored.key));
        for (const auto& [number, bytes] : stored.segments)
            TRY(replay->apply(without_nonce(bytes)));
        return replay->finish(end);
    };
    // A segment without a response can have replaced blocks that have no certificate.
    const bool is_newest_there = is_in_store(*stored.replayed, stored.confirmed.newest);
    const node::BlockId wanted = end == node::TailEnd::executed && is_newest_there
                                     ? stored.confirmed.newest
                                     : stored.confirmed.certified;
    if (const auto last = replay_all(); !last)
        violate(stored, describe(last.error()));
    else if (!is_in_store(*store, wanted))
        violate(stored, fmt::format("a restore ends at block {}, and block {} was confirmed",
                                    last->height, wanted.height));
    for (const std::string& problem :
         ledger::verify(ledger::reader_at_head(*store), site_.genesis(), {}).problems)
        violate(stored, problem);
    return script_.is_broken() ? nullptr : store;
}

// Where one node has to keep all blocks, only its backup will do.
bool Tails::restart() {
    if (!site_.has_all_certified && script_.random().chance(1, 2)) return false;
    check_certificates();
    const auto place_of = [this](const Stored& one) {
        return std::tuple(one.has_base && (!site_.has_keeper() || one.node == NodeId(1)),
                          ledger::recoveries_reached(*one.replayed), one.replay->head());
    };
    const auto newest = std::ranges::max_element(stored_, {}, place_of);
    if (newest == stored_.end() || !std::get<0>(place_of(*newest))) return false;
    const LedgerSite::Backup backup = restore(*newest, node::TailEnd::executed);
    if (!backup) return true;
    // Such a store cannot be restarted before it has reached the recovery that it knows of.
    if (ledger::recoveries(*backup).size() != ledger::recoveries_reached(*backup)) return false;
    const Height last = ledger::reader_at_head(*backup).head();
    if (site_.has_all_certified && last < certified_)
        script_.violate("backed-up", fmt::format("{}: block {} is certified, and no backup has it",
                                                 site_.name(), certified_));
    is_restarting_ = true;
    site_.restart_from(backup);
    is_restarting_ = false;
    script_.count(site_.has_all_certified ? "restart without a debt" : "restart from a tail");
    return true;
}

void Tails::finish() {
    const Height certified = site_.newest().certified();
    for (const NodeId id : site_.members()) {
        const Uploader& it = uploaders_[id];
        script_.demand("liveness", 60s,
                       fmt::format("{}: the backup of node {} catches up", site_.name(), id), [&] {
                           return it.stored != nullptr && it.stored->has_base &&
                                  it.stored->confirmed.certified.height >= certified;
                       });
    }
    const std::vector<NodeId> members = site_.members();
    if (!script_.is_broken())
        restore(*uploaders_[script_.any_of(members)].stored, node::TailEnd::certified);
}

}  // namespace holdfast::sim

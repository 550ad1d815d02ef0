// Creates and opens a ledger, prunes it, and imports snapshots.
#include "ledger/ledger.h"

#include "base/check.h"
#include "chain/errors.h"
#include "ledger/block_runner.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/first_state.h"
#include "ledger/history/block_records.h"
#include "ledger/history/pruning.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/state/meta.h"
#include "ledger/state/recent_past.h"
#include "ledger/state/state_tries.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"
#include "ledger/transition.h"

namespace holdfast::ledger {
namespace {

using env::Column;

/// Values get this part of the cache, and the tries the rest.
size_t bytes_for_values(size_t cache_bytes) {
    return cache_bytes / 48 * 17;
}

/// The recoveries above `height`: no member set at or below it includes them.
chain::Recoveries beyond(const chain::Recoveries& all, Height height) {
    chain::Recoveries rest;
    for (const chain::Recovery& one : all)
        if (one.height > height) rest.push_back(one);
    return rest;
}

}  // namespace

Ledger::Ledger(env::StateStore& store, const chain::Genesis& genesis, const Hash32& genesis_hash,
               chain::RuleSet newest, size_t cache_bytes)
    : store_(store),
      genesis_(genesis),
      cache_bytes_(cache_bytes),
      newest_(newest),
      rules_(rules_of(genesis, genesis_hash)),
      runner_(std::make_unique<BlockRunner>(bytes_for_values(cache_bytes))) {}

Ledger::~Ledger() = default;

Status Ledger::create(env::StateStore& store, const chain::Genesis& genesis) {
    if (store.get(Column::meta, view_of(keys::genesis)))
        return fail(errc::already_exists, "the store holds a ledger already");
    CHECK(!genesis.alloc_summary, "a ledger begins with all its accounts");
    const auto supply = genesis.supply();
    if (!supply)
        return fail(chain::errc::genesis_invalid, "the balances add up to more than 2^256-1");
    const Hash32 genesis_hash = chain::genesis_hash(genesis);
    const Rules rules = rules_of(genesis, genesis_hash);
    for (const NativeContract& native : native_contracts()) {
        const auto given = genesis.alloc.find(native.address);
        if (!native.is_there(rules) || given == genesis.alloc.end()) continue;
        // The links contract can start with a reserve and the hash of its family, and the rights
        // contract with administrators.
        const bool is_meant = native.address == links_address() ? given->second.code.empty()
                                                                : is_first_rights(*given);
        if (!is_meant)
            return fail(chain::errc::genesis_invalid,
                        "alloc uses the address of a native contract");
    }
    if (genesis.imported) TRY(take_import(store, genesis, rules));
    chain::Block block{.header = blank_header(genesis), .hash = {}, .transactions = {}};
    chain::Header& header = block.header;
    const Height first = header.number = genesis.first();
    if (genesis.previous) header.parent_hash = genesis.previous->hashes.back();
    header.beneficiary = genesis.coinbase;
    header.timestamp = genesis.timestamp;
    header.prev_randao = genesis.mix_hash;
    header.base_fee_per_gas = genesis.fees.base_fee_initial;
    // The founding block's payload is the genesis object, so its hash covers every parameter.
    chain::put_extra(header,
                     {.origin = {},
                      .time_ms = genesis.timestamp * 1000,
                      .payload_hash = genesis_hash,
                      .next_members_hash = genesis.members.hash(),
                      .next_rules = genesis.rules},
                     genesis.rules);
    env::Batch batch;
    header.state_root = put_first_state(
        store, genesis, rules, context_of(genesis, header, genesis.timestamp * 1000), batch);
    block.hash = chain::header_hash(header);
    put_block(batch, block, {}, {});
    // Under height 0 also if the ledger begins later: every history of members starts there.
    put_members(batch, Height(0), genesis.members);
    put_meta(batch, keys::genesis, to_bytes(genesis_hash.view()));
    put_meta(batch, keys::supply, encode_amount(*supply));
    put_meta(batch, keys::burnt, encode_amount({}));
    if (rules.has_stakes()) put_meta(batch, keys::issued, encode_amount(genesis.founding_stake()));
    if (genesis.previous) put_meta(batch, keys::first_block, encode_number(first.value));
    put_meta(batch, keys::lowest_block, encode_number(first.value));
    put_meta(batch, keys::state_from, encode_number(first.value));
    put_meta(batch, keys::undo_from, encode_number(first.value + 1));
    put_meta(batch, keys::no_small_nodes, encode_number(keys::of_all_tries));
    if (genesis.traits().may_roll_back) put_meta(batch, keys::final, encode_number(0));
    // The last batch makes the store a ledger. After a crash before it, the creation starts again.
    store.write(std::move(batch));
    store.flush();
    return {};
}

Result<std::unique_ptr<Ledger>> Ledger::open(env::StateStore& store, const chain::Genesis& genesis,
                                             chain::RuleSet newest, size_t cache_bytes) {
    const auto held = store.get(Column::meta, view_of(keys::genesis));
    if (!held) return fail(errc::no_ledger, "run `holdfast init` first");
    const Hash32 genesis_hash = chain::genesis_hash(genesis);
    if (!equal(*held, genesis_hash.view()))
        return fail(errc::wrong_genesis, "the store was made from another genesis");
    std::unique_ptr<Ledger> ledger(new Ledger(store, genesis, genesis_hash, newest, cache_bytes));
    SnapshotImport::recover(store);
    TRY(ledger->load_head());
    TRY(ledger->roll_back_old_rules());
    TRY(check_rules(ledger->head().next(), ledger->next_rules(), newest));
    return ledger;
}

Status Ledger::load_head() {
    const LedgerView reader = reader_at_head(store_);
    const Height height = reader.head();
    const auto header = reader.header(height);
    const auto members = reader.members(height);
    const auto burnt = meta_amount(store_, keys::burnt);
    if (!header || !members || !burnt)
        return fail(errc::no_ledger, "the store lacks its head block");
    const auto extra = TRY(chain::extra_of(*header));
    head_ = {.header = *header, .hash = *reader.block_hash(height), .transactions = {}};
    if (auto block = reader.block(height)) head_ = std::move(*block);
    head_time_ms_ = extra.time_ms;
    head_origin_ = extra.origin;
    members_ = *members;
    // A program of the first rules sees a vote as a payment.
    rules_.set = newest_ == chain::RuleSet{} ? newest_ : rules_after(height, reader, genesis_);
    take_terms();
    burnt_ = *burnt;
    issued_ = reader.issued();
    undo_from_ = first_undo_height(store_, height);
    // Once a store keeps old states, every program that opens it must continue: with a gap in them,
    // wrong values would be read.
    keep_past(keeps_past_ || past_from(store_));
    TRY(apply_recoveries());
    tries_ = std::make_unique<StateTries>(store_, seed_from(head_.hash),
                                          cache_bytes_ - bytes_for_values(cache_bytes_));
    tries_->reset(head_.header.state_root);
    publish_rules();
    return {};
}

/// True if the next block has other parameters than the last one that was asked about.
bool Ledger::take_terms() {
    const std::vector<Decision> all = decisions(reader_at_head(store_));
    terms_change_at_.reset();
    for (const Decision& one : all)
        if (one.from > head().next() && one.from < terms_change_at_.value_or(Height(UINT64_MAX)))
            terms_change_at_ = one.from;
    const chain::ChainParams terms =
        terms_at(chain::first_terms(genesis_), all, head().next(), genesis_.engine);
    if (terms == chain::terms_of(genesis_)) return false;
    genesis_ = chain::with_terms(std::move(genesis_), terms);
    rules_.set_terms(terms);
    return true;
}

void Ledger::keep_past(bool on) {
    keeps_past_ = on;
    const bool is_kept = past_from(store_).has_value();
    if (on && !is_kept) start_keeping_past(store_, undo_from_, head());
    if (!on && is_kept) stop_keeping_past(store_);
}

void Ledger::keep_recent_past(uint64_t seconds, uint64_t bytes_max) {
    recent_seconds_ = seconds;
    recent_bytes_max_ = bytes_max;
    if (!keeps_spans()) erase_recent_past(store_);
}

void Ledger::prune(Height keep_from) {
    Height upto = std::min(keep_from, head());
    // Blocks that may be rolled back must stay: their transactions become pending again, and the
    // engine continues from the checkpoint of the new head.
    if (genesis_.traits().may_roll_back) upto = std::min(upto, reader_at_head(store_).final());
    prune_bodies(store_, upto);
}

// Starts at the newest certified block: later ones were executed here, but their certificates are
// missing.
void Ledger::begin_import() {
    const LedgerView reader = reader_at_head(store_);
    const Height trusted = reader.certified();
    auto members = reader.members(trusted);
    CHECK(members.has_value(), "the members of every height here are known");
    import_ = std::make_unique<SnapshotImport>(
        store_, rules_,
        chain::MemberHistory(std::move(*members), trusted, rules_.genesis, genesis_.quorum_rule(),
                             beyond(recoveries_, trusted)));
}

Status Ledger::import_history(const std::vector<chain::MemberChange>& changes) {
    if (import_ == nullptr) return fail(errc::bad_snapshot, "no import has begun");
    for (const chain::MemberChange& change : changes) TRY(import_->follow(change));
    return {};
}

Height Ledger::import_history_at() const {
    return import_ == nullptr ? head() : import_->history().at();
}

const chain::MemberSet& Ledger::import_members() const {
    return import_ == nullptr ? members_ : import_->history().members();
}

Status Ledger::check_attested(const chain::CertifiedHeader& block) const {
    if (import_ == nullptr) return fail(errc::bad_snapshot, "no import has begun");
    return import_->history().check(block);
}

Status Ledger::import_chunk(ByteView chunk) {
    if (import_ == nullptr) return fail(errc::bad_snapshot, "no import has begun");
    Status added = import_->add(chunk);
    // A part of the chunk may be hashed, but none of it is staged.
    if (!added) import_.reset();
    return added;
}

Status Ledger::finish_import(const chain::CertifiedHeader& block, const chain::MemberSet& members,
                             ByteView checkpoint) {
    if (import_ == nullptr) return fail(errc::bad_snapshot, "no import has begun");
    const std::unique_ptr<SnapshotImport> import = std::move(import_);
    if (block.header.number <= head()) return fail(errc::bad_snapshot, "not above the head");
    // The approval of a recovery proves its block, but not the signatures that came with it.
    chain::CertifiedHeader kept = block;
    const Height height = block.header.number;
    if (chain::last_before(recoveries_, height.next()) != nullptr &&
        !chain::verify_certificate(
            chain::certificate_of(block), import->history().members_at(height),
            chain::instance_at(recoveries_, height, rules_.ledger), genesis_.quorum_rule()))
        kept.signatures.clear();
    TRY(import->finish(kept, members, checkpoint));
    return load_head();
}

}  // namespace holdfast::ledger

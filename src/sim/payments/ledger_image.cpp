// Most calls change nothing. `simulate` finds that out, and only the others cost a block.
#include "sim/payments/ledger_image.h"

#include "base/check.h"
#include "crypto/hash.h"
#include "ledger/history/certificates.h"
#include "ledger/queries/link_proof.h"
#include "ledger/simulate/simulate.h"
#include "ledger/state/live_state.h"
#include "ledger/validators_slots.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim::payments {
namespace {

constexpr uint64_t call_gas = 3'000'000;

ledger::TransactionPtr signed_call(uint64_t chain_id, uint64_t caller, uint64_t nonce,
                                   const Bytes& data) {
    chain::Transaction transaction;
    transaction.chain_id = chain_id;
    transaction.nonce = nonce;
    transaction.gas_limit = call_gas;
    transaction.to = ledger::links_address();
    transaction.data = data;
    return signed_by(caller, std::move(transaction));
}

bool has_changes(const ledger::JournaledState& state) {
    for (const auto& [address, entry] : state.accounts())  // Any order: one answer for all.
        if (entry.now.balance != entry.before.balance) return true;
    for (const auto& [address, slots] : state.slots())  // Any order: the same.
        for (const auto& [key, entry] : slots)          // Any order: the same.
            if (entry.now != entry.before) return true;
    return false;
}

}  // namespace

LedgerImage::LedgerImage(const chain::Genesis& genesis)
    : genesis_(std::make_shared<const chain::Genesis>(genesis)), time_s_(genesis.timestamp) {
    const auto first = std::make_shared<LayeredStore>(nullptr);
    CHECK(ledger::Ledger::create(*first, genesis), "sim: the genesis is good");
    store_ = first;
    add_block({});
}

void LedgerImage::add_block(std::vector<ledger::TransactionPtr> transactions) {
    const auto store = std::make_shared<LayeredStore>(store_);
    const auto opened = ledger::Ledger::open(*store, *genesis_);
    CHECK(opened.has_value(), "sim: the ledger opens");
    ledger::Ledger& ledger = **opened;
    const chain::MemberSet& members = genesis_->members;
    const NodeId id = members.members.front().id;
    const Height height = ledger.head().next();
    const ledger::Executed executed =
        ledger.execute({.height = height,
                        .time_ms = time_s_ * 1000,
                        .origin = {.proposer = id, .epoch = 0, .view = 1},
                        .transactions = std::move(transactions)});
    CHECK(executed.left_out.empty() &&
              std::ranges::all_of(executed.receipts, &chain::Receipt::success),
          "a call that succeeds when it is simulated succeeds in a block");
    const auto attestation = chain::attest(crypto::NodeKey(voting_seed(id)), id, ledger.instance(),
                                           members.epoch, height, executed.block.hash);
    ledger::put_certificate(*store, {.height = height,
                                     .block_hash = executed.block.hash,
                                     .signatures = {{id, attestation.signature}}});
    store_ = store;
}

std::optional<LedgerImage> LedgerImage::after_call(uint64_t caller, const Bytes& data) const {
    const ledger::LedgerView now = reader();
    bool changes = false;
    const auto tried = ledger::simulate(
        now, *genesis_, now.head(),
        {.from = account(caller),
         .to = ledger::links_address(),
         .gas_limit = call_gas,
         .data = data},
        nullptr, [&](const ledger::JournaledState& state, ledger::StateSource& /*before*/) {
            changes = has_changes(state);
        });
    CHECK(tried.has_value(), "sim: the call can be simulated");
    CHECK(tried->success || !changes, "a call that reverts changes nothing");
    if (!changes) return std::nullopt;
    LedgerImage next = *this;
    const uint64_t nonce = now.account_at_head(account(caller)).nonce;
    next.add_block({signed_call(genesis_->chain_id, caller, nonce, data)});
    return next;
}

LedgerImage LedgerImage::at_time(uint64_t time_s) const {
    CHECK(time_s >= time_s_, "sim: time does not go back");
    LedgerImage next = *this;
    next.time_s_ = time_s;
    next.add_block({});
    return next;
}

U256 LedgerImage::slot(const Hash32& key) const {
    const ledger::LedgerView now = reader();
    return ledger::links_slots(now)(key);
}

ledger::StatusRecord LedgerImage::record(const Hash32& bundle) const {
    return ledger::decode_status(slot(ledger::status_slot(bundle)));
}

U256 LedgerImage::balance(const Address& owner) const {
    return reader().account_at_head(owner).balance;
}

U256 LedgerImage::sum_of_balances() const {
    U256 sum;
    store_->scan(env::Column::accounts, {}, [&](ByteView /*key*/, ByteView value) {
        sum += ledger::account_from(to_bytes(value)).balance;
        return true;
    });
    return sum;
}

U256 LedgerImage::call_view(const Bytes& query) const {
    const ledger::LedgerView now = reader();
    const auto response = ledger::simulate(now, *genesis_, now.head(),
                                           {.to = ledger::links_address(), .data = query});
    CHECK(response && response->success, "a view function of the links contract answers");
    return ledger::abi::Decoder(response->output).number();
}

chain::StorageProof LedgerImage::statement(const Hash32& bundle) const {
    auto proof = ledger::link_proof(reader(), bundle);
    CHECK(proof.has_value(), "a certified block has a proof of each slot");
    return std::move(*proof);
}

Hash32 LedgerImage::identity(std::span<const Hash32> bundles) const {
    ByteWriter all;
    all.u64(time_s_);
    store_->scan(env::Column::accounts, {}, [&](ByteView key, ByteView value) {
        const U256 balance = ledger::account_from(to_bytes(value)).balance;
        if (balance.is_zero()) return true;
        all.raw(key);
        all.raw(balance.to_big_endian());
        return true;
    });
    std::vector<Hash32> records;
    records.reserve(bundles.size());
    for (const Hash32& name : bundles)
        records.push_back(crypto::keccak256(ledger::status_slot(name).view()));
    const Hash32 contract = crypto::keccak256(ledger::links_address().view());
    store_->scan(env::Column::slots, contract.view(), [&](ByteView key, ByteView stored) {
        if (!equal(key.first(Hash32::size_bytes), contract.view())) return false;
        U256 value = U256::from_big_endian(stored).value_or(U256{});
        const ByteView slot = key.subspan(Hash32::size_bytes);
        if (std::ranges::any_of(records, [&](const Hash32& it) { return equal(it.view(), slot); }))
            value -= ledger::encode_status({.since = ledger::decode_status(value).since});
        all.raw(key);
        all.raw(value.to_big_endian());
        return true;
    });
    return crypto::sha256(all.take());
}

// The highest layer with a key has its value.

std::optional<Bytes> LayeredStore::get(env::Column column, ByteView key) const {
    for (const LayeredStore* layer = this; layer != nullptr; layer = layer->below_.get()) {
        const Table& own = layer->table(column);
        if (const auto found = own.find(key); found != own.end()) return found->second;
    }
    return std::nullopt;
}

void LayeredStore::scan(env::Column column, ByteView from,
                        const std::function<bool(ByteView, ByteView)>& visit) const {
    std::map<ByteView, const std::optional<Bytes>*, ByteOrder> merged;
    for (const LayeredStore* layer = this; layer != nullptr; layer = layer->below_.get()) {
        const Table& own = layer->table(column);
        for (auto one = own.lower_bound(from); one != own.end(); ++one)
            merged.try_emplace(one->first, &one->second);
    }
    for (const auto& [key, value] : merged)
        if (value->has_value() && !visit(key, **value)) return;
}

void LayeredStore::write(env::Batch batch) {
    for (env::BatchItem& item : batch)
        tables_[static_cast<size_t>(item.column)][std::move(item.key)] = std::move(item.value);
}

void LayeredStore::erase_range(env::Column column, ByteView from, ByteView to) {
    env::Batch batch;
    scan(column, from, [&](ByteView key, ByteView) {
        if (!ByteOrder{}(key, to)) return false;
        batch.push_back({column, to_bytes(key), std::nullopt});
        return true;
    });
    write(std::move(batch));
}

}  // namespace holdfast::sim::payments

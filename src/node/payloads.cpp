// Decoding payloads once. A payload that cannot be decoded still has its place in the order: each
// node executes it as empty.
#include "node/payloads.h"

#include "base/portion.h"
#include "chain/genesis/terms.h"
#include "chain/transactions/transaction.h"
#include "crypto/batch.h"

namespace holdfast::node {
namespace {

// Far more than engines have in flight: a limit against leaks, not a working size.
constexpr size_t known_max = 512;
/// Senders recovered by one job on the workers: small enough that all workers share one block.
constexpr size_t recover_job_transactions = 64;
/// To hash a payload of this size takes about as long as the wait for a busy worker.
constexpr size_t large_payload_bytes = 128 << 10;

std::vector<Hash32> hashes_of(const KnownPayload& payload) {
    std::vector<Hash32> hashes(payload.encoded.size());
    crypto::keccak256_each(payload.encoded, hashes);
    return hashes;
}

bool look_up(KnownPayload& payload, size_t index, const Payloads::Find& find) {
    TransactionPtr& transaction = payload.transactions[index];
    if (transaction) return true;
    transaction = find(payload.hashes[index]);
    if (transaction) ++payload.pooled;
    return transaction != nullptr;
}

void set_hashes(KnownPayload& payload, std::vector<Hash32> hashes, const Payloads::Find& find) {
    payload.hashes = std::move(hashes);
    for (size_t i = 0; i < payload.hashes.size(); ++i) look_up(payload, i, find);
}

}  // namespace

void recover_senders(const std::vector<UnknownSender>& unknown, const chain::TxRules& rules) {
    std::vector<ByteView> raw;
    raw.reserve(unknown.size());
    for (const auto& [payload, index] : unknown) raw.push_back(payload->encoded[index]);
    auto recovered = chain::recover_shared(raw, rules);
    for (size_t i = 0; i < unknown.size(); ++i)
        if (recovered[i])
            unknown[i].payload->transactions[unknown[i].index] = std::move(*recovered[i]);
}

std::shared_ptr<KnownPayload> Payloads::know(const Buffer& bytes, const Find& find) {
    const auto found = known_.find(bytes.get());
    if (found != known_.end()) return found->second;

    auto payload = std::make_shared<KnownPayload>();
    payload->bytes = bytes;
    auto raw = chain::decode_payload(body_of(*bytes));
    if (names_parent_ && bytes->size() >= Hash32::size_bytes)
        std::copy_n(bytes->begin(), Hash32::size_bytes, payload->parent.bytes.begin());
    payload->well_formed = raw.has_value();
    if (raw) {
        payload->time_ms = raw->time_ms;
        payload->fee_recipient = raw->fee_recipient;
        payload->encoded = std::move(raw->transactions);
        payload->transactions.resize(payload->encoded.size());
        if (bytes->size() < portion(large_payload_bytes, 256)) hash_now(*payload, find);
    }
    add(payload);
    return payload;
}

void Payloads::hash_now(KnownPayload& payload, const Find& find) {
    if (!payload.is_hashed()) set_hashes(payload, hashes_of(payload), find);
}

void Payloads::recover(const Context& context, const std::shared_ptr<KnownPayload>& payload,
                       const Find& find, env::Lane lane, std::function<void()> done) {
    if (!payload->is_hashed()) {
        const auto hashes = std::make_shared<std::vector<Hash32>>();
        return context.ports.lanes.run(
            lane, [payload, hashes] { *hashes = hashes_of(*payload); },
            [&context, payload, hashes, find, lane, done = std::move(done)] {
                if (!payload->is_hashed()) set_hashes(*payload, std::move(*hashes), find);
                recover(context, payload, find, lane, done);
            });
    }
    if (payload->jobs > 0) {
        payload->waiting.push_back(std::move(done));
        return;
    }
    std::vector<UnknownSender> unknown;
    // A transaction may have become known since the payload was first seen.
    for (size_t i = 0; i < payload->transactions.size(); ++i)
        if (!look_up(*payload, i, find)) unknown.push_back({payload.get(), i});
    if (unknown.empty() || payload->tried) return done();
    // The lane that executes is woken anyway, and the core may have the next vote to write.
    if (lane == env::Lane::verify && is_lone_and_small(payload->encoded)) {
        recover_senders(unknown, chain::loosest_rules(context.genesis));
        ++context.counters.signatures_recovered;
        payload->tried = true;
        return done();
    }
    payload->waiting.push_back(std::move(done));
    payload->jobs = (unknown.size() + recover_job_transactions - 1) / recover_job_transactions;
    const env::Lane where = payload->jobs == 1 ? lane : env::Lane::verify;
    for (size_t from = 0; from < unknown.size(); from += recover_job_transactions) {
        const size_t count = std::min(recover_job_transactions, unknown.size() - from);
        std::vector<UnknownSender> part(unknown.begin() + static_cast<ptrdiff_t>(from),
                                        unknown.begin() + static_cast<ptrdiff_t>(from + count));
        context.ports.lanes.run(
            where,
            [payload, part, rules = chain::loosest_rules(context.genesis)] {
                recover_senders(part, rules);
            },
            [&context, payload, count] {
                context.counters.signatures_recovered += count;
                if (--payload->jobs > 0) return;
                payload->tried = true;
                for (const auto& next : std::exchange(payload->waiting, {})) next();
            });
    }
}

void Payloads::add(const std::shared_ptr<KnownPayload>& payload) {
    // `forget` is not called for a payload that was never ordered. The engine drops its buffer.
    std::erase_if(known_, [](const auto& one) {
        return one.second.use_count() == 1 && one.second->bytes.use_count() == 1;
    });
    if (known_.size() >= known_max) known_.clear();
    known_.emplace(payload->bytes.get(), payload);
}

}  // namespace holdfast::node

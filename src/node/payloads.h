// Payloads that this node has built or decoded, by their buffer. So each payload is decoded and
// hashed once, and its senders are recovered once.
#pragma once

#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "node/shared/context.h"

namespace holdfast::node {

/// What is known of one payload.
struct KnownPayload {
    Buffer bytes;                   ///< keeps the key of the cache alive
    std::vector<ByteView> encoded;  ///< the transactions in `bytes` or `raw`; none if built here
    Hash32 parent;                  ///< of the block before, if the payload names it
    WallMillis time_ms = 0;
    Address fee_recipient;
    bool well_formed = true;
    std::vector<Hash32> hashes;                ///< in order; empty until `is_hashed`
    std::vector<TransactionPtr> transactions;  ///< null if the sender is not yet recovered
    std::vector<Bytes> raw;                    ///< the transactions of a block from a peer
    bool tried = false;  ///< senders that are still unknown cannot be recovered
    size_t jobs = 0;     ///< that recover senders now
    std::vector<std::function<void()>> waiting;  ///< for them
    size_t pooled = 0;                           ///< transactions that were found in the pool

    [[nodiscard]] bool is_hashed() const { return hashes.size() == transactions.size(); }
};

/// Whether the node's own thread should recover these senders: a change of threads and back takes
/// longer than one small transaction.
inline bool is_lone_and_small(std::span<const ByteView> transactions) {
    constexpr size_t bytes_max = 1024;
    return transactions.size() == 1 && transactions.front().size() <= bytes_max;
}

struct UnknownSender {
    KnownPayload* payload;
    size_t index;
};
/// Sets these transactions of their payloads, except those without a valid signature: every node
/// leaves them out. For workers.
void recover_senders(const std::vector<UnknownSender>& unknown, const chain::TxRules& rules);

class Payloads {
  public:
    using Find = std::function<TransactionPtr(const Hash32&)>;

    /// `names_parent`: chain::EngineTraits::payload_names_parent.
    explicit Payloads(bool names_parent) : names_parent_(names_parent) {}

    /// The payload without the parent's hash.
    [[nodiscard]] ByteView body_of(ByteView bytes) const {
        return bytes.subspan(std::min(names_parent_ ? Hash32::size_bytes : 0, bytes.size()));
    }
    /// Decodes a new payload, and hashes it if it is small. `find` returns known transactions.
    std::shared_ptr<KnownPayload> know(const Buffer& bytes, const Find& find);
    /// For a caller that cannot wait for `recover`, which has a worker hash a large payload.
    static void hash_now(KnownPayload& payload, const Find& find);
    /// Calls `done` when all senders are recovered; at once if none is missing. A transaction that
    /// is null then has no valid signature. A single job runs on `lane`, more jobs on the workers.
    static void recover(const Context& context, const std::shared_ptr<KnownPayload>& payload,
                        const Find& find, env::Lane lane, std::function<void()> done);
    /// A payload that was built here.
    void add(const std::shared_ptr<KnownPayload>& payload);
    void forget(const Buffer& bytes) { known_.erase(bytes.get()); }
    [[nodiscard]] size_t size() const { return known_.size(); }

  private:
    bool names_parent_;
    std::unordered_map<const Bytes*, std::shared_ptr<KnownPayload>> known_;
};

}  // namespace holdfast::node

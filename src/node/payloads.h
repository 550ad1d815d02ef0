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
    Buffer bytes;   ///< keeps the key of the cache alive
    Hash32 parent;  ///< of the block before, if the payload names it
    WallMillis time_ms = 0;
    Address fee_recipient;
    bool well_formed = true;
    std::vector<Hash32> hashes;                ///< of every transaction, in order
    std::vector<TransactionPtr> transactions;  ///< null if the sender is not yet recovered
    std::vector<Bytes> raw;                    ///< encoded, while senders may still be unknown
    bool tried = false;  ///< senders that are still unknown cannot be recovered
    size_t jobs = 0;     ///< that recover senders now
    std::vector<std::function<void()>> waiting;  ///< for them
};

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
    /// Decodes and hashes a new payload; `find` returns known transactions.
    std::shared_ptr<KnownPayload> know(const Buffer& bytes, const Find& find);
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

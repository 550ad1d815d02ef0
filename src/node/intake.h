// Takes transactions from clients and peers into the pool, and sends them to the other nodes, so
// that any of them can propose them.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>

#include <boost/unordered/unordered_flat_set.hpp>

#include "base/seeded_hasher.h"
#include "ledger/contracts/governance/rights.h"
#include "node/sender_reads.h"
#include "node/shared/context.h"

namespace holdfast::node {

class Intake {
  public:
    /// `admitted` is called when the pool has something new.
    Intake(const Context& context, std::function<void()> admitted);

    /// From a client of this node. Errors: mempool::errc, errc::stopped, errc::reads_only.
    Status submit(const TransactionPtr& transaction, mempool::Admit admit,
                  const SenderRead* sender);
    /// From a peer: senders are recovered on the workers. The node that admitted a transaction
    /// sends it to all members. So this node forwards it only if it arrives again, if any node
    /// may join, or to a member that does not hear `from`.
    void on_gossip(const Transactions& transactions, NodeId from = {});
    /// It names the members that its sender does not hear.
    void on_heartbeat(NodeId from, const health::Heartbeat& heartbeat);
    /// Calls `then` when the gossip that has arrived by now is in the pool, or refused.
    void after_gossip(std::function<void()> then);
    /// Sends the transactions admitted since the last call, many in one message. While this node
    /// proposes, they wait a little, since its own payload may contain them.
    void flush(bool proposing);
    /// A payload of this node contains these, so the other nodes get them with it.
    void on_proposed(const std::vector<Hash32>& hashes);
    /// Sends again the transactions that were admitted here and are still waiting, and drops those
    /// that have waited too long for an earlier nonce.
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

    /// Sends all of them now, because this node will stop. Returns those that can be executed.
    std::vector<Hash32> offer_own();

    void on_executed(const ledger::Executed& executed);
    /// The transactions of these blocks wait again, and this node sends them too.
    void on_rolled_back(const ledger::RolledBack& taken);
    /// The ledger was replaced by a snapshot.
    void on_jumped();
    [[nodiscard]] mempool::Mempool& pool() { return pool_; }
    [[nodiscard]] const mempool::Mempool& pool() const { return pool_; }
    /// This node repeats it: usually because a client has submitted it here.
    [[nodiscard]] bool is_own(const Hash32& hash) const { return own_hashes_.contains(hash); }
    [[nodiscard]] size_t recovering() const { return gossiped_.size() + recovering_; }
    [[nodiscard]] bool is_half_full() const { return recovering() >= recovering_max / 2; }

  private:
    struct GossipList;
    using Hashes = boost::unordered_flat_set<Hash32, SeededHasher>;

    void see_head();
    Status add(const TransactionPtr& transaction, mempool::Admit admit, const SenderRead* sender);
    [[nodiscard]] std::optional<chain::AccountFunds> funds_now(const SenderRead* sender) const;
    void forget_own_that_left();
    [[nodiscard]] Status check_home(const chain::RecoveredTransaction& transaction) const;
    void adopt(const TransactionPtr& transaction);
    void adopt_from_peer(const TransactionPtr& transaction);
    [[nodiscard]] bool is_behind_gap(const chain::RecoveredTransaction& transaction) const;
    [[nodiscard]] bool has_expired(const chain::RecoveredTransaction& transaction) const;
    [[nodiscard]] bool has_gaps_to_watch() const;
    void drop_expired();
    void adopt_with_earlier(const chain::RecoveredTransaction& last);
    void admit_gossip(const GossipList& list);
    enum class Attempt : uint8_t { first, repeated };
    void offer(const std::vector<TransactionPtr>& transactions, Attempt attempt);
    [[nodiscard]] NodeId relay_between(NodeId from, NodeId to) const;
    void recover_gossiped();
    void start_list();

    const Context& context_;
    std::function<void()> admitted_;
    ledger::LedgerView head_reader_;  ///< at the head, for admission
    Height reader_height_;            ///< the store may be ahead of the node
    RecentChanges changes_;
    // What the ledger requires of senders at the head; on most ledgers nothing.
    uint64_t decision_ = 0;  ///< the newest one about the ledgers over which accounts are spread
    ledger::RightsRules rights_;
    mempool::Mempool pool_;
    std::vector<TransactionPtr> unsent_;
    std::optional<Instant> send_at_;  ///< while they wait for a payload, or for more of them
    Instant unsent_since_;
    /// Admitted from clients here, by the time when each is due to be sent again.
    struct LocalTransaction {
        Hash32 hash;
        Instant due;
    };
    std::deque<LocalTransaction> own_;
    Hashes own_hashes_;
    std::map<Hash32, Instant> behind_gap_since_;  ///< as of the last look
    Instant next_look_at_gaps_;
    static constexpr size_t recovering_max = 32'768;
    std::vector<Bytes> gossiped_;  ///< gossiped transactions that wait for the workers
    size_t recovering_ = 0;        ///< those on the workers
    Instant gossip_at_;            ///< of the last message
    std::set<NodeId> relay_to_;    ///< members that do not hear some sender of `gossiped_`
    /// For each member that does not hear all others: those that it does not hear.
    std::map<NodeId, std::set<NodeId>> unreachable_by_;
    uint64_t lists_ = 0;  ///< given to the workers so far
    std::set<uint64_t> open_lists_;
    /// Calls of `after_gossip`, each with the last list that it waits for.
    std::deque<std::pair<uint64_t, std::function<void()>>> after_lists_;
};

}  // namespace holdfast::node

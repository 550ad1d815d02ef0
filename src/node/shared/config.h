// The settings of one node. All that two nodes must agree on is in genesis instead.
#pragma once

#include <functional>
#include <memory>

#include "base/log.h"
#include "chain/genesis/genesis.h"
#include "chain/members/recovery.h"
#include "consensus/engine.h"
#include "crypto/account_key.h"
#include "crypto/voting_key.h"
#include "env/clock.h"
#include "env/lanes.h"
#include "env/miner.h"
#include "env/piece_store.h"
#include "env/state_store.h"
#include "env/transport.h"
#include "journal/journal.h"
#include "ledger/ledger.h"
#include "mempool/mempool.h"

namespace holdfast::node {

namespace errc {
inline constexpr Errc stopped{"node.stopped"};      ///< refuses to take part; the status says why
inline constexpr Errc no_leader{"node.no_leader"};  ///< no leader gives the read its position
inline constexpr Errc read_timeout{"node.timeout"};
inline constexpr Errc overloaded{"node.overloaded"};         ///< a bounded queue is full
inline constexpr Errc reads_only{"node.reads_only"};         ///< it belongs to an auditor
inline constexpr Errc no_work{"node.no_work"};               ///< the ledger's engine has no miners
inline constexpr Errc not_archived{"archive.not_there"};     ///< the block is in no range
inline constexpr Errc out_of_reach{"archive.out_of_reach"};  ///< too few pieces can be had now
inline constexpr Errc no_account{"node.no_account"};         ///< it has no report_key, which pays
inline constexpr Errc diverged{"node.diverged"};  ///< computed another hash than a certificate says
}  // namespace errc

struct RestoreArguments {
    const consensus::Base& base;
    const std::vector<consensus::JournalRecord>& records;
    consensus::JournalHealth health;
    uint64_t incarnation;  ///< of the journal
    Instant now;
    consensus::Effects& effects;
    Hash32 instance = {};  ///< votes name it
    /// With the parameters that apply now; null: as the ledger started.
    const chain::Genesis* genesis = nullptr;
};
using EngineFactory = std::function<std::unique_ptr<consensus::Engine>(const RestoreArguments&)>;

/// The peers to ask for blocks while the ledger here is older than this epoch of membership: the
/// members that it names may all be gone.
struct Bootstrap {
    uint64_t epoch = 0;
    std::vector<NodeId> members;  ///< by ascending id
};

/// For a node without a vote: node/observers/README.md.
struct ObserverConfig {
    bool on = false;  ///< until the ledger promotes this node
    NodeId follow;    ///< the observer that sends it blocks; null id: a member does
};

struct Config {
    NodeId self;
    crypto::VotingKey voting_key{crypto::NodeSeed{}};
    /// Its former keys, for blocks whose members know it by one of those.
    std::vector<crypto::VotingKey> other_voting_keys = {};
    /// Gives the same results after each start.
    crypto::PrivateHash private_hash{crypto::NodeSeed{}};
    Address fee_recipient;
    /// While the node is a member, its operator of that time gets the fees instead.
    bool pays_operator = false;
    /// Of the account that pays for reports about dishonest members. Without it, they are only
    /// logged.
    std::optional<crypto::AccountKey> report_key;
    uint64_t fresh_incarnation = 0;  ///< random, for a new journal
    mempool::Limits mempool;
    Bootstrap bootstrap;
    ObserverConfig observer = {};
    uint64_t blocks_kept = 0;  ///< bodies and receipts of this many newest blocks; 0: of all
    /// More bytes are deleted once the archive has them, the oldest first; 0: all stay.
    uint64_t block_bytes_kept = 0;
    /// A node that is further behind takes a snapshot, although its peers have the blocks; 0:
    /// never.
    uint64_t catch_up_blocks_max = 0;
    /// Of blocks that are ordered but not executed: see node/pipeline.h.
    size_t pipeline_bytes_max = 64 << 20;
    bool old_states = false;  ///< all are kept, not only the newest
    uint64_t recent_state_seconds = 600, recent_state_bytes = 512 << 20;  ///< otherwise
    size_t state_cache_bytes = 384 << 20;  ///< for accounts, slots and their tries
    /// It attests a block only when Node::on_backed_up has reported it: node/backup/README.md.
    bool backup_before_signing = false;
    EngineFactory engine;
    /// The newest that this node knows. The simulator gives some nodes fewer.
    chain::RuleSet newest_rules = chain::newest_rules;

    /// The present voting key, if this node has no such key.
    [[nodiscard]] const crypto::VotingKey& key_of(const crypto::NodePublicKey& named) const {
        const auto other =
            std::ranges::find(other_voting_keys, named, &crypto::VotingKey::public_key);
        return other == other_voting_keys.end() ? voting_key : *other;
    }
};

/// The peers of a node.
struct PeerSet {
    /// The members, and former members whose votes the engine may need until it has followed the
    /// ledger's last change. The epoch is the newest.
    chain::MemberSet members;
    /// Others that may connect (ledger/queries/followers.h), without this node. This node accepts
    /// their connections, but does not dial them: any endpoint can be invented at no cost.
    std::vector<chain::Member> followers;
    NodeId upstream = {};  ///< the one of them that it does dial: the observer that it follows
};

/// What the application learns from a node. Called on the node's own thread; must not block.
class Events {
  public:
    virtual ~Events() = default;
    virtual void on_block(const std::shared_ptr<const ledger::Executed>& executed) = 0;
    /// With proof of work, other blocks may replace some.
    virtual void on_rolled_back(const std::shared_ptr<const ledger::RolledBack>& /*taken*/) {}
    /// A snapshot has replaced the state. Its block is the head, and was not executed here.
    virtual void on_jumped(const chain::Header& /*head*/) {}
    /// The ledger has recovered as another instance (chain/members/recovery.h). Close the node,
    /// adopt the new entries of `all` (node/members/recovery.h), and open the node again. If there
    /// are new ones, it starts with a journal of this kind.
    virtual void on_turn(const chain::Recoveries& /*all*/, journal::JoinMode /*birth*/) {}
    /// The members have changed parameters. The genesis has those of the next block.
    virtual void on_parameters(const chain::Genesis& /*genesis*/) {}
    /// The peers from now on.
    virtual void on_peers(const PeerSet& peers) = 0;
    /// The ledger names other keys for this node than its present ones. It has no vote until it is
    /// opened again with those.
    virtual void on_own_keys(const chain::Member& /*self*/) {}
    /// The node no longer takes part, but still answers reads. The reason names the repair.
    virtual void on_stopped(const Error& reason) = 0;
};

struct Ports {
    env::Transport& transport;
    env::Lanes& lanes;
    env::Clock& clock;
    env::StateStore& store;
    journal::Journal& journal;
    Events& events;
    Logger logger;
    env::Miner* miner = nullptr;        ///< for ledgers with proof of work
    env::PieceStore* pieces = nullptr;  ///< of the archive; null: this node keeps none
};

}  // namespace holdfast::node

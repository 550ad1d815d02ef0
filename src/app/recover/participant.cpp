// The network's threads only fill a queue. The exchange runs on the command's own thread.
#include "app/recover/participant.h"

#include <condition_variable>
#include <deque>

#include "app/config/data_folder.h"
#include "app/config/node_keys.h"
#include "app/config/print.h"
#include "app/config/recovery_record.h"
#include "app/config/store_notes.h"
#include "app/node/core_loop.h"
#include "app/recover/dialogue.h"
#include "app/setup/other_copies.h"
#include "base/mutex.h"
#include "journal/recovery.h"
#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "net/network.h"
#include "storage/files.h"
#include "storage/placed_folder.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

constexpr Duration exchange_tick = 100ms;
/// A running node dials a peer that has been away every five seconds.
constexpr Duration stranger_wait = 8s;
constexpr size_t unknown_connections_max = 32;

/// The peers repeat whatever a full queue has dropped.
class ReceivedQueue {
  public:
    enum class Kind : uint8_t { message, recovery_notice, key_of_stranger };
    struct Item {
        NodeId from;
        Buffer bytes;
        Kind kind = Kind::message;
    };

    void push(Item item) {
        const MutexLock lock(mutex_);
        const size_t cost = item.bytes->size() + item_bytes;
        if (queued_bytes_[item.from] + cost > peer_bytes_max) return;
        queued_bytes_[item.from] += cost;
        items_.push_back(std::move(item));
        has_items_.notify_one();
    }
    std::deque<Item> take_within(Duration timeout) {
        UniqueLock lock(mutex_);
        if (items_.empty()) has_items_.wait_for(lock.native(), timeout);
        queued_bytes_.clear();
        return std::exchange(items_, {});
    }

  private:
    static constexpr size_t item_bytes = 1024, peer_bytes_max = 64 << 20;
    Mutex mutex_;
    std::condition_variable has_items_;
    std::deque<Item> items_ GUARDED_BY(mutex_);
    std::map<NodeId, size_t> queued_bytes_ GUARDED_BY(mutex_);
};

/// A key in a device that has failed must show now, and not when the node is to vote.
std::vector<crypto::VotingKey> usable_voting_keys(const NodeKeys& keys) {
    const ByteView probe = view_of("holdfast/recover/probe");
    std::vector<crypto::VotingKey> all = keys.other_voting;
    all.insert(all.begin(), keys.voting);
    std::erase_if(all, [&](const crypto::VotingKey& key) {
        const auto signature = key.sign(probe);
        if (!signature) print_out("A voting key cannot sign: {}\n", describe(signature.error()));
        return !signature || !crypto::verify(key.public_key(), probe, *signature);
    });
    if (all.size() > node::reported_keys_max)
        all.erase(all.begin() + node::reported_keys_max, all.end());
    return all;
}

Result<std::optional<node::OwnJournal>> read_own_journal(const Config& config,
                                                         const ledger::LedgerView& store) {
    const auto folder = journal_folder(config.path(config.data));
    if (!storage::has_content(folder)) return std::nullopt;
    const auto device = TRY(storage::open_journal_folder(folder, storage::LockMode::read));
    const journal::Identity identity{
        .genesis = ledger::newest_instance(store.view(), store.genesis()),
        .node = NodeId(config.id)};
    journal::Scan found = journal::scan(*device, identity, node::known_sync_point(store));
    if (found.finding == journal::Finding::wrong_node)
        return fail(journal::errc::wrong_node, "the journal is of node " + found.note);
    if (found.finding != journal::Finding::intact) return std::nullopt;
    return node::OwnJournal{.join_mode = found.newest_header.join_mode,
                            .incarnation = found.newest_header.incarnation,
                            .records = std::move(found.records)};
}

chain::MemberSet bootstrap_members(const Config::Bootstrap& bootstrap) {
    chain::MemberSet set{.epoch = bootstrap.epoch, .members = {}};
    for (const net::Peer& peer : bootstrap.members)
        set.members.push_back(
            {.id = peer.id, .transport_key = peer.transport_key, .endpoint = peer.endpoint});
    return set;
}

/// The command may run in several instances, and the journal belongs to one of them.
Status add_named_journal(LocalCopies& copies, const std::string& folder,
                         const env::StateView& store) {
    const Hash32 genesis = ledger::reader_at_head(store).genesis();
    auto journal = read_journal(folder, ledger::newest_instance(store, genesis));
    if (journal) copies.journals.push_back(std::move(*journal));
    if (journal || journal.error().code != journal::errc::wrong_genesis)
        return journal ? Status() : std::unexpected(journal.error());
    const auto was_read = [&](const chain::Recovery& one) {
        return read_journal(folder, one.instance).has_value();
    };
    if (std::ranges::none_of(ledger::recoveries(store), was_read))
        copies.not_comparable.push_back(folder + " is of a later recovery, or of another ledger");
    return {};
}

Result<node::ExchangeConfig> exchange_config(const Participant& it, const NodeKeys& keys,
                                             const env::StateView& store,
                                             node::RecoveryRecord record) {
    const Config& config = it.config;
    const RecoverOptions& options = it.options;
    LocalCopies copies = TRY(read_local_copies(config.path(config.data), store, it.genesis));
    for (const std::string& folder : options.journals)
        TRY(add_named_journal(copies, folder, store));
    auto journals = copies.records();
    std::erase_if(journals, [](const auto& one) { return one.empty(); });
    if (journals.size() > node::reported_journals_max)
        return fail(node::errc::recovery_impossible,
                    fmt::format("this member has more than {} journals. Move the oldest folders "
                                "journal.discarded-N out of the data folder",
                                node::reported_journals_max));
    for (const std::string& why : copies.not_comparable)
        print_out("This journal is not used: {}.\n", why);
    auto own_journal = TRY(read_own_journal(config, ledger::reader_at_head(store)));
    const bool may_lack_observers = !own_journal || own_journal->records.empty();
    return node::ExchangeConfig{
        .self = NodeId(config.id),
        .run = random_number(),
        .record = std::move(record),
        .voting_keys = usable_voting_keys(keys),
        .own_journal = std::move(own_journal),
        .journals = std::move(journals),
        .has_unread_journal = !copies.not_comparable.empty(),
        .has_damaged_copy =
            it.has_damaged_copy || std::ranges::any_of(copies.journals, &JournalCopy::is_damaged),
        .bootstrap = bootstrap_members(bootstrap_for(store, config.bootstrap)),
        .address = options.address,
        .lost = {options.lost.begin(), options.lost.end()},
        .without = {options.without.begin(), options.without.end()},
        .accepts_loss = options.accept_loss,
        .may_take_snapshot = it.may_take_snapshot,
        .stranger_time = may_lack_observers ? stranger_wait : Duration{}};
}

Result<std::unique_ptr<net::Network>> start_network(const Participant& it, const NodeKeys& keys,
                                                    const ledger::LedgerView& store,
                                                    ReceivedQueue& queue) {
    const Config& config = it.config;
    // The key of a --peer is known only once it responds. Until then, it counts as a stranger.
    const net::NetworkConfig network{
        .identity = {.genesis = ledger::newest_instance(store.view(), store.genesis()),
                     .self = NodeId(config.id),
                     .incarnation = random_number(),
                     .recoveries = ledger::greeting(store.view())},
        .transport_seed = keys.transport,
        .other_seeds = [file = config.path(config.transport_key),
                        now = keys.transport] { return adjacent_keys(file, now); },
        .listen = config.listen.peers,
        .limits = {},
        .strangers_max = unknown_connections_max,
        .addresses = it.options.peers};
    using enum ReceivedQueue::Kind;
    const auto received = [&queue](ReceivedQueue::Kind kind) {
        return [&queue, kind](NodeId from, Buffer bytes) {
            queue.push({.from = from, .bytes = std::move(bytes), .kind = kind});
        };
    };
    const auto other_id_seen = [to = received(key_of_stranger)](const net::Peer& peer) {
        to(peer.id, make_buffer(to_bytes(peer.transport_key.view())));
    };
    return net::Network::start(network, {},
                               {.received = received(message),
                                .link_changed = {},
                                .recovery_notice = received(recovery_notice),
                                .own_key_seen = {},
                                .own_endpoint_taken = {},
                                .other_id_seen = other_id_seen},
                               Logger());
}

std::vector<net::Peer> as_peers(const std::vector<chain::Member>& nodes) {
    std::vector<net::Peer> peers;
    for (const chain::Member& one : nodes)
        peers.push_back(
            {.id = one.id, .transport_key = one.transport_key, .endpoint = one.endpoint});
    return peers;
}

void deliver(const ReceivedQueue::Item& item, node::RecoveryExchange& exchange) {
    switch (item.kind) {
        case ReceivedQueue::Kind::message:
            return exchange.on_message(item.from, item.bytes);
        case ReceivedQueue::Kind::recovery_notice:
            return exchange.on_recovery_notice(item.from, *item.bytes);
        case ReceivedQueue::Kind::key_of_stranger:
            return exchange.on_stranger(item.from,
                                        crypto::NodePublicKey::from(*item.bytes).value());
    }
}

}  // namespace

Result<node::RecoveryOutcome> take_part(const Participant& participant,
                                        node::RecoveryRecord record) {
    const Config& config = participant.config;
    const auto data = config.path(config.data);
    const auto store = TRY(storage::open_rocks_store(store_folder(data), {}));
    const ledger::LedgerView reader = ledger::reader_at_head(*store);
    const auto named = ledger::named_peer(reader, participant.genesis, NodeId(config.id));
    const NodeKeys keys =
        TRY(read_keys(config, participant.genesis)).named_by(named ? &*named : nullptr);
    auto settings = TRY(exchange_config(participant, keys, *store, std::move(record)));

    ReceivedQueue queue;
    SystemClock clock;
    const auto network = TRY(start_network(participant, keys, reader, queue));
    const Logger warnings([](LogLevel, std::string_view,
                             std::string_view line) { print_err("holdfast: {}\n", line); },
                          LogLevel::warn);
    const auto exchange = TRY(node::RecoveryExchange::open(
        std::move(settings),
        {.outside = {.transport = *network,
                     .clock = clock,
                     .store = *store,
                     .logger = warnings,
                     .keeps_old_states = config.store.old_states},
         .save = [&data](const auto& changed) { return write_recovery_record(data, changed); },
         .on_peers = [&network](const auto& peers) { network->set_peers(as_peers(peers)); }},
        participant.genesis));

    RecoveryDialogue dialogue(participant.options, participant.operator_keys,
                              participant.genesis.quorum_rule());
    while (!exchange->outcome()) {
        for (const ReceivedQueue::Item& item : queue.take_within(exchange_tick))
            deliver(item, *exchange);
        exchange->on_tick();
        network->flush();
        TRY(dialogue.on_tick(clock.now(), *exchange));
    }
    node::RecoveryOutcome outcome = *exchange->outcome();
    if (auto* error = std::get_if<Error>(&outcome)) return std::unexpected(std::move(*error));
    return outcome;
}

}  // namespace holdfast::app

// Members, former members and followers, as they change with the head.
#include "node/members/peers.h"

#include "base/sometimes.h"
#include "ledger/queries/followers.h"
#include "node/members/observing.h"

namespace holdfast::node {
namespace {

template <class... Kinds>
bool is_any_of(const Message& message) {
    return (std::holds_alternative<Kinds>(message) || ...);
}

/// How long a replaced transport key is still accepted. That is enough to fetch the block with the
/// change, and short enough for a key that was stolen.
constexpr Duration former_keys_stay = 3s;
constexpr Duration removed_peers_stay = 3s;
constexpr Duration role_look_interval = 500ms;

}  // namespace

void Peers::start() {
    const ledger::LedgerView reader = context_.reader();
    outsiders_.followers = ledger::followers(reader, context_.genesis);
    outsiders_.observers = ledger::observers(reader);
    // It changes only with a recovery, for which the node is opened again.
    outsiders_.given_up = ledger::given_up(reader, context_.genesis);
    const NodeId self = context_.config.self;
    if (context_.observes && !is_promoted(context_) && !outsiders_.has_observer(self) &&
        ledger::was_observer(reader, self))
        outsiders_.removed_observers.emplace(self, reader.head());
    outsiders_.barred = ledger::why_barred(reader, context_.genesis, self);
    former_members_stay_ = true;  // if there are any
    publish_peers();
}

void Peers::on_executed(const ledger::Executed& executed) {
    if (ledger::may_change_followers(executed.block, executed.receipts, context_.genesis))
        look_for_followers();
}

void Peers::on_members_changed() {
    // The store is ahead of the context, so a promoted observer may have seemed to be removed.
    for (const chain::Member& one : context_.members.members)
        outsiders_.removed_observers.erase(one.id);
    former_members_stay_ = true;
    HF_SOMETIMES("node.former_members_stay");
    former_keys_until_ = context_.now() + former_keys_stay;
    publish_peers();
}

void Peers::on_tick() {
    part_from_former_members();
    look_at_role();
    if (std::erase_if(leaving_,
                      [this](const Leaving& one) { return context_.now() >= one.until; }) > 0)
        publish_peers();
    if (!former_keys_until_ || context_.now() < *former_keys_until_) return;
    former_keys_until_.reset();
    publish_peers();
}

// If the ledger has made this node an observer, or promoted it, the node must be opened again: its
// role is fixed when it opens. The store is flushed first, so that it opens in the new role.
void Peers::look_at_role() {
    const bool is_listed = outsiders_.has_observer(context_.config.self) && !is_promoted(context_);
    if (is_listed == context_.observes || context_.now() < look_at_role_) return;
    look_at_role_ = context_.now() + role_look_interval;
    if (must_observe(context_.reader(), context_.genesis, context_.config) == context_.observes)
        return;
    look_at_role_ = Instant::max();
    context_.log().info("node", "this node is {} an observer: it starts again in its new role",
                        context_.observes ? "no longer" : "now");
    context_.once_flushed([this] { context_.ports.events.on_turn({}, {}); });
}

// A node learns from its peers that the ledger names other keys for it. If they refused its former
// key at once, it might never learn that. Once it has both keys, it proves whichever they expect.
PeerSet Peers::with_former_keys(PeerSet peers) const {
    for (chain::Member& peer : peers.members.members) {
        const chain::Member* known = published_.find(peer.id);
        if (known != nullptr && known->transport_key != peer.transport_key) {
            HF_SOMETIMES("node.former_key_stays");
            peer.transport_key = known->transport_key;
        }
    }
    return peers;
}

// Former members are listed as sources too, since they may be the only peers with some blocks.
void Peers::publish_peers() {
    const chain::MemberSet members = counted_members();
    for (const chain::Member& one : published_.members)
        if (members.find(one.id) == nullptr) let_leave(one);
    PeerSet peers = with_outsiders(members);
    if (former_keys_until_) peers = with_former_keys(std::move(peers));
    published_ = peers.members;
    outsiders_.former_members.clear();
    for (const chain::Member& peer : peers.members.members)
        if (context_.members.find(peer.id) == nullptr) outsiders_.former_members.push_back(peer.id);
    context_.ports.events.on_peers(peers);
    if (const chain::Member* self = named_self();
        self != nullptr && self->voting_key != context_.config.voting_key.public_key()) {
        HF_SOMETIMES("node.own_keys_changed");
        context_.ports.events.on_own_keys(*self);
    }
}

const chain::Member* Peers::named_self() const {
    if (const chain::Member* member = context_.members.find(context_.config.self)) return member;
    const auto place =
        std::ranges::find(outsiders_.followers, context_.config.self, &chain::Member::id);
    return place == outsiders_.followers.end() ? nullptr : &*place;
}

PeerSet Peers::all() const {
    return with_outsiders(counted_members());
}

chain::MemberSet Peers::counted_members() const {
    return context_.reader().members_and(counted_());
}

PeerSet Peers::with_outsiders(chain::MemberSet members) const {
    PeerSet peers{
        .members = std::move(members), .followers = {}, .upstream = upstream_of(context_)};
    const auto add = [&](const chain::Member& one) {
        if (one.id != context_.config.self && !chain::shares_id_or_key(peers.members.members, one))
            peers.followers.push_back(one);
    };
    std::ranges::for_each(outsiders_.followers, add);
    std::ranges::for_each(outsiders_.observers, add);
    for (const Leaving& one : leaving_)
        if (!chain::shares_id_or_key(peers.followers, one.peer)) add(one.peer);
    // The greeting has the recoveries. Without it, these nodes could continue as a second ledger.
    for (const chain::Member& one : outsiders_.given_up)
        if (!chain::shares_id_or_key(peers.followers, one)) add(one);
    return peers;
}

void Peers::let_leave(const chain::Member& peer) {
    leaving_.push_back({.peer = peer, .until = context_.now() + removed_peers_stay});
}

// Former members stay until the engine counts its quorums in the newest set. To get there, it may
// need their votes. [Raft §6]
void Peers::part_from_former_members() {
    if (!former_members_stay_) return;
    const auto is_member = [this](NodeId id) { return context_.members.find(id) != nullptr; };
    if (!std::ranges::all_of(counted_(), is_member)) return;
    former_members_stay_ = false;
    publish_peers();
}

// Reads on the bulk lane, because there may be many candidates.
void Peers::look_for_followers() {
    look_again_ = looking_;
    if (looking_) return;
    looking_ = true;
    struct Found {
        Height at;
        std::vector<chain::Member> followers, observers;
        std::string barred;
    };
    auto found = std::make_shared<Found>();
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, found, genesis = context_.genesis] {
            const ledger::LedgerView reader = context_.reader();
            found->followers = ledger::followers(reader, genesis);
            found->observers = ledger::observers(reader);
            found->at = reader.head();
            found->barred = ledger::why_barred(reader, genesis, context_.config.self);
        },
        [this, found] {
            looking_ = false;
            if (look_again_) look_for_followers();
            if (found->barred != outsiders_.barred && !found->barred.empty())
                context_.log().warn("node", "this node is {}", found->barred);
            outsiders_.barred = std::move(found->barred);
            if (found->followers == outsiders_.followers &&
                found->observers == outsiders_.observers)
                return;
            outsiders_.followers = std::move(found->followers);
            take_observers(std::move(found->observers), found->at);
            HF_SOMETIMES("bft.followers_changed");
            publish_peers();
        });
}

void Peers::take_observers(std::vector<chain::Member> observers, Height at) {
    const auto is_named = [this](NodeId id) {
        return outsiders_.has_observer(id) || outsiders_.has_follower(id) ||
               context_.members.find(id) != nullptr;
    };
    for (const chain::Member& one : std::exchange(outsiders_.observers, std::move(observers))) {
        if (is_named(one.id)) continue;
        outsiders_.removed_observers.emplace(one.id, at);
        let_leave(one);
    }
    std::erase_if(outsiders_.removed_observers,
                  [&](const auto& one) { return is_named(one.first); });
}

// AttestationRetry is among them: from a node without a seat, it only requests the certificate.
bool Peers::is_request(const Message& message) {
    return is_any_of<AttestationRetry, CertificatesRequest, BlocksRequest, SnapshotRequest,
                     HistoryRequest, ChunkRequest, PieceRequest, EarlierRequest, FeedRequest>(
        message);
}

bool Peers::follower_may_send(const Message& message) {
    return is_request(message) || is_any_of<Transactions, BlocksReply, RulesKnown, ArrivalNotice,
                                            PieceReply, EarlierReply>(message);
}

bool Peers::given_up_may_send(const Message& message) {
    return is_any_of<BlocksReply, PieceReply, EarlierReply>(message);
}

bool Peers::any_peer_may_send(const Message& message) {
    return is_any_of<EngineMessage, Transactions, BlocksRequest, BlocksReply, RulesKnown>(message);
}

}  // namespace holdfast::node

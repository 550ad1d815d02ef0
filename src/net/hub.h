// The network: its loops, and which keys may connect. The first loop also accepts all connections.
#pragma once

#include <deque>
#include <map>

#include <boost/asio/posix/stream_descriptor.hpp>

#include "base/mutex.h"
#include "net/listener.h"
#include "net/loop.h"

namespace holdfast::net {

/// How many of this node's connections to itself to remember, until their other side appears.
inline constexpr size_t own_dials_max = 64;

class Hub final : public Network {
  public:
    Hub(NetworkConfig config, const Callbacks& callbacks, const Logger& logger);
    ~Hub() override;

    Status open(std::vector<Peer> peers);
    void send(NodeId to, env::Priority priority, Buffer message) override;
    [[nodiscard]] uint64_t bulk_bytes_from(NodeId peer) const override;
    void flush() override;
    void set_peers(std::vector<Peer> peers) override;
    [[nodiscard]] std::vector<PeerInfo> peers() const override;
    [[nodiscard]] uint16_t port() const override { return port_; }
    void stop() override;
    /// See net/detours.h.
    void follow_detours(int input);

  private:
    [[nodiscard]] size_t loop_of(NodeId peer) const { return peer.value % loops_.size(); }
    [[nodiscard]] Loop& first() const { return *loops_.front(); }
    void watch_own_endpoint(Peer self);
    void admit(const std::shared_ptr<Connection>& connection);
    bool make_space_for_stranger();
    void dial_addresses();
    void own_key_seen(Connection& connection, const Peer* called);
    void read_detours();
    void take_detours(const DialOverrides& detours);

    std::vector<std::unique_ptr<Loop>> loops_;
    LinkContext& shared_;  ///< of the first loop
    uint16_t port_ = 0;

    // Used with the turn of the first loop.
    Listener listener_;
    std::shared_ptr<Link> own_link_;  ///< never has a session: see own_key_seen
    std::map<crypto::NodePublicKey, NodeId> keys_;
    std::map<NodeId, Peer> strangers_;  ///< connected nodes that are no known peers
    std::vector<std::shared_ptr<Link>> address_links_;
    std::deque<ClientRandom> own_dials_;
    boost::asio::posix::stream_descriptor detour_input_{shared_.io};
    std::string detour_text_;

    Mutex change_mutex_;  ///< taken before any turn
    bool stopped_ GUARDED_BY(change_mutex_) = false;
};

}  // namespace holdfast::net

// The network: one thread with all links, and the queues between it and the other threads.
#pragma once

#include <atomic>
#include <deque>
#include <future>
#include <map>
#include <thread>

#include <boost/asio/posix/stream_descriptor.hpp>

#include "base/mutex.h"
#include "net/listener.h"

namespace holdfast::net {

/// The most bytes of messages between `send` and their link's queue. The network's thread empties
/// it all the time. If it is full, the machine is overloaded, and the message is dropped.
inline constexpr size_t inbox_bytes_max = 128 << 20;

/// The sending thread writes up to this much itself, and leaves more to the network's thread.
inline constexpr size_t written_at_once_max = 16 << 10;

/// How many of this node's connections to itself to remember, until their other side appears.
inline constexpr size_t own_dials_max = 64;

class Hub final : public Network {
  public:
    Hub(NetworkConfig config, Callbacks callbacks, Logger logger);
    ~Hub() override;

    Status open(std::vector<Peer> peers);
    void send(NodeId to, env::Priority priority, Buffer message) override;
    void flush() override;
    void set_peers(std::vector<Peer> peers) override;
    [[nodiscard]] std::vector<PeerInfo> peers() const override;
    [[nodiscard]] uint16_t port() const override { return port_; }
    void stop() override;
    /// See net/detours.h.
    void follow_detours(int input);

  private:
    struct Outgoing {
        NodeId to;
        env::Priority priority;
        Buffer message;
    };
    using Work = boost::asio::executor_work_guard<boost::asio::io_context::executor_type>;

    void post_drain();
    void drain();
    void apply_peers(std::vector<Peer> peers);
    void admit(const std::shared_ptr<Connection>& connection);
    bool make_space_for_stranger();
    void dial_addresses();
    void own_key_seen(Connection& connection, const Peer* called);
    void read_detours();
    void take_detours(const DialOverrides& detours);
    void close_all();
    [[nodiscard]] std::vector<PeerInfo> collect() const;

    mutable LinkContext shared_;
    Listener listener_;
    uint16_t port_ = 0;
    Work work_;
    std::thread thread_;

    // Used by the network's thread.
    std::map<NodeId, std::shared_ptr<Link>> links_;
    std::shared_ptr<Link> own_link_;  ///< never has a session: see own_key_seen
    std::map<crypto::NodePublicKey, NodeId> keys_;
    std::map<NodeId, Peer> strangers_;  ///< connected nodes that are no known peers
    std::vector<std::shared_ptr<Link>> address_links_;
    std::deque<ClientRandom> own_dials_;
    boost::asio::posix::stream_descriptor detour_input_{shared_.io};
    std::string detour_text_;
    bool is_closed_ = false;

    mutable Mutex inbox_mutex_;
    std::vector<Outgoing> inbox_ GUARDED_BY(inbox_mutex_);
    size_t inbox_bytes_ GUARDED_BY(inbox_mutex_) = 0;
    std::map<NodeId, uint64_t> inbox_dropped_ GUARDED_BY(inbox_mutex_);
    std::optional<std::vector<Peer>> peers_wanted_ GUARDED_BY(inbox_mutex_);
    bool drain_posted_ GUARDED_BY(inbox_mutex_) = false;

    mutable Mutex stop_mutex_;
    bool stopped_ GUARDED_BY(stop_mutex_) = false;
    /// The result of `peers` once `stop` has begun; set by `close_all`.
    std::promise<std::vector<PeerInfo>> last_infos_;
    std::shared_future<std::vector<PeerInfo>> last_result_{last_infos_.get_future()};
};

}  // namespace holdfast::net

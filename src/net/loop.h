// One thread of the network: the links to some of the peers, and the queue of messages to them.
#pragma once

#include <map>
#include <thread>

#include "net/link.h"

namespace holdfast::net {

/// The most bytes of messages between `send` and their link's queue. The loop empties it all the
/// time. If it is full, the machine is overloaded, and the message is dropped.
inline constexpr size_t inbox_bytes_max = 128 << 20;

class Loop {
  public:
    /// `first`: the first loop; null for that loop itself.
    Loop(const NetworkConfig& config, const Network::Callbacks& callbacks, const Logger& logger,
         Loop* first);

    void start();
    /// Runs the posted tasks, closes all links, and waits for the thread.
    void stop();

    // Thread-safe, for a caller without a turn.
    void send(NodeId to, env::Priority priority, Buffer message);
    void flush();
    void collect(std::vector<PeerInfo>& infos);
    /// Thread-safe. The loop's thread runs the task with the turn, unless the loop has stopped.
    void post(std::function<void()> task);

    // For the thread that has the turn.
    void set_peers(std::vector<Peer> peers);
    /// A connection that has proved its key. Only on the loop's thread.
    void adopt(NodeId peer, const std::shared_ptr<Connection>& connection);
    /// Only on the loop's thread.
    void take_detours(const DialOverrides& detours);
    [[nodiscard]] std::map<NodeId, std::shared_ptr<Link>>& links() { return links_; }
    [[nodiscard]] LinkContext& context() { return shared_; }

  private:
    struct Outgoing {
        NodeId to;
        env::Priority priority;
        Buffer message;
    };

    void run();
    void drain();

    LinkContext shared_;
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_;
    std::thread thread_;
    bool is_flush_due_ = false;  ///< after the present callbacks; only the loop's thread uses it

    // Used with the turn.
    std::map<NodeId, std::shared_ptr<Link>> links_;
    std::vector<Outgoing> batch_;
    bool is_closed_ = false;

    Mutex inbox_mutex_;
    std::vector<Outgoing> inbox_ GUARDED_BY(inbox_mutex_);
    size_t inbox_bytes_ GUARDED_BY(inbox_mutex_) = 0;
    std::map<NodeId, uint64_t> inbox_dropped_ GUARDED_BY(inbox_mutex_);
    bool drain_posted_ GUARDED_BY(inbox_mutex_) = false;
    Instant loaded_until_ GUARDED_BY(inbox_mutex_);
};

}  // namespace holdfast::net

// Looks at a running node once a second, for the console: it takes samples, finds events, keeps
// both in the folder `history`, reads the open proposals, and exchanges machine reports with the
// peers. It never stops or delays the node.
#pragma once

#include <atomic>
#include <set>

#include "api/service/backend.h"
#include "api/service/telemetry.h"
#include "app/config/config.h"
#include "app/node/core_loop.h"
#include "app/node/ring_file.h"

namespace holdfast::app {

class Monitor {
  public:
    /// Reads what earlier runs have kept.
    Monitor(const Config& config, api::Telemetry& telemetry, const env::Clock& clock,
            Logger logger);

    /// From any thread. False: the message is not for the monitor.
    bool take_message(NodeId from, ByteView message);
    /// From any thread.
    void set_disk(bool is_low, uint64_t lacking_bytes) {
        disk_lacking_bytes_ = lacking_bytes;
        is_disk_low_ = is_low;
    }

    // The others are for the core thread.
    struct Parts {
        api::Backend& backend;
        env::Transport& transport;
        env::Lanes& lanes;
        const std::set<NodeId>& connected;
        std::function<node::NodeStatus()> status;
        uint16_t api_port = 0;
    };
    void start(Parts parts);
    void on_tick();
    [[nodiscard]] Instant deadline() const { return look_at_; }
    /// Reports to the peers why the node ends. `StopReason::no`: it starts again at once.
    void leave(node::StopReason why);
    /// Call it after the lanes have stopped.
    void write_rest();

  private:
    struct Unwritten {
        std::vector<Bytes> samples, events;
    };
    [[nodiscard]] std::string api_url(const node::NodeStatus& status) const;
    void report(const node::NodeStatus& status, node::StopReason leaving);
    void measure(const node::NodeStatus& status, std::span<const console::Contact> contacts);
    void close_sample(WallMillis next_ms);
    void note(const console::Event& event);
    void look_at_replaced_store(const node::NodeStatus& status);
    void write_later(bool reads_ledger);
    void write(const Unwritten& records);

    const Config& config_;
    api::Telemetry& telemetry_;
    const env::Clock& clock_;
    Logger logger_;
    std::string config_file_, data_folder_;
    std::optional<Parts> parts_;
    std::atomic<bool> is_disk_low_ = false;
    std::atomic<uint64_t> disk_lacking_bytes_ = 0;
    Instant look_at_, looked_at_, greet_again_at_;
    std::set<NodeId> greeted_;
    console::EventFinder finder_;
    bool has_failed_ = false;
    bool awaits_resend_ = false;      ///< see has_lost_transactions
    bool may_have_old_store_ = true;  ///< false once none is left, and while a job looks for one
    console::Sample sample_;
    uint64_t executed_ = 0;
    Unwritten unwritten_;
    bool is_writing_ = false;
    bool have_decisions_changed_ = false;
    // Only for the job that writes.
    RingFile samples_file_, events_file_;
    bool is_warned_ = false;
};

}  // namespace holdfast::app

// Detects that a node's data was restored from an older copy. Its journal lacks votes, so the node
// must not vote as before (crash_faults/README.md). The store notes how far the journal went. If
// both are old, the other members know: each node reports to them where its journal ended at the
// start, before its engine sends anything, and they answer with its earlier report.
// Their answer also exposes a founder that was founded again after it had voted.
#pragma once

#include <deque>
#include <functional>

#include "node/shared/context.h"

namespace holdfast::node {

class StaleCopyDetector {
  public:
    struct Hooks {
        /// The last token written since the start; 0: none yet.
        std::function<consensus::Token()> synced;
        /// Stops the engine's messages.
        std::function<void()> silence;
    };
    StaleCopyDetector(const Context& context, Hooks hooks)
        : context_(context), hooks_(std::move(hooks)) {}

    /// Before the engine runs.
    void start(const journal::Recovered& recovered);
    /// How far the journal is synced; of no incarnation if it holds no promises.
    [[nodiscard]] journal::SyncPoint journal_ending() const;
    /// The engine is about to send a message.
    void before_engine_send();
    void on_message(NodeId from, const JournalNotice& notice);
    /// The messages of the peer's engine do not count, since they may contradict earlier ones. If
    /// members may lie, engines expect that, and this is always false.
    [[nodiscard]] bool has_forgotten(NodeId peer) const;
    /// Whether to drop a message of the peer's engine, because the peer has not yet confirmed that
    /// this founder's journal is its first. Without such messages, the engine votes on no block.
    [[nodiscard]] bool awaits_confirmation(NodeId peer);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const {
        return greeted_ && !is_ending_ ? std::optional(next_) : std::nullopt;
    }

  private:
    struct PeerHistory {
        /// Each at its latest state, the newest last. An older one must not return.
        std::vector<JournalBoot> journals;
        JournalBoot reminder;  ///< the one that is reported to the peer
        /// Where this node's own journal ended when it learned of the newest boot; null: that was
        /// before this node started.
        std::optional<consensus::Token> since;
        std::deque<uint64_t> earlier;  ///< boots whose late messages do not count
        bool has_forgotten = false;
        size_t writes = 0;        ///< that wait in the lane
        bool is_unsaved = false;  ///< has changed while too many were waiting
    };

    [[nodiscard]] bool is_idle() const { return mine_.incarnation == 0 || is_ending_; }
    [[nodiscard]] JournalBoot now() const;
    void announce_to(NodeId to);
    void announce_to(NodeId to, const JournalBoot& yours);
    void announce_to_all();
    void record_notice(NodeId from, const JournalNotice& notice);
    [[nodiscard]] bool is_newest(const PeerHistory& history, const JournalBoot& responded) const;
    void accept(NodeId from, const JournalBoot& reported);
    void keep(NodeId of, bool durably);
    void judge(NodeId from, const JournalBoot& remembered);
    void start_over(bool was_founded_again);

    const Context& context_;
    Hooks hooks_;
    JournalBoot mine_;
    std::map<NodeId, PeerHistory> histories_;
    std::set<NodeId> contradicted_by_;  ///< members that know more than this journal has
    /// This is a founder at block 0, and its journal claims to be its first.
    bool claims_first_journal_ = false;
    std::map<NodeId, Instant> awaited_until_;  ///< the confirmations of that claim
    Instant next_;
    bool greeted_ = false, has_announced_promises_ = false;
    bool is_noted_ = false;   ///< the store has a note of this boot
    bool is_ending_ = false;  ///< the node is about to restart without this journal
};

}  // namespace holdfast::node

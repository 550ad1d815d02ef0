// Detects that a node's data was restored from an older copy. Its journal then lacks votes, so the
// node must not vote as before (crash_faults/README.md). If only the journal is old, a note in the
// store shows that. If both are old, only the other members know. So each node reports to them
// where its journal ended at its start, and they reply with its earlier report. That reply also
// exposes a founder that was founded again after it had voted.
#pragma once

#include <deque>
#include <functional>

#include "node/shared/context.h"

namespace holdfast::node {

/// An *incarnation* identifies one journal, and a *boot* one run of the process. Both are random,
/// so they have no order. Within an incarnation, the tokens of records only grow. The invariant is
/// that each boot begins at or above the last token that any earlier boot of that journal has
/// reported. A boot that begins below has lost promises.
///
/// Each node plays both roles. It remembers its peers' reports (`record_notice`), and it compares
/// what they remember of it with its own journal (`judge`).
class StaleCopyDetector {
  public:
    struct Hooks {
        /// The last token that was synced since the start; 0: none yet.
        std::function<consensus::Token()> synced;
        /// Stops the engine, so that it sends nothing more.
        std::function<void()> silence;
    };
    StaleCopyDetector(const Context& context, Hooks hooks)
        : context_(context), hooks_(std::move(hooks)) {}

    /// Call it before the engine runs.
    void start(const journal::Recovered& recovered);
    /// How far the journal is synced. The incarnation is 0 if members do not vote, since the
    /// journal then holds no promises.
    [[nodiscard]] journal::SyncPoint journal_ending() const;
    /// Call it before each message of the engine, so that the report reaches the peers first.
    void before_engine_send();
    void on_message(NodeId from, const JournalNotice& notice);
    /// Whether the peer runs on an older copy of its journal. The messages of its engine must then
    /// be dropped, since they may contradict earlier ones. If members may lie, the engine expects
    /// contradictions, and this is always false.
    [[nodiscard]] bool has_forgotten(NodeId peer) const;
    /// Whether to drop a message of the peer's engine, because the peer has not yet confirmed that
    /// this founder's journal is its first. Without such messages, the engine votes on no block.
    [[nodiscard]] bool awaits_confirmation(NodeId peer);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const {
        return greeted_ && !is_ending_ ? std::optional(next_) : std::nullopt;
    }

  private:
    /// What this node remembers of one peer's journals.
    struct PeerHistory {
        /// The last report of each of the peer's journals, the one in use last. A journal that was
        /// replaced has the token journal::beyond_any, so every later boot with it counts as an
        /// older copy. This list alone is stored, and so survives a restart of this node.
        std::vector<JournalBoot> journals;
        /// What this node sends back to the peer. It is usually the peer's newest report. If the
        /// peer has forgotten votes, it is the earlier report that proves this.
        JournalBoot reminder;
        /// Where this node's own journal ended when it learned of the peer's newest boot. Null:
        /// that was before this node started. See `is_newest`.
        std::optional<consensus::Token> since;
        /// The peer's last boots that have ended. A late report of one of them must not be taken
        /// for a start from an older copy.
        std::deque<uint64_t> earlier;
        /// The peer's last report began below what it had reported before. The next report that
        /// does not, such as that of a new journal, clears it.
        bool has_forgotten = false;
        size_t writes = 0;        ///< writes of `journals` that wait on the bulk lane
        bool is_unsaved = false;  ///< `journals` changed while too many writes were waiting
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
    /// This boot, as `start` found it. The incarnation is 0 if members do not vote. `now` adds the
    /// last token.
    JournalBoot mine_;
    /// By member. Entries are never dropped, also not when a member leaves.
    std::map<NodeId, PeerHistory> histories_;
    /// The members that remember more of this node's votes than its journal has. Where members may
    /// lie, they need a third of the weight before the node gives up its journal. Otherwise a
    /// dishonest member could take any other member's vote away.
    std::set<NodeId> contradicted_by_;
    /// This node started as a founder at block 0, with a journal that claims to be its first. That
    /// is also how a founder looks that lost its disk and was founded again. It stays set for the
    /// whole boot.
    bool claims_first_journal_ = false;
    /// Until when the messages of each peer's engine are dropped, while that claim is unconfirmed.
    /// The peer's reply ends the wait. If the reply names an earlier journal, the wait never ends.
    std::map<NodeId, Instant> awaited_until_;
    Instant next_;  ///< when to repeat the report
    /// Whether this boot has sent its first report, and whether it has sent one after its first
    /// synced record. See `before_engine_send`.
    bool greeted_ = false, has_announced_promises_ = false;
    bool is_noted_ = false;   ///< the store's note of the journal was renewed in this boot
    bool is_ending_ = false;  ///< the node is about to restart without this journal
};

}  // namespace holdfast::node

// Whether a private ledger stays private.
#pragma once

#include <bitset>
#include <unordered_set>

#include "sim/plan/observer.h"
#include "sim/private/reading.h"

namespace holdfast::sim {

/// Eight bytes of each private transaction and of the hash of each private block. No other node can
/// know them.
class Secrets {
  public:
    void add(ByteView bytes);
    [[nodiscard]] bool are_in(ByteView bytes) const;

  private:
    std::bitset<65'536> beginnings_;  ///< their first two bytes
    std::unordered_set<uint64_t> all_;
};

/// For a private ledger: collects its secrets.
std::unique_ptr<Checker> make_collector(std::shared_ptr<Secrets> secrets);
/// `private-secrecy` on the shared ledger: no secret is in a message, a store or a journal.
std::unique_ptr<Checker> make_outside_secrecy(std::shared_ptr<const Secrets> secrets,
                                              const Run& shared);

/// `private-secrecy` on a private ledger: no member seals anything that a node can open which is no
/// member after all that the sender has read.
class InsideSecrecy final : public Checker {
  public:
    InsideSecrecy(std::shared_ptr<const InboxReading> reading, const InboxHistory& history,
                  const RunView& stage)
        : reading_(std::move(reading)), history_(history), stage_(stage) {}
    [[nodiscard]] std::string_view name() const override { return "private-secrecy"; }

    /// `newest`: the newest block of the shared ledger that the sender has read.
    void sent(NodeId sender, const Bytes& post, uint64_t newest) {
        open_.push_back({.sender = sender, .post = post, .newest = newest});
    }
    void after_event() override;

  private:
    struct Sent {
        NodeId sender;
        Bytes post;
        uint64_t newest = 0;
    };
    /// In the history, of any private ledger. The views alias that.
    struct KeyPost {
        uint64_t block = 0;
        Hash32 id, check;
        ByteView boxes, head, sealed;
    };
    static std::optional<KeyPost> key_post_in(ByteView data);
    std::vector<sealing::GroupKey> open_boxes(const KeyPost& post, NodeId node);
    void read_key_posts();
    [[nodiscard]] bool can_open(NodeId node, const Sent& sent);

    std::shared_ptr<const InboxReading> reading_;
    const InboxHistory& history_;
    const RunView& stage_;
    std::vector<Sent> open_;
    size_t next_ = 0;  ///< in the history
    std::map<Hash32, KeyPost> key_posts_;
    std::map<std::pair<NodeId, sealing::Box>, std::vector<sealing::GroupKey>> opened_;
    /// The keys of each node, by their check values, and the first block that gave them away.
    std::map<NodeId, std::map<Hash32, uint64_t>> keys_;
};

}  // namespace holdfast::sim

// Which posts count, and what they say. Every member with the key finds the same, whatever else is
// in the inbox: any account may write there.
#pragma once

#include <functional>
#include <optional>
#include <variant>

#include "chain/rule_set.h"
#include "private/group/checkpoint.h"
#include "private/sealing/key_verdict.h"
#include "private/sealing/payload_post.h"

namespace holdfast::group {

class PostValidator {
  public:
    struct Setup {
        Hash32 genesis;  ///< hash of the private ledger's genesis
        NodeId self;
        std::vector<sealing::SealingKey> sealing_keys;
        /// The members after that private block. Null: it is not executed yet.
        std::function<std::optional<sealing::Group>(Height)> group_after;
        /// The same for the rules.
        std::function<std::optional<chain::RuleSet>(Height)> rules_after = [](Height) {
            return chain::newest_rules;
        };
    };

    /// The next private block.
    struct Payload {
        NodeId proposer;
        Bytes bytes;
        Checkpoint checkpoint;
    };
    /// What a member sends to the others.
    struct Messages {
        NodeId from;
        Bytes bytes;
    };
    /// Of a restart: approvals.h.
    struct Approval {
        NodeId from;
        Bytes bytes;
    };
    struct NewKey {};
    struct Skipped {
        Error why;
    };
    /// Depends on a private block that is not executed yet: offer it again.
    struct Later {};
    /// A new group key that was not made for this node. If a later one was, that one opens it:
    /// `learn` the former keys, and offer it again.
    struct NoKey {};
    /// The node must not go on.
    struct Stop {
        Error why;
    };
    using Outcome = std::variant<Payload, Messages, Approval, NewKey, Skipped, Later, NoKey, Stop>;

    explicit PostValidator(Setup setup) : setup_(std::move(setup)) {}

    /// From the first post on.
    void begin();
    /// After the private block `height` with this checkpoint. `key_post` is the one that it names.
    /// Errors: sealing::errc::no_key.
    Status resume(const Checkpoint& checkpoint, Height height, const Post& key_post);
    /// For a node that was no receiver of some keys: see private/sealing/former_keys.h.
    void learn(std::vector<sealing::KnownKey> known) { known_ = std::move(known); }
    /// The newest private block when a key counted that was not made for this node. Until members
    /// with more than half of the weight have attested a later one, the history may be false. Null:
    /// all keys were made for this node.
    [[nodiscard]] std::optional<Height> unconfirmed_from() const { return unconfirmed_from_; }

    /// All that the shared ledger has.
    void set_recoveries(std::vector<SharedRecovery> all) { recoveries_ = std::move(all); }
    /// What the next post is sealed for, if this transaction in that block has it. From rules 8 on,
    /// that includes the shared ledger's newest recovery: its discarded transactions are valid
    /// again, and a post among them could credit a discarded deposit. Null: the rules depend on a
    /// private block that is not executed yet.
    std::optional<sealing::SenderNonce> sealed_for(const sealing::SenderNonce& transaction,
                                                   uint64_t block = UINT64_MAX);

    /// The key in force, as the next key post follows it. From rules 8 on, that post is signed for
    /// the newest recovery too. A key that may be older counts as shown: discarded blocks can have
    /// given it to other readers. So does one for a member's former keys. Needs a key.
    /// `group`: after the newest private block.
    [[nodiscard]] sealing::KeyInForce key_to_replace(const sealing::Group& group,
                                                     uint64_t block = UINT64_MAX) const;

    /// The post after the last one.
    Outcome take(const Post& post);

    /// Null: the first post has not come yet.
    [[nodiscard]] const std::optional<sealing::KeyInForce>& key() const { return key_; }
    [[nodiscard]] Height height() const { return height_; }

  private:
    [[nodiscard]] sealing::OwnKeys own_keys() const;
    /// The block that made this node a member. Null: it has been one since genesis.
    [[nodiscard]] std::optional<Height> joined(Height height) const;
    [[nodiscard]] const SharedRecovery* recovery_before(uint64_t block) const;
    void use(sealing::KeyInForce key, const Post& post);
    Outcome take_first_key(const Post& post);
    Outcome take_key(const Post& post);
    Outcome take_payload(const Post& post);

    Setup setup_;
    std::vector<sealing::KnownKey> known_;
    std::optional<sealing::KeyInForce> key_;
    TxPosition key_place_;
    bool is_first_key_ = false;  ///< its post names no recovery, so it may be a discarded one
    Height key_height_;
    Height height_;  ///< of the newest payload
    std::optional<Height> unconfirmed_from_;
    std::vector<SharedRecovery> recoveries_;
    std::optional<Height> names_restarts_after_;  ///< a block after which rules 8 hold
};

}  // namespace holdfast::group

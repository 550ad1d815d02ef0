// Decides which posts count, and what they contain. Any account may write to the inbox. The verdict
// depends only on the posts before and on the private blocks that they gave, so every member with
// the key reaches the same one.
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
        /// The rules after that private block. Null: it is not executed yet.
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
    /// The verdict depends on a private block that is not executed yet. Offer the post again.
    struct Later {};
    /// A new group key that was not made for this node. If a later one was, that one opens it:
    /// `learn` the former keys, and offer it again.
    struct NoKey {};
    /// The node must stop, since it lacks the sealing key that the ledger names for it.
    struct Stop {
        Error why;
    };
    using Outcome = std::variant<Payload, Messages, Approval, NewKey, Skipped, Later, NoKey, Stop>;

    explicit PostValidator(Setup setup) : setup_(std::move(setup)) {}

    /// Starts before the first post of the ledger.
    void begin();
    /// Continues after the private block `height`, which has this checkpoint. `key_post` is the
    /// post that the checkpoint names. Errors: sealing::errc::no_key.
    Status resume(const Checkpoint& checkpoint, Height height, const Post& key_post);
    /// For a node that was no receiver of some keys: see private/sealing/former_keys.h.
    void learn(std::vector<sealing::KnownKey> known) { known_ = std::move(known); }
    /// The newest private block at the time when the last key counted that was not made for this
    /// node. The node has taken that key from a later post, which any account can forge. So the
    /// history may be false until members with more than half of the weight have attested a later
    /// block. Null: all keys were made for this node.
    [[nodiscard]] std::optional<Height> unconfirmed_from() const { return unconfirmed_from_; }

    /// Takes all recoveries of the shared ledger, the oldest first.
    void set_recoveries(std::vector<SharedRecovery> all) { recoveries_ = std::move(all); }
    /// The sender and nonce to which a post is bound, if this transaction in that shared block
    /// carries it. From rules 8 on, the sender is mixed with the shared ledger's newest recovery
    /// before that block. A recovery makes the discarded transactions valid again, and a post among
    /// them could otherwise credit a discarded deposit. Null: the rules depend on a private block
    /// that is not executed yet.
    std::optional<sealing::SenderNonce> sealed_for(const sealing::SenderNonce& transaction,
                                                   uint64_t block = UINT64_MAX);

    /// The key in force, in the form against which the next key post is made and judged. There must
    /// be a key, and `group` must be that after the newest private block. From rules 8 on, the form
    /// differs from `key()` in two ways:
    /// - The next key post is signed for the shared ledger's newest recovery too.
    /// - The key counts as shown, so that it is replaced at once, if it may be older than that
    ///   recovery: discarded blocks can have given it to other readers. The same holds if it was
    ///   made for other members, or for a member's former keys.
    [[nodiscard]] sealing::KeyInForce key_to_replace(const sealing::Group& group,
                                                     uint64_t block = UINT64_MAX) const;

    /// Judges the next post of the inbox. After `Later`, `NoKey` and `Stop`, the key and the height
    /// are unchanged, so the same post can be offered again.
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
    std::vector<sealing::KnownKey> known_;  ///< former keys from `learn`; some may be false
    std::optional<sealing::KeyInForce> key_;
    TxPosition key_place_;  ///< of the post with the key in force
    /// The key in force is the ledger's first. Its post is signed for no recovery, so it may be a
    /// discarded post that was sent again.
    bool is_first_key_ = false;
    Height key_height_;  ///< `height_` when that key came into force
    /// The private block of the newest payload that counted. The node may not have executed it yet.
    /// A key post is judged by the members after this block, and so has to wait for it.
    Height height_;
    std::optional<Height> unconfirmed_from_;
    std::vector<SharedRecovery> recoveries_;
    /// A private block after which rules 8 are known to hold. Rules never become older, so posts
    /// after it can be opened without waiting for the execution of the blocks before them.
    std::optional<Height> names_restarts_after_;
};

}  // namespace holdfast::group

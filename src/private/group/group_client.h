// One member's part in a private ledger. It reads the posts of its group on the shared ledger,
// passes those that count to the node, and posts what the node has to send. It decides everything
// and does no I/O: call `work` again and again, on a thread that may wait for `Host`.
#pragma once

#include "crypto/voting_key.h"
#include "private/engine/messages.h"
#include "private/group/approvals.h"
#include "private/group/outbox.h"
#include "private/group/post_validator.h"
#include "private/group/records.h"
#include "private/sealing/former_keys.h"

namespace holdfast::group {

/// The client keeps the shared ledger's order: it takes the posts one by one, and never passes one
/// that it cannot judge yet. So all members derive the same blocks.
///
/// It seals a post only when it has read everything, and after a change of members only under a new
/// key. Otherwise a member that has left could read the post.
///
/// Only `Setup::records` outlive the process. After a start, the engine's Follow names the
/// checkpoint of the newest block, and reading continues there.
class GroupClient {
  public:
    struct Setup {
        Hash32 shared_ledger;  ///< hash of its block 0
        PostValidator::Setup post_validator;
        /// This node's voting keys, also former ones. After a change of keys, posts must be signed
        /// with the old one until there is a new group key.
        std::vector<crypto::VotingKey> voting_keys;
        std::function<Height()> executed;  ///< the newest private block that is executed
        /// Whether a private block above this height has a certificate.
        std::function<bool(Height)> is_confirmed;
        std::function<Hash32()> random;  ///< 32 bytes for a new group key
        Records records = {};
        std::function<void()> sync_blocks = [] {};  ///< flushes the executed blocks to the disk
        std::shared_ptr<Approvals> approvals = {};  ///< null: approvals of restarts are ignored
        /// This member's operator has yet to approve a restart. The node then adds no empty block,
        /// since a new block would void the approvals of the others.
        bool awaits_operator = false;
    };
    GroupClient(Setup setup, Host& host);

    void on_engine(private_engine::ToShared message);
    /// Queues a message for the other members.
    void queue_message(Instant now, Buffer message) { outbox_.add(now, std::move(message)); }
    /// Queues this member's approval of a restart: see approvals.h.
    void on_approval(Bytes content) {
        waiting_.push_back({.type = sealing::ContentType::approval, .content = std::move(content)});
    }
    [[nodiscard]] bool is_all_read() const { return is_all_read_; }
    /// See group::newest_restart.
    [[nodiscard]] const Hash32& shared_restart() const { return shared_restart_; }

    struct Round {
        std::vector<private_engine::FromShared> to_engine;
        std::vector<std::pair<NodeId, Buffer>> messages;  ///< of other members
        std::vector<Error> warnings;                      ///< such as a dishonest member
        std::optional<Error> stop;                        ///< the node must stop, for this reason
        std::optional<sealing::KeyRecord> key;  ///< the key in force, if it was not reported before
        /// The private ledger restarts. The node has to adopt these restarts, and start again with
        /// a new group client.
        std::optional<chain::Recoveries> restarts;
        Duration pause{};  ///< until the next round, if nothing happens
    };
    /// Does one round. `clock_s` is the time of day, in seconds.
    Round work(Instant now, uint64_t clock_s);

  private:
    /// The content of a post, before it is sealed. It is kept in this form until the post has
    /// counted, because it must be sealed again if its transaction gets another nonce, or the group
    /// another key.
    struct Item {
        sealing::ContentType type = sealing::ContentType::payload;
        Bytes content;
        uint64_t number = 0;  ///< of private_engine::Post, for a payload
    };
    /// A post that was sent, and has not been read back yet.
    struct Sent {
        std::optional<Item> item;  ///< null: a new group key
        uint64_t nonce = 0;
        Bytes data;  ///< as it was sealed; a repetition sends the same bytes
        Hash32 key;  ///< id of the key post that was in force when it was sealed
        std::vector<sealing::GroupMember> members;  ///< the receivers, if it is a new group key
        Instant at;                                 ///< when it was last sent
        /// A final block has used the nonce. If the post is not among those read up to the next
        /// attempt to write, another transaction of this account took the nonce, and the item is
        /// sealed again.
        bool is_nonce_used = false;
    };

    [[nodiscard]] Duration pause(Instant now) const;
    Status run_round(Instant now, uint64_t clock_s, Round& round);
    void report_condition(Instant now, const Status& done, Round& round);

    // Continues at the checkpoint in `follow_`. It leaves `follow_` set if the node of the shared
    // ledger has not reached that checkpoint yet.
    Status find_place(Instant now);
    Result<Post> key_post_at(const TxPosition& place);
    /// Accepts new recoveries of the shared ledger, unless this node may have lost something by
    /// them. `last` is the block of the last post that was taken. Errors: errc::rolled_back.
    Status check_recoveries(const SharedBlock& last);
    /// Whether the shared ledger still has the block `seen_`. If not, the blocks after the last
    /// post must be read again. Errors: errc::rolled_back, if the last post that was taken is gone
    /// too.
    Result<bool> is_history_the_same();
    /// Forgets all posts that were fetched ahead, because their blocks may have been replaced.
    void forget_fetched_posts();
    Status read(Instant now, Round& round);
    /// Returns false if reading must not pass this post yet. It is then offered again.
    Result<bool> take(Instant now, const Post& post, Round& round);
    Result<PostValidator::Outcome> judge(Instant now, const Post& post);
    bool carry_out(PostValidator::Outcome outcome, const Post& post, Round& round);
    bool take_approval(const PostValidator::Approval& approval, Round& round);
    /// Searches all key posts for keys that were not made for this node, at most every few seconds.
    Status learn_keys(Instant now);
    /// Whether this node has used a key that was not made for it, and no certificate has confirmed
    /// that history yet: see PostValidator::unconfirmed_from.
    [[nodiscard]] bool is_unconfirmed() const;

    // writing.cpp
    void note_landed(const Post& post, bool counts);
    void give_back();
    [[nodiscard]] bool may_write() const;
    [[nodiscard]] bool has_to_write(Instant now) const;
    /// Whether the shared ledger's newest block is so old that its node may be cut off. That node
    /// must then prove that it is not, before anything is sealed.
    Result<bool> is_newest_old(uint64_t clock_s);
    Status write(Instant now);
    /// Signs with the voting key that `members` name for this node. Errors: sealing::errc::no_key,
    /// those of the key.
    Result<crypto::NodeSignature> sign(const std::vector<sealing::GroupMember>& members,
                                       ByteView message) const;
    Status send_again(Instant now, const sealing::Group& group, bool wants_key);
    Status write_key(Instant now, const sealing::Group& group);
    Status write_next(Instant now);
    /// Call it after the first waiting item was refused as a post of this size. If it can never
    /// fit, a payload goes back to the engine, and messages are split. Returns false if it may fit
    /// later.
    bool give_up_if_too_large(size_t post_bytes);
    Status send_to_shared(Instant now, uint64_t nonce, const Bytes& data);
    Status send(Instant now, std::optional<Item> item, uint64_t nonce, Bytes data);

    Setup setup_;
    Host& host_;
    PostValidator post_validator_;
    Outbox outbox_;

    /// The engine's request to read from a checkpoint, until `find_place` has found that place.
    /// Nothing is read meanwhile. The engine sends one at its start, and whenever it has missed a
    /// payload.
    std::optional<private_engine::Follow> follow_;
    /// All posts up to here are taken. It moves on to the end of the newest block if no post
    /// follows, and falls back to `last_` if the blocks after that were replaced.
    TxPosition at_;
    /// The checkpoint of the last payload that was passed to the engine. Each message to the engine
    /// names it, so the engine notices a lost one.
    Bytes checkpoint_;
    struct Taken {
        TxPosition place;
        SharedBlock block;
    };
    /// The last post that was taken, whether it counted or not. If its block is replaced, the node
    /// may have acted on a post that is gone, and must stop. Null: the engine has not said yet
    /// where to begin.
    std::optional<Taken> last_;
    /// The newest shared block up to whose end everything was taken. If it is replaced while
    /// `last_` stays, nothing is lost, but the new blocks may have posts where the old ones had
    /// none.
    SharedBlock seen_;
    std::deque<Post> pending_;  ///< fetched and not taken yet; they follow `at_`
    SharedBlock newest_;        ///< the shared ledger's newest final block, as last requested
    /// The node has once executed all payloads that were read, since the last Follow. Until then it
    /// is not ready, so that clients do not take an old state for the present one.
    bool has_caught_up_ = false;
    /// The last `read` reached the end of `newest_`, the node has caught up, and it has a key that
    /// it can trust. Only then does the client write, or complete a linearizable read.
    bool is_all_read_ = false;
    /// A post has completed a restart. Later posts belong to the next instance, so this client
    /// reads no more.
    bool has_restarted_ = false;

    /// The names of the shared ledger's recoveries that this node has accepted, as in its records.
    /// Any other recovery is examined, and may stop the node. Null: there is no record yet.
    std::optional<std::set<Hash32>> accepted_;
    /// The hash of `newest_` when the recoveries were last compared. They are compared once for
    /// each new block.
    Hash32 checked_at_;
    /// How many recoveries the validator knows. If the shared ledger reports another number,
    /// fetched posts may be of another instance, and are not used.
    size_t recoveries_known_ = 0;
    Hash32 shared_restart_;

    sealing::KeySearch key_search_;
    /// The key posts of the inbox that `learn_keys` has fetched, in order and without copies.
    /// `key_places_` has their places, and `key_ids_` their ids.
    std::vector<Bytes> key_posts_;
    std::vector<TxPosition> key_places_;
    std::set<Hash32> key_ids_;
    /// The place of the newest key post from which this node has followed the keys back to genesis.
    /// Each key that counted before it is therefore known. So an earlier key post that does not
    /// open did not count, and can be passed.
    TxPosition keys_known_;
    /// The post before the first key post that was passed without being opened. A forged or
    /// discarded key post can make `keys_known_` too high, so the passed one may have been true. If
    /// more keys are found, reading goes back to this post. The next payload or key that counts
    /// clears it.
    std::optional<Taken> before_unopened_;
    std::optional<Instant> searched_at_;  ///< when `learn_keys` last ran
    /// The key post at which reading waits, because no known key opened it. It is tried again only
    /// when the next search is due.
    std::optional<TxPosition> closed_at_;

    /// The linearizable reads that wait until everything is read.
    std::vector<consensus::ReadId> reads_;
    /// What is to be posted, in order: a payload, messages, or an approval. An item whose post did
    /// not count returns to the front.
    std::deque<Item> waiting_;
    /// The number of the newest private_engine::Post. The engine repeats a post until it is
    /// ordered, and a repetition must not be queued again.
    uint64_t last_number_ = 0;
    /// The last payload that was given up. It is kept so that the engine gets the reply again if it
    /// repeats that post.
    std::optional<private_engine::TooLarge> too_large_;
    bool reports_too_large_ = false;  ///< `too_large_` is to be sent in this round
    /// The one post in flight. No other is sent until it is read back or given up.
    std::optional<Sent> sent_;
    struct Refused {
        Error why;
        Instant until;  ///< then it is tried again
    };
    /// The shared ledger's refusal of the last post. It is reported in each round until the next
    /// attempt, which waits because a failed transaction can cost money too.
    std::optional<Refused> refused_;
    /// Since when this node has wanted a new group key. The members' turns to make one count from
    /// here. Any new key resets it.
    std::optional<Instant> key_differs_since_;
    Hash32 reported_key_;                 ///< id of the key post in the last Round::key
    private_engine::Condition reported_;  ///< the last one that was sent to the engine
    std::optional<Instant> reported_at_;
};

}  // namespace holdfast::group

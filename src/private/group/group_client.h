// One member's part in a private ledger: reads the posts of its group on the shared ledger, tells
// the node what counts, and posts what the node has to send. It decides everything and does no I/O:
// call `work` again and again, on a thread that may wait for `Host`.
#pragma once

#include "crypto/voting_key.h"
#include "private/engine/messages.h"
#include "private/group/approvals.h"
#include "private/group/outbox.h"
#include "private/group/post_validator.h"
#include "private/group/records.h"
#include "private/sealing/former_keys.h"

namespace holdfast::group {

class GroupClient {
  public:
    struct Setup {
        Hash32 shared_ledger;  ///< hash of its block 0
        PostValidator::Setup post_validator;
        /// Also former ones: after a change, posts need the old one until there is a new group key.
        std::vector<crypto::VotingKey> voting_keys;
        std::function<Height()> executed;  ///< the newest private block that is
        /// Whether a later one than that has a certificate.
        std::function<bool(Height)> is_confirmed;
        std::function<Hash32()> random;  ///< 32 bytes for a new group key
        Records records = {};
        std::function<void()> sync_blocks = [] {};  ///< puts the executed ones on the disk
        std::shared_ptr<Approvals> approvals = {};  ///< null: it knows no restarts
        /// Its operator has yet to approve a restart, so the node adds no empty block.
        bool awaits_operator = false;
    };
    GroupClient(Setup setup, Host& host);

    void on_engine(private_engine::ToShared message);
    /// For the other members.
    void queue_message(Instant now, Buffer message) { outbox_.add(now, std::move(message)); }
    /// Posts it: see approvals.h.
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
        std::optional<Error> stop;                        ///< the node must not go on
        std::optional<sealing::KeyRecord> key;            ///< in force, if it is a new one
        /// The ledger restarts: the node has to adopt these, and start again with a new group
        /// client.
        std::optional<chain::Recoveries> restarts;
        Duration pause{};  ///< until the next round, if nothing happens
    };
    /// `clock_s`: the time of day.
    Round work(Instant now, uint64_t clock_s);

  private:
    /// What a post is about. It is sealed again if the transaction gets another nonce, or the group
    /// another key.
    struct Item {
        sealing::ContentType type = sealing::ContentType::payload;
        Bytes content;
        uint64_t number = 0;  ///< of private_engine::Post, for a payload
    };
    struct Sent {
        std::optional<Item> item;  ///< null: a new group key
        uint64_t nonce = 0;
        Bytes data;
        Hash32 key;                                 ///< id of the key post in force at that time
        std::vector<sealing::GroupMember> members;  ///< that a new group key is for
        Instant at;
        /// The nonce is used. If the post is not among those read from now on, another transaction
        /// of this account has it.
        bool is_nonce_used = false;
    };

    [[nodiscard]] Duration pause(Instant now) const;
    Status run_round(Instant now, uint64_t clock_s, Round& round);
    void report_condition(Instant now, const Status& done, Round& round);

    // reading.cpp
    Status find_place(Instant now);
    Result<Post> key_post_at(const TxPosition& place);
    /// `last`: the block of the last post that was taken. Errors: errc::rolled_back.
    Status check_recoveries(const SharedBlock& last);
    /// Errors: errc::rolled_back, if the last post that was taken is gone.
    Result<bool> is_history_the_same();
    /// Their blocks may have been replaced.
    void forget_fetched_posts();
    Status read(Instant now, Round& round);
    /// False: this post has to be offered again.
    Result<bool> take(Instant now, const Post& post, Round& round);
    Result<PostValidator::Outcome> judge(Instant now, const Post& post);
    bool carry_out(PostValidator::Outcome outcome, const Post& post, Round& round);
    bool take_approval(const PostValidator::Approval& approval, Round& round);
    Status learn_keys(Instant now);
    [[nodiscard]] bool is_unconfirmed() const;

    // writing.cpp
    void note_landed(const Post& post, bool counts);
    void give_back();
    [[nodiscard]] bool may_write() const;
    [[nodiscard]] bool has_to_write(Instant now) const;
    /// Then a node of the shared ledger has to prove that it is not cut off from the others.
    Result<bool> is_newest_old(uint64_t clock_s);
    Status write(Instant now);
    /// As this member is named there. Errors: sealing::errc::no_key, those of the key.
    Result<crypto::NodeSignature> sign(const std::vector<sealing::GroupMember>& members,
                                       ByteView message) const;
    Status send_again(Instant now, const sealing::Group& group, bool wants_key);
    Status write_key(Instant now, const sealing::Group& group);
    Status write_next(Instant now);
    /// After a refusal of the first item, as a post of this size. False: it may fit later.
    bool give_up_if_too_large(size_t post_bytes);
    Status send_to_shared(Instant now, uint64_t nonce, const Bytes& data);
    Status send(Instant now, std::optional<Item> item, uint64_t nonce, Bytes data);

    Setup setup_;
    Host& host_;
    PostValidator post_validator_;
    Outbox outbox_;

    std::optional<private_engine::Follow> follow_;  ///< where to begin, until that place is found
    TxPosition at_;                                 ///< everything up to here is read
    Bytes checkpoint_;                              ///< of the last payload
    struct Taken {
        TxPosition place;
        SharedBlock block;
    };
    std::optional<Taken> last_;  ///< null: the engine has not said yet where to begin
    SharedBlock seen_;           ///< everything up to here is taken
    std::deque<Post> pending_;   ///< read but not taken
    SharedBlock newest_;
    bool has_caught_up_ = false;  ///< everything that there was at the start is executed
    bool is_all_read_ = false;
    bool has_restarted_ = false;  ///< later posts are for the next instance

    std::optional<std::set<Hash32>> accepted_;  ///< recoveries of the shared ledger
    Hash32 checked_at_;                         ///< its newest block when they were compared
    size_t recoveries_known_ = 0;
    Hash32 shared_restart_;

    sealing::KeySearch key_search_;
    std::vector<Bytes> key_posts_;  ///< that were searched, and their places
    std::vector<TxPosition> key_places_;
    std::set<Hash32> key_ids_;
    TxPosition keys_known_;  ///< keys of posts up to here are known, if they count
    /// Before the first key post that was passed without its key, if no block or key came since.
    std::optional<Taken> before_unopened_;
    std::optional<Instant> searched_at_;
    std::optional<TxPosition> closed_at_;  ///< the key post there did not open then

    std::vector<consensus::ReadId> reads_;
    std::deque<Item> waiting_;  ///< to be posted: a payload, messages, or both
    uint64_t last_number_ = 0;  ///< of private_engine::Post
    std::optional<private_engine::TooLarge> too_large_;  ///< the last payload that was given up
    bool reports_too_large_ = false;
    std::optional<Sent> sent_;
    struct Refused {
        Error why;
        Instant until;  ///< then it is tried again
    };
    std::optional<Refused> refused_;
    std::optional<Instant> key_differs_since_;
    Hash32 reported_key_;
    private_engine::Condition reported_;
    std::optional<Instant> reported_at_;
};

}  // namespace holdfast::group

// How an operator takes part in private ledgers: keys and a card once, then a folder for each of
// them, next to the settings of the member's node on the shared ledger.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "app/client/rpc_client.h"
#include "app/config/config.h"
#include "chain/genesis/genesis.h"
#include "private/service/cards.h"
#include "private/service/inbox_claims.h"
#include "private/service/own_keys.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc private_no_card{"private.no_card"};  ///< a member has published no keys
inline constexpr Errc private_unknown{"private.unknown"};  ///< no such ledger is open to it
inline constexpr Errc private_pruned{"private.pruned"};    ///< the node lacks old posts
inline constexpr Errc private_exists{"private.exists"};
inline constexpr Errc private_joined{"private.joined"};
inline constexpr Errc private_no_member{"private.no_member"};  ///< of the shared ledger
inline constexpr Errc private_strange{"private.strange"};  ///< its genesis differs from the cards
}  // namespace errc

/// The name of a private ledger whose own one is taken.
std::string name_by_hash(const chain::Genesis& genesis);

/// A member of the shared ledger, on the machine of its node.
class PrivateMember {
  public:
    /// `config`: of the node on the shared ledger, which has to run. `history`: another node of it,
    /// to read posts from; empty: none. Errors: those of read_config, rpc.*, shared.other_ledger.
    static Result<PrivateMember> find(const std::filesystem::path& config,
                                      const std::string& history = {});

    [[nodiscard]] NodeId id() const { return id_; }
    [[nodiscard]] std::filesystem::path folder() const { return config_.path("private"); }
    [[nodiscard]] std::filesystem::path keys() const { return keys_.folder(); }
    /// What the operator should know about the calls so far.
    [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

    [[nodiscard]] RpcClient& shared() const { return *shared_; }
    /// Others see what this member does there when its block is final. Only with proof of work,
    /// that takes long.
    [[nodiscard]] bool has_to_wait() const { return may_roll_back_; }

    struct Published {
        bool is_new = true;     ///< false: the card in force had these keys already
        bool had_keys = false;  ///< they were in the folder before
        Bytes waiting;          ///< the card, if the operator's key is not here to send it
    };
    /// Creates the keys if there are none, and puts the card on the shared ledger. Empty
    /// `operator_key`: see find_operator_key. Errors: those of publish_card.
    Result<Published> publish(const std::string& operator_key = {});

    /// A private ledger that this member can open.
    struct Found {
        std::string name;
        chain::Genesis genesis;
        bool is_joined = false;                ///< its folder is here
        std::optional<Error> refusal = {};     ///< of `join`
        std::optional<Address> moved_to = {};  ///< its inbox, if genesis names another one
    };
    /// In the order of their creation, then those of which only the folder is left. `wanted`: see
    /// choose_inbox. Errors: errc::private_off.
    Result<std::vector<Found>> list(const std::optional<Address>& wanted = {});

    struct Options {
        std::string name;
        std::vector<uint64_t> others;  ///< members, without this one
        uint64_t chain_id = 0;         ///< 0: a free one
        std::map<Address, U256> alloc;
        std::optional<Address> inbox;  ///< null: a new one
        uint16_t port = 0;             ///< of its API; 0: the first free one from 8600 on
    };
    struct Joined {
        std::filesystem::path config;
        std::string api;  ///< "host:port"
    };
    /// Creates a private ledger and takes part in it. Errors: errc::private_no_card,
    /// errc::private_no_member, errc::private_exists, errc::private_pruned, errc::not_a_member,
    /// those of its genesis.
    Result<Joined> create(const Options& options);
    struct Approval {
        size_t approvals = 0, needed = 0;
        bool differs = false;  ///< from an open proposal, so nothing was sent
        NodeId id;             ///< on the private ledger: a later one, if the member returns
    };
    /// Approves that this member joins. Its operator has published a card. `only_reads`: as an
    /// auditor. Errors: as `create`, errc::private_joined, those of the private ledger.
    Result<Approval> invite(std::string_view name, NodeId member, bool only_reads);
    /// Takes part in one that another member created. `id`: of this member there, if it has
    /// returned. Errors: errc::private_unknown, errc::private_strange, errc::private_joined,
    /// errc::private_pruned, errc::private_no_inbox.
    Result<Joined> join(std::string_view name, uint16_t port, std::optional<NodeId> id = {},
                        const std::optional<Address>& inbox = {});

  private:
    explicit PrivateMember(Config config);
    [[nodiscard]] std::string payer() const;
    /// This member on the shared ledger. Errors: errc::not_a_member.
    [[nodiscard]] Result<chain::Member> self() const;
    Result<FoundPosts> posts(sealing::PostKind kind);
    /// Reads them at the first call.
    Result<Cards*> cards();
    /// As private ledgers list it. Errors: errc::private_no_member, errc::private_no_card.
    Result<chain::Member> member_on_card(NodeId id);
    /// Null if its members have the keys of their cards at the time of its first key post.
    Result<std::optional<Error>> compare(const chain::Genesis& genesis,
                                         const group::TxPosition& place);
    /// Null: this member may join it.
    Result<std::optional<Error>> refusal_of(const Found& ledger, std::span<const InboxClaim> claims,
                                            const group::TxPosition& place);
    /// Errors: errc::private_exists.
    [[nodiscard]] Status check_free(const std::string& name) const;
    /// Whether a node is known that keeps all blocks. Errors: errc::private_pruned, rpc.*.
    Status check_posts_stay();
    /// Errors: errc::private_strange.
    Status check_first_claim(const chain::Genesis& genesis);
    struct Seat {
        NodeId id;
        uint16_t port = 0;
        bool needs_history = false;  ///< its node must read old posts
        std::optional<Address> moved_to = {};
    };
    Result<Joined> write_folder(const std::string& name, const chain::Genesis& genesis, Seat seat);

    Config config_;
    NodeId id_;
    PrivateKeys keys_;
    std::unique_ptr<RpcClient> shared_;
    std::string history_address_;
    std::unique_ptr<RpcClient> history_;  ///< null: posts are read from `shared_`
    chain::MemberSet members_;            ///< of the shared ledger
    Hash32 ledger_;                       ///< the hash of its block 0
    bool is_dev_ = false;                 ///< it is for development
    bool may_roll_back_ = false;
    bool has_old_cards_ = false;  ///< see Cards::Setup
    std::optional<Cards> cards_;
    uint64_t ledgers_known_from_ = 0;  ///< FoundPosts::from of the key posts, after `list`
    std::vector<std::string> warnings_;
};

}  // namespace holdfast::app

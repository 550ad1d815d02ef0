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
#include "app/private/cards.h"
#include "app/private/inbox_claims.h"
#include "app/private/own_keys.h"
#include "chain/genesis/genesis.h"
#include "private/sealing/former_keys.h"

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
bool is_private_name(std::string_view name);
/// Whether this is the genesis of a private ledger with that name.
bool has_private_name(const chain::Genesis& genesis, std::string_view name);
/// The ledgers that have a folder in this one, by its name.
std::map<std::string, chain::Genesis> joined_in(const std::filesystem::path& folder);

struct Founded {
    chain::Genesis genesis;
    group::TxPosition place;  ///< of the first key post
    sealing::Access access;
};
/// The private ledgers that these key posts created, and that the keys open.
std::vector<Founded> founded_in(const std::vector<FoundPost>& posts, NodeId self,
                                const std::vector<sealing::SealingKey>& own);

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
        std::string waiting;    ///< CardPosts, if the operator's key is not here to send them
    };
    /// Creates the missing keys, and puts card and offer on the shared ledger. Empty
    /// `operator_key`: see find_operator_key. Errors: those of publish_card.
    Result<Published> publish(const std::string& operator_key = {});
    /// The same, but creates no key: the operator would not know that its copy lacks it.
    Result<Published> publish_again(const std::string& operator_key = {});
    /// After keys were taken. If it may create no contract, it uses `inbox`. Failing to send it is
    /// only a warning, unless one of `withdrawn` then stays on offer.
    Status renew_offer(const Address& inbox, std::span<const crypto::NodePublicKey> withdrawn = {});

    /// A private ledger that this member can open.
    struct Found {
        std::string name;
        chain::Genesis genesis;
        bool is_joined = false;                ///< its folder is here
        std::optional<Error> refusal = {};     ///< of `join`
        std::optional<Address> moved_to = {};  ///< its inbox, if genesis names another one
        sealing::Access access = {};
        bool has_posts = true;  ///< false: only its folder was found
    };
    /// In the order of their creation, then those of which only the folder is left. `wanted`: see
    /// choose_inbox. Errors: errc::private_off.
    Result<std::vector<Found>> list(const std::optional<Address>& wanted = {});
    /// Takes the keys of these ledgers out of the next offer.
    Status take_keys(std::span<const Found> ledgers);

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
    /// returned. `installed`: the settings of its service, which then gets that id. Errors:
    /// errc::private_unknown, errc::private_strange, errc::private_joined, errc::private_pruned,
    /// errc::private_no_inbox.
    Result<Joined> join(std::string_view name, uint16_t port, std::optional<NodeId> id = {},
                        const std::optional<Address>& inbox = {},
                        const std::filesystem::path& installed = {});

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
    Result<std::optional<Error>> compare(const Found& ledger, const group::TxPosition& place);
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
        std::vector<sealing::SealingKey> keys = {};
    };
    /// Errors: errc::private_unknown, errc::private_pruned.
    Result<Found> find_invitation(std::string_view name, const std::optional<Address>& inbox,
                                  bool is_returning);
    Result<Joined> join_again(const Found& ledger, std::optional<NodeId> id,
                              const std::filesystem::path& installed);
    Result<Joined> write_folder(const std::string& name, const chain::Genesis& genesis, Seat seat);

    // membership_keys.cpp
    Result<std::vector<sealing::KeyOffer>> own_offers();
    /// Without the key files of these ledgers: each encrypted one takes long.
    Result<std::vector<sealing::SealingKey>> all_sealing_keys(const std::set<Hash32>& joined);
    /// Empty: none is needed.
    Result<Bytes> next_offer_post(const sealing::SealingKey& signer);
    Status send_offer(const Bytes& post, const std::optional<Address>& inbox);
    /// A sealing key of this other member, whose entry has the one of its card.
    Result<crypto::NodePublicKey> pick_key(const chain::Member& member);
    /// Gives each founder a sealing key for this ledger alone. Returns that of this member.
    Result<sealing::SealingKey> assign_keys(chain::Genesis& genesis);
    /// The file for the node's `transport_key`.
    [[nodiscard]] Result<std::filesystem::path> key_file_for(
        const chain::Genesis& genesis, std::span<const sealing::SealingKey> own) const;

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

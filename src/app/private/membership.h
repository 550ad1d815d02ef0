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

#include "app/client/action.h"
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
    /// to read posts from; empty: none. `reader`: see RpcClient; empty: the account that pays.
    /// Errors: those of read_config, rpc.*, shared.other_ledger.
    static Result<PrivateMember> find(const std::filesystem::path& config,
                                      const std::string& history = {},
                                      const std::string& reader = {});

    [[nodiscard]] NodeId id() const { return id_; }
    [[nodiscard]] std::filesystem::path folder() const { return config_.path("private"); }
    [[nodiscard]] std::filesystem::path keys() const { return keys_.folder(); }
    /// What the operator should know about the calls so far.
    [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

    [[nodiscard]] RpcClient& shared() const { return *shared_; }
    /// Other members see a post only when its block is final. Returns whether that takes long, as
    /// it does with proof of work.
    [[nodiscard]] bool has_to_wait() const { return may_roll_back_; }

    struct Published {
        bool is_new = true;     ///< false: the card in force had these keys already
        bool had_keys = false;  ///< the keys were in the folder before this call
        /// The CardPosts as text, if the operator's key is not on this machine. Nothing was sent
        /// then, and the operator has to send them from elsewhere.
        std::string waiting;
    };
    /// Creates the missing keys, and puts card and offer on the shared ledger. Empty
    /// `operator_key`: see find_operator_key; null: the key stays offline. Errors: those of
    /// publish_card.
    Result<Published> publish(const std::optional<std::string>& operator_key = "");
    /// The same, but creates no key: the operator would not know that its copy lacks it.
    Result<Published> publish_again(const std::optional<std::string>& operator_key = "");
    /// Publishes the spare sealing keys that are left after some were taken. If the payer may
    /// create no contract, the offer goes to `inbox`. A failure to send it is only a warning,
    /// unless one of the keys `withdrawn` would stay on offer: a founder could then pick a key
    /// that this member has destroyed.
    Status renew_offer(const Address& inbox, std::span<const crypto::NodePublicKey> withdrawn = {});

    /// A private ledger that this member can open.
    struct Found {
        std::string name;
        chain::Genesis genesis;
        bool is_joined = false;                ///< its folder is here
        std::optional<Error> refusal = {};     ///< why `join` would refuse it
        std::optional<Address> moved_to = {};  ///< its inbox, if genesis names another one
        sealing::Access access = {};
        bool has_posts = true;  ///< false: only its folder was found
    };
    /// Returns the ledgers in the order of their creation, and then those of which only the folder
    /// is left. For `wanted`, see choose_inbox. Errors: errc::private_off.
    Result<std::vector<Found>> list(const std::optional<Address>& wanted = {});
    /// Takes the keys of these ledgers out of the next offer.
    Status take_keys(std::span<const Found> ledgers);

    struct Options {
        std::string name;
        std::vector<uint64_t> others;  ///< the founders other than this member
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
        /// An open proposal admits this member on other terms, so nothing was sent.
        bool differs = false;
        /// The member's id on the private ledger. No id is used twice, so a member that returns
        /// gets another one than it has on the shared ledger.
        NodeId id;
    };
    /// Approves that `member` joins, with the keys on its card. With `only_reads`, it joins as an
    /// auditor. `key` names this member's operator there; empty: the one on its card. Errors: as
    /// `create`, errc::private_joined, those of the private ledger.
    Result<Approval> invite(std::string_view name, NodeId member, bool only_reads,
                            const std::string& key, Action& action);
    /// Takes part in a ledger that another member created. If this member returns to it, `id` is
    /// its new id there. If its node runs as a service, `installed` names the settings of that
    /// service, which then get the id. Errors: errc::private_unknown, errc::private_strange,
    /// errc::private_joined, errc::private_pruned, errc::private_no_inbox.
    Result<Joined> join(std::string_view name, uint16_t port, std::optional<NodeId> id = {},
                        const std::optional<Address>& inbox = {},
                        const std::filesystem::path& installed = {});

  private:
    PrivateMember(Config config, const std::string& reader);
    /// The source of the key that pays for posts on the shared ledger.
    [[nodiscard]] std::string payer() const;
    /// This member on the shared ledger. Errors: errc::not_a_member.
    [[nodiscard]] Result<chain::Member> self() const;
    Result<FoundPosts> posts(sealing::PostKind kind);
    /// The cards of all members. They are fetched at the first call, and not again.
    Result<Cards*> cards();
    /// The member as a private ledger lists it, with the keys of its card. Errors:
    /// errc::private_no_member, errc::private_no_card.
    Result<chain::Member> member_on_card(NodeId id);
    /// A founder writes the genesis alone, and could give another member's seat keys of its own.
    /// Returns null if all members have the keys that their cards had at `place`, the first key
    /// post, and otherwise the reason to refuse the ledger.
    Result<std::optional<Error>> compare(const Found& ledger, const group::TxPosition& place);
    /// Returns why this member must not join the ledger, or null if it may.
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

    Result<std::vector<sealing::KeyOffer>> own_offers();
    /// Skips the key files of the ledgers in `joined`, because each encrypted file takes long.
    Result<std::vector<sealing::SealingKey>> all_sealing_keys(const std::set<Hash32>& joined);
    /// Returns an empty post if the published offer still holds, or if there is no stock.
    Result<Bytes> next_offer_post(const sealing::SealingKey& signer);
    Status send_offer(const Bytes& post, const std::optional<Address>& inbox);
    /// Picks a spare sealing key from another member's offer. `member` has the common key of its
    /// card, which is returned if no spare one is left.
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
    /// FoundPosts::from of the key posts that `list` has read. A ledger that was created in an
    /// earlier block may exist although `list` has not found it.
    uint64_t ledgers_known_from_ = 0;
    std::vector<std::string> warnings_;
};

}  // namespace holdfast::app

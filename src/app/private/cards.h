// Members of the shared ledger publish their keys for private ledgers there, as cards. The member's
// voting key signs a card, and its operator approves it by sending the transaction.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "app/client/responses.h"
#include "app/client/rpc_client.h"
#include "app/private/found_posts.h"
#include "chain/members/member.h"
#include "private/group/host.h"
#include "private/sealing/card.h"
#include "private/sealing/key_offer.h"

namespace holdfast::app {

/// Returns zeros if the ledger has no such block.
Result<Hash32> fetch_block_hash(RpcClient& shared, uint64_t number);
/// Older releases lack holdfast_parameters. Their ledgers begin at block 0, with the newest EVM.
CallResult<ParametersResponse> or_defaults(CallResult<ParametersResponse> response);
/// The hash of block 0, which names the shared ledger in cards and in the genesis of private ones.
Result<Hash32> fetch_first_block(RpcClient& shared);

struct PlacedCard {
    sealing::Card card;
    group::TxPosition place;
    crypto::NodePublicKey signer;  ///< the member's voting key at that place
    bool is_approved = false;      ///< the member's operator sent it
};

/// Decides which cards count. All functions have the errors rpc.*.
class Cards {
  public:
    struct Setup {
        CallNode call_node;  ///< the member's own node, for the members of each block
        Hash32 ledger;       ///< the hash of block 0
        FoundPosts posts;
        /// Programs that knew no approvals have run this ledger, so their cards must still count.
        bool has_old_cards = false;
    };
    explicit Cards(Setup setup) : setup_(std::move(setup)) {}

    /// The member's last approved card before this place, or now if `before` is null. If the member
    /// has none, an old card without an approval counts until the key that signed it is replaced.
    /// Returns null if no card counts.
    Result<std::optional<PlacedCard>> in_force(NodeId member,
                                               std::optional<group::TxPosition> before = {});

    enum class Match : uint8_t { same, other_keys, no_card };
    /// Compares an entry of a genesis with the card in force when the ledger was founded. An
    /// operator can also confirm the keys later, with a new card.
    Result<Match> compare(const chain::Member& entry, const group::TxPosition& founded);

    /// The member's offers of spare keys that `signer`, the sealing key of its card, has signed.
    /// The last one is in force.
    [[nodiscard]] std::vector<sealing::KeyOffer> offers(NodeId member,
                                                        const crypto::NodePublicKey& signer) const;
    /// Whether the entry has the keys of the card. Its sealing key may be from an offer instead.
    [[nodiscard]] bool fits(chain::Member entry, const sealing::Card& card) const;

    /// The number for the member's next card. It must exceed all earlier ones, because older
    /// programs take the card with the highest number.
    Result<uint64_t> next_number(NodeId member);
    /// Cards in blocks before this one are unknown: see FoundPosts::from.
    [[nodiscard]] uint64_t known_from() const { return setup_.posts.from; }

  private:
    /// The cards that the member signed with its key of that time, the oldest first.
    Result<std::vector<PlacedCard>> signed_by(NodeId member);
    /// The member as it was while this block was executed, or as it is now if `block` is null.
    /// Returns null if it had no seat.
    Result<std::optional<chain::Member>> member_in(NodeId member, std::optional<uint64_t> block);

    Setup setup_;
    /// The answers that `member_in` has fetched, by its argument `block`.
    std::map<std::optional<uint64_t>, MembersResponse> members_;
};

}  // namespace holdfast::app

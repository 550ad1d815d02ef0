// Any account can write such logs, so each card is checked against the members of its block.
#include "app/private/cards.h"

#include <algorithm>

#include "app/client/parameters_client.h"

namespace holdfast::app {

// Headers stay when blocks are deleted. But older releases lack their method, and only blocks are
// fetched from the archive.
Result<Hash32> fetch_block_hash(RpcClient& shared, uint64_t number) {
    const std::string name = U256(number).to_hex_quantity();
    auto response = shared.call("eth_getHeaderByNumber", {name});
    if (response ? response->is_null() : response.error().code == errc::rpc_refused)
        response = shared.call("eth_getBlockByNumber", {name, false});
    const auto block =
        TRY(decode_response<std::optional<BlockResponse>>("the request for a block", response));
    return block ? block->hash : Hash32{};
}

CallResult<ParametersResponse> or_defaults(CallResult<ParametersResponse> response) {
    if (!response && response.error().is(RpcFailure::unknown_method)) return ParametersResponse{};
    return response;
}

Result<Hash32> fetch_first_block(RpcClient& shared) {
    const auto parameters =
        TRY(or_defaults(shared.fetch<ParametersResponse>("holdfast_parameters")));
    TRY(check_evm(parameters, chain::Revision::shanghai, "private ledgers"));
    const Hash32 hash = TRY(fetch_block_hash(shared, parameters.founding_block));
    if (hash.is_zero()) return fail(errc::rpc_malformed, "the answer is no block");
    return hash;
}

Result<std::optional<chain::Member>> Cards::member_in(NodeId member,
                                                      std::optional<uint64_t> block) {
    if (!members_.contains(block)) {
        const std::string after =
            block ? U256(std::max<uint64_t>(*block, 1) - 1).to_hex_quantity() : "latest";
        auto members =
            TRY(fetch_from<MembersResponse>(setup_.call_node, "holdfast_members", {after}));
        members_.emplace(block, std::move(members));
    }
    const MembersResponse::Entry* found = members_.at(block).find(member);
    if (found == nullptr) return std::nullopt;
    return found->member;
}

Result<std::vector<PlacedCard>> Cards::signed_by(NodeId member) {
    std::vector<PlacedCard> cards;
    for (const FoundPost& found : setup_.posts.all) {
        const auto card = sealing::read_card(found.post.data);
        if (!card || card->member != member) continue;
        const auto then = TRY(member_in(member, found.post.block.number));
        if (then && sealing::verify_card(found.post.data, setup_.ledger, then->voting_key))
            cards.push_back({.card = *card,
                             .place = found.post.place(),
                             .signer = then->voting_key,
                             .is_approved = found.post.sender == then->operator_account});
    }
    return cards;
}

// No other account can repeat an operator's transaction, so approved cards need no numbers.
Result<std::optional<PlacedCard>> Cards::in_force(NodeId member,
                                                  std::optional<group::TxPosition> before) {
    auto cards = TRY(signed_by(member));
    std::erase_if(cards, [&](const PlacedCard& one) { return before && one.place >= *before; });
    const auto approved = std::ranges::find(cards.rbegin(), cards.rend(), true,  //
                                            &PlacedCard::is_approved);
    if (approved != cards.rend()) return *approved;
    // A deleted block may have an approved card.
    if (!setup_.has_old_cards || known_from() > 0) return std::nullopt;

    const auto then =
        TRY(member_in(member, before ? std::optional(before->block) : std::optional<uint64_t>()));
    std::erase_if(cards,
                  [&](const PlacedCard& one) { return then && one.signer != then->voting_key; });
    std::vector<sealing::Card> old;
    for (const PlacedCard& one : cards) old.push_back(one.card);
    const sealing::Card* newest = sealing::newest_card(old, member);
    if (newest == nullptr) return std::nullopt;
    return cards[static_cast<size_t>(newest - old.data())];
}

Result<Cards::Match> Cards::compare(const chain::Member& entry, const group::TxPosition& founded) {
    const auto then = TRY(in_force(entry.id, founded));
    if (then && fits(entry, then->card)) return Match::same;
    for (const PlacedCard& one : TRY(signed_by(entry.id)))
        if (one.is_approved && one.place > founded && fits(entry, one.card)) return Match::same;
    // The offer with its sealing key may be in a deleted block.
    chain::Member with_common_key = entry;
    if (then) with_common_key.transport_key = then->card.sealing_key;
    if (then && known_from() > 0 && sealing::is_on_card(with_common_key, then->card))
        return Match::no_card;
    return then ? Match::other_keys : Match::no_card;
}

// Any account can post an old offer again, so their order on the ledger means nothing.
std::vector<sealing::KeyOffer> Cards::offers(NodeId member,
                                             const crypto::NodePublicKey& signer) const {
    std::vector<sealing::KeyOffer> all;
    for (const FoundPost& found : setup_.posts.all) {
        auto offer = sealing::read_offer(found.post.data);
        if (offer && offer->member == member &&
            sealing::verify_offer(found.post.data, setup_.ledger, signer))
            all.push_back(std::move(*offer));
    }
    std::ranges::sort(all, {}, [](const sealing::KeyOffer& offer) {
        return std::pair(offer.number, offer.key_count);
    });
    return all;
}

bool Cards::fits(chain::Member entry, const sealing::Card& card) const {
    for (const sealing::KeyOffer& offer : offers(card.member, card.sealing_key))
        if (offer.names(entry.transport_key)) entry.transport_key = card.sealing_key;
    return sealing::is_on_card(entry, card);
}

// If cards may be missing, the height is above their numbers: a command posts one in each block.
Result<uint64_t> Cards::next_number(NodeId member) {
    uint64_t highest = known_from();
    for (const PlacedCard& one : TRY(signed_by(member)))
        highest = std::max(highest, one.card.number);
    return highest == UINT64_MAX ? highest : highest + 1;
}

}  // namespace holdfast::app

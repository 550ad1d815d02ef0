// Sends no card that would not count.
#include "app/private/publish_card.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/client/member_changes.h"
#include "app/client/sender.h"
#include "app/config/node_keys.h"
#include "app/private/cards.h"
#include "app/private/inbox.h"
#include "crypto/typed_address.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

// The data after the code costs as much as in any call.
Step creation_step(const Bytes& creation) {
    constexpr uint64_t gas_of_the_code = 60'000;
    const chain::Transaction sized{.data = creation};
    return {
        .data = creation,
        .gas = std::max(chain::floor_gas(sized), chain::intrinsic_gas(sized)) + gas_of_the_code};
}

Result<Executed> send_creations(RpcClient& shared, Action& action, const Signer& signer,
                                std::vector<Step> creations) {
    auto done = action.send(shared, signer, std::move(creations));
    // The operator gave no such key, and may not know which account this is.
    if (!done && done.error().code == errc::rpc_refused)
        done.error().detail += ", for a contract of " + crypto::with_checksum(signer.account);
    return done;
}

}  // namespace

Result<std::optional<crypto::AccountKey>> find_operator_key(const Config& node,
                                                            const chain::Member& member) {
    for (const std::string& place : {std::string("keys/operator.key"), node.report_key}) {
        if (place.empty()) continue;
        const std::string source = node.key_source(place);
        if (!is_in_device(source) && !storage::is_there(source)) continue;
        auto key = TRY(read_account_key(source));
        if (account_of(key) == member.operator_account) return key;
    }
    return std::nullopt;
}

std::string CardPosts::to_text() const {
    return to_hex0x(card) + to_hex(offer);
}

std::optional<CardPosts> CardPosts::from_text(std::string_view text) {
    const auto bytes = from_hex(text);
    if (!bytes || bytes->size() < sealing::card_post_bytes) return std::nullopt;
    CardPosts posts{.offer = to_bytes(ByteView(*bytes).subspan(sealing::card_post_bytes)),
                    .card = to_bytes(ByteView(*bytes).first(sealing::card_post_bytes))};
    if (!sealing::read_card(posts.card)) return std::nullopt;
    if (!posts.offer.empty() && !sealing::read_offer(posts.offer)) return std::nullopt;
    return posts;
}

Status publish_card(RpcClient& shared, const CardPosts& posts, Action& action,
                    const Signer& signer) {
    if (signer.key) shared.read_as(*signer.key);
    const auto card = TRY(sealing::read_card(posts.card));
    const auto members = TRY(fetch_members(shared));
    const chain::Member* member = members.find(card.member);
    if (member == nullptr)
        return fail(errc::not_a_member, fmt::format("the ledger has no member {}", card.member));
    if (signer.account != member->operator_account)
        return fail(errc::private_no_operator,
                    fmt::format("the key is that of {}, but {} operates member {}",
                                crypto::with_checksum(signer.account),
                                crypto::with_checksum(member->operator_account), member->id));
    const Hash32 ledger = TRY(fetch_first_block(shared));
    TRY(sealing::verify_card(posts.card, ledger, member->voting_key));
    std::vector<Step> creations;
    // First the offer: a founder that found only the card would use the common key.
    if (!posts.offer.empty()) {
        TRY(sealing::verify_offer(posts.offer, ledger, card.sealing_key));
        creations.push_back(creation_step(card_creation(posts.offer)));
    }
    creations.push_back(creation_step(card_creation(posts.card)));
    TRY(send_creations(shared, action, signer, std::move(creations)));
    return {};
}

Result<ReceiptResponse> create_contract(RpcClient& shared, const crypto::AccountKey& key,
                                        const Bytes& creation) {
    Action action;
    return TRY(send_creations(shared, action, key, {creation_step(creation)})).receipt;
}

Result<Address> create_inbox(RpcClient& shared, const crypto::AccountKey& key) {
    const auto receipt = TRY(create_contract(shared, key, inbox_creation()));
    if (!receipt.created_contract)
        return fail(errc::rpc_malformed, "the receipt names no contract");
    return *receipt.created_contract;
}

}  // namespace holdfast::app

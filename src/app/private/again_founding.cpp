// Each step can be repeated: what is on the shared ledger already is left as it is.
#include "app/private/again_founding.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/client/contract_client.h"
#include "app/client/json_at.h"
#include "app/folder/node_keys.h"
#include "app/private/again.h"
#include "app/private/inbox.h"
#include "chain/contract_address.h"
#include "sealing/key_layout.h"
#include "sealing/key_post.h"
#include "sealing/key_verdict.h"

namespace holdfast::app {
namespace {

/// Each one costs a transaction.
constexpr uint64_t skipped_nonces_max = 1024;
constexpr uint64_t founding_wait_ms = 30'000;

std::vector<sealing::SealingKey> sealing_keys_in(const NodeKeys& keys) {
    std::vector<sealing::SealingKey> all{sealing::SealingKey(keys.transport)};
    for (const crypto::NodeSeed& seed : keys.other_transport) all.emplace_back(seed);
    return all;
}

/// Uses the nonces before that of the inbox for payments of nothing.
Status create_inbox_at(RpcClient& shared, const crypto::AccountKey& payer, const Address& inbox) {
    const Address account = account_of(payer);
    const uint64_t next =
        TRY(ask_number(shared, "eth_getTransactionCount", {to_hex0x(account.view()), "pending"}));
    uint64_t wanted = next;
    for (; chain::contract_address(account, wanted) != inbox; ++wanted)
        if (wanted - next == skipped_nonces_max)
            return fail(errc::private_no_inbox,
                        fmt::format("{} is gone, and the account {} cannot create a contract there",
                                    to_hex0x(inbox.view()), to_hex0x(account.view())));
    for (uint64_t nonce = next; nonce <= wanted; ++nonce) {
        constexpr uint64_t payment_gas = 21'000, inbox_gas = 150'000;
        const bool creates = nonce == wanted;
        auto transaction =
            TRY(prepare(shared, account, account, {}, creates ? inbox_creation() : Bytes{},
                        creates ? inbox_gas : payment_gas));
        transaction.nonce = nonce;
        if (creates) transaction.to.reset();
        const auto ready = TRY(sign(std::move(transaction), payer));
        if (text_at(TRY(send_and_wait(shared, ready, founding_wait_ms)), "/status") != "0x1")
            return fail(errc::reverted, "the shared ledger did not create the inbox");
    }
    return {};
}

}  // namespace

Result<bool> has_first_key_post(const Config& config, const chain::Genesis& genesis,
                                SharedNode& shared, const group::HostBlock& newest) {
    const sealing::OwnKeys own{.member = NodeId(config.id),
                               .sealing = sealing_keys_in(TRY(read_keys(config, genesis))),
                               .known = {}};
    const bool is_founder = genesis.members.find(NodeId(config.id)) != nullptr;
    const Hash32 name = chain::genesis_hash(genesis);
    const auto posts = TRY(shared.key_posts({}, newest.number));
    return std::ranges::any_of(posts, [&](const group::Post& post) {
        const auto layout = sealing::read_key_post(post.data);
        if (!layout || layout->facts.previous != name) return false;
        // A later member has no box in it, so it cannot judge it.
        return !is_founder || std::holds_alternative<sealing::FirstKey>(
                                  sealing::judge_first_key_post(post.data, 0, own));
    });
}

Status found_again(const Config& config, const chain::Genesis& genesis,
                   const std::string& shared_node, const std::function<Status()>& publish_card) {
    const chain::Member* self = genesis.members.find(NodeId(config.id));
    const NodeKeys keys = TRY(read_keys(config, genesis)).named_by(self);
    if (self == nullptr || !keys.fit(*self))
        return fail(errc::private_no_inbox,
                    "its first post is gone, and this node has no keys of a founder");
    Hash32 random;
    crypto::random_bytes(random.bytes);
    auto draft = TRY(
        sealing::draft_first_key_post(genesis, {.signer = self->id,
                                                .sealing_key = sealing::SealingKey(keys.transport),
                                                .random = random}));
    const auto signature = TRY(keys.voting.sign(draft.message));

    const auto payer = TRY(read_account_key(config.key_source(config.shared.key)));
    RpcClient shared(shared_node);
    shared.read_as(payer);
    const Address& inbox = genesis.hosted.inbox;
    if (TRY(shared.call("eth_getCode", {to_hex0x(inbox.view()), "latest"})) == "0x")
        TRY(create_inbox_at(shared, payer, inbox));
    // `private join` compares genesis with the cards before its post.
    TRY(publish_card());
    TRY(execute(shared, payer,
                {.to = inbox,
                 .value = {},
                 .data = sealing::finish_key_post(std::move(draft), signature),
                 .wait_ms = founding_wait_ms}));
    return {};
}

}  // namespace holdfast::app

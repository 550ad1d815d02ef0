// A move as bytes:
//     u8 version, u8 kind of a key post, hash of the genesis (32), u64 signer, signature (64)
// Claims are checked without a group key, so members that joined later decide as founders do.
#include "app/private/inbox_claims.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/client/recoveries.h"
#include "app/private/inbox.h"
#include "base/codec.h"
#include "crypto/typed_address.h"
#include "private/sealing/key_layout.h"

namespace holdfast::app {
namespace {

std::optional<InboxClaim> claim_in(const FoundPost& found, const chain::Genesis& genesis,
                                   const Hash32& ledger) {
    if (!found.to) return std::nullopt;
    InboxClaim claim{.inbox = *found.to, .signer = {}, .block = found.post.block.number};
    Hash32 named;
    crypto::NodeSignature signature;
    Bytes message;
    if (const auto key_post = sealing::read_key_post(found.post.data)) {
        // Its signature does not cover the inbox, so any account can copy it into another one.
        if (claim.inbox != genesis.hosted.inbox) return std::nullopt;
        named = key_post->facts.previous;
        claim.signer = key_post->facts.signer;
        signature = key_post->signature;
        message = sealing::key_message(ledger, key_post->without_signature);
    } else {
        ByteReader in(found.post.data);
        in.u16();
        in(named, claim.signer, signature);
        if (!in.finish()) return std::nullopt;
        claim.is_move = true;
        message = move_message(ledger, claim.inbox);
    }
    const chain::Member* founder = genesis.members.find(claim.signer);
    if (named != ledger || founder == nullptr ||
        !crypto::verify(founder->voting_key, message, signature))
        return std::nullopt;
    return claim;
}

/// The highest number if the shared ledger had no recovery.
Result<uint64_t> last_block_before_recovery(const CallNode& call_node) {
    const auto recoveries = TRY(fetch_recoveries(call_node));
    return recoveries.empty() ? UINT64_MAX : recoveries.front().height.value;
}

}  // namespace

Address inbox_of(const Config& config, const chain::Genesis& genesis) {
    return fixed_from_hex<Address>(config.shared.inbox).value_or(genesis.hosted.inbox);
}

Bytes move_message(const Hash32& ledger, const Address& inbox) {
    return crypto::signing_bytes("private inbox", ledger, 0, inbox.view());
}

Bytes move_post(const Hash32& ledger, NodeId signer, const crypto::NodeSignature& signature) {
    ByteWriter out;
    out.u8(sealing::post_version);
    out.u8(static_cast<uint8_t>(sealing::PostKind::key));
    out(ledger, signer, signature);
    return out.take();
}

Result<std::vector<InboxClaim>> find_claims(const CallNode& call_node,
                                            std::span<const FoundPost> key_posts,
                                            const chain::Genesis& genesis) {
    auto claims = claims_in(key_posts, genesis, 0);
    if (std::ranges::none_of(claims, &InboxClaim::is_move)) return claims;
    return claims_in(key_posts, genesis, TRY(last_block_before_recovery(call_node)));
}

std::vector<InboxClaim> claims_in(std::span<const FoundPost> key_posts,
                                  const chain::Genesis& genesis, uint64_t unbroken) {
    const Hash32 ledger = chain::genesis_hash(genesis);
    std::vector<InboxClaim> claims;
    for (const FoundPost& found : key_posts) {
        const auto claim = claim_in(found, genesis, ledger);
        if (claim && (!claim->is_move || claim->block > unbroken)) claims.push_back(*claim);
    }
    return claims;
}

std::optional<uint64_t> first_block_of(std::span<const FoundPost> key_posts, const Address& inbox) {
    for (const FoundPost& found : key_posts)
        if (found.to == inbox) return found.post.block.number;
    return std::nullopt;
}

bool has_moved_to(std::span<const InboxClaim> claims, NodeId founder, const Address& inbox) {
    return std::ranges::any_of(claims, [&](const InboxClaim& one) {
        return one.is_move && one.signer == founder && one.inbox == inbox;
    });
}

Result<std::optional<Address>> choose_inbox(const CallNode& call_node,
                                            std::span<const InboxClaim> claims,
                                            const chain::Genesis& genesis,
                                            const std::optional<Address>& wanted) {
    for (const InboxClaim& claim : claims) {
        if (claim.inbox == wanted) return wanted;
        const std::string inbox = crypto::with_checksum(claim.inbox);
        // After a recovery, the creator can have put any contract at the address in genesis.
        const bool is_original =
            claim.inbox == genesis.hosted.inbox &&
            (!wanted || claim.block <= TRY(last_block_before_recovery(call_node)));
        if (is_original || TRY(fetch_code_at(call_node, claim.inbox)) == inbox_code()) {
            if (!wanted) return claim.inbox;
            return fail(errc::private_no_inbox,
                        fmt::format("the ledger is in the inbox {}: leave out --inbox", inbox));
        }
        if (!wanted || TRY(fetch_code_at(call_node, *wanted)) != inbox_code())
            return fail(errc::private_no_inbox,
                        fmt::format("member {0} has moved the ledger to {1}, a contract that may "
                                    "refuse posts. If the members agree on it, add --inbox {1}",
                                    claim.signer, inbox));
    }
    return std::nullopt;
}

Result<bool> stays_in(const CallNode& call_node, std::span<const InboxClaim> claims,
                      const chain::Genesis& genesis, const Address& present) {
    if (claims.empty()) return false;
    if (present == genesis.hosted.inbox) return claims.front().inbox == present;
    const auto chosen = choose_inbox(call_node, claims, genesis, present);
    if (!chosen && chosen.error().code == errc::private_no_inbox) return false;
    return TRY(chosen) == present;
}

Result<Bytes> fetch_code_at(const CallNode& call_node, const Address& address) {
    return fetch_from<Bytes>(call_node, "eth_getCode", {to_hex0x(address.view()), "latest"});
}

}  // namespace holdfast::app

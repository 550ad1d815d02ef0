// Encodes calls of the links contract.
#include "ledger/contracts/links/links_calls.h"

#include "ledger/contracts/governance/approvals.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_homes.h"

namespace holdfast::ledger {
namespace {

using chain::Bundle;

Bytes about(std::string_view signature, const Bundle& bundle) {
    return abi::call_to(signature).word(abi::word_bytes).bytes(chain::encode(bundle)).take();
}

Bytes about_link(std::string_view signature, const Hash32& ledger, ByteView steps) {
    return abi::call_to(signature).hash(ledger).word(2 * abi::word_bytes).bytes(steps).take();
}

Bytes with_proof(abi::Encoder out, uint64_t heads, const Bundle& bundle,
                 const chain::StorageProof& proof) {
    const Bytes first = chain::encode(bundle);
    return out.word(heads * abi::word_bytes)
        .word(heads * abi::word_bytes + abi::size_of_bytes(first.size()))
        .bytes(first)
        .bytes(chain::encode(proof))
        .take();
}

}  // namespace

Bytes encode_admit(ByteView genesis, const U256& allowance) {
    return abi::call_to(admit_signature)
        .word(2 * abi::word_bytes)
        .word(allowance)
        .bytes(genesis)
        .take();
}
Bytes encode_follow(const Hash32& ledger, const chain::MemberStep& step) {
    return about_link(follow_signature, ledger, chain::encode(step));
}
Bytes encode_follow_all(const Hash32& ledger, std::span<const chain::MemberStep> steps) {
    ByteWriter all;
    all.count(steps.size());
    for (const chain::MemberStep& step : steps) all.bytes(chain::encode(step));
    return about_link(follow_all_signature, ledger, all.take());
}
Bytes encode_agree(const Hash32& bundle) {
    return abi::call_to(agree_signature).hash(bundle).take();
}
Bytes encode_retract(const Hash32& bundle) {
    return abi::call_to(retract_signature).hash(bundle).take();
}
Bytes encode_claim(const Hash32& bundle) {
    return abi::call_to(claim_signature).hash(bundle).take();
}
Bytes encode_refuse(const Bundle& bundle) {
    return about(refuse_signature, bundle);
}
Bytes encode_begin(const Bundle& bundle) {
    return about(begin_signature, bundle);
}
Bytes encode_prepare(const Bundle& bundle, const chain::StorageProof& proof) {
    return with_proof(abi::call_to(prepare_signature), 2, bundle, proof);
}
Bytes encode_vote(const Hash32& ledger, const Bundle& bundle, const chain::StorageProof& proof) {
    return with_proof(abi::call_to(vote_signature).hash(ledger), 3, bundle, proof);
}
Bytes encode_cancel(const Bundle& bundle) {
    return about(cancel_signature, bundle);
}
Bytes encode_finish(const Bundle& bundle, const chain::StorageProof& proof) {
    return with_proof(abi::call_to(finish_signature), 2, bundle, proof);
}
Bytes encode_acknowledge(const Hash32& ledger, const Bundle& bundle,
                         const chain::StorageProof& proof) {
    return with_proof(abi::call_to(acknowledge_signature).hash(ledger), 3, bundle, proof);
}
Bytes encode_forget(const Bundle& bundle) {
    return about(forget_signature, bundle);
}
Bytes encode_send(const Hash32& asset, const Address& to, const U256& amount) {
    return abi::call_to(send_signature).hash(asset).address(to).word(amount).take();
}

Bytes encode_balance_of(const Hash32& asset, const Address& owner) {
    return abi::call_to(balance_of_signature).hash(asset).address(owner).take();
}
Bytes encode_supply_of(const Hash32& asset) {
    return abi::call_to(supply_of_signature).hash(asset).take();
}
Bytes encode_money_with(const Hash32& ledger, const Hash32& asset) {
    return abi::call_to(money_with_signature).hash(ledger).hash(asset).take();
}
Bytes encode_spread(const PartitionMap& spread,
                    const std::vector<crypto::RecoverableSignature>& approvals) {
    const Bytes decision = encode(spread);
    constexpr uint64_t heads = 2 * abi::word_bytes;
    return abi::call_to(spread_signature)
        .word(heads)
        .word(heads + abi::size_of_bytes(decision.size()))
        .bytes(decision)
        .bytes(join_approvals(approvals))
        .take();
}

}  // namespace holdfast::ledger

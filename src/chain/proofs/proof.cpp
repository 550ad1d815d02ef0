// Checks a self-contained proof, step by step.
#include "chain/proofs/proof.h"

#include <algorithm>

#include "base/overload.h"
#include "chain/errors.h"
#include "chain/genesis/terms.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

/// The same error, with the place in front of its detail.
std::unexpected<Error> fail_at(std::string_view place, const Error& error) {
    return fail(error.code, error.detail.empty() ? std::string(place)
                                                 : fmt::format("{}: {}", place, error.detail));
}

/// The value that a path leads to. A path that proves absence is an error.
Result<Bytes> present(const Hash32& root, ByteView key, const TriePath& path,
                      std::string_view what) {
    auto value = verify_proof(root, key, path);
    if (!value) return fail_at(what, value.error());
    if (!*value) return fail(errc::proof_invalid, fmt::format("{}: there is none", what));
    return std::move(**value);
}

Result<std::optional<Account>> check_account(const Header& header, const Address& address,
                                             const TriePath& path) {
    const auto value =
        verify_proof(header.state_root, crypto::keccak256(address.view()).view(), path);
    if (!value) return fail_at("the account", value.error());
    if (!*value) return std::nullopt;
    auto account = decode_account(**value);
    if (!account) return fail_at("the account", account.error());
    return *account;
}

Result<ProvenReceipt> check_receipt(const Header& header, const ReceiptClaim& claim,
                                    const TxRules& rules) {
    const Bytes key = ordered_key(claim.index);
    const auto raw =
        TRY(present(header.transactions_root, key, claim.transaction_proof, "the transaction"));
    if (crypto::keccak256(raw) != claim.transaction)
        return fail(errc::proof_invalid, "the transaction: another one stands there");
    auto transaction = recover_transaction(raw, rules);
    if (!transaction) return fail_at("the transaction", transaction.error());
    const auto encoded =
        TRY(present(header.receipts_root, key, claim.receipt_proof, "the receipt"));
    auto receipt = decode_receipt(encoded);
    if (!receipt) return fail_at("the receipt", receipt.error());
    return ProvenReceipt{.transaction = std::move(*transaction),
                         .index = claim.index,
                         .receipt = std::move(*receipt)};
}

Result<ProvenValue> check_claim(const Header& header, const Claim& claim, const TxRules& rules) {
    const auto any = [](auto proven) -> Result<ProvenValue> {
        if (!proven) return std::unexpected(std::move(proven).error());
        return std::move(*proven);
    };
    return std::visit(
        Overload{[&](const AccountClaim& one) -> Result<ProvenValue> {
                     auto account = TRY(check_account(header, one.address, one.account_proof));
                     return ProvenAccount{.address = one.address, .account = account};
                 },
                 [&](const SlotClaim& one) { return any(check_slot(header, one)); },
                 [&](const ReceiptClaim& one) { return any(check_receipt(header, one, rules)); }},
        claim);
}

/// Follows the whole history of the members.
Status follow_all(MemberHistory& history, const std::vector<MemberChange>& changes) {
    for (size_t i = 0; i < changes.size(); ++i)
        if (auto good = history.follow(changes[i]); !good)
            return fail_at(fmt::format("change {} of the members, block {}", i + 1,
                                       changes[i].block.header.number),
                           good.error());
    return {};
}

/// Checks the signatures of the members that the history leads to.
Status check_signers(const Proof& proof, const Hash32& genesis, Proven& proven) {
    MemberHistory history(proof.genesis.members, Height(0), genesis, proof.genesis.quorum_rule(),
                          proof.recoveries);
    TRY(follow_all(history, proof.history));
    // Later recoveries say nothing about the block, so its proof may not contain them. With one
    // that starts after the block, the history would accept it whatever its signatures are.
    if (std::ranges::any_of(proof.recoveries, [&](const Recovery& one) {
            return one.height >= proof.block.header.number;
        }))
        return fail(errc::proof_order, "a continuation after the block in question");
    if (auto good = history.check(proof.block); !good)
        return fail_at(fmt::format("block {}", proof.block.header.number), good.error());
    proven.recoveries = proof.recoveries;
    proven.members = history.members_at(proof.block.header.number);
    for (const auto& [signer, signature] : proof.block.signatures)
        proven.signed_weight += proven.members.find(signer)->weight;
    return {};
}

/// Signatures do not count here, so there may be none.
Status check_work(const Proof& proof, const CheckWorkProof& check_work_proof, Proven& proven) {
    if (!proof.work || !proof.history.empty() || !proof.recoveries.empty() ||
        !proof.block.signatures.empty())
        return fail(errc::proof_invalid, "work decides in this ledger, and nothing else");
    if (!check_work_proof)
        return fail(errc::proof_invalid, "this verifier cannot check proof of work");
    proven.work = TRY(check_work_proof(proof.genesis, proof.block.header, *proof.work));
    return {};
}

}  // namespace

Result<ProvenSlot> check_slot(const Header& header, const SlotClaim& claim) {
    const auto account = TRY(check_account(header, claim.address, claim.account_proof));
    const Hash32 root = account ? account->storage_root : empty_trie_root();
    // A proof may not contain what proves nothing.
    if (root == empty_trie_root() && !claim.slot_proof.empty())
        return fail(errc::proof_invalid, "the slot: the account has no storage");
    const auto value =
        verify_proof(root, crypto::keccak256(claim.slot.view()).view(), claim.slot_proof);
    if (!value) return fail_at("the slot", value.error());
    ProvenSlot proven{.address = claim.address, .slot = claim.slot, .value = {}};
    if (!*value) return proven;
    rlp::Decoder in(**value);
    proven.value = in.number256();
    if (auto end = in.finish(); !end) return fail_at("the slot", end.error());
    return proven;
}

Result<Proven> check_proof(const Proof& proof, const Hash32& genesis,
                           const CheckWorkProof& check_work_proof) {
    const Hash32 found = genesis_hash(proof.genesis);
    if (found != genesis)
        return fail(errc::proof_other_genesis,
                    fmt::format("the proof is of the ledger {}", to_hex0x(found.view())));
    const Header& header = proof.block.header;
    const std::string place = fmt::format("block {}", header.number);
    const auto extra = extra_of(header);
    if (!extra) return fail_at(place, extra.error());

    Proven proven{.engine = proof.genesis.engine,
                  .rule = proof.genesis.quorum_rule(),
                  .height = header.number,
                  .block_hash = header_hash(header),
                  .time_ms = extra->time_ms,
                  .members = {},
                  .changes = proof.history.size(),
                  .recoveries = {},
                  .signers = proof.block.signatures.size(),
                  .signed_weight = 0,
                  .work = {},
                  .value = {}};
    TRY(proof.genesis.is_pow() ? check_work(proof, check_work_proof, proven)
                               : check_signers(proof, found, proven));

    proven.value = TRY(check_claim(header, proof.claim, loosest_rules(proof.genesis)));
    return proven;
}

}  // namespace holdfast::chain

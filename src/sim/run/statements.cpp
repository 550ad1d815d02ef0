// A forged statement is a block with a state that has one account with one slot.
#include "sim/run/statements.h"

#include "base/check.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"
#include "ledger/contracts/links/links.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

/// A trie with one item, and the proof of it.
chain::TrieUpdate trie_of(ByteView key, Bytes value) {
    const chain::NodeSource nothing = [](ByteView) { return nullptr; };
    return chain::update_trie(nothing,
                              {{.key = crypto::keccak256(key), .value = std::move(value)}});
}

}  // namespace

ledger::BundlePart part_in(const chain::StorageProof& statement, const Hash32& bundle) {
    const auto slot =
        chain::check_slot(statement.block.header, {.address = ledger::links_address(),
                                                   .slot = ledger::status_slot(bundle),
                                                   .account_proof = statement.account_proof,
                                                   .slot_proof = statement.slot_proof});
    CHECK(slot, "sim: what a node proves can be checked");
    return {.record = ledger::decode_status(slot->value), .time = statement.block.header.timestamp};
}

std::optional<chain::StorageProof> forged_statement(Cluster& ledger, const Hash32& bundle,
                                                    chain::BundleStatus status) {
    const auto reader = ledger.any_reader();
    const auto head = reader ? reader->header(reader->head()) : std::nullopt;
    const auto members = reader ? reader->members(reader->head()) : std::nullopt;
    if (!head || !members || head->number == Height{}) return std::nullopt;
    chain::rlp::Encoder record;
    record.number(ledger::encode_status({.status = status, .since = Height(1)}));
    const auto storage = trie_of(ledger::status_slot(bundle).view(), record.take());
    chain::Account contract = chain::new_account();
    contract.storage_root = storage.root;
    const auto state = trie_of(ledger::links_address().view(), chain::encode_account(contract));
    chain::StorageProof made{.members = *members,
                             .block = {.header = *head, .signatures = {}},
                             .account_proof = {*state.nodes.front().now},
                             .slot_proof = {*storage.nodes.front().now}};
    made.block.header.state_root = state.root;
    const Hash32 hash = chain::header_hash(made.block.header), instance = ledger.instance();
    for (const chain::Member& member : members->members)
        made.block.signatures.emplace_back(
            member.id, chain::attest(crypto::NodeKey(voting_seed(member.id)), member.id, instance,
                                     members->epoch, head->number, hash)
                           .signature);
    return made;
}

}  // namespace holdfast::sim

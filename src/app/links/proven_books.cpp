// No number of an answer is used: only its trie nodes, and the bytes of bundles.
#include "app/links/proven_books.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "app/client/fetch_proof.h"
#include "app/links/linked_node.h"
#include "chain/errors.h"
#include "chain/genesis/genesis_encoding.h"
#include "consensus/pow/work_proof.h"
#include "ledger/bundle_logs.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::app {
namespace {

constexpr size_t proofs_at_once = 256;
constexpr size_t slots_kept_max = 500'000;

/// The part of eth_getProof that is about slots.
struct SlotProofs {
    struct Slot {
        U256 value;
        std::vector<Bytes> nodes;
        void read(Fields& json) { json("value", value)("proof", nodes); }
    };
    std::vector<Slot> all;
    void read(Fields& json) { json("storageProof", all); }
};

}  // namespace

Result<std::unique_ptr<ProvenBooks>> ProvenBooks::open(std::string name, RpcClient& client,
                                                       const Hash32& genesis, Height height) {
    std::unique_ptr<ProvenBooks> books(new ProvenBooks(std::move(name), client, genesis));
    const ProofQuery query{.address = ledger::links_address(), .height = height};
    books->proof_ = TRY(fetch_proof({&client}, query, 0));
    books->block_ = TRY(chain::check_proof(books->proof_, genesis, pow::check_work_proof));
    books->extra_ = TRY(chain::extra_of(books->proof_.block.header));
    if (const auto& account = std::get<chain::ProvenAccount>(books->block_.value).account)
        books->balance_ = account->balance;
    return books;
}

Result<bool> ProvenBooks::has_history_known_to(Books& other) const {
    const auto known = TRY(other.slots(
        std::array{ledger::link_members_slot(ledger_), ledger::link_instance_slot(ledger_)}));
    if (block_.work || known[0].is_zero()) return true;
    std::set<Hash32> members{proof_.genesis.members.hash(), extra_.next_members_hash};
    std::set<Hash32> instances{ledger_};
    for (const chain::MemberChange& change : proof_.history) members.insert(change.members.hash());
    for (const chain::Recovery& recovery : block_.recoveries) {
        members.insert(recovery.members.hash());
        instances.insert(recovery.name());
    }
    return members.contains(Hash32{known[0].to_big_endian()}) &&
           instances.contains(Hash32{known[1].to_big_endian()});
}

Result<Bytes> ProvenBooks::encoded_genesis() {
    return chain::encode_genesis(proof_.genesis);
}

Status ProvenBooks::prove_slots(std::span<const Hash32> keys) {
    boost::json::array requested;
    for (const Hash32& key : keys) requested.emplace_back(to_hex0x(key.view()));
    const boost::json::array params{to_hex0x(ledger::links_address().view()), requested,
                                    U256(block_.height.value).to_hex_quantity()};
    auto proofs = TRY(client_.fetch<SlotProofs>("eth_getProof", params)).all;
    if (proofs.size() != keys.size())
        return fail(chain::errc::proof_invalid, "the server has left out a slot");
    chain::SlotClaim claim{
        .address = ledger::links_address(),
        .slot = {},
        .account_proof = std::get<chain::AccountClaim>(proof_.claim).account_proof,
        .slot_proof = {}};
    for (size_t i = 0; i < keys.size(); ++i) {
        claim.slot = keys[i];
        claim.slot_proof = std::move(proofs[i].nodes);
        const auto proven = TRY(chain::check_slot(proof_.block.header, claim));
        if (proofs[i].value != proven.value)
            return fail(chain::errc::proof_invalid, "the server has changed the value of a slot");
        slots_.emplace(keys[i], proven.value);
    }
    return {};
}

Result<std::vector<U256>> ProvenBooks::slots(std::span<const Hash32> keys) {
    if (slots_.size() > slots_kept_max) slots_.clear();
    std::vector<Hash32> lacking;
    std::ranges::copy_if(keys, std::back_inserter(lacking),
                         [this](const Hash32& key) { return !slots_.contains(key); });
    for (size_t i = 0; i < lacking.size(); i += proofs_at_once) {
        const size_t count = std::min(proofs_at_once, lacking.size() - i);
        if (const Status proven = prove_slots(std::span(lacking).subspan(i, count)); !proven)
            return fail(proven.error().code, fmt::format("{}: {}", name_, proven.error().detail),
                        proven.error().repair);
    }
    std::vector<U256> values;
    for (const Hash32& key : keys) values.push_back(slots_.at(key));
    return values;
}

Result<std::vector<ledger::BundlePart>> ProvenBooks::parts(const std::vector<Hash32>& bundles) {
    std::vector<Hash32> keys;
    std::ranges::transform(bundles, std::back_inserter(keys), ledger::status_slot);
    const auto values = TRY(slots(keys));
    std::vector<ledger::BundlePart> found;
    for (const U256& value : values)
        found.push_back(
            {.record = ledger::decode_status(value), .time = proof_.block.header.timestamp});
    return found;
}

Result<std::optional<chain::Bundle>> ProvenBooks::logged_bundle(const Hash32& bundle) {
    const auto record = ledger::decode_status(TRY(slot(ledger::status_slot(bundle))));
    const auto logs =
        fetch_link_logs(client_, {ledger::abi::topic(ledger::bundle_begun_event), bundle},
                        record.since, record.since);
    if (!logs || logs->empty()) return std::nullopt;
    auto found = ledger::bundle_in(logs->front().log.data);
    if (!found || found->name() != bundle) return std::nullopt;
    return found;
}

// The server lists those of its newest block. One that it has cleared since is only in a log.
Result<std::map<Hash32, chain::Bundle>> ProvenBooks::fetch_open_bundles() {
    const U256 count = TRY(slot(ledger::open_count_slot()));
    std::vector<Hash32> keys;
    while (U256(keys.size()) < count) keys.push_back(ledger::open_slot(keys.size()));
    const auto names = TRY(slots(keys));
    std::set<Hash32> lacking;
    for (const U256& one : names) lacking.insert(Hash32{one.to_big_endian()});
    std::map<Hash32, chain::Bundle> found;
    for (size_t place = 0; place < names.size();) {
        const auto page = client_.fetch<std::vector<LinkedNode::ListedBundle>>(
            "holdfast_openBundles", {U256(place).to_hex_quantity()});
        if (!page || page->empty()) break;
        for (const LinkedNode::ListedBundle& one : *page) {
            ++place;
            const auto bundle = chain::decode_bundle(one.encoded.value_or(Bytes{}));
            if (bundle && lacking.erase(bundle->name()) != 0)
                found.emplace(bundle->name(), *bundle);
        }
    }
    for (const Hash32& one : lacking) {
        auto bundle = TRY(logged_bundle(one));
        if (!bundle) break;
        found.emplace(one, std::move(*bundle));
    }
    return found;
}

Result<std::map<Hash32, chain::Bundle>> ProvenBooks::open_bundles(
    const std::function<bool(const Hash32&)>& is_known) {
    if (!open_) open_ = TRY(fetch_open_bundles());
    auto found = *open_;
    std::erase_if(found, [&](const auto& one) { return is_known(one.first); });
    return found;
}

}  // namespace holdfast::app

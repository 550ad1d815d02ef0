// The answers of nodes are the parts of a proof's file.
#include "app/client/fetch_proof.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "app/client/block_by_time.h"
#include "app/client/recoveries.h"
#include "chain/errors.h"
#include "ledger/queries/prove.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;
constexpr auto certificate_poll_interval = std::chrono::milliseconds(50);

/// A block in a proof, or a change of the members. chain::parse_proof reads its other fields.
struct ProofPart {
    Bytes header;
    json::object whole;
    void read(Fields& json) {
        json("header", header);
        whole = json.whole();
    }
};

struct ProofEvidence {
    ProofPart block;
    json::value claim;
    std::optional<json::value> work;
    void read(Fields& json) { json("block", block)("claim", claim)("work", work); }
};

CallResult<ProofEvidence> fetch_evidence(RpcClient& client, const ProofQuery& query) {
    const json::value block =
        query.height ? json::value(U256(query.height->value).to_hex_quantity()) : json::value();
    switch (query.kind) {
        case ProofQuery::Kind::account:
            return client.fetch<ProofEvidence>("holdfast_accountProof",
                                               {to_hex0x(query.address.view()), block});
        case ProofQuery::Kind::slot:
            return client.fetch<ProofEvidence>(
                "holdfast_slotProof",
                {to_hex0x(query.address.view()), to_hex0x(query.slot.view()), block});
        case ProofQuery::Kind::receipt:
            return client.fetch<ProofEvidence>("holdfast_receiptProof",
                                               {to_hex0x(query.transaction.view())});
    }
    return fail(errc::rpc_malformed);
}

/// Waits for the certificate: blocks are executed before they are certified.
CallResult<ProofEvidence> wait_evidence(RpcClient& client, const ProofQuery& query,
                                        uint64_t wait_ms) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(wait_ms);
    while (true) {
        auto response = fetch_evidence(client, query);
        if (response || !response.error().is(ledger::errc::not_certified) ||
            std::chrono::steady_clock::now() >= deadline)
            return response;
        std::this_thread::sleep_for(certificate_poll_interval);
    }
}

/// All changes of the members up to `upto`, the oldest first. Pages of different nodes fit
/// together.
Result<std::vector<json::value>> fetch_history(const std::vector<RpcClient*>& clients,
                                               Height upto) {
    std::vector<json::value> newest_first;
    size_t client_index = 0, history_bytes = 0;
    while (true) {
        const auto page = clients[client_index]->fetch<std::vector<ProofPart>>(
            "holdfast_memberHistory", {U256(upto.value).to_hex_quantity()});
        if (!page) {
            if (++client_index < clients.size()) continue;
            return std::unexpected(page.error());
        }
        if (page->empty()) break;
        for (const ProofPart& change : *page) {
            history_bytes += json::serialize(change.whole).size();
            newest_first.emplace_back(change.whole);
        }
        if (history_bytes > chain::proof_bytes_max)
            return fail(chain::errc::proof_too_large, "the history of the members");
        const auto decoded = chain::decode_header(page->back().header);
        if (!decoded || decoded->number > upto || decoded->number == Height(0))
            return fail(errc::rpc_malformed, "a change of the members has a wrong header");
        upto = decoded->number.previous();
    }
    std::ranges::reverse(newest_first);
    return newest_first;
}

/// A node may return a proof of something else.
bool is_about(const chain::Proof& proof, const ProofQuery& query) {
    if (query.height && proof.block.header.number != *query.height) return false;
    if (query.before_s && proof.block.header.timestamp >= *query.before_s) return false;
    switch (query.kind) {
        case ProofQuery::Kind::account: {
            const auto* claim = std::get_if<chain::AccountClaim>(&proof.claim);
            return claim != nullptr && claim->address == query.address;
        }
        case ProofQuery::Kind::slot: {
            const auto* claim = std::get_if<chain::SlotClaim>(&proof.claim);
            return claim != nullptr && claim->address == query.address && claim->slot == query.slot;
        }
        case ProofQuery::Kind::receipt: {
            const auto* claim = std::get_if<chain::ReceiptClaim>(&proof.claim);
            return claim != nullptr && claim->transaction == query.transaction;
        }
    }
    return false;
}

}  // namespace

Result<chain::Proof> fetch_proof(const std::vector<RpcClient*>& clients, ProofQuery query,
                                 uint64_t wait_ms) {
    const auto genesis = TRY(clients[0]->fetch<GenesisResponse>("holdfast_genesis"));
    if (query.before_s) query.height = TRY(last_block_before(*query.before_s, *clients[0]));
    const auto evidence = TRY(wait_evidence(*clients[0], query, wait_ms));
    json::object file{{"format", "holdfast/proof/v1"},
                      {"genesis", genesis.file},
                      {"history", json::array()},
                      {"block", evidence.block.whole},
                      {"claim", evidence.claim}};
    if (evidence.work) file["work"] = *evidence.work;
    auto proof = chain::parse_proof(json::serialize(file), chain::JsonStrictness::any);
    const Height height = proof ? proof->block.header.number : Height(0);
    if (proof && !is_about(*proof, query))
        return fail(errc::rpc_malformed, "the node returned a proof of something else");
    if (!proof || height <= proof->genesis.first() || !proof->genesis.traits().members_sign)
        return proof;
    const auto history = TRY(fetch_history(clients, height.previous()));
    file["history"] = json::array(history.begin(), history.end());
    if (const auto before = chain::before(TRY(recoveries_in(genesis.recoveries)), height);
        !before.empty())
        file["continuations"] = to_hex0x(chain::encode_recoveries(before));
    return chain::parse_proof(json::serialize(file), chain::JsonStrictness::any);
}

Result<Height> newest_provable_block(RpcClient& client) {
    const auto evidence = TRY(fetch_evidence(client, {}));
    return TRY(chain::decode_header(evidence.block.header)).number;
}

}  // namespace holdfast::app

// Methods about the node itself: its chain, peers and certificates, and those for its operator
// only.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "crypto/hash.h"
#include "ledger/contracts/members/member_names.h"
#include "ledger/contracts/members/operators.h"
#include "ledger/queries/member_faults.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/validators_slots.h"

namespace holdfast::api {

void write_members(JsonOut& out, const chain::MemberSet& set, const ledger::LedgerView& reader) {
    out.object().key("epoch").number(set.epoch);
    out.key("hash").data(set.hash());
    out.key("totalWeight").number(set.total_weight());
    out.key("members").array();
    for (const chain::Member& member : set.members) {
        out.object().key("id").number(member.id.value);
        out.key("votingKey").data(member.voting_key);
        out.key("transportKey").data(member.transport_key);
        out.key("operatorAccount").data(member.operator_account);
        out.key("endpoint").text(member.endpoint);
        out.key("weight").number(member.weight);
        const ledger::ReadSlot slots = ledger::validators_slots(reader);
        if (const Address present = ledger::read_operator_record(slots, member.id).account;
            !present.is_zero() && present != member.operator_account)
            out.key("replacedBy").data(present);
        if (const std::string name = ledger::member_name(slots, member.id); !name.empty())
            out.key("name").text(name);
        const ledger::MemberNote note = ledger::note_of(reader, member.id);
        if (!note.zone.empty()) out.key("zone").text(note.zone);
        if (note.away_until != 0) out.key("awayUntil").number(note.away_until);
        if (note.capacity_gb) out.key("roomGigabytes").number(*note.capacity_gb);
        out.end_object();
    }
    out.end_array().end_object();
}

std::string peers_json(const std::vector<PeerStatus>& peers) {
    JsonOut out;
    out.array();
    for (const PeerStatus& peer : peers) {
        out.object().key("id").number(peer.id.value);
        out.key("endpoint").text(peer.endpoint);
        out.key("connected").boolean(peer.connected);
        out.key("lastError").text(peer.last_error);
        out.key("messagesSent").number(peer.messages_sent);
        out.key("messagesReceived").number(peer.messages_received);
        out.key("messagesResent").number(peer.messages_resent);
        out.key("messagesDropped").number(peer.messages_dropped);
        out.key("queuedBytes").number(peer.queued_bytes);
        out.key("inFlightBytes").number(peer.in_flight_bytes).end_object();
    }
    return out.end_array().take();
}

namespace method {

RpcResult client_version(Service& service, const Call&) {
    return json_text(service.client_version());
}

RpcResult sha3(Service&, const Call& call) {
    constexpr size_t input_bytes_max = 1 << 20;
    const auto data = TRY(call.params().data(0, input_bytes_max));
    return json_data(crypto::keccak256(data).view());
}

RpcResult net_version(Service& service, const Call&) {
    return json_text(std::to_string(service.backend().genesis().chain_id));
}

RpcResult listening(Service&, const Call&) {
    return "true";
}

RpcResult peer_count(Service& service, const Call&) {
    uint64_t connected = 0;
    for (const PeerStatus& peer : service.backend().peers())
        if (peer.connected) ++connected;
    return json_quantity(connected);
}

RpcResult chain_id(Service& service, const Call&) {
    return json_quantity(service.backend().genesis().chain_id);
}

// No node holds a client's keys.
RpcResult accounts(Service&, const Call&) {
    return "[]";
}

// [EIP-1102] A server with accounts of its own replaces only eth_accounts.
RpcResult request_accounts(Service& service, const Call& call) {
    const OwnMethods* own = service.config().own_methods;
    if (own != nullptr)
        if (const auto found = own->by_name.find("eth_accounts"); found != own->by_name.end())
            if (const auto* run = std::get_if<OwnMethod>(&found->second.run))
                return (*run)(service, call);
    return accounts(service, call);
}

// Of Ethereum's peers, which this node has none of. Older libraries ask for it before all else.
RpcResult protocol_version(Service&, const Call&) {
    constexpr uint64_t newest_known = 68;
    return json_quantity(newest_known);
}

// A node whose members certify another block than it computed stops.
RpcResult bad_blocks(Service&, const Call&) {
    return "[]";
}

RpcResult peers(Service& service, const Call&) {
    return peers_json(service.backend().peers());
}

// Null: the block is unknown, or has no certificate yet.
RpcResult certificate(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto block = TRY(call.params().block(0));
    const auto height = block.resolve(reader);
    if (!height) return "null";
    const auto found = reader.certificate(*height);
    if (!found) return "null";
    JsonOut out;
    out.object().key("number").number(found->height.value);
    out.key("blockHash").data(found->block_hash);
    out.key("genesisHash").data(service.backend().genesis_hash());
    out.key("rule").text(chain::to_string(service.backend().genesis().quorum_rule()));
    // Signed with the epoch of the members before the block.
    const Height before = height->value == 0 ? *height : height->previous();
    if (const auto set = reader.members(before)) out.key("epoch").number(set->epoch);
    out.key("signatures").array();
    for (const auto& [signer, signature] : found->signatures) {
        out.object().key("signer").number(signer.value);
        out.key("signature").data(signature).end_object();
    }
    return out.end_array().end_object().take();
}

RpcResult members(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto height = TRY(state_height(call, 0, reader));
    const auto set = reader.members(height);
    if (!set) return rpc_fail(rpc_code::server_error, "header not found");
    JsonOut out;
    write_members(out, *set, reader);
    return out.take();
}

RpcResult genesis(Service& service, const Call&, const ledger::LedgerView& reader) {
    const auto genesis = service.backend().whole_genesis();
    if (!genesis) return rpc_fail(genesis.error());
    JsonOut out;
    out.object().key("hash").data(service.backend().genesis_hash());
    out.key("engine").text(chain::to_string(genesis->engine));
    out.key("genesis").raw(chain::genesis_to_json(*genesis));
    if (const Buffer recoveries = ledger::greeting(reader.view()))
        out.key("continuations").data(*recoveries);
    return out.end_object().take();
}

// A client that signs a pass needs it before it may read.
RpcResult genesis_hash(Service& service, const Call&) {
    return json_data(service.backend().genesis_hash().view());
}

// Without a parameter, it only returns the state.
void mine(Service& service, const Call& call) {
    const auto on = call.params().boolean(0, false);
    if (!on) return call.reply(std::unexpected(on.error()));
    switch_mining(service, call.params().absent(0) ? std::nullopt : std::optional(*on),
                  [call](const Result<std::string>& work) {
                      call.reply(work ? RpcResult(*work) : rpc_fail(work.error()));
                  });
}

void transfer_leadership(Service& service, const Call& call) {
    const auto target = call.params().quantity_or(0, 0);
    if (!target) return call.reply(std::unexpected(target.error()));
    service.backend().transfer_leadership(NodeId(*target), [call](const Status& status) {
        call.reply(status ? RpcResult("true") : rpc_fail(status.error()));
    });
}

}  // namespace method

}  // namespace holdfast::api

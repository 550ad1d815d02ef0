// The methods that report by which rules and parameters blocks are executed.
#include "api/methods/methods.h"
#include "api/methods/status_replies.h"
#include "api/wire/json.h"
#include "ethereum/forks.h"
#include "evm/precompiles.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::api::method {
namespace {

// The rules in force, and the newest that members know. Operators check them before they vote.

std::string rules_json(const node::NodeStatus& status, chain::RuleSet in_force) {
    JsonOut out;
    out.object().key("rules").number(in_force.number);
    out.key("known").number(status.newest_rules.number);
    out.key("members").array();
    for (const chain::Member& member : status.members.members) {
        const auto reported = std::ranges::find(status.peers_know, member.id,
                                                &std::pair<NodeId, chain::RuleSet>::first);
        out.object().key("id").number(member.id.value).key("known");
        if (member.id == status.self)
            out.number(status.newest_rules.number);
        else if (reported != status.peers_know.end())
            out.number(reported->second.number);
        else
            out.null();
        out.end_object();
    }
    return out.end_array().end_object().take();
}

}  // namespace

// A client can read a vote's receipt from the store before the status has that block.
void rules(Service& service, const Call& call) {
    with_status(service, [call](Service& self, const node::NodeStatus& status) {
        const auto refuse = [call](const Error& error) { call.reply(rpc_fail(error)); };
        if (is_blank(status)) return refuse(no_status());
        const auto read = [call, status,
                           &backend = self.backend()](const ledger::LedgerView& reader) {
            const auto stored = ledger::rules_after(reader.head(), reader, backend.genesis());
            return [call, text = rules_json(status, std::max(status.rules, stored))] {
                call.reply(text);
            };
        };
        self.read_briefly(read, refuse);
    });
}

// The parameters that the members can change by a vote: as the ledger started, now, and later.

namespace {

void write_values(JsonOut& out, const std::vector<chain::NamedValue>& values,
                  chain::EngineKind engine) {
    out.object();
    for (const auto& [name, value] : values) {
        out.key(name);
        switch (chain::range_of(name, engine).value().kind) {
            case chain::ValueKind::number:
                out.number(value.low64());
                break;
            case chain::ValueKind::amount:  // as in REST answers
                out.text(value.to_decimal());
                break;
            case chain::ValueKind::flag:
                out.boolean(!value.is_zero());
                break;
            case chain::ValueKind::fork:
                out.text(chain::value_text({name, value}));
                break;
        }
    }
    out.end_object();
}

}  // namespace

RpcResult parameters(Service& service, const Call&, const ledger::LedgerView& reader) {
    const chain::Genesis& genesis = service.backend().genesis();
    const chain::ChainParams first = chain::first_terms(genesis);
    const std::vector<ledger::Decision> decisions = ledger::decisions(reader);
    const Height next = reader.head().next();
    JsonOut out;
    out.object().key("block").number(next.value);
    out.key("decisions").number(decisions.size());
    if (genesis.previous) out.key("foundingBlock").number(genesis.first().value);
    write_values(out.key("first"), chain::values_of(first, genesis.engine), genesis.engine);
    const chain::ChainParams now = ledger::terms_at(first, decisions, next, genesis.engine);
    write_values(out.key("now"), chain::values_of(now, genesis.engine), genesis.engine);
    out.key("later").array();
    for (const ledger::Decision& one : decisions) {
        if (one.from <= next) continue;
        out.object().key("fromBlock").number(one.from.value);
        write_values(out.key("parameters"), one.changes, genesis.engine);
        out.end_object();
    }
    return out.end_array().end_object().take();
}

}  // namespace holdfast::api::method

namespace holdfast::api {
namespace {

// Which of Ethereum's rules contracts run by. [EIP-7910]

struct Named {
    std::string_view name;
    uint16_t address;
};
constexpr std::array precompile_names{Named{"BLAKE2F", 0x09},
                                      Named{"BLS12_G1ADD", 0x0b},
                                      Named{"BLS12_G1MSM", 0x0c},
                                      Named{"BLS12_G2ADD", 0x0d},
                                      Named{"BLS12_G2MSM", 0x0e},
                                      Named{"BLS12_MAP_FP2_TO_G2", 0x11},
                                      Named{"BLS12_MAP_FP_TO_G1", 0x10},
                                      Named{"BLS12_PAIRING_CHECK", 0x0f},
                                      Named{"BN254_ADD", 0x06},
                                      Named{"BN254_MUL", 0x07},
                                      Named{"BN254_PAIRING", 0x08},
                                      Named{"ECREC", 0x01},
                                      Named{"ID", 0x04},
                                      Named{"KZG_POINT_EVALUATION", 0x0a},
                                      Named{"MODEXP", 0x05},
                                      Named{"P256VERIFY", 0x100},
                                      Named{"RIPEMD160", 0x03},
                                      Named{"SHA256", 0x02}};

/// From the hash of the founding block, since all forks are active from there on. [EIP-6122]
std::array<uint8_t, 4> fork_id(const ledger::LedgerView& reader) {
    const Hash32 first = reader.block_hash(reader.first()).value_or(Hash32{});
    return ethereum::Forks{}.id(first, 0, {});
}

}  // namespace

void write_precompiles(JsonOut& out, chain::Revision revision) {
    for (const auto& [name, number] : precompile_names) {
        Address address;
        address.bytes[18] = static_cast<uint8_t>(number >> 8);
        address.bytes[19] = static_cast<uint8_t>(number);
        if (evm::find_precompile(address, revision) != nullptr) out.key(name).data(address);
    }
}

RpcResult method::config(Service& service, const Call& /*call*/, const ledger::LedgerView& reader) {
    const chain::Genesis& genesis = service.backend().genesis();
    const bool runs_contracts =
        ledger::rules_after(reader.head(), reader, genesis).runs_contracts();
    JsonOut out;
    out.object().key("current").object();
    out.key("activationTime").number(uint64_t{0});
    // Blobs are not supported.
    out.key("blobSchedule").object().key("baseFeeUpdateFraction").number(uint64_t{1});
    out.key("max").number(uint64_t{0}).key("target").number(uint64_t{0}).end_object();
    out.key("chainId").quantity(genesis.chain_id).key("forkId").data(fork_id(reader));
    out.key("precompiles").object();
    if (runs_contracts) write_precompiles(out, genesis.parameters.evm);
    out.end_object().key("systemContracts").object();
    if (runs_contracts) out.key("HISTORY_STORAGE_ADDRESS").data(ledger::block_hashes_address());
    out.end_object().end_object();
    return out.key("next").null().key("last").null().end_object().take();
}

}  // namespace holdfast::api

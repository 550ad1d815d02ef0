// What the members have reported about each other to the ledger
// (ledger/contracts/faults/fault_reports.h), and which of them were proven dishonest.
#include "api/methods/methods.h"
#include "api/methods/overview_methods.h"
#include "api/wire/json.h"
#include "ledger/contracts/faults/evidence_contract.h"
#include "ledger/queries/member_faults.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::api {
namespace {

/// Empty: these rules, or this engine, have no such function.
Bytes query_contract(const ledger::LedgerView& reader, const chain::Genesis& genesis,
                     const Address& to, Bytes call) {
    auto response =
        ledger::simulate(reader, genesis, reader.head(), {.to = to, .data = std::move(call)});
    return response && response->success ? std::move(response->output) : Bytes{};
}

}  // namespace

std::map<NodeId, uint64_t> proven_lies(const ledger::LedgerView& reader,
                                       const chain::Genesis& genesis) {
    std::map<NodeId, uint64_t> lies;
    const auto members = reader.members(reader.head()).value_or(chain::MemberSet{});
    for (const chain::Member& member : members.members) {
        const Bytes offences = query_contract(reader, genesis, ledger::faults_address(),
                                              ledger::encode_offences_call(member.id));
        lies[member.id] = U256::from_big_endian(offences).value_or(U256{}).low64();
    }
    return lies;
}

RpcResult method::faults(Service& service, const Call& /*call*/) {
    const ledger::LedgerView reader = service.backend().reader();
    const chain::Genesis& genesis = service.backend().genesis();
    const auto all = ledger::read_faults(query_contract(
        reader, genesis, ledger::validators_address(), ledger::encode_faults_call()));
    JsonOut out;
    out.object().key("reports").array();
    for (const ledger::Fault& one : all.value_or(std::vector<ledger::Fault>{})) {
        const auto header = reader.header(one.height);
        const auto extra = chain::extra_of(header.value_or(chain::Header{}));
        out.object().key("id").number(one.about.value);
        out.key("condition").text(one.condition == chain::Reachability::silent ? "silent" : "back");
        out.key("block").number(one.height.value);
        out.key("timeMs").number(extra.value_or(chain::Extra{}).time_ms).end_object();
    }
    out.end_array().key("members").array();
    for (const auto& [id, lies] : proven_lies(reader, genesis)) {
        const ledger::MemberFaults recorded = ledger::faults_of(reader, id);
        out.object().key("id").number(id.value).key("silentSince");
        if (recorded.silent_since == Height{})
            out.null();
        else
            out.number(recorded.silent_since.value);
        out.key("lies").number(lies).end_object();
    }
    return out.end_array().end_object().take();
}

}  // namespace holdfast::api

// The parameters that the members can change by a vote: as the ledger started, now, and later.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "ledger/rules/rules_at.h"

namespace holdfast::api::method {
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

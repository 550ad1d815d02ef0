// holdfast_keepSource, for the operator: the node has no compiler, and trusts the record.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "solidity/verified.h"

namespace holdfast::api {

RpcResult method::keep_source(Service& service, const Call& call,
                              const ledger::LedgerView& reader) {
    const auto address = TRY(call.params().address(0));
    const auto text = TRY(call.params().text(1));
    const auto record = solidity::parse_verified(text);
    if (!record) return rpc_fail(record.error());
    const Hash32 code = reader.account_at_head(address).code_hash;
    if (code != record->code_hash || code == chain::new_account().code_hash)
        return rpc_fail({solidity::errc::bad_record, "the address does not have this code"});
    solidity::Sources* sources = service.config().sources;
    if (sources == nullptr)
        return rpc_fail(rpc_code::server_error, "this server has no folder for sources");
    if (const Status kept = sources->keep(*record); !kept) return rpc_fail(kept.error());
    return json_data(code.view());
}

}  // namespace holdfast::api

// Verified sources: the operator adds them, and readers of the ledger get them.
#include "api/explorer_routes.h"
#include "api/json.h"
#include "solidity/verified.h"

namespace holdfast::api {
namespace {

RestResponse contract_response(const solidity::Sources* sources, const ledger::Reader& reader,
                               const Address& address) {
    const Hash32 code = reader.account_at_head(address).code_hash;
    if (code == chain::new_account().code_hash)
        return rest_error(404, "api.not_found", "there is no contract at this address");
    const auto found = sources == nullptr ? nullptr : sources->find(code);
    if (found == nullptr)
        return rest_error(404, "api.not_found",
                          "no verified source here: the operator can add it with `holdfast "
                          "contract verify`");
    return {.status = 200, .body = solidity::to_json(*found)};
}

}  // namespace

void get_contract(Service& service, const RestRequest& /*request*/, std::string_view address,
                  const RestReply& reply) {
    const auto contract = fixed_from_hex<Address>(address);
    if (!contract) return reply(rest_error(400, "api.bad_request", "20 bytes as hex behind 0x"));
    service.read(
        [sources = service.config().sources, contract, reply](const ledger::Reader& reader) {
            return [reply, response = contract_response(sources, reader, *contract)] {
                reply(response);
            };
        },
        [reply](const Error& error) {
            reply(rest_error(503, error.code.name, message_of(error)));
        });
}

Answer method::keep_source(Service& service, const Call& call, const ledger::Reader& reader) {
    const auto address = call.params().address(0);
    if (!address) return std::unexpected(address.error());
    const auto text = call.params().text(1);
    if (!text) return std::unexpected(text.error());
    const auto record = solidity::parse_verified(*text);
    if (!record) return rpc_fail(record.error());
    const Hash32 code = reader.account_at_head(*address).code_hash;
    if (code != record->code_hash || code == chain::new_account().code_hash)
        return rpc_fail({solidity::errc::bad_record, "the address does not have this code"});
    solidity::Sources* sources = service.config().sources;
    if (sources == nullptr)
        return rpc_fail(rpc_code::server_error, "this server has no folder for sources");
    if (const Status kept = sources->keep(*record); !kept) return rpc_fail(kept.error());
    return json_data(code.view());
}

}  // namespace holdfast::api

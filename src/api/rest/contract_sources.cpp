// Gives readers of the ledger the verified sources that the operator has added.
#include "api/rest/explorer_routes.h"
#include "solidity/verified.h"

namespace holdfast::api {
namespace {

RestResponse contract_response(const solidity::Sources* sources, const ledger::LedgerView& reader,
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
        [sources = service.config().sources, contract, reply](const ledger::LedgerView& reader) {
            return [reply, response = contract_response(sources, reader, *contract)] {
                reply(response);
            };
        },
        [reply](const Error& error) {
            reply(rest_error(503, error.code.name, message_of(error)));
        });
}

}  // namespace holdfast::api

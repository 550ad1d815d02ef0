// Only the form of the options is checked. The ledger checks the rest.
#include "app/commands/governance/member_options.h"

#include <fmt/format.h>

#include "app/config/config.h"
#include "crypto/typed_address.h"

namespace holdfast::app {

void add_member_id_option(CLI::App& verb, TypedMember& typed) {
    CliCommand(verb).id(typed.id, "the member or observer", opt::required);
}

void add_weight_option(CLI::App& verb, TypedMember& typed) {
    CliCommand(verb).option("--weight", typed.weight, "Weight of the member's vote",
                            opt::shows_default);
}

void add_new_node_options(CLI::App& verb, TypedMember& typed) {
    CliCommand(verb)
        .with(add_member_id_option, typed)
        .option("--voting-key", typed.voting_key, "Public voting key, from `holdfast init --join`",
                opt::required)
        .option("--transport-key", typed.transport_key,
                "Public transport key, from the same output", opt::required)
        .option("--account", typed.account, "Account of the member's operator", opt::required)
        .option("--endpoint", typed.endpoint,
                "Address where other members reach the node, as host:port", opt::required);
}

Result<ExitCode> with_typed_member(const TypedMember& typed,
                                   const std::function<Result<ExitCode>(chain::Member)>& act) {
    chain::Member member{
        .id = NodeId(typed.id), .endpoint = typed.endpoint, .weight = typed.weight};
    const auto voting = fixed_from_hex<crypto::NodePublicKey>(typed.voting_key);
    const auto transport = fixed_from_hex<crypto::NodePublicKey>(typed.transport_key);
    if (!voting || !transport)
        return refuse_option(
            fmt::format("--{} is not a public key: use 0x and 64 hexadecimal digits",
                        voting ? "transport-key" : "voting-key"));
    member.operator_account = TRY(crypto::typed_address(typed.account));
    if (!parse_endpoint(typed.endpoint))
        return refuse_option(fmt::format(
            "--endpoint {} is not host:port: use the member's listen.peers", typed.endpoint));
    member.voting_key = *voting;
    member.transport_key = *transport;
    return act(std::move(member));
}

}  // namespace holdfast::app

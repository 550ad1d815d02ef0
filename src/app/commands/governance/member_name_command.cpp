// holdfast member name: an operator gives its member a name that people recognise.
#include <fmt/format.h>

#include "app/client/action.h"
#include "app/client/connection.h"
#include "app/client/refusals.h"
#include "app/commands/governance/operator_commands.h"
#include "app/proposals/errors.h"
#include "app/proposals/ledger_client.h"
#include "ledger/contracts/members/member_names.h"

namespace holdfast::app {
namespace {

struct MemberNameArguments {
    Connection connection;
    std::string key, name;
    uint64_t id = 0, wait_ms = 30'000;
    bool json = false;
};

Status check_member_name(const LedgerClient& client, NodeId id, const std::string& name) {
    if (!client.rules.has_member_names())
        return fail(errc::proposal_unsupported,
                    fmt::format("rules {} keep no names of members. First adopt newer ones: "
                                "holdfast proposals new rules --out FILE",
                                client.rules.number));
    for (const auto& [other, taken] : client.names)
        if (other != id && taken == name)
            print_err("holdfast: member {} has the same name\n", other);
    return {};
}

Result<ExitCode> name_member(const MemberNameArguments& options, Action& action) {
    if (const ledger::Reason why = ledger::refuse_member_name(options.name))
        return refuse_option(fmt::format("--name: {}; {}", *why, repair_of(*why)));
    const NodeId id(options.id);
    const Signer signer = TRY(action.signer(options.key));
    const auto client = TRY(connect_ledger(endpoints_of(options.connection), options.key));
    const Step step{.to = ledger::validators_address(),
                    .data = ledger::encode_set_name(id, options.name),
                    .wait_ms = options.wait_ms,
                    .before = [&](Step&) { return check_member_name(client, id, options.name); }};
    const Executed done = TRY(action.send(*client.rpc, signer, step));
    if (options.json) return print_json(done.to_json());
    print_out("member {} has {}\n", id,
              options.name.empty() ? "no name" : fmt::format("the name \"{}\"", options.name));
    return ExitCode::ok;
}

}  // namespace

void add_member_name_command(CLI::App& member, Run& chosen) {
    auto options = std::make_shared<MemberNameArguments>();
    CliCommand(member, "name", "Set the name by which people know a member")
        .sends(chosen, options, name_member)
        .id(options->id, "the member", opt::required)
        .option("--name", options->name, "Up to 64 bytes, such as 'North Bank'; empty: none",
                opt::required)
        .key_or_signer(options->key, "its operator")
        .rpc(options->connection)
        .json(options->json)
        .wait_ms(options->wait_ms);
}

}  // namespace holdfast::app

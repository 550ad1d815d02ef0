// holdfast pass: creates a pass for nodes that answer only readers.
#include <memory>

#include <fmt/chrono.h>

#include "app/client/connection.h"
#include "app/commands/verbs.h"
#include "app/config/keys.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

struct PassArguments {
    Connection connection;
    std::string key;
    uint64_t days = 30;
};
constexpr uint64_t days_max = 3650;

Result<ExitCode> print_pass(const PassArguments& options) {
    const auto key = TRY(read_account_key(options.key));
    const auto client = connect_to(endpoints_of(options.connection));
    const auto pass = TRY(make_pass(*client, key, std::chrono::days(options.days)));
    print_err("Pass for {}, valid until {:%Y-%m-%d %H:%M} UTC:\n",
              crypto::with_checksum(account_of(key)),
              fmt::gmtime(static_cast<std::time_t>(pass.until)));
    print_out("{}\n", api::to_token(pass));
    return ExitCode::ok;
}

}  // namespace

void add_pass_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<PassArguments>();
    CLI::App* command =
        app.add_subcommand("pass", "Create a pass that lets a client read the ledger");
    add_rpc_option(*command, options->connection);
    add_key_option(*command, options->key, "the account");
    command->add_option("--days", options->days, "Days that the pass is valid")
        ->check(CLI::Range(uint64_t{1}, days_max))
        ->capture_default_str();
    on_verb(*command, chosen, options, print_pass);
}

}  // namespace holdfast::app

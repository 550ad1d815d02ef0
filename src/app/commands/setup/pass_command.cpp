// holdfast pass: creates a pass for nodes that answer only readers.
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
    CliCommand(app, "pass", "Create a pass that lets a client read the ledger")
        .rpc(options->connection)
        .key(options->key, "the account", opt::required)
        .option("--days", options->days, "Days that the pass is valid",
                CLI::Range(uint64_t{1}, days_max), opt::shows_default)
        .runs(chosen, options, print_pass);
}

}  // namespace holdfast::app

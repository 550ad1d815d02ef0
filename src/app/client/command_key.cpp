// The key is read only when it is needed: that may ask for a passphrase or a PIN.
#include "app/client/command_key.h"

#include <CLI/CLI.hpp>

#include "app/config/keys.h"

namespace holdfast::app {
namespace {

std::string& command_key_source() {
    static std::string source;
    return source;
}

}  // namespace

void note_command_key(const CLI::App& program) {
    const CLI::App* command = &program;
    while (!command->get_subcommands().empty()) command = command->get_subcommands().front();
    const CLI::Option* key = command->get_option_no_throw("--key");
    command_key_source() = key == nullptr || key->results().empty() ? "" : key->results().front();
}

Result<std::optional<crypto::AccountKey>> read_command_key() {
    if (command_key_source().empty()) return std::nullopt;
    return TRY(read_account_key(command_key_source()));
}

}  // namespace holdfast::app

// Options and output that many commands share.
#include "app/commands/verbs.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

namespace holdfast::app {

void add_key_option(CLI::App& command, std::string& key, const std::string& owner) {
    command
        .add_option("--key", key,
                    "Key of " + owner + ": a file, a PKCS#11 URI, 0x..., or dev:0 to dev:9")
        ->required();
}

void add_wait_option(CLI::App& command, uint64_t& wait_ms) {
    command.add_option("--wait-ms", wait_ms, "Milliseconds to wait for the receipt")
        ->capture_default_str();
}

void add_recipient_option(CLI::App& command, std::vector<std::string>& recipients) {
    command.add_option("--recipient", recipients,
                       "Encrypt for this recipient: age1..., or a file with such lines; may be "
                       "repeated");
}

void add_identity_option(CLI::App& command, std::vector<std::string>& files) {
    command.add_option("--identity", files,
                       "File of `age-keygen`, if the backup is encrypted; may be repeated");
}

ExitCode print_json(const boost::json::value& value) {
    print_out("{}\n", boost::json::serialize(value));
    return ExitCode::ok;
}

ExitCode refuse_option(std::string_view why) {
    print_err("holdfast: {}\n", why);
    return ExitCode::usage;
}

}  // namespace holdfast::app

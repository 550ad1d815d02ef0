// holdfast contract verify: compiles sources, compares the result with the code on the ledger, and
// gives them to the node. The compiler runs here, never in the node.
#include <fmt/format.h>

#include "app/client/connection.h"
#include "app/commands/develop/run_compiler.h"
#include "app/commands/verbs.h"
#include "crypto/typed_address.h"
#include "solidity/verify.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// A build-info file also has the compiler's whole output.
constexpr size_t input_bytes_max = 512 * 1024 * 1024;

struct VerifySourceArguments {
    std::string address, input, solc, name;
    uint64_t wait_ms = 600'000;
    OperatorConnection connection;
    bool json = false;
};

Result<Bytes> code_at(RpcClient& client, const std::string& address) {
    const auto response = TRY(client.call("eth_getCode", {address, "latest"}));
    auto code = response.is_string() ? from_hex(response.get_string()) : std::nullopt;
    if (!code) return fail(errc::rpc_malformed, client.url());
    if (code->empty()) return fail(solidity::errc::no_code, address);
    return std::move(*code);
}

Result<ExitCode> verify_source(const VerifySourceArguments& options) {
    const std::string address = crypto::with_checksum(TRY(crypto::typed_address(options.address)));
    const auto file = storage::read_file(options.input, input_bytes_max);
    if (!file) return fail(solidity::errc::bad_input, file.error().detail);
    const auto input = TRY(solidity::compiler_input(text_of(*file)));
    auto client = TRY(connect_to(options.connection));
    const Bytes code = TRY(code_at(*client, address));
    const std::string output = TRY(run_compiler(options.solc, input.json, options.wait_ms));
    const auto verified = TRY(solidity::verify(input, output, code, options.name));
    // A new connection: the compiler may take longer than the node keeps an idle one.
    client = TRY(connect_to(options.connection));
    TRY(client->call("holdfast_keepSource", {address, solidity::to_json(verified)}));
    const char* match = verified.is_exact ? "exact" : "partial";
    if (options.json)
        return print_json(json::object{{"address", address},
                                       {"name", verified.name},
                                       {"file", verified.file},
                                       {"compiler", verified.compiler},
                                       {"match", match}});
    print_out("{} is {} of {}: {} match with solc {}\n", address, verified.name, verified.file,
              match, verified.compiler);
    if (!verified.is_exact)
        print_out("{}, so comments and names may differ\n",
                  solidity::puts_hash_in_code(verified.settings)
                      ? "the hash of the metadata differs"
                      : "the code has no hash of the metadata");
    print_out("this node now shows the source at /console/contract/{}\n", address);
    return ExitCode::ok;
}

}  // namespace

void add_contract_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<VerifySourceArguments>();
    CLI::App* contract = app.add_subcommand("contract", "Verify the source of a contract");
    contract->require_subcommand(1);
    CLI::App* command = contract->add_subcommand(
        "verify", "Compile a source, and let a node show it if it matches");
    command->add_option("address", options->address, "Address of the contract")->required();
    command
        ->add_option("--input", options->input,
                     "Build-info file of Hardhat or Foundry, or standard JSON input of solc")
        ->required();
    command->add_option("--solc", options->solc, "Compiler to run, in the contract's version")
        ->required();
    command->add_option("--name", options->name,
                        "Contract, as NAME or FILE:NAME (default: the one that matches)");
    command->add_option("--wait-ms", options->wait_ms, "Longest time for the compiler")
        ->capture_default_str()
        ->check(CLI::Range(1, 86'400'000));
    command->add_flag("--json", options->json, "Print JSON");
    add_operator_options(*command, options->connection);
    on_verb(*command, chosen, options, verify_source);
}

}  // namespace holdfast::app

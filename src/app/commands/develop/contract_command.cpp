// holdfast contract verify: compiles sources, compares the result with the code on the ledger, and
// gives them to the node. The compiler runs here, never in the node.
#include <chrono>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/client/connection.h"
#include "app/commands/verbs.h"
#include "app/lab/process.h"
#include "crypto/typed_address.h"
#include "solidity/verify.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc no_compiler{"contract.no_compiler"};
}  // namespace errc

namespace {

namespace json = boost::json;

/// A build-info file also has the compiler's whole output.
constexpr size_t input_bytes_max = 512 * 1024 * 1024;

constexpr size_t output_bytes_max = 512 * 1024 * 1024;
constexpr std::chrono::milliseconds between_looks{10};

size_t size_of(const storage::FileHandle& file) {
    struct stat facts{};
    return ::fstat(file.fd(), &facts) == 0 ? static_cast<size_t>(facts.st_size) : 0;
}

Result<pid_t> spawn(std::string program, int input, int output) {
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    std::string option = "--standard-json";
    const std::array<char*, 3> arguments{program.data(), option.data(), nullptr};
    pid_t child = 0;
    const int error =
        ::posix_spawnp(&child, program.c_str(), &actions, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) return fail(errc::no_compiler, program + ": " + std::strerror(error));
    return child;
}

/// The wait status. Null: it was killed for taking too long, or for printing too much.
std::optional<int> wait_for(pid_t child, const storage::FileHandle& output, uint64_t timeout_ms) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
    int status = 0;
    while (::waitpid(child, &status, WNOHANG) == 0) {
        if (std::chrono::steady_clock::now() > deadline || size_of(output) > output_bytes_max) {
            ::kill(child, SIGKILL);
            ::waitpid(child, &status, 0);
            return std::nullopt;
        }
        std::this_thread::sleep_for(between_looks);
    }
    return status;
}

/// What `PROGRAM --standard-json` prints for this input. No shell is used. Input and output are
/// files in memory, not pipes, so neither side can block the other.
Result<std::string> run_compiler(const std::string& program, std::string_view input,
                                 uint64_t timeout_ms) {
    const storage::FileHandle in(::memfd_create("input", MFD_CLOEXEC));
    const storage::FileHandle out(::memfd_create("output", MFD_CLOEXEC));
    if (!in || !out ||
        std::cmp_not_equal(::pwrite(in.fd(), input.data(), input.size(), 0), input.size()))
        return fail(errc::no_compiler, "no memory for its input: " + storage::errno_text());
    const pid_t child = TRY(spawn(program, in.fd(), out.fd()));
    const auto status = wait_for(child, out, timeout_ms);
    if (size_of(out) > output_bytes_max)
        return fail(errc::no_compiler,
                    fmt::format("{} printed more than {} bytes", program, output_bytes_max));
    if (!status)
        return fail(errc::no_compiler,
                    fmt::format("{} did not end within {} ms (--wait-ms)", program, timeout_ms));
    if (*status != 0)
        return fail(errc::no_compiler,
                    fmt::format("{} ended with {}", program, describe_end(*status)));
    std::string output(size_of(out), '\0');
    if (std::cmp_not_equal(::pread(out.fd(), output.data(), output.size(), 0), output.size()))
        return fail(errc::no_compiler, "cannot read its output: " + storage::errno_text());
    return output;
}

struct VerifySourceArguments {
    std::string address, input, solc, name;
    uint64_t wait_ms = 600'000;
    OperatorConnection connection;
    bool json = false;
};

Result<Bytes> code_at(RpcClient& client, const std::string& address) {
    auto code = TRY(client.fetch<Bytes>("eth_getCode", {address, "latest"}));
    if (code.empty()) return fail(solidity::errc::no_code, address);
    return code;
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
    CliCommand(app, "contract", "Verify the source of a contract")
        .verb("verify", "Compile a source, and let a node show it if it matches")
        .option("address", options->address, "Address of the contract", opt::required)
        .option("--input", options->input,
                "Build-info file of Hardhat or Foundry, or standard JSON input of solc",
                opt::required)
        .option("--solc", options->solc, "Compiler to run, in the contract's version",
                opt::required)
        .option("--name", options->name,
                "Contract, as NAME or FILE:NAME (default: the one that matches)")
        .wait_ms(options->wait_ms, "the compiler", CLI::Range(1, 86'400'000))
        .json(options->json)
        .operator_listener(options->connection)
        .runs(chosen, options, verify_source);
}

}  // namespace holdfast::app

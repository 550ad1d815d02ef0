// Options, and the folder for what was read.
#include "app/commands/develop/fork_options.h"

#include <cstdlib>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "app/config/print.h"

namespace holdfast::app {
namespace {

/// Empty: this user has none.
std::filesystem::path cache_folder() {
    const char* cache = std::getenv("XDG_CACHE_HOME");
    const char* home = std::getenv("HOME");
    // By its definition, a relative path there is to be ignored.
    if (cache != nullptr && std::filesystem::path(cache).is_absolute())
        return std::filesystem::path(cache) / "holdfast" / "fork";
    if (home == nullptr || *home == '\0') return {};
    return std::filesystem::path(home) / ".cache" / "holdfast" / "fork";
}

template <class Set>
void add_milliseconds(CLI::App& command, const char* name, uint64_t otherwise, Set set,
                      const char* help) {
    command
        .add_option_function<uint64_t>(
            name, [set](uint64_t value) { set(std::chrono::milliseconds(value)); }, help)
        ->check(CLI::Range(uint64_t{1}, uint64_t{3'600'000}))
        ->default_str(std::to_string(otherwise));
}

}  // namespace

void add_fork_options(CLI::App& command, dev::fork::Options& options) {
    command.add_option("-f,--fork-url", options.http.url,
                       "Continue from another network: URL of one of its nodes");
    command.add_option("--fork-block,--fork-block-number", options.block,
                       "Block to continue from (default: the newest)");
    command
        .add_option("--fork-header", options.http.headers,
                    "HTTP header for that node, as \"Name: value\"; may be repeated")
        ->allow_extra_args(false);
    add_milliseconds(
        command, "--timeout", 45'000, [&options](Duration time) { options.http.timeout = time; },
        "Milliseconds to wait for an answer of that node");
    command.add_option("--retries", options.retry.retries, "Retries if that node does not answer")
        ->check(CLI::Range(uint64_t{0}, uint64_t{1'000}))
        ->capture_default_str();
    add_milliseconds(
        command, "--fork-retry-backoff", 1'000,
        [&options](Duration time) { options.retry.backoff = time; },
        "Milliseconds before the first retry; later waits are longer");
    options.cache = cache_folder();
    options.report = [](const std::string& problem) { print_err("{}\n", problem); };
    command.add_flag_callback(
        "--no-fork-cache,--no-storage-caching", [&options] { options.cache.clear(); },
        "Do not keep on disk what was read from that node");
}

void print_fork(const dev::fork::ForkedStore& store) {
    if (store.remote() == nullptr) return;
    const ledger::ForkPoint& point = store.remote()->point();
    print_out("Forked from block {} of {} (chain id {}).\n", point.header.number,
              store.remote()->node_name(), point.chain_id);
    std::fflush(stdout);
}

}  // namespace holdfast::app

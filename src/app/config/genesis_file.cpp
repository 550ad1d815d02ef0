// Reads genesis files. Each error names the file.
#include "app/config/genesis_file.h"

#include <fmt/format.h>

#include "app/config/print.h"
#include "chain/errors.h"
#include "chain/genesis/genesis_reading.h"
#include "storage/files.h"

namespace holdfast::app {

namespace fs = std::filesystem;

namespace {

Result<chain::Genesis> parse_with(ByteView text, const fs::path& file,
                                  chain::GenesisDiagnostics& diagnostics) {
    return storage::with_path(file, chain::read_genesis(text_of(text), diagnostics));
}

Result<chain::Genesis> read_with(const fs::path& file, chain::GenesisDiagnostics& diagnostics) {
    return parse_with(TRY(read_genesis_text(file)), file, diagnostics);
}

}  // namespace

Result<Bytes> read_genesis_text(const fs::path& file) {
    std::error_code error;
    const uintmax_t size = fs::file_size(file, error);
    if (!error && size > chain::genesis_bytes_max)
        return fail(chain::errc::genesis_invalid,
                    fmt::format("{}: {} bytes, at most {}; room for 800,000 accounts if there are "
                                "neither spaces nor line ends between them",
                                file.string(), size, chain::genesis_bytes_max));
    auto text = storage::read_file(file, chain::genesis_bytes_max);
    if (!text) return fail(Errc{"genesis.unreadable"}, text.error().detail);
    return text;
}

Result<chain::Genesis> parse_genesis(ByteView text, const fs::path& file) {
    chain::GenesisDiagnostics diagnostics;
    return parse_with(text, file, diagnostics);
}

Result<chain::Genesis> read_genesis(const fs::path& file) {
    std::vector<std::string> warnings;
    return read_genesis(file, warnings);
}

Result<chain::Genesis> read_genesis(const fs::path& file, std::vector<std::string>& warnings) {
    chain::GenesisDiagnostics diagnostics;
    auto genesis = read_with(file, diagnostics);
    warnings = diagnostics.warnings();
    return genesis;
}

Result<chain::Genesis> read_genesis(const fs::path& file, const Logger& logger) {
    std::vector<std::string> warnings;
    auto genesis = read_genesis(file, warnings);
    if (genesis)
        for (const std::string& warning : warnings)
            logger.warn("app", "{}: {}", file.string(), warning);
    return genesis;
}

void warn_of_old_rules(const chain::Genesis& genesis, std::vector<std::string>& warnings) {
    if (genesis.rules.runs_contracts()) return;
    warnings.push_back(fmt::format(
        "holdfast.rules: contracts do not run by rules {}; a new ledger should start with "
        "\"rules\": {}",
        genesis.rules.number, chain::final_rules.number));
}

Result<chain::Genesis> read_first_genesis(const fs::path& file) {
    chain::GenesisDiagnostics diagnostics(chain::LedgerAge::begins);
    auto genesis = TRY(read_with(file, diagnostics));
    // An empty account is not stored, so `holdfast verify` would find slots without an account.
    for (const auto& [address, account] : genesis.alloc)
        if (!account.storage.empty() && account.balance.is_zero() && account.nonce == 0 &&
            account.code.empty())
            return fail(chain::errc::genesis_invalid,
                        fmt::format("{}: {} has only storage: give it code or a nonce",
                                    file.string(), to_hex0x(address.view())));
    std::vector<std::string> warnings = diagnostics.warnings();
    warn_of_old_rules(genesis, warnings);
    for (const std::string& warning : warnings)
        print_err("holdfast: {}: {}\n", file.string(), warning);
    return genesis;
}

}  // namespace holdfast::app

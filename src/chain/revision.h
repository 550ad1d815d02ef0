// The rules for running code: Ethereum's hard forks, in order.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace holdfast::chain {

/// Stores and genesis hashes contain these numbers, so a new fork comes right before `never`.
enum class Revision : uint8_t {
    frontier,
    homestead,
    tangerine_whistle,
    spurious_dragon,
    byzantium,
    constantinople,
    petersburg,
    istanbul,
    berlin,
    london,
    paris,
    shanghai,
    cancun,
    prague,
    osaka,
    never,  ///< for what no revision has
};

/// By the number of each revision.
inline constexpr auto revision_names = std::to_array<std::string_view>(
    {"frontier", "homestead", "tangerineWhistle", "spuriousDragon", "byzantium", "constantinople",
     "petersburg", "istanbul", "berlin", "london", "paris", "shanghai", "cancun", "prague",
     "osaka"});
constexpr std::string_view to_string(Revision revision) {
    return revision_names.at(static_cast<size_t>(revision));
}
/// The oldest that a ledger can run. Before it, receipts had another form.
inline constexpr Revision oldest_ledger_revision = Revision::byzantium;

inline constexpr uint64_t code_bytes_usual = 24'576;  ///< of a contract, at most [EIP-170]
inline constexpr uint64_t code_bytes_most = 1 << 20;  ///< that a genesis can allow
/// The code that creates a contract may have twice as much. [EIP-3860]
constexpr uint64_t init_code_bytes_max(uint64_t code_bytes_max) {
    return 2 * code_bytes_max;
}

}  // namespace holdfast::chain

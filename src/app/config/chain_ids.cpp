// The ids of the networks that wallets know best.
#include "app/config/chain_ids.h"

#include <algorithm>
#include <array>
#include <utility>

#include "app/config/keys.h"

namespace holdfast::app {
namespace {

constexpr std::array<std::pair<uint64_t, std::string_view>, 55> networks{{
    {1, "Ethereum"},
    {5, "Goerli"},
    {10, "OP Mainnet"},
    {14, "Flare"},
    {25, "Cronos"},
    {30, "Rootstock"},
    {50, "XDC Network"},
    {56, "BNB Smart Chain"},
    {61, "Ethereum Classic"},
    {97, "BNB Smart Chain Testnet"},
    {100, "Gnosis"},
    {130, "Unichain"},
    {137, "Polygon"},
    {143, "Monad"},
    {146, "Sonic"},
    {204, "opBNB"},
    {250, "Fantom"},
    {324, "ZKsync Era"},
    {480, "World Chain"},
    {999, "HyperEVM"},
    {1088, "Metis"},
    {1101, "Polygon zkEVM"},
    {1284, "Moonbeam"},
    {1329, "Sei"},
    {1337, "many development networks"},
    {1868, "Soneium"},
    {2020, "Ronin"},
    {2741, "Abstract"},
    {5000, "Mantle"},
    {8217, "Kaia"},
    {8453, "Base"},
    {9745, "Plasma"},
    {17000, "Holesky"},
    {31337, "every developer's test network"},
    {33139, "ApeChain"},
    {34443, "Mode"},
    {42161, "Arbitrum One"},
    {42220, "Celo"},
    {43113, "Avalanche Fuji"},
    {43114, "Avalanche"},
    {57073, "Ink"},
    {59144, "Linea"},
    {80002, "Polygon Amoy"},
    {80094, "Berachain"},
    {81457, "Blast"},
    {84532, "Base Sepolia"},
    {167000, "Taiko"},
    {421614, "Arbitrum Sepolia"},
    {534352, "Scroll"},
    {560048, "Hoodi"},
    {7777777, "Zora"},
    {11155111, "Sepolia"},
    {11155420, "OP Sepolia"},
    {1313161554, "Aurora"},
    {1666600000, "Harmony One"},
}};

// Some wallets compute 2 * id + 36 in 32 bits. [EIP-155]
constexpr uint64_t free_least = 100'000'000;
constexpr uint64_t free_most = 2'147'000'000;

}  // namespace

std::optional<std::string_view> network_with(uint64_t chain_id) {
    const auto* found =
        std::ranges::find(networks, chain_id, &std::pair<uint64_t, std::string_view>::first);
    if (found == networks.end()) return std::nullopt;
    return found->second;
}

uint64_t free_chain_id() {
    for (;;) {
        const uint64_t drawn = free_least + random_number() % (free_most - free_least);
        if (!network_with(drawn)) return drawn;
    }
}

}  // namespace holdfast::app

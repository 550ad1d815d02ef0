// `init` writes all settings, so one counts as the operator's choice if it is not the default.
#include "app/node/memory_budget.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace holdfast::app {
namespace {

constexpr uint64_t mebibyte = 1 << 20;
/// The program, blocks in flight, and the allocator's reserve.
constexpr uint64_t allowance_bytes = 96 * mebibyte;

struct MemoryPart {
    std::string_view setting;  ///< empty: it has none
    uint64_t& value;
    uint64_t usual, least;
    uint64_t bytes_each = 1;  ///< that one unit of the value takes
    uint64_t wanted = value;

    [[nodiscard]] bool is_chosen() const { return wanted != usual; }
};
using MemoryParts = std::array<MemoryPart, 8>;

MemoryParts parts_of(Config& config, MemoryShares& shares) {
    const Config::Store store;
    const Config::Mempool pool;
    const MemoryShares usual;
    return {{{"store.state_cache_bytes", config.store.state_cache_bytes, store.state_cache_bytes,
              8 * mebibyte},
             {"store.cache_bytes", config.store.cache_bytes, store.cache_bytes, 8 * mebibyte},
             {"store.write_buffer_bytes", config.store.write_buffer_bytes, store.write_buffer_bytes,
              4 * mebibyte, 4},
             {"mempool.bytes_max", config.mempool.bytes_max, pool.bytes_max, 4 * mebibyte, 2},
             {"mempool.transactions_max", config.mempool.transactions_max, pool.transactions_max,
              4096, 1024},
             {"", shares.block_cache_bytes, usual.block_cache_bytes, 16 * mebibyte},
             {"", shares.payload_bytes, usual.payload_bytes, 8 * mebibyte},
             {"", shares.log_index_bytes, usual.log_index_bytes, 8 * mebibyte}}};
}

uint64_t total_bytes(const MemoryParts& parts) {
    uint64_t total = allowance_bytes;
    for (const MemoryPart& part : parts) total += part.value * part.bytes_each;
    return total;
}

/// Moves each part the same fraction of the way to its floor, as far as the limit demands.
void lower_parts(MemoryParts& parts, uint64_t limit_bytes, const auto& floor_of) {
    const uint64_t total = total_bytes(parts);
    if (total <= limit_bytes) return;
    const auto above_floor = [&](const MemoryPart& part) {
        return part.value - std::min(part.value, floor_of(part));
    };
    uint64_t spare = 0;
    for (const MemoryPart& part : parts) spare += above_floor(part) * part.bytes_each;
    if (spare == 0) return;
    const uint64_t spare_kept = spare - std::min(spare, total - limit_bytes);
    const double kept = static_cast<double>(spare_kept) / static_cast<double>(spare);
    for (MemoryPart& part : parts) {
        const uint64_t above = above_floor(part);
        part.value -= above - static_cast<uint64_t>(static_cast<double>(above) * kept);
    }
}

}  // namespace

uint64_t memory_bytes_of(const Config& config, const MemoryShares& shares) {
    Config settings = config;
    MemoryShares others = shares;
    return total_bytes(parts_of(settings, others));
}

Result<std::string> fit_memory(uint64_t limit_bytes, Config& config, MemoryShares& shares) {
    MemoryParts parts = parts_of(config, shares);
    const auto in_mebibytes = [](uint64_t bytes) { return (bytes + mebibyte - 1) / mebibyte; };
    const uint64_t wanted_bytes = total_bytes(parts);
    const auto lower_to = [&](const auto& floor_of) { lower_parts(parts, limit_bytes, floor_of); };
    // The operator's choices go last, but one large choice must not starve all other parts.
    lower_to([](const MemoryPart& it) { return it.is_chosen() ? it.value : it.usual / 2; });
    lower_to([](const MemoryPart& it) { return it.usual; });
    lower_to([](const MemoryPart& it) { return it.is_chosen() ? it.value : it.least; });
    lower_to([](const MemoryPart& it) { return it.least; });
    if (const uint64_t least = total_bytes(parts); least > limit_bytes)
        return fail(errc::machine_memory,
                    fmt::format("{} MiB of memory are allowed, and a node needs {} MiB; allow more "
                                "(MemoryMax=, MemoryHigh=, the container's limit)",
                                limit_bytes / mebibyte, in_mebibytes(least)));
    std::vector<std::string> lowered;
    for (const MemoryPart& part : parts)
        if (!part.setting.empty() && part.value < part.wanted)
            lowered.push_back(fmt::format("{} = {}", part.setting, part.value));
    if (lowered.empty()) return {};
    return fmt::format("{} MiB of memory are allowed, and the settings may use {} MiB: {}",
                       limit_bytes / mebibyte, in_mebibytes(wanted_bytes),
                       fmt::join(lowered, ", "));
}

}  // namespace holdfast::app

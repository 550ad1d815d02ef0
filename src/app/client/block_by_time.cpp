// A binary search: the time of a ledger never goes back.
#include "app/client/block_by_time.h"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "app/client/rpc_client.h"
#include "base/time.h"

namespace holdfast::app {

std::optional<uint64_t> parse_time(std::string_view text) {
    using namespace std::chrono;
    std::string full(text);
    if (!full.contains('T')) full += "T00:00:00Z";
    if (full.ends_with('Z')) full.replace(full.size() - 1, 1, "+00:00");
    // A digit of the form is the highest one allowed.
    constexpr std::string_view form = "9999-19-39T29:59:59+19:59";
    const auto fits = [](char given, char wanted) {
        if (wanted >= '0' && wanted <= '9') return given >= '0' && given <= wanted;
        return given == wanted || (wanted == '+' && given == '-');
    };
    if (!std::ranges::equal(full, form, fits)) return std::nullopt;
    const auto pair_at = [&full](size_t at) {
        return (full[at] - '0') * 10 + (full[at + 1] - '0');
    };
    const year_month_day date = year(pair_at(0) * 100 + pair_at(2)) / pair_at(5) / pair_at(8);
    const seconds clock = hours(pair_at(11)) + minutes(pair_at(14)) + seconds(pair_at(17));
    if (!date.ok() || clock >= days(1)) return std::nullopt;
    const seconds zone = hours(pair_at(20)) + minutes(pair_at(23));
    const seconds time =
        sys_days(date).time_since_epoch() + clock + (full.contains('+') ? -zone : zone);
    if (time.count() < 0) return std::nullopt;
    return static_cast<uint64_t>(time.count());
}

Result<Height> last_block_before(uint64_t time_s, Height head, const TimeOfBlock& time_of,
                                 Height first) {
    const std::string time = utc_text(time_s * 1000);
    if (TRY(time_of(head)).value_or(0) < time_s)
        return fail(errc::no_block_at_time,
                    fmt::format("the newest block here, {}, is older than {}; wait for a later "
                                "one, or use --block",
                                head, time));
    Height before = first, later = head;
    while (later - before > 1) {
        const Height middle = before + (later - before) / 2;
        // Missing headers are those below a snapshot.
        const bool is_before = TRY(time_of(middle)).value_or(0) < time_s;
        (is_before ? before : later) = middle;
    }
    if (before == first || !TRY(time_of(before)))
        return fail(errc::no_block_at_time,
                    fmt::format("this node has no block just before {}; check the time, or use a "
                                "node with more history",
                                time));
    return before;
}

Result<Height> last_block_before(uint64_t time_s, RpcClient& client) {
    // Not eth_blockNumber: a node without a quorum may refuse that, and still knows the past.
    const auto newest = TRY(client.fetch<BlockResponse>("eth_getHeaderByNumber", {"latest"}));
    const auto time_of = [&client](Height height) -> Result<std::optional<uint64_t>> {
        const auto header = TRY(client.fetch<std::optional<BlockResponse>>(
            "eth_getHeaderByNumber", {U256(height.value).to_hex_quantity()}));
        return header.transform([](const BlockResponse& found) { return found.time_s; });
    };
    const auto ledger = client.fetch<ParametersResponse>("holdfast_parameters");
    // A node that lacks this method has no ledger that continues a chain.
    if (!ledger && !ledger.error().is(RpcFailure::unknown_method))
        return std::unexpected(ledger.error());
    return last_block_before(time_s, newest.number, time_of,
                             Height(ledger ? ledger->founding_block : 0));
}

}  // namespace holdfast::app

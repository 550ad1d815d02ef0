// The limits are printed with their price, so that founders can still choose a lower rate.
#include "app/commands/setup/capacity_options.h"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/check.h"

namespace holdfast::app {

void add_demand_options(CLI::App& command, std::optional<Demand>& demand) {
    const auto add = [&](const char* name, uint64_t Demand::* field, const char* help) {
        const auto set = [&demand, field](const uint64_t& value) {
            if (!demand) demand.emplace();
            (*demand).*field = value;
        };
        return command.add_option_function<uint64_t>(name, set, help);
    };
    CLI::Option* rate = add("--rate", &Demand::rate,
                            "Transactions a second to allow: raises gas limit and block size");
    const auto add_detail = [&](const char* name, uint64_t Demand::* field, const char* help) {
        add(name, field, help)->needs(rate)->default_str(std::to_string(Demand{}.*field));
    };
    add_detail("--delay-ms", &Demand::delay_ms,
               "With --rate: time of a message between distant members; half of what ping shows");
    add_detail("--transaction-gas", &Demand::transaction_gas,
               "With --rate: gas that an average transaction uses");
    add_detail("--transaction-bytes", &Demand::transaction_bytes,
               "With --rate: size of an average transaction");
}

CapacityReport::CapacityReport(const std::optional<Demand>& demand, const chain::Genesis& genesis)
    : demand_(demand) {
    if (!demand) return;
    auto capacity = capacity_for(*demand, genesis);
    CHECK(capacity.has_value(), "the genesis was created for this demand");
    capacity_ = std::move(*capacity);
}

void CapacityReport::add_warnings(std::vector<std::string>& warnings) const {
    warnings.insert(warnings.end(), capacity_.warnings.begin(), capacity_.warnings.end());
}

void CapacityReport::add_to(boost::json::object& report) const {
    if (!demand_) return;
    report["capacity"] =
        boost::json::object{{"blockIntervalMs", capacity_.block_interval_ms},
                            {"gasLimit", capacity_.gas_limit},
                            {"payloadBytesMax", capacity_.payload_bytes_max},
                            {"poolTransactionsMax", capacity_.pool.transactions_max},
                            {"poolBytesMax", capacity_.pool.bytes_max},
                            {"worstBlockMs", capacity_.worst_block_ms},
                            {"uploadBitsPerSecond", capacity_.upload_bits_per_second}};
}

std::string CapacityReport::text() const {
    if (!demand_) return {};
    std::string lines = fmt::format(
        "Limits for {} transactions a second of {} gas and {} bytes, with members {} ms apart:\n"
        "  blocks       gasLimit {}, payloadBytesMax {}; one every {} ms\n"
        "  worst block  {:.1f} s, if it is full of the slowest calls; all receipts wait for it\n"
        "  upload       {} Mbit/s while a member sends whole blocks to the others\n",
        demand_->rate, demand_->transaction_gas, demand_->transaction_bytes, demand_->delay_ms,
        capacity_.gas_limit, capacity_.payload_bytes_max, capacity_.block_interval_ms,
        static_cast<double>(capacity_.worst_block_ms) / 1e3,
        (capacity_.upload_bits_per_second + 999'999) / 1'000'000);
    const Config::Mempool usual, pool = capacity_.pool;
    if (pool.transactions_max > usual.transactions_max || pool.bytes_max > usual.bytes_max)
        lines += fmt::format(
            "  pool         each config.toml needs [mempool] transactions_max = {}, "
            "bytes_max = {}\n",
            pool.transactions_max, pool.bytes_max);
    return lines + "Measure whether your machines reach this rate: docs/reference/capacity.md\n";
}

}  // namespace holdfast::app

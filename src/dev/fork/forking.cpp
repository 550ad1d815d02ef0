// The block comes with one request, the accounts with another.
#include "dev/fork/forking.h"

#include <fmt/format.h>

#include "dev/fork/failure.h"
#include "dev/fork/remote_values.h"
#include "ledger/history/block_records.h"
#include "ledger/ledger.h"

namespace holdfast::dev::fork {
namespace {

namespace json = boost::json;

/// Keeps the first error of several reads.
class Fields {
  public:
    explicit Fields(const RemoteResult& object) : object_(object) {}
    U256 number(std::string_view name) {
        const auto value = number_in(member_of(object_, name));
        if (!value && !problem_) problem_ = value.error();
        return value.value_or(U256{});
    }
    uint64_t u64(std::string_view name) { return number(name).low64(); }
    template <class Fixed>
    Fixed fixed(std::string_view name) {
        const auto value = bytes_in(member_of(object_, name));
        if (!value && !problem_) problem_ = value.error();
        return Fixed::from(value.value_or(Bytes{})).value_or(Fixed{});
    }
    [[nodiscard]] bool has(std::string_view name) const {
        const RemoteResult value = member_of(object_, name);
        return value && !value->is_null();
    }
    [[nodiscard]] const std::optional<Error>& problem() const { return problem_; }

  private:
    const RemoteResult& object_;
    std::optional<Error> problem_;
};

Result<ledger::ForkPoint> read_point(const RemoteResult& chain_id, const RemoteResult& block) {
    const auto id = TRY(number_in(chain_id));
    Fields fields(block);
    ledger::ForkPoint point{
        .chain_id = id.low64(), .hash = fields.fixed<Hash32>("hash"), .header = {}};
    chain::Header& header = point.header;
    header.parent_hash = fields.fixed<Hash32>("parentHash");
    header.number = Height(fields.u64("number"));
    header.timestamp = fields.u64("timestamp");
    header.gas_limit = fields.u64("gasLimit");
    header.gas_used = fields.u64("gasUsed");
    header.beneficiary = fields.fixed<Address>("miner");
    // Absent on networks before the London and Merge forks.
    if (fields.has("baseFeePerGas")) header.base_fee_per_gas = fields.number("baseFeePerGas");
    if (fields.has("mixHash")) header.prev_randao = fields.fixed<Hash32>("mixHash");
    if (fields.problem()) return std::unexpected(*fields.problem());
    return point;
}

}  // namespace

Result<RemotePtr> connect(const Options& options, const chain::Genesis& genesis) {
    const auto node =
        std::make_shared<RemoteNode>(options.http.url, options.retry, http_post(options.http),
                                     real_wait(options.http.is_stopping));
    const std::string tag = options.block ? hex_number(*options.block) : "latest";
    const auto found =
        TRY(node->query({{"eth_chainId", {}}, {"eth_getBlockByNumber", {tag, false}}}));
    const RemoteResult& block = found.back();
    if (block && block->is_null())
        return fail(errc::no_block, fmt::format("{} has no block {}", node->name(), tag));
    auto point = TRY(read_point(found.front(), block));
    auto remote = std::make_shared<RemoteState>(node, point);
    if (!options.cache.empty())
        remote->keep_in(options.cache / std::to_string(point.chain_id) /
                            std::to_string(point.header.number.value) / to_hex(point.hash.view()),
                        options.report);
    std::vector<Address> changed;
    for (const auto& [address, account] : genesis.alloc) changed.push_back(address);
    remote->prepare_accounts(changed);
    if (auto failure = take_failure()) return std::unexpected(*failure);
    return remote;
}

void adapt(chain::Genesis& genesis, const ledger::ForkPoint& point) {
    genesis.timestamp = point.header.timestamp;
    // Where gas is free, it stays free.
    if (point.header.base_fee_per_gas.is_zero())
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = U256{};
}

Status create(ForkedStore& store, const chain::Genesis& genesis, const RemotePtr& remote) {
    for (size_t column = 0; column < env::column_count; ++column)
        ledger::erase_column(store, static_cast<env::Column>(column));
    store.stand_on(remote);
    if (remote == nullptr) return ledger::Ledger::create(store, genesis);
    ledger::create_forked(store, genesis, remote->point());
    return {};
}

Status resume(ForkedStore& store, const chain::Genesis& genesis, Options options) {
    const auto from = ledger::forked_from(store);
    if (!from && options.http.url.empty()) return {};
    if (!from)
        return fail(errc::other_fork,
                    "the stored ledger is no fork: leave out --fork-url, or use another folder");
    if (options.http.url.empty())
        return fail(
            errc::other_fork,
            fmt::format("the stored ledger continues from block {} of chain {}: name a node "
                        "of that network with --fork-url",
                        from->height, from->chain_id));
    if (options.block.value_or(from->height.value) != from->height.value)
        return fail(errc::other_fork,
                    fmt::format("the stored ledger continues from block {}: leave "
                                "out --fork-block, or use another folder",
                                from->height));
    options.block = from->height.value;
    auto remote = TRY(connect(options, genesis));
    if (remote->point().hash != from->hash)
        return fail(errc::other_fork,
                    fmt::format("block {} of {} has another hash than the one that the stored "
                                "ledger continues from",
                                from->height, remote->node_name()));
    store.stand_on(std::move(remote));
    return {};
}

}  // namespace holdfast::dev::fork

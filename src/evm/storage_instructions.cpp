// SLOAD and SSTORE: the price depends on the slot's value when the transaction began. [EIP-2200],
// [EIP-2929], [EIP-3529]
#include "evm/arithmetic.h"
#include "evm/rare_instructions.h"

namespace holdfast::evm {
namespace {

struct Prices {
    Revision since;
    bool by_original;  ///< else only the present and the next value count
    int64_t load, set, reset, clear_refund;
};
constexpr std::array price_list{
    Prices{Revision::london, true, 100, 20'000, 2'900, 4'800},
    Prices{Revision::berlin, true, 100, 20'000, 2'900, 15'000},
    Prices{Revision::istanbul, true, 800, 20'000, 5'000, 15'000},
    Prices{Revision::petersburg, false, 200, 20'000, 5'000, 15'000},
    Prices{Revision::constantinople, true, 200, 20'000, 5'000, 15'000},
    Prices{Revision::tangerine_whistle, false, 200, 20'000, 5'000, 15'000},
    Prices{Revision::frontier, false, 50, 20'000, 5'000, 15'000},
};
constexpr int64_t cold_slot_gas = 2'100;

const Prices& prices_of(Revision revision) {
    return *std::ranges::find_if(price_list,
                                 [&](const Prices& it) { return revision >= it.since; });
}

struct Cost {
    int64_t gas = 0;
    int64_t refund = 0;  ///< negative: takes back an earlier refund
};

Cost cost_of_write(const Prices& prices, const U256& original, const U256& now, const U256& next) {
    if (!prices.by_original) {
        if (now.is_zero() && !next.is_zero()) return {prices.set, 0};
        return {prices.reset, !now.is_zero() && next.is_zero() ? prices.clear_refund : 0};
    }
    if (now == next) return {prices.load, 0};
    if (original == now) {
        if (original.is_zero()) return {prices.set, 0};
        return {prices.reset, next.is_zero() ? prices.clear_refund : 0};
    }
    Cost cost{prices.load, 0};
    if (!original.is_zero()) {
        if (now.is_zero()) cost.refund -= prices.clear_refund;
        if (next.is_zero()) cost.refund += prices.clear_refund;
    }
    if (original == next)
        cost.refund += (original.is_zero() ? prices.set : prices.reset) - prices.load;
    return cost;
}

int64_t first_access(Execution& execution, const Address& address, const Hash32& key) {
    return execution.revision() >= Revision::berlin && execution.host().access(address, key)
               ? cold_slot_gas
               : 0;
}

}  // namespace

Exit run_sload(Registers& r, Frame& frame, Execution& execution) {
    const Address& address = frame.message.recipient;
    const Hash32 key = to_hash(*r.top);
    const int64_t cold = first_access(execution, address, key);
    r.gas -= cold != 0 ? cold : prices_of(execution.revision()).load;
    if (r.gas < 0) return Exit::out_of_gas;
    *r.top = execution.host().storage(address, key);
    return Exit::none;
}

Exit run_sstore(Registers& r, Frame& frame, Execution& execution) {
    if (frame.message.is_static) return Exit::is_static;
    // A contract that was only sent money must not write with the gas that came with it.
    if (execution.revision() >= Revision::istanbul && r.gas <= stipend) return Exit::out_of_gas;
    const Address& address = frame.message.recipient;
    const Hash32 key = to_hash(r.top[0]);
    const U256 next = r.top[-1];
    r.top -= 2;
    Host& host = execution.host();
    r.gas -= first_access(execution, address, key);
    const Cost cost =
        cost_of_write(prices_of(execution.revision()), host.original_storage(address, key),
                      host.storage(address, key), next);
    r.gas -= cost.gas;
    if (r.gas < 0) return Exit::out_of_gas;
    if (cost.refund != 0) host.set_refund(host.refund() + static_cast<uint64_t>(cost.refund));
    host.set_storage(address, key, next);
    return Exit::none;
}

}  // namespace holdfast::evm

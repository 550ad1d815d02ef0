// How long a seal takes. Integers only: every compiler must draw the same.
#include "sim/world/miner.h"

#include "base/check.h"
#include "consensus/pow/pow.h"
#include "consensus/proof_of_work.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

constexpr unsigned spare_bits = 96;  ///< bits, as space for the factors

}  // namespace

/// With the power of all founders, the first target is met once in an interval.
uint64_t Miner::mean_us(const std::array<uint8_t, 32>& target) const {
    const Plan& plan = context_.plan;
    uint64_t whole = 0;
    for (uint64_t id = 1; id <= plan.nodes; ++id) whole += power(plan, NodeId(id));
    const uint64_t own = power(plan, machine_.id()) * machine_.hash_rate_;
    const U256 first = pow::config_for(context_.genesis).rules.genesis_target >> spare_bits;
    const U256 wanted = *U256::from_big_endian(target) >> spare_bits;
    const U256 mean = first * U256(plan.interval_us) * U256(1000 * whole) / (wanted * U256(own));
    return std::max<uint64_t>(1, mean.low64());
}

void Miner::seek(Bytes header, const consensus::Target& target,
                 std::function<void(uint64_t nonce)> found) {
    const uint64_t search = ++search_;
    Random rng = machine_.random("seal");
    const uint64_t after = 1 + exponential(rng, mean_us(target));
    machine_.handle_at(context_.schedule.now() + from_us(after),
                       [this, search, target, first = rng.next() >> 1, header = std::move(header),
                        found = std::move(found)] {
                           if (search != search_) return;
                           const auto nonce =
                               consensus::find_nonce(header, target, first, UINT64_MAX >> 1);
                           CHECK(nonce.has_value(), "sim: a target this easy is met");
                           hashes_ += *nonce - first + 1;
                           found(*nonce);
                       });
}

}  // namespace holdfast::sim

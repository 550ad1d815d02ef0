// The plan of a run: everything that will be done to a cluster, drawn before the run starts. It
// determines the run: the same plan gives the same run, bit for bit. As text, it is a scenario file
// that can be read and edited.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/number.h"
#include "base/result.h"
#include "base/time.h"
#include "sim/options/options.h"
#include "sim/plan/fault.h"

namespace holdfast::sim {

namespace errc {
inline constexpr Errc plan_malformed{"sim.plan_malformed"};  ///< the detail names line and word
inline constexpr Errc unknown_profile{"sim.unknown_profile"};
inline constexpr Errc bad_options{"sim.bad_options"};
}  // namespace errc

enum class OperationKind : uint8_t {
    transfer,
    conflict,
    read,
    excess,
    // Calls of the contracts of Byzantine agreement, about a candidate.
    stake,     ///< by its operator, or a holder that delegates; makes a newcomer a candidate
    unstake,   ///< takes stake back
    move,      ///< a holder's stake, from the candidate to `other`
    withdraw,  ///< stake that was taken back, once it may be paid out
    unjail,    ///< by its operator
    slander,   ///< a holder's accusation that proves nothing
};
inline constexpr size_t operation_kind_count = 10;

/// A transfer has the next nonce of its account, and is sent to other nodes until it is
/// acknowledged. `conflict` creates two with one nonce. `excess` tries to spend more than there is.
struct Operation {
    Duration at{};
    OperationKind kind{};
    uint64_t account = 0;
    NodeId node;  ///< the first one that it asks
    // For calls about candidates. There `account` is a holder, or 0 for the candidate's operator.
    NodeId candidate;
    NodeId other;
    uint64_t amount = 0;  ///< in thousandths of a unit of stake; 0: everything
    bool operator==(const Operation&) const = default;
};
constexpr bool is_about_stakes(OperationKind kind) {
    return kind >= OperationKind::stake;
}
inline constexpr uint64_t holders_max = 4;  ///< accounts that delegate have the numbers 1 to this

struct Plan {
    std::string engine = "raft", profile = "swarm";
    uint64_t seed = 0;
    uint64_t rules = 1;             ///< that genesis names
    uint64_t first_block = 0;       ///< above 0: the ledger continues another network
    uint64_t old = 0;               ///< nodes that know only the first rules, as a bit set
    uint64_t nodes = 3;             ///< founding members, ids 1 to this
    uint64_t spares = 0;            ///< more machines, which may be added
    Duration duration{60'000'000};  ///< the time with faults; then progress is demanded
    bool streams = true;            ///< sessions over connections; else bare messages
    uint64_t accounts = 8;
    uint64_t segment_bytes = 32 << 20;  ///< of journals: small segments are soon deleted
    uint64_t blocks_kept = 0;
    uint64_t archive_range_bytes = 0, block_bytes_kept = 0;  ///< 0: the default, and all
    uint64_t log_bytes_retained = 1 << 20;  ///< small values cause block and snapshot syncs
    uint64_t delay_us = 500;                ///< mean one-way delay without faults
    uint64_t jitter_percent = 100;  ///< part of that delay that is random; at 0 all are equal
    uint64_t sync_us = 300;         ///< mean of a journal's sync without faults
    uint64_t execute_us = 100;      ///< mean time that a node takes for a block
    uint64_t outbid_percent = 0;    ///< of clients without an answer in time: they bid more
    uint64_t calls_percent = 0;     ///< of transfers: they call a contract (contracts.h)
    uint64_t private_ledgers = 0, ledger = 0;  ///< see private_plans.h
    // What long, old and untidy ledgers have. 0: nothing of it.
    uint64_t portions = 0;  ///< the factor of base/portion.h; windows and expiries shrink with it
    uint64_t pool_transactions = 0;  ///< that a pool holds
    uint64_t age_ms = 0;             ///< of the ledger and of all machines, when the run starts
    uint64_t operators = 0;      ///< so few run all members, each with one account for its reports
    uint64_t slate_percent = 0;  ///< of transfers: they call the contract of contracts.h
    uint64_t names_percent =
        0;  ///< of transfers, from rules 9 on: they have names, and repeat them
    uint64_t no_resend_percent =
        0;                   ///< of transfers, with pow: not sent again while a node has them
    uint64_t more_lies = 0;  ///< a dishonest node adds so many versions of a message
    // Only for bft, except `reporters`.
    uint64_t epoch_blocks = 256;
    uint64_t delta_us = 150'000;          ///< the message delay that its timers assume
    uint64_t weight_max = 1;              ///< weights of members are drawn up to this
    uint64_t byzantine = 0, devices = 0;  ///< bit sets: dishonest members; keys in devices
    uint64_t reporters = 0;  ///< nodes that can pay for reports to the ledger, as a bit set
    uint64_t evidence_epochs = 8;
    uint64_t misled_percent = 0;  ///< of an engine's steps: its host names random members as silent
    uint64_t alarms_percent = 0;  ///< of an engine's steps: it gets a false reason to skip a turn
    uint64_t unaware = 0;  ///< bit set: they drop requests to be skipped and notices, as 0.3.0 does
    std::string policy = "poa";
    // Only for the policies pos and dpos, as in genesis.
    uint64_t committee_max = 21, unbonding_epochs = 16;
    uint64_t block_reward = 0;
    uint64_t slash_per_mille = 50, accuser_per_mille = 0;
    uint64_t missed_per_mille = 500, jail_epochs = 4, offences_max = 2;
    // Only for pow.
    uint64_t interval_us = 2'000'000;    ///< scheduled time between blocks
    uint64_t half_life_us = 60'000'000;  ///< so far behind schedule, a block needs half the work
    uint64_t final_depth = 40;
    uint64_t power_max = 1;        ///< machines' shares of the mining power are drawn up to this
    uint64_t selfish_percent = 0;  ///< of all power: the last founder's, which mines selfishly

    uint64_t core = 0;  ///< nodes healed at the end, as a bit set (bit 0: node 1); 0: drawn by seed
    std::vector<Fault> faults;          ///< by time
    std::vector<Operation> operations;  ///< by time
    bool operator==(const Plan&) const = default;
    [[nodiscard]] bool lies(NodeId node) const {
        return node.value <= nodes && is_in(byzantine, node);
    }
    [[nodiscard]] bool reports(NodeId node) const { return is_in(reporters, node); }
    [[nodiscard]] bool is_old(NodeId node) const { return is_in(old, node); }
    /// The first member that has the same operator.
    [[nodiscard]] NodeId first_of_operator(NodeId node) const {
        return operators == 0 ? node : NodeId(1 + (node.value - 1) % operators);
    }
    static bool is_in(uint64_t set, NodeId node) {
        return node.value >= 1 && (set >> (node.value - 1) & 1) != 0;
    }
    [[nodiscard]] bool has_stakes() const { return engine == "bft" && policy != "poa"; }
    [[nodiscard]] bool is_pow() const { return engine == "pow"; }
    [[nodiscard]] bool is_private_ledger() const { return engine == "hosted"; }
};

/// Swarm testing [Groce 2012]: draws which classes of faults this seed has, then their rates, then
/// each fault. Errors: unknown_profile, bad_options.
Result<Plan> draw_plan(const PlanOptions& options);

std::string to_text(const Plan& plan);
/// Errors: plan_malformed.
Result<Plan> parse_plan(std::string_view text);
std::string_view to_string(FaultKind kind);
std::string_view to_string(OperationKind kind);
/// One fault as a sentence: "at 12.3 s node 3 loses power for 400 ms".
std::string describe(const Fault& fault);

}  // namespace holdfast::sim

// Every honest node has much the same evidence, and one report is enough. So each node waits for
// its turn, and then checks whether the ledger has the evidence already.
#include "node/members/reporter.h"

#include "ledger/contracts/faults/evidence_contract.h"
#include "ledger/queries/member_faults.h"

namespace holdfast::node {
namespace {

constexpr size_t pending_reports_max = 64;
/// The time between the turns of two members. It is long enough for a report to be executed.
constexpr Duration turn_length = 1s;
/// Evidence expires after a number of blocks. So a node waits for its turn at most this long for
/// each block that is left. Real blocks take longer, which leaves time to submit the report.
constexpr Duration wait_for_a_block = 1ms;
/// The pause before a report that was not executed is submitted again: shorter if it would expire.
constexpr Duration again_least = 1s, again_most = 10s;
constexpr uint64_t report_gas = 300'000;

/// For how many more blocks the ledger accepts the evidence.
uint64_t blocks_left(const Context& context, const chain::Evidence& evidence) {
    const chain::BftParameters& bft = context.genesis.bft;
    const uint64_t last_epoch = evidence.first.statement.epoch + bft.evidence_epochs_max;
    const uint64_t last = (last_epoch + 1) * bft.epoch_blocks;
    return last - std::min(last, context.head.number.value);
}

}  // namespace

void Reporter::on_accuse(ByteView bytes) {
    const auto evidence = chain::decode_evidence(bytes);
    if (!evidence || reports_.size() >= pending_reports_max) return;
    const chain::Statement& offence = evidence->first.statement;
    context_.log().warn("node", "member {} contradicts itself in view {} of epoch {}: {}",
                        evidence->offender, offence.view, offence.epoch,
                        context_.config.report_key
                            ? "the ledger will hear of it"
                            : "no report_key is configured, so others must report it");
    if (!context_.config.report_key) return;
    const Duration wait = std::min<Duration>(turn_length * context_.place(),
                                             wait_for_a_block * blocks_left(context_, *evidence));
    const Instant due = context_.now() + wait;
    const auto at = std::ranges::upper_bound(reports_, due, {}, &Report::due);
    reports_.insert(at, {*evidence, due});
}

void Reporter::on_tick() {
    while (!reports_.empty() && reports_.front().due <= context_.now()) {
        Report report = reports_.front();
        reports_.pop_front();
        if (blocks_left(context_, report.evidence) == 0 ||
            ledger::was_proven(context_.reader(), report.evidence))
            continue;
        payer_.try_pay({.to = ledger::faults_address(),
                        .data = ledger::encode_accuse(report.evidence),
                        .gas = report_gas},
                       fmt::format("a report of member {}'s guilt", report.evidence.offender));
        const Duration left = wait_for_a_block * blocks_left(context_, report.evidence);
        report.due = context_.now() + std::clamp(left, again_least, again_most);
        reports_.insert(std::ranges::upper_bound(reports_, report.due, {}, &Report::due), report);
    }
}

std::optional<Instant> Reporter::deadline() const {
    if (reports_.empty()) return std::nullopt;
    return reports_.front().due;
}

}  // namespace holdfast::node

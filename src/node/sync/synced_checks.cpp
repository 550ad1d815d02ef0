// Checks that arrive while a job runs are collected, and become the next job.
#include "node/sync/synced_checks.h"

#include "chain/genesis/terms.h"

namespace holdfast::node {
namespace {

/// A larger job is no cheaper for each check, and would leave other workers idle.
constexpr size_t checks_in_job = 64;

}  // namespace

void SyncedChecks::add(const std::shared_ptr<PipelineItem>& item) {
    const auto& transactions = item->payload->transactions;
    for (size_t i = 0; i < transactions.size(); ++i)
        if (!transactions[i]) queue({.item = item, .transaction = i});
    const auto& certificate = item->certificate;
    if (certificate && !item->certified_by && certificate->height == item->ordered.height &&
        certificate->block_hash == item->expected_hash)
        queue({.item = item, .transaction = std::nullopt});
    if (jobs_ == 0) start_job();
    if (item->checks_open > 0) return;
    item->prepared = true;
    prepared_();
}

void SyncedChecks::queue(Check check) {
    ++check.item->checks_open;
    waiting_.push_back(std::move(check));
    if (waiting_.size() == checks_in_job) start_job();
}

// Certificates are checked against the members of this moment, but an earlier block in the pipeline
// may change the members. So each item notes the set that its certificate matched. The pipeline
// discards that result if other members are in force at the block's turn, and the attestor then
// checks the certificate against those.
void SyncedChecks::start_job() {
    if (waiting_.empty()) return;
    const auto checks = std::make_shared<const std::vector<Check>>(std::exchange(waiting_, {}));
    ++jobs_;
    context_.ports.lanes.run(
        env::Lane::verify,
        [checks, rules = chain::loosest_rules(context_.genesis), instance = context_.instance,
         members = std::make_shared<const chain::MemberSet>(context_.members),
         keys = context_.voting_keys, quorum = context_.genesis.quorum_rule()] {
            std::vector<UnknownSender> unknown;
            for (const auto& [item, index] : *checks)
                if (index) unknown.push_back({item->payload.get(), *index});
            recover_senders(unknown, rules);
            for (const auto& [item, index] : *checks)
                if (!index && chain::verify_certificate(*item->certificate, *members, instance,
                                                        quorum, *keys))
                    item->certified_by = members;
        },
        [this, checks] {
            for (const auto& [item, index] : *checks) {
                if (index)
                    ++context_.counters.signatures_recovered;
                else
                    context_.counters.signatures_verified += item->certificate->signatures.size();
                item->prepared = --item->checks_open == 0;
            }
            if (--jobs_ == 0) start_job();
            prepared_();
        });
}

}  // namespace holdfast::node

// Node 1 has all blocks. Node 2 can prune, lose its disk, or be left behind.
#include "sim/combined/auditor_reader.h"

#include <algorithm>

#include <fmt/format.h>

#include "ledger/contracts/abi.h"
#include "ledger/queries/prove_run.h"
#include "private/auditor/errors.h"
#include "sim/combined/link_steps.h"
#include "sim/private/member_setup.h"

namespace holdfast::sim {
namespace {

class MachineServer final : public auditor::Server {
  public:
    MachineServer(const LedgerSite& site, NodeId id) : site_(site), id_(id) {}

    [[nodiscard]] std::string name() const override { return fmt::format("node {}", id_); }
    Result<chain::Genesis> genesis() override { return site_.genesis(); }
    Result<chain::HeadProof> head(Height after, const Hash32& instance) override {
        return ledger::prove_head(TRY(reader()), after, instance);
    }
    Result<chain::BlockRun> run(const chain::RunQuery& query) override {
        return ledger::prove_run(TRY(reader()), query);
    }

  private:
    [[nodiscard]] Result<ledger::LedgerView> reader() const {
        if (!site_.machine(id_).up()) return fail(auditor::errc::stale, "it is down");
        return ledger::reader_at_head(site_.machine(id_).store_disk());
    }

    const LedgerSite& site_;
    NodeId id_;
};

bool is_same_post(const group::Post& one, const group::Post& other) {
    return one.place() == other.place() && one.block.hash == other.block.hash &&
           one.sender == other.sender && one.nonce == other.nonce && one.data == other.data;
}

}  // namespace

AuditorReader::AuditorReader(const LedgerSite& shared, Script& script)
    : shared_(shared), script_(script) {
    restart();
}

void AuditorReader::restart() {
    ledger_.emplace(auditor::ProvenLedger::Setup{
        .genesis = shared_.id(),
        .inbox = inbox_address(1),
        .post_topic = ledger::abi::topic("holdfast private post"),
        .servers = {std::make_shared<MachineServer>(shared_, NodeId(1)),
                    std::make_shared<MachineServer>(shared_, NodeId(2))},
        .records = records_in(records_),
        .now = [this] { return Instant(script_.now()); },
        .clock_s = [this] { return clock_s(shared_); },
        .warn = [](const Error&) {}});
}

// A restart can discard a recovery that it has followed. Then its operator joins again.
void AuditorReader::read() {
    const Status done = read_new_posts();
    problem_ = done ? "" : describe(done.error());
    if (done || done.error().code != auditor::errc::other_history) return;
    script_.count("auditor joined again");
    records_.clear();
    restart();
}

Status AuditorReader::read_new_posts() {
    const uint64_t newest = TRY(ledger_->newest(false)).number;
    const auto recoveries = TRY(ledger_->recoveries());
    const Hash32 recovery = recoveries.empty() ? Hash32{} : recoveries.back().name;
    if (std::exchange(recovery_, recovery) != recovery) {
        script_.count("auditor followed a recovery or restart");
        posts_.clear();
        read_upto_ = 0;
    }
    while (read_upto_ < newest) {
        const group::TxPosition after =
            posts_.empty() ? group::TxPosition{} : posts_.back().place();
        auto found = TRY(ledger_->posts(after, newest));
        if (found.empty()) read_upto_ = newest;
        std::ranges::move(found, std::back_inserter(posts_));
    }
    return {};
}

void AuditorReader::check(const InboxHistory& inbox) {
    const size_t count = inbox.all().size();
    const auto has_all = [&] { return posts_.size() >= count; };
    if (!script_.wait(2 * auditor::Servers::passed_over_for, has_all))
        return script_.violate("audited", fmt::format("an auditor stays at block {}: {}; {}",
                                                      read_upto_, problem_, ledger_->note()));
    for (size_t i = 0; i < count; ++i)
        if (!is_same_post(posts_[i], inbox.all()[i].post))
            return script_.violate("audited", fmt::format("an auditor has another post {}", i));
    script_.count("auditor ended with all posts");
}

}  // namespace holdfast::sim

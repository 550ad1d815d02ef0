// Without the index, finding logs is only slower: so no failure here stops the node.
#include "log_index/follower.h"

#include <sys/resource.h>
#include <unistd.h>

#include "stages/stages.h"

namespace holdfast::log_index {
namespace {

constexpr std::chrono::seconds between_looks{10};
constexpr int modest = 10;

}  // namespace

Follower::Follower(LogIndex& index, std::function<ledger::LedgerView()> read, Logger logger)
    : index_(index), read_(std::move(read)), logger_(std::move(logger)) {
    thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

void Follower::run(const std::stop_token& stop) {
    stages::begin_thread("log index", stages::Stage::index);
    ::setpriority(PRIO_PROCESS, 0, modest);  // on Linux: of this thread
    const Status done = follow(stop);
    if (!done)
        logger_.warn("api",
                     "the index of logs ends here, and eth_getLogs takes longer from here on: {}",
                     describe(done.error()));
}

Status Follower::follow(const std::stop_token& stop) {
    TRY(index_.open(read_()));
    while (!stop.stop_requested()) {
        const auto has_advanced = TRY(index_.index_next(read_()));
        if (has_advanced) continue;
        UniqueLock lock(mutex_);
        waiting_.wait_for(lock.native(), stop, between_looks, [] { return false; });
    }
    return {};
}

}  // namespace holdfast::log_index

// The loop of a real server.
#include "api/http/asio_loop.h"

#include <boost/asio/dispatch.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>

#include "stages/stages.h"

namespace holdfast::api {

namespace asio = boost::asio;

AsioLoop::AsioLoop(std::shared_ptr<Workers> workers) : workers_(std::move(workers)) {}

AsioLoop::~AsioLoop() {
    stop();
}

void AsioLoop::start() {
    thread_ = std::thread([this] {
        stages::begin_thread("api", stages::Stage::api);
        const auto guard = asio::make_work_guard(context_);
        context_.run();
    });
}

void AsioLoop::stop() {
    stopped_ = true;
    context_.stop();
    if (thread_.joinable()) thread_.join();
}

void AsioLoop::post(std::function<void()> work) {
    if (!stopped_) asio::post(context_, std::move(work));
}

void AsioLoop::dispatch(std::function<void()> work) {
    if (!stopped_) asio::dispatch(context_, std::move(work));
}

bool AsioLoop::run(Work kind, std::function<void()> work) {
    return workers_->run(kind, std::move(work));
}

Instant AsioLoop::now() const {
    return Instant(
        std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now().time_since_epoch()));
}

size_t AsioLoop::queued(Work kind) const {
    return workers_->queued(kind);
}

}  // namespace holdfast::api

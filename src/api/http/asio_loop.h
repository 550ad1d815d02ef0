// A loop of a real server: one thread of Asio for sockets, and the workers that all loops share.
#pragma once

#include <atomic>
#include <thread>

#include <boost/asio/io_context.hpp>

#include "api/service/loop.h"
#include "api/service/workers.h"

namespace holdfast::api {

/// Pending handlers own sessions, which own the service, which has only a weak pointer to the loop.
/// So the server is the loop's single owner, and there is no cycle of ownership.
class AsioLoop : public Loop {
  public:
    explicit AsioLoop(std::shared_ptr<Workers> workers);
    ~AsioLoop() override;
    AsioLoop(const AsioLoop&) = delete;
    AsioLoop& operator=(const AsioLoop&) = delete;

    void start();
    /// Stops the loop's own thread, and waits for it.
    void stop();

    void post(std::function<void()> work) override;
    void dispatch(std::function<void()> work) override;
    [[nodiscard]] bool run(Work kind, std::function<void()> work) override;
    [[nodiscard]] Instant now() const override;
    [[nodiscard]] size_t queued(Work kind) const override;

    [[nodiscard]] boost::asio::io_context& context() { return context_; }

  private:
    boost::asio::io_context context_{1};
    std::shared_ptr<Workers> workers_;
    std::atomic<bool> stopped_{false};
    std::thread thread_;
};

}  // namespace holdfast::api

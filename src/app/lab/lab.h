// The server behind the page "Break it", which `holdfast local` runs as the parent of all nodes. No
// node has such routes, and no ledger that is not for development gets them.
#pragma once

#include <functional>
#include <memory>

#include "app/lab/local_cluster.h"

namespace holdfast::app {

/// Use it on the main thread: children end with the thread that started them.
class Lab {
  public:
    /// Takes a port, and sets what the nodes need: call it before they start. The clusters outlive
    /// the lab. Another thread calls `wake` when there is `work`. Errors: errc::lab_off.
    static Result<std::unique_ptr<Lab>> open(const std::vector<LocalCluster*>& clusters,
                                             std::function<void()> wake);
    virtual ~Lab() = default;

    /// "http://127.0.0.1:8554"
    [[nodiscard]] virtual std::string address() const = 0;
    /// Call it once the nodes run.
    virtual void serve() = 0;
    /// Carries out the commands that wait. Call it after `wake`, and about once a second.
    virtual void work() = 0;
    /// Whether a node of the clusters is down because a page asked for that.
    [[nodiscard]] virtual bool has_killed() const = 0;
};

}  // namespace holdfast::app

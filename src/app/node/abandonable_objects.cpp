// A thread that is left behind owns everything that it uses.
#include "app/node/abandonable_objects.h"

#include <future>
#include <thread>

#include "storage/files.h"

namespace holdfast::app {
namespace {

class AbandonableObjects final : public storage::Objects {
  public:
    AbandonableObjects(std::shared_ptr<Objects> below, std::function<bool()> is_stopping)
        : below_(std::move(below)), is_stopping_(std::move(is_stopping)) {}

    Status put(const std::string& name, ByteView bytes) override {
        return call([name, copy = to_bytes(bytes)](Objects& to) { return to.put(name, copy); });
    }
    Result<bool> put_new(const std::string& name, ByteView bytes) override {
        return call([name, copy = to_bytes(bytes)](Objects& to) { return to.put_new(name, copy); });
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        return call([name](Objects& from) { return from.get(name); });
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string& folder) override {
        return call([folder](Objects& from) { return from.names_in(folder); });
    }
    Status remove(const std::string& name) override {
        return call([name](Objects& from) { return from.remove(name); });
    }
    Status remove_all(const std::string& folder) override {
        return call([folder](Objects& from) { return from.remove_all(folder); });
    }

  private:
    template <class Call, class Outcome = std::invoke_result_t<Call, Objects&>>
    Outcome call(Call work) {
        constexpr Duration look_interval = 50ms;
        if (is_abandoned_ || is_stopping_()) return abandon();
        std::packaged_task<Outcome()> task(
            [below = below_, work = std::move(work)] { return work(*below); });
        std::future<Outcome> outcome = task.get_future();
        std::thread thread;
        try {
            thread = std::thread(std::move(task));
        } catch (const std::system_error& error) {
            return fail(storage::errc::cannot_write, std::string("no thread: ") + error.what());
        }
        while (outcome.wait_for(look_interval) != std::future_status::ready)
            if (is_stopping_()) {
                thread.detach();
                return abandon();
            }
        thread.join();
        return outcome.get();
    }
    std::unexpected<Error> abandon() {
        is_abandoned_ = true;
        return fail(storage::errc::cannot_write, "the node has stopped waiting for the folder");
    }

    std::shared_ptr<Objects> below_;
    std::function<bool()> is_stopping_;
    bool is_abandoned_ = false;  ///< another thread may still use `below_`
};

}  // namespace

std::unique_ptr<storage::Objects> abandonable(std::shared_ptr<storage::Objects> below,
                                              std::function<bool()> is_stopping) {
    return std::make_unique<AbandonableObjects>(std::move(below), std::move(is_stopping));
}

}  // namespace holdfast::app

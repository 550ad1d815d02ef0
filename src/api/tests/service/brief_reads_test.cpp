// The thread with the sockets does reads of a few records itself, unless they take too long.
#include "api/methods/rpc.h"
#include "api/testing/test_backend.h"

namespace holdfast::api::testing {
namespace {

class CountingLoop : public Loop {
  public:
    void post(std::function<void()> work) override { work(); }
    void dispatch(std::function<void()> work) override { work(); }
    bool run(Work, std::function<void()> work) override {
        ++for_workers;
        work();
        return true;
    }
    [[nodiscard]] Instant now() const override { return clock; }
    [[nodiscard]] size_t queued(Work) const override { return 0; }

    Instant clock;
    size_t for_workers = 0;
};

class Disk : public TestBackend {
  public:
    explicit Disk(CountingLoop& loop) : loop_(loop) {}
    [[nodiscard]] ledger::LedgerView reader() const override {
        loop_.clock += takes;
        return TestBackend::reader();
    }
    Duration takes{};

  private:
    CountingLoop& loop_;
};

class BriefReads : public ::testing::Test {
  protected:
    /// Returns how many reads went to workers.
    size_t send_request(std::string_view method, size_t times = 1) {
        const std::string one = fmt::format(
            R"({{"jsonrpc":"2.0","id":1,"method":"{}","params":["0x{:040x}","latest"]}})", method,
            5);
        std::string body = "[" + one;
        for (size_t i = 1; i < times; ++i) body += "," + one;
        const size_t before = loop->for_workers;
        size_t responded = 0;
        serve_rpc(*service, body + "]", {}, [&](const std::string& text) {
            for (size_t at = text.find("jsonrpc"); at != std::string::npos;
                 at = text.find("jsonrpc", at + 1))
                ++responded;
        });
        EXPECT_EQ(responded, times);
        return loop->for_workers - before;
    }

    std::shared_ptr<CountingLoop> loop = std::make_shared<CountingLoop>();
    Disk disk{*loop};
    std::shared_ptr<Service> service =
        std::make_shared<Service>(ServerConfig{}, disk, Logger{}, loop);
};

TEST_F(BriefReads, NeedNoWorker) {
    EXPECT_EQ(send_request("eth_getBalance", 100), 0U);
    EXPECT_EQ(send_request("eth_getTransactionCount"), 0U);
    EXPECT_EQ(send_request("eth_getProof"), 1U) << "even to refuse it";
}

TEST_F(BriefReads, GoToWorkersOnceTheDiskHasBeenSlow) {
    disk.takes = 2ms;
    EXPECT_EQ(send_request("eth_getBalance", 10), 7U)
        << "six milliseconds are more than the five there are";
    service->tick();
    EXPECT_EQ(send_request("eth_getBalance", 10), 8U) << "the one too many lacks now";
    disk.takes = 50ms;
    service->tick();
    EXPECT_EQ(send_request("eth_getBalance"), 0U);
    disk.takes = 1ms;
    for (int tick = 0; tick < 9; ++tick) {
        service->tick();
        EXPECT_EQ(send_request("eth_getBalance"), 1U)
            << "as long as what that took is not made up for";
    }
    service->tick();
    EXPECT_EQ(send_request("eth_getBalance"), 0U);
}

}  // namespace
}  // namespace holdfast::api::testing

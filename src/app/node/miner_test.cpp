// The miner's threads find a nonce, report it once, and stop at once.
#include "app/node/miner.h"

#include <future>

#include <gtest/gtest.h>

#include "consensus/proof_of_work.h"

namespace holdfast::app {
namespace {

using namespace std::chrono_literals;

consensus::Target target_of(uint8_t first_byte, uint8_t second_byte = 0xff) {
    consensus::Target target{};
    target.fill(0xff);
    target[0] = first_byte;
    target[1] = second_byte;
    return target;
}

TEST(ThreadMiner, FindsWhatSealsTheHeaderAndReportsItOnce) {
    ThreadMiner miner({.threads = 2}, [](const std::function<void()>& call) { call(); });
    for (uint8_t i = 0; i < 20; ++i) {
        Bytes header(129, i);
        std::promise<uint64_t> promise;
        std::atomic<int> times = 0;
        miner.seek(header, target_of(0, 0x0f), [&](uint64_t nonce) {
            if (++times == 1) promise.set_value(nonce);
        });
        consensus::set_nonce(header, promise.get_future().get());
        EXPECT_TRUE(consensus::meets(consensus::seal_hash(header), target_of(0, 0x0f)));
        miner.stop();
        EXPECT_EQ(times, 1);
    }
}

TEST(ThreadMiner, LeavesOffAtOnce) {
    std::atomic<int> found = 0;
    ThreadMiner miner({.threads = 1}, [](const std::function<void()>& call) { call(); });
    miner.seek(Bytes(129, 1), consensus::Target{}, [&](uint64_t) { ++found; });  // there is none
    while (miner.hashes() == 0) std::this_thread::yield();
    miner.stop();
    std::promise<void> done;
    miner.seek(Bytes(129, 2), target_of(0xff), [&](uint64_t) { done.set_value(); });
    done.get_future().get();
    EXPECT_EQ(found, 0);
}

TEST(ThreadMiner, IsHeldBackWhereItIsReported) {
    ThreadMiner miner({.threads = 2, .hashes_per_second_max = 20'000},
                      [](const std::function<void()>& call) { call(); });
    const auto start = std::chrono::steady_clock::now();
    miner.seek(Bytes(129, 1), consensus::Target{}, [](uint64_t) {});
    while (miner.hashes() < 4'000) std::this_thread::sleep_for(1ms);
    EXPECT_GE(std::chrono::steady_clock::now() - start, 100ms);
}

}  // namespace
}  // namespace holdfast::app

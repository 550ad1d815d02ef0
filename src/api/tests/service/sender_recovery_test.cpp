// Batches of transactions on workers that the test controls: the size of each batch, the result for
// each caller, and that no item is left waiting.
#include "api/service/sender_recovery.h"

#include "api/service/loop.h"
#include "api/wire/rpc_error.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::api::testing {
namespace {

namespace led = ledger::testing;

class CalledWorkers : public Loop {
  public:
    void post(std::function<void()>) override {}
    void dispatch(std::function<void()>) override {}
    bool run(Work kind, std::function<void()> work) override {
        EXPECT_EQ(kind, Work::recover);
        if (refuses) return false;
        jobs.push_back(std::move(work));
        return true;
    }
    [[nodiscard]] Instant now() const override { return {}; }
    [[nodiscard]] size_t queued(Work) const override { return jobs.size(); }

    void work_once() {
        const auto job = std::move(jobs.front());
        jobs.pop_front();
        job();
    }
    std::deque<std::function<void()>> jobs;
    bool refuses = false;
};

class Senders : public ::testing::Test {
  protected:
    static Bytes transfer(uint64_t nonce) {
        return led::make_transaction(
                   {.from = nonce % 5, .nonce = nonce, .to = led::plain_address(5)})
            ->raw;
    }
    void send(Bytes raw) {
        senders->recover(raw, [this, raw](const Result<ledger::TransactionPtr>& recovered) {
            reported.push_back(raw);
            const auto alone = chain::recover_transaction(raw, rules);
            ASSERT_EQ(recovered.has_value(), alone.has_value());
            if (!alone) {
                EXPECT_EQ(recovered.error(), alone.error());
                return;
            }
            EXPECT_EQ((*recovered)->sender, alone->sender);
            EXPECT_EQ((*recovered)->hash, alone->hash);
            EXPECT_EQ((*recovered)->raw, raw);
        });
    }
    /// Runs the next job, and returns how many results it reports.
    size_t reported_by_next() {
        const size_t before = reported.size();
        workers->work_once();
        return reported.size() - before;
    }
    std::shared_ptr<SenderRecovery> with_limits(SenderRecovery::Limits limits) {
        return std::make_shared<SenderRecovery>(
            workers, [this] { return rules; }, limits,
            [this](const auto& /*valid*/) {
                if (during_next_batch) std::exchange(during_next_batch, {})();
                return [this](const auto& report_all) {
                    const size_t before = reported.size();
                    report_all();
                    together.push_back(reported.size() - before);
                };
            });
    }

    std::function<void()> during_next_batch;
    std::vector<size_t> together;
    chain::TxRules rules = led::make_genesis().tx_rules();
    std::shared_ptr<CalledWorkers> workers = std::make_shared<CalledWorkers>();
    std::shared_ptr<SenderRecovery> senders = with_limits({.batch = 64});
    std::vector<Bytes> reported;
};

TEST_F(Senders, AListCallsOneWorkerForEachBatch) {
    for (const size_t count : {size_t{64}, size_t{65}}) {
        std::vector<SenderRecovery::Item> items(
            count, {.raw = {}, .done = [this](const auto&) { reported.emplace_back(); }});
        senders->recover(std::move(items));
        ASSERT_EQ(workers->jobs.size(), count - 63);
        EXPECT_EQ(reported_by_next(), 64U);
    }
    EXPECT_EQ(reported_by_next(), 1U);
}

TEST_F(Senders, ALoneOneGoesAtOnce) {
    for (uint64_t nonce = 0; nonce < 3; ++nonce) {
        send(transfer(nonce));
        ASSERT_EQ(workers->jobs.size(), 1U);
        EXPECT_EQ(reported_by_next(), 1U);
        EXPECT_TRUE(workers->jobs.empty());
    }
}

TEST_F(Senders, TwoGoToTwoWorkers) {
    send(transfer(0));
    send(transfer(1));
    ASSERT_EQ(workers->jobs.size(), 2U);
    EXPECT_EQ(reported_by_next(), 1U);
    EXPECT_EQ(reported_by_next(), 1U);
}

TEST_F(Senders, WhatWaitsGoesTogetherAndEachGetsInOrderWhatItWouldGetAlone) {
    std::vector<Bytes> sent;
    for (uint64_t nonce = 0; nonce < 12; ++nonce) sent.push_back(transfer(nonce));
    sent[2].clear();
    sent[5].resize(20);
    sent[7] = led::make_transaction({.to = led::plain_address(5)}, 1)->raw;  // of another chain
    sent[9].back() ^= 1;
    for (const Bytes& raw : sent) send(raw);
    EXPECT_EQ(workers->jobs.size(), eager_workers);
    EXPECT_EQ(reported_by_next(), sent.size());
    EXPECT_EQ(reported, sent);
    EXPECT_EQ(reported_by_next(), 0U);
    EXPECT_TRUE(workers->jobs.empty());
}

TEST_F(Senders, AListIsReportedAtOnce) {
    for (uint64_t nonce = 0; nonce < 12; ++nonce) send(transfer(nonce));
    EXPECT_EQ(reported_by_next(), 12U);
    EXPECT_EQ(together, (std::vector<size_t>{12}));
}

TEST_F(Senders, MoreWorkersStartOnlyForFullBatches) {
    senders = with_limits({.batch = 4, .workers = 5});
    for (size_t count = 1; count <= 30; ++count) {
        send({});
        EXPECT_EQ(workers->jobs.size(), std::clamp<size_t>(count / 4, count == 1 ? 1 : 2, 5));
    }
    while (!workers->jobs.empty()) workers->work_once();
    EXPECT_EQ(reported.size(), 30U);
}

TEST_F(Senders, AFastBatchDoesNotOvertakeASlowOne) {
    const std::vector sent{transfer(0), transfer(1)};
    for (const Bytes& raw : sent) send(raw);
    during_next_batch = [this] { EXPECT_EQ(reported_by_next(), 0U); };
    workers->work_once();
    EXPECT_EQ(reported, sent);
}

TEST_F(Senders, AWorkerTakesSoManyAtMostAndAnotherJobTheRest) {
    for (size_t i = 0; i < 64 * 3 + 1; ++i) send(Bytes(i % 7));
    EXPECT_EQ(senders->waiting(), 193U);
    std::vector<size_t> lists;
    while (!workers->jobs.empty()) {
        lists.push_back(reported_by_next());
        EXPECT_LE(workers->jobs.size(), eager_workers);
    }
    EXPECT_EQ(lists, (std::vector<size_t>{64, 64, 64, 1}));
    EXPECT_EQ(senders->waiting(), 0U);
}

TEST_F(Senders, WithoutGainByTheListEachGoesAlone) {
    senders = with_limits({.batch = 1});
    for (uint64_t nonce = 0; nonce < 5; ++nonce) send(transfer(nonce));
    for (size_t i = 0; i < 5; ++i) EXPECT_EQ(reported_by_next(), 1U);
    EXPECT_TRUE(workers->jobs.empty());
}

TEST_F(Senders, WhatComesWhileAllAreBusyIsTakenByWhoeverIsDoneFirst) {
    const auto nothing = [](const Result<ledger::TransactionPtr>&) {};
    senders->recover({}, [&](const Result<ledger::TransactionPtr>&) {
        // This worker is busy, and now the other one is too.
        senders->recover({}, nothing);
        during_next_batch = [&] {
            for (int i = 0; i < 9; ++i) senders->recover({}, nothing);
            EXPECT_TRUE(workers->jobs.empty());
        };
        ASSERT_EQ(workers->jobs.size(), 1U);
        workers->work_once();
        EXPECT_EQ(workers->jobs.size(), 1U);
    });
    workers->work_once();
    EXPECT_EQ(senders->waiting(), 9U);
    ASSERT_EQ(workers->jobs.size(), 1U);
    workers->work_once();
    EXPECT_EQ(senders->waiting(), 0U);
    EXPECT_TRUE(workers->jobs.empty());
}

TEST_F(Senders, SoManyWaitAndTheNextIsRefusedAtOnce) {
    size_t responses = 0;
    std::vector<Error> refusals;
    const auto done = [&](const Result<ledger::TransactionPtr>& recovered) {
        ++responses;
        if (recovered.error().code == errc::overloaded) refusals.push_back(recovered.error());
    };
    for (size_t i = 0; i < worker_queue_max; ++i) senders->recover({}, done);
    EXPECT_EQ(responses, 0U);
    senders->recover({}, done);
    EXPECT_EQ(refusals, (std::vector<Error>{{errc::overloaded, "transactions"}}));
    workers->work_once();
    senders->recover({}, done);
    EXPECT_EQ(refusals.size(), 1U);
    while (!workers->jobs.empty()) workers->work_once();
    EXPECT_EQ(responses, worker_queue_max + 2);
}

TEST_F(Senders, WhereNoNodeWorksAnyMoreNoClientIsLeftWaiting) {
    std::vector<Errc> errors;
    const auto done = [&](const Result<ledger::TransactionPtr>& recovered) {
        errors.push_back(recovered.error().code);
    };
    workers->refuses = true;
    senders->recover({}, done);
    EXPECT_EQ(errors, (std::vector<Errc>{errc::overloaded}));
    workers.reset();
    senders->recover({}, done);
    EXPECT_EQ(errors.size(), 2U);
    EXPECT_EQ(senders->waiting(), 0U);
}

TEST_F(Senders, WhoeverIsAbandonedIsLetGoAndAJobLeftBehindFindsNothing) {
    auto held = std::make_shared<int>();
    const std::weak_ptr<int> seen = held;
    senders->recover({}, [held = std::move(held)](const Result<ledger::TransactionPtr>&) {
        ADD_FAILURE() << "told";
    });
    EXPECT_FALSE(seen.expired());
    senders->abandon();
    EXPECT_TRUE(seen.expired());
    senders.reset();
    workers->work_once();
}

}  // namespace
}  // namespace holdfast::api::testing

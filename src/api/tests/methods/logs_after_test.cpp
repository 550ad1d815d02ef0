// holdfast_logsAfter: pages, waiting, and cursors through each change of the history.
#include "api/methods/methods.h"
#include "api/service/pages.h"
#include "api/testing/test_followed_ledger.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::api::testing {
namespace {

class LogsAfter : public FollowedLedger {
  protected:
    explicit LogsAfter(chain::Genesis genesis = led::genesis_with_contracts())
        : FollowedLedger(std::move(genesis)) {}

    /// Calls it as a client does, which keeps each cursor that it gets.
    std::string next() {
        const json::value response = query("holdfast_logsAfter", {filter, cursor});
        std::string text = summary(response);
        if (text.contains("up to")) cursor = response.at("result").at("cursor");
        if (text != "api.cursor_discarded") return text;
        cursor = response.at("error").at("data").at("cursor");
        return fmt::format("back to {}", cursor.at("blockNumber").as_string().c_str());
    }
    Response wait(uint64_t wait_ms, const Caller& caller = {}) {
        Response response = send("holdfast_logsAfter", {filter, cursor, wait_ms}, caller);
        loop->drain();
        return response;
    }
    /// The ledger restarts from block `kept`. With `certified`, it has lost a member instead.
    void record_recovery(uint64_t kept, std::optional<uint64_t> certified = {}) {
        roll_back_to(kept);
        const ledger::LedgerView reader = backend.reader();
        chain::Recovery recovery{
            .instance = ledger::newest_instance(reader.view(), reader.genesis()),
            .certified = Height(certified.value_or(kept)),
            .height = Height(kept),
            .block = reader.block_hash(Height(kept)).value(),
            .members = backend.genesis().members};
        if (certified) {
            recovery.lost = {recovery.members.members.back()};
            recovery.members.members.pop_back();
        } else {
            recovery.between = {Hash32{}};
        }
        chain::Recoveries all = ledger::recoveries(reader.view());
        all.push_back(recovery);
        env::Batch batch;
        ledger::put_recoveries(batch, all);
        backend.history.store->write(std::move(batch));
        restart_service();
    }

    json::object filter;
    json::value cursor;
    const std::string other_hash = "0x" + std::string(64, '7');
};

TEST_F(LogsAfter, ReturnsWhatGetLogsDoesAndEachLogOnce) {
    EXPECT_EQ(next(), "0 up to 0x0");
    emit({2, 0, 3});
    filter["fromBlock"] = "0x0";
    EXPECT_EQ(query("holdfast_logsAfter", {filter}).at("result").at("logs"),
              query("eth_getLogs", {filter}).at("result"));
    EXPECT_EQ(next(), "5 up to 0x3");
    restart_service();
    EXPECT_EQ(next(), "0 up to 0x3");
    emit({1});
    filter["address"] = to_hex0x(led::plain_address(1).view());
    EXPECT_EQ(next(), "0 up to 0x4");
}

TEST_F(LogsAfter, StartsAtFromBlockWithoutACursor) {
    emit({1, 2, 4});
    for (const auto& [from, expected] : {std::pair{"0x2", "6 up to 0x3"},
                                         {"earliest", "7 up to 0x3"},
                                         {"latest", "4 up to 0x3"},
                                         {"0x4", "0 up to 0x3"},
                                         {"0x5", "api.cursor_ahead"}}) {
        cursor = nullptr;
        filter["fromBlock"] = from;
        EXPECT_EQ(next(), expected) << from;
    }
}

TEST_F(LogsAfter, GivesAHugeBlockItsOwnPage) {
    emit({1, 25'000, 0, 2});
    EXPECT_EQ(next(), "1 up to 0x1");
    EXPECT_EQ(next(), "25000 up to 0x3");
    EXPECT_EQ(next(), "2 up to 0x4");
}

TEST_F(LogsAfter, CrossesALongEmptyRangeWithoutWaiting) {
    for (size_t i = 0; i < page_blocks_max; ++i) emit({0});
    emit({1});
    EXPECT_EQ(summary(*wait(1000)), "0 up to 0x2710");
    next();
    EXPECT_EQ(next(), "1 up to 0x2711");
}

TEST_F(LogsAfter, CrossesMoreOfTheArchiveThanOneRequestMayRead) {
    constexpr uint64_t ranges = OldBlocks::ranges_max + 2;
    for (uint64_t i = 0; i <= ranges; ++i) emit({1});
    archive_upto(ranges);
    for (uint64_t i = 1; i < ranges; ++i) ASSERT_EQ(next(), fmt::format("1 up to {:#x}", i));
    EXPECT_EQ(next(), "2 up to 0x13");
}

TEST_F(LogsAfter, StopsAtADeletedBlockThatMayMatch) {
    emit({0, 1, 1});
    backend.history.ledger().prune(Height(3));
    restart_service();
    filter["fromBlock"] = "earliest";
    EXPECT_EQ(next(), "0 up to 0x1");
    EXPECT_EQ(next(), "api.pruned");
}

TEST_F(LogsAfter, DoesNotJudgeACursorThatASnapshotSkipped) {
    emit({1});
    next();
    skip_three_blocks();
    emit({2});
    EXPECT_EQ(next(), "api.pruned");
    cursor.at("blockNumber") = "0x2";
    EXPECT_EQ(next(), "api.pruned");
    cursor.at("blockNumber") = "0x4";
    cursor.at("blockHash") = to_hex0x(backend.reader().block_hash(Height(4))->view());
    EXPECT_EQ(next(), "2 up to 0x5");
}

TEST_F(LogsAfter, NamesWhatIsWrongWithItsParameters) {
    emit({1});
    next();
    const json::value good = cursor;
    const auto with = [&](std::string_view key, const json::value& value) {
        cursor = good;
        cursor.as_object()[key] = value;
        return next();
    };
    for (const char* key : {"instance", "blockNumber", "blockHash", "more"}) {
        EXPECT_EQ(with(key, other_hash.c_str()), "api.bad_cursor") << key;
        EXPECT_EQ(with(key, true), "api.bad_cursor") << key;
    }
    EXPECT_EQ(with("blockHash", nullptr), "api.bad_cursor");
    EXPECT_EQ(with("blockNumber", "0xffffffffffffffff"), "api.cursor_ahead");
    EXPECT_EQ(summary(query("holdfast_logsAfter", {filter, "0x1"})), "api.bad_cursor");
    EXPECT_EQ(summary(query("holdfast_logsAfter", {filter, good, -1})), "-32602");
    filter["toBlock"] = "latest";
    EXPECT_EQ(next(), "-32602");
}

TEST_F(LogsAfter, RewindsToTheFirstRestartThatACursorHasMissed) {
    emit({1});
    next();
    const json::value kept = cursor;
    emit({1, 1});
    next();
    const json::value of_genesis = cursor;
    record_recovery(1);
    EXPECT_EQ(next(), "back to 0x1");
    emit({2, 2, 2, 2});
    EXPECT_EQ(next(), "8 up to 0x5");
    record_recovery(4);
    emit({3});
    EXPECT_EQ(next(), "back to 0x4");
    EXPECT_EQ(next(), "3 up to 0x5");
    const json::value newest = std::exchange(cursor, of_genesis);
    EXPECT_EQ(next(), "back to 0x1");
    EXPECT_EQ(next(), "9 up to 0x5");
    cursor = kept;
    EXPECT_EQ(next(), "9 up to 0x5");
    EXPECT_EQ(cursor, newest);
}

TEST_F(LogsAfter, RewindsAtANodeThatHasNotReachedTheRestart) {
    emit({1, 1, 1});
    next();
    record_recovery(2);
    roll_back_to(1);
    restart_service();
    EXPECT_EQ(next(), "back to 0x2");
    EXPECT_EQ(next(), "api.cursor_ahead");
}

TEST_F(LogsAfter, RewindsBelowTheBlocksThatARecoveryMayHaveReplaced) {
    emit({1, 1, 1});
    next();
    roll_back_to(1);
    emit({5, 0});
    record_recovery(2, 1);
    EXPECT_EQ(next(), "back to 0x1");
    EXPECT_EQ(next(), "5 up to 0x2");
}

TEST_F(LogsAfter, WithoutAQuorumReturnsLogsButDeniesNothing) {
    emit({1});
    backend.current = fail(node::errc::no_leader);
    EXPECT_EQ(next(), "1 up to 0x1");
    EXPECT_EQ(next(), "node.no_leader");
    cursor.at("instance") = other_hash;
    EXPECT_EQ(next(), "api.cursor_ahead");
}

TEST_F(LogsAfter, RewindsToTheDeepestRevertOfADevelopmentNetwork) {
    emit({1, 1, 1, 1});
    next();
    roll_back_to(3);
    roll_back_to(1);
    emit({2, 2, 2});
    EXPECT_EQ(next(), "back to 0x1");
    EXPECT_EQ(next(), "6 up to 0x4");
}

TEST_F(LogsAfter, WithProofOfWorkFollowsFinalBlocks) {
    set_meta(ledger::keys::final, 0);
    emit({1, 2, 4});
    const Response response = wait(1000);
    set_meta(ledger::keys::final, 2);
    advance(logs_recheck_interval);
    EXPECT_EQ(summary(*response), "3 up to 0x2");
    next();
    set_meta(ledger::keys::final, 1);
    EXPECT_EQ(next(), "0 up to 0x2") << "another node has made it final";
    roll_back_to(1);
    emit({8});
    EXPECT_EQ(next(), "api.cursor_ahead") << "its block may return";
    set_meta(ledger::keys::final, 2);
    backend.current = fail(node::errc::no_leader);
    EXPECT_EQ(next(), "api.cursor_ahead");
    backend.current = {};
    const json::value replaced = cursor;
    EXPECT_EQ(next(), "back to 0x0");
    cursor = replaced;
    backend.history.ledger().prune(Height(2));
    EXPECT_EQ(next(), "api.bad_cursor");
}

TEST_F(LogsAfter, WaitsForTheFirstLog) {
    const Response response = wait(1000);
    emit({0});
    advance(logs_recheck_interval);
    EXPECT_EQ(summary(*response), "pending");
    emit({2});
    loop->drain();
    EXPECT_EQ(summary(*response), "2 up to 0x2");
}

TEST_F(LogsAfter, DoesNotDelayAServerThatStops) {
    const Response response = wait(9000);
    service->drain().begin();
    advance(tick_interval);
    EXPECT_EQ(summary(*response), "0 up to 0x0");
}

TEST_F(LogsAfter, SeesABlockThatCameJustBeforeTheWait) {
    const Response response = send("holdfast_logsAfter", {filter, cursor, 1000});
    loop->step();
    emit({1});
    loop->drain();
    EXPECT_EQ(summary(*response), "1 up to 0x1");
}

TEST_F(LogsAfter, StopsWaitingAtTheTimeLimitWithoutAClientAndWithoutAQuorum) {
    bool is_gone = false;
    const Response endless = wait(UINT64_MAX);
    const Response left = wait(9000, {.has_gone = [&] { return is_gone; }});
    is_gone = true;
    advance(logs_recheck_interval);
    EXPECT_NE(summary(*left), "pending");
    emit({0});
    advance(std::chrono::milliseconds(service->config().request_timeout_ms));
    EXPECT_EQ(summary(*endless), "0 up to 0x1");
    const Response cut_off = wait(9000);
    backend.current = fail(node::errc::no_leader);
    advance(logs_recheck_interval);
    EXPECT_EQ(summary(*cut_off), "node.no_leader");
}

TEST_F(LogsAfter, LimitsTheCallsThatWait) {
    for (size_t i = 0; i < log_waiters_max; ++i) ASSERT_EQ(summary(*wait(100)), "pending");
    EXPECT_EQ(summary(*wait(100)), "api.overloaded");
    advance(100ms);
    EXPECT_EQ(summary(*wait(100)), "pending");
}

struct LogsAfterForReaders : LogsAfter {
    LogsAfterForReaders() : LogsAfter(led::genesis_with_rights(ledger::reader_role)) {}
};

TEST_F(LogsAfterForReaders, ShowsNoLogThatIsNewerThanTheCheckOfTheRight) {
    const Response response = wait(1000);
    emit({1});
    loop->drain();
    EXPECT_EQ(summary(*response), "0 up to 0x0");
    EXPECT_EQ(summary(*wait(1000)), "1 up to 0x1");
}

}  // namespace
}  // namespace holdfast::api::testing

// Which requests and commands the lab refuses, and under which name.
#include "app/lab/server.h"

#include <gtest/gtest.h>

#include "app/lab/command.h"

namespace holdfast::app {
namespace {

std::string_view verdict_on(const std::function<void(LabRequest&)>& change) {
    LabRequest request{.method = "POST",
                       .path = "/lab/local/commands",
                       .host = "127.0.0.1:8554",
                       .origin = "http://127.0.0.1:8554",
                       .fetch_site = "same-origin",
                       .content_type = "application/json; charset=utf-8"};
    change(request);
    const Status status = check_guards(request);
    return status ? "taken" : status.error().code.name;
}

TEST(LabGuards, TakeTheOwnPageAndProgramsOnThisMachine) {
    EXPECT_EQ(verdict_on([](auto&) {}), "taken");
    EXPECT_EQ(verdict_on([](auto& one) { one.origin = one.fetch_site = ""; }), "taken");
    EXPECT_EQ(verdict_on([](auto& one) { one.origin = "http://" + (one.host = "localhost:9"); }),
              "taken");
}

TEST(LabGuards, RefuseOtherNamesAndOrigins) {
    for (const char* host : {"", "a.test:8554", "localhost.a.test", "127.0.0.1:1@a.test"})
        EXPECT_EQ(verdict_on([&](auto& one) { one.origin = "http://" + (one.host = host); }),
                  "lab.forbidden")
            << host;
    for (const char* origin : {"null", "http://127.0.0.1:8545", "https://127.0.0.1:8554"})
        EXPECT_EQ(verdict_on([&](auto& one) { one.origin = origin; }), "lab.forbidden") << origin;
    for (const char* type : {"", "text/plain", "text/plain; application/json"})
        EXPECT_EQ(verdict_on([&](auto& one) { one.content_type = type; }), "lab.not_json") << type;
}

TEST(LabGuards, LetOtherPagesLinkToThePageAndNothingMore) {
    LabRequest link{.host = "127.0.0.1:8554", .fetch_site = "same-site"};
    EXPECT_TRUE(check_guards(link));
    link.path = "/lab/local/run";
    EXPECT_FALSE(check_guards(link));
}

TEST(LabCommands, AreReadOrRefusedByName) {
    const auto cut = parse_lab_command(R"({"do":"fault","kind":"oneway","member":2,"peer":3})");
    ASSERT_TRUE(cut);
    EXPECT_EQ(std::tuple(cut->kind, cut->ledger, cut->member, cut->peer),
              std::tuple(FaultKind::oneway, 0U, 2U, 3U));
    for (const char* bad :
         {"", "[]", "{}", R"({"do":7})", R"({"do":"fault","member":1})",
          R"({"do":"fault","kind":"kill"})", R"({"do":"fault","kind":"kill","member":1,"peer":2})",
          R"({"do":"heal","member":"1"})", R"({"do":"heal","member":0})",
          R"({"do":"heal","member":1.5})", R"({"do":"heal","ledger":-1})",
          R"({"do":"heal","peer":1})", R"({"do":"heal","member":1,"peer":1})",
          R"({"do":"write","text":"short"})"}) {
        const auto command = parse_lab_command(bad);
        ASSERT_FALSE(command) << bad;
        EXPECT_EQ(command.error().code.name, "lab.bad_command");
    }
}

}  // namespace
}  // namespace holdfast::app

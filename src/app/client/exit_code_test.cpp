// The manual has the exit codes and repairs of the program.
#include "app/client/exit_code.h"

#include <fstream>
#include <iterator>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

std::string errors_page() {
    std::ifstream in(std::string(HOLDFAST_SOURCE_DIR) + "/docs/reference/errors.md");
    return {std::istreambuf_iterator<char>(in), {}};
}

TEST(ExitCode, EveryAdviceIsDocumented) {
    const std::string document = errors_page();
    for (const Advice& advice : all_advice())
        EXPECT_NE(document.find(fmt::format("| `{}` | {} | {} | {} |", advice.name,
                                            static_cast<int>(advice.exit), advice.meaning,
                                            advice.repair)),
                  std::string::npos)
            << advice.name << " is stale: run scripts/write_reference.py";
}

TEST(ExitCode, AnExplanationNamesWhatItMeansAndWhatToDo) {
    const std::string line =
        explain({.code = Errc{"key.permissions"}, .detail = "voting.key has mode 0644"});
    EXPECT_EQ(line,
              "other users of this machine can read a key: voting.key has mode 0644 "
              "(key.permissions). Repair: remove their access: chmod 600 FILE");
    EXPECT_EQ(explain({.code = Errc{"made.up"}, .detail = "x"}), "made.up: x");
}

}  // namespace
}  // namespace holdfast::app

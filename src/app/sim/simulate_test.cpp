// The exit codes of the simulator are those of the manual.
#include "app/sim/simulate.h"

#include <fstream>
#include <iterator>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

TEST(ExitCode, EveryVerdictOfASimulationHasAnExitCodeOfItsOwn) {
    std::ifstream page("docs/reference/errors.md");
    const std::string document{std::istreambuf_iterator<char>(page), {}};
    const std::string_view meanings[] = {
        "all rules held", "a node crashed, failed an internal check or did not finish",
        "a safety rule was broken", "no progress, although a healthy majority was connected"};
    for (const sim::Verdict verdict :
         {sim::Verdict::held, sim::Verdict::crash, sim::Verdict::safety, sim::Verdict::liveness}) {
        const auto number = static_cast<size_t>(verdict);
        EXPECT_EQ(static_cast<size_t>(exit_of(verdict)), number) << to_string(verdict);
        EXPECT_NE(exit_of(verdict), ExitCode::usage);
        EXPECT_NE(document.find(fmt::format("| {} | {} |", number, meanings[number])),
                  std::string::npos)
            << meanings[number];
    }
}

}  // namespace
}  // namespace holdfast::app

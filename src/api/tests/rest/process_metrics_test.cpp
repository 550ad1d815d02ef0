// The metrics of this process, as a dashboard reads them.
#include "api/rest/process_metrics.h"

#include <ctime>

#include <gtest/gtest.h>

namespace holdfast::api {
namespace {

double value_of(const std::string& text, const std::string& name) {
    const size_t at = text.find("\nprocess_" + name + " ");
    return at == std::string::npos ? -1 : std::stod(text.substr(at + name.size() + 10));
}

TEST(ProcessMetrics, ReportWhatTheSystemKnowsOfThisProcess) {
    const std::string text = process_metrics();
    const double now = static_cast<double>(std::time(nullptr));
    EXPECT_GT(value_of(text, "start_time_seconds"), now - 86'400);
    EXPECT_LE(value_of(text, "start_time_seconds"), now + 1);
    EXPECT_GT(value_of(text, "resident_memory_bytes"), 1 << 20);
    EXPECT_GT(value_of(text, "virtual_memory_bytes"), value_of(text, "resident_memory_bytes"));
    EXPECT_GE(value_of(text, "open_fds"), 3);
    EXPECT_GE(value_of(text, "max_fds"), value_of(text, "open_fds"));
    EXPECT_GE(value_of(text, "cpu_seconds_total"), 0);
}

TEST(ProcessMetrics, LeaveOutWhatCannotBeRead) {
    const std::string text = process_metrics("/nonexistent");
    EXPECT_EQ(value_of(text, "open_fds"), -1);
    EXPECT_EQ(value_of(text, "start_time_seconds"), -1);
}

}  // namespace
}  // namespace holdfast::api

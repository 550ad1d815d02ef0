// How bench/run --faults controls a delay in a running node, and learns that it took effect. A file
// holds the delay in milliseconds. The file of the same name with ".log" gets one line for each
// delayed call.
#pragma once

#include <chrono>
#include <fstream>
#include <string>

namespace holdfast::bench {

/// Returns the delay for one call, and logs it unless it is zero. Without the file, it is zero.
inline std::chrono::milliseconds take_delay(const std::string& file) {
    long delay_ms = 0;
    std::ifstream(file) >> delay_ms;
    if (delay_ms > 0) std::ofstream(file + ".log", std::ios::app) << delay_ms << '\n';
    return std::chrono::milliseconds(delay_ms);
}

}  // namespace holdfast::bench

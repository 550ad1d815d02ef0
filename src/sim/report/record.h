// A run as a list of timed events in JSON, which the page "Break it" plays. The format is in
// src/console/stage/README.md. Recording only observes: it changes no run.
#pragma once

#include "sim/campaign/isolated.h"

namespace holdfast::sim {

struct RecordOptions {
    std::string command;  ///< that runs it again
    /// Called once for each run: at its end, or when production code fails a CHECK.
    std::function<void(const std::string& json)> save;
    size_t events_max = 400'000;  ///< the record of a longer run ends there, and says so
};

/// Runs plans as `run` does, and records them.
Runner recording(Runner run, RecordOptions options);

}  // namespace holdfast::sim

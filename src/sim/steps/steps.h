// A run as steps of a specification: see README.md. Writing them only observes, and judges nothing.
#pragma once

#include <map>
#include <string>

#include <fmt/format.h>

#include "sim/campaign/isolated.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

struct SpecTraceOptions {
    /// True: the runner runs linked ledgers, and the steps are those of bundles.qnt. False: it runs
    /// one ledger with the engine bft, and they are those of simplex.qnt.
    bool is_linked = false;
    /// The command that repeats the run of a seed.
    std::function<std::string(uint64_t seed)> command;
    /// Called at the end of a run, also if a checker or a CHECK ends it. Not called for a run that
    /// the specification does not describe.
    std::function<void(uint64_t seed, const std::string& text)> save;
    size_t steps_max = 1'000'000;  ///< the file of a longer run ends there, and says so
};

/// Runs plans as `run` does, and writes their steps.
Runner writing_steps(Runner run, SpecTraceOptions options);

/// Replaces hashes by numbers from 1, in the order of their first use.
class Numbering {
  public:
    size_t of(const Hash32& hash) {
        return numbers_.try_emplace(hash, numbers_.size() + 1).first->second;
    }

  private:
    std::map<Hash32, size_t> numbers_;
};

/// The steps of one run as lines of Quint, and what every writer of steps offers.
class StepList {
  public:
    explicit StepList(size_t steps_max) : steps_max_(steps_max) {}

    /// `note` is for readers: it follows the time in a comment.
    void add(Duration now, std::string_view step, std::string_view note = {}) {
        if (++steps_ > steps_max_) return;
        fmt::format_to(std::back_inserter(text_), "{}  // {:.3f} s{}{}\n", step,
                       static_cast<double>(now.count()) / 1e6, note.empty() ? "" : ", ", note);
    }
    [[nodiscard]] std::string text() const {
        if (steps_ <= steps_max_) return text_;
        return fmt::format("{}// {} more steps are left out\n", text_, steps_ - steps_max_);
    }

  private:
    size_t steps_max_, steps_ = 0;
    std::string text_;
};

class StepWriter {
  public:
    virtual ~StepWriter() = default;
    /// An observer for one ledger of the run. It must not outlive this writer.
    virtual std::unique_ptr<Checker> observe(const RunView& stage) = 0;
    /// The name of the specification and its constants. Empty if it does not describe the run.
    [[nodiscard]] virtual std::string heading() const = 0;
};

std::unique_ptr<StepWriter> make_simplex_writer(StepList& steps);
std::unique_ptr<StepWriter> make_bundles_writer(StepList& steps);

}  // namespace holdfast::sim

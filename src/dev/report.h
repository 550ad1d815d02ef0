// What happens, for the terminal of the developer: requests, transactions with what their contracts
// log, and why something failed.
#pragma once

#include <atomic>
#include <functional>

#include "base/mutex.h"
#include "dev/console.h"
#include "ledger/ledger.h"

namespace holdfast::dev {

/// Thread-safe.
class Report {
  public:
    /// Writes text that ends with a line end. It must not block.
    using Write = std::function<void(std::string_view text)>;
    /// `write` null: nothing is reported.
    explicit Report(Write write) : write_(std::move(write)) {}

    std::atomic<bool> is_on = true;
    /// Neither requests nor failures are reported. Set it before the first request.
    bool has_only_logs = false;
    [[nodiscard]] bool is_read() const { return write_ && is_on; }
    [[nodiscard]] bool shows_failures() const { return is_read() && !has_only_logs; }

    /// Contracts can only log if their code names the console. Tell it of all code that does not
    /// come with a transaction.
    void look_at(ByteView code);
    [[nodiscard]] bool expects_logs() const { return is_read() && may_log_; }

    /// The same method is named once, however often it is called in a row.
    void request(std::string_view method);
    /// `reader` has the state before the block, and the block.
    void block(const ledger::LedgerView& reader, const chain::Genesis& genesis,
               const ledger::Executed& executed);
    /// A call that changes nothing. `failure` is empty if there was none.
    void call(const std::vector<std::string>& logged, std::string_view failure);
    /// Something that the developer has to know.
    void notice(std::string_view text);

    /// What clients know of the contracts.
    stack_trace::Compilations compilations;
    /// To execute a call again. If it failed, the tracer finds out where, if it can.
    [[nodiscard]] ConsoleTracer tracer(bool has_failed) const;

  private:
    void write(std::string_view text);

    Write write_;
    std::atomic<bool> may_log_ = false;
    Mutex mutex_;
    std::string last_method_ GUARDED_BY(mutex_);  ///< empty if something else was written after it
};

/// Why and where a call failed, in words. Empty if it did not.
std::string failure_text(const ConsoleTracer& tracer);

}  // namespace holdfast::dev

// Contracts and clients choose much of this text, so all of it is made harmless where it is
// written.
#include "dev/report.h"

#include <algorithm>

#include <fmt/format.h>

#include "api/wire/rpc_error.h"
#include "base/saved_text.h"
#include "base/shown_text.h"
#include "chain/transactions/contract_address.h"
#include "ledger/simulate/replay.h"

namespace holdfast::dev {
namespace {

constexpr size_t text_bytes_max = 64 << 10;  ///< of one report
constexpr size_t data_shown_max = 68;        ///< a selector and two words

/// Each line two spaces further in.
std::string indented(std::string_view text, size_t spaces) {
    std::string out;
    while (!text.empty()) {
        const size_t end = std::min(text.find('\n'), text.size());
        out.append(spaces, ' ').append(text.substr(0, end)).push_back('\n');
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return out;
}

std::string logged_text(const std::vector<std::string>& logged, size_t spaces) {
    std::string text;
    for (const std::string& one : logged) text += one.empty() ? "\n" : indented(one, spaces);
    if (logged.size() == logged_max) text += std::string(spaces, ' ') + "...\n";
    return text;
}

std::string titled_logs(const std::vector<std::string>& logged) {
    return logged.empty() ? "" : "  console.log:\n" + logged_text(logged, 4);
}

std::string transaction_text(const chain::RecoveredTransaction& transaction,
                             const ledger::Executed& executed, size_t index) {
    const auto& receipts = executed.receipts;
    const uint64_t before = index == 0 ? 0 : receipts[index - 1].cumulative_gas_used;
    std::string text =
        fmt::format("  {} in block {}, {} gas\n", to_hex0x(transaction.hash.view()),
                    executed.block.header.number, receipts[index].cumulative_gas_used - before);
    if (!transaction.transaction.to && receipts[index].success)
        text +=
            "  Contract created: " +
            to_hex0x(
                chain::contract_address(transaction.sender, transaction.transaction.nonce).view()) +
            "\n";
    return text;
}

std::string reason_text(const evm::Result& result, evm::Exit first_exit) {
    if (first_exit != evm::Exit::revert)
        return "Failed: " + std::string(evm::error_text(first_exit));
    if (result.output.empty()) return "Reverted without a reason";
    if (const std::string reason = api::revert_reason(result.output); !reason.empty())
        return "Reverted: " + reason;
    const bool is_long = result.output.size() > data_shown_max;
    const ByteView shown =
        ByteView(result.output).first(std::min(result.output.size(), data_shown_max));
    return "Reverted with the data " + to_hex0x(shown) + (is_long ? "..." : "");
}

}  // namespace

std::string failure_text(const ConsoleTracer& tracer) {
    if (tracer.last.success()) return {};
    if (!tracer.lines) return reason_text(tracer.last, tracer.last.exit);
    const stack_trace::Tracer::Failure& failure = tracer.lines->failure();
    std::string text = reason_text(tracer.last, failure.first_exit);
    if (failure.error) text = "Reverted: " + error_text(*failure.error, failure.output);
    if (failure.without_code)
        text = fmt::format("Reverted: {} has no code", to_hex0x(failure.without_code->view()));
    for (const std::string& line : failure.lines) text += "\n  at " + line;
    return text;
}

void Report::look_at(ByteView code) {
    if (!may_log_ && names_console(code)) may_log_ = true;
}

void Report::write(std::string_view text) {
    if (!is_read()) return;
    std::string shown;
    for (const char c : cut_text(text, text_bytes_max))  // contracts align their logs with tabs
        shown.append(c == '\t' ? 4 : 1, c == '\t' ? ' ' : c);
    if (!shown.ends_with('\n')) shown.push_back('\n');
    write_(shown_lines(shown));
}

void Report::request(std::string_view method) {
    const MutexLock lock(mutex_);
    if (!is_read() || has_only_logs || last_method_ == method) return;
    last_method_ = method;
    write(method);
}

void Report::block(const ledger::LedgerView& reader, const chain::Genesis& genesis,
                   const ledger::Executed& executed) {
    const auto& transactions = executed.block.transactions;
    for (const ledger::TransactionPtr& transaction : transactions)
        look_at(transaction->transaction.data);
    if (transactions.empty() || !(shows_failures() || expects_logs())) return;
    const bool has_failed = !std::ranges::all_of(executed.receipts, &chain::Receipt::success);
    // Receipts have neither reasons nor what was logged, so the block is executed again.
    const auto replay = may_log_ || has_failed
                            ? ledger::Replay::begin(reader, genesis, executed.block.header.number)
                            : Result<std::unique_ptr<ledger::Replay>>(nullptr);
    std::string text;
    for (size_t i = 0; i < transactions.size(); ++i) {
        if (!has_only_logs) text += transaction_text(*transactions[i], executed, i);
        if (!replay || *replay == nullptr) continue;
        ConsoleTracer again = tracer(!executed.receipts[i].success);
        (*replay)->next(&again);
        text += has_only_logs ? logged_text(again.logged, 0)
                              : titled_logs(again.logged) + indented(failure_text(again), 2);
    }
    if (!text.empty()) notice(text);
}

ConsoleTracer Report::tracer(bool has_failed) const {
    return has_failed && shows_failures() && !compilations.empty() ? ConsoleTracer(compilations)
                                                                   : ConsoleTracer();
}

void Report::call(const std::vector<std::string>& logged, std::string_view failure) {
    const std::string text =
        has_only_logs ? logged_text(logged, 0) : titled_logs(logged) + indented(failure, 2);
    if (!text.empty()) notice(text);
}

void Report::notice(std::string_view text) {
    const MutexLock lock(mutex_);
    last_method_.clear();
    write(text);
}

}  // namespace holdfast::dev

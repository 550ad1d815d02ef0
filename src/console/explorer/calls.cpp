// An error passes through the callers unchanged, but only the contract that raised it declares it.
#include "console/explorer/calls.h"

#include <fmt/format.h>

#include "console/format.h"
#include "evm/tracer.h"
#include "ledger/simulate/replay.h"

namespace holdfast::console::explorer {
namespace {

constexpr uint64_t replay_gas_max = 50'000'000;
constexpr size_t calls_max = 100, input_bytes_max = 4096, indent_max = 6;

struct SeenCall {
    size_t depth = 0;
    Address contract;
    U256 value;
    Bytes input;
    bool is_creation = false, is_delegated = false, has_failed = false;
    bool is_undone = false;  ///< it, or a call around it, has failed
};

class Calls final : public evm::Tracer {
  public:
    [[nodiscard]] bool follows_steps() const override { return false; }
    void begin_call(const evm::Message& message) override {
        open_.push_back({count++, message.code_address});
        if (count > calls_max) return;
        const bool is_delegated =
            message.kind == evm::CallKind::delegatecall || message.kind == evm::CallKind::callcode;
        seen.push_back({.depth = open_.size() - 1,
                        .contract = message.code_address,
                        .value = is_delegated ? U256{} : message.value,
                        .input = start_of(message.input),
                        .is_creation = evm::is_creation(message.kind),
                        .is_delegated = is_delegated});
    }
    void end_call(const evm::Result& result) override {
        const auto [number, contract] = open_.back();
        open_.pop_back();
        if (number < seen.size()) {
            seen[number].has_failed = !result.success();
            if (seen[number].is_creation) seen[number].contract = result.created;
        }
        exit = result.exit;
        if (result.success()) return;
        for (size_t inner = number; inner < seen.size(); ++inner) seen[inner].is_undone = true;
        Bytes data = start_of(result.output);
        if (data != output) raised_by = contract;
        output = std::move(data);
    }

    std::vector<SeenCall> seen;
    size_t count = 0;
    evm::Exit exit = evm::Exit::stop;  ///< of the last call that ended
    Bytes output;                      ///< of the last one that failed
    Address raised_by;

  private:
    static Bytes start_of(ByteView data) {
        return to_bytes(data.first(std::min(data.size(), input_bytes_max)));
    }
    std::vector<std::pair<size_t, Address>> open_;
};

std::string_view panic_text_key(uint8_t code) {
    switch (code) {
        case 0x01:
            return "explorer.panic.assert";
        case 0x11:
            return "explorer.panic.overflow";
        case 0x12:
            return "explorer.panic.division";
        case 0x32:
            return "explorer.panic.index";
        default:
            return {};
    }
}

std::string reason_of(Names& names, const Calls& calls) {
    if (calls.exit == evm::Exit::out_of_gas) return names.translate("explorer.reason.gas");
    if (calls.exit != evm::Exit::revert && calls.output.empty())
        return calls.count == 0 ? names.translate("explorer.reason.none")
                                : user_text(evm::error_text(calls.exit));
    if (calls.output.empty()) return names.translate("explorer.reason.none");
    const auto error = names.error(calls.raised_by, calls.output);
    if (!error) {
        // The start of a text that is too long to be kept whole.
        constexpr size_t text_at = 68;
        if (calls.output.size() == input_bytes_max &&
            equal(ByteView(calls.output).first(4), ledger::abi::selector("Error(string)")))
            return "<q>" + user_text(text_of(calls.output).substr(text_at)) + "</q>";
        return names.translate("explorer.reason.unknown", {hex_code(calls.output)});
    }
    const solidity::Value* only = error->values.size() == 1 ? &error->values.front() : nullptr;
    if (only != nullptr && error->name == "Error" && only->kind == solidity::Kind::string)
        return "<q>" + user_text(text_of(only->bytes)) + "</q>";
    if (only != nullptr && error->name == "Panic" && only->kind == solidity::Kind::unsigned_number)
        if (const std::string_view key = panic_text_key(only->bytes.back()); !key.empty())
            return names.translate(key);
    return Names::name_of(*error) + names.values(*error);
}

std::string item_of(Names& names, const SeenCall& call) {
    const auto decoded = call.is_creation ? std::nullopt : names.call(call.contract, call.input);
    std::string text = names.account(call.contract);
    if (decoded) text = names.translate("explorer.function.of", {Names::name_of(*decoded), text});
    if (call.is_creation)
        text = names.translate("explorer.call.creates", {call.has_failed ? "" : text});
    if (call.is_delegated) text += " " + soft(names.translate("explorer.call.delegated"));
    if (!call.value.is_zero())
        text = names.translate("explorer.call.with", {text, names.ether(call.value)});
    if (call.is_undone && !call.has_failed)
        text = fmt::format("<b>{}</b> {}", names.translate("explorer.call.undone"), text);
    if (call.has_failed)
        text = fmt::format("<b>{}</b> {}", names.translate("explorer.failed"), text);
    return fmt::format(R"(<li class="depth{}">{}</li>)", std::min(call.depth, indent_max), text);
}

}  // namespace

std::optional<Replayed> replayed(const Context& context, Names& names,
                                 const ledger::TxLocation& place, const chain::Receipt& receipt) {
    if (receipt.cumulative_gas_used > replay_gas_max) return std::nullopt;
    const auto replay = ledger::Replay::begin(context.reader, context.genesis, place.height);
    if (!replay) return std::nullopt;
    for (size_t i = 0; i < place.index; ++i) (*replay)->next();
    Calls calls;
    (*replay)->next(&calls);
    Replayed result;
    if (!receipt.success) result.reason = reason_of(names, calls);
    if (!context.page_query.shows_calls) return result;
    for (const SeenCall& call : calls.seen) result.calls += item_of(names, call);
    result.calls = fmt::format(R"(<ol class="calls">{}</ol>)", result.calls);
    if (calls.count > calls_max)
        result.calls +=
            paragraph(names.translate("explorer.more", {grouped(calls.count - calls_max)}));
    return result;
}

}  // namespace holdfast::console::explorer

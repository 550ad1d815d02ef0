// Test suites send the same result each time they start, so equal ones are kept once.
#include "dev/stack_trace/compilations.h"

#include <algorithm>

#include <fmt/format.h>

namespace holdfast::dev::stack_trace {

Status Compilations::add(const boost::json::value& input, const boost::json::value& output) {
    const auto made = std::make_shared<const Compilation>(TRY(read_compilation(input, output)));
    if (made->size_bytes() > kept_bytes_max)
        return fail(errc::compilation_too_large,
                    fmt::format("{} bytes would be kept, the limit is {}", made->size_bytes(),
                                kept_bytes_max));
    const MutexLock lock(mutex_);
    std::erase_if(kept_, [&](const auto& other) { return *other == *made; });
    kept_.push_front(made);
    size_t bytes = 0;
    const auto first_over = std::ranges::find_if(kept_, [&](const auto& one) {
        bytes += one->size_bytes();
        return bytes > kept_bytes_max;
    });
    kept_.erase(first_over, kept_.end());
    is_empty_ = false;
    return {};
}

std::optional<Compiled> Compilations::find(ByteView code, bool creates) const {
    const MutexLock lock(mutex_);
    for (const auto& compilation : kept_)
        for (const Contract& contract : compilation->contracts) {
            const CompiledCode& compiled = creates ? contract.creation : contract.runtime;
            if (compiled.is_in(code, creates)) return Compiled{compilation, &contract, &compiled};
        }
    return std::nullopt;
}

std::optional<CustomError> Compilations::find_error(ByteView output) const {
    constexpr size_t selector_bytes = 4;
    if (output.size() < selector_bytes) return std::nullopt;
    const std::string selector = to_hex(output.first(selector_bytes));
    const MutexLock lock(mutex_);
    for (const auto& compilation : kept_)
        if (const auto found = compilation->errors.find(selector);
            found != compilation->errors.end())
            return found->second;
    return std::nullopt;
}

}  // namespace holdfast::dev::stack_trace

// [geth eth/tracers/native/4byte.go]
#include "api/trace/selector_tracer.h"

#include "evm/precompiles.h"

namespace holdfast::api {

void SelectorTracer::begin_call(const evm::Message& message) {
    constexpr size_t selector_bytes = 4;
    if (evm::is_creation(message.kind) || message.input.size() < selector_bytes ||
        evm::find_precompile(message.code_address, evm::Revision::osaka) != nullptr)
        return;
    ++counts_[fmt::format("{}-{}", to_hex0x(message.input.first(selector_bytes)),
                          message.input.size() - selector_bytes)];
}

void SelectorTracer::write(JsonOut& out, const TracedTransaction& /*transaction*/) const {
    out.object();
    for (const auto& [name, count] : counts_) out.key(name).number(count);
    out.end_object();
}

}  // namespace holdfast::api

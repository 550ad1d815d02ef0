// Hands everything on to each tracer.
#include "api/trace/tracing.h"

#include "evm/precompiles.h"

namespace holdfast::api {

Tracing::Part Tracing::make(const TracerChoice& choice) {
    switch (choice.kind) {
        case TraceKind::steps:
            return StepTracer(choice.steps);
        case TraceKind::calls:
            return CallTracer(choice.calls);
        case TraceKind::prestate:
            return PrestateTracer(choice.prestate);
        case TraceKind::selectors:
            return SelectorTracer();
        case TraceKind::validation:
            return ValidationTracer(choice.validation);
        case TraceKind::nothing:
            break;
    }
    return NoTracer();
}

Tracing::Tracing(const TraceOptions& options) : is_named_each_(options.is_named_each) {
    for (const TracerChoice& choice : options.tracers) {
        parts_.push_back(make(choice));
        names_.push_back(choice.name);
    }
}

evm::Tracer& Tracing::base_of(Part& part) {
    return std::visit([](evm::Tracer& tracer) -> evm::Tracer& { return tracer; }, part);
}

void Tracing::begin_transaction(ledger::Host& host) {
    for (Part& part : parts_) base_of(part).begin_transaction(host);
}

void Tracing::begin_call(const evm::Message& message) {
    for (Part& part : parts_) base_of(part).begin_call(message);
}

void Tracing::end_call(const evm::Result& result) {
    for (Part& part : parts_) base_of(part).end_call(result);
}

void Tracing::emit(const chain::Log& log) {
    for (Part& part : parts_) base_of(part).emit(log);
}

void Tracing::destroy(const Address& address, const Address& heir, const U256& balance) {
    for (Part& part : parts_) base_of(part).destroy(address, heir, balance);
}

void Tracing::begin_step(const evm::Frame& frame) {
    for (Part& part : parts_) base_of(part).begin_step(frame);
}

void Tracing::end_step(const evm::Frame& frame, evm::Exit exit) {
    for (Part& part : parts_) base_of(part).end_step(frame, exit);
}

void Tracing::begin(const Address& beneficiary, const Address& sender,
                    const std::vector<chain::Authorization>& authorizations) {
    for (Part& part : parts_) {
        auto* const prestate = std::get_if<PrestateTracer>(&part);
        if (prestate == nullptr) continue;
        prestate->touch(beneficiary);
        prestate->touch(sender);
        for (const chain::Authorization& it : authorizations)
            if (const auto authority = chain::authority_of(it)) prestate->touch(*authority);
    }
}

ledger::StateDiffHook Tracing::look() {
    return [this](const ledger::JournaledState& state, ledger::StateSource& before) {
        for (Part& part : parts_)
            if (auto* const prestate = std::get_if<PrestateTracer>(&part))
                prestate->finish(state, before);
    };
}

bool Tracing::is_full() const {
    return std::ranges::any_of(parts_, [](const Part& part) {
        return std::visit([](const auto& tracer) { return tracer.is_full(); }, part);
    });
}

bool Tracing::write(JsonOut& out, const TracedTransaction& transaction) {
    if (is_full()) return false;
    const auto write_part = [&](Part& part) {
        std::visit([&](auto& tracer) { tracer.write(out, transaction); }, part);
    };
    if (!is_named_each_) {
        write_part(parts_.front());
    } else {
        out.object();
        for (size_t i = 0; i < parts_.size(); ++i) {
            out.key(names_[i]);
            write_part(parts_[i]);
        }
        out.end_object();
    }
    return !is_full();
}

// [geth eth/tracers/native/4byte.go]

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

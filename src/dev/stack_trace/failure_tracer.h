// Follows a transaction that fails, to name the lines that its calls were at.
#pragma once

#include <memory>

#include "dev/stack_trace/program.h"
#include "evm/tracer.h"

namespace holdfast::dev::stack_trace {

inline constexpr size_t lines_max = 100;  ///< of one failure

class Tracer final : public evm::Tracer {
  public:
    /// `compilations` must outlive it.
    explicit Tracer(const Compilations& compilations) : compilations_(compilations) {}

    void begin_transaction(evm::Host& host) override { host_ = &host; }
    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void begin_step(const evm::Frame& frame) override;

    struct Failure {
        std::vector<std::string> lines;  ///< of all calls that failed with it, the innermost first
        evm::Exit exit = evm::Exit::stop;
        evm::Exit first_exit = evm::Exit::stop;  ///< of the innermost call
        Bytes output;
        SourceRange at;                       ///< where the caller was
        std::optional<Address> without_code;  ///< the reason: a call to this account
        std::optional<CustomError> error;     ///< the reason, if it is known
    };
    /// Of the whole transaction. Without lines, if it did not fail.
    [[nodiscard]] const Failure& failure() const { return failure_; }

  private:
    struct ActiveCall {
        evm::CallKind kind;
        Address address;
        Bytes selector;
        bool has_begun = false;
        std::shared_ptr<const Program> program = {};  ///< null: unknown code
        SourceRange at = {};
        std::vector<InnerCall> inner = {};
        Failure failure = {};                      ///< the last one among the calls that it made
        std::optional<Address> without_code = {};  ///< the last account that it wanted to call
        SourceRange without_code_at = {};
    };
    std::shared_ptr<const Program> program_of(const evm::Frame& frame);
    void look_at_callee(ActiveCall& call, const Address& callee);
    static Failure failure_of(ActiveCall& call, const evm::Result& result);

    const Compilations& compilations_;
    evm::Host* host_ = nullptr;  ///< until the transaction ends
    std::map<evm::CodePointer, std::shared_ptr<const Program>> programs_;
    std::vector<ActiveCall> running_;
    Failure failure_;
};

}  // namespace holdfast::dev::stack_trace

// What code reads and uses that a later block could change: geth's erc7562Tracer. Bundlers of
// account abstraction check operations with it. [EIP-7562]
#pragma once

#include <map>

#include "api/trace/call_tracer.h"

namespace holdfast::api {

class ValidationTracer final : public evm::Tracer {
  public:
    explicit ValidationTracer(const ValidationOptions& options);

    void begin_transaction(evm::Host& host) override { host_ = &host; }
    void begin_call(const evm::Message& message) override;
    void end_call(const evm::Result& result) override;
    void emit(const chain::Log& log) override { calls_.emit(log); }
    void destroy(const Address& address, const Address& heir, const U256& balance) override;
    void begin_step(const evm::Frame& frame) override;
    void end_step(const evm::Frame& frame, evm::Exit exit) override;

    [[nodiscard]] bool is_full() const { return calls_.is_full() || bytes_ > trace_bytes_max; }
    void write(JsonOut& out, const TracedTransaction& transaction);

  private:
    using Counts = std::map<Hash32, uint64_t>;  ///< by slot
    struct ContractSize {
        size_t code_bytes = 0;
        uint8_t op = 0;  ///< the first that named the contract
    };
    struct FrameAccesses {
        std::map<Hash32, U256> reads;  ///< values from before this call wrote there
        Counts writes, transient_reads, transient_writes;
        std::vector<Address> code_reads;  ///< for more than whether there is code
        std::map<uint8_t, uint64_t> opcodes;
        std::map<Address, ContractSize> sizes;
        bool is_out_of_gas = false;
    };
    struct Step {
        uint8_t op = 0;
        std::optional<Address> named;  ///< the account whose code it reads
    };
    FrameAccesses* present();
    void add_bytes(size_t bytes) { bytes_ += bytes; }
    void count(FrameAccesses& used, const evm::Frame& frame, uint8_t op);
    static void write_used(JsonOut& out, const FrameAccesses& used);

    std::set<uint8_t> ignored_;
    CallTracer calls_;
    std::vector<FrameAccesses> used_;  ///< by each call
    std::set<Bytes> hashed_;
    evm::Host* host_ = nullptr;  ///< until the transaction ends
    std::optional<Step> last_;   ///< null after the end of a call
    U256 first_, second_;        ///< the top of the stack before this step
    size_t bytes_ = 0;
};

}  // namespace holdfast::api

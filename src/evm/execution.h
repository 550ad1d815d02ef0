// The calls of a transaction, each a frame on a stack of its own: however deep they go, the
// program's stack does not grow.
#pragma once

#include <functional>

#include "evm/precompiles.h"
#include "evm/tracer.h"

namespace holdfast::evm {

/// One for each depth of calls. A frame is too large to be allocated for each transaction.
using Frames = std::vector<std::unique_ptr<Frame>>;

/// What code may ask about the transaction and the chain that the host does not know.
struct TransactionContext {
    Revision revision = Revision::osaka;
    Address origin;
    U256 gas_price;
    std::vector<Hash32> blob_hashes;
    uint64_t first_nonce = 0;  ///< of accounts that have sent nothing yet
    uint64_t code_bytes_max = chain::code_bytes_usual;
    uint64_t time_units_per_second = 1;  ///< for TIMESTAMP
    /// False: the host cannot delete what earlier transactions have stored.
    bool can_delete_storage = true;
    /// The hash of one of the last 256 blocks.
    std::function<Hash32(uint64_t number)> block_hash;
    /// Runs a call of a native contract of the ledger; null if there is none at its address.
    std::function<std::optional<Result>(Host& host, const Message& message)> run_native;
    const MovedPrecompiles* moved = nullptr;  ///< in a simulation that asks for it
    Tracer* tracer = nullptr;
    Frames* frames = nullptr;  ///< of earlier transactions, to be used again
};

class Execution {
  public:
    Execution(Host& host, CodeCache& codes, TransactionContext context)
        : host_(host), codes_(codes), context_(std::move(context)) {
        codes_.begin_transaction();
    }

    /// Runs a message with all its calls. A failure restores the state, except for the nonce of a
    /// contract's creator.
    Result run(const Message& message);
    /// Removes destroyed contracts, when the transaction is over. Returns the money that was
    /// destroyed with them.
    U256 remove_destroyed();

    // For instructions:
    [[nodiscard]] Host& host() { return host_; }
    [[nodiscard]] CodeCache& codes() { return codes_; }
    [[nodiscard]] const TransactionContext& context() const { return context_; }
    [[nodiscard]] Revision revision() const { return context_.revision; }
    [[nodiscard]] Tracer* tracer() { return context_.tracer; }
    /// Whether it is the first access. Precompiled contracts that the rules have are always warm.
    bool access(const Address& address);
    /// At the end of the transaction. `burnt` is the money that it left to itself. [EIP-6780]
    void destroy(const Address& address, const U256& burnt);

  private:
    std::optional<Result> begin_traced(const Message& message);
    /// The result, if there is one at once. Otherwise, a frame was started.
    std::optional<Result> begin(const Message& message);
    std::optional<Result> begin_creation(const Message& message);
    [[nodiscard]] const Precompile* precompile_at(const Address& address) const;
    void open_frame(const Message& message, CodePointer code, size_t snapshot);
    Result finish(Frame& frame, Exit exit);
    [[nodiscard]] Exit deposit(Frame& frame);
    void deliver(Frame& to, const Result& result);
    Frames& frames() { return context_.frames != nullptr ? *context_.frames : own_frames_; }

    Host& host_;
    CodeCache& codes_;
    TransactionContext context_;
    Frames own_frames_;
    size_t depth_ = 0;  ///< how many frames are in use
    struct Destroyed {
        Address address;
        U256 burnt;
    };
    std::vector<Destroyed> destroyed_;
};

/// Runs until the frame ends, or another call must run first.
Exit interpret(Frame& frame, Execution& execution);

}  // namespace holdfast::evm

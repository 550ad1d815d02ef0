// The execution of a transaction: what its authorizations do, what is warm, what runs, and what is
// refunded. The ledger handles fees and funds.
#pragma once

#include "chain/transactions/transaction.h"
#include "evm/execution.h"

namespace holdfast::evm {

struct TxResult {
    bool success = false;
    Exit exit = Exit::stop;
    uint64_t gas_used = 0;
    uint64_t gas_most = 0;  ///< before refunds
    Bytes output;
    U256 burnt;  ///< with destroyed contracts
};

/// Runs when the gas used is known, before destroyed accounts are removed: a fee that such an
/// account gets is destroyed with it.
using PayFees = std::function<void(uint64_t gas_used)>;

/// The block's beneficiary is warm from the start. [EIP-3651] An estimate must not count on that.
enum class Beneficiary : uint8_t { warm, cold };

/// Lets the ledger decide whether the transaction's call runs, and with which input.
struct CallWrapper {
    uint64_t gas = 0;                         ///< is added to the intrinsic gas
    std::function<Result(Message)> run = {};  ///< replaces Execution::run
};

/// The gas is paid already, and covers chain::intrinsic_gas and floor_gas. The sender's nonce is
/// raised here.
TxResult run_transaction(Execution& execution, const Address& sender,
                         const chain::Transaction& transaction, const PayFees& pay_fees = {},
                         Beneficiary beneficiary = Beneficiary::warm,
                         const CallWrapper& wrapper = {});

}  // namespace holdfast::evm

// What a transaction does, in plain words. They come only from the bytes that are signed.
#pragma once

#include "app/client/transaction_file.h"
#include "solidity/abi.h"

namespace holdfast::app {

/// The function of a native contract that the transaction calls. Null: it calls none.
std::optional<solidity::Decoded> native_call_of(const chain::Transaction& transaction);

/// One or more lines, which are safe to print. Null: this program cannot say what it does.
std::optional<std::string> transaction_words(const chain::Transaction& transaction);

/// All that a signature of the file allows, and the file's claims marked as such.
std::string transaction_file_report(const TransactionFile& file);

}  // namespace holdfast::app

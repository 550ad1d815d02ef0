// The file that carries transactions to a key that stays offline, and back. Only the transactions
// are signed: the other fields are claims of the file. [docs/reference/actions.md]
#pragma once

#include "app/client/sender.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc offline_bad_file{"offline.bad_file"};
/// The path of --out has a file that would be lost.
inline constexpr Errc offline_file_exists{"offline.file_exists"};
inline constexpr Errc offline_not_signed{"offline.not_signed"};
inline constexpr Errc offline_other_key{"offline.other_key"};  ///< than that of the file's signer
inline constexpr Errc offline_other_ledger{"offline.other_ledger"};
/// Its nonce was used, its fee or gas is too low now, or its time has passed.
inline constexpr Errc offline_outdated{"offline.outdated"};
/// This program cannot say what a transaction does.
inline constexpr Errc offline_unexplained{"offline.unexplained"};
}  // namespace errc

inline constexpr size_t file_transactions_max = 8;
inline constexpr size_t transaction_file_bytes_max = 1 << 20;

struct TransactionFile {
    Hash32 ledger;  ///< the hash of genesis
    Address signer;
    std::string reference;  ///< empty: the transactions have no names
    /// One or more, with consecutive nonces. Either `signer` has signed all, or none is signed.
    std::vector<chain::Transaction> transactions;

    [[nodiscard]] bool is_signed() const;
    bool operator==(const TransactionFile&) const = default;
};

std::string transaction_file_text(const TransactionFile& file);
/// `subject` names the file in errors. Errors: errc::offline_bad_file.
Result<TransactionFile> parse_transaction_file(std::string_view text, std::string_view subject);
/// Errors: the same, and those of storage.
Result<TransactionFile> read_transaction_file(const std::string& path);
Status write_transaction_file(const std::string& path, const TransactionFile& file);
/// Replaces only a file of transactions. Errors: errc::offline_file_exists, those of storage.
Status write_new_transaction_file(const std::string& path, const TransactionFile& file);

/// Numbers the transactions from the first one's nonce on, and raises their fees as far as the
/// signer can pay, because the price of gas may rise before they are sent.
Status prepare_for_days(RpcClient& client, TransactionFile& file);

}  // namespace holdfast::app

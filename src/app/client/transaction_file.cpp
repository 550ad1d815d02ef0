// JSON around Ethereum's encoding. It has no description, so it cannot show one thing in an editor,
// and have another signed.
#include "app/client/transaction_file.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/saved_text.h"
#include "crypto/typed_address.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr std::string_view transactions_format = "holdfast/transactions/v1";

struct NamedFormat {
    std::string name;
    void read(Fields& json) { json("format", name); }
};

struct SavedTransactions {
    TransactionFile file;
    std::vector<Bytes> raw;
    void read(Fields& json) {
        json("ledger", file.ledger)("signer", file.signer)("transactions", raw);
        json.if_present("reference", file.reference);
    }
};

/// Other kinds could do more than is shown before they are signed, such as giving the account code.
bool is_plain(const chain::Transaction& transaction) {
    return transaction.type == chain::TxType::dynamic_fee && transaction.chain_id &&
           transaction.nonce < UINT64_MAX - file_transactions_max &&
           transaction.max_fee_per_gas <= U256(UINT64_MAX) * U256(UINT64_MAX);
}

bool is_signed_by(const chain::Transaction& transaction, const Address& signer) {
    const auto key = crypto::recover(chain::signing_hash(transaction), transaction.signature);
    return key && crypto::address_of(*key) == signer;
}

}  // namespace

bool TransactionFile::is_signed() const {
    return !chain::is_unsigned(transactions.at(0));
}

std::string transaction_file_text(const TransactionFile& file) {
    boost::json::array raw;
    for (const chain::Transaction& one : file.transactions)
        raw.emplace_back(to_hex0x(chain::encode_transaction(one)));
    boost::json::object tree{{"format", transactions_format},
                             {"ledger", to_hex0x(file.ledger.view())},
                             {"signer", crypto::with_checksum(file.signer)}};
    if (!file.reference.empty()) tree["reference"] = file.reference;
    tree["transactions"] = std::move(raw);
    return boost::json::serialize(tree) + "\n";
}

Result<TransactionFile> parse_transaction_file(std::string_view text, std::string_view subject) {
    const auto refuse = [subject](std::string_view why) {
        return fail(errc::offline_bad_file, fmt::format("{}: {}", subject, why));
    };
    const auto plain = saved_text(text, errc::offline_bad_file);
    if (!plain) return refuse(plain.error().detail);
    const auto format = decode_text<NamedFormat>(*plain, "it", errc::offline_bad_file);
    if (!format) return refuse(format.error().detail);
    if (format->name.starts_with("holdfast/proposal"))
        return refuse("it is a proposal, which is signed and sent with `holdfast proposals`");
    if (format->name != transactions_format)
        return refuse("it is another kind of file, or from a newer program");
    auto saved = decode_text<SavedTransactions>(*plain, "it", errc::offline_bad_file);
    if (!saved) return refuse(saved.error().detail);
    if (saved->raw.empty() || saved->raw.size() > file_transactions_max)
        return refuse(fmt::format("it must have 1 to {} transactions", file_transactions_max));
    TransactionFile& file = saved->file;
    for (const Bytes& raw : saved->raw) {
        const auto one = chain::decode_transaction(raw);
        if (!one || !is_plain(*one)) return refuse("a transaction in it is damaged");
        file.transactions.push_back(*one);
        const chain::Transaction& first = file.transactions.front();
        if (one->chain_id != first.chain_id ||
            one->nonce != first.nonce + file.transactions.size() - 1)
            return refuse("its transactions do not belong together");
        if (file.is_signed() ? !is_signed_by(*one, file.signer) : !chain::is_unsigned(*one))
            return refuse("a transaction in it is not signed by its signer, or was changed since");
    }
    return std::move(file);
}

Result<TransactionFile> read_transaction_file(const std::string& path) {
    const auto bytes = storage::read_file(path, transaction_file_bytes_max);
    if (!bytes) return fail(errc::offline_bad_file, describe(bytes.error()));
    return parse_transaction_file(text_of(*bytes), path);
}

Status write_transaction_file(const std::string& path, const TransactionFile& file) {
    const std::string text = transaction_file_text(file);
    if (parse_transaction_file(text, path) != file)
        return fail(errc::offline_bad_file, "the reference is not valid UTF-8",
                    "choose another reference");
    return storage::write_file(path, view_of(text), 0644);
}

Status write_new_transaction_file(const std::string& path, const TransactionFile& file) {
    std::error_code error;
    if (TRY(storage::is_taken(path)) && !std::filesystem::is_empty(path, error)) {
        const auto replaced = read_transaction_file(path);
        if (!replaced) return fail(errc::offline_file_exists, path + " is another kind of file");
        const bool is_renewed = !file.reference.empty() && file.reference == replaced->reference;
        if (replaced->is_signed() && !is_renewed)
            return fail(errc::offline_file_exists, path + " has signed transactions");
    }
    return write_transaction_file(path, file);
}

Status prepare_for_days(RpcClient& client, TransactionFile& file) {
    constexpr uint64_t fee_factor_max = 8;
    const U256 balance = TRY(fetch_balance(client, file.signer));
    U256 values, fees;
    uint64_t nonce = file.transactions.at(0).nonce;
    for (chain::Transaction& one : file.transactions) {
        one.nonce = nonce++;
        values = values + one.value;
        fees = fees + one.max_fee_per_gas * U256(one.gas_limit);
    }
    uint64_t factor = fee_factor_max;
    while (factor > 1 && values + fees * U256(factor) > balance) factor /= 2;
    for (chain::Transaction& one : file.transactions)
        one.max_fee_per_gas = one.max_fee_per_gas * U256(factor);
    return {};
}

}  // namespace holdfast::app

// Files as people save them, files that were edited, and damaged ones.
#include "app/client/transaction_file.h"

#include <gtest/gtest.h>

#include "app/config/development.h"

namespace holdfast::app {
namespace {

TransactionFile two_payments(bool is_signed) {
    const DevelopmentAccount& payer = development_accounts()[2];
    TransactionFile file{.signer = payer.address, .reference = "Rechnung \"ü\"\n17"};
    for (const uint64_t nonce : {4U, 5U}) {
        chain::Transaction one{.chain_id = 7, .nonce = nonce, .to = Address{}, .value = U256(9)};
        if (is_signed) one.signature = crypto::sign(chain::signing_hash(one), payer.key).value();
        file.transactions.push_back(one);
    }
    return file;
}

Result<TransactionFile> read_back(const TransactionFile& file) {
    return parse_transaction_file(transaction_file_text(file), "a.json");
}

TEST(TransactionFile, IsReadAsEditorsSaveIt) {
    for (const bool is_signed : {false, true}) {
        const TransactionFile file = two_payments(is_signed);
        EXPECT_EQ(read_back(file).value(), file);
        const std::string saved = "\xef\xbb\xbf" + transaction_file_text(file) + "\r\n";
        EXPECT_EQ(parse_transaction_file(saved, "a.json").value(), file);
    }
    const auto wide = parse_transaction_file(std::string_view("\xff\xfe{\0}\0", 6), "a.json");
    EXPECT_TRUE(wide.error().detail.contains("UTF-16")) << wide.error().detail;
}

TEST(TransactionFile, HasNothingThatASignerWouldNotSee) {
    using Edit = void (*)(TransactionFile&);
    for (const Edit edit : std::initializer_list<Edit>{
             [](TransactionFile& it) { it.transactions.clear(); },
             [](TransactionFile& it) { it.transactions[1].nonce = 4; },
             [](TransactionFile& it) { it.transactions[1].chain_id = 8; },
             [](TransactionFile& it) { it.transactions[1].type = chain::TxType::legacy; },
             [](TransactionFile& it) { it.transactions[1].max_fee_per_gas = U256{} - U256(1); },
             [](TransactionFile& it) {
                 it.transactions[1] = two_payments(true).transactions[1];
             }}) {
        TransactionFile file = two_payments(false);
        edit(file);
        EXPECT_FALSE(read_back(file)) << transaction_file_text(file);
    }
}

TEST(TransactionFile, NoDamageChangesWhatWasSigned) {
    const TransactionFile file = two_payments(true);
    const std::string text = transaction_file_text(file);
    for (size_t at = 0; at + 1 < text.size(); ++at) {
        EXPECT_FALSE(parse_transaction_file(text.substr(0, at), "a.json")) << at;
        std::string damaged = text;
        damaged[at] = damaged[at] == '1' ? '2' : '1';
        const auto read = parse_transaction_file(damaged, "a.json");
        EXPECT_TRUE(!read || read->transactions == file.transactions) << damaged;
    }
}

}  // namespace
}  // namespace holdfast::app

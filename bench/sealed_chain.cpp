// Writes a chain of empty QBFT blocks with four validators and three seals each, for
// bench/import.mjs.
//   holdfast_sealed_chain FOLDER FILES BLOCKS_IN_EACH
#include <fstream>
#include <string>

#include <fmt/format.h>

#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "crypto/secp256k1.h"
#include "ethereum/seals.h"

namespace {

using namespace holdfast;  // NOLINT(google-build-using-namespace)

constexpr size_t validators = 4, seals_of_block = 3;

struct Validator {
    crypto::SecretKey key;
    Address address;
};

std::vector<Validator> make_validators() {
    std::vector<Validator> all;
    for (uint64_t id = 1; id <= validators; ++id) {
        const crypto::SecretKey key{U256(id).to_big_endian()};
        all.push_back({key, crypto::address_of(crypto::public_key(key).value())});
    }
    return all;
}

/// Without `sealed`, it has no seals: that is what they sign.
Bytes extra_data(const std::vector<Validator>& all, const std::optional<Hash32>& sealed) {
    chain::rlp::Encoder out;
    out.begin_list();
    out.fixed(Hash32{});
    out.begin_list();
    for (const Validator& one : all) out.fixed(one.address);
    out.end_list();
    out.begin_list();  // no vote
    out.end_list();
    out.number(uint64_t{0});  // the round
    out.begin_list();
    for (size_t i = 0; sealed && i < seals_of_block; ++i) {
        const auto signature = crypto::sign(*sealed, all[i].key).value();
        Bytes seal = to_bytes(signature.r.view());
        append(seal, signature.s.view());
        seal.push_back(signature.y_parity);
        out.string(seal);
    }
    out.end_list();
    out.end_list();
    return out.take();
}

}  // namespace

int main(int count, char** words) {
    if (count != 4) return 2;
    const std::string folder = words[1];
    const uint64_t files = std::stoull(words[2]), blocks = std::stoull(words[3]);
    const std::vector<Validator> all = make_validators();
    const Bytes unsealed = extra_data(all, std::nullopt);
    std::ofstream(folder + "/genesis.json") << fmt::format(
        R"({{"config": {{"chainId": 7, "berlinBlock": 0, "zeroBaseFee": true, "qbft": {{}}}},
            "gasLimit": 30000000, "difficulty": 1, "extraData": "{}"}})",
        to_hex0x(unsealed));
    ethereum::Block block{.header = {.ommers_hash = chain::empty_list_hash(),
                                     .state_root = chain::empty_trie_root(),
                                     .transactions_root = chain::empty_trie_root(),
                                     .receipts_root = chain::empty_trie_root(),
                                     .difficulty = 1,
                                     .gas_limit = 30'000'000,
                                     .extra_data = unsealed}};
    chain::Header& header = block.header;
    const size_t fields = block.rest.header_fields =
        ethereum::header_fields(chain::Revision::berlin);
    Hash32 hash = ethereum::header_hash(header, fields);
    for (uint64_t file = 0; file < files; ++file) {
        std::ofstream out(fmt::format("{}/{}.rlp", folder, file), std::ios::binary);
        for (uint64_t i = 0; i < blocks; ++i) {
            header.parent_hash = hash;
            header.timestamp = (++header.number).value;
            header.beneficiary = all[header.number.value % validators].address;
            header.extra_data = unsealed;
            hash = ethereum::header_hash(header, fields);
            header.extra_data = extra_data(all, hash);
            out << text_of(ethereum::encode_block(block));
        }
        if (!out.flush()) return 1;
    }
    return 0;
}

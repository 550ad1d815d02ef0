// OpenSSL hashes, libsecp256k1 adds.
#include "mnemonic/mnemonic.h"

#include <algorithm>

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <secp256k1.h>

#include "base/check.h"

namespace holdfast::mnemonic {
namespace {

constexpr int seed_rounds = 2048;  // [BIP-39]

/// The words with one space between them. Empty if it is not a list of words.
std::string tidy(std::string_view words) {
    std::string tidied;
    size_t count = 0;
    while (!words.empty()) {
        const size_t end = std::min(words.find(' '), words.size());
        const std::string_view word = words.substr(0, end);
        words.remove_prefix(std::min(end + 1, words.size()));
        if (word.empty()) continue;
        if (!std::ranges::all_of(word, [](char c) { return c >= 'a' && c <= 'z'; })) return {};
        if (count++ > 0) tidied.push_back(' ');
        tidied.append(word);
    }
    const bool is_length = count >= 12 && count <= 24 && count % 3 == 0;
    return is_length ? tidied : std::string();
}

/// HMAC-SHA512: the left half leads to the key, the right half is the chain code. [BIP-32]
std::pair<Hash32, Hash32> halves(ByteView key, ByteView data) {
    std::array<uint8_t, 64> digest{};
    unsigned size = 0;
    const auto* done = HMAC(EVP_sha512(), key.data(), static_cast<int>(key.size()), data.data(),
                            data.size(), digest.data(), &size);
    CHECK(done != nullptr && size == digest.size(), "OpenSSL has SHA-512");
    std::pair<Hash32, Hash32> both;
    std::copy_n(digest.begin(), Hash32::size_bytes, both.first.bytes.begin());
    std::copy_n(digest.begin() + Hash32::size_bytes, Hash32::size_bytes, both.second.bytes.begin());
    return both;
}

/// The x coordinate behind the sign of y. [SEC 2]
Bytes compressed(const crypto::PublicKey& key) {
    Bytes bytes{static_cast<uint8_t>(0x02 + (key.bytes.back() & 1))};
    append(bytes, key.view().first(Hash32::size_bytes));
    return bytes;
}

}  // namespace

Result<Seed> seed_of(std::string_view words, std::string_view password) {
    const std::string tidied = tidy(words);
    if (tidied.empty())
        return fail(errc::bad_words, "expected 12, 15, 18, 21 or 24 words in lower case");
    const std::string salt = "mnemonic" + std::string(password);
    Seed seed;
    const int done =
        PKCS5_PBKDF2_HMAC(tidied.data(), static_cast<int>(tidied.size()), view_of(salt).data(),
                          static_cast<int>(salt.size()), seed_rounds, EVP_sha512(),
                          Seed::size_bytes, seed.bytes.data());
    CHECK(done == 1, "OpenSSL has PBKDF2");
    return seed;
}

Result<Node> root_of(ByteView seed) {
    const auto [key, chain_code] = halves(view_of("Bitcoin seed"), seed);
    const Node root{.key = {key.bytes}, .chain_code = chain_code};
    if (!crypto::public_key(root.key)) return fail(errc::no_key);
    return root;
}

Result<Node> child_of(const Node& parent, uint32_t number) {
    Bytes data;
    if (number >= hardened) {
        data.push_back(0);
        append(data, parent.key.view());
    } else {
        const auto key = TRY(crypto::public_key(parent.key));
        data = compressed(key);
    }
    for (const unsigned shift : {24U, 16U, 8U, 0U})
        data.push_back(static_cast<uint8_t>(number >> shift));
    const auto [step, chain_code] = halves(parent.chain_code.view(), data);
    Node child{.key = parent.key, .chain_code = chain_code};
    if (secp256k1_ec_seckey_tweak_add(secp256k1_context_static, child.key.bytes.data(),
                                      step.bytes.data()) != 1)
        return fail(errc::no_key);
    return child;
}

Result<crypto::SecretKey> account_key(const Seed& seed, uint32_t index) {
    Node node = TRY(root_of(seed.view()));
    for (const uint32_t number : {44 + hardened, 60 + hardened, hardened, 0U, index})
        node = TRY(child_of(node, number));
    return node.key;
}

}  // namespace holdfast::mnemonic

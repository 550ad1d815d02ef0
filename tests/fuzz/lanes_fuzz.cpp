// Signatures and hashes by the list: the lanes, plain and those of this processor, say what one by
// one says, or that they do not know. Half of the signatures are bytes as they come; the others are
// made of small numbers, so that equal points meet on the way.
#include <cstdint>

#include "base/check.h"
#include "crypto/hash.h"
#include "crypto/in_lanes.h"
#include "crypto/testing/made_signature_test.h"

namespace {

using namespace holdfast;

constexpr size_t signatures_max = 70;  // more than lanes take at once
constexpr size_t messages_max = 20;

class FuzzOperands {
  public:
    explicit FuzzOperands(ByteView bytes) : rest_(bytes) {}
    [[nodiscard]] bool is_empty() const { return rest_.empty(); }
    uint8_t byte() { return take<FixedBytes<1, struct ByteTag>>().bytes[0]; }
    /// Zeros after the end.
    template <class Fixed>
    Fixed take() {
        Fixed value;
        const ByteView here = rest_.first(std::min(rest_.size(), value.bytes.size()));
        std::ranges::copy(here, value.bytes.begin());
        rest_ = rest_.subspan(here.size());
        return value;
    }

  private:
    ByteView rest_;
};

/// +-n * 2^i, or that times lambda.
U256 take_factor(FuzzOperands& reader, bool is_minus, bool is_of_lambda) {
    const U256 lambda{0x5363ad4cc05c30e0, 0xa5261c028812645a, 0x122e22ea20816678,
                      0xdf02967c1b23bd72};
    const uint8_t small = reader.byte();
    U256 factor = U256(small) << reader.byte();
    if (factor >= crypto::curve_order) factor -= crypto::curve_order;
    if (is_of_lambda) factor = crypto::times_modulo_order(lambda, factor);
    return is_minus ? crypto::minus_modulo_order(factor) : factor;
}

crypto::SignedDigest take_signature(FuzzOperands& reader) {
    const uint8_t kind = reader.byte();
    const auto has = [&](int bit) { return (kind >> bit & 1) != 0; };
    if (has(0)) {
        const U256 point = take_factor(reader, has(1), has(2));
        const U256 of_generator = take_factor(reader, has(3), has(4));
        const U256 of_point = take_factor(reader, has(5), has(6));
        return crypto::made_signature(point.is_zero() ? U256(1) : point, of_generator, of_point);
    }
    crypto::SignedDigest item{.digest = reader.take<Hash32>(), .signature = {}};
    item.signature.r = reader.take<Hash32>();
    item.signature.s = reader.take<Hash32>();
    item.signature.y_parity = kind >> 1 & 3;
    return item;
}

void check_recovery(ByteView input) {
    FuzzOperands reader(input);
    std::vector<crypto::SignedDigest> items;
    while (!reader.is_empty() && items.size() < signatures_max)
        items.push_back(take_signature(reader));
    const auto plain = crypto::recover_in_lanes(crypto::plain_lanes, items);
    const auto addresses = crypto::recover_addresses(items);
    for (size_t i = 0; i < items.size(); ++i) {
        const auto key = crypto::recover(items[i].digest, items[i].signature);
        CHECK(addresses[i].has_value() == key.has_value(), "a list accepts what one does");
        CHECK(!key || *addresses[i] == crypto::address_of(*key), "and says who signed");
        CHECK(!plain[i] || (key && *plain[i] == *addresses[i]), "so do the plain lanes");
    }
}

void check_hashes(ByteView input) {
    std::vector<ByteView> messages;
    for (const uint8_t length : input.first(std::min(input.size(), messages_max)))
        messages.push_back(input.first(std::min<size_t>(input.size(), 4 * length)));
    std::vector<Hash32> plain(messages.size());
    std::vector<Hash32> hashes(messages.size());
    crypto::keccak256_in_lanes(crypto::plain_lanes, messages, plain);
    crypto::keccak256_each(messages, hashes);
    for (size_t i = 0; i < messages.size(); ++i) {
        CHECK(hashes[i] == crypto::keccak256(messages[i]), "a list hashes as one by one");
        CHECK(plain[i] == hashes[i], "so do the plain lanes");
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    check_recovery({data, size});
    check_hashes({data, size});
    return 0;
}

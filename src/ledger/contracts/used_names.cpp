// The slots of used names, the error of a repeat, and the function that reads a slot.
#include "ledger/contracts/used_names.h"

#include <algorithm>

#include "crypto/batch.h"
#include "crypto/hash.h"

namespace holdfast::ledger {
namespace {

constexpr size_t block_number_bytes = Hash32::size_bytes - chain::ContentHash::size_bytes;

using SlotInput = std::array<uint8_t, Address::size_bytes + Hash32::size_bytes>;

SlotInput slot_input_of(const SendersName& one) {
    SlotInput both{};
    std::ranges::copy(one.name.bytes, std::ranges::copy(one.sender.bytes, both.begin()).out);
    return both;
}

class NamesContract {
  public:
    NamesContract(Host& host, Meter& meter, const NativeCall& /*call*/, const Rules& /*rules*/)
        : storage_(host, meter, names_address()) {}

    static std::span<const Method<NamesContract>> methods() {
        static constexpr Method<NamesContract> all[] = {
            {name_use_signature, false, &NamesContract::on_name_use},
        };
        return all;
    }
    Bytes output;

  private:
    Reason on_name_use(abi::Decoder& in) {
        const Address sender = in.address();
        const Hash32 name = in.hash();
        if (!in.done()) return "malformed arguments";
        const NameUse use = name_use_in(storage_.read(name_slot(sender, name))).value_or(NameUse{});
        Hash32 content;
        std::ranges::copy(use.content.bytes, content.bytes.begin());
        output = abi::Encoder().word(use.block.value).hash(content).take();
        return std::nullopt;
    }

    Storage storage_;
};

}  // namespace

Address names_address() {
    return native_address(8);
}

Hash32 name_slot(const Address& sender, const Hash32& name) {
    return crypto::keccak256(slot_input_of({sender, name}));
}

std::vector<Hash32> name_slots(std::span<const SendersName> names) {
    std::vector<SlotInput> inputs(names.size());
    std::ranges::transform(names, inputs.begin(), slot_input_of);
    std::vector<Hash32> slots(names.size());
    crypto::keccak256_each(std::vector<ByteView>(inputs.begin(), inputs.end()), slots);
    return slots;
}

U256 slot_value_of(const NameUse& use) {
    Hash32 word{(U256(use.block.value) << (8 * chain::ContentHash::size_bytes)).to_big_endian()};
    std::ranges::copy(use.content.bytes, word.bytes.begin() + block_number_bytes);
    return abi::number_of(word);
}

std::optional<NameUse> name_use_in(const U256& slot_value) {
    if (slot_value.is_zero()) return std::nullopt;
    NameUse use{.block = Height((slot_value >> (8 * chain::ContentHash::size_bytes)).low64()),
                .content = {}};
    const auto word = slot_value.to_big_endian();
    std::copy(word.begin() + block_number_bytes, word.end(), use.content.bytes.begin());
    return use;
}

Bytes encode_name_used(const NameUsed& used) {
    return abi::call_to(name_used_signature).word(used.block.value).flag(used.same_content).take();
}

std::optional<NameUsed> decode_name_used(ByteView output) {
    if (output.size() < 4 || !equal(output.first(4), abi::selector(name_used_signature)))
        return std::nullopt;
    abi::Decoder in(output.subspan(4));
    const NameUsed used{.block = Height(in.number64()), .same_content = in.flag()};
    return in.done() ? std::optional(used) : std::nullopt;
}

RunResult call_names(Host& host, const NativeCall& call, const Rules& rules) {
    return run_contract<NamesContract>(host, names_address(), call, rules);
}

}  // namespace holdfast::ledger

// One pass over new code finds the places that it may jump to. [YP §9.4.3]
#include "evm/code.h"

#include "evm/opcode.h"

namespace holdfast::evm {
namespace {

constexpr size_t padding = 33;  // the longest PUSH and a STOP
constexpr size_t cached_bytes_max = 64 * 1024 * 1024;
/// With contracts of 24 KiB, a transaction needs 50 million gas to read as much.
constexpr size_t transaction_bytes_max = 512 * 1024 * 1024;

}  // namespace

Code::Code(Bytes code)
    : padded_(std::move(code)), size_(padded_.size()), destinations_(size_ / 64 + 1) {
    padded_.reserve(size_ + padding);  // resizing alone would double the capacity
    padded_.resize(size_ + padding);
    constexpr auto push1 = static_cast<uint8_t>(Opcode::push1);
    constexpr auto push32 = static_cast<uint8_t>(Opcode::push32);
    for (size_t i = 0; i < size_; ++i) {
        const uint8_t op = padded_[i];
        if (op >= push1 && op <= push32)
            i += op - push1 + 1U;
        else if (op == static_cast<uint8_t>(Opcode::jumpdest))
            destinations_[i / 64] |= uint64_t{1} << (i % 64);
    }
}

CodePointer CodeCache::of(Host& host, const Address& address) {
    const Hash32 hash = host.account(address).code_hash;
    if (const auto found = codes_.find(hash); found != codes_.end()) return found->second;
    const auto code = std::make_shared<const Code>(host.code(address));
    clear_above(transaction_bytes_max);
    bytes_ += code->size() + code->size() / 8 + padding + sizeof(Code);
    codes_.emplace(hash, code);
    return code;
}

void CodeCache::begin_transaction() {
    clear_above(cached_bytes_max);
}

void CodeCache::clear_above(size_t bytes_max) {
    if (bytes_ <= bytes_max) return;
    codes_.clear();
    bytes_ = 0;
}

}  // namespace holdfast::evm

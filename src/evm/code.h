// Code, analyzed once before it runs.
#pragma once

#include <memory>
#include <unordered_map>
#include <vector>

#include "base/bytes.h"
#include "evm/host.h"

namespace holdfast::evm {

class Code {
  public:
    explicit Code(Bytes code);

    /// Zeros follow: a STOP, and what a PUSH at the very end still reads.
    [[nodiscard]] const uint8_t* begin() const { return padded_.data(); }
    [[nodiscard]] size_t size() const { return size_; }
    [[nodiscard]] ByteView bytes() const { return ByteView(padded_).first(size_); }
    /// Whether it is a JUMPDEST, and not data of a PUSH.
    [[nodiscard]] bool is_destination(uint64_t position) const {
        return position < size_ && (destinations_[position / 64] >> (position % 64) & 1) != 0;
    }

  private:
    Bytes padded_;
    size_t size_;
    std::vector<uint64_t> destinations_;  ///< a bit for each byte
};
using CodePointer = std::shared_ptr<const Code>;

/// The code that ran recently, by its hash. A transaction pays to read a contract only once, so
/// much more is kept during a transaction than after it. [EIP-2929]
class CodeCache {
  public:
    CodePointer of(Host& host, const Address& address);
    void begin_transaction();

  private:
    void clear_above(size_t bytes_max);

    std::unordered_map<Hash32, CodePointer> codes_;
    size_t bytes_ = 0;
};

}  // namespace holdfast::evm

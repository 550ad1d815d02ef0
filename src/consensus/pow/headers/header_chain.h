// A run of headers, for a ledger that follows this chain from outside. It leaves out what follows
// from the header before. So a header takes 56 bytes, and cannot even express a wrong target,
// height or parent.
#pragma once

#include "consensus/pow/headers/header.h"

namespace holdfast::pow {

struct Sealed {
    Hash32 payload;
    NodeId miner;
    WallMillis time_ms = 0;
    uint64_t nonce = 0;
    bool operator==(const Sealed&) const = default;
};

struct HeaderChain {
    std::optional<Checkpoint> from;  ///< what the first one follows; null: genesis
    std::vector<Sealed> headers;
    bool operator==(const HeaderChain&) const = default;
};
/// So many fit into a transaction.
inline constexpr size_t run_headers_max = 2000;

Bytes encode(const HeaderChain& run);
/// Errors: codec_errc. There is at least one header, and `from` is well formed and sealed.
Result<HeaderChain> decode_run(ByteView bytes);

/// Follows a chain from block to block.
class HeaderVerifier {
  public:
    /// `from` is trusted; null: genesis.
    HeaderVerifier(const Rules& rules, const std::optional<Checkpoint>& from);

    /// False, without any change, if it is not sealed or its time is not above the median.
    bool verify_next(const Sealed& next);

    [[nodiscard]] const Checkpoint& checkpoint() const { return checkpoint_; }
    /// The block's name.
    [[nodiscard]] const Hash32& hash() const { return hash_; }

  private:
    const Rules& rules_;
    Checkpoint checkpoint_;
    Hash32 hash_;
};

}  // namespace holdfast::pow

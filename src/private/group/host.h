// Port: the shared ledger, which hosts the private one. A group reads and writes its posts there,
// through any node of that ledger, with Ethereum's usual calls.
#pragma once

#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace holdfast::group {

/// A transaction on the shared ledger.
struct TxPosition {
    uint64_t block = 0;
    uint64_t index = 0;  ///< in its block
    auto operator<=>(const TxPosition&) const = default;
};

struct SharedBlock {
    uint64_t number = 0;
    Hash32 hash;
    uint64_t time_s = 0;
};

/// A transaction that was sent to the inbox itself, and succeeded.
struct Post {
    SharedBlock block;
    uint64_t index = 0;
    Address sender;
    uint64_t nonce = 0;
    Bytes data;

    [[nodiscard]] TxPosition place() const { return {.block = block.number, .index = index}; }
};

/// A chain::Recovery of the shared ledger. Blocks after `height` are of a new instance.
struct SharedRecovery {
    Hash32 name;
    uint64_t height = 0;
    bool is_restart = false;  ///< from a backup
    bool operator==(const SharedRecovery&) const = default;
};

class Host {
  public:
    virtual ~Host() = default;
    /// The newest final block that this node of the shared ledger has. With `surely`, it fails
    /// unless that is also the newest block of the whole ledger, as far as any client can know.
    virtual Result<SharedBlock> newest(bool surely) = 0;
    /// Fails if the node knows that the shared ledger may have advanced without it.
    virtual Status check_current() { return {}; }
    /// What status should show although reading works. Empty: nothing.
    [[nodiscard]] virtual std::string note() const { return {}; }
    /// All recoveries of the shared ledger, the oldest first.
    virtual Result<std::vector<SharedRecovery>> recoveries() = 0;
    /// The time of the newest block, final or not.
    virtual Result<uint64_t> latest_time_s() = 0;
    /// Null: this node has no such block. 0 stands for the founding block, whatever its number.
    virtual Result<std::optional<SharedBlock>> block(uint64_t number) = 0;
    /// The posts after `after`, in order, up to the end of block `upto`. It may return only the
    /// first of them, but is empty only if there are none. Fails if the node no longer has all of
    /// those blocks.
    virtual Result<std::vector<Post>> posts(const TxPosition& after, uint64_t upto) = 0;
    /// All posts with group keys after that place.
    virtual Result<std::vector<Post>> key_posts(const TxPosition& after, uint64_t upto) = 0;

    /// The account that pays for the posts of this member.
    [[nodiscard]] virtual Address payer() const = 0;
    /// The nonce for that account's next transaction.
    virtual Result<uint64_t> next_nonce() = 0;
    /// That account's nonce after the newest final block. All lower nonces are used permanently.
    virtual Result<uint64_t> final_nonce() = 0;
    /// Sends `data` to the inbox. May wait for its block, and need not. Errors: the shared ledger's
    /// reason, if it refuses the transaction.
    virtual Status send(uint64_t nonce, const Bytes& data) = 0;
    /// A longer post is refused however long `payer` waits, because it exceeds the whole quota.
    virtual Result<size_t> post_bytes_max() { return SIZE_MAX; }
};

}  // namespace holdfast::group

// All accounts as one text, in the format of anvil: so a state can move between the two. It has
// neither blocks nor transactions.
#pragma once

#include "api/wire/rpc_error.h"
#include "dev/chain.h"

namespace holdfast::dev {

/// JSON, compressed. The store only has hashes of addresses and slots, so the blocks are executed
/// again to find them.
Bytes dump_state(const Chain& chain);

struct StateDump {
    std::vector<ledger::AccountOverride> accounts;
    std::optional<uint64_t> timestamp;  ///< of its newest block
};
/// Also reads it without compression. The error is text for the user.
std::expected<StateDump, std::string> read_dump(ByteView data);

inline constexpr size_t dump_bytes_max = 1 << 30;

}  // namespace holdfast::dev

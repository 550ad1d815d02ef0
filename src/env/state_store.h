// Port: an ordered key-value store with columns and atomic batches. RocksDB in production.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/bytes.h"

namespace holdfast::env {

enum class Column : uint8_t {
    meta,          ///< heights, hashes, birth record, genesis
    blocks,        ///< height -> header, body, receipts, checkpoint
    hashes,        ///< block hash -> height; transaction hash -> height and index
    certificates,  ///< height -> certificate
    accounts,      ///< Keccak(address) -> account: the flat state
    slots,         ///< Keccak(address) Keccak(slot) -> value
    code,          ///< code hash -> code
    account_trie,  ///< path -> node
    slot_trie,     ///< Keccak(address) path -> node
    undo,          ///< height -> what the block overwrote
};
inline constexpr size_t column_count = 10;

struct BatchItem {
    Column column;
    Bytes key;
    std::optional<Bytes> value;  ///< null deletes
};
using Batch = std::vector<BatchItem>;

/// A consistent view. Thread-safe. A view that is held for long keeps old data in the store.
class StateView {
  public:
    virtual ~StateView() = default;
    /// Accounts and slots are stored under hashes, from which no address can be computed. A store
    /// whose first state is on another network needs the address to fetch it. So these come before
    /// `get`. Other stores ignore them.
    virtual void prepare_account(const Address& /*account*/) const {}
    virtual void prepare_slot(const Address& /*account*/, const Hash32& /*slot*/) const {}
    [[nodiscard]] virtual std::optional<Bytes> get(Column column, ByteView key) const = 0;
    /// Calls `visit` for keys >= `from`, ascending, until it returns false or no key is left.
    virtual void scan(Column column, ByteView from,
                      const std::function<bool(ByteView key, ByteView value)>& visit) const = 0;
};

/// `get` and `scan` see everything written so far. An error of the machine is fatal(): a store that
/// failed once cannot be trusted.
class StateStore : public StateView {
  public:
    /// All or nothing, also after a crash. Not necessarily on stable storage yet.
    virtual void write(Batch batch) = 0;
    /// When it returns, all earlier writes are on stable storage.
    virtual void flush() = 0;
    /// Deletes [from, to) of a column, so that its space can be used again.
    virtual void erase_range(Column column, ByteView from, ByteView to) = 0;
    [[nodiscard]] virtual std::shared_ptr<const StateView> snapshot() const = 0;
};

}  // namespace holdfast::env

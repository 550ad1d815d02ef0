// The state of another network at one block. Accounts and slots are fetched when they are first
// read, and then kept, in memory and in a file. That includes those that do not exist.
#pragma once

#include <span>
#include <unordered_map>

#include "base/mutex.h"
#include "dev/fork/cache_file.h"
#include "dev/fork/remote_node.h"
#include "env/state_store.h"
#include "ledger/forked_ledger.h"

namespace holdfast::dev::fork {

/// Thread-safe.
class RemoteState {
  public:
    RemoteState(std::shared_ptr<RemoteNode> node, ledger::ForkPoint point);
    /// Reads what an earlier run kept there, and adds to it from now on.
    void keep_in(const std::filesystem::path& file, CacheFile::Report report);

    /// A failed fetch is kept for this thread: see failure.h.
    void prepare_accounts(std::span<const Address> accounts);
    void prepare_slot(const Address& account, const Hash32& slot);
    /// The record as in the flat columns of a store. Null: it does not exist, or was not fetched.
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const;

    /// Asks about the time before the fork. The answers cannot change any more, so they are kept
    /// too, except for null.
    RemoteResult query(std::string_view method, boost::json::array params);

    [[nodiscard]] const ledger::ForkPoint& point() const { return point_; }
    [[nodiscard]] const std::string& node_name() const { return node_->name(); }

  private:
    using Known = std::unordered_map<std::string, std::optional<Bytes>>;
    /// Null: not fetched yet. Null inside: it does not exist there.
    using Found = std::optional<std::optional<Bytes>>;
    [[nodiscard]] Found find(const std::string& key) const;
    void keep(std::string key, std::optional<Bytes> value);
    Status fetch_accounts(const std::vector<Address>& accounts);
    Status fetch_slots(const Address& account, const std::vector<Hash32>& slots);
    Status fetch_block_hash(uint64_t number, const Hash32& slot);
    Status fetch_kept_hash(const Hash32& slot, bool has_contract);
    [[nodiscard]] Error explained(Error error) const;
    [[nodiscard]] std::string block_tag() const;

    std::shared_ptr<RemoteNode> node_;
    ledger::ForkPoint point_;
    mutable Mutex mutex_;
    Known known_ GUARDED_BY(mutex_);
    std::unique_ptr<CacheFile> file_ GUARDED_BY(mutex_);
};

using RemotePtr = std::shared_ptr<RemoteState>;

}  // namespace holdfast::dev::fork

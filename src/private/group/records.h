// What a member keeps about the shared ledger, next to its own blocks: the recoveries that it has
// accepted, and the key posts that counted, which the shared ledger may prune. Nothing here is
// secret. A member without these records asks the shared ledger.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "private/group/host.h"

namespace holdfast::group {

class Records {
  public:
    /// Null: there is no such record.
    using Read = std::function<std::optional<Bytes>(const std::string& name)>;
    /// The record is on the disk when it returns.
    using Write = std::function<Status(const std::string& name, ByteView record)>;

    /// Keeps nothing.
    Records() = default;
    Records(Read read, Write write) : read_(std::move(read)), write_(std::move(write)) {}

    /// The names of the accepted recoveries. Null: the node has not run yet, or only with an older
    /// program.
    [[nodiscard]] std::optional<std::set<Hash32>> recoveries() const;
    Status keep_recoveries(std::span<const SharedRecovery> all) const;

    [[nodiscard]] std::optional<Post> key_post(const TxPosition& place) const;
    Status keep_key_post(const Post& post) const;

    /// Reads any record, also one that the host keeps. Null: it is missing or damaged.
    [[nodiscard]] std::optional<Bytes> find(const std::string& name) const;
    Status keep(const std::string& name, Bytes record) const;

  private:
    Read read_;
    Write write_;
};

/// The name of the newest restart from a backup. Zero: there was none.
Hash32 newest_restart(std::span<const SharedRecovery> all);

}  // namespace holdfast::group

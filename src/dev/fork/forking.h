// Creates ledgers that continue from a block of another network, and finds that block.
#pragma once

#include "dev/fork/forked_store.h"
#include "dev/fork/remote_node.h"

namespace holdfast::dev::fork {

namespace errc {
inline constexpr Errc no_block{"fork.no_block"};  ///< the other network does not have it
inline constexpr Errc other_fork{
    "fork.other_fork"};  ///< the stored ledger continues from elsewhere
}  // namespace errc

struct Options {
    HttpOptions http;               ///< an empty URL: no fork
    std::optional<uint64_t> block;  ///< null: the newest
    RetryRules retry;
    std::filesystem::path cache;  ///< folder for what was read; empty: nothing is kept
    CacheFile::Report report = {};
};

/// What a program that forks networks keeps.
struct ForkContext {
    ForkedStore& store;
    Options options;  ///< of the present fork, and the defaults of later ones
};

/// Asks for the block, and for the accounts that a new ledger changes. Errors: errc::no_block,
/// those of RemoteNode.
Result<RemotePtr> connect(const Options& options, const chain::Genesis& genesis);

/// Sets what the ledger takes from the other network, besides the chain id and the gas limit.
void adapt(chain::Genesis& genesis, const ledger::ForkPoint& point);

/// Replaces all that the store has by a new ledger: on `remote`, or on nothing if that is null.
/// Errors: those of ledger::Ledger::create.
Status create(ForkedStore& store, const chain::Genesis& genesis, const RemotePtr& remote);

/// Lets a stored ledger continue. If it is a fork, it needs the other network again. Errors:
/// errc::other_fork, those of `connect`.
Status resume(ForkedStore& store, const chain::Genesis& genesis, Options options);

}  // namespace holdfast::dev::fork

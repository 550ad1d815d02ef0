// Imports a chain into a store: executes each block, and compares the result with its header.
#pragma once

#include <memory>

#include "env/state_store.h"
#include "ethereum/block.h"
#include "ethereum/errors.h"
#include "ethereum/genesis_file.h"

namespace holdfast::imported {

class Import {
  public:
    /// Starts a chain in an empty store, or continues the one that is there. The store must outlive
    /// it. Errors: errc::other_chain.
    static Result<std::unique_ptr<Import>> open(env::StateStore& store,
                                                const ethereum::Genesis& genesis);

    /// Skips a block that is here already. An error changes nothing. Errors: errc::malformed,
    /// unsupported, wrong_header, wrong_result.
    Status add(ByteView block);
    [[nodiscard]] Height head() const { return head_.number; }
    [[nodiscard]] const Hash32& head_hash() const { return head_hash_; }

  private:
    Import(env::StateStore& store, const ethereum::Genesis& genesis);
    Status resume(const Hash32& genesis);

    env::StateStore& store_;
    ethereum::Forks forks_;
    ethereum::WorkRules work_;
    bool has_empty_accounts_;  ///< there may be accounts without anything
    chain::Header head_;
    Hash32 head_hash_;
};

}  // namespace holdfast::imported

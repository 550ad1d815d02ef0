// Imports a chain into a store: checks each block's seals, executes it, and compares the result
// with its header.
#pragma once

#include <memory>

#include "base/workers.h"
#include "env/state_store.h"
#include "ethereum/block.h"
#include "ethereum/errors.h"
#include "ethereum/genesis_file.h"
#include "imported/validators.h"

namespace holdfast::imported {

/// What an import could not check, or cannot keep. It covers all blocks in the store.
struct ImportFindings {
    uint64_t unsealed_blocks = 0;  ///< executed, but nothing shows who has made them
    uint64_t weak_blocks = 0;      ///< sealed by fewer than two thirds of the validators
    Height first_weak;
    uint64_t private_transactions = 0;
    bool operator==(const ImportFindings&) const = default;
};
ImportFindings findings_in(const env::StateView& store);

class Import {
  public:
    /// Starts a chain in an empty store, or continues the one that is there. The store must outlive
    /// it. Errors: errc::other_chain, errc::wrong_header.
    static Result<std::unique_ptr<Import>> open(env::StateStore& store,
                                                const ethereum::Genesis& genesis);

    /// Skips a block that is here already. An error changes nothing. Errors: errc::malformed,
    /// unsupported, wrong_header, wrong_seal, too_few_seals, wrong_result.
    Status add(ByteView block);
    /// The same for several, up to the first error or to block `last`. The workers recover all
    /// their signatures first.
    Status add_all(std::span<const Bytes> blocks, Workers& workers,
                   Height last = Height(UINT64_MAX));

    [[nodiscard]] Height head() const { return head_.number; }
    [[nodiscard]] const Hash32& head_hash() const { return head_hash_; }
    [[nodiscard]] const Validators& validators() const { return validators_; }
    [[nodiscard]] const ImportFindings& findings() const { return findings_; }

  private:
    struct Prepared;

    Import(env::StateStore& store, const ethereum::Genesis& genesis);
    Status resume(const Hash32& genesis);
    /// All that needs no state. Thread-safe.
    [[nodiscard]] Prepared prepare(ByteView bytes) const;
    Status apply(Prepared prepared);
    /// Those that must seal the next block.
    [[nodiscard]] Result<Validators> next_validators() const;

    env::StateStore& store_;
    ethereum::Forks forks_;
    ethereum::WorkRules work_;
    bool has_empty_accounts_;  ///< there may be accounts without anything
    chain::Header head_;
    Hash32 head_hash_;
    Validators validators_;  ///< after the head
    ImportFindings findings_;
};

}  // namespace holdfast::imported

// The validators of a consortium's chain, derived from its genesis and from the votes in its
// blocks. A header's own list is never trusted: its author could name any keys there.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "ethereum/seals.h"

namespace holdfast::imported {

class Validators {
  public:
    Validators() = default;
    explicit Validators(std::span<const Address> first, const U256& first_difficulty = {});

    /// Those that must seal the next block.
    [[nodiscard]] const std::set<Address>& all() const { return all_; }
    /// As a transition or a contract names them. Open votes of others end.
    void replace(std::span<const Address> validators);

    /// Demands what the old client demanded, and then counts the block's vote. `seals` is null if
    /// the engine has none. Errors: errc::wrong_seal, too_few_seals, wrong_header.
    Status follow(const chain::Header& header, const std::optional<ethereum::Seals>& seals,
                  const ethereum::Forks& forks);

    void write(ByteWriter& out) const;
    static Validators read(ByteReader& in);
    bool operator==(const Validators&) const = default;

  private:
    Status check_clique(const chain::Header& header, const ethereum::Seals& seals, bool is_epoch);
    [[nodiscard]] Status check_commits(const ethereum::Seals& seals, ethereum::Client client) const;
    void count(const Address& voter, const ethereum::ValidatorVote& vote);
    void drop_votes_of_others();

    std::set<Address> all_;
    /// By candidate: the validators that want to change whether it is one.
    std::map<Address, std::set<Address>> votes_;
    std::deque<Address> recent_;  ///< with Clique: the signers that must still wait, oldest first
    U256 total_difficulty_;       ///< with Clique
    bool is_merged_ = false;
};

/// The commits without which a block of Istanbul, QBFT or IBFT 2.0 may not be final.
constexpr size_t two_thirds_of(size_t validators) {
    return (2 * validators + 2) / 3;
}

}  // namespace holdfast::imported

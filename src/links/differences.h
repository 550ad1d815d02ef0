// What a restart from a backup has left half done between two ledgers. comparison.h finds it.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/u256.h"

namespace holdfast::links {

class LinkedLedger;

struct NamedLedger {
    Hash32 ledger;
    std::string name;
    bool operator==(const NamedLedger&) const = default;
};

struct Asset {
    enum class Kind : uint8_t { money, fungible, unique };
    Hash32 name;
    NamedLedger home;  ///< the ledger that it began on
    Kind kind = Kind::money;
    bool operator==(const Asset&) const = default;

    [[nodiscard]] bool is_issued() const { return kind != Kind::money; }
};
std::string_view to_string(Asset::Kind kind);

struct Difference {
    enum class Kind : uint8_t {
        debt,     ///< the payer has lost payments that the receiver has credited
        missing,  ///< the receiver has lost payments that the payer has taken
    };
    Kind kind = Kind::debt;
    NamedLedger payer, receiver;
    Asset asset;
    U256 amount;
    bool operator==(const Difference&) const = default;

    /// The ledger that has lost blocks, and must correct this: the payer repays a debt, and the
    /// receiver's operators release missing money.
    [[nodiscard]] const NamedLedger& debtor() const {
        return kind == Kind::debt ? payer : receiver;
    }
    [[nodiscard]] const NamedLedger& other() const { return kind == Kind::debt ? receiver : payer; }
};
std::string_view to_string(Difference::Kind kind);

/// Compares all assets, however many they are. The arguments are those of a Comparison.
Result<std::vector<Difference>> differences_between(LinkedLedger& one, LinkedLedger& other,
                                                    std::span<LinkedLedger* const> all,
                                                    uint64_t open_max);

}  // namespace holdfast::links

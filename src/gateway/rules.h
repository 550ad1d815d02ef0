// The rules by which several ledgers look like one: which ledger gets a wallet's request, and what
// the wallet gets. The requests themselves are in router.h.
#pragma once

#include <chrono>
#include <deque>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <boost/json/fwd.hpp>

#include "base/bytes.h"
#include "base/u256.h"

namespace holdfast::gateway {

/// The content of a JSON string; empty: it is something else.
std::string_view text_in(std::string_view json);
std::optional<uint64_t> quantity_in(std::string_view json);

enum class CodeKind : uint8_t {
    none,
    contract,
    borrowed,  ///< an account with a key that uses a contract's code [EIP-7702]
};
/// From the answer of eth_getCode.
CodeKind kind_of_code(std::string_view hex);

/// What one ledger reports about an address.
struct AccountReport {
    Hash32 ledger;
    Hash32 home;     ///< the account's home ledger
    Hash32 belongs;  ///< where it belongs, if that is another ledger: a relayer moves it there
    bool is_here = false;
    bool is_chosen = false;
    U256 balance;
    uint64_t nonce = 0;  ///< the next one there
    bool has_sent = false;
    CodeKind code = CodeKind::none;
};
using AccountReports = std::vector<AccountReport>;

/// The account's home ledger. Null: no ledger has answered.
std::optional<Hash32> home_in(std::span<const AccountReport> seen);
/// The ledgers that would execute a payment of the account. If it has chosen one, a ledger that has
/// only the hash ring for its claim does not count: nothing ever ends that claim.
std::vector<Hash32> claims_in(std::span<const AccountReport> seen);
/// Money that is on another ledger than the account's home counts too.
U256 balance_in(std::span<const AccountReport> seen);
/// Neither the account nor any of its money is about to move.
bool is_settled(std::span<const AccountReport> seen);
/// The account has signed something, so no ledger ever has a contract there.
bool is_account_in(std::span<const AccountReport> seen);

/// Where an address has code.
struct CodeLocations {
    std::vector<Hash32> ledgers;
    std::optional<Hash32> unknown;  ///< none has, but this ledger does not answer
    /// If the code is borrowed. An account that moves leaves it behind, so only this ledger counts.
    std::optional<Hash32> borrower_home = std::nullopt;
};
/// The code that a call finds there.
CodeLocations code_in(std::span<const AccountReport> seen, std::span<const Hash32> silent);
/// Only contracts: a payment to the address may be meant for one.
CodeLocations contracts_in(std::span<const AccountReport> seen, std::span<const Hash32> silent);
/// `preferred` if it is one of them, otherwise the first; null: there are none.
std::optional<Hash32> best_of(std::span<const Hash32> places, const Hash32& preferred);

/// Precompiled contracts are on every ledger, and have no code.
bool is_precompiled(const Address& address);

/// The filter of eth_getLogs for a ledger with this head. Other ledgers may have more blocks, and
/// wallets use the highest head. Null: the ledger has none of these blocks yet.
std::optional<boost::json::object> log_filter_at(const boost::json::object& filter, uint64_t head);
/// By time. Logs with the same time stay in the order of the ledgers, and of each ledger's list.
boost::json::array merge_logs(std::vector<boost::json::array> logs);

/// Instead of "latest", some wallets send the newest block number that they know. On most ledgers
/// that is another block, or none.
class NewestNumbers {
  public:
    using Clock = std::chrono::steady_clock;
    static constexpr std::chrono::seconds memory{60};

    /// The highest of `numbers`, which are not empty, and of those within `memory`.
    uint64_t publish(std::span<const uint64_t> numbers, Clock::time_point now);
    /// Whether the number was returned as the newest a moment ago, or is newer.
    [[nodiscard]] bool means_latest(uint64_t number, Clock::time_point now) const;

  private:
    struct Reported {
        uint64_t number;
        Clock::time_point seen;  ///< when a ledger last had it
        Clock::time_point returned;
    };
    std::deque<Reported> reported_;  ///< ascending
};

}  // namespace holdfast::gateway

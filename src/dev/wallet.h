// Signing for developers: the accounts that can send, and the digests of structured data.
#pragma once

#include <expected>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <boost/json/fwd.hpp>

#include "base/bytes.h"
#include "chain/transactions/transaction.h"

namespace holdfast::dev {

namespace errc {
inline constexpr Errc unknown_account{"dev.unknown_account"};
}  // namespace errc

struct Account {
    Address address;
    crypto::SecretKey key;
};

/// Accounts that can send without a signature: those whose keys are here, and those that a client
/// impersonates. The keys are publicly known, so nothing else may use this.
class Wallet {
  public:
    explicit Wallet(std::vector<Account> accounts) : accounts_(std::move(accounts)) {}

    [[nodiscard]] Address first() const { return accounts_.front().address; }
    /// Impersonated accounts come last.
    [[nodiscard]] std::vector<Address> addresses() const;

    void impersonate(const Address& address) { impersonated_.insert(address); }
    bool stop_impersonating(const Address& address) { return impersonated_.erase(address) > 0; }
    bool impersonates_all = false;

    /// Errors: errc::unknown_account, and as of chain::recover_transaction.
    [[nodiscard]] Result<chain::RecoveredTransaction> sign(chain::Transaction transaction,
                                                           const Address& sender,
                                                           const chain::TxRules& rules) const;
    /// r, s and 27 or 28. Errors: errc::unknown_account, also for an impersonated account.
    [[nodiscard]] Result<Bytes> sign_digest(const Hash32& digest, const Address& signer) const;

  private:
    [[nodiscard]] const Account* find(const Address& address) const;

    std::vector<Account> accounts_;
    std::set<Address> impersonated_;
};

/// The digest that a wallet signs for structured data. [EIP-712]
/// The digest of {types, primaryType, domain, message}. Errors: text for the user.
std::expected<Hash32, std::string> typed_data_digest(const boost::json::value& data);

}  // namespace holdfast::dev

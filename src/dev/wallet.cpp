// Signs for any client.
#include "dev/wallet.h"

#include <algorithm>

#include "chain/members/operator_approval.h"
#include "chain/transactions/unsigned_transaction.h"
#include "crypto/hash.h"

namespace holdfast::dev {
namespace {

std::unexpected<Error> unknown(const Address& address) {
    return fail(errc::unknown_account,
                "Unknown account " + to_hex0x(address.view()) +
                    ": its key is not here; act as it with hardhat_impersonateAccount");
}

}  // namespace

std::vector<Address> Wallet::addresses() const {
    std::vector<Address> addresses;
    addresses.reserve(accounts_.size() + impersonated_.size());
    for (const Account& account : accounts_) addresses.push_back(account.address);
    for (const Address& address : impersonated_)
        if (find(address) == nullptr) addresses.push_back(address);
    return addresses;
}

const Account* Wallet::find(const Address& address) const {
    const auto found = std::ranges::find(accounts_, address, &Account::address);
    return found == accounts_.end() ? nullptr : &*found;
}

Result<chain::RecoveredTransaction> Wallet::sign(chain::Transaction transaction,
                                                 const Address& sender,
                                                 const chain::TxRules& rules) const {
    const Account* account = find(sender);
    if (account == nullptr) {
        if (!impersonates_all && !impersonated_.contains(sender)) return unknown(sender);
        return chain::unsigned_transaction(std::move(transaction), sender);
    }
    TRY(chain::sign_transaction(transaction, account->key));
    // As chain::recover_transaction, but the sender is known, and recovery takes longer than the
    // rest.
    Bytes raw = chain::encode_transaction(transaction);
    transaction = TRY(chain::decode_transaction(raw));
    TRY(chain::check_transaction(transaction, rules));
    const Hash32 hash = crypto::keccak256(raw);
    return chain::RecoveredTransaction{.transaction = std::move(transaction),
                                       .sender = sender,
                                       .hash = hash,
                                       .raw = std::move(raw)};
}

Result<Bytes> Wallet::sign_digest(const Hash32& digest, const Address& signer) const {
    constexpr uint8_t parity_from = 27;  // [YP §4.2]
    const Account* account = find(signer);
    if (account == nullptr) return unknown(signer);
    const auto signature = TRY(crypto::sign(digest, account->key));
    Bytes bytes = chain::encode_approval(signature);
    bytes.back() += parity_from;
    return bytes;
}

}  // namespace holdfast::dev

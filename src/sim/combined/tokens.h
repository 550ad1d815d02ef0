// The tokens of a run, and who has them. Owners are read as a wallet reads them: from the views of
// ERC-20 and ERC-721, and from balances. No total of the links contract is used.
#pragma once

#include "links/token_link.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

/// A contract that creates others at addresses that follow from their code. So a ledger that has
/// lost a token's contract can have it again.
void add_token_factory(chain::Genesis& genesis);

/// An ERC-20, one NFT, or a ledger's money as an ERC-20 on the others.
struct TravellingToken {
    links::token_link::Token description;
    Hash32 asset;
    LedgerSite* home = nullptr;
    Address wrapper;

    [[nodiscard]] bool is_unique() const { return description.is_unique; }
    [[nodiscard]] bool is_money() const { return description.origin.is_zero(); }
    /// As aspects.h has it.
    [[nodiscard]] std::string_view kind() const;
    [[nodiscard]] std::string name() const;
    [[nodiscard]] const Address& contract_on(const LedgerSite& site) const {
        return &site == home ? description.origin : wrapper;
    }
};

struct TokenHolding {
    enum class Form : uint8_t {
        balance,  ///< in the links contract
        wallet,   ///< in the original contract, or in the wrapper
        mailbox,
    };
    const TravellingToken* token = nullptr;
    LedgerSite* site = nullptr;
    uint64_t user = 0;
    Form form = Form::wallet;
    U256 amount;

    /// All others are claims on the vault.
    [[nodiscard]] bool is_original() const { return form == Form::wallet && site == token->home; }
};

class Tokens {
  public:
    /// The first is the bank. If it does not use tokens, there are none. All must outlive it.
    explicit Tokens(std::vector<LedgerSite*> sites);

    [[nodiscard]] const std::vector<LedgerSite*>& sites() const { return sites_; }
    [[nodiscard]] const std::vector<TravellingToken>& all() const { return all_; }
    /// Null if no token has that name.
    [[nodiscard]] const TravellingToken* find(const Hash32& asset) const;
    /// Those above zero. Of money, only what is wrapped or in a mailbox.
    [[nodiscard]] std::vector<TokenHolding> holdings(const TravellingToken& token) const;
    /// Of all tokens.
    [[nodiscard]] std::vector<TokenHolding> claims() const;

  private:
    void add(LedgerSite& home, links::token_link::Token description);

    std::vector<LedgerSite*> sites_;
    std::vector<TravellingToken> all_;
    std::vector<Address> mailboxes_;  ///< of each user
};

bool has_contract(const LedgerSite& site, const Address& contract);
/// Creates the token's contract at its home.
ContractCall creation_of(const TravellingToken& token);
/// Zero if the NFT does not exist there.
Address owner_on(const LedgerSite& site, const TravellingToken& nft);
U256 in_wallet(const LedgerSite& site, const TravellingToken& token, const Address& owner);

}  // namespace holdfast::sim

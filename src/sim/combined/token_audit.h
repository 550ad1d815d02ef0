// The part of audit.h for tokens. Only the debts come from the code that is checked. Rules:
//
//   vault      at rest, the claims on all ledgers equal what the vault holds plus the named debts
//   one-owner  at rest, an NFT has one owner, one more for each named debt, and one less if it is
//              named as missing. It never has two on one ledger
//   wrapper    at any time, each wrapped unit has its unit in the links contract
#pragma once

#include "ledger/contracts/links/links_corrections.h"
#include "links/differences.h"
#include "sim/combined/token_users.h"

namespace holdfast::sim {

class TokenAudit {
  public:
    /// All must outlive it.
    TokenAudit(const Tokens& tokens, TokenUsers& users, Script& script)
        : tokens_(tokens), users_(users), script_(script) {}

    void check_each_ledger();
    /// No bundle is open.
    void check_vaults(const std::vector<links::Difference>& named);
    /// What is wrapped or in mailboxes, on ledgers with other money.
    [[nodiscard]] U256 money_abroad(const LedgerSite& home) const;

    /// A step towards that.
    void repay(LedgerSite& debtor, const ledger::Correction& debt);
    /// A step. True: only originals are left.
    bool withdraw();

  private:
    void check_vault(const TravellingToken& token, const U256& owed, const U256& missing);
    /// A step towards a wallet on that ledger, and from there into a balance.
    void bring(const TokenHolding& holding, const LedgerSite& to);

    const Tokens& tokens_;
    TokenUsers& users_;
    Script& script_;
};

}  // namespace holdfast::sim

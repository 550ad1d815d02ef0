// The end of a run: operators correct what `holdfast link list` shows, and users withdraw all that
// they have. Rules:
//
//   money      over all ledgers, it equals what was issued plus the named debts
//   debtor     only a ledger that has gone back owes anything, if both counted all payments. The
//              exception is money that its source took after it had reported that it did not pay
//   corrected  once all bundles have ended, no replay and no correction raises the debts
//   withdraw   each correction works, and then each deposit can be withdrawn
//
// The last three hold for tokens too. TokenAudit has their own rules.
#pragma once

#include "ledger/contracts/links/links_corrections.h"
#include "ledger/queries/link_proof.h"
#include "links/differences.h"
#include "sim/combined/list_audit.h"
#include "sim/combined/token_users.h"

namespace holdfast::sim {

// The audit of tokens. Only the debts come from the code that is checked. Rules:
//
//   vault      at rest, the claims on all ledgers equal what the vault holds plus the named debts
//   one-owner  at rest, an NFT has one owner, one more for each named debt, and one less if it is
//              named as missing. It never has two on one ledger
//   wrapper    at any time, each wrapped unit has its unit in the links contract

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

class Audit {
  public:
    /// All must outlive it.
    Audit(const Tokens& tokens, Users& users, TokenUsers& token_users, ListAudit& lists,
          Script& script)
        : sites_(tokens.sites()),
          tokens_(tokens),
          token_audit_(tokens, token_users, script),
          users_(users),
          lists_(lists),
          script_(script) {}

    /// Payments in flight must not look like debts, or like missing money.
    void check_in_flight();
    /// All ledgers are well, and under the newest rules.
    void run();

  private:
    [[nodiscard]] LedgerSite& site_named(const Hash32& id) const;
    [[nodiscard]] bool is_token(const Hash32& asset) const;
    [[nodiscard]] std::string name_of(const Hash32& asset) const;
    [[nodiscard]] std::string text_of(const links::Difference& it) const;
    [[nodiscard]] bool is_at_rest() const;
    [[nodiscard]] bool are_only_lost_returns_open() const;
    bool wait_for_rest();
    /// Each bundle ends, and each difference is corrected.
    void settle();
    [[nodiscard]] std::vector<links::Difference> differences();
    void check_debtors(const std::vector<links::Difference>& named);
    void check_corrected(const std::vector<links::Difference>& named);
    void check_money(const std::vector<links::Difference>& named);
    [[nodiscard]] U256 in_hands(const LedgerSite& home) const;
    /// Of the next correction of this kind.
    [[nodiscard]] uint64_t number_for(const links::Difference& difference) const;
    /// True: it has taken this round.
    bool correct_tokens_first(const std::vector<links::Difference>& named);
    /// `holdfast link release --to debt`, for some lost round trips of tokens. True: it was sent.
    bool offset_debts(const std::vector<links::Difference>& named);
    void correct_all(std::vector<links::Difference> named);
    void correct(const links::Difference& difference, uint64_t number);
    void correct_token(const links::Difference& difference, ledger::Correction correction);
    /// A step towards that.
    void repay(LedgerSite& debtor, ledger::Correction debt);
    /// A step. True: all is withdrawn.
    bool withdraw();
    [[nodiscard]] std::string open_bundles() const;
    [[nodiscard]] std::string state_of(const ledger::OpenBundle& open) const;

    std::vector<LedgerSite*> sites_;  ///< the bank first
    const Tokens& tokens_;
    TokenAudit token_audit_;
    Users& users_;
    ListAudit& lists_;
    Script& script_;
    /// Of each token. Under zero: of all money.
    std::optional<std::map<Hash32, U256>> debts_at_rest_;
};

}  // namespace holdfast::sim

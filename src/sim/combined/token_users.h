// Users of tokens in a combined run, and a count of the situations that they reach.
#pragma once

#include "sim/combined/tokens.h"
#include "sim/combined/users.h"
#include "sim/model/link_model.h"

namespace holdfast::sim {

/// Users who deposit, send, sell, wrap and withdraw tokens, through the contracts of library/links.
/// Their issuers create again what a restart discards, so an NFT can then exist twice.
class TokenUsers {
  public:
    /// All must outlive it.
    TokenUsers(const Tokens& tokens, Users& users, Script& script);
    TokenUsers(const TokenUsers&) = delete;
    TokenUsers& operator=(const TokenUsers&) = delete;

    /// From now on, users act only on request.
    void stop_faults() { is_healed_ = true; }
    /// A move of a balance in the links contract, if `from` has one that can go there.
    std::optional<chain::Move> drawn_move(const LedgerSite& from, const LedgerSite& to);

    // Each sends its calls once. They can fail.
    void mint(const TravellingToken& token, uint64_t user, const U256& amount);
    /// From a mailbox or a balance into the wallet.
    void collect(const TokenHolding& holding);
    /// From the wallet into a balance.
    void deposit(const TokenHolding& holding);
    /// From the wallet into a mailbox on that ledger.
    void send(const TokenHolding& holding, const LedgerSite& to, uint64_t receiver);

  private:
    struct Sent {
        TokenHolding holding;
        links::token_link::Order order;
    };
    void keep_contracts();
    void act();
    void send_attempt(const Sent& sent);
    void sell(const TokenHolding& holding, const LedgerSite& to);
    /// Null: the token can go nowhere.
    [[nodiscard]] const LedgerSite* drawn_destination(const TokenHolding& holding);

    const Tokens& tokens_;
    Users& users_;
    Script& script_;
    std::vector<Sent> sent_;    ///< each with its newest attempt
    Duration installs_from_{};  ///< so that some backups lack the token link
    bool is_healed_ = false;
};

/// Counts the situations of tokens (aspects.h) that blocks show. It changes no run.
class TokenCounter {
  public:
    /// All must outlive it.
    TokenCounter(const Tokens& tokens, LedgerSite& site, Script& script);
    TokenCounter(const TokenCounter&) = delete;
    TokenCounter& operator=(const TokenCounter&) = delete;

  private:
    void take_block(const ledger::Executed& executed);
    void take_call(const Bytes& data);
    void take_log(const chain::Log& log);
    void take_event(const BundleEvent& event);
    void count(const TravellingToken& token, std::string_view what);

    const Tokens& tokens_;
    const LedgerSite& site_;
    Script& script_;
    std::set<Hash32> blocks_, committed_;
    std::map<Hash32, chain::Bundle> bundles_;
    std::map<Hash32, Hash32> first_instances_;  ///< of each call with a proof, by its hash
    bool had_vault_ = false;
};

}  // namespace holdfast::sim

// Counts the situations of tokens (situations.h) that blocks show. It changes no run.
#pragma once

#include "sim/combined/tokens.h"
#include "sim/model/link_model.h"

namespace holdfast::sim {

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

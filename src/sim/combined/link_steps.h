// Steps of `holdfast link` and `holdfast transfer`. Each sends at most one call, and is repeated
// until the ledgers show its effect.
#pragma once

#include "chain/bundle.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

/// What the account has of that asset on this ledger.
U256 holding(const LedgerSite& site, const Hash32& asset, uint64_t account);
U256 holding(const LedgerSite& site, const Hash32& asset, const Address& owner);
/// Of one account to itself.
chain::Move own_move(const LedgerSite& from, const LedgerSite& to, uint64_t account,
                     const Hash32& asset, const U256& amount);
uint64_t clock_s(const LedgerSite& site);
/// By the clock of `coordinator`.
chain::Bundle bundle_at(const LedgerSite& coordinator, uint64_t within_s, uint64_t salt,
                        std::vector<chain::Move> moves);

/// `step` takes its next step at most every two seconds, so that the one before can end.
std::function<bool()> paced(Script& script, std::function<bool()> step);

/// True: `at` has the description.
bool copy_description(LedgerSite& at, const LedgerSite& from, const Hash32& asset);
/// Makes `home` the account's part, with a call at `queried`. True: `queried` already has it so.
bool choose_home(LedgerSite& queried, const LedgerSite& home, uint64_t account);
/// The same at each of its parts among `all`.
bool move_home(const std::vector<LedgerSite*>& all, const LedgerSite& home, uint64_t account);
/// True: `at` cannot follow `other`, so its operators have to reopen the link.
bool reopen_link(LedgerSite& at, const LedgerSite& other, Machine* via = nullptr);

}  // namespace holdfast::sim

// A running node's part in payments between ledgers: a thread that relays and moves accounts, after
// the nodes that come first.
#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <thread>

#include "app/config/clocks.h"
#include "app/config/config.h"
#include "app/links/linked_node.h"
#include "base/log.h"
#include "links/account_mover.h"
#include "links/debt_watch.h"
#include "links/local_ledger.h"
#include "links/relayer.h"

namespace holdfast::app {

/// A relayer's places, all reached by JSON-RPC.
std::vector<links::Ledgers::Connector> rpc_connectors(const std::vector<LedgerEndpoint>& places);
/// As an operator reads it.
std::string problem_text(const links::Problem& problem);
/// The problems of this round, as text, that were not in `last`. From then on `last` has all of
/// this round, so that each is reported once while it lasts.
std::vector<std::string> new_problems(std::set<std::string>& last,
                                      const links::AccountMover::Round& moves,
                                      const links::Relayer::Round& round);

/// The node's own ledger, on the node's terms. Each call is thread-safe.
struct OwnLedger {
    std::function<ledger::LedgerView()> read;
    std::function<Result<chain::Genesis>()> whole_genesis;
    /// `done` is called on another thread, or never if the node ends.
    std::function<void(std::vector<links::PaidCall>, std::function<void(std::vector<Status>)> done)>
        pay;
    std::function<void(std::vector<Address>, std::function<void(std::vector<bool>)> done)>
        are_sending;
    /// Gets all differences with other ledgers, after each comparison.
    std::function<void(std::vector<links::Difference>)> show;
};

class LinkService {
  public:
    struct Setup {
        const chain::Genesis& genesis;
        OwnLedger own;
        std::vector<LedgerEndpoint> others;
        crypto::AccountKey key;  ///< pays
        Duration wait;           ///< for the nodes of this ledger that come first
    };
    LinkService(const Setup& setup, Logger logger);
    /// Waits for the requests in progress.
    ~LinkService();
    LinkService(const LinkService&) = delete;
    LinkService& operator=(const LinkService&) = delete;

    /// A client asks for this account, which no transaction may have named: if it is not where it
    /// belongs, it is moved there. Thread-safe.
    void look_at(const Address& account);

  private:
    struct Shared;
    static std::vector<links::Ledgers::Connector> places_of(const Setup& setup,
                                                            const std::shared_ptr<Shared>& shared);
    void work();
    void compare_totals();

    std::shared_ptr<Shared> shared_;
    /// Each has connections of its own: an error of one must not disturb the other.
    links::Ledgers relayed_, moved_;
    links::Relayer relayer_;
    links::AccountMover mover_;
    Hash32 own_;
    std::function<void(std::vector<links::Difference>)> show_;
    /// By the other ledger. Their differences stay while it does not answer.
    std::map<Hash32, links::DebtWatch> watches_;
    Instant compare_at_;
    Logger logger_;
    std::thread thread_;
};

/// links.ledgers. Errors: errc::config_invalid.
Result<std::vector<LedgerEndpoint>> linked_endpoints(const Config& config);

/// Null: the settings name no other ledgers. Errors: errc::config_invalid, those of its key.
Result<std::unique_ptr<LinkService>> start_links(const Config& config,
                                                 const chain::Genesis& genesis, OwnLedger own,
                                                 const Logger& logger);

}  // namespace holdfast::app

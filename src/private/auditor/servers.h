// The nodes and observers that an auditor reads from. They take turns, so that no single one can
// keep it slow. One that fails is passed over for a while, unless all others fail too.
#pragma once

#include <functional>
#include <memory>

#include "chain/proofs/block_run.h"

namespace holdfast::auditor {

/// Port: one of them. Nothing that it returns is trusted, not even the text of an error.
class Server {
  public:
    virtual ~Server() = default;
    [[nodiscard]] virtual std::string name() const = 0;
    virtual Result<chain::Genesis> genesis() = 0;
    /// See ledger::prove_head.
    virtual Result<chain::HeadProof> head(Height after, const Hash32& instance) = 0;
    virtual Result<chain::BlockRun> run(const chain::RunQuery& query) = 0;
};

class Servers {
  public:
    static constexpr Duration passed_over_for = 30s;

    /// `all`: at least one. `warn` is called when one begins to be passed over.
    Servers(const std::vector<std::shared_ptr<Server>>& all, std::function<Instant()> now,
            std::function<void(const Error&)> warn);

    using Request = std::function<Status(Server&)>;
    /// Tries the servers in turn until the request succeeds with one. An error has the name of its
    /// server.
    Status try_any(const Request& request) { return try_in_turns(request, false); }
    /// Tries every server that is not passed over, and the others only if all of those fail. One
    /// success is enough.
    Status try_each(const Request& request) { return try_in_turns(request, true); }
    /// Why a server is passed over now; null: none is.
    [[nodiscard]] std::optional<Error> fault() const;

  private:
    struct Entry {
        std::shared_ptr<Server> server;
        /// The worst error since the server was last passed over. A success clears it, unless the
        /// server has sent something false.
        std::optional<Error> fault;
        Instant until;  ///< with a fault, the server is passed over until then
    };
    Status try_in_turns(const Request& request, bool wants_each);
    Status try_one(Entry& entry, const Request& request);
    [[nodiscard]] bool is_passed_over(const Entry& entry) const;

    std::vector<Entry> entries_;  ///< the next one first
    std::function<Instant()> now_;
    std::function<void(const Error&)> warn_;
};

}  // namespace holdfast::auditor

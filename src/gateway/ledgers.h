// The parts that accounts are spread over, according to this node's own ledger, and the nodes that
// serve them. Both are polled all the time.
#pragma once

#include <memory>
#include <vector>

#include <boost/asio/steady_timer.hpp>

#include "gateway/client.h"

namespace holdfast::gateway {

class GatewayLedgers {
  public:
    struct Part {
        Hash32 ledger;
        uint64_t number = 0;  ///< as in nonces
        void read(rpc_client::Fields& json) { json("ledger", ledger).quantity("part", number); }
    };
    /// `own`: this node, which gets requests like any other. `others` may have several nodes of one
    /// ledger, and ledgers that are no parts, which are ignored.
    GatewayLedgers(boost::asio::io_context& io, const std::string& own, const Hash32& own_ledger,
                   const std::vector<Endpoint>& others);

    /// Polls the nodes until `close`.
    void watch();
    void close();
    /// Waits until each node has answered, or has timed out.
    boost::asio::awaitable<void> known();

    [[nodiscard]] const Hash32& own() const { return own_ledger_; }
    /// Only this node's own ledger, unless accounts are spread.
    [[nodiscard]] const std::vector<Part>& parts() const { return parts_; }
    /// Asks this node's own ledger now, and uses the answer from then on.
    boost::asio::awaitable<api::RpcResult> fetch_parts() { return fetch_parts(*all_.front()); }
    [[nodiscard]] std::string name_of(const Hash32& ledger) const;
    /// The error for a ledger that does not answer.
    [[nodiscard]] api::RpcError silence_of(const Hash32& ledger) const;

    boost::asio::awaitable<RpcResults> query(Hash32 ledger,
                                             std::vector<UpstreamCall> upstream_calls,
                                             CallOptions how);

  private:
    struct Watched {
        Watched(boost::asio::io_context& io, const Endpoint& place)
            : client(io, place), pause(io) {}
        Client client;
        boost::asio::steady_timer pause;
        std::optional<Hash32> ledger;
        bool was_queried = false;
    };
    boost::asio::awaitable<void> watch(Watched& watched);
    boost::asio::awaitable<api::RpcResult> fetch_parts(Watched& watched);
    void update_watched(Watched& watched, const RpcResults& responses);
    [[nodiscard]] Watched* node_of(const Hash32& ledger) const;

    Hash32 own_ledger_;
    std::vector<std::unique_ptr<Watched>> all_;  ///< this node's own first
    std::vector<Part> parts_;
    boost::asio::steady_timer known_;
    bool is_closed_ = false;
};

}  // namespace holdfast::gateway

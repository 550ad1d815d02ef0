// The shared ledger as the member of a private one reaches it: through its own node there, by
// Ethereum's usual methods.
#pragma once

#include <chrono>
#include <deque>

#include "app/client/rpc_client.h"
#include "app/private/post_logs.h"
#include "private/group/host.h"

namespace holdfast::app {

namespace errc {
/// The shared ledger takes no post of this account.
inline constexpr Errc shared_refused{"shared.refused"};
inline constexpr Errc shared_unreachable{"shared.unreachable"};
}  // namespace errc

class SharedNode final : public group::Host {
  public:
    /// `nodes`: addresses as in node_address.h, each trusted like this machine. The first that
    /// answers is used. `payer` pays for the posts. `on_reads_offered` learns whether the node
    /// in use serves linearizable reads: none does with proof of work, or without a seat.
    SharedNode(std::vector<std::string> nodes, const Address& inbox,
               const crypto::AccountKey& payer, std::function<void(bool)> on_reads_offered = {});

    Result<group::SharedBlock> newest(bool surely) override;
    Status check_current() override;
    Result<std::optional<group::SharedBlock>> block(uint64_t number) override;
    Result<std::vector<group::Post>> posts(const group::TxPosition& after, uint64_t upto) override;
    Result<std::vector<group::Post>> key_posts(const group::TxPosition& after,
                                               uint64_t upto) override;
    Result<std::vector<group::SharedRecovery>> recoveries() override;
    Result<uint64_t> latest_time_s() override;
    [[nodiscard]] Address payer() const override { return account_; }
    Result<uint64_t> next_nonce() override;
    Result<uint64_t> final_nonce() override;
    Status send(uint64_t nonce, const Bytes& data) override;
    Result<size_t> post_bytes_max() override;

    RpcResponse call(std::string_view method, const boost::json::array& params = {});
    /// Of the node that answered last.
    [[nodiscard]] const std::string& address() const { return nodes_.at(used_); }

  private:
    struct Log {
        group::SharedBlock block;
        uint64_t index = 0;
        [[nodiscard]] group::TxPosition place() const {
            return {.block = block.number, .index = index};
        }
    };

    /// The last post of this node, where the shared ledger has it.
    struct LastPost {
        Hash32 block;
        uint64_t index = 0, nonce = 0;
        Bytes data;
    };

    void use_next_node();
    RpcResponse header(std::string_view block);
    static Result<std::vector<Log>> read_logs(std::span<const boost::json::value> logs);
    Result<std::vector<group::Post>> read(std::span<const Log> logs);
    [[nodiscard]] bool is_own(const Log& log) const;
    Result<U256> query_quantity(std::string_view method, const boost::json::array& params = {});
    Result<uint64_t> count_of_transactions(std::string_view block);
    Status look_at_prices();
    void look_at_reads();

    std::vector<std::string> nodes_;
    std::function<void(bool)> on_reads_offered_;
    std::chrono::steady_clock::time_point reads_known_until_;
    size_t used_ = 0;
    std::unique_ptr<RpcClient> client_;
    bool requests_headers_ = true;
    std::chrono::steady_clock::time_point current_until_;
    std::vector<group::SharedRecovery> recoveries_;              ///< as an older node named them...
    std::chrono::steady_clock::time_point retry_older_node_at_;  ///< ...until then
    Address inbox_;
    crypto::AccountKey key_;
    Address account_;

    PostLogs logs_;
    group::TxPosition read_upto_;  ///< the caller has all posts up to here
    std::deque<Log> found_;        ///< after that
    uint64_t found_upto_ = 0;      ///< there are no others up to the end of this block
    std::optional<LastPost> own_;
    std::optional<uint64_t> next_nonce_;  ///< if nothing else uses the account
    uint64_t chain_id_ = 0;               ///< 0: prices are not known
    U256 price_;
};

}  // namespace holdfast::app

// The shared ledger as the member of a private one reaches it: through its own node there, by
// Ethereum's usual methods.
#pragma once

#include <chrono>
#include <deque>

#include "app/client/rpc_client.h"
#include "app/private/found_posts.h"
#include "private/group/host.h"

namespace holdfast::app {

namespace errc {
/// The shared ledger takes no post of this account.
inline constexpr Errc shared_refused{"shared.refused"};
inline constexpr Errc shared_unreachable{"shared.unreachable"};
}  // namespace errc

class SharedNode final : public group::Host {
  public:
    /// `nodes` are addresses as in node_address.h, and each is trusted like this machine. The first
    /// that answers, and has the wanted posts, is used. `payer` pays for the posts.
    /// `on_reads_offered` learns whether the node in use serves linearizable reads, which none does
    /// with proof of work or without a seat.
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

    /// Errors: errc::shared_refused if the payer has too little money for even the smallest post,
    /// and those of `call`.
    Status check_funds();

    /// With `is_sure`, the read is linearizable, whichever of the nodes answers it.
    RpcResponse call(std::string_view method, const boost::json::array& params = {},
                     bool is_sure = false);
    template <class T>
    CallResult<T> fetch(std::string_view method, const boost::json::array& params = {}) {
        return decode_response<T>(method, call(method, params));
    }
    /// The address of the node that answered last.
    [[nodiscard]] const std::string& address() const { return nodes_.at(used_); }

  private:
    /// The last post of this node, and its place on the shared ledger. When the search finds its
    /// log, the transaction need not be fetched.
    struct LastPost {
        Hash32 block;
        uint64_t index = 0, nonce = 0;
        Bytes data;
    };

    void use_next_node();
    std::unexpected<Error> pass_over_pruned(std::string detail);
    template <class T>
    Result<T> unless_pruned(CallResult<T> response);
    RpcResponse header(std::string_view block, bool is_sure = false);
    Result<std::vector<group::Post>> read(std::span<const PostLog> logs);
    [[nodiscard]] bool is_own(const PostLog& log) const;
    Result<uint64_t> count_of_transactions(std::string_view block);
    Status look_at_prices();
    void look_at_reads();

    std::vector<std::string> nodes_;
    std::function<void(bool)> on_reads_offered_;
    /// Until then, `on_reads_offered_` is not called again.
    std::chrono::steady_clock::time_point reads_known_until_;
    size_t used_ = 0;                    ///< the index in `nodes_` of the node that is asked
    std::unique_ptr<RpcClient> client_;  ///< of that node; null until its first call
    bool requests_headers_ = true;       ///< false: that node lacks eth_getHeaderByNumber
    /// Until then, that node counts as current without another question.
    std::chrono::steady_clock::time_point current_until_;
    /// The last answer about recoveries. An older node has to send its whole genesis for them, so
    /// its answer is used until `retry_older_node_at_`.
    std::vector<group::SharedRecovery> recoveries_;
    std::chrono::steady_clock::time_point retry_older_node_at_;
    Address inbox_;
    crypto::AccountKey key_;
    Address account_;

    PostLogs logs_;
    // The search for posts continues from one call of `posts` to the next. The caller has all posts
    // up to `read_upto_`, and `found_` has a log for each later one up to the end of the block
    // `found_upto_`. If the caller goes back, or the shared ledger recovers, these blocks may have
    // been replaced, so the search starts again.
    group::TxPosition read_upto_;
    std::deque<PostLog> found_;
    uint64_t found_upto_ = 0;
    std::optional<LastPost> own_;
    /// The nonce after that of the last post. It is right unless another sender uses the account.
    std::optional<uint64_t> next_nonce_;
    /// These are read together before the first post, and after each refusal, which sets
    /// `chain_id_` to 0.
    uint64_t chain_id_ = 0;
    U256 price_;
};

}  // namespace holdfast::app

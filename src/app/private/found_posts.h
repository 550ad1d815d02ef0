// Searches the shared ledger for posts, in as many requests as its node wants, and in all blocks
// that the node still has.
#pragma once

#include <optional>
#include <vector>

#include "app/client/rpc_client.h"
#include "base/bytes.h"
#include "base/result.h"
#include "private/group/host.h"
#include "private/sealing/post.h"

namespace holdfast::app {

/// Like RpcClient::fetch, for a node that is reached in any way.
template <class T>
CallResult<T> fetch_from(const CallNode& call_node, std::string_view method,
                         boost::json::array params = {}) {
    return decode_response<T>(method, call_node(method, std::move(params)));
}

/// The log that an inbox, or the creation of a card, writes for a post. Any contract can write such
/// a log, so it only shows which transaction is worth reading.
struct PostLog {
    Address address;
    std::vector<Hash32> topics;
    /// Its time is 0 if the node does not name it in logs, as other Ethereum clients may not.
    group::SharedBlock block;
    uint64_t index = 0;  ///< of the transaction in the block

    [[nodiscard]] group::TxPosition place() const {
        return {.block = block.number, .index = index};
    }
    void read(Fields& json);
};

/// The transaction that has written a PostLog.
struct PostTransaction {
    Address sender;
    std::optional<Address> to;  ///< null: it created a contract
    uint64_t nonce = 0;
    Bytes input;
    void read(Fields& json) {
        json("from", sender)("to", to).quantity("nonce", nonce)("input", input);
    }
};

class PostLogs {
  public:
    /// Without an `inbox`, it finds the logs of all contracts.
    PostLogs(CallNode call_node, std::optional<Address> inbox)
        : call_node_(std::move(call_node)), inbox_(inbox) {}

    /// The logs from block `from` on, up to block `upto`, which is moved back if that is too much
    /// for one answer. Without a `kind`, it finds posts of all kinds.
    CallResult<std::vector<PostLog>> find(uint64_t from, uint64_t& upto,
                                          std::optional<sealing::PostKind> kind);
    CallResult<std::vector<PostLog>> find_all(uint64_t from, uint64_t upto,
                                              std::optional<sealing::PostKind> kind);

  private:
    CallNode call_node_;
    std::optional<Address> inbox_;
    /// The most blocks in one request. It is halved when the node refuses a range as too large, and
    /// doubled after each answer.
    uint64_t range_ = UINT64_MAX;
};

struct FoundPost {
    group::Post post;
    std::optional<Address> to;  ///< null: it created a contract
};
struct FoundPosts {
    std::vector<FoundPost> all;  ///< in the order of the ledger
    /// No post is missing from this block on. If it is above 0, the node has deleted earlier blocks
    /// that may have posts. Then a post that was not found is unknown, and not absent.
    uint64_t from = 0;
};
/// All posts of one kind in final blocks up to `upto`, whichever inbox they were sent to. Errors:
/// rpc.*.
Result<FoundPosts> find_posts(RpcClient& shared, sealing::PostKind kind,
                              uint64_t upto = UINT64_MAX);

struct KeptLogs {
    std::vector<PostLog> all;
    uint64_t from = 0;  ///< as in FoundPosts
};
/// The logs of such posts, in the blocks after the last deleted one. Errors: rpc.*.
Result<KeptLogs> find_kept_logs(const CallNode& call_node, sealing::PostKind kind, uint64_t upto);

/// The number of the newest final block.
Result<uint64_t> fetch_final_block(RpcClient& shared);

}  // namespace holdfast::app

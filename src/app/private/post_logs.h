// Finds the logs of posts, in as many requests as the node of the shared ledger wants.
#pragma once

#include <vector>

#include "app/client/call_node.h"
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

}  // namespace holdfast::app

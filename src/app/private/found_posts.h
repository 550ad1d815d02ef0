// Searches the shared ledger for cards or key posts, in all blocks that its node still has.
#pragma once

#include <optional>
#include <vector>

#include "app/client/rpc_client.h"
#include "app/private/post_logs.h"
#include "private/group/host.h"
#include "private/sealing/post.h"

namespace holdfast::app {

struct FoundPost {
    group::Post post;
    std::optional<Address> to;  ///< null: it created a contract
};
struct FoundPosts {
    std::vector<FoundPost> all;  ///< in the order of the ledger
    /// None is missing from this block on. Above 0, the node has deleted blocks that may have more.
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
/// The logs of these posts. Errors: rpc.*.
Result<KeptLogs> find_kept_logs(const CallNode& call_node, sealing::PostKind kind, uint64_t upto);

/// The number of the newest final block.
Result<uint64_t> fetch_final_block(RpcClient& shared);

}  // namespace holdfast::app

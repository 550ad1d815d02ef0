// Finds the posts in runs of blocks from one server. Each header names its parent, its bloom shows
// whether it can have a post, and its roots fix all transactions and receipts. So one certificate
// at the end proves that no post was hidden, changed, moved or added.
#pragma once

#include "private/auditor/proven_members.h"
#include "private/group/host.h"

namespace holdfast::auditor {

/// A post is a transaction to a contract that emits a log with these first topics.
struct PostFilter {
    std::optional<Address> inbox;  ///< null: any
    std::vector<Hash32> topics;    ///< empty: no posts are wanted
};

struct InboxPost {
    Address inbox;
    group::Post post;
};
/// The limit on the posts that are in memory at once.
inline constexpr size_t held_post_bytes_max = 256 << 20;
inline size_t held_bytes_of(const InboxPost& one) {
    return sizeof one + one.post.data.size();
}

struct ProvenRange {
    group::SharedBlock first;
    Hash32 parent;      ///< of `first`
    uint64_t upto = 0;  ///< all posts up to this block are here
    std::vector<InboxPost> posts;
};

group::SharedBlock shared_block_of(const chain::Header& header);

class RunChecker {
  public:
    /// `newest` is proven, and `members` have all changes before it. 0 < from <= upto <= newest.
    RunChecker(const ProvenMembers& members, const group::SharedBlock& newest, PostFilter filter,
               uint64_t from, uint64_t upto);

    /// The request for the next run.
    [[nodiscard]] const chain::RunQuery& query() const { return query_; }
    /// Checks the next run. Returns null if no certificate has covered the blocks yet, so that
    /// another run is needed. The proven range may end before `upto`. Errors: errc::unproven,
    /// errc::stale, errc::too_many_posts.
    Result<std::optional<ProvenRange>> take(const chain::BlockRun& run);

  private:
    Status take_block(const chain::RunBlock& block);
    Status find_posts(const chain::RunBlock& block);

    const ProvenMembers& members_;
    group::SharedBlock newest_;
    PostFilter filter_;
    chain::RunQuery query_;  ///< its `from` advances with each block that is taken
    /// The last block that was taken. The next one must name it as its parent.
    std::optional<group::SharedBlock> last_;
    /// What the blocks so far contain. None of it is proven until a certificate, or the hash of
    /// `newest_`, covers `last_`. So it is returned only then.
    ProvenRange range_;
    size_t held_bytes_ = 0;
};

}  // namespace holdfast::auditor

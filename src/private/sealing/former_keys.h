// Finds group keys again: after a restart, and for a node that was no receiver at first, such as a
// new member. Each key post contains the former key.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "base/result.h"
#include "private/sealing/errors.h"
#include "private/sealing/group.h"

namespace holdfast::sealing {

/// The key in a key post that counted. Does not judge the post. Errors: errc::malformed,
/// errc::no_key if it has no box for these sealing keys.
Result<GroupKey> open_key(ByteView post, std::span<const SealingKey> own);

/// Keys that lead back to a genesis. Some may be false: anyone can seal a box for this node. So
/// give all of them to judge_key_post, as OwnKeys::known, and judge all posts from the beginning.
struct KeyChain {
    Hash32 genesis;  ///< its hash
    std::vector<KnownKey> keys;
    size_t newest = 0;  ///< the index of the newest post whose key leads to that genesis
};

class KeySearch {
  public:
    explicit KeySearch(std::vector<SealingKey> own) : own_(std::move(own)) {}

    /// One chain for each genesis. `posts`: key posts in the order of the shared ledger, without
    /// copies, also those of others. Call it again when there are more: to find out that a post
    /// does not open takes much longer than to remember it.
    std::vector<KeyChain> find(std::span<const Bytes> posts);

  private:
    std::vector<SealingKey> own_;
    /// The ids of posts without a box for this node. They are not tried again, which is safe
    /// because `own_` never changes.
    std::set<Hash32> strange_;
};

/// Which of a member's sealing keys give access to one ledger.
struct Access {
    std::vector<SealingKey> keys;  ///< each opens a key post; in the order of these posts
    bool is_current = false;       ///< no key post follows the last of them
    bool has_more_keys = false;    ///< a forged post is for several of its keys, which are left out
};
/// `first`: the id of the first key post that counts. Only posts that lead back to it are tried, so
/// a stranger cannot add a key. `posts`: as for KeySearch, which has found `key_chain` in them.
Access find_access(const Hash32& first, std::span<const Bytes> posts, const KeyChain& key_chain,
                   std::span<const SealingKey> own);

}  // namespace holdfast::sealing

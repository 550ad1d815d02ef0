// The contract on the shared ledger that takes the posts of a private one. It only emits a log for
// each, so that posts can be found. Any other contract that emits the same log will do, such as one
// that admits only some groups.
#pragma once

#include "base/bytes.h"
#include "private/sealing/post.h"

namespace holdfast::app {

/// The first topic of each log. The second one is that of its kind.
const Hash32& post_topic();
/// The first two bytes of the post, as a number.
Hash32 topic_of(sealing::PostKind kind);

/// Of a plain inbox, which takes posts of all accounts.
Bytes inbox_code();
/// Creates one.
Bytes inbox_creation();
/// Creates an empty contract, and emits the log of this post, which is behind the code: for cards,
/// which belong to no inbox.
Bytes card_creation(ByteView card);
/// The post behind that code; empty: it is something else.
ByteView card_in(ByteView creation);

}  // namespace holdfast::app

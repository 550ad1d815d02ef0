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

/// The code of a plain inbox, which takes posts of all accounts.
Bytes inbox_code();
/// The data of a transaction that creates a plain inbox.
Bytes inbox_creation();
/// Cards belong to no inbox. So each is sent as a transaction that creates an empty contract, and
/// emits the log of a post while it does. This returns its data: the code, and then the card.
Bytes card_creation(ByteView card);
/// The card in such data. Returns no bytes if the data creates something else.
ByteView card_in(ByteView creation);

}  // namespace holdfast::app

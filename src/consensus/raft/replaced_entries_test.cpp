// Writes that complete after their entries were replaced. The log calls an index durable only if a
// power cut would leave the entries that it has now.
#include <gtest/gtest.h>

#include "base/random.h"
#include "consensus/raft/log.h"

namespace holdfast::raft::replaced_entries {
namespace {

TEST(ReplacedEntries, AreDurableOnlyWithTheirOwnWrite) {
    using consensus::Token;
    for (uint64_t seed = 1; seed <= 200; ++seed) {
        Random random(seed);
        Log log(Checkpoint{});
        std::vector<Token> written{Token{}};  // by index: the write that holds it
        Token last, synced;
        for (int step = 0; step < 60; ++step) {
            const uint64_t kind = random.below(10);
            if (kind < 4) {
                ++last;
                for (uint64_t count = random.between(1, 3); count > 0; --count) {
                    log.append({.term = Term(last.value)}, last);
                    written.push_back(last);
                }
            } else if (kind < 6 && log.last_index() > log.start().index) {
                written.resize(random.between(log.start().index.value + 1, log.last_index().value));
                log.truncate(Index(written.size()));
            } else if (kind == 6) {
                written.assign(log.start().index.value + random.between(1, 6), ++last);
                log.reset({.index = Index(written.size() - 1)}, last);
            } else if (synced < last) {
                synced = Token(random.between(synced.value + 1, last.value));
                log.on_durable(synced);
                const auto waiting = std::ranges::upper_bound(written, synced) - written.begin();
                ASSERT_EQ(log.durable_index().value, std::max<ptrdiff_t>(waiting, 1) - 1) << seed;
            }
            ASSERT_LT(log.durable_index().value, written.size()) << seed;
            ASSERT_TRUE(log.durable_index() == Index{} ||
                        written[log.durable_index().value] <= synced)
                << seed;
        }
    }
}

}  // namespace
}  // namespace holdfast::raft::replaced_entries

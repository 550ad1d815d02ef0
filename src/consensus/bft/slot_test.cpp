// The statements of a view.
#include "consensus/bft/slot.h"

#include <gtest/gtest.h>

namespace holdfast::bft {
namespace {

// A good statement replaces an unchecked one. Only the two together show the lie.
TEST(Slot, GivesWhatWasSignedBeforeEvenIfItHasMadeSpace) {
    SignedStatement first{.statement = {.kind = StatementKind::notarize, .epoch = 0, .view = 1},
                          .signature = {}};
    SignedStatement second = first;
    first.statement.digest.bytes[0] = 1;
    second.statement.digest.bytes[0] = 2;
    Slot slot;
    EXPECT_FALSE(slot.add_statement(NodeId(3), first, SignatureState::unchecked));
    const auto lie = slot.add_statement(NodeId(3), second, SignatureState::good);
    ASSERT_TRUE(lie);
    EXPECT_EQ(*lie, first);
    EXPECT_EQ(slot.find(NodeId(3), StatementKind::notarize)->signed_statement, second);
}

}  // namespace
}  // namespace holdfast::bft

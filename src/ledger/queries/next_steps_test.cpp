// What relayers do next for a bundle, where a ledger has lost blocks.
#include "ledger/queries/next_steps.h"

#include <gtest/gtest.h>

namespace holdfast::ledger {
namespace {

using chain::BundleStatus;

// The coordinator restarted from a backup: it waits again for a ledger that has finished. From
// rules 6 on it takes that for a vote. Under rules 5 it does not, so relayers give the vote up.
TEST(NextSteps, WhatWasDecidedInLostBlocksIsDecidedAgainOrCancelled) {
    const Hash32 coordinator{{1}}, participant{{2}};
    constexpr uint64_t deadline = 1'000;
    const chain::Bundle bundle{.deadline = deadline,
                               .salt = 0,
                               .moves = {{.from_ledger = coordinator,
                                          .from = {},
                                          .to_ledger = participant,
                                          .to = {},
                                          .asset = coordinator,
                                          .amount = U256(1)}}};
    const auto steps_at = [&](uint64_t time, bool is_provable) {
        return next_steps(
            bundle, {{coordinator, {.record = {.status = BundleStatus::preparing}, .time = time}},
                     {participant,
                      {.record = {.status = BundleStatus::committed},
                       .time = time,
                       .is_provable = is_provable}}});
    };
    const LinkStep vote{.act = RelayAction::vote, .at = coordinator, .proof_from = participant};
    const LinkStep cancel{.act = RelayAction::cancel, .at = coordinator, .proof_from = {}};
    EXPECT_EQ(steps_at(deadline - 1, true), std::vector{vote});
    EXPECT_EQ(steps_at(deadline, true), std::vector{vote});
    EXPECT_EQ(steps_at(deadline, false), std::vector{cancel});
}

}  // namespace
}  // namespace holdfast::ledger

// For tests: plays one story between lossy ledgers many times, with other mishaps each time.
#pragma once

#include "links/testing/lossy_ledgers.h"

namespace holdfast::links::testing {

/// A story has a `world`, and a `play` that expects its end. These play it again and again. Each
/// call meets the first mishap, and the others take turns, unless HOLDFAST_EVERY_STEP is set.
template <class Story>
void with_each_call_going_wrong(std::span<const Mishap> mishaps = all_mishaps) {
    Story plain;
    plain.play();
    for (size_t call = 0; call < plain.world.calls; ++call)
        for (const Mishap mishap : mishaps) {
            if (::testing::Test::HasFailure()) return;
            const bool has_turn =
                mishap == mishaps[0] || mishap == mishaps[1 + call % (mishaps.size() - 1)];
            if (!has_turn && std::getenv("HOLDFAST_EVERY_STEP") == nullptr) continue;
            SCOPED_TRACE(fmt::format("call {}, mishap {}", call, static_cast<int>(mishap)));
            Story story;
            story.world.mishap_of = [&](size_t one) { return one == call ? mishap : Mishap::none; };
            story.play();
        }
}

template <class Story>
void in_storms(uint64_t seeds) {
    for (uint64_t seed = 1; seed <= seeds && !::testing::Test::HasFailure(); ++seed) {
        SCOPED_TRACE(fmt::format("seed {}", seed));
        Random random(seed);
        Story story;
        story.world.worker_count = 1 + seed % 2;
        story.world.storm(random, 3);
        story.timeout_s *= 6;
        story.play();
    }
}

}  // namespace holdfast::links::testing

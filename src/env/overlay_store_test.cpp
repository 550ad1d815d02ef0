// A scratch store against a store with the same writes, in random order.
#include "env/overlay_store.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "env/memory_store.h"

namespace holdfast::env {
namespace {

std::vector<std::pair<Bytes, Bytes>> all_from(const StateView& view, const Bytes& from) {
    std::vector<std::pair<Bytes, Bytes>> found;
    view.scan(Column::slots, from, [&](ByteView key, ByteView value) {
        found.emplace_back(to_bytes(key), to_bytes(value));
        return true;
    });
    return found;
}

TEST(ScratchStoreTest, ReadsAsIfItHadBeenWrittenBelow) {
    for (uint64_t seed = 1; seed <= 50; ++seed) {
        Random random(seed);
        MemoryStore below, model;
        OverlayStore scratch(below);
        const auto key = [&] { return Bytes{static_cast<uint8_t>(random.below(24))}; };
        const auto item = [&] {
            return BatchItem{Column::slots, key(),
                             random.chance(1, 3)
                                 ? std::nullopt
                                 : std::optional(Bytes{static_cast<uint8_t>(random.below(250))})};
        };
        for (int i = 0; i < 20; ++i) {
            const BatchItem one = item();
            below.write({one});
            model.write({one});
        }
        const auto untouched = all_from(below, {});
        for (int i = 0; i < 40; ++i) {
            if (random.chance(1, 8)) {
                const Bytes from = key(), to = key();
                scratch.erase_range(Column::slots, from, to);
                model.erase_range(Column::slots, from, to);
            } else {
                const BatchItem one = item();
                scratch.write({one});
                model.write({one});
            }
            const Bytes from = key();
            EXPECT_EQ(all_from(scratch, from), all_from(model, from));
            EXPECT_EQ(scratch.get(Column::slots, from), model.get(Column::slots, from));
        }
        EXPECT_EQ(all_from(below, {}), untouched);
    }
}

}  // namespace
}  // namespace holdfast::env

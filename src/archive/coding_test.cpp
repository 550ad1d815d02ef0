// Any `needed` pieces are enough.
#include "archive/coding.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/random.h"
#include "crypto/hash.h"

namespace holdfast::archive {
namespace {

Bytes some_bytes(size_t size, uint64_t seed = 1) {
    Random random(seed);
    Bytes bytes(size);
    for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random.next());
    return bytes;
}

chain::MemberSet members(uint64_t count) {
    chain::MemberSet set;
    for (uint64_t id = 1; id <= count; ++id)
        set.members.push_back({.id = NodeId(id),
                               .voting_key = {},
                               .transport_key = {},
                               .operator_account = {},
                               .endpoint = {},
                               .weight = 1});
    return set;
}

TEST(Coding, BearsWhatAgreementBearsAndOneMore) {
    using chain::EngineKind;
    for (const uint64_t few : {1U, 2U, 3U}) EXPECT_FALSE(code_for(members(few), EngineKind::raft));
    EXPECT_EQ(code_for(members(5), EngineKind::raft), (Code{2, 5}));
    EXPECT_EQ(code_for(members(4), EngineKind::bft), (Code{2, 4}));
    EXPECT_EQ(code_for(members(7), EngineKind::bft), (Code{4, 7}));
    EXPECT_EQ(code_for(members(22), EngineKind::bft), (Code{8, 16}));
    for (uint64_t count = 4; count <= chain::members_max; count += 1 + count / 8) {
        const Code code = code_for(members(count), EngineKind::bft).value();
        EXPECT_LE(code.pieces, std::min<size_t>(count, pieces_max));
        if (count < 300) {
            EXPECT_EQ(code.spare(), (count - 1) / 3 + 1) << count;
        }
    }
}

// Only one heavy member may fail, but four members if the light ones are among them.
TEST(Coding, BearsTheLossOfAsManyAsTheLedgerWorksWithout) {
    chain::MemberSet uneven = members(8);
    for (size_t i = 0; i < 5; ++i) uneven.members[i].weight = 10;
    EXPECT_EQ(code_for(uneven, chain::EngineKind::bft), (Code{3, 8}));
    EXPECT_EQ(code_for(uneven, chain::EngineKind::raft), (Code{4, 8})) << "which counts seats too";
}

TEST(Coding, AnyPiecesThatAreEnoughGiveTheWholeBack) {
    for (const Code code : {Code{2, 4}, Code{2, 5}, Code{4, 7}, Code{8, 13}})
        for (const size_t size : {1U, 7U, 64U, 1000U, 65'537U}) {
            const Bytes whole = some_bytes(size);
            const auto pieces = cut(whole, code);
            ASSERT_EQ(pieces.size(), code.pieces);
            Random random(size);
            for (int round = 0; round < 20; ++round) {
                std::vector<std::optional<Bytes>> left(pieces.begin(), pieces.end());
                for (size_t gone = 0; gone < code.spare();) {
                    auto& one = left[random.below(left.size())];
                    if (!one) continue;
                    one.reset();
                    ++gone;
                }
                EXPECT_EQ(join(left, code, size), whole) << code.needed << " of " << code.pieces;
                *std::ranges::find_if(left, [](const auto& one) { return one.has_value(); }) = {};
                EXPECT_EQ(join(left, code, size), std::nullopt);
            }
        }
}

// Members sign the result: it must be the same in every release and on every machine.
TEST(Coding, IsPartOfTheFormat) {
    Bytes all;
    for (const Bytes& piece : cut(some_bytes(10'000), {.needed = 5, .pieces = 9}))
        append(all, piece);
    EXPECT_EQ(to_hex(crypto::sha256(all).view()),
              "abe6eff2a26a7db2668e349ff58379eb4a051771498ce5c21618a52162b3a515");
}

TEST(Losses, AreCountedFromTheMemberWithTheMostPieces) {
    const auto survived = [](std::initializer_list<uint64_t> ids, size_t needed) {
        std::vector<NodeId> holders;
        for (const uint64_t id : ids) holders.emplace_back(id);
        return losses_survived(holders, needed);
    };
    EXPECT_EQ(survived({1, 2, 3, 4, 5}, 2), 3U);
    EXPECT_EQ(survived({1, 2, 3, 4, 1}, 2), 2U);
    EXPECT_EQ(survived({1, 1, 2, 2}, 2), 1U);
    EXPECT_EQ(survived({1, 1, 1, 1}, 2), 0U);
    EXPECT_EQ(survived({1, 2}, 2), 0U);
    EXPECT_EQ(survived({1}, 2), std::nullopt);
    EXPECT_EQ(survived({}, 2), std::nullopt);
}

}  // namespace
}  // namespace holdfast::archive

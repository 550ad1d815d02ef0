// The trie updated in place against the one built at once; reads, writes and deletions; proofs.
#include "chain/trie/trie.h"

#include <set>

#include <gtest/gtest.h>

#include "base/random.h"
#include "chain/block.h"
#include "chain/errors.h"
#include "chain/trie/trie_node.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

/// A store that records which nodes are read.
struct Store {
    std::map<Nibbles, Bytes> nodes;
    std::set<Nibbles> read;

    NodeSource source() {
        return [this](ByteView path) -> Buffer {
            read.insert(to_bytes(path));
            const auto at = nodes.find(to_bytes(path));
            return at != nodes.end() ? make_buffer(at->second) : nullptr;
        };
    }
    void apply(const TrieUpdate& update) {
        const Nibbles* last = nullptr;
        for (const auto& [path, before, now] : update.nodes) {
            ASSERT_TRUE(last == nullptr || *last < path) << "in order, each once";
            last = &path;
            const auto old = nodes.extract(path);
            EXPECT_NE(before, now) << "changes nothing";
            EXPECT_EQ(before, old ? std::optional(old.mapped()) : std::nullopt)
                << "at " << to_hex(path);
            if (now) nodes[path] = *now;
        }
    }
};

using Changes = std::map<Hash32, std::optional<Bytes>>;
using Items = std::map<Bytes, Bytes>;

TrieChanges list(const Changes& changes) {
    TrieChanges list;
    for (const auto& [key, value] : changes) list.emplace_back(key, value);
    return list;
}

void apply(Items& items, const Changes& changes) {
    for (const auto& [key, value] : changes) {
        items.erase(to_bytes(key.view()));
        if (value) items.emplace(to_bytes(key.view()), *value);
    }
}

/// Few distinct nibbles, so that keys share long paths; and short values, so that nodes are
/// embedded.
Hash32 crowded_key(Random& random, size_t nibbles) {
    Hash32 key;
    for (auto& byte : key.bytes) byte = 0x11;
    for (size_t i = 0; i < nibbles; ++i) {
        uint8_t& byte = key.bytes[31 - random.below(3) * 15];
        byte = static_cast<uint8_t>(random.below(3) << 4 | random.below(3));
    }
    return key;
}

Changes random_changes(Random& random, bool crowded, const Items& items) {
    Changes changes;
    const size_t count = 1 + random.below(8);
    for (size_t i = 0; i < count; ++i) {
        Hash32 key = crowded ? crowded_key(random, 4)
                             : crypto::keccak256(Bytes{static_cast<uint8_t>(random.below(200))});
        const bool removes = random.chance(2, 5);
        if (removes && !items.empty() && random.chance(4, 5)) {
            auto at = items.begin();
            std::advance(at, random.below(items.size()));
            key = Hash32::from(at->first).value();
        }
        const size_t size = crowded ? 1 + random.below(3) : 1 + random.below(60);
        changes[key] = removes
                           ? std::nullopt
                           : std::optional(Bytes(size, static_cast<uint8_t>(random.next() | 1)));
    }
    return changes;
}

/// The nodes that a store of exactly these items must hold: those of a trie built from nothing.
std::map<Nibbles, Bytes> nodes_of(const Items& items) {
    Changes all;
    for (const auto& [key, value] : items) all[Hash32::from(key).value()] = value;
    Store fresh;
    fresh.apply(update_trie(fresh.source(), list(all)));
    return fresh.nodes;
}

class RandomTrie : public ::testing::TestWithParam<std::tuple<bool, uint64_t>> {};

TEST_P(RandomTrie, IsTheTrieBuiltWhole) {
    const auto [crowded, seed] = GetParam();
    Random random(seed);
    Store store;
    Items items;
    for (int round = 0; round < 150; ++round) {
        const Changes changes = random_changes(random, crowded, items);
        apply(items, changes);
        const TrieUpdate update = update_trie(store.source(), list(changes));
        store.apply(update);
        ASSERT_EQ(update.root, trie_root(items)) << "round " << round;
        // No node is missing and none is left over.
        ASSERT_EQ(store.nodes, nodes_of(items)) << "round " << round;
    }
    Changes removal;
    for (const auto& [key, value] : items) removal[Hash32::from(key).value()] = std::nullopt;
    const TrieUpdate update = update_trie(store.source(), list(removal));
    store.apply(update);
    EXPECT_EQ(update.root, empty_trie_root());
    EXPECT_TRUE(store.nodes.empty());
}

TEST_P(RandomTrie, InMemoryGivesTheSame) {
    const auto [crowded, seed] = GetParam();
    Random random(seed + 2000);
    Store store;
    Items items;
    Trie forgets(store.source());
    Trie remembers(store.source());
    for (int round = 0; round < 150; ++round) {
        const Changes changes = random_changes(random, crowded, items);
        const TrieUpdate wanted = update_trie(store.source(), list(changes));
        TrieChanges hinted = list(changes);
        for (TrieChange& change : hinted) {
            const auto at = items.find(to_bytes(change.key.view()));
            if (at != items.end()) change.before = at->second;
        }
        apply(items, changes);
        for (Trie* trie : {&forgets, &remembers}) {
            const TrieUpdate update = trie->update(hinted);
            ASSERT_EQ(update.root, wanted.root) << "round " << round;
            ASSERT_EQ(update.nodes, wanted.nodes) << "round " << round;
        }
        store.apply(wanted);
        forgets.shrink(random.below(4000));
    }
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomTrie,
                         ::testing::Combine(::testing::Bool(), ::testing::Range<uint64_t>(1, 13)));

TEST_P(RandomTrie, ProvesPresenceAndAbsence) {
    const auto [crowded, seed] = GetParam();
    Random random(seed + 1000);
    Store store;
    Items items;
    for (int round = 0; round < 12; ++round) {
        const Changes changes = random_changes(random, crowded, items);
        apply(items, changes);
        const TrieUpdate update = update_trie(store.source(), list(changes));
        store.apply(update);
        for (const auto& [key, change] : random_changes(random, crowded, items)) {
            const auto at = items.find(to_bytes(key.view()));
            const auto wanted = at != items.end() ? std::optional(at->second) : std::nullopt;
            const auto proof = prove(store.source(), key);
            const auto found = verify_proof(update.root, key.view(), proof);
            ASSERT_TRUE(found) << describe(found.error());
            EXPECT_EQ(*found, wanted);
        }
    }
}

/// A store that also has the items, so that small parts of the trie need no records.
struct ItemStore : Store {
    std::map<Hash32, Bytes> items;

    TrieSource source() {
        return {Store::source(), [this](ByteView path) {
                    std::vector<TrieItem> below;
                    for (const auto& [key, value] : items)
                        if (to_hex(to_nibbles(key.view())).starts_with(to_hex(path)))
                            below.push_back({key, value});
                    return below;
                }};
    }
    void apply(const Changes& changes, const TrieUpdate& update) {
        Store::apply(update);
        for (const auto& [key, value] : changes) {
            items.erase(key);
            if (value) items.emplace(key, *value);
        }
    }
    [[nodiscard]] Hash32 root() const {
        Items plain;
        for (const auto& [key, value] : items) plain.emplace(to_bytes(key.view()), value);
        return trie_root(plain);
    }
    /// The nodes of a store that got the same items at once.
    [[nodiscard]] std::map<Nibbles, Bytes> nodes_wanted() const {
        Changes all;
        for (const auto& [key, value] : items) all.emplace(key, value);
        ItemStore fresh;
        fresh.apply(all, update_trie(fresh.source(), list(all)));
        return fresh.nodes;
    }
};

/// Near the number of keys at which a node gets a record, and loses it: some three hundred keys
/// below four nodes.
Changes crowding_changes(Random& random, bool fewer) {
    Changes changes;
    for (uint64_t count = 1 + random.below(60); count > 0; --count) {
        Hash32 key = crypto::keccak256(U256(random.below(400)).to_minimal_bytes());
        key.bytes[0] &= 0x11;
        changes[key] = random.chance(fewer ? 4 : 1, 5)
                           ? std::nullopt
                           : std::optional(Bytes(1 + random.below(60), 9));
    }
    return changes;
}

class SmallParts : public ::testing::TestWithParam<uint64_t> {};

TEST_P(SmallParts, HaveNoRecords) {
    Random random(GetParam());
    ItemStore store;
    Trie forgets(store.source());
    Trie remembers(store.source());
    size_t most = 0;
    for (int round = 0; round < 60; ++round) {
        const Changes changes = crowding_changes(random, round / 20 == 1);
        const TrieUpdate update = update_trie(store.source(), list(changes));
        for (Trie* trie : {&forgets, &remembers}) {
            const TrieUpdate same = trie->update(list(changes));
            ASSERT_EQ(same.root, update.root) << "round " << round;
            ASSERT_EQ(same.nodes, update.nodes) << "round " << round;
        }
        store.apply(changes, update);
        forgets.shrink(1000);
        ASSERT_EQ(update.root, store.root()) << "round " << round;
        ASSERT_EQ(store.nodes, store.nodes_wanted()) << "round " << round;
        most = std::max(most, store.nodes.size());
        for (const auto& [key, change] : crowding_changes(random, false)) {
            const auto at = store.items.find(key);
            const auto wanted = at != store.items.end() ? std::optional(at->second) : std::nullopt;
            const auto found = verify_proof(update.root, key.view(), prove(store.source(), key));
            ASSERT_TRUE(found) << describe(found.error());
            EXPECT_EQ(*found, wanted);
        }
    }
    EXPECT_GT(most, 3U);
    EXPECT_LT(most, 20U) << "of some three hundred nodes";
}

TEST_P(SmallParts, LoseTheRecordsThatTheyHad) {
    Random random(GetParam() + 100);
    ItemStore store;
    for (int round = 0; round < 10; ++round) {
        const Changes changes = crowding_changes(random, false);
        store.apply(changes, update_trie(static_cast<Store&>(store).source(), list(changes)));
    }
    const size_t before = store.nodes.size();
    Trie trie(store.source());
    for (int round = 0; round < 60; ++round) {
        const Changes changes = crowding_changes(random, round / 20 == 1);
        TrieChanges hinted = list(changes);
        for (TrieChange& change : hinted)
            if (const auto at = store.items.find(change.key); at != store.items.end())
                change.before = at->second;
        store.apply(changes, trie.update(hinted));
        trie.shrink(20'000);
        ASSERT_EQ(store.root(), update_trie(store.source(), {}).root) << "round " << round;
    }
    EXPECT_LT(store.nodes.size(), before / 4);
}

INSTANTIATE_TEST_SUITE_P(Seeds, SmallParts, ::testing::Range<uint64_t>(1, 5));

TEST(Trie, TheEmptyTrie) {
    Store store;
    const TrieUpdate update = update_trie(store.source(), {});
    EXPECT_EQ(update.root, empty_trie_root());
    EXPECT_EQ(update.root, trie_root({}));
    EXPECT_TRUE(update.nodes.empty());
    EXPECT_EQ(to_hex0x(update.root.view()),
              "0x56e81f171bcc55a6ff8345e692c0f86e5b48e01b996cadc001622fb5e363b421");
    // Removing a missing key leaves nothing either.
    EXPECT_TRUE(update_trie(store.source(), {{Hash32{}, std::nullopt}}).nodes.empty());
}

TEST(Trie, AnEmptyValueRemoves) {
    Store store;
    store.apply(update_trie(store.source(), {{Hash32{}, Bytes{1}}}));
    const TrieUpdate update = update_trie(store.source(), {{Hash32{}, Bytes{}}});
    EXPECT_EQ(update.root, empty_trie_root());
}

TEST(Trie, ReadsOnlyTheWayToWhatChanges) {
    Store store;
    Changes many;
    for (uint64_t i = 0; i < 5000; ++i) {
        const Bytes name = U256(i).to_minimal_bytes();
        many[crypto::keccak256(name)] = Bytes(40, 7);
    }
    store.apply(update_trie(store.source(), list(many)));
    store.read.clear();
    const Hash32 key = crypto::keccak256(U256(77).to_minimal_bytes());
    store.apply(update_trie(store.source(), {{key, Bytes(40, 8)}}));
    const Nibbles path = to_nibbles(key.view());
    for (const Nibbles& node : store.read)
        EXPECT_TRUE(std::equal(node.begin(), node.end(), path.begin())) << to_hex(node);
    EXPECT_LE(store.read.size(), 8U);
}

TEST(Trie, ALeafWhoseItemIsGivenIsNotRead) {
    Store store;
    Changes many;
    for (uint8_t i = 0; i < 200; ++i) many[crypto::keccak256(Bytes{i})] = Bytes(40, 7);
    store.apply(update_trie(store.source(), list(many)));
    const Hash32 key = crypto::keccak256(Bytes{1});
    const auto change_with_hint = [&](const std::optional<Bytes>& before) {
        store.read.clear();
        return update_trie(store.source(), {{key, Bytes(40, 8), before}});
    };
    const TrieUpdate wanted = change_with_hint(std::nullopt);
    const size_t reads = store.read.size();
    const TrieUpdate update = change_with_hint(Bytes(40, 7));
    EXPECT_EQ(store.read.size(), reads - 1);
    EXPECT_EQ(update.root, wanted.root);
    EXPECT_EQ(update.nodes, wanted.nodes);
}

TEST(Trie, KeepsInMemoryWhatIsNearTheRoot) {
    Store store;
    Changes many;
    for (uint8_t i = 0; i < 200; ++i) many[crypto::keccak256(Bytes{i})] = Bytes(40, 7);
    store.apply(update_trie(store.source(), list(many)));
    Trie trie(store.source());
    const auto reads_for = [&](uint8_t name) {
        store.read.clear();
        store.apply(trie.update({{crypto::keccak256(Bytes{name}), Bytes(40, name)}}));
        trie.shrink(14'000);
        return store.read.size();
    };
    EXPECT_GT(reads_for(1), 1U);
    EXPECT_EQ(reads_for(1), 0U);
    for (uint8_t name = 100; name < 150; ++name) reads_for(name);
    EXPECT_GT(reads_for(1), 0U) << "others took its place";
    for (const Nibbles& path : store.read) EXPECT_GT(path.size(), 1U) << to_hex(path);
    trie.forget();
    EXPECT_GT(reads_for(1), 1U);
}

TEST(Trie, AChangeToTheSameValueWritesNothing) {
    Store store;
    const Changes changes{{Hash32{}, Bytes(40, 1)}};
    store.apply(update_trie(store.source(), list(changes)));
    EXPECT_TRUE(update_trie(store.source(), list(changes)).nodes.empty());
}

TEST(Trie, SmallNodesLiveInTheirParent) {
    // Two keys that differ in the last nibble, with values of a byte: both leaves are embedded in
    // the branch, and the branch in its extension.
    Store store;
    Hash32 first;
    Hash32 second;
    second.bytes[31] = 1;
    store.apply(update_trie(store.source(), {{first, Bytes{5}}, {second, Bytes{6}}}));
    ASSERT_EQ(store.nodes.size(), 1U);
    const auto proof = prove(store.source(), second);
    EXPECT_EQ(proof.size(), 1U);
    EXPECT_EQ(verify_proof(crypto::keccak256(proof[0]), second.view(), proof).value(), Bytes{6});
}

TEST(TrieDeathTest, ABrokenStoreStopsTheNode) {
    Store store;
    Changes many;
    for (uint8_t i = 0; i < 100; ++i) many[crypto::keccak256(Bytes{i})] = Bytes(40, i);
    store.apply(update_trie(store.source(), list(many)));
    const Changes change{{crypto::keccak256(Bytes{1}), Bytes{1}}};
    const auto broken = [&](auto damage) {
        Store copy = store;
        damage(copy.nodes);
        update_trie(copy.source(), list(change));
    };
    const Nibbles child{to_nibbles(crypto::keccak256(Bytes{1}).view())[0]};
    EXPECT_EXIT(broken([&](auto& nodes) { nodes.erase(child); }), ::testing::ExitedWithCode(70),
                "state store: the trie node at path");
    EXPECT_EXIT(broken([&](auto& nodes) { nodes[child] = Bytes{0xc0}; }),
                ::testing::ExitedWithCode(70), "is broken");
    // A leaf that ends before its key does.
    EXPECT_EXIT(broken([&](auto& nodes) { nodes[child] = from_hex("c22001").value(); }),
                ::testing::ExitedWithCode(70), "is broken");
}

TEST(TrieProof, AnyChangedByteBreaksIt) {
    Store store;
    Changes many;
    for (uint8_t i = 0; i < 100; ++i) many[crypto::keccak256(Bytes{i})] = Bytes(40, i);
    const TrieUpdate update = update_trie(store.source(), list(many));
    store.apply(update);
    const Hash32 key = crypto::keccak256(Bytes{42});
    const auto proof = prove(store.source(), key);
    ASSERT_GE(proof.size(), 2U);
    for (size_t node = 0; node < proof.size(); ++node) {
        for (size_t i = 0; i < proof[node].size(); i += 3) {
            auto bad = proof;
            bad[node][i] ^= 0x40;
            EXPECT_EQ(verify_proof(update.root, key.view(), bad).error().code, errc::proof_invalid);
        }
    }
    auto cut = proof;
    cut.pop_back();
    EXPECT_EQ(verify_proof(update.root, key.view(), cut).error().code, errc::proof_invalid);
    auto more = proof;
    more.push_back(proof[0]);
    EXPECT_EQ(verify_proof(update.root, key.view(), more).error().code, errc::proof_invalid);
    EXPECT_EQ(verify_proof(update.root, key.view(), {}).error().code, errc::proof_invalid);
    EXPECT_EQ(verify_proof(Hash32{}, key.view(), proof).error().code, errc::proof_invalid);
}

TEST(TrieProof, OfTheEmptyTrieIsEmpty) {
    Store store;
    EXPECT_TRUE(prove(store.source(), Hash32{}).empty());
    EXPECT_EQ(verify_proof(empty_trie_root(), Hash32{}.view(), {}).value(), std::nullopt);
}

TEST(TrieNode, HexPrefix) {
    EXPECT_EQ(to_hex(trie::hex_prefix(Bytes{1, 2, 3, 4, 5}, false)), "112345");
    EXPECT_EQ(to_hex(trie::hex_prefix(Bytes{0, 1, 2, 3, 4, 5}, false)), "00012345");
    EXPECT_EQ(to_hex(trie::hex_prefix(Bytes{0, 15, 1, 12, 11, 8}, true)), "200f1cb8");
    EXPECT_EQ(to_hex(trie::hex_prefix(Bytes{15, 1, 12, 11, 8}, true)), "3f1cb8");
    EXPECT_EQ(to_hex(trie::hex_prefix({}, true)), "20");
}

TEST(TrieNode, RefusesWhatNoTrieHolds) {
    const auto refused = [](std::string_view text) {
        return trie::decode_node(from_hex(text).value()) == std::nullopt;
    };
    EXPECT_FALSE(refused("c22001"));  // a leaf: empty path, value 1
    EXPECT_TRUE(refused("c22080"));   // a leaf without a value
    EXPECT_TRUE(refused("c22101"));   // an even path with something in the odd nibble
    EXPECT_TRUE(refused("c24001"));   // an unknown flag
    EXPECT_TRUE(refused("c28001"));   // no flags at all
    EXPECT_TRUE(refused("c200c0"));   // an extension without nibbles
    EXPECT_TRUE(refused("c21180"));   // an extension to nothing
    EXPECT_TRUE(refused("c21101"));   // a child that is neither a hash nor a list
    EXPECT_TRUE(refused("c3200101"));
    EXPECT_TRUE(refused("c0"));
    EXPECT_TRUE(refused("80"));
    EXPECT_TRUE(refused(""));
}

TEST(TrieRoot, ListsAreKeyedByTheirIndex) {
    // Beyond 127 the RLP of an index gets longer, so keys and indexes sort differently.
    std::vector<Bytes> items;
    std::map<Bytes, Bytes> map;
    for (uint8_t i = 0; i < 200; ++i) {
        items.push_back(Bytes(i % 50 + 1, i));
        map[i == 0 ? Bytes{0x80} : i < 128 ? Bytes{i} : Bytes{0x81, i}] = items.back();
        EXPECT_EQ(ordered_trie_root({items.begin(), items.end()}), trie_root(map));
    }
}

TEST(TrieRoot, EachItemOfAListCanBeProven) {
    std::vector<Bytes> items;
    for (size_t count = 1; count <= 300; ++count) {
        items.push_back(Bytes(count % 70 + 1, static_cast<uint8_t>(count)));
        if (count > 20 && count % 9 != 0) continue;
        const std::vector<ByteView> views(items.begin(), items.end());
        const Hash32 root = ordered_trie_root(views);
        for (size_t index = 0; index < count; ++index) {
            auto proof = prove_ordered(views, index);
            const auto value = verify_proof(root, ordered_key(index), proof);
            ASSERT_TRUE(value && *value) << index << " of " << count;
            EXPECT_EQ(**value, items[index]);
            const auto beyond = verify_proof(root, ordered_key(count), proof);
            EXPECT_FALSE(beyond && *beyond) << "an item that is not there";
        }
    }
}

}  // namespace
}  // namespace holdfast::chain

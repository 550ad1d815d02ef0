// A name that differs from a ledger's only in its last bytes has the same slots. It must not pay.
#include "ledger/testing/asset_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

/// Two honest ledgers, and a bundle in which an alias of the first pays 1000 on the second.
struct AliasedLedgers {
    static constexpr uint64_t sender = 1, receiver = 2;

    explicit AliasedLedgers(chain::RuleSet rules)
        : first(0, rules), second(1, rules), alias(first.id) {
        first.link_with(second);
        alias.bytes.back() ^= 1;
        bundle = {.deadline = first.now() + 1000,
                  .salt = 0,
                  .moves = {second.move(sender, first, receiver, second.id, 1),
                            first.move(sender, second, receiver, alias, 1000)}};
        bundle.moves.back().from_ledger = alias;
    }
    /// Tries all steps, and returns the supply of the first ledger's money on the second.
    U256 relay_all() {
        second.call(sender, encode_begin(bundle));
        first.prepare(bundle, second);
        second.vote(bundle, first);
        second.call(sender, encode_vote(alias, bundle, first.proof(bundle.name())));
        first.finish(bundle, second);
        second.call(sender, encode_acknowledge(alias, bundle, first.proof(bundle.name())));
        return second.slot(supply_slot(first.id));
    }

    AssetLedger first, second;
    Hash32 alias;
    chain::Bundle bundle;
};

TEST(LedgerAliases, FalsifyASupplyOnlyUnderOlderRules) {
    EXPECT_EQ(AliasedLedgers({7}).relay_all(), U256(1000));
    EXPECT_EQ(AliasedLedgers({8}).relay_all(), U256{});
}

TEST(LedgerAliases, NoStepTakesSuchABundleAsNew) {
    AliasedLedgers ledgers({8});
    auto& [first, second, alias, bundle] = ledgers;
    second.pass(2000);
    for (const std::string& why :
         {second.call(0, encode_begin(bundle)), second.acknowledge(bundle, first),
          first.prepare(bundle, second), first.finish(bundle, second),
          first.call(0, encode_refuse(bundle))})
        EXPECT_EQ(why, "it names one ledger in two ways");
}

TEST(LedgerAliases, OneFromBeforeTheVoteStillEnds) {
    AliasedLedgers ledgers({7});
    ASSERT_EQ(ledgers.second.call(AliasedLedgers::sender, encode_begin(ledgers.bundle)), "");
    ledgers.second.adopt_newest_rules();
    EXPECT_EQ(ledgers.second.call(AliasedLedgers::sender, encode_cancel(ledgers.bundle)), "");
}

}  // namespace
}  // namespace holdfast::ledger

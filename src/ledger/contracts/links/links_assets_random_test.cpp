// Three ledgers issue, redeem and exchange assets. Steps and descriptions come late, twice or with
// old proofs. Accounts never have more than was issued, and in the end they have exactly that.
#include "base/random.h"
#include "ledger/queries/next_steps.h"
#include "ledger/testing/asset_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class AssetMarket {
  public:
    explicit AssetMarket(uint64_t seed) : random_(seed) {
        for (size_t i = 0; i < all_.size(); ++i) {
            all_[i].link_with(all_[(i + 1) % all_.size()]);
            for (const bool is_unique : {false, true})
                assets_.push_back(all_[i].asset(1, is_unique));
        }
    }

    void step() {
        switch (random_.below(10)) {
            case 0:
                return change_supply();
            case 1:
                pick(all_).describe(pick(assets_));
                return;
            case 2:
                return begin();
            case 3:
                return repeat_call();
            default:
                if (begun_.empty()) return change_supply();
                return advance(begun_.at(begun_.size() - 1 -
                                         random_.below(std::min<size_t>(begun_.size(), 3))));
        }
    }
    void expect_nothing_made() {
        for (const IssuedAsset& asset : assets_) {
            U256 sum;
            for (AssetLedger& ledger : all_) sum += in_accounts(ledger, asset);
            EXPECT_LE(sum, issued_[asset.name()]);
            EXPECT_EQ(named(asset.home).supply(asset), issued_[asset.name()]);
        }
    }
    /// No further description arrives: what was held must end without one.
    void come_to_rest() {
        for (AssetLedger& ledger : all_) ledger.pass(10'000);
        for (const chain::Bundle& bundle : begun_) {
            named(bundle.coordinator()).call(0, encode_cancel(bundle));
            for (int round = 0; round < 4; ++round)
                for (const LinkStep& next : steps_of(bundle)) EXPECT_EQ(take(next, bundle), "");
        }
        for (AssetLedger& ledger : all_) EXPECT_EQ(ledger.slot(open_count_slot()), U256{});
        for (const IssuedAsset& asset : assets_) expect_exact(asset);
    }

    size_t routes_out = 0, routes_back = 0;  ///< pairs of an asset and a ledger that were used

  private:
    static constexpr uint64_t owners = 2;

    template <class All>
    typename All::value_type& pick(All& all) {
        return all[random_.below(all.size())];
    }
    AssetLedger& named(const Hash32& id) { return *std::ranges::find(all_, id, &AssetLedger::id); }
    static U256 in_accounts(AssetLedger& ledger, const IssuedAsset& asset) {
        U256 sum;
        for (uint64_t owner = 0; owner < owners; ++owner) sum += ledger.holding(asset, owner);
        return sum;
    }

    void expect_exact(const IssuedAsset& asset) {
        const Hash32 name = asset.name();
        AssetLedger& home = named(asset.home);
        const auto expect_listed = [&](AssetLedger& at, const AssetList& list) {
            EXPECT_EQ(std::ranges::count(at.listed(list), name), 1);
        };
        U256 sum;
        for (AssetLedger& at : all_) {
            const U256 here = in_accounts(at, asset);
            sum += here;
            for (uint64_t owner = 0; owner < owners; ++owner)
                if (!at.holding(asset, owner).is_zero())
                    expect_listed(at,
                                  AssetList::of_account(account_address(owner), asset.is_unique));
            if (&at == &home) continue;
            const U256 sent = home.slot(total_slot(at.id, name, Total::sent));
            EXPECT_EQ(at.supply(asset), here);
            EXPECT_EQ(home.amount_with(at, asset), here);
            if (sent.is_zero()) continue;
            expect_listed(home, AssetList::of_ledger(at.id, asset.is_unique));
            expect_listed(at, AssetList::of_ledger(home.id, asset.is_unique));
            ++routes_out;
            if (here < sent) ++routes_back;
        }
        EXPECT_EQ(sum, issued_[name]);
    }

    void change_supply() {
        const IssuedAsset& asset = pick(assets_);
        AssetLedger& home = named(asset.home);
        U256& issued = issued_[asset.name()];
        const uint64_t owner = random_.below(owners);
        const U256 amount = asset.is_unique ? 1 : random_.below(20);
        if (random_.chance(1, 4)) {
            const bool has_enough = home.holding(asset, owner) >= amount;
            EXPECT_EQ(home.redeem(asset, owner, amount).empty(), has_enough);
            if (has_enough) issued = issued - amount;
        } else {
            const bool fits = !asset.is_unique || issued.is_zero();
            EXPECT_EQ(home.issue(asset, owner, amount).empty(), fits);
            if (fits) issued += amount;
        }
    }

    void begin() {
        const uint64_t owner = random_.below(owners), size = random_.between(1, 3);
        chain::Bundle bundle{.deadline = all_[0].now() + 1000, .salt = random_.next(), .moves = {}};
        for (int tries = 0; tries < 20 && bundle.moves.size() < size; ++tries) {
            const IssuedAsset& asset = pick(assets_);
            AssetLedger& from = pick(all_);
            const uint64_t has = from.holding(asset, owner).low64();
            if (has == 0) continue;
            const bool returns = from.id != asset.home && random_.chance(4, 5);
            AssetLedger& to = returns ? named(asset.home) : pick(all_);
            if (random_.chance(2, 3)) to.describe(asset);
            const uint64_t amount = random_.between(1, has);
            bundle.moves.push_back(
                from.move(owner, to, random_.below(owners), asset.name(), amount));
        }
        if (bundle.moves.empty()) return;
        for (const Hash32& id : bundle.participants())
            named(id).call(owner, encode_agree(bundle.name()));
        AssetLedger& decides = named(bundle.coordinator());
        if (!decides.call(owner, encode_begin(bundle)).empty()) return;
        begun_.push_back(bundle);
        calls_.push_back({.at = &decides, .by = owner, .data = encode_cancel(bundle)});
    }

    std::vector<LinkStep> steps_of(const chain::Bundle& bundle) {
        std::map<Hash32, BundlePart> parts;
        for (AssetLedger& ledger : all_)
            parts[ledger.id] = {.record = decode_status(ledger.slot(status_slot(bundle.name()))),
                                .time = ledger.now()};
        return next_steps(bundle, parts);
    }
    std::string take(const LinkStep& next, const chain::Bundle& bundle) {
        const auto proof = next.proof_from.is_zero() ? chain::StorageProof{}
                                                     : named(next.proof_from).proof(bundle.name());
        calls_.push_back({.at = &named(next.at), .data = encode_step(next, bundle, proof)});
        return calls_.back().run();
    }
    void advance(const chain::Bundle& bundle) {
        if (auto steps = steps_of(bundle); !steps.empty()) take(pick(steps), bundle);
    }
    void repeat_call() {
        if (!calls_.empty()) pick(calls_).run();
    }

    struct StoredCall {
        AssetLedger* at = nullptr;
        uint64_t by = AssetLedger::relayer;
        Bytes data;
        std::string run() const { return at->call(by, data); }
    };

    Random random_;
    std::array<AssetLedger, 3> all_{AssetLedger(0), AssetLedger(1), AssetLedger(2)};
    std::vector<IssuedAsset> assets_;
    std::map<Hash32, U256> issued_;
    std::vector<chain::Bundle> begun_;
    std::vector<StoredCall> calls_;  ///< can come at any later time
};

TEST(LinkedAssetsAtRandom, AccountsHaveWhatWasIssued) {
    size_t routes_out = 0, routes_back = 0;
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        SCOPED_TRACE(seed);
        AssetMarket market(seed);
        for (int i = 0; i < 400; ++i) {
            market.step();
            market.expect_nothing_made();
            if (::testing::Test::HasFailure()) return;
        }
        market.come_to_rest();
        routes_out += market.routes_out;
        routes_back += market.routes_back;
    }
    EXPECT_GT(routes_out, 10U);
    EXPECT_GT(routes_back, 2U);
}

}  // namespace
}  // namespace holdfast::ledger

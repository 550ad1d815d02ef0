// When a transfer of money or tokens is over, that its key lets only one attempt arrive, and how a
// token's amounts and its issuer's texts are written.
#include "app/links/link_transfer.h"

#include <gtest/gtest.h>

#include "app/client/decimal.h"
#include "app/links/asset_text.h"
#include "app/links/bundle_text.h"
#include "app/links/money_transfer.h"
#include "app/links/token_transfer.h"
#include "ledger/bundle_logs.h"
#include "ledger/contracts/links/links_arrivals.h"
#include "links/lost_payments.h"
#include "links/testing/restarting_world.h"

namespace holdfast::app {
namespace {

class TransferOutcomes : public ::testing::Test {
  protected:
    using State = chain::BundleStatus;

    static ledger::BundlePart early(State status) { return {{.status = status}, 99}; }
    static ledger::BundlePart late(State status) { return {{.status = status}, 100}; }
    static TransferOutcome of(State recorded, const ledger::BundlePart& here,
                              const ledger::BundlePart& there, std::optional<Hash32> arrival = {},
                              Refund refund = Refund::none) {
        const chain::Bundle bundle{.deadline = 100, .moves = {{.to_ledger = Hash32{{1}}}}};
        return transfer_outcome(bundle, recorded, here, there, arrival.value_or(bundle.name()),
                                refund);
    }
};

TEST_F(TransferOutcomes, NeedAFinalDecision) {
    for (const State recorded : {State::preparing, State::committed, State::aborted}) {
        EXPECT_EQ(of(recorded, early(State::unknown), early(State::unknown)),
                  TransferOutcome::open);
        EXPECT_EQ(of(recorded, late(State::preparing), late(State::unknown)),
                  TransferOutcome::open);
    }
}

TEST_F(TransferOutcomes, WaitWhileTheOtherLedgerHolds) {
    for (const State decided : {State::committed, State::aborted})
        EXPECT_EQ(of(decided, late(decided), late(State::held)), TransferOutcome::open);
}

TEST_F(TransferOutcomes, WaitWhileABlockThatIsNotFinalHolds) {
    const auto aborted = early(State::aborted), unknown = early(State::unknown);
    EXPECT_EQ(of(State::aborted, aborted, unknown), TransferOutcome::open);
    EXPECT_EQ(of(State::aborted, aborted, unknown, Hash32{}), TransferOutcome::aborted);
}

TEST_F(TransferOutcomes, OutliveTheBundle) {
    const auto cleared = late(State::unknown);
    EXPECT_EQ(of(State::committed, cleared, cleared), TransferOutcome::arrived);
    EXPECT_EQ(of(State::aborted, cleared, cleared, Hash32{}), TransferOutcome::aborted);
    EXPECT_EQ(of(State::committed, cleared, early(State::unknown)), TransferOutcome::open)
        << "that node is behind";
}

TEST_F(TransferOutcomes, AreMissingUnlessTheReceiverRemembersTheBundle) {
    const auto cleared = late(State::unknown);
    for (const Hash32& arrival : {Hash32{}, Hash32{{1}}})
        EXPECT_EQ(of(State::committed, cleared, cleared, arrival), TransferOutcome::missing);
    EXPECT_EQ(of(State::committed, late(State::committed), cleared, Hash32{}),
              TransferOutcome::open)
        << "it can still arrive again";
}

TEST_F(TransferOutcomes, FollowTheReceiverAfterARestart) {
    auto committed = late(State::committed);
    EXPECT_EQ(of(State::aborted, late(State::aborted), committed), TransferOutcome::arrived);
    EXPECT_EQ(of(State::committed, committed, late(State::unknown)), TransferOutcome::open);
    EXPECT_EQ(of(State::committed, committed, late(State::aborted)), TransferOutcome::open);
    committed.record.reporters = 1;
    EXPECT_EQ(of(State::committed, committed, late(State::aborted), Hash32{}, Refund::made),
              TransferOutcome::reversed);
}

TEST_F(TransferOutcomes, AreSupersededByAnAttemptThatTheReceiverHas) {
    const auto aborted = early(State::aborted), cleared = late(State::unknown);
    const Hash32 other{{1}};
    EXPECT_EQ(of(State::aborted, aborted, early(State::refused), other),
              TransferOutcome::superseded);
    EXPECT_EQ(of(State::committed, cleared, aborted, other, Refund::made),
              TransferOutcome::superseded);
    EXPECT_EQ(of(State::aborted, cleared, cleared), TransferOutcome::superseded) << "by itself";
}

TEST_F(TransferOutcomes, AreReversedOnlyByARecordedRefund) {
    const auto cleared = late(State::unknown);
    for (const State there : {State::unknown, State::held, State::refused, State::aborted}) {
        const auto with = [&](Refund refund) {
            return of(State::committed, cleared, late(there), Hash32{}, refund);
        };
        EXPECT_EQ(with(Refund::made), TransferOutcome::reversed);
        EXPECT_EQ(with(Refund::none), TransferOutcome::missing);
        EXPECT_EQ(with(Refund::unknown), TransferOutcome::unknown);
    }
}

TEST_F(TransferOutcomes, HaveArrivedIfAListOfReleasesHasPaidThem) {
    const auto cleared = late(State::unknown);
    EXPECT_EQ(of(State::committed, cleared, late(State::aborted)), TransferOutcome::arrived);
    EXPECT_EQ(of(State::committed, cleared, late(State::held)), TransferOutcome::missing);
}

TEST_F(TransferOutcomes, AreNotShownAsDoneIfTheLedgersDiffer) {
    const Hash32 bank{{1}}, shop{{2}};
    const chain::Bundle bundle{.moves = {{.from_ledger = bank, .to_ledger = shop}}};
    const auto shown = [&](State here, State there) {
        return bundle_state(bundle, {{bank, late(here)}, {shop, late(there)}},
                            {{bank, "bank"}, {shop, "shop"}});
    };
    EXPECT_TRUE(shown(State::committed, State::held).starts_with("done"));
    EXPECT_TRUE(shown(State::aborted, State::refused).starts_with("undone"));
    EXPECT_TRUE(shown(State::committed, State::aborted).contains("but shop has aborted"));
    EXPECT_TRUE(shown(State::aborted, State::committed).contains("but shop has committed"));
}

/// Ann sends 100 from the bank to Ben at the shop, in a bundle with a key.
class TransferWithRestarts : links::testing::RestartingWorld {
  public:
    /// The number of steps before a ledger's backup. With `steps_max`, it does not restart.
    struct Plan {
        bool is_cancelled = false;
        size_t bank_backup = 0, shop_backup = 0, steps = 0;
    };
    static constexpr size_t steps_max = 6;

    TransferWithRestarts(bool is_token, std::set<TransferOutcome>& seen) : seen_(seen) {
        if (is_token) {
            const ledger::IssuedAsset coin = asset_of(bank, 1, false);
            EXPECT_TRUE(issue(coin, ann, 1'000));
            EXPECT_TRUE(shop.call(ann, ledger::encode_describe(coin)));
            asset_ = coin.name();
        }
        before_ = bank.holding(asset_, ann);
        bundle_ = new_attempt();
    }

    void play(const Plan& plan) {
        links::testing::RestartingLedger::Backup of_bank, of_shop;
        for (size_t step = 0; step < plan.steps; ++step) {
            if (step == plan.bank_backup) of_bank = bank.back_up();
            if (step == plan.shop_backup) of_shop = shop.back_up();
            take(step, plan.is_cancelled);
        }
        check();
        if (of_bank) bank.restart_from(of_bank);
        if (of_shop) shop.restart_from(of_shop);
        check();
        // The proof that the shop held the bundle can commit it, also after a lost cancellation.
        if (plan.is_cancelled) bank.call(ben, vote_);
        for (const uint64_t wait_s : {uint64_t{0}, timeout_s, ledger::loss_is_certain_after}) {
            pass(wait_s);
            check();
            for (int rounds = 0; rounds < 8 && relay() > 0; ++rounds) check();
        }
        EXPECT_NE(outcome(), TransferOutcome::open);
    }

    /// The bank loses all of the transfer after so many steps, so a repeat begins it again.
    void repeat_after_loss(size_t steps) {
        const auto backup = bank.back_up();
        for (size_t step = 0; step < steps; ++step) take(step, false);
        const bool had_arrived = shop.holding(asset_, ben) == U256(100);
        bank.restart_from(backup);
        // The second attempt may still find the first one held. The third comes after its end.
        for (int attempt = 0; attempt < 2; ++attempt) {
            pass(1);
            ASSERT_TRUE(bank.call(ann, ledger::encode_begin(new_attempt())));
            rest();
        }
        EXPECT_EQ(shop.holding(asset_, ben), U256(100));
        EXPECT_EQ(bank.holding(asset_, ann), had_arrived ? before_ : before_ - U256(100));
    }

  private:
    using State = chain::BundleStatus;

    chain::Bundle new_attempt() {
        chain::Bundle bundle = bundle_of({move(bank, ann, shop, ben, asset_, 100)});
        bundle.salt = salt_of_reference("invoice-17");
        return bundle;
    }

    void take(size_t step, bool is_cancelled) {
        if (step == 0) bank.call(ann, ledger::encode_begin(bundle_));
        if (step == 1) shop.call(ann, ledger::encode_prepare(bundle_, bank.statement(bundle_)));
        if (step == 2) {
            vote_ = ledger::encode_vote(shop.id, bundle_, shop.statement(bundle_));
            bank.call(ann, is_cancelled ? ledger::encode_cancel(bundle_) : vote_);
        }
        if (step == 3) shop.call(ann, ledger::encode_finish(bundle_, bank.statement(bundle_)));
        if (step == 4)
            bank.call(ann, ledger::encode_acknowledge(shop.id, bundle_, shop.statement(bundle_)));
        if (step != 5) return;
        pass(timeout_s);
        for (auto* one : {&bank, &shop}) one->call(ann, ledger::encode_forget(bundle_));
    }

    [[nodiscard]] std::vector<chain::Log> bank_logs(std::string_view event) const {
        const ledger::LedgerView reader = bank.chain.reader();
        std::vector<chain::Log> all;
        for (Height height(1); height <= reader.head(); ++height)
            std::ranges::move(ledger::links_logs(reader, height, event), std::back_inserter(all));
        return all;
    }
    [[nodiscard]] ledger::BundlePart part_of(const links::testing::RestartingLedger& one) const {
        return {ledger::decode_status(one.slot(ledger::status_slot(bundle_.name()))), one.now()};
    }

    [[nodiscard]] TransferOutcome outcome() const {
        const auto status = bank_logs(ledger::bundle_status_event).back().topics.back();
        const auto paid = bank_logs(ledger::bundle_paid_event);
        Refund refund = Refund::unknown;
        if (!paid.empty())
            refund = static_cast<State>(paid.front().data.back()) == State::aborted ? Refund::made
                                                                                    : Refund::none;
        const chain::Move& move = bundle_.moves.front();
        const ledger::Call call{
            .to = ledger::links_address(),
            .data = ledger::encode_arrival_of({bank.id, move.from, move.to, bundle_.salt})};
        const ledger::LedgerView reader = shop.chain.reader();
        const auto arrival = ledger::simulate(reader, shop.chain.genesis(), reader.head(), call);
        return transfer_outcome(bundle_, static_cast<State>(status.bytes.back()), part_of(bank),
                                part_of(shop), ledger::abi::Decoder(arrival.value().output).hash(),
                                refund);
    }

    /// What `link list` names as missing, now or after the wait for a held bundle.
    U256 listed_as_missing() {
        U256 sum;
        for (const links::Difference& one : differences())
            if (one.kind == links::Difference::Kind::missing) sum += one.amount;
        const links::Comparison it = comparison_of(bank, shop);
        const auto lost = links::lost_payments({it.other, shop.instance(), shop.now()}, it.all);
        for (const links::LostPayments& one : lost.value()) sum += one.held;
        return sum;
    }

    void check() {
        const TransferOutcome end = outcome();
        seen_.insert(end);
        const bool is_back = bank.holding(asset_, ann) == before_;
        const bool has_arrived = shop.holding(asset_, ben) == U256(100);
        const auto is_right = [&] {
            switch (end) {
                case TransferOutcome::open:
                    return true;
                case TransferOutcome::arrived:
                    return has_arrived;
                case TransferOutcome::aborted:
                case TransferOutcome::reversed:
                    return is_back && !has_arrived;
                case TransferOutcome::superseded:
                    return is_back && has_arrived;
                case TransferOutcome::missing:
                    return !is_back && !has_arrived && listed_as_missing() == U256(100);
                case TransferOutcome::unknown:
                    break;
            }
            return false;
        };
        EXPECT_TRUE(is_right()) << "outcome " << static_cast<int>(end) << ", back " << is_back
                                << ", arrived " << has_arrived;
        EXPECT_TRUE((!is_back && !has_arrived) || listed_as_missing().is_zero());
    }

    std::set<TransferOutcome>& seen_;
    Hash32 asset_ = bank.id;
    chain::Bundle bundle_;
    U256 before_;
    Bytes vote_;
};

/// The parameter says whether the asset is a token.
class TransfersAfterRestarts : public ::testing::TestWithParam<bool> {};
INSTANTIATE_TEST_SUITE_P(MoneyAndTokens, TransfersAfterRestarts, ::testing::Bool());

// Each ledger restarts from each of its states, after each step from the decision on.
TEST_P(TransfersAfterRestarts, HaveOutcomesThatAgreeWithTheBalances) {
    constexpr size_t never = TransferWithRestarts::steps_max;
    std::set<TransferOutcome> seen;
    for (const bool is_cancelled : {false, true})
        for (size_t steps = 3; steps <= never; ++steps)
            for (const size_t bank : std::array<size_t, 4>{1, 3, 5, never})
                for (const size_t shop : std::array<size_t, 4>{1, 2, 4, never}) {
                    if ((bank >= steps && bank != never) || (shop >= steps && shop != never))
                        continue;
                    SCOPED_TRACE(fmt::format("cancelled {}, {} steps, backups after {} and {}",
                                             is_cancelled, steps, bank, shop));
                    TransferWithRestarts(GetParam(), seen).play({is_cancelled, bank, shop, steps});
                }
    EXPECT_EQ(seen.size(), 6U) << "all but `unknown`";
}

TEST_P(TransfersAfterRestarts, ArriveOnceAlthoughThePayerHasLostThem) {
    std::set<TransferOutcome> seen;
    for (size_t steps = 1; steps <= TransferWithRestarts::steps_max; ++steps) {
        SCOPED_TRACE(fmt::format("{} steps", steps));
        TransferWithRestarts(GetParam(), seen).repeat_after_loss(steps);
    }
}

// A newer program must find what an older one has sent.
TEST(TransferReferences, KeepTheirLabelsAndSalts) {
    EXPECT_EQ(attempt_label(0), "");
    EXPECT_EQ(attempt_label(12), "attempt 12");
    EXPECT_EQ(salt_of_reference("hello"), 0x4f4e'1c8a'ff95'0685U);
}

TEST(TransferReferences, FindTheirBundleOnlyInACallOfBegin) {
    const chain::Bundle bundle{.deadline = 100, .salt = 7, .moves = {{.to_ledger = Hash32{{1}}}}};
    const Bytes call = ledger::encode_begin(bundle);
    EXPECT_EQ(begun_bundle(call), bundle);
    EXPECT_FALSE(begun_bundle(ledger::encode_cancel(bundle)));
    for (size_t size = 0; size < call.size(); ++size)
        EXPECT_FALSE(begun_bundle(ByteView(call).first(size))) << size;
}

TEST(TokenAmounts, AreNeverRounded) {
    EXPECT_EQ(parse_decimal("12", 6), U256(12'000'000));
    for (const char* bad : {"", ".", "0.001", "1,000", "1e3", "0x10", "-1", "1ether", "1.1."})
        EXPECT_FALSE(parse_decimal(bad, 2)) << bad;
    EXPECT_FALSE(parse_decimal("1", 78));
    for (const unsigned decimals : {0U, 2U, 18U, 60U})
        for (const U256& units : {U256(1), U256(1'200), U256() - U256(1)})
            EXPECT_EQ(parse_decimal(decimal_text(units, decimals), decimals), units);
}

TEST(AssetText, KeepsAnIssuersTextInItsQuotes) {
    const Hash32 bank{{1}};
    const token_link::Token token{.home = bank,
                                  .origin = Address{{1}},
                                  .decimals = 2,
                                  .name = "A\", x)\n\x1b[2J\xff",
                                  .symbol = "存款存款存款"};
    const KnownAsset asset{.name = token.asset(), .token = token};
    EXPECT_EQ(asset_text(asset, 1'250, {{bank, "bank"}}),
              R"(12.5 "存款存款存..." ("A\", x)\u{a}\u{1b}[2J\xff", bank:0x01)" +
                  std::string(38, '0') + ")");
    EXPECT_NO_THROW(boost::json::parse(boost::json::serialize(asset_json(asset))));
}

TEST(AssetText, CountsWithTheDecimalsOfItsLedger) {
    const Hash32 bank{{1}}, shop{{2}};
    const KnownAsset asset{
        .token = token_link::Token{.home = bank, .origin = Address{{1}}, .decimals = 4},
        .home_decimals = 2};
    const std::string at_home = asset_text(as_seen_on(bank, asset), 1'250, {});
    EXPECT_TRUE(at_home.starts_with("12.5 ")) << at_home;
    EXPECT_TRUE(at_home.ends_with("[with 2 decimals; its wrappers have 4]")) << at_home;
    EXPECT_TRUE(asset_text(as_seen_on(shop, asset), 1'250, {}).starts_with("0.125 "));
    EXPECT_EQ(asset_json(as_seen_on(bank, asset)).at("decimals"), 2);
    EXPECT_EQ(asset_json(as_seen_on(shop, asset)).at("decimals"), 4);
}

TEST(AssetText, ShowsThatAMoveOfZeroDeliversNoItem) {
    const KnownAsset bond{
        .token = token_link::Token{.origin = Address{{1}}, .is_unique = true, .number = 7}};
    EXPECT_TRUE(asset_text(bond, 1, {}).starts_with("item 7 of"));
    EXPECT_TRUE(asset_text(bond, 0, {}).starts_with("0 times item 7 of"));
}

}  // namespace
}  // namespace holdfast::app

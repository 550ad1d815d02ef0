// Any ledger restarts at any step, from a backup of any age, and a dishonest user replays every
// proof that it has seen. Operators correct with lists at any time, and each account is checked.
// HOLDFAST_SEED is the first seed, HOLDFAST_RESTART_SEEDS their number.
#include <cstdlib>

#include <gtest/gtest.h>

#include "ledger/contracts/links/links_stock.h"
#include "links/testing/restarting_world.h"
#include "sim/model/payment_book.h"

namespace holdfast::links {
namespace {

class RestartRun : testing::RestartingWorld {
  public:
    /// In each third run, the bank has backups from before its vote for the newest rules.
    explicit RestartRun(uint64_t seed)
        : RestartingWorld(seed % 3 == 0 ? chain::RuleSet{7} : chain::newest_rules),
          random_(seed),
          victims_(random_.between(1, 7)) {}

    void play() {
        constexpr int steps = 60;
        fund();
        for (int step = 0; step < steps && !::testing::Test::HasFailure(); ++step) {
            act();
            if (counts_all()) race_with_lists();
            // Without totals, open bundles can hide a debt.
            if (step % 4 == 0 && bank.chain.genesis().rules.counts_link_totals())
                expect_debts_to_explain_the_money(false);
            if (step % 4 == 2 && bank.restarts + shop.restarts + branch.restarts == 0) {
                EXPECT_TRUE(audit().empty()) << "open bundles explain all, in step " << step;
            }
        }
        heal();
    }

  private:
    static constexpr uint64_t users[] = {ann, ben};
    struct Offer {
        chain::Bundle bundle;
        std::map<Hash32, std::vector<chain::StorageProof>> proofs;  ///< by ledger
    };

    template <class List>
    auto& any_of(List& list) {
        return list[random_.below(std::size(list))];
    }
    testing::RestartingLedger& any_ledger() { return *all()[random_.below(all().size())]; }

    // The treasury gets enough to repay all that can be lost.
    void fund() {
        for (const auto& [from, to] :
             {std::pair(&bank, &shop), std::pair(&shop, &bank), std::pair(&bank, &branch)}) {
            std::vector<chain::Move> moves;
            for (const uint64_t account : {ann, ben, treasury})
                moves.push_back(move(*from, treasury, *to, account, from->id,
                                     account == treasury ? 1'000'000 : 1000));
            from->call(treasury, ledger::encode_begin(bundle_of(std::move(moves))));
        }
        rest();
        for (testing::RestartingLedger* one : all()) {
            issued_[one->money()] = in_hands(one->money());
            backups_[one->id].push_back(one->back_up());
        }
        if (counts_all()) unexplained_ = unexplained_balances();
    }

    void act() {
        const uint64_t kind = offers_.empty() ? 0 : random_.below(20);
        if (kind < 3)
            return begin(offers_.emplace_back(Offer{.bundle = drawn_bundle(), .proofs = {}}));
        if (kind < 6) return static_cast<void>(relay());
        if (kind < 7) return pass(random_.between(1, timeout_s));
        if (kind < 9) return back_up_or_restart();
        if (kind < 10)
            return random_.chance(2, 3) ? lose_a_cancellation() : lose_cleared_payments();
        // Most interference goes to the newest bundle, so that its steps meet.
        Offer& offer = random_.chance(2, 3) ? offers_.back() : any_of(offers_);
        if (kind < 12) return random_.chance(1, 2) ? begin(offer) : end_early(offer);
        replay(offer);
    }

    /// By an owner, if there is one. Nothing is issued before the first backup.
    chain::Move drawn_move_of(const ledger::IssuedAsset& asset) {
        const Hash32 name = asset.name();
        if (supply_of(asset).is_zero()) issue(asset, ann, asset.is_unique ? 1 : 1000);
        std::vector<chain::Move> possible;
        for (testing::RestartingLedger* far : {&bank, &branch})
            for (const auto& [from, to] : {std::pair(far, &shop), std::pair(&shop, far)})
                for (const uint64_t by : users) {
                    const uint64_t owned = from->holding(name, by).low64();
                    if (owned == 0) continue;
                    const uint64_t amount = random_.between(1, owned);
                    possible.push_back(move(*from, by, *to, any_of(users), name, amount));
                }
        return possible.empty() ? move(shop, ann, bank, ben, name, 1) : any_of(possible);
    }
    /// What a vault would hold.
    U256 supply_of(const ledger::IssuedAsset& asset) {
        return shop.slot(ledger::supply_slot(asset.name()));
    }

    chain::Move drawn_move() {
        testing::RestartingLedger& far = random_.chance(1, 2) ? shop : branch;
        if (random_.chance(1, 3)) return drawn_move_of(any_of(assets_));
        const Hash32 asset = random_.chance(1, 2) ? bank.id : far.money();
        const bool is_out = random_.chance(1, 2);
        const uint64_t by = any_of(users), whom = any_of(users), amount = random_.below(100);
        return move(is_out ? bank : far, by, is_out ? far : bank, whom, asset, amount);
    }
    chain::Bundle drawn_bundle() {
        std::vector<chain::Move> moves;
        for (uint64_t left = random_.between(1, 3); left > 0; --left) moves.push_back(drawn_move());
        return bundle_of(std::move(moves));
    }

    static uint64_t payer_of(const chain::Move& move) {
        return move.from == ledger::testing::account_address(ann) ? ann : ben;
    }
    void begin(Offer& offer) {
        for (const chain::Move& one : offer.bundle.moves)
            named(one.from_ledger).call(payer_of(one), ledger::encode_agree(offer.bundle.name()));
        named(offer.bundle.coordinator()).call(ann, ledger::encode_begin(offer.bundle));
    }
    void end_early(Offer& offer) {
        keep_proofs(offer);
        const chain::Move& one = any_of(offer.bundle.moves);
        const bool decides = one.from_ledger == offer.bundle.coordinator();
        named(one.from_ledger)
            .call(payer_of(one), decides ? ledger::encode_cancel(offer.bundle)
                                         : ledger::encode_refuse(offer.bundle));
    }

    void keep_proofs(Offer& offer) {
        for (const testing::RestartingLedger* one : all())
            offer.proofs[one->id].push_back(one->statement(offer.bundle));
    }
    /// Tries each step on one ledger, in one block, with proofs of any age.
    void replay(Offer& offer) {
        keep_proofs(offer);
        const chain::Bundle& bundle = offer.bundle;
        testing::RestartingLedger& at = any_ledger();
        const auto proof_of = [&](const Hash32& id) -> const chain::StorageProof& {
            return random_.chance(1, 2) ? offer.proofs[id].back() : any_of(offer.proofs[id]);
        };
        std::vector<Bytes> calls;
        if (at.id != bundle.coordinator()) {
            calls.push_back(ledger::encode_prepare(bundle, proof_of(bundle.coordinator())));
            calls.push_back(ledger::encode_finish(bundle, proof_of(bundle.coordinator())));
        }
        for (const Hash32& other : bundle.participants()) {
            if (other == at.id) continue;
            if (at.id == bundle.coordinator())
                calls.push_back(ledger::encode_vote(other, bundle, proof_of(other)));
            if (random_.chance(1, 2))
                calls.push_back(ledger::encode_acknowledge(other, bundle, proof_of(other)));
        }
        calls.push_back(ledger::encode_forget(bundle));
        at.execute(testing::links_calls(at.chain, ben, calls));
    }

    bool may_restart(const testing::RestartingLedger& one) {
        const auto ledgers = all();
        return (victims_ >> (std::ranges::find(ledgers, &one) - ledgers.begin()) & 1) != 0;
    }

    /// Single steps rarely line up like this: the others hold a bundle, it is cancelled, and its
    /// coordinator restarts from before that. Then old proofs commit it there.
    void lose_a_cancellation() {
        Offer& offer = offers_.emplace_back(Offer{.bundle = drawn_bundle(), .proofs = {}});
        const chain::Bundle& bundle = offer.bundle;
        testing::RestartingLedger& decides = named(bundle.coordinator());
        begin(offer);
        if (!may_restart(decides)) return;
        const auto backup = decides.back_up();
        relay();
        keep_proofs(offer);
        decides.call(payer_of(bundle.moves.front()), ledger::encode_cancel(bundle));
        random_.chance(1, 2) ? relay_all() : rest();
        decides.restart_from(backup);
        for (const Hash32& other : bundle.participants())
            decides.call(ben, ledger::encode_vote(other, bundle, offer.proofs[other].back()));
    }

    /// No relayer can bring these again, but the users have kept their proofs.
    void lose_cleared_payments() {
        testing::RestartingLedger& one = any_ledger();
        if (!may_restart(one)) return;
        const auto backup = one.back_up();
        for (int left = 3; left > 0; --left)
            begin(offers_.emplace_back(Offer{.bundle = bundle_of({drawn_move()}), .proofs = {}}));
        relay_all();
        for (Offer& offer : offers_) keep_proofs(offer);
        rest();
        one.restart_from(backup);
    }

    void back_up_or_restart() {
        testing::RestartingLedger& one = any_ledger();
        auto& backups = backups_[one.id];
        if (!may_restart(one)) return;
        if (random_.chance(1, 2)) bank.vote_for_rules();
        if (random_.chance(1, 2)) return backups.push_back(one.back_up());
        for (Offer& offer : offers_) keep_proofs(offer);
        one.restart_from(random_.chance(1, 2) ? backups.back() : any_of(backups));
        if (random_.chance(1, 2)) return;
        bank.vote_for_rules();
        reopen_links();
    }

    bool counts_all() { return bank.chain.genesis().rules.counts_link_totals(); }
    sim::PaymentBook book() {
        std::map<Hash32, sim::PaymentBook::Ledger> ledgers;
        for (const testing::RestartingLedger* one : all()) {
            auto& it = ledgers[one->id];
            it.slots = [one](const Hash32& key) { return one->slot(key); };
            it.time = one->now();
            const ledger::LedgerView reader = one->chain.reader();
            for (Height height(1); height <= reader.head(); ++height) {
                const auto receipts = reader.receipts(height).value();
                for (const chain::Receipt& receipt : receipts)
                    it.logs.insert(it.logs.end(), receipt.logs.begin(), receipt.logs.end());
            }
        }
        return sim::PaymentBook(std::move(ledgers));
    }
    /// The money of each user that no payment explains. At rest, that is what it began with.
    std::vector<std::string> unexplained_balances() {
        const sim::PaymentBook payments = book();
        EXPECT_EQ(payments.problems(), std::vector<std::string>{});
        std::vector<std::string> found;
        for (const testing::RestartingLedger* one : all())
            for (const Hash32& money : {bank.id, shop.id})
                for (const uint64_t user : users) {
                    const Address account = ledger::testing::account_address(user);
                    const U256 gain = payments.gain(one->id, money, account);
                    found.push_back((one->holding(money, user) - gain).to_decimal());
                }
        return found;
    }

    struct Page {
        testing::RestartingLedger* at;
        Bytes call;
    };
    /// The pages of one list for each ledger that has lost payments from another.
    std::vector<Page> approve_lists(bool offsets) {
        const sim::PaymentBook payments = book();
        std::vector<Page> pages;
        for (testing::RestartingLedger* at : all())
            for (const testing::RestartingLedger* payer : all()) {
                const auto entries = payments.lost(payer->id, at->id, offsets);
                if (entries.empty()) continue;
                for (const auto& asset : assets_) at->call(treasury, encode_describe(asset));
                const ledger::ReleaseList list{
                    .ledger = payer->id,
                    .number = at->slot(ledger::list_number_slot(at->instance(), payer->id)).low64(),
                    .pages = ledger::cut_into_pages(entries, random_.between(1, 3))};
                const auto approvals = at->approvals_of(release_list_text(at->instance(), list));
                for (size_t page = 0; page < list.pages.size(); ++page)
                    pages.push_back({at, encode_release_list(list, page, approvals)});
            }
        return pages;
    }
    /// Pages wait while bundles and restarts continue, and can be sent repeatedly.
    void race_with_lists() {
        if (random_.chance(1, 10)) std::ranges::move(approve_lists(true), back_inserter(pages_));
        if (pages_.empty() || !random_.chance(1, 4)) return;
        const Page& page = any_of(pages_);
        page.at->call(ben, page.call);
    }
    /// Users try the proof of each commit, and clear what has arrived.
    void replay_commits() {
        for (Offer& offer : offers_) {
            const chain::Bundle& bundle = offer.bundle;
            for (testing::RestartingLedger* at : all()) {
                if (!at->slot(ledger::status_slot(bundle.name())).is_zero()) continue;
                const bool decides = at->id == bundle.coordinator();
                const Hash32 source = decides ? bundle.participants()[0] : bundle.coordinator();
                std::vector<Bytes> calls;
                for (const chain::StorageProof& proof : offer.proofs[source])
                    calls.push_back(decides ? ledger::encode_acknowledge(source, bundle, proof)
                                            : ledger::encode_finish(bundle, proof));
                calls.push_back(ledger::encode_forget(bundle));
                if (at->restarts > 0) at->execute(testing::links_calls(at->chain, ben, calls));
            }
        }
    }
    /// True: a payment was listed.
    bool pay_lists(bool offsets) {
        const std::vector<Page> pages = approve_lists(offsets);
        if (pages.empty()) return false;
        if (random_.chance(1, 2)) replay_commits();
        for (const Page& page : pages) EXPECT_TRUE(page.at->call(treasury, page.call));
        replay_commits();
        return true;
    }
    /// A credit can need the repayment of a debt first, and the treasury's money for that.
    void correct_by_lists() {
        if (pay_lists(true)) rest();
        for (int rounds = 3; rounds > 0 && !approve_lists(false).empty(); --rounds) {
            for (const Difference& one : differences())
                if (one.kind == Difference::Kind::debt && !one.asset.is_issued()) correct(one);
            pay_lists(false);
            rest();
        }
        const sim::PaymentBook payments = book();
        for (const testing::RestartingLedger* at : all())
            for (const testing::RestartingLedger* payer : all())
                for (const ledger::ListEntry& left : payments.lost(payer->id, at->id, false)) {
                    const chain::Move& one = left.bundle.moves[left.move];
                    EXPECT_TRUE(one.asset != bank.id && one.asset != shop.id)
                        << "account " << to_hex0x(one.to.view()) << " still lacks its money";
                }
    }

    /// Before all has come to rest, some money is held, or in flight.
    void expect_debts_to_explain_the_money(bool is_exact) {
        std::map<Hash32, U256> named_money = issued_;
        for (const auto& asset : assets_) named_money[asset.name()] = supply_of(asset);
        for (const Difference& one : differences()) {
            // A second restart can bring back a held bundle that the first one had lost. The payer
            // then commits it, although the receiver has its proof that it never will.
            const bool may_be_revived =
                one.kind == Difference::Kind::missing && named(one.payer.ledger).restarts > 1;
            EXPECT_TRUE(named(one.debtor().ledger).restarts > 0 || may_be_revived)
                << "ledger " << one.debtor().name
                << " has lost nothing, and owes: " << to_string(one.kind);
            U256& sum = named_money.at(one.asset.name);
            sum = one.kind == Difference::Kind::debt ? sum + one.amount : sum - one.amount;
        }
        for (const auto& [asset, amount] : named_money) {
            const U256 found = in_hands(asset);
            EXPECT_TRUE(is_exact ? found == amount : found <= amount)
                << found.to_decimal() << " exist, and " << amount.to_decimal()
                << " were issued or are owed";
        }
    }

    /// The owners give it to the treasury, which takes it home, or issues more.
    void collect_for(const Difference& debt) {
        const Hash32& name = debt.asset.name;
        const ledger::IssuedAsset& asset = assets_[debt.asset.kind == Asset::Kind::unique ? 1 : 0];
        const U256 needed = asset.is_unique ? U256(1) : debt.amount;
        testing::RestartingLedger& debtor = named(debt.payer.ledger);
        for (testing::RestartingLedger* one : all())
            for (const uint64_t user : users)
                one->call(user, ledger::encode_send(name, asset.issuer, one->holding(name, user)));
        if (debtor.holding(name, treasury) >= needed) return;
        if (!issue(asset, treasury, needed))
            for (testing::RestartingLedger* far : {&bank, &branch})
                pay(*far, shop, treasury, name, 1);
        if (&debtor != &shop) pay(shop, debtor, treasury, name, needed);
    }

    /// A debt can keep a bundle open, and the corrections of an NFT take turns.
    void correct_all() {
        for (int rounds = 8; rounds > 0; --rounds) {
            const auto found = differences();
            if (found.empty()) return;
            for (const Difference& one : found) {
                if (one.asset.is_issued() && one.kind == Difference::Kind::debt) collect_for(one);
                EXPECT_TRUE(correct(one) || one.asset.is_issued());
            }
            rest();
        }
    }

    void heal() {
        bank.vote_for_rules();
        reopen_links();
        rest();
        expect_debts_to_explain_the_money(is_at_rest());
        EXPECT_EQ(audit().empty(), differences().empty());
        if (counts_all()) correct_by_lists();
        correct_all();
        ASSERT_TRUE(is_at_rest());
        if (counts_all()) {
            EXPECT_EQ(unexplained_balances(), unexplained_);
        }
        EXPECT_TRUE(differences().empty());
        EXPECT_TRUE(audit().empty());
        expect_debts_to_explain_the_money(true);
        for (const auto& [far, home] :
             {std::pair(&shop, &bank), std::pair(&bank, &shop), std::pair(&branch, &bank)})
            for (const uint64_t account : {ann, ben, treasury}) {
                const U256 all_of_it = far->holding(home->id, account);
                far->call(account, ledger::encode_begin(bundle_of({move(
                                       *far, account, *home, account, home->id, all_of_it)})));
            }
        relay_all();
        for (const testing::RestartingLedger* home : {&bank, &shop}) {
            U256 at_home;
            for (const uint64_t account : {ann, ben, treasury})
                at_home += home->holding(home->id, account);
            EXPECT_EQ(at_home, issued_.at(home->id)) << "every deposit is withdrawn";
            EXPECT_EQ(home->chain.account(ledger::links_address()).balance, U256{});
        }
    }

    Random random_;
    uint64_t victims_;  ///< the ledgers that restart, as bits
    std::array<ledger::IssuedAsset, 2> assets_{asset_of(shop, 1, false), asset_of(shop, 1, true)};
    std::vector<Offer> offers_;
    std::vector<Page> pages_;
    std::vector<std::string> unexplained_;
    std::map<Hash32, U256> issued_;
    std::map<Hash32, std::vector<testing::RestartingLedger::Backup>> backups_;
};

TEST(RandomRestarts, CreateAndStrandNoMoney) {
    const auto number_in = [](const char* variable, uint64_t usual) -> uint64_t {
        const char* text = std::getenv(variable);
        return text == nullptr ? usual : std::stoull(text);
    };
    const uint64_t first = number_in("HOLDFAST_SEED", 1);
    const uint64_t end = first + number_in("HOLDFAST_RESTART_SEEDS", 20);
    for (uint64_t seed = first; seed < end && !HasFailure(); ++seed) {
        SCOPED_TRACE(fmt::format("seed {}", seed));
        RestartRun(seed).play();
    }
}

// A coordinator has lost its bundle, and one source's NFT can arrive only after a repayment.
TEST(RandomRestarts, ShowTheDebtThatALostCoordinatorWaitsFor) {
    RestartRun(164).play();
}

}  // namespace
}  // namespace holdfast::links

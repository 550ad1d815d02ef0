// The list of lost payments, from the logs of the real contract. The shop restarts from a backup.
#include "links/payment_list.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "links/payment_search.h"
#include "links/testing/restarting_world.h"
#include "links/token_link.h"

namespace holdfast::links {
namespace {

using ledger::testing::account_address;
using testing::RestartingLedger;

class StoredHistory final : public LedgerHistory {
  public:
    explicit StoredHistory(const RestartingLedger& of) : of_(of) {}

    [[nodiscard]] const Hash32& ledger() const override { return of_.id; }
    Result<Height> newest() override { return of_.chain.reader().head(); }
    Result<uint64_t> time_at(Height block) override {
        return of_.chain.reader().header(block).value().timestamp;
    }
    Result<std::vector<U256>> slots(std::span<const Hash32> keys, Height block) override {
        const ledger::LedgerView reader = of_.chain.reader();
        std::vector<U256> values;
        for (const Hash32& key : keys)
            values.push_back(reader.slot(ledger::links_address(), key, block).value());
        return values;
    }
    Result<Logs> logs(const Query& query, Height first, Height last) override {
        const ledger::LedgerView reader = of_.chain.reader();
        Logs found{.all = {}, .first = std::min(std::max(first, oldest), last.next())};
        for (Height block = found.first; block <= last; ++block)
            for (const auto& receipt :
                 reader.receipts(block).value_or(std::vector<chain::Receipt>{}))
                for (const chain::Log& log : receipt.logs)
                    if (log.address == query.contract &&
                        std::ranges::contains(query.events, log.topics[0]) &&
                        (query.subjects.empty() ||
                         std::ranges::contains(query.subjects, log.topics[1])))
                        found.all.emplace_back(block, log);
        return found;
    }

    Height oldest;  ///< the blocks before it count as deleted

  private:
    const RestartingLedger& of_;
};

/// Ann and Ben have 1000 of the bank's money on the shop when its backup is taken.
class LosingShop : public testing::RestartingWorld {
  public:
    LosingShop() {
        for (const uint64_t account : {ann, ben, treasury}) pay(bank, shop, account, bank.id, 1000);
        clear();
        backup = shop.back_up();
        pass(1);
    }

    chain::Bundle send(std::vector<chain::Move> moves) {
        const chain::Bundle bundle = bundle_of(std::move(moves));
        for (const chain::Move& it : bundle.moves)
            for (const uint64_t account : {ann, ben})
                if (it.from == account_address(account))
                    named(it.from_ledger).call(account, ledger::encode_agree(bundle.name()));
        named(bundle.coordinator()).call(ann, ledger::encode_begin(bundle));
        return bundle;
    }
    void gets(uint64_t account, uint64_t amount) {
        send({move(bank, ann, shop, account, bank.id, amount)});
        relay_all();
    }
    void sends(uint64_t account, uint64_t amount) {
        send({move(shop, account, bank, ann, bank.id, amount)});
        relay_all();
    }
    void clear() {
        rest();
        pass(timeout_s);
    }
    void restart() { shop.restart_from(backup); }
    void lose() {
        clear();
        restart();
    }

    bool release(const Address& to, const U256& amount, const Hash32& asset) {
        const U256 number = shop.slot(ledger::total_slot(bank.id, asset, ledger::Total::releases));
        const ledger::Correction it{bank.id, asset, number.low64(), amount};
        const auto approvals = shop.approvals_of(ledger::release_text(shop.instance(), it, to));
        return shop.call(treasury, ledger::encode_release(it, to, approvals));
    }
    void release(uint64_t account, uint64_t amount) {
        EXPECT_TRUE(release(account_address(account), amount, bank.id));
    }
    void offset(uint64_t amount) { EXPECT_TRUE(release(ledger::links_address(), amount, bank.id)); }
    bool repay(uint64_t account, const U256& amount, const Hash32& asset) {
        const U256 number =
            shop.slot(ledger::total_slot(bank.id, asset, ledger::Total::repayments));
        return shop.call(account, ledger::encode_repay({bank.id, asset, number.low64(), amount}));
    }
    void repay(uint64_t account, uint64_t amount) { EXPECT_TRUE(repay(account, amount, bank.id)); }

    FoundPayments find() {
        return find_payments({.here = at_shop,
                              .other = at_bank,
                              .recoveries = ledger::recoveries(shop.chain.reader().view()),
                              .assets = {bank.id, shop.id, token.name()},
                              .has_other_restarted = bank.restarts != 0})
            .value();
    }
    /// The calls for a list of what is missing now, with two entries on each page.
    std::vector<Bytes> approve_list() {
        const FoundPayments found = find();
        const auto entries = entries_of(found.list);
        EXPECT_EQ(objections_to(entries, found.list), std::vector<std::string>{});
        if (entries.empty()) return {};
        const ledger::ReleaseList list{bank.id, found.list_number,
                                       ledger::cut_into_pages(entries, 2)};
        const auto approvals = shop.approvals_of(ledger::release_list_text(shop.instance(), list));
        std::vector<Bytes> calls{ledger::encode_describe(token)};
        for (size_t page = 0; page < list.pages.size(); ++page)
            calls.push_back(ledger::encode_release_list(list, page, approvals));
        return calls;
    }
    void pay_list() {
        for (Bytes& call : approve_list()) EXPECT_TRUE(shop.call(treasury, std::move(call)));
    }

    /// Such as "ann release 2 of 5; ben owes 3". The amounts are the payout, and the payment.
    std::string summary() {
        std::multiset<std::string> lines;
        const auto who = [](const Address& it) {
            return it == account_address(ann)   ? "ann"
                   : it == account_address(ben) ? "ben"
                                                : "other";
        };
        const auto add = [&](std::string_view words, const U256& amount) {
            if (!amount.is_zero()) lines.insert(fmt::format("{} {}", words, amount.to_decimal()));
        };
        for (const AssetPayments& all : find().list.assets) {
            for (const MissingPayment& it : all.missing)
                add(fmt::format("{} {} {} of", who(it.account), to_string(it.next),
                                it.payout().to_decimal()),
                    it.move().amount);
            for (const auto& [account, amount] : all.debts)
                add(fmt::format("{} {}", who(account),
                                all.debts_wait_until.contains(account) ? "may owe" : "owes"),
                    amount);
            add("others repaid", all.repaid_by_others);
            add("unexplained missing", all.unexplained_missing);
            add("unexplained debt", all.unexplained_debt);
            add("excess missing", all.excess_missing);
            add("excess debt", all.excess_debt);
        }
        std::string text;
        for (const std::string& line : lines) text += (text.empty() ? "" : "; ") + line;
        return text;
    }

    const ledger::IssuedAsset token = asset_of(bank, 1, false);
    RestartingLedger::Backup backup;
    StoredHistory at_shop{shop}, at_bank{bank};
};

struct LossCase {
    const char* title;
    void (*play)(LosingShop&);
    const char* expected;
};

namespace losses {
constexpr uint64_t ann = LosingShop::ann, ben = LosingShop::ben, treasury = LosingShop::treasury;

/// Ann gives 3 of the bank's money on the shop, and gets 8 tokens for them.
void lose_exchange(LosingShop& it) {
    it.issue(it.token, ben, 100);
    it.shop.call(ann, ledger::encode_describe(it.token));
    it.send({it.move(it.bank, ben, it.shop, ann, it.token.name(), 8),
             it.move(it.shop, ann, it.bank, ben, it.bank.id, 3)});
    it.lose();
}

/// The shop's backup holds a payment of 5 to Ann.
void back_up_while_held(LosingShop& it) {
    const auto bundle = it.send({it.move(it.bank, ann, it.shop, ann, it.bank.id, 5)});
    it.shop.call(treasury, ledger::encode_prepare(bundle, it.bank.statement(bundle)));
    it.backup = it.shop.back_up();
    it.relay_all();
}

/// The branch cancels a bundle in which Ann gets 8 from the bank, and gives `price` on the shop.
/// The shop hears that the bank has paid nothing. Then both others restart, and commit the bundle.
void commit_after_abort(LosingShop& it, uint64_t price) {
    std::vector moves{it.move(it.branch, ann, it.shop, ann, it.bank.id, 0),
                      it.move(it.bank, ben, it.shop, ann, it.bank.id, 8)};
    if (price != 0) moves.push_back(it.move(it.shop, ann, it.bank, ben, it.bank.id, price));
    const auto bundle = it.send(std::move(moves));
    std::vector<Bytes> votes;
    for (RestartingLedger* one : {&it.bank, &it.shop}) {
        one->call(treasury, ledger::encode_prepare(bundle, it.branch.statement(bundle)));
        votes.push_back(ledger::encode_vote(one->id, bundle, one->statement(bundle)));
    }
    const auto of_bank = it.bank.back_up(), of_branch = it.branch.back_up();
    it.branch.call(ann, ledger::encode_cancel(bundle));
    it.clear();
    it.bank.restart_from(of_bank), it.branch.restart_from(of_branch);
    for (const Bytes& vote : votes) it.branch.call(treasury, vote);
    it.clear();
}

// clang-format off
const LossCase loss_cases[] = {
    {"nothing is lost", [](LosingShop& it) { it.lose(); }, ""},
    {"a receipt and a payment of different accounts",
     [](LosingShop& it) { it.gets(ann, 5), it.sends(ben, 5), it.lose(); },
     "ann release 5 of 5; ben owes 5"},
    {"a round trip", [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 5), it.lose(); },
     "ann release 0 of 5"},
    {"a part comes back", [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 3), it.lose(); },
     "ann release 2 of 5"},
    {"more comes back", [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 7), it.lose(); },
     "ann owes 2; ann release 0 of 5"},
    {"only the debt remains after the list",
     [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 7), it.lose(), it.pay_list(); },
     "ann owes 2"},
    {"a cancelled payment",
     [](LosingShop& it) {
         const auto bundle = it.send({it.move(it.bank, ann, it.shop, ben, it.bank.id, 9)});
         it.bank.call(ann, ledger::encode_cancel(bundle));
         it.gets(ann, 5), it.lose();
     },
     "ann release 5 of 5"},
    {"payments after the restart",
     [](LosingShop& it) {
         it.gets(ann, 5), it.lose(), it.gets(ben, 5), it.sends(ann, 5), it.clear();
     },
     "ann release 5 of 5"},
    {"a part was released",
     [](LosingShop& it) { it.gets(ann, 5), it.gets(ben, 4), it.lose(), it.release(ann, 2); },
     "ann release 3 of 5; ben release 4 of 4"},
    {"a release to the wrong account",
     [](LosingShop& it) { it.gets(ann, 5), it.lose(), it.release(ben, 2); },
     "ann review 5 of 5; excess missing 2"},
    {"a round trip was offset",
     [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 3), it.lose(), it.offset(3); },
     "ann release 2 of 5"},
    {"a list has used up that offset",
     [](LosingShop& it) {
         it.gets(ann, 5), it.sends(ann, 3), it.sends(ben, 1), it.lose();
         it.offset(3), it.pay_list();
     },
     "ben owes 1"},
    {"the account has repaid its round trip",
     [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 5), it.lose(), it.repay(ann, 5); },
     "ann release 5 of 5"},
    {"another account has repaid a debt",
     [](LosingShop& it) { it.sends(ann, 5), it.sends(ben, 1), it.lose(), it.repay(treasury, 2); },
     "ann owes 5; ben owes 1; others repaid 2"},
    {"another account has repaid a round trip",
     [](LosingShop& it) {
         it.gets(ann, 5), it.sends(ann, 5), it.gets(ben, 4), it.lose(), it.repay(treasury, 5);
     },
     "ann review 0 of 5; ben release 4 of 4; excess debt 5"},
    {"and has got that back",
     [](LosingShop& it) {
         it.gets(ann, 5), it.sends(ann, 5), it.gets(ben, 4), it.lose(), it.repay(treasury, 5);
         it.release(treasury, 5);
     },
     "ben release 4 of 4"},
    {"a relayer can bring it",
     [](LosingShop& it) { it.gets(ann, 5), it.restart(), it.pass(60); }, "ann relay 5 of 5"},
    {"a relayer would repeat half of a round trip",
     [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 5), it.restart(), it.pass(60); },
     "ann release 0 of 5"},
    {"the same before its deadline",
     [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 5), it.restart(); }, "ann wait 0 of 5"},
    {"the way back can be taken again",
     [](LosingShop& it) {
         it.gets(ann, 5), it.clear(), it.sends(ann, 3), it.sends(ben, 1), it.restart();
     },
     "ann wait 2 of 5; ben may owe 1"},
    {"another account may have repaid the debt that is due",
     [](LosingShop& it) {
         it.sends(ben, 2), it.clear(), it.sends(ann, 5), it.restart(), it.repay(treasury, 2);
     },
     "ann may owe 5; ben may owe 2; others repaid 2"},
    {"a loss of the bank cancels it in the totals",
     [](LosingShop& it) {
         it.gets(ann, 5), it.clear();
         const auto of_bank = it.bank.back_up();
         it.shop.restart_from(it.backup), it.gets(ben, 5), it.clear();
         it.bank.restart_from(of_bank);
     },
     "ann release 5 of 5"},
    {"a relayer has repeated half of a round trip",
     [](LosingShop& it) { it.gets(ann, 5), it.sends(ann, 5), it.restart(), it.clear(); },
     "ann owes 5"},
    {"the offset goes to the payment that cannot arrive",
     [](LosingShop& it) {
         it.gets(ann, 5), it.clear(), it.gets(ann, 4), it.sends(ann, 4), it.restart(), it.pass(60);
     },
     "ann relay 4 of 4; ann release 1 of 5"},
    {"the backup holds the bundle", [](LosingShop& it) { back_up_while_held(it), it.lose(); },
     "ann wait 5 of 5"},
    {"that bundle has timed out",
     [](LosingShop& it) { back_up_while_held(it), it.lose(), it.clear(); }, "ann release 5 of 5"},
    {"the bank holds the way back",
     [](LosingShop& it) {
         it.gets(ann, 5), it.clear();
         const auto back = it.send({it.move(it.shop, ann, it.bank, ann, it.bank.id, 5)});
         it.bank.call(treasury, ledger::encode_prepare(back, it.shop.statement(back)));
         it.restart();
     },
     "ann wait 5 of 5"},
    {"the bank has waited in vain for what the shop held",
     [](LosingShop& it) {
         const auto bundle = it.send({it.move(it.bank, ben, it.shop, ben, it.bank.id, 8),
                                      it.move(it.shop, ann, it.bank, ben, it.bank.id, 3)});
         it.shop.call(treasury, ledger::encode_prepare(bundle, it.bank.statement(bundle)));
         it.bank.call(treasury, ledger::encode_vote(it.shop.id, bundle, it.shop.statement(bundle)));
         it.restart(), it.pass(LosingShop::timeout_s), it.clear();
     },
     "ben exchange 8 of 8"},
    {"an exchange", lose_exchange, "ann exchange 8 of 8; ann owes 3"},
    {"an exchange whose debt is repaid",
     [](LosingShop& it) { lose_exchange(it), it.repay(ann, 3); }, "ann release 8 of 8"},
    {"the shop no longer waits for the bank", [](LosingShop& it) { commit_after_abort(it, 0); },
     "ann single 8 of 8"},
    {"a part of that was released",
     [](LosingShop& it) { commit_after_abort(it, 0), it.pay_list(), it.release(ann, 3); },
     "ann single 5 of 8"},
    {"all of that was released",
     [](LosingShop& it) { commit_after_abort(it, 0), it.release(ann, 8); }, ""},
    {"that was released to the wrong account",
     [](LosingShop& it) { commit_after_abort(it, 0), it.release(ben, 3); },
     "ann review 8 of 8; excess missing 3"},
    {"that release is not booked on a payment that can still arrive",
     [](LosingShop& it) {
         commit_after_abort(it, 0);
         it.backup = it.shop.back_up();
         it.gets(ann, 5), it.restart(), it.release(ann, 8);
     },
     "ann relay 5 of 5"},
    {"or on an exchange",
     [](LosingShop& it) {
         commit_after_abort(it, 3), commit_after_abort(it, 0), it.release(ann, 8);
     },
     "ann exchange 8 of 8"},
    {"that was an exchange", [](LosingShop& it) { commit_after_abort(it, 3); },
     "ann exchange 8 of 8"},
    {"a round trip through the account's mailbox",
     [](LosingShop& it) {
         chain::Move in = it.move(it.bank, ben, it.shop, ann, it.bank.id, 5);
         in.to = token_link::mailbox_of(in.to);
         it.send({in}), it.relay_all(), it.sends(ann, 3), it.lose();
     },
     "ann release 2 of 5"},
    {"the loss is from an earlier restart",
     [](LosingShop& it) {
         it.gets(ann, 5), it.lose(), it.pass(5000), it.gets(ben, 1), it.clear();
         it.backup = it.shop.back_up();
         it.gets(ben, 2), it.lose();
     },
     "ann release 5 of 5; ben release 2 of 2"},
    {"the bank has deleted a receipt",
     [](LosingShop& it) {
         it.gets(ann, 5), it.clear();
         it.at_bank.oldest = it.bank.chain.reader().head();
         it.gets(ben, 2), it.lose();
     },
     "ben release 2 of 2; unexplained missing 5"},
    {"the bank has deleted what may be a way back",
     [](LosingShop& it) {
         it.sends(ben, 2), it.clear();
         it.at_bank.oldest = it.bank.chain.reader().head();
         it.gets(ben, 2), it.lose();
     },
     "ben review 2 of 2; unexplained debt 2"},
    {"the bank has deleted what a list has paid",
     [](LosingShop& it) {
         it.gets(ann, 5), it.sends(ben, 2), it.lose(), it.pay_list();
         it.at_bank.oldest = it.bank.chain.reader().head();
     },
     "unexplained debt 2"},
    {"the shop has deleted a release",
     [](LosingShop& it) {
         it.gets(ann, 5), it.clear();
         it.at_bank.oldest = it.bank.chain.reader().head();
         it.gets(ben, 5), it.lose(), it.release(ben, 5), it.pass(1);
         it.at_shop.oldest = it.shop.chain.reader().head();
     },
     "ben review 5 of 5"},
};
// clang-format on

TEST(PaymentList, NamesEachLoss) {
    for (const LossCase& one : loss_cases) {
        LosingShop world;
        one.play(world);
        EXPECT_EQ(world.summary(), one.expected) << one.title;
    }
}

TEST(PaymentList, ReadsOnlyTheBlocksSinceTheBackup) {
    LosingShop world;
    const Height at_bank = world.bank.chain.reader().head(),
                 at_shop = world.shop.chain.reader().head();
    world.gets(ann, 5);
    world.lose();
    const FoundPayments found = world.find();
    EXPECT_GE(found.other.first, at_bank.previous());
    EXPECT_GE(found.here.first, at_shop - 2);
    EXPECT_FALSE(found.other.lacks_upto);

    world.at_bank.oldest = world.bank.chain.reader().head();
    EXPECT_EQ(world.find().other.lacks_upto, world.at_bank.oldest.previous());
}

/// What Ann, Ben and the treasury can repay.
std::vector<U256> repayable(LosingShop& world) {
    std::vector<U256> amounts;
    for (const AssetPayments& all : world.find().list.assets)
        for (const uint64_t account : {ann, ben, treasury})
            amounts.push_back(all.repayable_by(account_address(account)));
    return amounts;
}

TEST(PaymentList, AllowsARepaymentOnlyAfterTheDeadline) {
    LosingShop world;
    world.sends(ben, 2), world.clear(), world.sends(ann, 5), world.restart();
    EXPECT_EQ(repayable(world), (std::vector<U256>{0, 2, 2}));
    world.repay(treasury, 1);
    EXPECT_EQ(repayable(world), (std::vector<U256>{0, 0, 1}));
    world.pass(LosingShop::timeout_s);
    EXPECT_EQ(repayable(world), (std::vector<U256>{6, 6, 6}));
}

TEST(PaymentList, AllowsNoRepaymentOfAnUnexplainedDebt) {
    LosingShop world;
    world.sends(ben, 2), world.clear();
    world.at_bank.oldest = world.bank.chain.reader().head();
    world.gets(ann, 5), world.sends(ann, 3), world.lose();
    EXPECT_EQ(repayable(world), (std::vector<U256>{0, 0, 0}));
}

TEST(PaymentList, AllowsARepaymentOfARoundTripOnlyIfNoDebtWaits) {
    LosingShop world;
    world.gets(ann, 5), world.sends(ann, 3), world.clear(), world.sends(ben, 3), world.restart();
    EXPECT_EQ(repayable(world), (std::vector<U256>{0, 0, 0}));
    world.pass(LosingShop::timeout_s);
    EXPECT_EQ(repayable(world), (std::vector<U256>{6, 6, 6}));
}

TEST(PaymentList, CountsARepaymentInDeletedBlocks) {
    LosingShop world;
    world.sends(ann, 3), world.clear(), world.sends(ben, 3), world.restart();
    world.repay(ann, 3), world.pass(1);
    world.at_shop.oldest = world.shop.chain.reader().head();
    EXPECT_EQ(repayable(world), (std::vector<U256>{0, 0, 0}));
}

TEST(PaymentList, LetsNoOldTransactionTakeWhatWasRepaid) {
    for (const uint64_t repayer : {ann, treasury})
        for (const uint64_t waited_s : {uint64_t{0}, LosingShop::timeout_s}) {
            LosingShop world;
            const auto held = [&] {
                return world.shop.holding(world.bank.id, ann) +
                       world.shop.holding(world.bank.id, treasury);
            };
            const auto lost =
                world.send({world.move(world.shop, ann, world.bank, ann, world.bank.id, 5)});
            world.relay_all();
            const U256 expected = held();
            world.restart(), world.pass(waited_s);
            const U256 allowed =
                world.find().list.assets.at(0).repayable_by(account_address(repayer));
            if (!allowed.is_zero()) world.repay(repayer, allowed.low64());
            world.shop.call(ann, ledger::encode_begin(lost));
            world.clear();
            EXPECT_EQ(held(), expected) << repayer << " after " << waited_s << " s";
            EXPECT_EQ(world.summary(), "");
        }
}

TEST(PaymentList, ObjectsToEachChangeOfAnEntry) {
    LosingShop world;
    world.gets(ann, 5), world.sends(ann, 3), world.lose();
    const PaymentList list = world.find().list;
    using Entries = std::vector<ledger::ListEntry>;
    const Entries right = entries_of(list);
    ASSERT_EQ(right.size(), 1U);
    void (*const changes[])(Entries&) = {
        [](Entries& it) { it[0].offset = 2; },
        [](Entries& it) { it[0].offset = 4; },
        [](Entries& it) { it[0].released = 1; },
        [](Entries& it) { it[0].debtor = account_address(ben); },
        [](Entries& it) { it[0].repaid_max += 1; },
        [](Entries& it) { it[0].bundle.moves[0].to = account_address(ben); },
        [](Entries& it) { it.push_back(it[0]); }};
    for (const auto& change : changes) {
        Entries forged = right;
        change(forged);
        EXPECT_FALSE(objections_to(forged, list).empty()) << &change - changes;
    }
    world.gets(ann, 7), world.sends(ann, 1), world.clear();
    EXPECT_TRUE(objections_to(right, world.find().list).empty()) << "the link keeps working";
    world.repay(ann, 1);
    EXPECT_FALSE(objections_to(right, world.find().list).empty());
}

}  // namespace losses

/// Payments are lost. Then relayers, corrections, stale lists and restarts take turns.
class ListRace : LosingShop {
  public:
    explicit ListRace(uint64_t seed) : random_(seed) {}

    void play() {
        issue(token, ann, 1000);
        issue(token, ben, 1000);
        for (uint64_t left = random_.between(4, 12); left > 0; --left) {
            const uint64_t from = any_user(), to = any_user(), amount = random_.between(1, 4);
            const Hash32 asset = random_.chance(1, 2) ? bank.id : token.name();
            const bool is_back = random_.chance(1, 2) && shop.holding(asset, from) >= U256(amount);
            send({is_back ? move(shop, from, bank, to, asset, amount)
                          : move(bank, from, shop, to, asset, amount)});
            relay_all();
            if (random_.chance(1, 4)) clear();
        }
        const auto expected = holdings();
        restart();
        for (int left = 14; left > 0; --left) race();
        for (int rounds = 0; rounds < 3; ++rounds) {
            reopen_links();
            clear();
            pay_list();
            while (repay_a_debt(false)) {
            }
        }
        EXPECT_EQ(summary(), "");
        EXPECT_EQ(holdings(), expected);
    }

  private:
    uint64_t any_user() { return random_.chance(1, 2) ? ann : ben; }

    std::vector<std::string> holdings() {
        std::vector<std::string> all;
        for (const RestartingLedger* at : {&bank, &shop})
            for (const Hash32& asset : {bank.id, token.name()})
                for (const uint64_t account : {ann, ben})
                    all.push_back(at->holding(asset, account).to_decimal());
        return all;
    }

    /// `is_eager`: one unit, also of a round trip.
    bool repay_a_debt(bool is_eager) {
        for (const AssetPayments& all : find().list.assets)
            for (const auto& [account, amount] : is_eager ? all.owed : all.debts)
                if (repay(account == account_address(ann) ? ann : ben, is_eager ? 1 : amount,
                          all.asset))
                    return true;
        return false;
    }

    void release_a_unit() {
        shop.call(treasury, ledger::encode_describe(token));
        for (const AssetPayments& all : find().list.assets)
            for (const MissingPayment& it : all.missing)
                if (it.next == MissingPayment::Next::release && !it.payout().is_zero())
                    return static_cast<void>(release(it.account, 1, all.asset));
    }

    void race() {
        const uint64_t kind = random_.below(14);
        if (kind < 3) return lists_.push_back(approve_list());
        if (kind < 4) return static_cast<void>(relay());
        if (kind < 6) return pass(timeout_s);
        if (kind < 8) return static_cast<void>(repay_a_debt(random_.chance(1, 2)));
        if (kind < 9) return release_a_unit();
        if (kind < 10 && random_.chance(1, 2)) backup = shop.back_up();
        if (kind < 10) return restart();
        if (lists_.empty()) return;
        const auto& calls = lists_[random_.below(lists_.size())];
        for (size_t at = 0, end = random_.below(calls.size() + 1); at < end; ++at)
            shop.call(treasury, calls[at]);
    }

    Random random_;
    std::vector<std::vector<Bytes>> lists_;
};

TEST(PaymentList, GivesEachAccountWhatItHadBeforeTheRestart) {
    const char* more = std::getenv("HOLDFAST_RESTART_SEEDS");
    const uint64_t seeds = more == nullptr ? 20 : std::strtoull(more, nullptr, 10);
    for (uint64_t seed = 1; seed <= seeds && !HasFailure(); ++seed) {
        SCOPED_TRACE(fmt::format("seed {}", seed));
        ListRace(seed).play();
    }
}

}  // namespace
}  // namespace holdfast::links

// Lists of lost payments: what each entry does, and what races with a list. The shop restarts from
// a backup, and has lost payments from and to the bank.
#include "ledger/contracts/links/release_lists.h"

#include <cstdlib>

#include <gtest/gtest.h>

#include "base/random.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_arrivals.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/testing/bare_links.h"

namespace holdfast::ledger {
namespace {

using testing::BareLedger;

class BankAndShop {
  public:
    static inline const Address ann = BareLedger::alice, ben = BareLedger::bob,
                                stranger = BareLedger::relayer;
    static constexpr uint64_t timeout_s = 600;

    explicit BankAndShop(chain::RuleSet rules = chain::RuleSet{9})
        : bank(0, rules), shop(1, rules) {
        EXPECT_EQ(bank.admit(shop), "");
        EXPECT_EQ(shop.admit(bank), "");
    }

    chain::Bundle bundle_of(std::vector<chain::Move> moves) {
        return {.deadline = bank.now + timeout_s, .salt = ++salt_, .moves = std::move(moves)};
    }
    /// Ann pays at the bank.
    chain::Move to_shop(const Address& to, const U256& amount) {
        return {bank.id, ann, shop.id, to, asset, amount};
    }
    chain::Move to_bank(const Address& from, const U256& amount) {
        return {shop.id, from, bank.id, ann, asset, amount};
    }
    /// All steps up to `forget`.
    chain::Bundle complete(const chain::Bundle& bundle) {
        BareLedger& first = bundle.coordinator() == bank.id ? bank : shop;
        BareLedger& second = bundle.coordinator() == bank.id ? shop : bank;
        EXPECT_EQ(first.call(bundle.moves[0].from, encode_begin(bundle)), "");
        EXPECT_EQ(second.prepare(bundle, first), "");
        EXPECT_EQ(first.vote(bundle, second), "");
        EXPECT_EQ(second.finish(bundle, first), "");
        EXPECT_EQ(first.acknowledge(bundle, second), "");
        return bundle;
    }
    chain::Bundle pay(const chain::Move& move) { return complete(bundle_of({move})); }

    void pass(uint64_t seconds) { shop.now = bank.now += seconds; }
    void restart_from(const BareLedger& backup) {
        shop = backup;
        shop.rules.genesis = abi::word_of(++salt_);
        pass(timeout_s);
    }

    U256 holding(const Address& owner) {
        return asset == shop.id ? shop.money(owner) : shop.tokens(asset, owner);
    }
    U256 total(Total which) { return shop.slot(total_slot(bank.id, asset, which)); }
    bool totals_agree() {
        return total(Total::received) == bank.slot(total_slot(shop.id, asset, Total::sent)) &&
               total(Total::sent) == bank.slot(total_slot(shop.id, asset, Total::received));
    }
    ListState state() {
        const Hash32& instance = shop.rules.genesis;
        return {.number = shop.slot(list_number_slot(instance, bank.id)).low64(),
                .next_page = {shop.slot(next_page_slot(instance, bank.id)).to_big_endian()}};
    }

    ReleaseList list_of(const std::vector<ListEntry>& entries, size_t page_entries = 1) {
        return {bank.id, state().number, cut_into_pages(entries, page_entries)};
    }
    /// The call for each page.
    std::vector<Bytes> approved(const ReleaseList& list) {
        if (list.pages.empty()) return {};
        const auto approvals = BareLedger::approve(release_list_text(shop.rules.genesis, list));
        std::vector<Bytes> calls;
        for (size_t page = 0; page < list.pages.size(); ++page)
            calls.push_back(encode_release_list(list, page, approvals));
        return calls;
    }
    Bytes approved_release(const Address& to, const U256& amount) {
        const Correction it{bank.id, asset, total(Total::releases).low64(), amount};
        return encode_release(it, to,
                              BareLedger::approve(release_text(shop.rules.genesis, it, to)));
    }
    Bytes repayment(const U256& amount) {
        return encode_repay({bank.id, asset, total(Total::repayments).low64(), amount});
    }
    std::string send(const Bytes& call) { return shop.call(stranger, call); }
    /// Sends a list with only this entry.
    EntryResult result_of(const ListEntry& entry) {
        EXPECT_EQ(send(approved(list_of({entry}))[0]), "");
        return shop.logs.empty() ? EntryResult{} : read_entry_result(shop.logs.back()).value();
    }

    BareLedger bank, shop;
    Hash32 asset = bank.id;

  private:
    uint64_t salt_ = 0;
};

/// The shop has lost 10 to Ann, 20 to Ben, and 7 that Ann has sent back.
class LostList : public ::testing::Test, protected BankAndShop {
  protected:
    LostList() {
        pay(to_bank(ann, 7));
        restart_from(backup);
    }
    ListEntry with_offset() { return {for_ann, 0, 7, 0, ann, 7}; }

    static constexpr std::string_view outrun = "another correction came first";
    BareLedger backup = shop;
    chain::Bundle for_ann = pay(to_shop(ann, 10)), for_ben = pay(to_shop(ben, 20));
};

TEST_F(LostList, PaysEachReceiverAndOffsetsTheRoundTrip) {
    const ReleaseList list = list_of({with_offset(), {for_ben}});
    const auto pages = approved(list);
    EXPECT_EQ(page_to_send(list, state()), 0U);
    ASSERT_EQ(send(pages[0]), "");
    EXPECT_EQ(read_entry_result(shop.logs.at(0)),
              (EntryResult{for_ann.name(), bank.id, 0, std::nullopt, ann, asset, 3, 7, 0}));
    EXPECT_EQ(page_to_send(list, state()), 1U);
    ASSERT_EQ(send(pages[1]), "");
    EXPECT_EQ(page_to_send(list, state()), std::nullopt);
    EXPECT_EQ(holding(ann), U256(3));
    EXPECT_EQ(holding(ben), U256(20));
    EXPECT_TRUE(totals_agree());
    for (const Bytes& page : pages) EXPECT_EQ(send(page), outrun);
}

TEST_F(LostList, NeedsTheApprovalOfExactlyThesePages) {
    const ReleaseList list = list_of({{for_ann}, {for_ben}});
    const auto approvals = BareLedger::approve(release_list_text(shop.rules.genesis, list));
    const ReleaseList other = list_of({{for_ann}, {for_ben, 0, 0, 1}});
    const std::string unapproved = "not approved by enough operators";
    EXPECT_EQ(send(encode_release_list(list, 0, {})), unapproved);
    EXPECT_EQ(send(encode_release_list(other, 0, approvals)), unapproved);
    EXPECT_EQ(send(encode_release_list(list, 1, approvals)), outrun);
    ASSERT_EQ(send(encode_release_list(list, 0, approvals)), "");
    EXPECT_EQ(send(encode_release_list(other, 1, approvals)), unapproved);
    EXPECT_EQ(page_to_send(other, state()), std::nullopt);
    EXPECT_EQ(holding(ben), U256(0));
}

TEST_F(LostList, IsRefusedByOlderRulesAndByProofOfWork) {
    const Bytes page = approved(list_of({{for_ann}}))[0];
    shop.rules.set = {8};
    EXPECT_EQ(send(page), unknown_function);
    shop.rules.set = {9};
    shop.rules.engine = chain::EngineKind::pow;
    EXPECT_EQ(send(page), "proof of work has no operators");
}

TEST_F(LostList, RefusesEntriesThatMakeNoSense) {
    const std::string malformed = "malformed page",
                      foreign = "an entry is no payment from that ledger to this one";
    const std::vector<std::pair<ListEntry, std::string>> cases{
        {{for_ann, 1}, malformed},
        {{for_ann, 0, 6, 5}, malformed},
        {{for_ann, 0, U256{} - 1, 2}, malformed},
        {{bundle_of({to_shop(ann, 0)})}, malformed},
        {{chain::Bundle{}}, malformed},
        {{bundle_of({to_bank(ann, 1)})}, foreign},
        {{bundle_of({{shop.id, ann, shop.id, ben, asset, 1}})}, foreign},
        {{bundle_of({{bank.id, ann, bank.id, ben, asset, 1}})}, foreign},
    };
    for (const auto& [entry, reason] : cases)
        EXPECT_EQ(send(approved(list_of({{for_ben}, entry}, 2))[0]), reason);
    EXPECT_EQ(send(approved({Hash32{{1}}, 0, cut_into_pages({{{for_ann}}})})[0]),
              "this ledger is not known here");
    EXPECT_EQ(holding(ben), U256(0));
}

TEST_F(LostList, PaysOnlyWhatTheRecordLeavesUnpaid) {
    using enum chain::BundleStatus;
    const BareLedger before = shop;
    const chain::Bundle by_shop{for_ann.deadline, 0, {to_bank(ann, 0), to_shop(ann, 10)}};
    for (const auto status : {unknown, preparing, held, refused, committed, aborted})
        for (const bool is_from_coordinator : {true, false}) {
            SCOPED_TRACE(fmt::format("{}, {}", to_string(status), is_from_coordinator));
            const ListEntry entry =
                is_from_coordinator ? ListEntry{for_ann} : ListEntry{by_shop, 1};
            shop = before;
            shop.put(status_slot(entry.bundle.name()), encode_status({.status = status}));
            const bool is_paid = status == unknown ||
                                 (is_from_coordinator && (status == refused || status == aborted));
            EXPECT_EQ(result_of(entry).skipped,
                      is_paid ? std::nullopt : std::optional(SkipReason::known));
            EXPECT_EQ(holding(ann), U256(is_paid ? 10 : 0));
        }
}

TEST_F(LostList, WaitsForTheDeadline) {
    shop.now = for_ann.deadline - 1;
    EXPECT_EQ(result_of({for_ann}).skipped, SkipReason::before_deadline);
    shop.now = for_ann.deadline;
    EXPECT_EQ(result_of({for_ann}).paid, U256(10));
}

TEST_F(LostList, SkipsWhatHasArrivedLateAndWasForgotten) {
    const auto pages = approved(list_of({{for_ann}, {for_ben}}, 2));
    ASSERT_EQ(shop.finish(for_ann, bank), "");
    ASSERT_EQ(send(encode_forget(for_ann)), "");
    ASSERT_EQ(send(pages[0]), "");
    EXPECT_EQ(read_entry_result(shop.logs.at(0))->skipped, SkipReason::corrected);
    EXPECT_EQ(holding(ann), U256(10));
    EXPECT_EQ(holding(ben), U256(20)) << "although its deadline is marked as forgotten";
}

TEST_F(LostList, EndsTheLateArrivalOfItsPaymentsOnly) {
    EXPECT_EQ(result_of({for_ann}).paid, U256(10));
    ASSERT_EQ(shop.finish(for_ann, bank), "");
    ASSERT_EQ(shop.finish(for_ben, bank), "");
    EXPECT_EQ(holding(ann), U256(10));
    EXPECT_EQ(holding(ben), U256(20));
}

TEST_F(LostList, RacesWithTheProofAtALostCoordinator) {
    const chain::Bundle bundle = bundle_of({to_bank(ben, 0), to_shop(ben, 5)});
    ASSERT_EQ(bank.call(ann, encode_agree(bundle.name())), "");
    complete(bundle);
    for (const bool is_list_first : {true, false}) {
        restart_from(backup);
        if (is_list_first) result_of({bundle, 1});
        ASSERT_EQ(shop.acknowledge(bundle, bank), "");
        ASSERT_EQ(send(encode_forget(bundle)), "");
        EXPECT_EQ(result_of({bundle, 1}).skipped, SkipReason::corrected);
        EXPECT_EQ(holding(ben), U256(5));
    }
}

TEST_F(LostList, HasABitForEachMove) {
    const chain::Bundle bundle =
        complete(bundle_of(std::vector<chain::Move>(chain::bundle_moves_max, to_shop(ben, 1))));
    restart_from(backup);
    for (uint8_t move = 0; move < chain::bundle_moves_max; ++move) {
        EXPECT_EQ(result_of({bundle, move}).paid, U256(1));
        EXPECT_EQ(result_of({bundle, move}).skipped, SkipReason::corrected);
    }
    const ReleaseList largest =
        list_of(std::vector<ListEntry>(page_entries_max, {bundle}), page_entries_max);
    EXPECT_LT(approved(largest)[0].size(), chain::transaction_bytes_max * 3 / 4);
}

TEST_F(LostList, VoidsAReleaseThatWaits) {
    const Bytes release = approved_release(ben, 20);
    result_of({for_ben});
    EXPECT_EQ(send(release), outrun);
}

TEST_F(LostList, IsEndedByARelease) {
    const BareLedger before = shop;
    const ReleaseList list = list_of({{for_ann}, {for_ben}});
    const auto pages = approved(list);
    for (size_t sent = 0; sent < 2; ++sent) {
        shop = before;
        if (sent == 1) send(pages[0]);
        ASSERT_EQ(send(approved_release(ben, 15)), "");
        EXPECT_EQ(page_to_send(list, state()), std::nullopt);
        for (const Bytes& page : pages) EXPECT_NE(send(page), "");
        EXPECT_EQ(holding(ben), U256(15));
    }
    EXPECT_EQ(result_of({for_ben, 0, 0, 15}).paid, U256(5));
    EXPECT_EQ(total(Total::received), U256(30));
}

TEST_F(LostList, EndsTheOlderListOrIsVoidedByItsNextPage) {
    const auto older = approved(list_of({{for_ann}, {for_ben}}));
    ASSERT_EQ(send(older[0]), "");
    const Bytes newer = approved(list_of({{for_ben}, {for_ann}}))[0];
    const BareLedger before = shop;
    EXPECT_EQ(send(newer), "");
    EXPECT_EQ(send(older[1]), outrun);
    shop = before;
    EXPECT_EQ(send(older[1]), "");
    EXPECT_EQ(send(newer), outrun);
}

TEST_F(LostList, IsEndedByAnEmptyList) {
    const Bytes older = approved(list_of({{for_ann}}))[0];
    EXPECT_EQ(send(approved(list_of({}))[0]), "");
    EXPECT_EQ(send(older), outrun);
    EXPECT_EQ(holding(ann), U256(0));
}

TEST_F(LostList, IsVoidAfterTheNextRestart) {
    const auto pages = approved(list_of({{for_ann}, {for_ben}}));
    ASSERT_EQ(send(pages[0]), "");
    restart_from(BareLedger(shop));
    for (const Bytes& page : pages) EXPECT_NE(send(page), "");
    EXPECT_EQ(result_of({for_ann}).skipped, SkipReason::corrected);
    restart_from(backup);
    EXPECT_EQ(result_of({for_ann}).paid, U256(10));
}

TEST_F(LostList, OffsetsNoDebtThatWasRepaid) {
    pay(to_shop(ann, 100));
    pay(to_shop(ben, 100));
    const BareLedger before = shop;
    ASSERT_EQ(shop.call(ann, repayment(1)), "");
    EXPECT_EQ(result_of(with_offset()).skipped, SkipReason::repaid);
    EXPECT_EQ(result_of({for_ann, 0, 6, 0, ann, 7}).paid, U256(4));

    shop = before;
    ASSERT_EQ(shop.call(ben, repayment(1)), "");
    const Bytes late = repayment(7);
    EXPECT_EQ(result_of(with_offset()).paid, U256(3)) << "no other account can spoil the entry";
    EXPECT_EQ(shop.call(ann, late), outrun);
}

TEST_F(LostList, SkipsACreditBeyondWhatWentThereWithoutATrace) {
    const IssuedAsset nft{.home = bank.id, .issuer = ann, .id = {{1}}, .is_unique = true};
    ASSERT_EQ(send(encode_describe(nft)), "");
    for (const Hash32& name : {shop.id, nft.name()}) {
        const chain::Bundle bundle{for_ann.deadline, 0, {{bank.id, ann, shop.id, ben, name, 2}}};
        BareLedger only_advanced = shop;
        only_advanced.put(list_number_slot(shop.rules.genesis, bank.id), state().number + 1);
        EXPECT_EQ(result_of({bundle}).skipped, SkipReason::refused);
        EXPECT_EQ(shop.state_hash(), only_advanced.state_hash());
    }
}

TEST_F(LostList, WaitsForTheDescriptionOfAnAsset) {
    const IssuedAsset token{.home = bank.id, .issuer = ann, .id = {{1}}, .is_unique = false};
    asset = token.name();
    const chain::Bundle bundle{for_ann.deadline, key_salt_mark, {to_shop(ben, 9)}};
    const Bytes page = approved(list_of({{bundle, 0, 1, 0, ben, 1}}))[0];
    EXPECT_EQ(send(page), asset_not_described);
    ASSERT_EQ(send(encode_describe(token)), "");
    EXPECT_EQ(send(page), "");
    EXPECT_EQ(holding(ben), U256(8));
    EXPECT_LT(shop.result.gas_used + 16 * page.size(), list_entry_gas + 30'000);
}

TEST_F(LostList, UsesUpTheKeyOfThePayment) {
    const chain::Bundle bundle{for_ann.deadline, key_salt_mark, {to_shop(ben, 9)}};
    result_of({bundle});
    ASSERT_EQ(send(encode_arrival_of({bank.id, ann, ben, key_salt_mark})), "");
    EXPECT_EQ(shop.result.output, to_bytes(bundle.name().view()));
}

TEST_F(LostList, SkipsAnAttemptThatThePayerHasRepeated) {
    const chain::Bundle lost{for_ann.deadline, key_salt_mark, {to_shop(ben, 9)}};
    complete({bank.now + timeout_s, key_salt_mark, lost.moves});
    EXPECT_EQ(result_of({lost}).skipped, SkipReason::repeated);
    EXPECT_EQ(holding(ben), U256(9));
}

TEST_F(LostList, ChangesNothingWithTooLittleGas) {
    const Bytes page = approved(list_of({with_offset(), {for_ben}, {for_ann}}, 3))[0];
    BareLedger trial = shop;
    ASSERT_EQ(trial.call(stranger, page), "");
    const Hash32 before = shop.state_hash();
    for (uint64_t gas = 0; gas < trial.result.gas_used; gas += 199) {
        ASSERT_EQ(shop.call(stranger, page, gas), "out of gas");
        ASSERT_EQ(shop.state_hash(), before);
    }
}

/// Operators compute lists from the shop's logs, and their calls wait among all others. The model
/// knows only what each account would have without a restart.
class RacingCorrections : BankAndShop {
  public:
    RacingCorrections(uint64_t seed, size_t accounts, size_t payments) : random_(seed) {
        constexpr uint64_t deposit = 1000;
        const U256 plenty = U256(1) << 40;
        if (random_.chance(1, 2)) asset = shop.id;
        (asset == shop.id ? shop : bank).edit([&](Host& host) { host.add_balance(ann, plenty); });
        if (asset == shop.id) pay(to_bank(ann, plenty));
        for (size_t i = 0; i < accounts; ++i) {
            accounts_.push_back(testing::plain_address(100 + i));
            pay(to_shop(accounts_.back(), deposit));
            due_[accounts_.back()] = deposit;
        }
        const BareLedger backup = shop;
        for (size_t i = 0; i < payments; ++i) lose_a_payment();
        restart_from(backup);
        backups_.emplace_back(shop, seen_);
    }

    void race(int steps) {
        for (; steps > 0 && !::testing::Test::HasFailure(); --steps) {
            act();
            for (const Address& one : accounts_)
                ASSERT_EQ(holding(one) + unpaid(one), due_[one] + seen_.debts[one])
                    << "account " << to_hex0x(one.view());
        }
    }
    /// One list, and a repayment by each account that still owes anything.
    void heal() {
        for (const Bytes& page : approved(list_of(entries(), page_entries_max)))
            ASSERT_TRUE(run({stranger, page}));
        for (const Address& one : accounts_) {
            if (seen_.debts[one] != 0) run({one, repayment(seen_.debts[one])});
            ASSERT_EQ(holding(one), U256(due_[one])) << "account " << to_hex0x(one.view());
        }
        EXPECT_TRUE(totals_agree());
    }

    /// How often entries were paid, under 0, or skipped for each reason.
    std::map<int, int> results;

  private:
    struct Call {
        Address by;
        Bytes data;
    };
    /// What the logs of both ledgers show. A restart loses a part of the shop's.
    struct Seen {
        std::map<Hash32, chain::Bundle> lost;
        std::map<Address, uint64_t> debts, released;
    };

    template <class Item>
    const Item& any(const std::vector<Item>& all) {
        return all[random_.below(all.size())];
    }
    void lose_a_payment() {
        const Address one = any(accounts_);
        const uint64_t amount = random_.between(1, 9);
        const chain::Bundle bundle = pay(to_shop(one, amount));
        seen_.lost[bundle.name()] = bundles_.emplace_back(bundle);
        due_[one] += amount;
        pass(1);
        if (!random_.chance(1, 3)) return;
        const uint64_t back = random_.chance(1, 2) ? amount : random_.between(1, 20);
        pay(to_bank(one, back));
        seen_.debts[one] += back;
        due_[one] -= back;
    }
    uint64_t unpaid(const Address& one) {
        uint64_t sum = 0;
        for (const auto& [name, bundle] : seen_.lost)
            if (bundle.moves[0].to == one) sum += bundle.moves[0].amount.low64();
        EXPECT_GE(sum, seen_.released[one]) << "a release and a bundle have paid the same";
        return sum - seen_.released[one];
    }
    /// Their order differs each time, so two lists put offsets on different payments.
    std::vector<ListEntry> entries() {
        std::vector<ListEntry> all;
        for (const auto& [name, bundle] : seen_.lost) {
            all.push_back({bundle});
            std::swap(all.back(), all[random_.below(all.size())]);
        }
        Seen left = seen_;
        for (ListEntry& entry : all) {
            const chain::Move& move = entry.bundle.moves[0];
            const uint64_t amount = move.amount.low64();
            const uint64_t released = std::min(left.released[move.to], amount);
            const uint64_t offset = std::min(left.debts[move.to], amount - released);
            left.released[move.to] -= released;
            left.debts[move.to] -= offset;
            entry.released = released;
            entry.offset = offset;
            entry.debtor = move.to;
            entry.repaid_max =
                shop.slot(repaid_slot(bank.id, asset, move.to)) + seen_.debts[move.to];
        }
        return all;
    }

    void act() {
        const uint64_t kind = random_.below(40);
        const Address one = any(accounts_);
        if (kind < 5) {
            for (Bytes& page : approved(list_of(entries(), 1 + bundles_.size() / 16)))
                waiting_.push_back({stranger, std::move(page)});
        } else if (kind < 7) {
            if (const uint64_t most = unpaid(one); most != 0)
                waiting_.push_back({stranger, approved_release(one, random_.between(1, most))});
        } else if (kind < 11) {
            if (const uint64_t most = seen_.debts[one]; most != 0)
                waiting_.push_back({one, repayment(random_.between(1, most))});
        } else if (kind < 17) {
            const chain::Bundle& bundle = any(bundles_);
            run({stranger, encode_finish(bundle, bank.proof(bundle))});
            if (random_.chance(1, 2)) run({stranger, encode_forget(bundle)});
        } else if (kind < 18) {
            backups_.emplace_back(shop, seen_);
        } else if (kind < 20) {
            const auto& [ledger, seen] = any(backups_);
            restart_from(ledger);
            seen_ = seen;
            // A repayment names no instance, so its account must not send it again.
            std::erase_if(waiting_, [](const Call& call) { return call.by != stranger; });
        } else if (!waiting_.empty()) {
            send_some();
        }
    }
    /// Tries calls in their order from any point on, until one succeeds. All can be sent again.
    void send_some() {
        const size_t first = random_.below(waiting_.size());
        for (size_t i = 0; i < waiting_.size(); ++i) {
            const uint64_t gas = random_.chance(1, 8) ? random_.below(80'000) : 4'000'000;
            if (run(waiting_[(first + i) % waiting_.size()], gas)) return;
        }
    }

    bool run(const Call& call, uint64_t gas = 4'000'000) {
        if (!shop.call(call.by, call.data, gas).empty()) return false;
        for (const chain::Log& log : shop.logs) read(log);
        return true;
    }
    void read(const chain::Log& log) {
        const auto pay_once = [this](const Hash32& name) {
            EXPECT_EQ(seen_.lost.erase(name), 1U) << "a payment is paid twice";
        };
        const auto reduce = [](uint64_t& sum, const U256& amount) {
            EXPECT_GE(U256(sum), amount) << "more is corrected than was lost";
            sum -= amount.low64();
        };
        if (const auto result = read_entry_result(log)) {
            ++results[result->skipped ? static_cast<int>(*result->skipped) : 0];
            if (result->skipped) return;
            pay_once(result->bundle);
            reduce(seen_.debts[result->to], result->offset);
            return reduce(seen_.released[result->to], result->released);
        }
        if (log.topics[0] == abi::topic(bundle_status_event)) return pay_once(log.topics[1]);
        abi::Decoder in(log.data);
        const Address account = in.address();
        if (log.topics[0] == abi::topic("Repaid(bytes32,bytes32,address,uint256)"))
            reduce(seen_.debts[account], in.number());
        if (log.topics[0] == abi::topic("Released(bytes32,bytes32,address,uint256)"))
            seen_.released[account] += in.number64();
    }

    Random random_;
    std::vector<Address> accounts_;
    std::map<Address, uint64_t> due_;
    std::vector<chain::Bundle> bundles_;
    Seen seen_;
    std::vector<std::pair<BareLedger, Seen>> backups_;
    std::vector<Call> waiting_;
};

TEST(LostLists, OneApprovalRepairs500PaymentsOf100Accounts) {
    RacingCorrections run(1, 100, 500);
    run.heal();
    EXPECT_EQ(run.results, (std::map<int, int>{{0, 500}}));
}

TEST(LostLists, NoneOf100AccountsIsPaidTwiceInARace) {
    RacingCorrections run(2, 100, 500);
    run.race(60);
    run.heal();
}

// HOLDFAST_SEED is the first seed, and HOLDFAST_LIST_SEEDS their number.
TEST(LostLists, EachAccountGetsItsOwnInAnyOrderOfCorrections) {
    const auto number_in = [](const char* variable, uint64_t usual) -> uint64_t {
        const char* text = std::getenv(variable);
        return text == nullptr ? usual : std::stoull(text);
    };
    const uint64_t first = number_in("HOLDFAST_SEED", 1);
    const uint64_t end = first + number_in("HOLDFAST_LIST_SEEDS", 60);
    std::set<int> reached;
    for (uint64_t seed = first; seed < end && !HasFailure(); ++seed) {
        SCOPED_TRACE(fmt::format("seed {}", seed));
        RacingCorrections run(seed, 3, 10);
        run.race(50);
        run.heal();
        for (const auto& [result, count] : run.results) reached.insert(result);
    }
    if (end - first < 60) return;
    for (const SkipReason why : {SkipReason::corrected, SkipReason::repaid})
        EXPECT_TRUE(reached.contains(static_cast<int>(why))) << to_string(why);
}

}  // namespace
}  // namespace holdfast::ledger

// For tests: one ledger spread over three, each with another engine, and a relayer that moves money
// home.
#pragma once

#include <gtest/gtest.h>

#include "base/random.h"
#include "ledger/contracts/links/links_homes.h"
#include "ledger/queries/misplaced_accounts.h"
#include "ledger/testing/linked_ledgers.h"

namespace holdfast::ledger::testing {

class HomesTest : public ::testing::Test {
  protected:
    static constexpr uint64_t accounts = 8, mover = 100;
    static constexpr std::array<std::string_view, 3> engines{"raft", "bft", "paxos"};

    /// All parts share a chain id, the first has the money, and gas is free.
    static chain::Genesis make_part(uint64_t number, const Hash32& first) {
        chain::Genesis genesis = make_genesis(accounts);
        genesis.engine = chain::engine_kind_from(engines.at(number % engines.size())).value();
        genesis.rules = chain::newest_rules;
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
        genesis.parameters.part = number;
        if (number == 0) return genesis;
        genesis.alloc.clear();
        genesis.alloc[links_address()] = {.balance = ether * U256(accounts * 1000),
                                          .nonce = 0,
                                          .code = {},
                                          .storage = {{family_slot(), first}}};
        return genesis;
    }

    HomesTest() {
        const Hash32 first = add(make_part(0, {}));
        add(make_part(1, first));
        add(make_part(2, first));
    }
    Hash32 add(const chain::Genesis& genesis) {
        parts.push_back(std::make_unique<LinkedLedger>(genesis));
        for (const auto& one : parts) {
            if (one == parts.back()) continue;
            EXPECT_EQ(one->admit(*parts.back(), {}, mover), "");
            EXPECT_EQ(parts.back()->admit(*one, {}, mover), "");
        }
        return parts.back()->id;
    }
    static std::string decide(LinkedLedger& at, const PartitionMap& spread, uint64_t approvals = 3,
                              uint64_t by = mover) {
        std::vector<crypto::RecoverableSignature> all;
        for (uint64_t i = 1; i <= approvals; ++i)
            all.push_back(
                crypto::sign(chain::digest_of_text(spread_text(spread)), secret_key(i)).value());
        return at.call(by, encode_spread(spread, all));
    }
    PartitionMap spread_over(const std::vector<uint64_t>& weights) {
        PartitionMap spread{.number = ++decisions, .parts = {}};
        for (size_t i = 0; i < weights.size(); ++i)
            spread.parts.push_back({.ledger = parts[i]->id, .weight = weights[i]});
        return spread;
    }
    void spread_all(const std::vector<uint64_t>& weights) {
        const PartitionMap spread = spread_over(weights);
        for (size_t i = 0; i < weights.size(); ++i) ASSERT_EQ(decide(*parts[i], spread), "");
    }
    LinkedLedger& part(const Hash32& ledger) {
        return **std::ranges::find(parts, ledger, [](const auto& one) { return one->id; });
    }
    static ReadSlot slots(LinkedLedger& at) {
        return [&at](const Hash32& key) { return at.slot(key); };
    }
    LinkedLedger& home(uint64_t account) {
        return part(belongs_to(slots(*parts[0]), account_address(account)));
    }
    /// An account that belongs to that part, except `but`.
    uint64_t account_of_part(size_t number, uint64_t but = mover) {
        for (uint64_t i = 0; i < accounts; ++i)
            if (i != but && &home(i) == parts[number].get()) return i;
        throw std::runtime_error("no account belongs there");
    }
    chain::Bundle homeward_bundle(LinkedLedger& from, const MisplacedAccount& one) {
        return {.deadline = from.chain.ledger().head_block().header.timestamp + 500,
                .salt = ++salt,
                .moves = {{.from_ledger = from.id,
                           .from = one.account,
                           .to_ledger = one.home,
                           .to = one.account,
                           .asset = parts[0]->id,
                           .amount = one.balance}}};
    }
    std::string relay_bundle(const chain::Bundle& bundle) {
        LinkedLedger& from = part(bundle.coordinator());
        const auto others = bundle.participants();
        if (others.empty()) return "no other ledger takes part";
        LinkedLedger& to = part(others.front());
        const Hash32 name = bundle.name();
        if (auto why = to.call(mover, encode_prepare(bundle, from.proof(name))); !why.empty())
            return why;
        if (auto why = from.call(mover, encode_vote(to.id, bundle, to.proof(name))); !why.empty())
            return why;
        if (auto why = to.call(mover, encode_finish(bundle, from.proof(name))); !why.empty())
            return why;
        if (decode_status(from.slot(status_slot(name))).awaited == 0) return "";
        return from.call(mover, encode_acknowledge(to.id, bundle, to.proof(name)));
    }
    static std::vector<MisplacedAccount> misplaced_accounts(LinkedLedger& at) {
        return find_misplaced(at.chain.reader(), Height{},
                              [&] { return Result<chain::Genesis>(at.chain.genesis()); })
            .accounts;
    }
    /// Returns how many accounts were moved home.
    size_t bring_all_home() {
        size_t count = 0;
        for (const auto& one : parts)
            for (const MisplacedAccount& who : misplaced_accounts(*one)) {
                const chain::Bundle bundle = homeward_bundle(*one, who);
                EXPECT_EQ(one->call(mover, encode_begin(bundle)), "");
                EXPECT_EQ(relay_bundle(bundle), "");
                ++count;
            }
        return count;
    }
    /// Executes an ordinary payment. Returns why it was left out.
    static std::string pay(LinkedLedger& at, uint64_t from, const Address& to, const U256& amount) {
        const Executed executed = at.chain.execute({make_transaction({.from = from,
                                                                      .nonce = at.nonce(from),
                                                                      .to = to,
                                                                      .value = amount,
                                                                      .data = {},
                                                                      .tip = {},
                                                                      .cap = {}})});
        return executed.left_out.empty() ? ""
                                         : std::string(executed.left_out.front().reason.code.name);
    }
    /// A payment signed for `at`. The account's home can be elsewhere.
    static TransactionPtr payment(LinkedLedger& at, uint64_t from, uint64_t ahead = 0) {
        return make_transaction({.from = from,
                                 .nonce = at.nonce(from) + ahead,
                                 .to = plain_address(1),
                                 .value = U256(1),
                                 .data = {},
                                 .tip = {},
                                 .cap = {}});
    }
    /// The check that a node makes before a transaction enters its pool.
    static bool is_refused_here(LinkedLedger& at, const TransactionPtr& transaction) {
        return !check_home(slots(at), rules_of(at.chain.genesis(), at.id), *transaction,
                           at.chain.account(transaction->sender));
    }
    static bool is_executed(LinkedLedger& at, const TransactionPtr& transaction) {
        return !at.chain.execute({transaction}).receipts.empty();
    }
    U256 money_of_all() {
        U256 sum;
        for (const auto& one : parts)
            for (uint64_t i = 0; i < accounts; ++i) sum = sum + one->balance(account_address(i));
        return sum;
    }

    static uint64_t seed() {
        const char* text = std::getenv("HOLDFAST_SEED");
        return text == nullptr ? 1 : std::strtoull(text, nullptr, 10);
    }

    std::vector<std::unique_ptr<LinkedLedger>> parts;
    uint64_t decisions = 0, salt = 0;
};

}  // namespace holdfast::ledger::testing

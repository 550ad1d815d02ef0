// Golden results of rules 5 and 6: two parts of one ledger and a ledger with proof of work,
// payments between them with each outcome, accounts that move home; and roles, a quota and a stamp.
#include "ledger/contracts/links/links_work.h"
#include "ledger/queries/next_steps.h"
#include "ledger/testing/golden_test.h"
#include "ledger/testing/mined_ledger.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;
using chain::BundleStatus;

constexpr uint64_t relayer = 7;

chain::Genesis fixed_genesis(uint64_t part, chain::RuleSet rules) {
    chain::Genesis genesis = make_genesis();
    genesis.rules = rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    genesis.parameters.part = part;
    return genesis;
}
chain::Genesis second_part(const Hash32& first, chain::RuleSet rules) {
    chain::Genesis genesis = fixed_genesis(1, rules);
    genesis.engine = chain::EngineKind::bft;
    genesis.alloc.clear();
    genesis.alloc[links_address()] = {
        .balance = ether * U256(8000), .nonce = 0, .code = {}, .storage = {{family_slot(), first}}};
    return genesis;
}
chain::Genesis by_work(chain::RuleSet rules) {
    chain::Genesis genesis = fixed_genesis(0, rules);
    genesis.chain_id = 4243;
    genesis.engine = chain::EngineKind::pow;
    genesis.pow = {.hashes = 16,
                   .hashes_min = 2,
                   .interval_ms = 1000,
                   .half_life_ms = 20'000,
                   .final_depth = 3,
                   .block_reward = gwei};
    return genesis;
}

class FixedLedgers {
  public:
    explicit FixedLedgers(chain::RuleSet rules)
        : first_(fixed_genesis(0, rules)),
          second_(second_part(first_.id, rules)),
          mined_(by_work(rules)) {
        EXPECT_EQ(first_.admit(second_), "");
        EXPECT_EQ(second_.admit(first_), "");
    }

    /// Account 1 pays account 2, which gives back half of it in exchange, if it agrees.
    void pay(uint64_t salt, bool gives_back = false, bool agrees = false) {
        const auto move = [](LinkedLedger& from, uint64_t by, LinkedLedger& to, uint64_t whom,
                             const Hash32& asset, uint64_t amount) {
            return chain::Move{.from_ledger = from.id,
                               .from = account_address(by),
                               .to_ledger = to.id,
                               .to = account_address(whom),
                               .asset = asset,
                               .amount = amount};
        };
        Bundle bundle{.deadline = now(first_) + 100,
                      .salt = salt,
                      .moves = {move(first_, 1, second_, 2, first_.id, 1000)}};
        if (gives_back) bundle.moves.push_back(move(second_, 2, first_, 1, first_.id, 500));
        if (agrees) second_.call(2, encode_agree(bundle.name()));
        EXPECT_EQ(first_.call(1, encode_begin(bundle)), "");
        for (const uint64_t later : std::array<uint64_t, 7>{0, 0, 0, 0, 1000, 0, 0}) {
            if (later > 0)
                for (LinkedLedger* one : {&first_, &second_}) one->pass(later);
            relay_bundle(bundle);
        }
    }
    /// Makes both ledgers parts of one.
    void spread(uint64_t number, uint64_t first_weight, uint64_t second_weight) {
        const PartitionMap spread{.number = number,
                                  .parts = {{.ledger = first_.id, .weight = first_weight},
                                            {.ledger = second_.id, .weight = second_weight}}};
        std::vector<crypto::RecoverableSignature> approvals;
        for (const uint64_t by : std::array<uint64_t, 3>{1, 2, 3})
            approvals.push_back(
                crypto::sign(chain::digest_of_text(spread_text(spread)), secret_key(by)).value());
        for (LinkedLedger* one : {&first_, &second_})
            EXPECT_EQ(one->call(relayer, encode_spread(spread, approvals)), "");
    }
    /// All its money except one ether, as if it had been paid that meanwhile.
    void bring_to_second(uint64_t account) {
        const Address address = account_address(account);
        const Bundle way{.deadline = now(first_) + 100,
                         .salt = account,
                         .moves = {{.from_ledger = first_.id,
                                    .from = address,
                                    .to_ledger = second_.id,
                                    .to = address,
                                    .asset = first_.id,
                                    .amount = first_.balance(address) - ether}}};
        EXPECT_EQ(first_.call(relayer, encode_begin(way)), "");
        for (int round = 0; round < 4; ++round) relay_bundle(way);
        EXPECT_EQ(first_.balance(address), ether);
    }
    /// False: the account's home is elsewhere.
    bool send_from_first(uint64_t account) {
        const TransactionPtr payment = make_transaction({.from = account,
                                                         .nonce = first_.nonce(account),
                                                         .to = plain_address(1),
                                                         .value = U256(1),
                                                         .data = {},
                                                         .tip = {},
                                                         .cap = {}});
        return !first_.chain.execute({payment}).receipts.empty();
    }
    void follow_work() {
        EXPECT_EQ(first_.call(0, encode_admit(chain::encode_genesis(mined_.chain.genesis()), {})),
                  "");
        mined_.mine_many(9);
        EXPECT_EQ(first_.call(relayer, encode_follow_work(mined_.id, encode(mined_.run()))), "");
    }
    /// What account 2 has received so far.
    [[nodiscard]] U256 paid() { return second_.balance(account_address(2)); }
    std::string hashes_text() {
        std::string text;
        for (TestChain* chain : {&first_.chain, &second_.chain, &mined_.chain})
            text += describe_block(chain->ledger().head_block());
        return text;
    }

  private:
    static uint64_t now(LinkedLedger& ledger) {
        return ledger.chain.ledger().head_block().header.timestamp;
    }
    LinkedLedger& named(const Hash32& id) { return id == first_.id ? first_ : second_; }
    void relay_bundle(const Bundle& bundle) {
        std::map<Hash32, BundlePart> parts;
        for (LinkedLedger* one : {&first_, &second_})
            parts[one->id] = {.record = decode_status(one->slot(status_slot(bundle.name()))),
                              .time = now(*one)};
        for (const LinkStep& step : next_steps(bundle, parts)) {
            const chain::StorageProof proof = step.proof_from.is_zero()
                                                  ? chain::StorageProof{}
                                                  : named(step.proof_from).proof(bundle.name());
            named(step.at).call(relayer, encode_step(step, bundle, proof));
        }
    }

    LinkedLedger first_, second_;
    MinedLedger mined_;
};

std::string story(FixedLedgers& ledgers) {
    std::string text;
    const auto then = [&](std::string_view what) {
        text += fmt::format("{}\n{}", what, ledgers.hashes_text());
    };
    then("known to each other");
    ledgers.pay(1);
    EXPECT_EQ(ledgers.paid(), U256(1000));
    then("paid");
    ledgers.pay(2, true);
    EXPECT_EQ(ledgers.paid(), U256(1000));
    then("not agreed to");
    ledgers.pay(3, true, true);
    EXPECT_EQ(ledgers.paid(), U256(1500));
    then("exchanged");
    ledgers.spread(1, 1, 2);
    then("spread");
    ledgers.follow_work();
    then("work followed");
    return text;
}

TEST(Golden, LinkedLedgersHaveTheirHashes) {
    FixedLedgers ledgers({5});
    expect_golden("golden_links.txt", story(ledgers));
}

TEST(Golden, LinkedLedgersUnderRules6HaveTheirHashes) {
    constexpr uint64_t traveller = 3, newcomer = 4;
    FixedLedgers ledgers({6});
    std::string text = story(ledgers);
    const auto then = [&](std::string_view what) {
        text += fmt::format("{}\n{}", what, ledgers.hashes_text());
    };
    ledgers.spread(2, 1, 0);
    EXPECT_TRUE(ledgers.send_from_first(traveller));
    ledgers.spread(3, 0, 1);
    EXPECT_FALSE(ledgers.send_from_first(newcomer));
    ledgers.bring_to_second(traveller);
    EXPECT_FALSE(ledgers.send_from_first(traveller));
    then("moved");
    ledgers.spread(4, 1, 0);
    EXPECT_TRUE(ledgers.send_from_first(traveller));
    EXPECT_TRUE(ledgers.send_from_first(newcomer));
    then("decided back");
    expect_golden("golden_links_6.txt", text);
}

TEST(Golden, RightsHaveTheirHashes) {
    chain::Genesis genesis = genesis_with_rights();
    genesis.rules = {5};
    RightsChain chain(genesis);
    EXPECT_EQ(chain.call(administrator, encode_grant(account_address(stranger), sender_role)), "");
    EXPECT_EQ(chain.call(administrator,
                         encode_limit({.gas = 30'000, .period_s = 3600, .hashes_per_gas = 1})),
              "");
    EXPECT_EQ(chain.call(administrator, encode_allow(account_address(other), 90'000)), "");
    EXPECT_EQ(chain.pay(stranger), "");
    EXPECT_NE(chain.pay(stranger), "") << "its quota is used up";
    const TransactionPtr plain = chain.make(stranger, plain_address(1), {}, 30'000);
    EXPECT_EQ(chain.run(with_stamp(plain, stranger, 1)), "");
    EXPECT_EQ(chain.appoint(1, other, {1, 2}), "");
    EXPECT_EQ(chain.call(other, encode_revoke(account_address(administrator), all_roles)), "");
    expect_golden("golden_rights.txt", describe_block(chain.chain.ledger().head_block()));
}

}  // namespace
}  // namespace holdfast::ledger

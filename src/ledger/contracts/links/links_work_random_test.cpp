// Two ledgers with signatures and one with proof of work, whose newest blocks are sometimes rolled
// back. The relayer uses what each ledger regards as final on the others. At any time, no ledger
// has more money of another than was left there for it, and no bundle ends in two ways. In the end,
// nothing is held any more.
#include <gtest/gtest.h>

#include "base/random.h"
#include "ledger/contracts/links/links_work.h"
#include "ledger/queries/next_steps.h"
#include "ledger/testing/mined_ledger.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::BundleStatus;

constexpr uint64_t holders_count = 4, carries = 5, buried_depth = 4;

chain::Genesis one_of_three(uint64_t number, chain::EngineKind engine) {
    chain::Genesis genesis = make_genesis();
    genesis.chain_id = 3000 + number;
    genesis.engine = engine;
    genesis.rules = chain::newest_rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    genesis.pow = {.hashes = 8,
                   .hashes_min = 2,
                   .interval_ms = 500,
                   .half_life_ms = 20'000,
                   .final_depth = buried_depth,
                   .block_reward = {}};
    return genesis;
}

/// The common part of both kinds of ledgers.
struct Side {
    TestChain* chain = nullptr;
    Hash32 id;
    std::function<bool(uint64_t from, Bytes data)> call;

    /// A snapshot of the whole store is expensive, so there is one for each block.
    [[nodiscard]] const LedgerView& now() const {
        const Hash32 head = chain::header_hash(chain->ledger().head_block().header);
        if (!seen || head != seen_head) seen = chain->reader();
        seen_head = head;
        return *seen;
    }
    [[nodiscard]] U256 slot(const Hash32& key) const {
        return now().slot(links_address(), key, now().head()).value();
    }
    [[nodiscard]] BundlePart part(const Hash32& bundle) const {
        return {.record = decode_status(slot(status_slot(bundle))), .time = time()};
    }
    [[nodiscard]] uint64_t time() const { return chain->ledger().head_block().header.timestamp; }
    [[nodiscard]] U256 balance(const Address& account) const {
        return now().account_at_head(account).balance;
    }
    [[nodiscard]] U256 call_view(Bytes query) const {
        const auto response = simulate(now(), chain->genesis(), now().head(),
                                       {.to = links_address(), .data = std::move(query)});
        return U256::from_big_endian(ByteView(response->output).first(abi::word_bytes)).value();
    }

    mutable std::optional<LedgerView> seen;
    mutable Hash32 seen_head;
};

class MinedWorld {
  public:
    explicit MinedWorld(uint64_t seed) : random_(seed) {
        for (LinkedLedger* one : {&bank_, &shop_})
            sides_.push_back(
                {.chain = &one->chain, .id = one->id, .call = [one](uint64_t from, Bytes data) {
                     return one->call(from, std::move(data)).empty();
                 }});
        sides_.push_back(
            {.chain = &mined_.chain, .id = mined_.id, .call = [this](uint64_t from, Bytes data) {
                 return mined_.call(from, std::move(data), since_the_last());
             }});
        for (const Side& here : sides_)
            for (const Side& other : sides_)
                if (here.id != other.id)
                    here.call(0, encode_admit(chain::encode_genesis(other.chain->genesis()), {}));
    }

    void step() {
        if (begun_.size() < 3 || random_.chance(1, 12)) return begin();
        if (random_.chance(1, 3)) mined_.mine({}, since_the_last());
        if (random_.chance(1, 8)) take_back();
        if (random_.chance(1, 3)) show(random_.chance(1, 2) ? bank_ : shop_);
        if (random_.chance(1, 20)) pass(random_.below(20));
        relay_bundle(begun_[begun_.size() - 1 - random_.below(std::min<size_t>(begun_.size(), 5))],
                     true);
    }
    void expect_sound() {
        for (const Side& home : sides_) {
            U256 sum = home.balance(links_address());
            for (uint64_t who = 0; who < 8; ++who) sum += home.balance(account_address(who));
            EXPECT_EQ(sum, ether * U256(8000));
            for (const Side& other : sides_)
                if (other.id != home.id) {
                    EXPECT_LE(in_hands(other, home.id),
                              home.call_view(encode_money_with(other.id, home.id)) +
                                  held_for(home, other));
                }
        }
        for (const chain::Bundle& bundle : begun_) {
            bool is_committed = false, is_not = false;
            for (const Side& side : sides_) {
                const BundleStatus status = side.part(bundle.name()).record.status;
                is_committed |= status == BundleStatus::committed;
                is_not |= status == BundleStatus::aborted || status == BundleStatus::refused;
            }
            EXPECT_FALSE(is_committed && is_not);
        }
    }
    void come_to_rest() {
        for (int rounds = 0; rounds < 60; ++rounds) {
            pass(rounds == 20 ? 1000 : 5);
            for (uint64_t i = 0; i < buried_depth; ++i) mined_.mine({}, 500);
            for (LinkedLedger* one : {&bank_, &shop_}) show(*one);
            for (const chain::Bundle& bundle : begun_) relay_bundle(bundle, false);
        }
        for (const Side& home : sides_) {
            EXPECT_EQ(home.slot(open_count_slot()), U256{});
            for (const Side& other : sides_)
                if (other.id != home.id) {
                    EXPECT_EQ(home.call_view(encode_money_with(other.id, home.id)),
                              in_hands(other, home.id));
                }
        }
        expect_sound();
    }
    size_t committed = 0, taken_back = 0;

  private:
    static U256 in_hands(const Side& side, const Hash32& asset) {
        U256 sum;
        for (uint64_t who = 0; who < holders_count; ++who)
            sum += side.call_view(encode_balance_of(asset, account_address(who)));
        return sum;
    }
    U256 held_for(const Side& home, const Side& other) {
        U256 sum;
        for (const chain::Bundle& bundle : begun_)
            for (const chain::Move& move : bundle.moves) {
                const BundleStatus status = home.part(bundle.name()).record.status;
                if ((status == BundleStatus::held || status == BundleStatus::preparing) &&
                    move.from_ledger == home.id && move.to_ledger == other.id)
                    sum += move.amount;
            }
        return sum;
    }
    const Side& side_of(const Hash32& id) { return *std::ranges::find(sides_, id, &Side::id); }

    /// Keeps the clocks of all ledgers together.
    uint64_t since_the_last() {
        const uint64_t now = std::max(sides_[0].time(), sides_[1].time());
        return std::clamp<uint64_t>((now - std::min(now, sides_[2].time())) * 1000, 100, 900'000);
    }
    void pass(uint64_t seconds) {
        bank_.pass(seconds);
        shop_.pass(seconds);
        mined_.mine({}, since_the_last());
    }
    /// Rolls back some blocks that are not final, and mines others in their place.
    void take_back() {
        const Height final = mined_.chain.reader().final(), head = mined_.chain.ledger().head();
        if (final == Height{} || head == final) return;
        const uint64_t blocks = random_.between(1, head - final);
        ASSERT_TRUE(mined_.chain.ledger().roll_back(head - blocks));
        ++taken_back;
        mined_.mine_many(blocks + 1, since_the_last() / (blocks + 1) + 1);
    }
    TrackedChain tracked(const Side& at) {
        auto found =
            read_tracked_chain([&at](const Hash32& key) { return at.slot(key); }, mined_.id);
        found->advance_finality(at.time());
        return *found;
    }
    void show(LinkedLedger& at) {
        const TrackedChain known = tracked(side_of(at.id));
        for (size_t place = known.milestones.size(); place-- > known.final;) {
            const Height height = known.milestones[place].height;
            if (height > mined_.chain.ledger().head()) continue;
            const ConfirmingWork found =
                confirming_work(mined_.chain.reader(), height, 100).value();
            if (found.block != known.milestones[place].checkpoint) continue;
            if (found.work > known.work) {
                EXPECT_EQ(at.call(carries, encode_follow_work(mined_.id, encode(found.run))), "");
            }
            return;
        }
        ADD_FAILURE() << "what was final is not there any more";
    }

    /// Relays all steps that are due. If `is_lazy`, only some of them.
    void relay_bundle(const chain::Bundle& bundle, bool is_lazy) {
        const Hash32 name = bundle.name();
        for (const Side& at : sides_) {
            std::map<Hash32, BundlePart> parts;
            std::map<Hash32, chain::StorageProof> proofs;
            for (const Side& informed : sides_) {
                parts[informed.id] = informed.part(name);
                if (informed.id == at.id) continue;
                if (informed.id != mined_.id) {
                    proofs[informed.id] = (informed.id == bank_.id ? bank_ : shop_).proof(name);
                    continue;
                }
                parts.erase(informed.id);
                const TrackedChain known = tracked(at);
                const Height final = known.milestones[known.final].height;
                const LedgerView reader = mined_.chain.reader();
                if (final == Height{} || final.previous() < reader.oldest_state()) continue;
                proofs[informed.id] = pow_link_proof(reader, name, final.previous()).value();
                const U256 status =
                    reader.slot(links_address(), status_slot(name), final.previous()).value();
                parts[informed.id] = {.record = decode_status(status),
                                      .time = proofs[informed.id].block.header.timestamp};
            }
            for (const LinkStep& step : next_steps(bundle, parts)) {
                if (step.at != at.id || (is_lazy && random_.chance(1, 2))) continue;
                const bool is_good =
                    at.call(carries, encode_step(step, bundle, proofs[step.proof_from]));
                // An account may have too little money: then the deadline ends the bundle.
                EXPECT_TRUE(is_good || step.act == RelayAction::prepare) << to_string(step.act);
                if (is_good && step.act == RelayAction::vote &&
                    at.part(name).record.status == BundleStatus::committed)
                    ++committed;
            }
        }
    }

    void begin() {
        const Side& from = sides_[random_.below(sides_.size())];
        const Side& to = sides_[random_.below(sides_.size())];
        const uint64_t payer = random_.below(holders_count);
        const chain::Bundle bundle{.deadline = from.time() + random_.between(5, 150),
                                   .salt = random_.next(),
                                   .moves = {{.from_ledger = from.id,
                                              .from = account_address(payer),
                                              .to_ledger = to.id,
                                              .to = account_address(random_.below(holders_count)),
                                              .asset = random_.chance(2, 3) ? from.id : to.id,
                                              .amount = random_.between(1, 5) * 1'000}}};
        if (from.call(payer, encode_begin(bundle))) begun_.push_back(bundle);
    }

    Random random_;
    LinkedLedger bank_{one_of_three(0, chain::EngineKind::raft)};
    LinkedLedger shop_{one_of_three(1, chain::EngineKind::bft)};
    MinedLedger mined_{one_of_three(2, chain::EngineKind::pow)};
    std::vector<Side> sides_;
    std::vector<chain::Bundle> begun_;
};

TEST(LinksWorkAtRandom, NothingIsMadeAndNothingIsLost) {
    size_t committed = 0, taken_back = 0;
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        SCOPED_TRACE(seed);
        MinedWorld world(seed);
        for (int i = 0; i < 200 && !::testing::Test::HasFailure(); ++i) {
            world.step();
            world.expect_sound();
        }
        if (::testing::Test::HasFailure()) return;
        world.come_to_rest();
        committed += world.committed;
        taken_back += world.taken_back;
    }
    EXPECT_GT(committed, 10U);
    EXPECT_GT(taken_back, 20U);
}

}  // namespace
}  // namespace holdfast::ledger

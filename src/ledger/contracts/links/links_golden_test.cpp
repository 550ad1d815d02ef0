// Pins what the links contract does with random calls under each number of rules: gas, outputs,
// revert reasons, logs and state. Released rules never change, so neither may these hashes.
//
// The calls come in any order, with true, old and invented statements, with too little gas, and
// after restarts from a backup. Each random number is drawn in a statement of its own or in a
// braced list, because compilers evaluate the arguments of a function in different orders.
#include <gtest/gtest.h>

#include "base/random.h"
#include "ledger/contracts/links/links_arrivals.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/contracts/links/links_homes.h"
#include "ledger/contracts/links/links_install.h"
#include "ledger/contracts/links/links_work.h"
#include "ledger/contracts/links/release_lists.h"
#include "ledger/testing/bare_links.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;
using chain::BundleStatus;

/// Three linked ledgers, and a hash of the results of all calls.
class RandomEpisode {
  public:
    /// With `rules` 0, each ledger starts under random rules, and adopts newer ones at random.
    RandomEpisode(uint64_t seed, uint64_t rules) : random_(seed), is_mixed_(rules == 0) {
        for (uint64_t i = 0; i < 3; ++i)
            ledgers_.emplace_back(i, chain::RuleSet{is_mixed_ ? random_.between(5, 8) : rules});
        is_family_ = one_in(3);
        for (BareLedger& at : ledgers_) set_up(at);
        backups_ = ledgers_;
    }

    Hash32 run() {
        for (int i = 0; i < 120; ++i) {
            if (bundles_.empty() || one_in(14)) add_bundle();
            const uint64_t kind = random_.below(100);
            const Bundle bundle = one_in(4) ? any(bundles_) : bundles_.back();
            if (kind < 50)
                advance(bundle);
            else if (kind < 72)
                any_step(bundle);
            else if (kind < 78)
                change_consent(bundle);
            else if (kind < 84)
                disturb(bundle);
            else if (kind < 89)
                correct();
            else if (kind < 94 && ledgers_[0].rules.set.has_release_lists() && !one_in(4))
                send_list();
            else if (kind < 94)
                use_assets();
            else if (kind < 96)
                manage(any(ledgers_));
            else
                view(bundle);
        }
        for (const BareLedger& at : ledgers_) trace_(at.state_hash());
        return crypto::sha256(trace_.take());
    }

  private:
    static inline const Address alice = BareLedger::alice, bob = BareLedger::bob,
                                relayer = BareLedger::relayer, contract = plain_address(4),
                                operator_account = account_address(1);

    bool one_in(uint64_t count) { return random_.chance(1, count); }
    template <class Item>
    Item& any(std::vector<Item>& all) {
        return all[random_.below(all.size())];
    }
    template <class Item>
    Item any_of(std::initializer_list<Item> all) {
        return all.begin()[random_.below(all.size())];
    }
    Address any_account() {
        return one_in(5) ? any_of({contract, operator_account, validators_address(), relayer})
                         : any_of({alice, bob});
    }
    U256 any_amount() {
        if (one_in(40)) return any_of({U256(1) << 255, (U256(1) << 255) - 1, U256{} - 1});
        return one_in(10) ? any_of<U256>({30, 31, 1000, 1001}) : any_of<U256>({0, 1, 1, 2, 3, 10});
    }
    IssuedAsset any_issued(const Hash32& home) {
        return {.home = home, .issuer = alice, .id = {{7}}, .is_unique = one_in(3)};
    }
    Hash32 any_asset(const Hash32& from) {
        if (one_in(5)) return any_issued(one_in(2) ? from : ledgers_[0].id).name();
        if (one_in(5)) return any(ledgers_).id;
        return is_family_ ? ledgers_[0].id : from;
    }
    BareLedger& ledger(const Hash32& id) {
        const auto found = std::ranges::find(ledgers_, id, &BareLedger::id);
        return found == ledgers_.end() ? any(ledgers_) : *found;
    }

    void call(BareLedger& at, const Address& caller, Bytes data) {
        if (one_in(50)) data.push_back(0);
        if (one_in(80)) data[random_.below(data.size())] ^= 1;
        uint64_t gas = 4'000'000;
        if (one_in(12)) {
            BareLedger trial = at;
            trial.call(caller, data);
            gas = random_.below(trial.result.gas_used + 1);
        }
        at.call(caller, data, gas);
        trace_(at.result.success, at.result.gas_used);
        trace_.bytes(at.result.output);
        for (const chain::Log& log : at.logs) {
            for (const Hash32& topic : log.topics) trace_(topic);
            trace_.bytes(log.data);
        }
        if (at.result.success) trace_(at.state_hash());
    }

    void set_up(BareLedger& at) {
        if (is_family_ && at.id != ledgers_[0].id) at.join_family(ledgers_[0], 30);
        if (!one_in(4)) at.put(steward_slot(), abi::number_of(abi::word_of(relayer)));
        if (one_in(3)) at.base_fee = 1;
        if (one_in(10)) at.rules.engine = chain::EngineKind::pow;
        at.edit([&](Host& host) {
            for (const Address& owner : {contract, operator_account}) host.add_balance(owner, 30);
            if (one_in(2)) host.set_code(contract, Bytes(70, 1));
            if (one_in(2)) host.set_storage(bob, {}, 1);
            if (one_in(2)) host.set_nonce(alice, at.rules.parameters.first_nonce() + 1);
            if (one_in(10))
                host.set_nonce(bob, end_of_nonces(at.rules.parameters) - 64 * skipped_nonces -
                                        random_.below(2));
        });
        for (const BareLedger& other : ledgers_)
            if (other.id != at.id && !one_in(25)) at.admit(other);
        for (const bool is_unique : {false, true}) {
            at.call(alice, encode_issue({{7}}, is_unique, alice, is_unique ? 1 : 30));
            for (const BareLedger& other : ledgers_)
                if (!one_in(4)) at.call(bob, encode_describe({other.id, alice, {{7}}, is_unique}));
        }
        if (is_family_ && !one_in(4)) spread(at, 1);
    }

    chain::Move any_move() {
        const Hash32 from = any(ledgers_).id;
        chain::Move move{from,          any_account(),   any(ledgers_).id,
                         any_account(), any_asset(from), any_amount()};
        if (one_in(is_family_ ? 2 : 8)) move.to = move.from;
        if (one_in(60)) move.to_ledger.bytes[one_in(2) ? 31 : 0] ^= 1;
        return move;
    }
    void add_bundle() {
        const uint64_t wait = one_in(8) ? any_of<uint64_t>({0, 601, 2'592'000, 2'592'001}) : 600;
        Bundle bundle{.deadline = ledgers_[0].now + wait,
                      .salt = one_in(4) ? key_salt_mark : bundles_.size()};
        for (uint64_t left = random_.between(1, 4); left > 0; --left)
            bundle.moves.push_back(any_move());
        if (!bundles_.empty() && one_in(3)) {  // the same again, or the way back
            bundle.moves = any(bundles_).moves;
            if (one_in(2))
                for (chain::Move& move : bundle.moves) {
                    std::swap(move.from_ledger, move.to_ledger);
                    std::swap(move.from, move.to);
                }
        } else if (is_family_ && one_in(2)) {  // money that goes home, or to a contract
            chain::Move move = any_move();
            const bool is_for_code = one_in(2);
            move.to = move.from = is_for_code && !one_in(4) ? contract : move.from;
            if (one_in(3)) move.amount = ledger(move.from_ledger).money(move.from);
            bundle.moves = {move};
            if (is_for_code) bundle.moves = {code_query(move.to_ledger, move.from), move};
        }
        for (const chain::Move& move : bundle.moves)
            if (!one_in(move.from == move.to ? 2 : 12))
                call(ledger(move.from_ledger), move.from, encode_agree(bundle.name()));
        bundles_.push_back(bundle);
    }

    chain::StorageProof any_proof(const Bundle& bundle, BareLedger& of) {
        if (one_in(20)) return any(backups_).proof(bundle);
        if (one_in(40)) return of.proof(any(bundles_));
        if (!one_in(5)) return of.proof(bundle);
        const StatusRecord claimed{.status = static_cast<BundleStatus>(random_.below(6)),
                                   .total_keepers = one_in(2) ? 0 : random_.below(4)};
        return of.statement(bundle, claimed, any_time(bundle));
    }
    uint64_t any_time(const Bundle& bundle) {
        const uint64_t later = any_of<uint64_t>({0, 0, 0, 86'400, 3 * 86'400});
        return bundle.deadline + later - random_.below(2);
    }
    /// The step that a relayer would send next to one of the ledgers.
    void advance(const Bundle& bundle) {
        BareLedger& coordinator = ledger(bundle.coordinator());
        std::vector<Hash32> participants = bundle.participants();
        const BundleStatus decision = coordinator.record(bundle).status;
        if (participants.empty() || (decision == BundleStatus::unknown && !one_in(4)))
            return call(coordinator, bundle.moves[0].from, encode_begin(bundle));
        BareLedger& at = ledger(any(participants));
        const BundleStatus status = at.record(bundle).status;
        if (decision == BundleStatus::preparing && status == BundleStatus::unknown)
            return call(at, relayer, encode_prepare(bundle, any_proof(bundle, coordinator)));
        if (decision == BundleStatus::preparing)
            return call(coordinator, relayer, encode_vote(at.id, bundle, any_proof(bundle, at)));
        if (status == BundleStatus::unknown || status == BundleStatus::held)
            return call(at, relayer, encode_finish(bundle, any_proof(bundle, coordinator)));
        BareLedger& receiver = one_in(2) ? coordinator : ledger(any(participants));
        if (receiver.now >= bundle.deadline && one_in(2))
            return call(receiver, relayer, encode_forget(bundle));
        call(receiver, relayer, encode_acknowledge(at.id, bundle, any_proof(bundle, at)));
    }
    void any_step(const Bundle& bundle) {
        BareLedger& at = any(ledgers_);
        BareLedger& peer = any(ledgers_);
        const Address caller = any_account();
        const uint64_t kind = random_.below(9);
        const auto proof = any_proof(bundle, kind < 3 ? ledger(bundle.coordinator()) : peer);
        if (kind < 1) return call(at, caller, encode_prepare(bundle, proof));
        if (kind < 3) return call(at, caller, encode_finish(bundle, proof));
        if (kind < 4) return call(at, caller, encode_vote(peer.id, bundle, proof));
        if (kind < 6) return call(at, caller, encode_acknowledge(peer.id, bundle, proof));
        call(at, caller, any_of({encode_begin, encode_cancel, encode_forget})(bundle));
    }
    void change_consent(Bundle bundle) {
        const chain::Move move = any(bundle.moves);
        BareLedger& at = ledger(move.from_ledger);
        const Address caller = one_in(4) ? any_account() : move.from;
        if (one_in(3)) return call(at, caller, encode_refuse(bundle));
        call(at, caller, any_of({encode_agree, encode_retract, encode_claim})(bundle.name()));
    }
    /// Time passes, a ledger is backed up or restarts from its backup, or it adopts newer rules.
    void disturb(const Bundle& bundle) {
        const size_t place = random_.below(ledgers_.size());
        const uint64_t kind = random_.below(is_mixed_ ? 7 : 5);
        const uint64_t time = std::max(ledgers_[0].now, kind < 2 ? any_time(bundle) : 0);
        if (kind == 2) backups_[place] = ledgers_[place];
        if (kind == 3 || kind == 4) ledgers_[place] = backups_[place];
        if (kind == 4) ledgers_[place].rules.genesis = abi::word_of(random_.next());
        if (kind > 4) ledgers_[place].rules.set = {8};
        for (BareLedger& at : ledgers_) at.now = time;
    }
    void correct() {
        BareLedger& at = any(ledgers_);
        const Hash32 peer = any(ledgers_).id;
        const bool repays = one_in(2);
        Correction correction{peer, any_asset(repays ? at.id : peer), 0, any_amount()};
        const Total calls = repays ? Total::repayments : Total::releases;
        if (!one_in(5))
            correction.number = at.slot(total_slot(peer, correction.asset, calls)).low64();
        const Address account = one_in(5) ? links_address() : any_account();
        if (repays) return call(at, account, encode_repay(correction));
        const Hash32 instance = one_in(6) ? at.id : at.rules.genesis;
        const auto approvals = BareLedger::approve(release_text(instance, correction, account));
        call(at, relayer, encode_release(correction, account, approvals));
    }
    /// Mostly for payments that the ledger can have lost.
    void send_list() {
        const chain::Move wanted = any(any(bundles_).moves);
        BareLedger& at = ledger(wanted.to_ledger);
        std::vector<ListEntry> entries;
        for (const Bundle& bundle : bundles_)
            for (size_t i = 0; i < bundle.moves.size(); ++i) {
                const chain::Move& move = bundle.moves[i];
                const bool fits = move.from_ledger == wanted.from_ledger &&
                                  move.to_ledger == at.id && !move.amount.is_zero();
                if (!fits && !one_in(100)) continue;
                entries.push_back({bundle, static_cast<uint8_t>(i), one_in(3) ? 1U : 0U,
                                   one_in(9) ? 1U : 0U, move.to, random_.below(3)});
            }
        if (entries.empty()) return;
        if (one_in(2)) at.now += 600;
        ReleaseList list{.ledger = wanted.from_ledger,
                         .pages = cut_into_pages(entries, random_.between(1, 3))};
        if (!one_in(9))
            list.number = at.slot(list_number_slot(at.rules.genesis, list.ledger)).low64();
        const Hash32 instance = one_in(9) ? at.id : at.rules.genesis;
        const auto approvals = BareLedger::approve(release_list_text(instance, list));
        for (size_t page = 0; page < list.pages.size(); ++page) {
            call(at, relayer, encode_release_list(list, page, approvals));
            if (one_in(4)) correct();
        }
    }
    void use_assets() {
        BareLedger& at = any(ledgers_);
        const IssuedAsset issued = any_issued(one_in(9) ? Hash32{} : any(ledgers_).id);
        const Hash32 asset = any_asset(at.id);
        const Address owner = any_account(), other = any_account();
        const U256 amount = any_amount();
        const uint64_t kind = random_.below(6);
        if (kind == 0) call(at, owner, encode_issue(issued.id, issued.is_unique, other, amount));
        if (kind == 1) call(at, owner, encode_redeem(issued.id, issued.is_unique, other, amount));
        if (kind == 2) call(at, owner, encode_describe(issued));
        if (kind == 3) call(at, owner, encode_send(asset, other, amount));
        if (kind < 4) return;
        call(at, owner, encode_approve_asset(asset, other, one_in(2) ? amount : any_amount()));
        call(at, other, encode_send_from(asset, owner, any_account(), amount));
        call(at, other, encode_allowance(asset, owner, other));
    }
    void spread(BareLedger& at, uint64_t number) {
        PartitionMap map{.number = number};
        for (const BareLedger& part : ledgers_)
            if (!one_in(10)) map.parts.push_back({.ledger = part.id, .weight = random_.below(3)});
        const std::string text = one_in(10) ? "" : spread_text(map);
        call(at, relayer, encode_spread(map, BareLedger::approve(text)));
    }
    void manage(BareLedger& at) {
        const BareLedger& peer = any(ledgers_);
        const Address caller = one_in(3) ? alice : relayer;
        const uint64_t kind = random_.below(6);
        if (kind < 2) return spread(at, random_.below(4));
        if (kind < 5)
            return call(at, caller,
                        encode_admit(chain::encode_genesis(peer.genesis), any_amount()));
        const size_t size = random_.below(3);
        call(at, caller, encode_install(Bytes(size, one_in(4) ? 0xef : 1)));
    }
    void view(const Bundle& bundle) {
        BareLedger& at = any(ledgers_);
        const chain::Move& move = bundle.moves.front();
        const bool is_unique = one_in(2);
        for (const Bytes& query :
             {abi::call_to("fateOf(bytes32)").hash(bundle.name()).take(),
              abi::call_to("linkOf(bytes32)").hash(move.to_ledger).take(),
              abi::call_to("homeOf(address)").address(move.from).take(),
              abi::call_to("thisLedger()").take(), encode_balance_of(move.asset, move.to),
              encode_supply_of(move.asset), encode_money_with(move.to_ledger, move.asset),
              encode_description_of(move.asset), encode_assets_of(move.to, is_unique, 0),
              encode_assets_with(move.to_ledger, is_unique, 0),
              encode_arrival_of({move.from_ledger, move.from, move.to, bundle.salt})})
            call(at, relayer, query);
    }

    Random random_;
    bool is_mixed_ = false, is_family_ = false;
    std::vector<BareLedger> ledgers_, backups_;
    std::vector<Bundle> bundles_;
    ByteWriter trace_;
};

std::string hash_of_episodes(uint64_t rules, uint64_t episodes) {
    ByteWriter all;
    for (uint64_t seed = 0; seed < episodes; ++seed)
        all(RandomEpisode(1000 * rules + seed, rules).run());
    return to_hex0x(crypto::sha256(all.take()).view());
}

/// Follows a ledger with proof of work through short and long runs of headers, with forks.
std::string hash_of_followed_work(uint64_t rules) {
    Random random(rules);
    ByteWriter trace;
    for (uint64_t depth = 1; depth <= linked_depth_max; depth = 3 * depth + 1) {
        BareLedger here(0, {rules}), mined(1, {rules});
        mined.genesis.engine = chain::EngineKind::pow;
        mined.genesis.pow = {
            .hashes = 2, .hashes_min = 2, .interval_ms = 900, .final_depth = depth};
        const Hash32 id = chain::genesis_hash(mined.genesis);
        const pow::Rules pow_rules = pow::rules_for(id, here.now, mined.genesis.pow);
        EXPECT_EQ(here.admit(mined), "");
        here.now += 20'000;
        std::vector<pow::Sealed> headers;
        std::vector<std::optional<pow::Checkpoint>> checkpoints(1);
        for (int i = 0; i < 60; ++i) {
            const ReadSlot read = [&](const Hash32& key) { return here.slot(key); };
            const auto milestones = read_tracked_chain(read, id)->milestones;
            const size_t from = milestones[random.chance(2, 3) ? milestones.size() - 1
                                                               : random.below(milestones.size())]
                                    .height.value;
            const size_t known = milestones.back().height.value;
            const size_t fork = random.chance(1, 5) ? random.between(from, known) : known;
            const uint64_t kind = random.below(12);
            const size_t end = known + (kind == 0  ? 600
                                        : kind < 3 ? 498 + kind - known % 500
                                                   : kind / 3 - 1);
            auto next_headers = headers;
            auto next_checkpoints = checkpoints;
            next_headers.resize(fork);
            next_checkpoints.resize(fork + 1);
            pow::HeaderVerifier verifier(pow_rules, next_checkpoints.back());
            while (next_headers.size() < end) {
                pow::Sealed next{.payload = abi::word_of(random.next()),
                                 .time_ms = verifier.checkpoint().header.time_ms + 900};
                while (!verifier.verify_next(next)) ++next.nonce;
                next_headers.push_back(next);
                next_checkpoints.emplace_back(verifier.checkpoint());
            }
            const auto first = next_headers.begin() + static_cast<std::ptrdiff_t>(from);
            const pow::HeaderChain run{checkpoints[from], {first, next_headers.end()}};
            const uint64_t gas = random.chance(1, 10) ? random.below(4000) : 4'000'000;
            if (here.call(BareLedger::relayer, encode_follow_work(id, encode(run)), gas).empty()) {
                headers = std::move(next_headers);
                checkpoints = std::move(next_checkpoints);
            }
            trace(here.result.gas_used, here.state_hash());
            trace.bytes(here.result.output);
            here.now += random.chance(1, 8) ? random.below(2 * depth + 40) : random.below(2);
            here.edit([&](Host& host) { count_standstill(host, here.rules); });
        }
    }
    return to_hex0x(crypto::sha256(trace.take()).view());
}

TEST(LinksGolden, WorkBeforeAndFromRules8) {
    EXPECT_EQ(hash_of_followed_work(7),
              "0x3b34c255465d6e3c5612a4f69bf4cc3d872b95a7cfc0140dee58da66c2c0ee5e");
    EXPECT_EQ(hash_of_followed_work(8),
              "0x578d9103223f104f69d4788a7f94e59818dcce6d01566c753cdb50f2b73533f5");
}
TEST(LinksGolden, Rules5) {
    EXPECT_EQ(hash_of_episodes(5, 60),
              "0xb3cca0e3f66e687493298c4ab8f50c8ecd5ee94bb5bfb0f3dd044592f6aa68bb");
}
TEST(LinksGolden, Rules6) {
    EXPECT_EQ(hash_of_episodes(6, 60),
              "0x4446f3fd7b0de120acbac8d01d42dfc5fe00df086e589090804e180fc9ca7857");
}
TEST(LinksGolden, Rules7) {
    EXPECT_EQ(hash_of_episodes(7, 30),
              "0x28987050210085306abf2e1f8446fbbeedb40f8ccb7a3e5d9339a2d2f3a161fb");
}
TEST(LinksGolden, Rules8) {
    EXPECT_EQ(hash_of_episodes(8, 200),
              "0x4ab6a9205fd0361b78aa411feaa3420a4a32b691d1b449c823b1ce1780d58eb7");
}
TEST(LinksGolden, Rules9) {
    EXPECT_EQ(hash_of_episodes(9, 150),
              "0xef48b4e164c93bdb985b0e6ee2b32b4d117e6979d40b8d6cc59d0f886a506af0");
}
TEST(LinksGolden, MixedRules) {
    EXPECT_EQ(hash_of_episodes(0, 150),
              "0x297fbc4c2784a8e1f1ce34c53f23a8df35c7c50de1308192210d283e693ae92d");
}

}  // namespace
}  // namespace holdfast::ledger

// One operator has several members, weights differ, signatures come twice or from strangers, and
// members change while approvals are collected. Every count is compared with a naive one.
#include <deque>

#include "chain/members/approval.h"
#include "ledger/contracts/archive.h"
#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/members/own_member.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/testing/epoch_chain.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::ledger::untidy {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using testing::ether;     // another test of this program has its own
using Signatures = std::vector<crypto::RecoverableSignature>;

constexpr uint64_t operators_max = 5;

/// Members with random weights, whose operators are among the accounts from 1 to 5.
struct Consortium {
    explicit Consortium(uint64_t seed, chain::RuleSet rules = chain::newest_rules)
        : random(seed), is_bft(seed % 2 == 0), chain(draw_genesis(rules)) {}

    chain::Genesis draw_genesis(chain::RuleSet rules) {
        chain::Genesis genesis = epoch_genesis(chain::Policy::poa, random.between(3, 7));
        if (!is_bft) genesis.engine = chain::EngineKind::raft;
        genesis.rules = rules;
        genesis.parameters.approval_blocks_max = 9;
        for (chain::Member& member : genesis.members.members) {
            operator_of[member.id.value] = random.between(1, operators_max);
            member.operator_account = account_address(operator_of[member.id.value]);
            weight_of[member.id.value] = member.weight = random.between(1, 3);
        }
        return genesis;
    }

    [[nodiscard]] std::set<uint64_t> operators() const {
        std::set<uint64_t> all;
        for (const auto& [id, account] : operator_of) all.insert(account);
        return all;
    }
    [[nodiscard]] bool is_quorum(const std::function<bool(uint64_t id)>& counts) const {
        uint64_t weight = 0, total = 0;
        for (const auto& [id, its] : weight_of) {
            total += its;
            weight += counts(id) ? its : 0;
        }
        return is_bft ? 3 * weight > 2 * total : 2 * weight > total;
    }

    /// Signatures in any order: some twice, some by strangers, some of another text.
    std::pair<Signatures, bool> draw_approvals(const Hash32& digest) {
        Signatures all;
        std::set<uint64_t> signers;
        for (uint64_t count = random.between(1, 9); count > 0; --count) {
            const uint64_t account = random.between(1, operators_max + 1);
            const bool is_right = random.chance(7, 8);
            all.push_back(
                crypto::sign(is_right ? digest : Hash32{{1}}, secret_key(account)).value());
            if (is_right && operators().contains(account)) signers.insert(account);
        }
        if (!is_bft) return {all, 2 * signers.size() > operators().size()};
        return {all, is_quorum([&](uint64_t id) { return signers.contains(operator_of.at(id)); })};
    }
    std::pair<Signatures, bool> draw_approvals(const std::string& text) {
        return draw_approvals(chain::digest_of_text(text));
    }

    /// Signatures of members, valid only if they are all right, ascending, and none is of `but`.
    std::pair<std::vector<chain::MemberSignature>, bool> draw_signatures(const Bytes& message,
                                                                         uint64_t but = 0) {
        std::vector<chain::MemberSignature> all;
        std::set<uint64_t> signers;
        bool is_tidy = true;
        const auto add = [&](uint64_t id, uint64_t key) {
            is_tidy &= id == key && id != but && weight_of.contains(id) &&
                       (all.empty() || all.back().signer.value < id);
            all.push_back({NodeId(id), member_key(key).sign(message)});
            signers.insert(id);
        };
        for (const auto& [id, weight] : weight_of) {
            if (random.chance(1, id == but ? 2 : 5)) continue;
            add(id, random.chance(1, 30) ? id + 1 : id);
            if (!random.chance(1, 10)) continue;
            const uint64_t again = random.between(1, id + 1);
            add(again, again);
        }
        return {all, is_tidy && is_quorum([&](uint64_t id) { return signers.contains(id); })};
    }

    bool call(const Address& to, const Bytes& data, uint64_t from = 0) {
        return chain.call(from, to, data);
    }

    Random random;
    bool is_bft;
    std::map<uint64_t, uint64_t> operator_of, weight_of;  ///< by member
    EpochChain chain;
};

void for_seeds(uint64_t seeds, const std::function<void(uint64_t)>& play) {
    for (uint64_t seed = 1; seed <= seeds && !::testing::Test::HasFailure(); ++seed) {
        SCOPED_TRACE(fmt::format("seed {}", seed));
        play(seed);
    }
}

TEST(UntidyOperators, EachCountsOnceInEveryDecisionAndNoDecisionCountsTwice) {
    for_seeds(16, [](uint64_t seed) {
        Consortium it(seed);
        const Hash32& ledger = it.chain.genesis_hash;
        uint64_t appointments = 0, changes = 0;
        std::vector<std::pair<Address, Bytes>> taken;
        const auto expect = [&](const Address& to, const Bytes& data, bool is_enough) {
            EXPECT_EQ(it.call(to, data), is_enough);
            if (is_enough) taken.emplace_back(to, data);
            return is_enough ? 1U : 0U;
        };
        for (int round = 0; round < 4; ++round) {
            const Address who = plain_address(appointments);
            auto [all, is_enough] =
                it.draw_approvals(appointment_text(ledger, appointments + 1, who));
            appointments +=
                expect(rights_address(), encode_appoint(appointments + 1, who, all), is_enough);
            const Decision decision{.from = Height(500 + changes),
                                    .changes = {{"gasLimit", U256(40'000'000 + changes)}}};
            std::tie(all, is_enough) =
                it.draw_approvals(decision_text(ledger, changes + 1, decision));
            changes +=
                expect(parameters_address(), encode_adopt(changes + 1, decision, all), is_enough);
        }
        for (const auto& [to, data] : taken) EXPECT_FALSE(it.call(to, data));
    });
}

TEST(UntidyOperators, EachCountsOnceInAVoteForRulesAndInARecovery) {
    for_seeds(30, [](uint64_t seed) {
        Consortium it(seed, {2});
        const chain::Genesis& genesis = it.chain.chain.genesis();
        chain::Recovery recovery{.instance = it.chain.genesis_hash,
                                 .members = {.epoch = 1, .members = {make_member(1)}},
                                 .lost = {make_member(2)}};
        for (uint64_t round = 0; round < 3; ++round) {
            const chain::RuleSet before = it.chain.chain.ledger().next_rules(),
                                 next{before.number + 1};
            auto [all, is_enough] =
                it.draw_approvals(approval_digest(recovery.instance, next, Height(99)));
            it.call(rules_address(),
                    encode_rules_vote({.rules = next, .until = Height(99), .approvals = all}));
            EXPECT_EQ(it.chain.chain.ledger().next_rules(), is_enough ? next : before);
            std::tie(recovery.approvals, is_enough) = it.draw_approvals(recovery.text());
            EXPECT_EQ(chain::check_recovery(recovery, recovery.instance, genesis.members,
                                            genesis.quorum_rule())
                          .has_value(),
                      is_enough);
        }
    });
}

TEST(UntidyOperators, AnAuditorsOperatorCountsOnlyForItsOtherMembers) {
    for_seeds(60, [](uint64_t seed) {
        Consortium it(seed);
        chain::MemberSet members = it.chain.chain.genesis().members;
        for (uint64_t id = 2; id <= 3; ++id) {
            members.members[id - 1].weight = 0;
            it.weight_of.erase(id);
            it.operator_of.erase(id);
        }
        const auto [all, is_enough] = it.draw_approvals(Hash32{{2}});
        EXPECT_EQ(chain::is_operator_quorum(chain::approving_operators(Hash32{{2}}, all, members),
                                            members, it.chain.chain.genesis().quorum_rule()),
                  is_enough);
    });
}

TEST(UntidyMembers, EachCountsOnceInCertificatesAndSealedRanges) {
    for_seeds(12, [](uint64_t seed) {
        Consortium it(seed);
        const chain::Genesis& genesis = it.chain.chain.genesis();
        it.chain.next();
        for (uint64_t round = 0, sealed = 0; round < 8; ++round) {
            const chain::SealedRange range{.number = sealed,
                                           .from = Height(sealed + 1),
                                           .upto = Height(sealed + 1),
                                           .manifest = {{1}}};
            auto [signatures, is_valid] =
                it.draw_signatures(chain::bytes_to_sign(range, it.chain.genesis_hash));
            EXPECT_EQ(it.call(validators_address(), encode_seal_range(range, signatures)),
                      is_valid);
            sealed += is_valid ? 1 : 0;
            std::tie(signatures, is_valid) = it.draw_signatures(
                chain::attestation_bytes(it.chain.genesis_hash, 0, Height(1), {}));
            chain::Certificate certificate{.height = Height(1)};
            for (const chain::MemberSignature& one : signatures)
                certificate.signatures.emplace_back(one.signer, one.signature);
            EXPECT_EQ(chain::verify_certificate(certificate, genesis.members, it.chain.genesis_hash,
                                                genesis.quorum_rule())
                          .has_value(),
                      is_valid);
        }
    });
}

// More reports than the list shows. Each earlier one is sent again once it would fit again.
TEST(UntidyMembers, AreReportedSilentAndBackAgainAndAgain) {
    int played = 0;
    for_seeds(20, [&played](uint64_t seed) {
        Consortium it(seed);
        if (it.weight_of.size() < 6 || ++played > 2) return;  // a quorum of the others is rare
        std::map<uint64_t, std::vector<Bytes>> taken;         // by the member that they are about
        std::deque<uint64_t> newest;
        for (int round = 0; round < 3000 && newest.size() < faults_shown_max + 6; ++round) {
            const uint64_t about = it.random.between(1, it.weight_of.size());
            std::vector<Bytes>& before = taken[about];
            const chain::FaultReport report{.about = NodeId(about),
                                            .condition = before.size() % 2 == 0
                                                             ? chain::Reachability::silent
                                                             : chain::Reachability::back,
                                            .number = before.size()};
            const auto [signatures, is_valid] =
                it.draw_signatures(chain::bytes_to_sign(report, it.chain.genesis_hash), about);
            const Bytes data = encode_report(report, signatures);
            ASSERT_EQ(it.chain.reason(0, validators_address(), data).empty(), is_valid);
            if (!is_valid) continue;
            ASSERT_TRUE(
                before.size() < 2 ||
                !it.chain.reason(0, validators_address(), before[before.size() - 2]).empty());
            ASSERT_TRUE(it.call(validators_address(), data));
            before.push_back(data);
            newest.push_front(about);
        }
        const auto words = it.chain.view(validators_address(), encode_faults_call());
        ASSERT_EQ(words.at(1), U256(faults_shown_max));
        for (size_t i = 0; i < faults_shown_max; ++i)
            EXPECT_EQ(words.at(2 + 3 * i), U256(newest.at(i)));
    });
    EXPECT_GE(played, 2);
}

/// Who has approved which change of the members, and what follows from that.
class Changes {
  public:
    explicit Changes(uint64_t seed) : it_(seed, {3}), next_(it_.operator_of) {
        for (const auto& [id, account] : next_) used_.insert(id);
    }

    void step() {
        const uint64_t by = it_.random.between(1, operators_max + 1);
        const uint64_t id = it_.random.chance(2, 3) ? wanted_ : it_.random.between(1, 12);
        const bool adds = it_.random.chance(9, 10) != used_.contains(id);
        chain::Member member = make_member(id);
        member.operator_account = account_address(1 + id % operators_max);
        const bool expected = approve(by, id, adds);
        ASSERT_EQ(it_.call(validators_address(),
                           adds ? encode_add_member(member) : encode_remove_member(NodeId(id)), by),
                  expected);
        if (!it_.is_bft || now_ % epoch_blocks == 0) it_.operator_of = next_;
        drop_approvals();
        Ids ids;
        for (const auto& [one, account] : it_.operator_of) ids.push_back(one);
        ASSERT_EQ(it_.chain.ids(), ids);
        if (it_.random.chance(1, 6)) wanted_ = it_.random.between(1, 12);
    }

  private:
    void drop_approvals() {
        for (auto& [change, approvals] : approved_)
            std::erase_if(approvals, [this](const auto& one) {
                return now_ - one.second > 9 || !it_.operators().contains(one.first);
            });
    }
    bool approve(uint64_t by, uint64_t id, bool adds) {
        ++now_;
        drop_approvals();
        if (!it_.operators().contains(by)) return false;
        if (adds ? used_.contains(id) : !next_.contains(id) || next_.size() == 1) return false;
        const auto open = std::ranges::count_if(
            approved_, [by](const auto& one) { return one.second.contains(by); });
        auto& approvals = approved_[{id, adds}];
        if (std::cmp_greater_equal(open, open_approvals_max) || !approvals.emplace(by, now_).second)
            return false;
        if (2 * approvals.size() <= it_.operators().size()) return true;
        approvals.clear();
        used_.insert(id);
        if (adds)
            next_[id] = 1 + id % operators_max;
        else
            next_.erase(id);
        return true;
    }

    Consortium it_;
    std::map<uint64_t, uint64_t> next_;  ///< operators by member, once all decisions are in force
    std::map<std::pair<uint64_t, bool>, std::map<uint64_t, uint64_t>> approved_;  ///< who, when
    std::set<uint64_t> used_;
    uint64_t now_ = 0, wanted_ = 1;
};

TEST(UntidyOperators, ChangeTheMembersWhileOtherChangesAreUnderWay) {
    for_seeds(12, [](uint64_t seed) {
        Changes changes(seed);
        for (int step = 0; step < 80 && !HasFailure(); ++step) changes.step();
    });
}

bool give_keys_to_2(EpochChain& chain, uint64_t key) {
    const crypto::NodeKey voting = member_key(key), transport = member_key(key + 100);
    return chain.call(2, validators_address(),
                      encode_change_keys({NodeId(2), voting.public_key(), transport.public_key()},
                                         chain::prove_keys(NodeId(2), voting, transport)));
}

TEST(UntidyMembers, AreLiableForEachKeyInTheEpochsThatItWasInForce) {
    chain::Genesis genesis = epoch_genesis(chain::Policy::poa);
    genesis.rules = chain::newest_rules;
    genesis.bft.evidence_epochs_max = 9;
    EpochChain chain(genesis);
    std::vector<uint64_t> key_in{2};  // by epoch
    uint64_t key = 20;
    for (const int changes : {1, 0, 2, 1, 0}) {
        for (int i = 0; i < changes; ++i) {
            ASSERT_TRUE(give_keys_to_2(chain, ++key));
        }
        chain.end_epoch();
        key_in.push_back(key);
    }
    chain.next();  // the last epoch begins
    for (uint64_t epoch = 0; epoch < key_in.size(); ++epoch)
        for (const uint64_t signer : {2U, 21U, 22U, 23U, 24U}) {
            chain::Evidence evidence = chain.lie(signer, epoch);
            evidence.offender = NodeId(2);
            EXPECT_EQ(chain.reason(0, faults_address(), encode_accuse(evidence)).empty(),
                      signer == key_in[epoch])
                << "key " << signer << " in epoch " << epoch;
        }
}

// Member 2 loses its seat after epoch 0.
TEST(UntidyMembers, AreNotLiableForAKeyThatTheyReplacedWithoutASeat) {
    for (const chain::RuleSet rules : {chain::RuleSet{7}, chain::RuleSet{8}}) {
        for (const uint64_t changed_in : {0U, 1U}) {
            chain::Genesis genesis = epoch_genesis(chain::Policy::pos);
            genesis.rules = rules;
            EpochChain chain(genesis);
            ASSERT_TRUE(chain.stake(2, encode_unbond(NodeId(2), ether / U256(2))));
            chain.end_epochs(changed_in);
            ASSERT_TRUE(give_keys_to_2(chain, 21));
            chain.end_epochs(2 - changed_in);
            chain.next();
            ASSERT_EQ(chain.ids(), (Ids{1, 3, 4}));
            for (const uint64_t epoch : {0U, 1U, 2U})
                EXPECT_EQ(
                    chain.reason(0, faults_address(), encode_accuse(chain.lie(2, epoch))),
                    rules.number == 7 || epoch <= changed_in ? "" : "not signed by the accused")
                    << "changed in " << changed_in << ", lied in " << epoch;
        }
    }
}

TEST(UntidyMembers, CannotMakeAnAccusationCostlyByManyKeys) {
    const auto gas_after = [](uint64_t changes) {
        chain::Genesis genesis = epoch_genesis(chain::Policy::pos);
        genesis.rules = chain::newest_rules;
        EpochChain chain(genesis);
        EXPECT_TRUE(chain.stake(2, encode_unbond(NodeId(2), ether / U256(2))));
        chain.end_epoch();
        for (uint64_t key = 21; key < 21 + changes; ++key) EXPECT_TRUE(give_keys_to_2(chain, key));
        EXPECT_TRUE(chain.accuse(7, chain.lie(2, 0)));
        return chain.last.receipts.at(0).cumulative_gas_used;
    };
    EXPECT_EQ(gas_after(3), gas_after(1));
}

// One account has two candidates, and leaves and returns with both again and again.
TEST(UntidyOperators, GetEachWithdrawalOnceHoweverOftenTheyUnbond) {
    chain::Genesis genesis = epoch_genesis(chain::Policy::pos);
    genesis.rules = chain::newest_rules;
    genesis.members.members[1].operator_account = account_address(1);
    EpochChain chain(genesis);
    Random random(1);
    std::map<uint64_t, std::multimap<uint64_t, uint64_t>> leaving;  // by candidate and epoch
    for (uint64_t step = 1; step <= 150; ++step) {
        const uint64_t id = random.between(1, 2), epoch = chain.epoch();
        // The second candidate withdraws seldom, so its list grows.
        if (random.chance(1, id == 1 ? 3 : 20)) {
            const auto due = leaving[id].lower_bound(std::max(epoch + 1, uint64_t{3}) - 3);
            ASSERT_EQ(chain.stake(1, encode_withdraw(NodeId(id))), due != leaving[id].begin());
            leaving[id].erase(leaving[id].begin(), due);
        } else if (random.chance(1, 2) || chain.worth(id, 1) < genesis.bft.stake_min + ether) {
            ASSERT_TRUE(chain.stake(1, encode_bond_more(NodeId(id)), ether));
        } else {
            ASSERT_TRUE(chain.stake(1, encode_unbond(NodeId(id), U256(step))));
            leaving[id].emplace(epoch, step);
        }
        U256 expected =
            chain.stake_of(1) + chain.stake_of(2) + chain.stake_of(3) + chain.stake_of(4);
        for (const auto& [candidate, open] : leaving)
            for (const auto& [since, amount] : open) expected += U256(amount);
        ASSERT_EQ(chain.balance(staking_address()), expected) << step;
    }
}

}  // namespace
}  // namespace holdfast::ledger::untidy

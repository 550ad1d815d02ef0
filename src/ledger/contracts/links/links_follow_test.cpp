// How a link follows the members of another ledger, when it is closed, and how it is reopened.
#include "ledger/contracts/links/links_follow.h"

#include <gtest/gtest.h>

#include "consensus/proof_of_work.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/contracts/links/links_work.h"
#include "ledger/testing/bare_links.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

/// The parameter is the number of the rules of the ledger that follows.
class FollowedLink : public ::testing::TestWithParam<uint64_t> {
  protected:
    FollowedLink() { EXPECT_EQ(here.admit(other), ""); }

    static chain::MemberSet members(uint64_t epoch) { return {epoch, {make_member(1)}}; }
    /// The change from the members of one epoch to the next ones, in that block.
    chain::MemberStep change(uint64_t epoch, uint64_t height, const chain::MemberSet& next) const {
        chain::Header header{.number = Height(height)};
        chain::put_extra(header, {.next_members_hash = next.hash()}, other.rules.set);
        BareLedger signer = other;
        signer.genesis.members.epoch = epoch;
        return {members(epoch), chain::MemberChange{signer.certify(header), next}};
    }
    /// An approved recovery after that block. Without lost members, it is a restart.
    static chain::Recovery recovery(const Hash32& instance, uint64_t certified, uint64_t height,
                                    std::vector<chain::Member> lost = {make_member(2)},
                                    chain::MemberSet next = members(9)) {
        chain::Recovery made{.instance = instance,
                             .certified = Height(certified),
                             .height = Height(height),
                             .between = std::vector<Hash32>(lost.empty() ? 1 : 0),
                             .members = std::move(next),
                             .lost = std::move(lost)};
        made.approvals = BareLedger::approve(made.text());
        return made;
    }
    std::string send(const Bytes& data) { return here.call(BareLedger::relayer, data); }
    std::string follow(const chain::MemberStep& step) {
        return send(encode_follow(other.id, step));
    }
    /// Expects that the call needs exactly this much gas, and changes nothing with less.
    void expect_price(const Bytes& data, uint64_t gas) {
        gas += contract_gas::call;
        if (GetParam() >= 6) gas += data.size() / abi::word_bytes * contract_gas::input_word;
        const Hash32 before = here.state_hash();
        for (uint64_t less = gas % 500; less < gas; less += 500)
            EXPECT_EQ(here.call(BareLedger::relayer, data, less), "out of gas");
        EXPECT_EQ(here.state_hash(), before);
        EXPECT_EQ(send(data), "");
        EXPECT_EQ(here.result.gas_used, gas);
    }
    ReadSlot slots() {
        return [this](const Hash32& key) { return here.slot(key); };
    }
    Link link() { return read_link(slots(), other.id).value(); }

    BareLedger here{0, {GetParam()}}, other{1, chain::newest_rules};
    const std::string other_members = "other members than those that are known";
};
INSTANTIATE_TEST_SUITE_P(Rules, FollowedLink,
                         ::testing::Range<uint64_t>(5, chain::newest_rules.number + 1));

TEST_P(FollowedLink, AChangeAndARecoveryMoveTheLinkAndHaveTheirPrice) {
    using namespace contract_gas;  // NOLINT(google-build-using-namespace)
    EXPECT_EQ(read_linked_ledgers(slots()), std::vector{other.id});
    EXPECT_EQ(follow(change(1, 5, members(2))), other_members);
    expect_price(encode_follow(other.id, change(0, 5, members(1))),
                 8 * slot_read + signature + 2 * slot_write);
    EXPECT_EQ(link(), (Link{other.genesis.engine, Height(5), members(1).hash(), other.id, 1}));

    EXPECT_EQ(follow({members(1), recovery(other.id, 4, 4)}), "not above what is known");
    EXPECT_EQ(follow({members(1), recovery(here.id, 5, 5)}), "not approved");
    const chain::Recovery next = recovery(other.id, 5, 6);
    expect_price(encode_follow(other.id, {members(1), next}),
                 8 * slot_read + signature + 3 * slot_write);
    EXPECT_EQ(link(), (Link{other.genesis.engine, Height(6), members(9).hash(), next.name(), 1}));
}

TEST_P(FollowedLink, ARecoveryMayKeepAnUncertifiedChangeFromRules8On) {
    EXPECT_EQ(follow(change(0, 5, members(1))), "");
    EXPECT_EQ(follow({members(1), recovery(other.id, 4, 5)}),
              GetParam() >= 8 ? "" : "not above what is known");
}

TEST_P(FollowedLink, AuditorsAreMalformedUnderRules5) {
    chain::MemberSet audited = members(1);
    audited.members.push_back(make_member(3));
    audited.members.back().weight = 0;
    const BareLedger before = here;
    for (const chain::MemberStep& step :
         {change(0, 5, audited),
          {members(0), recovery(other.id, 5, 5, {make_member(2)}, audited)},
          {members(0), recovery(other.id, 5, 5, {audited.members.back()})}}) {
        here = before;
        EXPECT_EQ(follow(step), GetParam() == 5 ? "malformed step" : "");
    }
    EXPECT_EQ(follow({audited, recovery(other.id, 5, 5)}),
              GetParam() == 5 ? "malformed step" : other_members);
    other.genesis.members.members = audited.members;
    EXPECT_EQ(here.admit(other), GetParam() == 5 ? "malformed genesis" : "");
}

TEST_P(FollowedLink, MalformedCallsAreRefused) {
    const auto with_extra_byte = [&](Bytes data) {
        data.push_back(0);
        return send(data);
    };
    const std::string malformed = "malformed arguments", unknown(unknown_function);
    EXPECT_EQ(send(encode_follow_work(other.id, Bytes{1})), "malformed step");
    EXPECT_EQ(with_extra_byte(encode_follow(other.id, change(0, 5, members(1)))), malformed);
    EXPECT_EQ(with_extra_byte(encode_follow_all(other.id, {})),
              GetParam() >= 8 ? malformed : unknown);
    EXPECT_EQ(with_extra_byte(encode_reopen(other.id, {}, {})),
              GetParam() >= 8 ? malformed : unknown);
    const Bytes adopt =
        abi::call_to("adopt(uint64,uint64,bytes)").word(9).word(9).word(96).bytes({}).take();
    EXPECT_EQ(send(adopt), GetParam() >= 6 ? "" : unknown);
    EXPECT_EQ(with_extra_byte(adopt), GetParam() >= 6 ? malformed : unknown);
}

TEST_P(FollowedLink, ABatchSkipsOnlyTheStepsBeforeTheNextOne) {
    const auto follow_all = [&](const std::vector<chain::MemberStep>& steps) {
        return send(encode_follow_all(other.id, steps));
    };
    const auto one = change(0, 5, members(1)), two = change(1, 6, members(2)),
               three = change(2, 7, members(3));
    EXPECT_EQ(follow_all({one}), GetParam() >= 8 ? "" : unknown_function);
    if (GetParam() < 8) return;
    EXPECT_EQ(follow_all({}), other_members);
    EXPECT_EQ(follow_all({one, three}), other_members);
    EXPECT_EQ(follow_all({two, one, three}), other_members);
    EXPECT_EQ(follow_all({change(1, 5, members(2)), two}), "not certified");
    for (const Bytes& list : {Bytes{}, Bytes(5), Bytes{0, 0, 0, 1}, Bytes{1, 0, 0, 0}}) {
        abi::Encoder call = abi::call_to("followAll(bytes32,bytes)");
        EXPECT_EQ(send(call.hash(other.id).word(64).bytes(list).take()), "malformed step");
    }
    EXPECT_EQ(link().height, Height(5));
    EXPECT_EQ(follow_all({one, two, three}), "");
    EXPECT_EQ(link().members, members(3).hash());
}

TEST_P(FollowedLink, ALinkIsClosedIfNoStepContinuesFromIt) {
    EXPECT_EQ(follow(change(0, 5, members(1))), "");
    const Link known = link();
    const auto is_closed = [&](const chain::Recoveries& all,
                               const std::vector<chain::MemberStep>& steps = {}) {
        return reopened_link(known, all, steps, here.rules.set).has_value();
    };
    const auto below = recovery(other.id, 4, 4, {}), kept = recovery(other.id, 5, 5, {}),
               later = recovery(kept.name(), 8, 8, {});
    EXPECT_FALSE(is_closed({}));
    EXPECT_FALSE(is_closed({kept}));
    EXPECT_TRUE(is_closed({below}));
    EXPECT_TRUE(is_closed({later})) << "it continues an instance that the link does not know";
    EXPECT_FALSE(is_closed({kept}, {change(0, 3, members(1)), {members(1), kept}}));
    EXPECT_FALSE(is_closed({kept}, {change(1, 6, members(2)), {members(2), kept}}));
    EXPECT_FALSE(is_closed({kept}, {{members(2), later}}));
    EXPECT_TRUE(is_closed({kept}, {change(0, 5, members(2)), {members(2), kept}}));
    chain::Recovery unapproved = kept;
    unapproved.approvals.clear();
    EXPECT_TRUE(is_closed({unapproved}, {{members(1), unapproved}}));

    const Link next{known.engine, Height(8), members(9).hash(), later.name(), known.part};
    EXPECT_EQ(reopened_link(known, {below, later}, {}, here.rules.set), next);
    EXPECT_FALSE(reopened_link(next, {below, later}, {}, here.rules.set));
}

TEST_P(FollowedLink, OperatorsReopenALinkOnce) {
    const Link known = link(), next{known.engine, Height(4), members(9).hash(), {{1}}, known.part};
    const auto approvals = BareLedger::approve(reopen_text(here.id, other.id, known, next));
    EXPECT_EQ(send(encode_reopen(other.id, next, {})),
              GetParam() >= 8 ? "not approved by enough operators" : unknown_function);
    if (GetParam() < 8) return;
    EXPECT_EQ(send(encode_reopen(here.id, next, approvals)), "this ledger is not known here");
    EXPECT_EQ(send(encode_reopen(other.id, next, approvals)), "");
    ASSERT_EQ(here.logs.size(), 1U);
    EXPECT_EQ(here.logs[0].topics,
              (std::vector{abi::topic("Reopened(bytes32,bytes32)"), other.id, next.instance}));
    EXPECT_EQ(link(), next);
    EXPECT_EQ(send(encode_reopen(other.id, next, approvals)), "that restart is followed already");
}

TEST_P(FollowedLink, AHeaderWithoutRulesCountsAsOneOfOlderRules) {
    const chain::Bundle bundle{.deadline = here.now + 1,
                               .moves = {here.pays(other, 10), other.pays(here, 7)}};
    EXPECT_EQ(here.call(BareLedger::alice, encode_begin(bundle)), "");
    auto held = other.statement(bundle, {.status = chain::BundleStatus::held}, here.now);
    held.block.header.extra_data.clear();
    held.block.header.extra_preimage.clear();
    held.block = other.certify(held.block.header);
    EXPECT_EQ(send(encode_vote(other.id, bundle, held)), "");
    EXPECT_EQ(here.tokens(other.id, BareLedger::bob), U256(7));
}

TEST_P(FollowedLink, WorkCountsOnlyForTheBlockDirectlyBelowIt) {
    other.genesis.engine = chain::EngineKind::pow;
    other.genesis.pow = {.hashes = 2, .hashes_min = 2, .interval_ms = 1000, .final_depth = 1};
    other.id = chain::genesis_hash(other.genesis);
    const chain::Bundle bundle{.deadline = here.now + 600, .moves = {other.pays(here, 10)}};
    const pow::Rules rules = pow::rules_for(other.id, other.genesis.timestamp, other.genesis.pow);
    const BareLedger before = here;
    for (const uint64_t height : {0U, 1U}) {
        here = before;
        EXPECT_EQ(here.admit(other), "");
        auto proof = other.statement(bundle, {.status = chain::BundleStatus::preparing}, 0);
        proof.block.header.number = Height(height);
        EXPECT_EQ(send(encode_prepare(bundle, proof)), "malformed word");

        const Hash32 block = chain::header_hash(proof.block.header);
        pow::HeaderVerifier verifier(rules, std::nullopt);
        pow::HeaderChain run;
        for (uint64_t second = 1; second <= 2; ++second) {
            pow::Sealed next{.payload = consensus::payload_digest(block.view(), {}),
                             .time_ms = (here.now + second) * 1000};
            while (!verifier.verify_next(next)) ++next.nonce;
            run.headers.push_back(next);
            if (second == 1) proof.next = {{}, encoded(verifier.checkpoint())};
        }
        proof.members = {};
        proof.block.signatures.clear();
        EXPECT_EQ(send(encode_follow_work(other.id, encode(run))), "");
        ++here.now;
        const Bytes prepare = encode_prepare(bundle, proof);
        std::string reason = "out of gas";
        for (uint64_t gas = 0; reason == "out of gas"; gas += contract_gas::slot_read)
            reason = here.call(BareLedger::relayer, prepare, gas);
        EXPECT_EQ(reason, height == 0 ? "" : "that work was done on top of another block");
    }
}

}  // namespace
}  // namespace holdfast::ledger

// The attestor alone: what it signs, sends, verifies, repeats and stores, and when it gives up.
#include "node/finality/attestor.h"

#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::attestor_tests {
namespace {

class AttestorAlone : public PartTest {
  protected:
    void start(EngineKind engine = EngineKind::raft, uint64_t self = 1) {
        open(engine, self);
        restart();
    }
    void restart() {
        attestor_.emplace(
            *context_, Attestor::Hooks{.certified = [this] { ++notices_; },
                                       .diverged = [this](std::string why) { diverged_ = why; }});
        attestor_->start();
    }
    /// Shows the attestor the block that was added last.
    void announce() {
        const chain::MemberSet before = context_->members;
        follow_ledger();
        attestor_->on_executed(Height(head()), context_->head_hash, before);
    }
    void execute_to(uint64_t height) {
        while (head() < height) {
            own_->add();
            announce();
        }
    }
    void receive(uint64_t from, uint64_t height, std::optional<Hash32> hash = {}) {
        attestor_->on_attestations(
            NodeId(from), {{own_->attestation(from, height, hash ? *hash : own_->hash(height))}});
    }
    void certify(uint64_t height) { attestor_->on_certificate(own_->certificate(height)); }
    std::string sent_after(Duration time) {
        clock_.advance(time);
        attestor_->on_tick();
        return sent();
    }
    [[nodiscard]] uint64_t certified() const { return attestor_->certified().value; }

    std::optional<Attestor> attestor_;
    size_t notices_ = 0;
    std::string diverged_;
};

TEST_F(AttestorAlone, SmallBlocksAreAttestedTogetherTwentyMillisecondsAfterTheFirst) {
    start();
    EXPECT_EQ(attestor_->deadline(), std::nullopt);
    attestor_->on_tick();
    execute_to(1);
    EXPECT_EQ(attestor_->deadline(), now() + 20ms);
    clock_.advance(10ms);
    execute_to(2);
    EXPECT_EQ(sent_after(10ms - moment), "");
    EXPECT_EQ(sent_after(moment), "Attestations [1 2] to 2 3 4");
    EXPECT_EQ(attestor_->deadline(), now() + 480ms);
    EXPECT_EQ(sent_after(20ms), "");
    EXPECT_EQ(counters().attestations_made, 2U);
}

TEST_F(AttestorAlone, AnAttestationIsSentThoughItsBlockIsCertifiedMeanwhile) {
    start();
    execute_to(1);
    certify(1);
    EXPECT_EQ(attestor_->deadline(), now() + 20ms);
    EXPECT_EQ(sent_after(20ms), "Attestations [1] to 2 3 4");
    EXPECT_EQ(attestor_->deadline(), std::nullopt);
}

TEST_F(AttestorAlone, AFullListOfAttestationsLeavesAtOnce) {
    start();
    portion_factor = 1;
    execute_to(1);
    EXPECT_EQ(sent(), "");
    execute_to(2);
    EXPECT_EQ(sent(), "Attestations [1 2] to 2 3 4");
}

TEST_F(AttestorAlone, ABlockWithTheGasOfSixteenTransfersIsAttestedAtOnce) {
    start();
    context_->head.gas_used = 16 * 21'000 - 1;
    attestor_->on_executed(Height(1), other_hash, genesis_.members);
    EXPECT_EQ(sent(), "");
    ++context_->head.gas_used;
    attestor_->on_executed(Height(2), other_hash, genesis_.members);
    EXPECT_EQ(sent(), "Attestations [1 2] to 2 3 4");
}

TEST_F(AttestorAlone, OnlyAsManySignaturesAreVerifiedAsAQuorumNeeds) {
    start();
    peer_->grow_to(1);
    for (const uint64_t from : {2U, 3U, 4U}) receive(from, 1, peer_->hash(1));
    EXPECT_EQ(jobs(env::Lane::verify), 0U);
    execute_to(1);
    run_lanes();
    EXPECT_EQ(counters().signatures_verified, 2U);
    EXPECT_EQ(stored().certificate(Height(1)), own_->certificate(1, {1, 2, 3}));
    EXPECT_EQ(certified(), 1U);
    EXPECT_EQ(notices_, 1U);
    EXPECT_EQ(counters().conflicting_attestations, 0U);
    receive(4, 1);
    EXPECT_EQ(attestor_->pending(), 0U);
}

TEST_F(AttestorAlone, MembersCountWithTheirWeights) {
    genesis_.members.members[1].weight = 3;
    start();
    execute_to(1);
    receive(3, 1);
    receive(4, 1);
    EXPECT_EQ(jobs(env::Lane::verify), 0U);
    receive(2, 1);
    run_lanes();
    EXPECT_EQ(stored().certificate(Height(1)), own_->certificate(1, {1, 2}));
}

TEST_F(AttestorAlone, OneJobAtATimeVerifiesABlockOnceAQuorumIsPossible) {
    start();
    execute_to(1);
    receive(2, 1);
    receive(9, 1);  // no member
    EXPECT_EQ(jobs(env::Lane::verify), 0U);
    receive(3, 1);
    EXPECT_EQ(jobs(env::Lane::verify), 1U);
    receive(4, 1);
    EXPECT_EQ(jobs(env::Lane::verify), 1U);
}

TEST_F(AttestorAlone, AnInvalidSignatureIsCountedAndAnotherMemberTakesItsPlace) {
    start();
    execute_to(1);
    chain::Attestation invalid = own_->attestation(2, 1, other_hash);
    invalid.block_hash = own_->hash(1);
    attestor_->on_attestations(NodeId(2), {{invalid}});
    receive(3, 1);
    run_lanes();
    EXPECT_EQ(counters().messages_refused, 1U);
    EXPECT_EQ(certified(), 0U);
    receive(3, 1);
    EXPECT_EQ(jobs(env::Lane::verify), 0U) << "a verified member counts once";
    receive(4, 1);
    run_lanes();
    EXPECT_EQ(stored().certificate(Height(1)), own_->certificate(1, {1, 3, 4}));
    EXPECT_EQ(counters().signatures_verified, 3U);
}

TEST_F(AttestorAlone, AnAttestationOfAnotherSignerIsRefused) {
    start();
    attestor_->on_attestations(NodeId(2), {{own_->attestation(3, 1, other_hash)}});
    EXPECT_EQ(counters().messages_refused, 1U);
    EXPECT_EQ(attestor_->pending(), 0U);
}

TEST_F(AttestorAlone, AttestationsAreKeptUpTo4096BlocksAboveTheHead) {
    start();
    execute_to(1);
    receive(2, 4097, other_hash);
    EXPECT_EQ(counters().messages_refused, 0U);
    receive(2, 4098, other_hash);
    EXPECT_EQ(counters().messages_refused, 1U);
    EXPECT_EQ(attestor_->pending(), 2U);
}

TEST_F(AttestorAlone, AttestationsOfFollowersAndObserversAreNotKept) {
    start();
    context_->outsiders.followers = {member(5)};
    context_->outsiders.observers = {member(6)};
    receive(5, 1, other_hash);
    receive(6, 1, other_hash);
    EXPECT_EQ(attestor_->pending(), 0U);
}

TEST_F(AttestorAlone, ANodeWithoutASeatSignsNothingButRequestsTheCertificate) {
    start(EngineKind::raft, 5);
    execute_to(1);
    EXPECT_EQ(sent_after(20ms), "");
    EXPECT_EQ(counters().attestations_made, 0U);
    EXPECT_EQ(sent_after(500ms), "Retry 1 to 1 2 3 4");
    for (const uint64_t from : {1U, 2U, 3U}) receive(from, 1);
    run_lanes();
    EXPECT_EQ(stored().certificate(Height(1)), own_->certificate(1, {1, 2, 3}));
}

TEST_F(AttestorAlone, ABlockIsDisputedOnceNoHashCanGetAQuorum) {
    start();
    execute_to(1);
    receive(2, 1, other_hash);
    run_lanes();
    EXPECT_EQ(counters().conflicting_attestations, 1U);
    EXPECT_EQ(attestor_->disputed(), std::nullopt);
    receive(3, 1, other_hash);
    run_lanes();
    EXPECT_EQ(attestor_->disputed(), std::nullopt) << "member 4 can still decide";
    receive(4, 1, Hash32{{0xdd}});
    run_lanes();
    EXPECT_EQ(attestor_->disputed(), Height(1));
    EXPECT_EQ(diverged_, "");
    EXPECT_EQ(certified(), 0U);
}

TEST_F(AttestorAlone, AQuorumForAnotherHashShowsThatTheNodeIsWrong) {
    start();
    execute_to(1);
    for (const uint64_t from : {2U, 3U, 4U}) receive(from, 1, other_hash);
    run_lanes();
    EXPECT_TRUE(diverged_.contains("a quorum attests " + to_hex0x(other_hash.view())));
    EXPECT_EQ(attestor_->disputed(), std::nullopt);
    EXPECT_EQ(certified(), 0U);
}

TEST_F(AttestorAlone, AQuorumForTheOwnHashOutweighsOneThatDiffers) {
    start();
    peer_->grow_to(1);
    receive(2, 1, peer_->hash(1));
    receive(3, 1, peer_->hash(1));
    receive(4, 1, other_hash);
    execute_to(1);
    run_lanes();
    EXPECT_EQ(counters().conflicting_attestations, 1U);
    EXPECT_EQ(diverged_, "");
    EXPECT_EQ(stored().certificate(Height(1)), own_->certificate(1, {1, 2, 3}));
}

TEST_F(AttestorAlone, ACertificateWithoutAQuorumIsRefused) {
    start();
    execute_to(1);
    attestor_->on_certificate(own_->certificate(1, {2, 3}));
    EXPECT_EQ(counters().messages_refused, 1U);
    EXPECT_EQ(counters().signatures_verified, 2U);
    EXPECT_FALSE(attestor_->has_certificate(Height(1)));
}

TEST_F(AttestorAlone, ACertificateForAnotherHashIsReportedAndNotStored) {
    start();
    execute_to(1);
    attestor_->on_certificate(own_->certificate(1, {2, 3, 4}, other_hash));
    EXPECT_TRUE(diverged_.contains("its certificate says " + to_hex0x(other_hash.view())));
    EXPECT_FALSE(stored().certificate(Height(1)));
}

TEST_F(AttestorAlone, ACertificateIsVerifiedOnlyIfItsExecutedBlockLacksOne) {
    start();
    execute_to(2);
    certify(2);
    certify(2);
    receive(2, 3, other_hash);
    attestor_->on_certificate(own_->certificate(3, {2, 3, 4}, other_hash));
    attestor_->on_certificate(own_->certificate(4, {2, 3, 4}, other_hash));
    EXPECT_EQ(counters().signatures_verified, 3U);
    EXPECT_EQ(diverged_, "");
}

TEST_F(AttestorAlone, CertificatesAboveAGapCountOnceItIsClosed) {
    start();
    execute_to(3);
    certify(2);
    EXPECT_EQ(certified(), 0U);
    EXPECT_FALSE(attestor_->has_certificate(Height(1)));
    EXPECT_TRUE(attestor_->has_certificate(Height(2)));
    certify(1);
    EXPECT_EQ(certified(), 2U);
    EXPECT_TRUE(attestor_->has_certificate(Height(2)));
    EXPECT_FALSE(attestor_->has_certificate(Height(3)));
    EXPECT_EQ(attestor_->pending(), 1U);
}

TEST_F(AttestorAlone, AFetchedCertificateIsStoredWithoutAnAttestation) {
    start();
    grow_to(1);
    attestor_->on_executed_certified(own_->certificate(1), genesis_.members);
    EXPECT_EQ(stored().certified(), Height(1));
    EXPECT_EQ(notices_, 1U);
    EXPECT_EQ(sent_after(1s), "");
}

TEST_F(AttestorAlone, ARetryCountsAsAnAttestationOrGetsTheCertificate) {
    start();
    execute_to(1);
    for (const uint64_t from : {2U, 3U})
        attestor_->on_attestation_retry(NodeId(from), own_->attestation(from, 1, own_->hash(1)));
    run_lanes();
    EXPECT_EQ(sent(), "");
    attestor_->on_attestation_retry(NodeId(4), own_->attestation(4, 1, own_->hash(1)));
    EXPECT_EQ(sent(), "Certificate 1 to 4");
}

TEST_F(AttestorAlone, AnAttestationIsRepeatedOnceItHasWaitedAWholeInterval) {
    start();
    execute_to(3);
    certify(2);
    EXPECT_EQ(sent_after(20ms), "Attestations [1 2 3] to 2 3 4");
    execute_to(4);
    EXPECT_EQ(sent_after(500ms - moment), "Attestations [4] to 2 3 4");
    EXPECT_EQ(sent_after(moment), "Retry 1 to 2 3 4; Retry 3 to 2 3 4");
}

TEST_F(AttestorAlone, OnAPrivateLedgerAnAttestationIsRepeatedAfterFiveSeconds) {
    start(EngineKind::hosted);
    execute_to(1);
    sent_after(20ms);
    EXPECT_EQ(sent_after(5s - moment), "");
    EXPECT_EQ(sent_after(moment), "Retry 1 to 2 3 4");
}

TEST_F(AttestorAlone, WithMoreOpenBlocksThanItRepeatsItRequestsCertificatesInTurn) {
    start();
    execute_to(8);
    sent_after(20ms);
    portion_factor = 1;
    EXPECT_FALSE(sent_after(500ms).contains("CertificatesRequest"));
    execute_to(9);
    EXPECT_TRUE(sent_after(500ms).contains("CertificatesRequest 1 to 2;"));
    const std::string next = sent_after(500ms);
    EXPECT_TRUE(next.starts_with("CertificatesRequest 1 to 3;")) << next;
    EXPECT_TRUE(next.ends_with("Retry 8 to 2 3 4")) << next;
}

TEST_F(AttestorAlone, NoCertificatesAreRequestedForBlocksThatAreNotExecuted) {
    start();
    execute_to(1);
    portion_factor = 1;
    Attestations ahead;
    for (uint64_t height = 2; height <= 20; ++height)
        ahead.attestations.push_back(own_->attestation(2, height, other_hash));
    attestor_->on_attestations(NodeId(2), ahead);
    ASSERT_EQ(attestor_->pending(), 20U);
    EXPECT_FALSE(sent_after(500ms).contains("CertificatesRequest"));
}

TEST_F(AttestorAlone, CertificatesAreServedInPortionsUpToTheFirstGap) {
    start();
    execute_to(8);
    for (const uint64_t height : {1U, 2U, 3U, 4U, 5U, 6U, 8U}) certify(height);
    portion_factor = 1;
    for (const uint64_t from : {1U, 5U, 7U, 8U})
        attestor_->on_certificates_request(NodeId(3), {Height(from)});
    EXPECT_EQ(sent(), "Certificates [1 2 3 4] to 3; Certificates [5 6] to 3");
}

TEST_F(AttestorAlone, OnlyAFullAndUsefulPortionOfCertificatesIsFollowedByARequest) {
    start();
    execute_to(6);
    portion_factor = 1;
    Certificates full;
    for (uint64_t height = 1; height <= 4; ++height)
        full.certificates.push_back(own_->certificate(height));
    attestor_->on_certificates(NodeId(3), full);
    EXPECT_EQ(sent(), "CertificatesRequest 5 to 3");
    attestor_->on_certificates(NodeId(3), full);
    attestor_->on_certificates(NodeId(3), {{own_->certificate(5)}});
    EXPECT_EQ(sent(), "");
    EXPECT_EQ(certified(), 5U);
}

TEST_F(AttestorAlone, AfterEightRepeatsALaterCertificateCoversABlock) {
    start();
    execute_to(4);
    certify(2);
    certify(3);
    for (int repeats = 0; repeats < 8; ++repeats) sent_after(500ms);
    EXPECT_EQ(certified(), 0U);
    notices_ = 0;
    sent_after(500ms);
    EXPECT_EQ(certified(), 3U);
    EXPECT_EQ(stored().certified(), Height(3));
    EXPECT_EQ(attestor_->pending(), 1U);
    EXPECT_EQ(notices_, 1U);
}

TEST_F(AttestorAlone, AFetchedCertificateCoversABlockOfALaterEpochToo) {
    open();
    own_->add_removal_of(4);
    own_->certify(1);
    follow_ledger();
    restart();
    execute_to(2);
    grow_to(3);
    attestor_->on_executed_certified(own_->certificate(3), context_->members);
    for (int repeats = 0; repeats < 9; ++repeats) sent_after(500ms);
    EXPECT_EQ(certified(), 3U);
}

TEST_F(AttestorAlone, NoLaterCertificateCoversAChangeOfMembers) {
    start();
    own_->add_removal_of(4);
    announce();
    execute_to(2);
    certify(2);
    ASSERT_TRUE(attestor_->has_certificate(Height(2)));
    for (int repeats = 0; repeats < 12; ++repeats) sent_after(500ms);
    EXPECT_EQ(certified(), 0U);
}

TEST_F(AttestorAlone, ASnapshotEndsTheWaitForItsBlockAndThoseBelow) {
    start();
    execute_to(3);
    receive(2, 2);
    receive(3, 2);
    attestor_->on_snapshot(Height(2));
    run_lanes();
    EXPECT_EQ(certified(), 2U);
    EXPECT_EQ(attestor_->pending(), 1U);
    attestor_->on_snapshot(Height(1));
    EXPECT_EQ(certified(), 2U);
}

TEST_F(AttestorAlone, AfterARestartOnlyBlocksWithoutCertificatesAreAttestedAgain) {
    start();
    execute_to(4);
    certify(1);
    certify(3);
    restart();
    EXPECT_EQ(certified(), 1U);
    EXPECT_EQ(sent_after(moment), "");
    EXPECT_EQ(sent_after(500ms), "Retry 2 to 2 3 4; Retry 4 to 2 3 4");
    receive(2, 2);
    receive(3, 2);
    run_lanes();
    EXPECT_EQ(certified(), 3U);
}

TEST_F(AttestorAlone, AMemberThatIsAQuorumCertifiesItsOpenBlocksWhenItStarts) {
    genesis_ = make_genesis(1);
    open();
    grow_to(2);
    restart();
    EXPECT_EQ(stored().certified(), Height(2));
}

TEST_F(AttestorAlone, OnAPrivateLedgerTheOldestBlockThatChangedNoMembersStopsWaiting) {
    start(EngineKind::hosted);
    chain::MemberSet later = genesis_.members;
    ++later.epoch;
    attestor_->on_executed(Height(1), other_hash, genesis_.members);
    for (Height height(2); height <= Height(4097); ++height)
        attestor_->on_executed(height, other_hash, later);
    EXPECT_EQ(attestor_->pending(), 4096U);
    grow_to(3);
    sent_after(20ms);
    EXPECT_TRUE(sent_after(5s).ends_with("Retry 1 to 2 3 4; Retry 3 to 2 3 4"));
}

TEST_F(AttestorAlone, AfterARestartAPrivateLedgerWaitsForItsNewestBlocksAndChangesOfMembers) {
    open(EngineKind::hosted);
    own_->add();
    own_->add_removal_of(4);
    grow_to(4099);
    ASSERT_EQ(context_->members.members.size(), 3U);
    restart();
    EXPECT_EQ(attestor_->pending(), 4097U);
    sent_after(moment);
    EXPECT_TRUE(sent_after(5s).contains("; Retry 2 to 2 3; Retry 4 to 2 3; Retry 5 "));
}

class KeyDevice final : public crypto::VotingDevice {
  public:
    [[nodiscard]] const crypto::NodePublicKey& public_key() const override {
        return key_.public_key();
    }
    [[nodiscard]] Result<crypto::NodeSignature> sign(ByteView message) const override {
        return key_.sign(message);
    }

  private:
    crypto::NodeKey key_{node_seed(1, 1)};
};

class AttestorWithDevice : public AttestorAlone {
  protected:
    void SetUp() override {
        start();
        context_->config.voting_key = crypto::VotingKey(std::make_shared<KeyDevice>());
    }
};

TEST_F(AttestorWithDevice, NothingIsSentOrCountedBeforeTheDeviceHasSigned) {
    execute_to(1);
    receive(2, 1);
    receive(3, 1);
    EXPECT_EQ(sent_after(20ms), "");
    EXPECT_EQ(sent_after(500ms), "");
    EXPECT_EQ(jobs(env::Lane::verify), 0U);
    run_lanes();
    EXPECT_EQ(stored().certificate(Height(1)), own_->certificate(1, {1, 2, 3}));
    EXPECT_EQ(sent_after(20ms), "Attestations [1] to 2 3 4");
}

TEST_F(AttestorWithDevice, BlocksThatAreCertifiedMeanwhileAreNotSigned) {
    execute_to(4);
    certify(1);
    certify(3);
    run_lanes();
    EXPECT_EQ(sent_after(20ms), "Attestations [2 4] to 2 3 4");
}

TEST_F(AttestorWithDevice, ABlockIsSignedForTheEpochBeforeIt) {
    own_->add_removal_of(4);
    announce();
    execute_to(2);
    run_lanes();
    clock_.advance(20ms);
    attestor_->on_tick();
    EXPECT_EQ(last_sent<Attestations>().attestations,
              (std::vector{own_->attestation(1, 1, own_->hash(1)),
                           own_->attestation(1, 2, own_->hash(2))}));
}

TEST_F(AttestorWithDevice, OpenBlocksAreSignedAfterARestart) {
    grow_to(2);
    restart();
    run_lanes();
    EXPECT_EQ(sent_after(20ms), "Attestations [1 2] to 2 3 4");
}

class AttestorWithBackup : public AttestorAlone {
  protected:
    void SetUp() override {
        start();
        context_->config.backup_before_signing = true;
        peer_->grow_to(9);
    }
    [[nodiscard]] BackupReach reach(uint64_t certified, uint64_t newest) const {
        return {.instance = context_->instance,
                .certified = {.height = Height(certified), .hash = peer_->hash(certified)},
                .newest = {.height = Height(newest), .hash = peer_->hash(newest)}};
    }
};

TEST_F(AttestorWithBackup, NothingIsSentOrCountedBeforeTheBackupHasTheBlock) {
    execute_to(3);
    receive(2, 1);
    receive(3, 1);
    run_lanes();
    EXPECT_EQ(sent_after(500ms), "");
    EXPECT_EQ(certified(), 0U);
    EXPECT_TRUE(attestor_->waits_for_backup());
    attestor_->on_backed_up(reach(0, 2));
    EXPECT_EQ(sent(), "Attestations [1 2] to 2 3 4");
    run_lanes();
    EXPECT_EQ(certified(), 1U);
    EXPECT_FALSE(attestor_->waits_for_backup());
    EXPECT_EQ(sent_after(500ms), "Retry 2 to 2 3 4");
}

TEST_F(AttestorWithBackup, ANodeThatWaitsRequestsTheCertificatesOfTheOthers) {
    execute_to(1);
    EXPECT_EQ(sent_after(500ms), "");
    EXPECT_EQ(sent_after(500ms), "CertificatesRequest 1 to 2");
    attestor_->on_certificates(NodeId(2), {{own_->certificate(1, {2, 3, 4})}});
    EXPECT_EQ(certified(), 1U);
}

TEST_F(AttestorWithBackup, OpenBlocksWaitAfterARestartToo) {
    grow_to(2);
    restart();
    receive(2, 1);
    receive(3, 1);
    run_lanes();
    EXPECT_EQ(certified(), 0U);
    EXPECT_EQ(sent_after(500ms), "");
    EXPECT_EQ(sent_after(500ms), "CertificatesRequest 1 to 2");
    attestor_->on_backed_up(reach(0, 2));
    EXPECT_EQ(sent(), "Attestations [1 2] to 2 3 4");
}

TEST_F(AttestorWithBackup, AnotherBlockOrInstanceInTheBackupDoesNotCount) {
    execute_to(2);
    BackupReach other = reach(0, 2);
    other.newest.hash = other_hash;
    attestor_->on_backed_up(other);
    other = reach(5, 5);
    other.instance = other_hash;
    attestor_->on_backed_up(other);
    EXPECT_EQ(sent_after(20ms), "");
}

TEST_F(AttestorWithBackup, AStoreThatIsBehindItsBackupIsNotHeldUp) {
    attestor_->on_backed_up(reach(1, 3));
    execute_to(2);
    EXPECT_EQ(sent_after(20ms), "Attestations [1] to 2 3 4");
    execute_to(4);
    EXPECT_EQ(sent_after(20ms), "Attestations [2] to 2 3 4; Attestations [3] to 2 3 4");
}

TEST_F(AttestorWithBackup, ADeviceSignsOnlyWhatTheBackupHas) {
    context_->config.voting_key = crypto::VotingKey(std::make_shared<KeyDevice>());
    execute_to(3);
    EXPECT_EQ(jobs(env::Lane::sign), 0U);
    attestor_->on_backed_up(reach(0, 2));
    run_lanes();
    EXPECT_EQ(sent_after(20ms), "Attestations [1 2] to 2 3 4");
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::attestor_tests

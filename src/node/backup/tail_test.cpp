// A writer copies a ledger that the test lets grow, crash and recover, and a replay restores it.
#include "ledger/recovery/recoveries.h"
#include "ledger/verify/verify.h"
#include "node/backup/tail_replay.h"
#include "node/backup/tail_writer.h"
#include "node/testing/one_part_test.h"

namespace holdfast::node::testing::one_part::tail_tests {
namespace {

using Store = std::shared_ptr<env::MemoryStore>;

template <class Value>
std::string_view name_of(const Result<Value>& result) {
    return result ? "ok" : result.error().code.name;
}

class Tail : public ::testing::Test {
  protected:
    void SetUp() override { found(EngineKind::raft); }
    void TearDown() override { portion_factor = 0; }

    void found(EngineKind engine) {
        genesis_.engine = engine;
        const Store empty = std::make_shared<env::MemoryStore>();
        ASSERT_TRUE(ledger::Ledger::create(*empty, genesis_));
        replace_store(empty);
        begin();
    }
    void replace_store(const Store& store) {
        own_.reset();
        store_ = store;
        own_.emplace(*store_, genesis_);
    }
    [[nodiscard]] Store copy() const { return env::copy_of(*store_); }
    /// Takes a base, and starts its tail.
    void begin() {
        base_ = copy();
        const Height settled = own_->reader().settled();
        ASSERT_TRUE(ledger::Ledger::open(*base_, genesis_).value()->roll_back(settled));
        segments_.clear();
        saved_ = encode_cursor(begin_tail(own_->reader(), "monday").value());
        restart_writer();
    }
    void restart_writer() { writer_.emplace(decode_cursor(saved_).value(), key_, options_, now_); }

    Result<std::optional<TailUpload>> next_after(Duration time) {
        now_ += time;
        auto next = writer_->next(own_->reader(), now_);
        if (next && *next && (*next)->is_new) saved_ = encode_cursor(writer_->cursor());
        return next;
    }
    /// Uploads all that is due after that time, and returns how many segments it was.
    size_t upload_after(Duration time = 60s) {
        const size_t before = segments_.size();
        for (auto next = next_after(time).value(); next; next = next_after({}).value()) {
            EXPECT_EQ(next->number, segments_.size() + 1);
            segments_.push_back(*next->bytes);
            writer_->on_stored();
        }
        return segments_.size() - before;
    }
    /// The heights that the writer reports, such as "2 of 3": certified, and all.
    [[nodiscard]] std::string reach() const {
        const BackupReach& it = writer_->reach();
        return fmt::format("{} of {}", it.certified.height, it.newest.height);
    }
    void add_certified(uint64_t count) {
        for (; count > 0; --count) own_->add_payment();
        own_->certify(own_->head());
    }
    void recover_without(uint64_t id) {
        chain::Recoveries all = ledger::recoveries(*store_);
        all.push_back(own_->recovery_without(id));
        ASSERT_TRUE(own_->ledger().adopt(all));
    }
    /// Changes a stored segment, and signs it again.
    void forge(size_t number, const std::function<void(Segment&)>& change) {
        Segment segment = decode_segment(segments_.at(number - 1)).value().segment;
        change(segment);
        segments_[number - 1] = encode_segment(segment, key_);
    }

    /// The restored height, and the name of the error if there is one.
    std::string restore(TailEnd end = TailEnd::certified,
                        std::optional<crypto::NodePublicKey> own_key = {}) {
        restored_ = env::copy_of(*base_);
        const auto replay = TailReplay::open(*restored_, genesis_, "monday", own_key).value();
        Status applied;
        for (size_t i = 0; applied && i < segments_.size(); ++i)
            applied = replay->apply(segments_[i]);
        const BlockId last = replay->finish(end).value();
        const ledger::LedgerView reader = ledger::reader_at_head(*restored_);
        EXPECT_EQ(reader.head(), last.height);
        EXPECT_EQ(ledger::verify(reader, genesis_, {}).problems, std::vector<std::string>{});
        if (applied) return fmt::format("{}", last.height);
        detail_ = applied.error().detail;
        return fmt::format("{} {}", last.height, applied.error().code.name);
    }
    [[nodiscard]] bool is_restored_whole() const {
        return std::ranges::all_of(
            std::array{env::Column::blocks, env::Column::certificates, env::Column::accounts},
            [this](env::Column it) {
                return restored_->fingerprint(it) == store_->fingerprint(it);
            });
    }

    chain::Genesis genesis_ = make_genesis(4);
    Store store_, base_, restored_;
    std::optional<TestLedger> own_;
    crypto::NodeKey key_{node_seed(1, 2)};
    TailOptions options_;
    Instant now_;
    Bytes saved_;
    std::optional<TailWriter> writer_;
    std::vector<Bytes> segments_;
    std::string detail_;
};

// ------------------------------------------------------------------------------ the usual course

TEST_F(Tail, OfANewLedgerRestoresTheSameStore) {
    EXPECT_EQ(upload_after(), 0U);
    add_certified(3);
    EXPECT_EQ(upload_after(), 1U);
    add_certified(2);
    EXPECT_EQ(upload_after(), 1U);
    EXPECT_EQ(reach(), "5 of 5");
    EXPECT_EQ(restore(), "5");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, BeginsAtTheCertifiedBlockOfItsBase) {
    add_certified(2);
    own_->add_payment();
    begin();
    EXPECT_EQ(reach(), "2 of 2");
    upload_after();
    EXPECT_EQ(restore(TailEnd::executed), "3");
}

TEST_F(Tail, HasBlocksBeforeTheirCertificates) {
    add_certified(1);
    own_->add_payment();
    upload_after();
    EXPECT_EQ(reach(), "1 of 2");
    EXPECT_EQ(restore(), "1");
    EXPECT_EQ(restore(TailEnd::executed), "2");
    own_->certify(2);
    EXPECT_EQ(upload_after(1s), 1U);
    EXPECT_EQ(restore(), "2");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, CountsABlockThatALaterCertificateCovers) {
    own_->grow_to(3);
    ledger::put_certificate(*store_, own_->certificate(3));
    ledger::vouch(*store_, Height(3));
    upload_after();
    EXPECT_EQ(restore(), "3");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, TakesPaymentsEachSecondAndEmptyBlocksEachMinute) {
    add_certified(1);
    EXPECT_EQ(upload_after({}), 1U);
    add_certified(1);
    EXPECT_EQ(upload_after(1s - moment), 0U);
    EXPECT_EQ(upload_after(moment), 1U);
    own_->grow_to(5);
    own_->certify(5);
    EXPECT_EQ(upload_after(60s - moment), 0U);
    EXPECT_EQ(writer_->lag(now_), Duration{});
    EXPECT_EQ(upload_after(moment), 1U);
}

TEST_F(Tail, TakesEmptyBlocksSoonIfSigningWaitsForThem) {
    options_.before_signing = true;
    restart_writer();
    own_->add();
    upload_after();
    own_->add();
    EXPECT_EQ(upload_after(200ms - moment), 0U);
    EXPECT_EQ(upload_after(moment), 1U);
}

TEST_F(Tail, TakesEmptyBlocksBeforeTheyArePruned) {
    own_->grow_to(80);
    own_->certify(80);
    upload_after();
    own_->ledger().prune(Height(10));
    own_->grow_to(86);
    EXPECT_EQ(upload_after(1s), 0U);
    own_->grow_to(87);
    EXPECT_EQ(upload_after(1s), 1U);
}

TEST_F(Tail, SendsABacklogInFullSegmentsWithoutAPause) {
    portion_factor = 1;
    own_->grow_to(9);
    EXPECT_EQ(upload_after(), 3U);
    own_->grow_to(11);
    own_->certify(11);
    EXPECT_EQ(upload_after(), 3U);
    EXPECT_EQ(restore(), "11");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, ClosesASegmentThatIsLarge) {
    while (own_->head() < 100)
        own_->ledger().execute({.height = Height(own_->head() + 1),
                                .time_ms = own_->time_ms,
                                .checkpoint = Bytes(checkpoint_bytes_max)});
    EXPECT_EQ(upload_after(), 2U);
    EXPECT_EQ(restore(TailEnd::executed), "100");
}

TEST_F(Tail, OfProofOfWorkHasOnlyFinalBlocks) {
    genesis_.pow = {.hashes = 8, .hashes_min = 2, .interval_ms = 1'000, .half_life_ms = 100'000};
    found(EngineKind::pow);
    own_->grow_to(5);
    ledger::put_final(*store_, Height(3));
    upload_after();
    EXPECT_EQ(reach(), "3 of 3");
    EXPECT_EQ(restore(), "3");
    EXPECT_EQ(ledger::reader_at_head(*restored_).final(), Height(3));
}

TEST_F(Tail, IsRefusedWhereItCannotWork) {
    EXPECT_EQ(name_of(check_tail_supported(genesis_, true)), "ok");
    genesis_.engine = EngineKind::pow;
    EXPECT_EQ(name_of(check_tail_supported(genesis_, false)), "ok");
    EXPECT_EQ(name_of(check_tail_supported(genesis_, true)), "backup.unsupported");
    genesis_.engine = EngineKind::hosted;
    EXPECT_EQ(name_of(check_tail_supported(genesis_, false)), "backup.unsupported");
}

// ------------------------------------------------------------------------------ uploads that fail

TEST_F(Tail, RepeatsOneSegmentWhileItsPlaceIsUnreachable) {
    add_certified(1);
    const TailUpload first = next_after({}).value().value();
    for (const Duration pause : {100ms, 200ms, 400ms, 800ms, 1600ms, 3200ms, 5000ms, 5000ms}) {
        writer_->on_failed(now_);
        add_certified(1);
        EXPECT_FALSE(next_after(pause - moment).value());
        const TailUpload again = next_after(moment).value().value();
        EXPECT_EQ(again.bytes, first.bytes);
        EXPECT_FALSE(again.is_new);
    }
    EXPECT_EQ(reach(), "0 of 0");
    EXPECT_EQ(writer_->lag(now_), 16'300ms);
    EXPECT_EQ(upload_after({}), 2U);
    EXPECT_EQ(writer_->lag(now_), Duration{});
    EXPECT_EQ(restore(), "9");
}

TEST_F(Tail, ContinuesAfterAnUploadFromBeforeTwoRestarts) {
    add_certified(1);
    segments_.push_back(*next_after({}).value()->bytes);
    for (int restarts = 0; restarts < 2; ++restarts) {
        restart_writer();
        add_certified(1);
        EXPECT_EQ(next_after({}).value()->number, 1U);
    }
    EXPECT_EQ(name_of(writer_->on_exists(segments_[0])), "ok");
    EXPECT_EQ(reach(), "1 of 1");
    EXPECT_EQ(upload_after({}), 1U);
    EXPECT_EQ(restore(), "3");
}

TEST_F(Tail, KnowsItsOwnSegmentThoughItCannotDecryptIt) {
    options_.encrypt = [](ByteView) { return to_bytes(std::string_view("secret")); };
    restart_writer();
    add_certified(1);
    EXPECT_EQ(text_of(*next_after({}).value()->bytes), "secret");
    EXPECT_EQ(name_of(writer_->on_exists(view_of("a twin's"))), "backup.needs_base");
    EXPECT_EQ(reach(), "0 of 0");
    EXPECT_EQ(name_of(writer_->on_exists(view_of("secret"))), "ok");
    EXPECT_EQ(reach(), "1 of 1");
}

TEST_F(Tail, HasASmallCursorThatShowsEachDamage) {
    for (int restarts = 0; restarts < 20; ++restarts) {
        own_->add();
        ASSERT_TRUE(next_after({}).value());
        restart_writer();
    }
    EXPECT_LT(saved_.size(), 2'500U);
    for (size_t at = 0; at < saved_.size(); ++at) {
        Bytes damaged = saved_;
        damaged[at] ^= 1;
        EXPECT_EQ(name_of(decode_cursor(damaged)), "backup.needs_base") << at;
        EXPECT_EQ(name_of(decode_cursor(ByteView(saved_).first(at))), "backup.needs_base") << at;
    }
}

// --------------------------------------------------------------------------- stores that change

TEST_F(Tail, WaitsForAStoreThatACrashHasSetBack) {
    const Store before = copy();
    own_->grow_to(5);
    own_->certify(2);
    upload_after();
    replace_store(before);
    own_->grow_to(1);
    EXPECT_EQ(upload_after(), 0U);
    EXPECT_EQ(reach(), "2 of 5");
    // The next attestation may need this, and the next block that attestation.
    own_->grow_to(3);
    EXPECT_EQ(upload_after(), 1U);
    EXPECT_EQ(reach(), "2 of 3");
    EXPECT_EQ(restore(TailEnd::executed), "5");
    own_->grow_to(6);
    own_->certify(6);
    upload_after();
    EXPECT_EQ(restore(), "6");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, FollowsARecoveryThatUsesHeightsAgain) {
    add_certified(2);
    const chain::Recovery recovery = own_->recovery_without(4);
    own_->grow_to(5);
    upload_after();
    ASSERT_TRUE(own_->ledger().adopt({recovery}));
    EXPECT_EQ(upload_after(1s), 1U);
    EXPECT_EQ(writer_->reach().instance, recovery.name());
    EXPECT_EQ(restore(TailEnd::executed), "2");
    own_->grow_to(4);
    own_->certify(4);
    upload_after();
    EXPECT_EQ(restore(), "4");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, FollowsTwoRecoveriesThatItHasMissed) {
    own_->grow_to(2);
    own_->certify(2);
    recover_without(4);
    own_->add();
    own_->certify(3);
    recover_without(3);
    own_->add();
    EXPECT_EQ(upload_after(), 3U);
    EXPECT_EQ(restore(TailEnd::executed), "4");
    EXPECT_EQ(ledger::recoveries(*restored_), ledger::recoveries(*store_));
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, ReachesARecoveryThatItsBaseAwaits) {
    const Store behind = copy();
    own_->grow_to(2);
    own_->certify(2);
    const chain::Recovery recovery = own_->recovery_without(4);
    replace_store(behind);
    ASSERT_TRUE(own_->ledger().adopt({recovery}));
    begin();
    own_->grow_to(2);
    replace_store(store_);
    own_->add();
    own_->certify(3);
    upload_after();
    EXPECT_EQ(restore(), "3");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, NeedsABaseIfTheStoreLacksTheRecoveryThatItsBaseAwaits) {
    const Store behind = copy();
    own_->grow_to(2);
    const chain::Recovery recovery = own_->recovery_without(4);
    const Store without_recovery = copy();
    replace_store(behind);
    ASSERT_TRUE(own_->ledger().adopt({recovery}));
    begin();
    replace_store(without_recovery);
    own_->add();
    EXPECT_EQ(name_of(next_after(60s)), "backup.needs_base");
}

TEST_F(Tail, ReplacesBlocksWithoutACertificate) {
    add_certified(1);
    own_->grow_to(4);
    upload_after();
    ASSERT_TRUE(own_->ledger().roll_back(Height(2)));
    ++own_->time_ms;
    own_->grow_to(4);
    upload_after();
    EXPECT_EQ(restore(TailEnd::executed), "4");
    EXPECT_TRUE(is_restored_whole());
}

TEST_F(Tail, NeedsABaseAfterARestartFromAnOlderBlock) {
    add_certified(1);
    const Store older = copy();
    add_certified(2);
    upload_after();
    replace_store(older);
    recover_without(4);
    EXPECT_EQ(name_of(next_after(60s)), "backup.needs_base");
}

TEST_F(Tail, NeedsABaseAfterARestartFromBeforeTwoRecoveries) {
    add_certified(1);
    const Store older = copy();
    add_certified(1);
    recover_without(4);
    recover_without(3);
    upload_after();
    replace_store(older);
    EXPECT_EQ(upload_after(), 0U);
    recover_without(4);
    EXPECT_EQ(name_of(next_after(60s)), "backup.needs_base");
}

TEST_F(Tail, NeedsABaseForAnotherHistory) {
    const Store empty = copy();
    add_certified(2);
    upload_after();
    replace_store(empty);
    own_->grow_to(2);
    EXPECT_EQ(name_of(next_after(60s)), "backup.needs_base");
}

TEST_F(Tail, NeedsABaseAfterPruningHasOvertakenIt) {
    add_certified(4);
    own_->ledger().prune(Height(3));
    EXPECT_EQ(name_of(next_after(60s)), "backup.needs_base");
    begin();
    add_certified(1);
    upload_after();
    EXPECT_EQ(restore(), "5");
}

// ------------------------------------------------------------------------------- bad segments

/// Three segments with two certified blocks each.
class BadTail : public Tail {
  protected:
    void SetUp() override {
        Tail::SetUp();
        for (int segments = 0; segments < 3; ++segments) {
            add_certified(2);
            upload_after();
        }
    }
};

TEST_F(BadTail, EndsBeforeADamagedSegment) {
    for (size_t at = 0; at < segments_[1].size(); at += 7) {
        Bytes damaged = segments_[1];
        damaged[at] ^= 1;
        EXPECT_EQ(name_of(decode_segment(damaged)), "backup.segment_damaged") << at;
    }
    segments_[1].pop_back();
    EXPECT_EQ(restore(), "2 backup.segment_damaged");
    EXPECT_TRUE(detail_.starts_with("segment 2: ")) << detail_;
    segments_[1].clear();
    EXPECT_EQ(restore(), "2 backup.segment_damaged");
}

TEST_F(BadTail, EndsBeforeAMissingSegment) {
    segments_.erase(segments_.begin() + 1);
    EXPECT_EQ(restore(), "2 backup.segment_missing");
    EXPECT_EQ(detail_, "segment 2: it is missing, though segment 3 is there");
}

TEST_F(BadTail, EndsBeforeAForeignSegment) {
    const Bytes intact = segments_[1];
    const auto restore_with = [&](const std::function<void(Segment&)>& change) {
        segments_[1] = intact;
        forge(2, change);
        return restore();
    };
    const std::string foreign = "2 backup.segment_foreign";
    EXPECT_EQ(restore_with([](Segment& it) { it.tail.genesis = other_hash; }), foreign);
    EXPECT_EQ(restore_with([](Segment& it) { it.tail.name = "tuesday"; }), foreign);
    EXPECT_EQ(restore_with([](Segment& it) { it.tail.base.hash = other_hash; }), foreign);
    EXPECT_EQ(restore_with([](Segment& it) { it.number = 1; }), foreign);
    EXPECT_EQ(restore_with([](Segment& it) { it.predecessor = other_hash; }), foreign);
    EXPECT_EQ(restore_with([](Segment& it) { it.instance = other_hash; }), foreign);
}

TEST_F(BadTail, EndsBeforeANewerFormat) {
    Bytes& bytes = segments_[2];
    bytes[0] = 2;
    bytes.resize(bytes.size() - crypto::NodeSignature::size_bytes);
    const Bytes signed_bytes =
        crypto::signing_bytes("segment", {}, 0, crypto::sha256(bytes).view());
    append(bytes, key_.sign(signed_bytes).view());
    EXPECT_EQ(restore(), "4 backup.segment_too_new");
}

TEST_F(BadTail, EndsBeforeABlockThatExecutesToAnotherHash) {
    forge(3, [](Segment& it) {
        it.blocks[1].transactions.clear();
        it.blocks[1].certificate.reset();
    });
    EXPECT_EQ(restore(TailEnd::executed), "5 backup.segment_damaged");
}

TEST_F(BadTail, EndsBeforeACertificateWithoutAQuorum) {
    forge(3, [](Segment& it) { it.blocks[1].certificate->signatures.resize(1); });
    EXPECT_EQ(restore(), "5 backup.segment_damaged");
}

TEST_F(BadTail, NeverReplacesACertifiedBlock) {
    own_->add();
    upload_after();
    forge(4, [this](Segment& it) {
        it.blocks = own_->blocks(6, 6);
        it.blocks[0].header.beneficiary = account(7);
    });
    EXPECT_EQ(restore(TailEnd::executed), "6 backup.segment_foreign");
}

TEST_F(BadTail, EndsBeforeARecoveryWithoutApprovals) {
    recover_without(4);
    upload_after();
    forge(4, [](Segment& it) { it.recovery->approvals.resize(1); });
    EXPECT_EQ(restore(), "6 backup.segment_damaged");
    EXPECT_TRUE(ledger::recoveries(*restored_).empty());
}

TEST_F(Tail, OfAStrangerCountsOnlyAsFarAsItIsCertified) {
    key_ = crypto::NodeKey(node_seed(9, 2));
    restart_writer();
    add_certified(1);
    own_->add();
    upload_after();
    EXPECT_EQ(restore(TailEnd::executed), "1");
    EXPECT_EQ(restore(TailEnd::executed, key_.public_key()), "2");
}

TEST_F(Tail, OfAMemberThatLeavesCountsToItsEnd) {
    key_ = crypto::NodeKey(node_seed(4, 2));
    restart_writer();
    own_->add_removal_of(4);
    upload_after();
    own_->add();
    upload_after();
    EXPECT_EQ(restore(TailEnd::executed), "2");
}

TEST_F(Tail, CannotCertifyAChangeOfMembersByTheNewMembers) {
    own_->add_removal_of(4);
    own_->add();
    upload_after();
    forge(1, [this](Segment& it) { it.blocks[1].certificate = own_->certificate(2); });
    EXPECT_EQ(restore(), "0");
}

}  // namespace
}  // namespace holdfast::node::testing::one_part::tail_tests

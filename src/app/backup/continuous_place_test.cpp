// A continuous backup gives back every block that any of its bases and tails still has, and names
// what is damaged.
#include "app/backup/continuous_place.h"

#include "age/file.h"
#include "app/backup/testing/growing_ledger.h"
#include "app/config/development.h"
#include "ledger/recovery/recoveries.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

constexpr WallMillis month_ms = uint64_t{31} * 24 * 3600 * 1000;

/// A bucket cannot list names, and can fail.
class Unlisted final : public storage::Objects {
  public:
    explicit Unlisted(storage::Objects& folder) : folder_(folder) {}
    Status put(const std::string& name, ByteView bytes) override {
        return folder_.put(name, bytes);
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        if (++requests == failing) return fail(storage::errc::bucket_unreachable);
        return folder_.get(name);
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string&) override {
        return std::nullopt;
    }

    size_t requests = 0, failing = 0;

  private:
    storage::Objects& folder_;
};

class ContinuousPlace : public GrowingLedger {
  protected:
    struct Tail {
        BackupBase base;
        node::TailWriter writer;
        uint64_t bytes = 0;
    };

    void SetUp() override {
        GrowingLedger::SetUp();
        ASSERT_TRUE(open_continuous(*place, chain::genesis_hash(genesis), NodeId(1), now_ms));
        grow(2);
    }
    Tail begin() {
        const auto cursor =
            node::begin_tail(ledger::LedgerView(open_store()->snapshot()), new_tail_name(++now_ms));
        auto origin = origin_of(node).value();
        node::TailOptions options{.interval = {}, .empty_interval = {}};
        if (cipher != nullptr)
            options.encrypt = [this](ByteView segment) { return cipher->encrypt(segment); };
        const crypto::NodeKey key(read_keys(node, genesis)->transport);
        return {.base = add_base(*place, cursor.value(), origin, now_ms, cipher).value(),
                .writer = node::TailWriter(*cursor, key, options, Instant{})};
    }
    /// Each segment gets one new block.
    void append(Tail& tail, int segments, bool are_certified = true) {
        const auto store = open_store();
        for (; segments > 0; --segments) {
            grow(*store, 1, are_certified);
            const auto upload =
                tail.writer.next(ledger::reader_at_head(*store), Instant{})->value();
            ASSERT_EQ(put(tail, upload), std::nullopt);
            tail.writer.on_stored();
            tail.bytes += upload.bytes->size();
        }
    }
    std::optional<Bytes> put(const Tail& tail, const node::TailUpload& upload) {
        return put_segment(*place, tail.writer.cursor(), upload, tail.bytes, ++now_ms,
                           cipher != nullptr)
            .value();
    }
    static std::string segment_of(const Tail& tail, uint64_t number) {
        return fmt::format("{}/{}", tail_folder_of(tail.base).path, number);
    }
    void damage(const std::string& name) const {
        Bytes bytes = place->get(name)->value();
        bytes[bytes.size() / 2] ^= 1;
        ASSERT_TRUE(place->put(name, bytes));
    }
    void damage(const BackupBase& base) const {
        const std::string hex = to_hex(base.backup.chunks.front().view());
        damage(fmt::format("{}/chunks/{}/{}", base.month, hex.substr(0, 2), hex));
    }
    /// Returns the removed months, and notes all outcomes.
    std::vector<std::string> remove_old(const Tail& current, uint64_t kept,
                                        bool keeps_all_blocks = true) {
        std::vector<std::string> removed;
        EXPECT_TRUE(remove_old_months(*place, current.base, {kept, keeps_all_blocks},
                                      [&](const std::string& month, OldMonth outcome) {
                                          outcomes[month] = outcome;
                                          if (outcome == OldMonth::removed)
                                              removed.push_back(month);
                                      }));
        return removed;
    }
    void add_nightly_backup(const std::string& month) const {
        auto origin = origin_of(node).value();
        ASSERT_TRUE(
            add_backup(*storage::objects_in(*place, month), origin, now_ms, [](uint64_t) {}));
    }
    /// The operator restarts the ledger at its newest block.
    void restart_ledger() const {
        const auto store = open_store();
        const auto ledger = ledger::Ledger::open(*store, genesis).value();
        chain::Recovery next{.instance = ledger->instance(),
                             .certified = ledger->head(),
                             .height = ledger->head(),
                             .block = ledger->head_block().hash,
                             .between = {Hash32{new_node_key().bytes}},
                             .members = ledger->members()};
        ++next.members.epoch;
        next.approvals = {
            crypto::sign(chain::digest_of_text(next.text()), development_accounts()[0].key)
                .value()};
        const Status adopted = ledger->adopt({next});
        ASSERT_TRUE(adopted) << describe(adopted.error());
    }

    std::map<std::string, OldMonth> outcomes;
};

TEST_F(ContinuousPlace, RestoresTheBaseAndItsTail) {
    EXPECT_EQ(restored(), "backup.missing");
    Tail tail = begin();
    EXPECT_EQ(restored(), "block 2");
    append(tail, 40);
    append(tail, 2, false);
    EXPECT_EQ(restored(), "block 42");
    EXPECT_EQ(restored(TailEnd::executed), "block 44");
    EXPECT_EQ(restore({.place = place_name + "/2027-01"})->manifest.height, Height(42));
    EXPECT_EQ(genesis_of_backup({.place = place_name}), chain::genesis_hash(genesis));
    const TailExtent extent = find_tail_extent(*place, tail.base).value();
    EXPECT_EQ(extent.segments, 42U);
    EXPECT_EQ(extent.last.tail_bytes, tail.bytes);
}

TEST_F(ContinuousPlace, NeedsAnIdentityOnlyForARestore) {
    cipher = &for_identities;
    Tail tail = begin();
    append(tail, 3);
    EXPECT_EQ(restored(), "block 5");
    EXPECT_EQ(restore({.place = place_name}).error().code, errc::backup_locked);
    EXPECT_EQ(
        restore({.place = place_name, .identities = {{Hash32{new_node_key().bytes}}}}).error().code,
        age::errc::wrong_identity);
    EXPECT_TRUE(check_base(*place, tail.base));
    EXPECT_TRUE(check_segments(*place, tail_folder_of(tail.base), 1, 3));
    const Bytes stored = place->get(segment_of(tail, 1))->value();
    EXPECT_FALSE(text_of(stored).contains(text_of(chain::genesis_hash(genesis).view())));
}

TEST_F(ContinuousPlace, RestoresAllBlocksBeforeABadSegment) {
    Tail other = begin();
    Tail tail = begin();
    append(tail, 8);
    append(other, 1);
    const Bytes foreign = place->get(segment_of(other, 1))->value();
    ASSERT_TRUE(place->remove(segment_of(other, 1)));
    damage(segment_of(tail, 8));
    EXPECT_EQ(restored(), "block 9, backup.segment_damaged");
    ASSERT_TRUE(place->remove(segment_of(tail, 6)));
    EXPECT_EQ(restored(), "block 7, backup.segment_missing");
    ASSERT_TRUE(place->put(segment_of(tail, 4), place->get(segment_of(tail, 3))->value()));
    EXPECT_EQ(restored(), "block 5, backup.segment_foreign");
    ASSERT_TRUE(place->put(segment_of(tail, 2), foreign));
    EXPECT_EQ(restored(), "block 3, backup.segment_foreign");

    // A fitting label does not help.
    const SegmentLabel label = get_segment(*place, tail_folder_of(tail.base), 1)->label;
    ASSERT_TRUE(place->put(segment_of(tail, 1),
                           encode_stored_segment(label, decode_stored_segment(foreign)->content)));
    EXPECT_EQ(restored(), "block 2, backup.segment_foreign");
}

// A lifecycle rule deletes the oldest objects.
TEST_F(ContinuousPlace, FindsSegmentsBeyondALongGap) {
    Tail tail = begin();
    append(tail, 70);
    for (uint64_t number = 1; number <= 50; ++number)
        ASSERT_TRUE(place->remove(segment_of(tail, number)));
    EXPECT_EQ(restored(), "block 2, backup.segment_missing");
    Unlisted bucket(*place);
    EXPECT_EQ(find_tail_extent(bucket, tail.base)->segments, 70U);
}

TEST_F(ContinuousPlace, FindsAGapThatIsLongerThanTheRest) {
    Tail tail = begin();
    append(tail, 30);
    Unlisted bucket(*place);
    EXPECT_TRUE(check_seventh(bucket, tail.base, 30, 0));
    for (uint64_t number = 3; number <= 28; ++number)
        ASSERT_TRUE(place->remove(segment_of(tail, number)));
    EXPECT_EQ(restored(), "block 4, backup.segment_missing");
    for (uint64_t day = 0; day < 7; ++day)
        EXPECT_EQ(check_seventh(bucket, tail.base, 30, day).error().code,
                  node::errc::segment_missing);
}

TEST_F(ContinuousPlace, KeepsTheBlocksOfOneTailIfAnotherBreaks) {
    Tail broken = begin();
    Tail sound = begin();
    remember();
    const WallMillis before_ms = now_ms;
    append(sound, 4, false);
    go_back();
    now_ms = before_ms;
    append(broken, 1);  // the same block 3, but with its certificate
    append(broken, 5, false);
    ASSERT_TRUE(place->remove(segment_of(broken, 2)));
    EXPECT_EQ(restored(TailEnd::executed), "block 6, backup.segment_missing");
    EXPECT_EQ(restored(), "block 3, backup.segment_missing");
}

TEST_F(ContinuousPlace, DoesWithoutAnOlderTailForOtherRecipients) {
    const age::Identity other{Hash32{new_node_key().bytes}};
    const PartCipher for_other({other.recipient()}, Hash32{new_node_key().bytes});
    cipher = &for_other;
    Tail old = begin();
    append(old, 1);
    cipher = &for_identities;
    begin();
    cipher = &for_other;
    append(old, 2);
    EXPECT_EQ(restored(), fmt::format("block 3, {}", age::errc::wrong_identity.name));
    EXPECT_EQ(restore({.place = place_name, .identities = {identities[0], other}})->manifest.height,
              Height(5));
}

TEST_F(ContinuousPlace, RestoresTheHistoryThatWasWrittenLastAndNamesTheOther) {
    remember();
    grow(6);
    restart_ledger();
    Tail abandoned = begin();
    append(abandoned, 2);
    go_back();
    restart_ledger();
    Tail current = begin();
    const auto expect = [&](const std::string& name, uint64_t height, const Tail& other) {
        const auto made = restore({.place = place_name, .name = name});
        ASSERT_TRUE(made) << describe(made.error());
        EXPECT_EQ(made->manifest.height, Height(height));
        EXPECT_FALSE(made->early_end);
        ASSERT_EQ(made->skipped.size(), 1U);
        EXPECT_EQ(made->skipped[0].code, ledger::errc::histories_conflict);
        EXPECT_TRUE(made->skipped[0].detail.ends_with("--name " + other.base.backup.name));
    };
    expect("", 2, abandoned);
    append(current, 3);
    expect("", 5, abandoned);
    expect(current.base.backup.name, 5, abandoned);
    expect(abandoned.base.backup.name, 10, current);
    damage(current.base);
    EXPECT_EQ(restored(), "backup.damaged");
}

TEST_F(ContinuousPlace, ReportsThatAMissingOrEmptyFolderMayBeUnmounted) {
    const std::string mount_point = folder / "disk";
    EXPECT_TRUE(restore({.place = mount_point}).error().detail.contains("mount that"));
    std::filesystem::create_directory(mount_point);
    EXPECT_TRUE(restore({.place = mount_point}).error().detail.contains("mount that"));
    EXPECT_TRUE(restore({.place = place_name}).error().detail.contains("no complete base yet"));
}

TEST_F(ContinuousPlace, UsesAnOldTailThatIsAheadOfTheNewBase) {
    Tail old = begin();
    append(old, 2);
    const Tail newer = begin();
    append(old, 2);
    EXPECT_EQ(restored(), "block 6");
    EXPECT_EQ(restore({.place = place_name})->name, newer.base.backup.name);
}

TEST_F(ContinuousPlace, IsNotSetBackByANodeThatHasLostItsData) {
    remember();
    Tail tail = begin();
    append(tail, 5);
    go_back();
    now_ms += month_ms;
    const Tail stale = begin();
    EXPECT_TRUE(remove_old(stale, 1).empty());
    EXPECT_EQ(outcomes.at("2027-01"), OldMonth::kept_for_later_blocks);
    EXPECT_EQ(restored(), "block 7");
}

TEST_F(ContinuousPlace, LosesNoBlockWithTheNewestBase) {
    Tail old = begin();
    append(old, 2);
    now_ms += month_ms;
    Tail newer = begin();
    append(newer, 3);
    damage(newer.base);
    const auto made = restore({.place = place_name});
    ASSERT_TRUE(made) << describe(made.error());
    EXPECT_EQ(made->name, old.base.backup.name);
    ASSERT_EQ(made->skipped.size(), 1U);
    EXPECT_TRUE(made->skipped[0].detail.contains(newer.base.backup.name));
    EXPECT_EQ(restored(), "block 7");
    ASSERT_TRUE(place->remove("2027-02/backups/" + newer.base.backup.name));
    EXPECT_EQ(restored(), "block 7");
    damage(old.base);
    EXPECT_EQ(restored(), "backup.damaged");
}

TEST_F(ContinuousPlace, ReportsBlocksThatOnlyADamagedBaseHad) {
    Tail old = begin();
    append(old, 2);
    grow(3);
    damage(begin().base);
    EXPECT_EQ(restored(), "block 4, backup.damaged");
}

TEST_F(ContinuousPlace, IsFoundWithoutAListingYearsLaterAndAfterTheLossOfAnyList) {
    Tail tail = begin();
    append(tail, 5);
    Unlisted bucket(*place);
    for (const std::string name : {"continuous.txt", "2027-01/latest", "2027-01/bases.json"}) {
        const Bytes kept = place->get(name)->value();
        ASSERT_TRUE(place->remove(name));
        const auto found = find_continuous(bucket, now_ms + 40 * month_ms).value();
        ASSERT_TRUE(found && found->bases.size() == 1) << name;
        EXPECT_EQ(find_tail_extent(bucket, found->bases[0])->last.reach.newest, Height(7));
        ASSERT_TRUE(place->put(name, kept));
    }
}

TEST_F(ContinuousPlace, NeverTakesAFailedRequestForTheEnd) {
    Tail tail = begin();
    append(tail, 5);
    Unlisted bucket(*place);
    const auto read = [&]() -> Result<TailExtent> {
        const auto found = TRY(find_continuous(bucket, now_ms));
        return find_tail_extent(bucket, found.value().bases.at(0));
    };
    ASSERT_TRUE(read());
    const size_t requests = bucket.requests;
    for (bucket.failing = 1; bucket.failing <= requests; ++bucket.failing) {
        bucket.requests = 0;
        const auto extent = read();
        ASSERT_FALSE(extent) << bucket.failing;
        EXPECT_EQ(extent.error().code, storage::errc::bucket_unreachable);
    }
}

TEST_F(ContinuousPlace, NeverReplacesASegment) {
    Tail tail = begin();
    grow(1);
    auto upload =
        tail.writer.next(ledger::LedgerView(open_store()->snapshot()), Instant{})->value();
    const Bytes first = *upload.bytes;
    EXPECT_EQ(put(tail, upload), std::nullopt);
    upload.bytes = make_buffer(Bytes{1});
    EXPECT_EQ(put(tail, upload), first);
    EXPECT_EQ(restored(), "block 3");
}

TEST_F(ContinuousPlace, BelongsToOneNode) {
    const Hash32 ledger = chain::genesis_hash(genesis);
    const Tail tail = begin();
    const auto again = open_continuous(*place, ledger, NodeId(1), now_ms).value();
    EXPECT_NE(find_base(again, tail.writer.cursor().tail.name), nullptr);
    EXPECT_EQ(open_continuous(*place, ledger, NodeId(2), now_ms).error().code,
              errc::backup_not_empty);
    EXPECT_EQ(open_continuous(*place, Hash32{}, NodeId(1), now_ms).error().code,
              errc::backup_not_empty);
    EXPECT_EQ(open_continuous(*storage::objects_in(*place, "2027-01"), ledger, NodeId(1), now_ms)
                  .error()
                  .code,
              errc::backup_not_empty);
}

TEST_F(ContinuousPlace, TakesANewBaseThoughTheLastListIsDamaged) {
    Tail old = begin();
    ASSERT_TRUE(place->put("2027-01/backups/" + old.base.backup.name, view_of("{")));
    Tail newer = begin();
    append(newer, 1);
    EXPECT_EQ(restored(), "block 3");
}

TEST_F(ContinuousPlace, NeedsABaseForAMonthForOtherRecipientsAndForALongTail) {
    const BackupBase base = begin().base;
    EXPECT_FALSE(is_base_due(base, 1 << 20, now_ms, nullptr));
    EXPECT_TRUE(is_base_due(base, 1 << 30, now_ms, nullptr));
    EXPECT_TRUE(is_base_due(base, 0, now_ms + month_ms, nullptr));
    EXPECT_TRUE(is_base_due(base, 0, now_ms, &for_identities));
}

TEST_F(ContinuousPlace, RemovesOldMonthsOnlyForASoundBase) {
    for (int month = 0; month < 2; ++month, now_ms += 2 * month_ms) {
        Tail tail = begin();
        append(tail, 1);
    }
    const Tail current = begin();
    EXPECT_TRUE(remove_old(current, 0).empty());
    EXPECT_TRUE(remove_old(current, 3).empty());
    EXPECT_EQ(remove_old(current, 2), std::vector<std::string>{"2027-01"});
    damage(current.base);
    EXPECT_EQ(
        remove_old_months(*place, current.base, {.months_kept = 1}, [](const auto&, OldMonth) {})
            .error()
            .code,
        errc::backup_damaged);
    EXPECT_EQ(place->names_in("")->value(),
              (std::vector<std::string>{"2027-03", "2027-05", "continuous.txt"}));
}

TEST_F(ContinuousPlace, RefusesANewPlaceWithOtherBackupsInAMonth) {
    const auto open = [&](storage::Objects& objects) {
        return open_continuous(objects, chain::genesis_hash(genesis), NodeId(1), now_ms);
    };
    ASSERT_TRUE(place->remove("continuous.txt"));
    add_nightly_backup("2027-01");
    Unlisted bucket(*place);
    EXPECT_EQ(open(*place).error().code, errc::backup_not_empty);
    EXPECT_EQ(open(bucket).error().code, errc::backup_not_empty);

    // A place that has only lost its marker is not new.
    ASSERT_TRUE(place->remove_all("2027-01"));
    begin();
    EXPECT_TRUE(open(*place));
}

TEST_F(ContinuousPlace, RemovesAMonthWithoutBasesOnlyIfItIsItsOwn) {
    add_nightly_backup("2026-12");
    ASSERT_TRUE(place->put("2026-11/tail/5f/1", view_of("of an interrupted base")));
    ASSERT_TRUE(place->put("2026-10/removing", {}));
    EXPECT_EQ(remove_old(begin(), 1), (std::vector<std::string>{"2026-11", "2026-10"}));
    EXPECT_EQ(place->names_in("")->value(),
              (std::vector<std::string>{"2026-12", "2027-01", "continuous.txt"}));
    EXPECT_TRUE(restore({.place = place_name + "/2026-12"}));
}

TEST_F(ContinuousPlace, KeepsTheMonthWithBlocksThatASnapshotSkipped) {
    begin();
    now_ms += month_ms;
    Tail current = begin();
    current.base.backup.first_block = Height(2);
    EXPECT_TRUE(remove_old(current, 1).empty());
    EXPECT_EQ(outcomes.at("2027-01"), OldMonth::kept_for_earlier_blocks);
    EXPECT_EQ(remove_old(current, 1, false), std::vector<std::string>{"2027-01"});
}

TEST_F(ContinuousPlace, RefusesPlainTextAfterAnInterruptedEncryptedBase) {
    EXPECT_TRUE(check_encryption(*place, {}, false, now_ms));
    auto origin = origin_of(node).value();
    origin.next = []() -> Result<std::optional<Bytes>> { return fail(storage::errc::cannot_read); };
    const node::TailCursor begun{.tail = {.name = new_tail_name(now_ms)}};
    ASSERT_FALSE(add_base(*place, begun, origin, now_ms, &for_identities));
    Unlisted bucket(*place);
    EXPECT_EQ(check_encryption(*place, {}, false, now_ms).error().code, errc::no_recipient);
    EXPECT_EQ(check_encryption(bucket, {}, false, now_ms + month_ms).error().code,
              errc::no_recipient);
    EXPECT_TRUE(check_encryption(*place, {}, true, now_ms));
}

TEST(StoredSegment, ShowsEveryChangeAndEveryCut) {
    const Bytes whole = encode_stored_segment({.tail = "t", .number = 7}, view_of("content"));
    EXPECT_EQ(decode_stored_segment(whole)->label.number, 7U);
    for (size_t at = 0; at < whole.size(); ++at) {
        Bytes changed = whole;
        changed[at] ^= 1;
        EXPECT_EQ(decode_stored_segment(changed).error().code, node::errc::segment_damaged);
        EXPECT_EQ(decode_stored_segment(ByteView(whole).first(at)).error().code,
                  node::errc::segment_damaged);
    }
}

}  // namespace
}  // namespace holdfast::app

// Backups that are interrupted at every step: what looks complete is complete, no earlier backup is
// harmed, and the next one works.
#include "app/backup/backup_file.h"
#include "app/backup/backup_origin.h"
#include "app/backup/vault.h"
#include "app/backup/vault_entry.h"
#include "app/testing/stopped_nodes.h"
#include "storage/store_copy.h"

namespace holdfast::app::test::backups {
namespace {

void ignore_progress(uint64_t /*bytes*/) {}

/// A bucket, which cannot list names. One request fails, before or after it has had its effect.
class FailingBucket final : public storage::Objects {
  public:
    Status put(const std::string& name, ByteView bytes) override {
        const bool fails = ++requests == failing;
        ++puts;
        const bool is_kept = forgets.empty() || !name.starts_with(forgets);
        if (is_kept && (!fails || is_response_lost)) objects[name] = to_bytes(bytes);
        return fails ? Status(fail(storage::errc::bucket_unreachable)) : Status();
    }
    Result<std::optional<Bytes>> get(const std::string& name) override {
        if (++requests == failing) return fail(storage::errc::bucket_unreachable);
        const auto found = objects.find(name);
        return found == objects.end() ? std::nullopt : std::optional(found->second);
    }
    Result<std::optional<std::vector<std::string>>> names_in(const std::string&) override {
        return std::nullopt;
    }

    std::map<std::string, Bytes> objects;
    size_t requests = 0, puts = 0, failing = 0;
    std::string forgets;  ///< it confirms objects whose names start so, and does not store them
    bool is_response_lost = false;
};

class InterruptedBackups : public StoppedNodes {
  protected:
    void SetUp() override {
        ASSERT_DONE(init_ledger(ledger_of(1)));
        grow(3);
        fs::create_directory(place);
    }

    /// Records of the given size that differ by `version` in one of them.
    static std::vector<Bytes> records_of(uint64_t version, uint64_t count) {
        constexpr size_t value_bytes = 600 << 10;  // so each ends a chunk
        std::vector<Bytes> records;
        for (uint64_t i = 0; i < count; ++i) {
            ByteWriter out;
            out.u8(static_cast<uint8_t>(env::Column::code));
            out.bytes(Bytes{static_cast<uint8_t>(i)});
            const bool differs = i == version % count;
            out.bytes(Bytes(i + 1 < count ? value_bytes : 9,
                            differs ? static_cast<uint8_t>(version) : 0));
            records.push_back(out.take());
        }
        return records;
    }

    /// The time of a backup is the version of its records.
    Status add(storage::Objects& vault, uint64_t version) {
        BackupOrigin origin{.genesis = first, .config = node};
        origin.next = [records = records_of(version, record_count),
                       at = size_t{0}]() mutable -> Result<std::optional<Bytes>> {
            return at < records.size() ? std::optional(records[at++]) : std::nullopt;
        };
        TRY(add_backup(vault, origin, version, ignore_progress, is_encrypted ? &cipher : nullptr));
        return {};
    }

    /// Reads every backup that is listed, and compares it with its records.
    std::set<uint64_t> versions_in(const std::shared_ptr<storage::Objects>& vault) {
        std::set<uint64_t> versions;
        const auto list = list_backups(*vault);
        EXPECT_TRUE(list || list.error().code == errc::no_backup) << describe(list.error());
        for (const VaultBackup& listed : list.value_or(BackupList{}).backups) {
            const auto backup = find_backup(*vault, listed.name, identities);
            auto origin = backup ? origin_in_vault(vault, *backup, identities)
                                 : std::unexpected(backup.error());
            Bytes found, expected;
            const auto take = [&](ByteView piece) { return append(found, piece), Status(); };
            const Status read =
                origin ? each_piece(*origin, take) : std::unexpected(origin.error());
            EXPECT_TRUE(read) << listed.name << ": " << describe(read.error());
            for (const Bytes& record : records_of(listed.time_ms, record_count))
                append(expected, record);
            EXPECT_TRUE(found == expected) << listed.name;
            versions.insert(listed.time_ms);
        }
        return versions;
    }

    /// Versions from 1 to `promised` were reported as complete.
    void expect_usable(const std::shared_ptr<storage::Objects>& vault, uint64_t promised) {
        constexpr uint64_t next = 9;
        if (promised > 0) ASSERT_DONE(find_backup(*vault, {}));
        versions_in(vault);
        ASSERT_DONE(add(*vault, next));
        const std::set<uint64_t> versions = versions_in(vault);
        for (uint64_t version = 1; version <= promised; ++version)
            EXPECT_TRUE(versions.contains(version)) << version;
        EXPECT_EQ(find_backup(*vault, {}).value().time_ms, next);
        EXPECT_TRUE(list_backups(*vault).value().problems.empty());
    }

    void use_node() {
        first = genesis();
        node = config();
    }

    void interrupt_vault() {
        use_node();
        const Interruptions run(place, [&] {
            const auto vault = storage::open_objects(place / "vault").value();
            ASSERT_DONE(add(*vault, 1));
            Interruptions::promise();
            ASSERT_DONE(add(*vault, 2));
        });
        const auto check = [&](const Leftover& left) {
            const bool has_parts = std::ranges::any_of(left.image, [](const auto& one) {
                return one.first.starts_with("vault/chunks/") && one.second.bytes != nullptr;
            });
            EXPECT_EQ(left.has("vault/encrypted.txt") && has_parts, is_encrypted && has_parts);
            expect_usable(storage::open_objects(place / "vault").value(), left.promises);
        };
        run.each(check, inner_paths);
    }

    const fs::path place = outside.path() / "place";
    const age::Identities identities{{Hash32{{1}}}};
    const PartCipher cipher{{identities[0].recipient()}, Hash32{{2}}};
    bool is_encrypted = false;
    uint64_t record_count = 2;
    chain::Genesis first;
    Config node;
};

TEST_F(InterruptedBackups, AFolderWithSettingsIsACompleteBackup) {
    const Interruptions run(place, [&] {
        auto origin = origin_of(config()).value();
        ASSERT_DONE(write_backup(place / "backup", origin, ignore_progress));
    });
    const auto check = [&](const Leftover& left) {
        if (!left.has("backup/config.toml")) {
            EXPECT_EQ(left.promises, 0U);
            EXPECT_TRUE(is_unfinished(place / "backup") || check_empty(place / "backup"));
            return;
        }
        const auto settings = read_config(place / "backup/config.toml");
        ASSERT_TRUE(settings) << describe(settings.error());
        expect_sound(*settings, Height(3), false);
        EXPECT_TRUE(is_restored(place / "backup/data"));
        EXPECT_TRUE(left.has("backup/README.txt"));
    };
    run.each(check, inner_paths);
}

TEST_F(InterruptedBackups, AVaultStaysUsable) {
    interrupt_vault();
}

TEST_F(InterruptedBackups, AnEncryptedVaultStaysUsable) {
    is_encrypted = true;
    interrupt_vault();
}

TEST_F(InterruptedBackups, ABucketStaysUsableWhicheverRequestFails) {
    use_node();
    for (const int variant : {0, 1, 2, 3}) {
        is_encrypted = variant / 2 == 1;
        for (size_t failing = 1, requests = 1; failing <= requests && !HasFailure(); ++failing) {
            SCOPED_TRACE(fmt::format("variant {}, request {}", variant, failing));
            const auto bucket = std::make_shared<FailingBucket>();
            bucket->failing = failing;
            bucket->is_response_lost = variant % 2 == 1;
            uint64_t promised = 0;
            while (promised < 2 && add(*bucket, promised + 1)) ++promised;
            requests = promised == 2 ? bucket->requests : failing + 1;
            bucket->failing = 0;
            expect_usable(bucket, promised);
        }
    }
}

// More parts than go between two notes of an unfinished backup, and a version that comes back.
TEST_F(InterruptedBackups, ALargeBackupContinuesAfterEachOfSeveralFailures) {
    use_node();
    record_count = 40;
    const auto bucket = std::make_shared<FailingBucket>();
    for (const size_t requests : {size_t{38}, size_t{6 + 32}}) {  // 32 parts are read again
        bucket->failing = bucket->requests + requests;
        EXPECT_FALSE(add(*bucket, 1));
    }
    const size_t before = bucket->puts;
    ASSERT_DONE(add(*bucket, 1));
    EXPECT_LT(bucket->puts - before, 20U) << "noted parts are not sent again";
    EXPECT_EQ(versions_in(bucket), std::set<uint64_t>{1});
}

TEST_F(InterruptedBackups, PartsThatTheBucketHasLostAreSentAgain) {
    use_node();
    record_count = 4;
    for (const int variant : {0, 1, 2, 3}) {
        SCOPED_TRACE(variant);
        is_encrypted = variant / 2 == 1;
        const auto bucket = std::make_shared<FailingBucket>();
        ASSERT_DONE(add(*bucket, 1));
        const auto is_part = [](const auto& one) { return one.first.starts_with("chunks/"); };
        if (variant % 2 == 0) std::erase_if(bucket->objects, is_part);
        for (auto& one : bucket->objects)
            if (is_part(one)) one.second.back() ^= 1;
        ASSERT_DONE(add(*bucket, 2));
        const VaultBackup newest = find_backup(*bucket, {}, identities).value();
        EXPECT_EQ(newest.time_ms, 2U);
        ASSERT_DONE(check_backup(*bucket, newest, ignore_progress, identities));
    }
}

TEST_F(InterruptedBackups, PartsOfAnUnfinishedBackupMayBeLostToo) {
    use_node();
    record_count = 40;
    const auto bucket = std::make_shared<FailingBucket>();
    bucket->failing = 38;
    EXPECT_FALSE(add(*bucket, 1));
    ASSERT_FALSE(read_noted(bucket->objects.at("unfinished")).parts.empty());
    std::erase_if(bucket->objects, [](const auto& one) { return one.first != "unfinished"; });
    ASSERT_DONE(add(*bucket, 1));
    EXPECT_EQ(versions_in(bucket), std::set<uint64_t>{1});
}

TEST_F(InterruptedBackups, ABackupFailsIfItsListCannotBeReadBack) {
    use_node();
    for (const auto* forgotten : {"backups/", "latest"}) {
        SCOPED_TRACE(forgotten);
        const auto bucket = std::make_shared<FailingBucket>();
        ASSERT_DONE(add(*bucket, 1));
        bucket->forgets = forgotten;
        const Status added = add(*bucket, 2);
        ASSERT_FALSE(added);
        EXPECT_EQ(added.error().code, errc::backup_damaged);
        bucket->forgets.clear();
        expect_usable(bucket, 1);
    }
}

TEST_F(InterruptedBackups, AFileHasItsNameOnceItIsComplete) {
    use_node();
    const auto back_up = [&] {
        BackupFile file(NewFile::create(place / "backup.age", {identities[0].recipient()}).value(),
                        1);
        ASSERT_DONE(add(file, 1));
        ASSERT_DONE(file.finish());
    };
    record_count = 5;  // several writes
    const Interruptions run(place, back_up);
    run.each([&](const Leftover& left) {
        if (!left.has("backup.age")) {
            EXPECT_EQ(left.promises, 0U);
            record_count = 1;  // shorter than what is left
            back_up();
        }
        auto vault = open_backup_file(place / "backup.age", identities);
        ASSERT_TRUE(vault) << describe(vault.error());
        EXPECT_EQ(versions_in(std::move(*vault)), std::set<uint64_t>{1});
        record_count = 5;
    });
}

}  // namespace
}  // namespace holdfast::app::test::backups

// Encrypted backups: they show nothing of the ledger, names and sizes of equal parts included, and
// everything that can go wrong with their keys has a name.
#include <cstdlib>
#include <fstream>

#include <gtest/gtest.h>

#include "age/file.h"
#include "app/backup/backup_file.h"
#include "app/backup/backup_origin.h"
#include "app/backup/car_file.h"
#include "app/backup/vault_parts.h"
#include "app/backup/verify.h"
#include "app/client/rpc_client.h"
#include "app/config/keys.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

age::Identity new_reader() {
    return {Hash32{new_node_key().bytes}};
}

std::map<std::string, Bytes> files_in(const fs::path& folder) {
    std::map<std::string, Bytes> files;
    for (const auto& entry : fs::recursive_directory_iterator(folder))
        if (entry.is_regular_file())
            files[fs::relative(entry.path(), folder)] =
                storage::read_file(entry.path(), 100'000'000).value();
    return files;
}

bool any_has(const std::map<std::string, Bytes>& files, std::string_view text) {
    return std::ranges::any_of(files, [text](const auto& file) {
        return file.first.contains(text) || text_of(file.second).contains(text);
    });
}

class EncryptedBackups : public testing::Test {
  protected:
    void SetUp() override {
        ASSERT_TRUE(init_ledger({.out = folder / "ledger", .nodes = 2, .dev = true, .alloc = {}}));
        node = read_config(folder / "ledger/node2/config.toml").value();
    }
    std::shared_ptr<storage::Objects> vault(const std::string& name = "vault") {
        return storage::open_objects(folder / name).value();
    }
    Result<AddedBackup> add(storage::Objects& to, const PartCipher* with) {
        auto origin = origin_of(node).value();
        return add_backup(to, origin, ++now_ms, [](uint64_t) {}, with);
    }
    /// What find_backup and everything after it say with these identities.
    Errc refusal(const std::shared_ptr<storage::Objects>& from, const age::Identities& identities) {
        const auto found = find_backup(*from, {}, identities);
        if (!found) return found.error().code;
        auto origin = origin_in_vault(from, *found, identities);
        if (!origin) return origin.error().code;
        fs::remove_all(folder / "restored");
        const auto written = write_backup(folder / "restored", *origin, [](uint64_t) {});
        if (!written) return written.error().code;
        const auto config = read_config(folder / "restored/config.toml").value();
        return verify_data(config)->is_sound() ? Errc{"none"} : Errc{"unsound"};
    }

    TestFolder folder;
    Config node;
    WallMillis now_ms = 0;
    const age::Identities mine{new_reader()}, others{new_reader()};
    const age::Recipients for_me{mine[0].recipient()};
    const Hash32 secret{new_node_key().bytes};
    const PartCipher cipher{for_me, secret};
    const Errc none{"none"};
};

TEST_F(EncryptedBackups, ShowNothingOfTheLedger) {
    const auto plain = vault("plain"), encrypted = vault();
    ASSERT_TRUE(add(*plain, nullptr));
    const auto added = add(*encrypted, &cipher);
    ASSERT_TRUE(added) << describe(added.error());
    const auto shown = files_in(folder / "plain"), hidden = files_in(folder / "vault");
    // A member's address, the hash of genesis, and the names of the parts.
    const VaultBackup readable = find_backup(*plain, {}).value();
    const std::string operator_address =
        to_hex(readable.genesis.members.members.front().operator_account.view());
    for (const std::string& secret_text : {std::string("[listen]"), operator_address}) {
        EXPECT_TRUE(any_has(shown, secret_text)) << secret_text;
        EXPECT_FALSE(any_has(hidden, secret_text)) << secret_text;
    }
    const Hash32 genesis = chain::genesis_hash(added->backup.genesis);
    EXPECT_FALSE(any_has(hidden, to_hex(genesis.view())));
    for (const Hash32& chunk : readable.chunks)
        EXPECT_FALSE(any_has(hidden, to_hex(chunk.view()))) << "the name confirms a guess";
    // Another machine has another secret, so its labels have nothing in common either.
    const auto elsewhere = vault("elsewhere");
    const PartCipher other(for_me, Hash32{new_node_key().bytes});
    const auto again = add(*elsewhere, &other);
    for (const auto& [label, hash] : again->backup.encrypted->parts)
        EXPECT_FALSE(any_has(hidden, to_hex(label.view())));
}

TEST_F(EncryptedBackups, AreRestoredWithTheIdentityAlone) {
    ASSERT_TRUE(add(*vault(), &cipher));
    EXPECT_EQ(refusal(vault(), mine), none);
    EXPECT_EQ(refusal(vault(), {others[0], mine[0]}), none);
    EXPECT_EQ(refusal(vault(), others), age::errc::wrong_identity);
    EXPECT_EQ(refusal(vault(), {}), errc::backup_locked);
}

TEST_F(EncryptedBackups, StoreOnlyWhatHasChanged) {
    const auto first = add(*vault(), &cipher);
    ASSERT_TRUE(first) << describe(first.error());
    EXPECT_EQ(first->new_bytes, first->backup.bytes);
    const size_t files = files_in(folder / "vault").size();
    const auto second = add(*vault(), &cipher);
    EXPECT_EQ(second->new_bytes, 0U);
    EXPECT_FALSE(second->is_stranger);
    EXPECT_EQ(files_in(folder / "vault").size(), files + 2) << "the list, and its public text";
    // Another recipient cannot read the old parts.
    const PartCipher for_both({others[0].recipient(), for_me[0], for_me[0]}, secret);
    const auto third = add(*vault(), &for_both);
    EXPECT_EQ(third->new_bytes, third->backup.bytes);
    EXPECT_TRUE(third->is_stranger);
    EXPECT_EQ(refusal(vault(), others), none);
    EXPECT_EQ(refusal(vault(), mine), none);
    // Two machines may take turns.
    const auto fourth = add(*vault(), &cipher);
    EXPECT_EQ(fourth->new_bytes, 0U);
    EXPECT_FALSE(fourth->is_stranger);
    EXPECT_TRUE(fourth->has_other_recipients);
}

// The lists are in clear, so the bucket's owner could name another part in them.
TEST_F(EncryptedBackups, TrustNoListThatWasChanged) {
    const auto first = add(*vault(), &cipher);
    const std::string name = "backups/" + first->backup.name;
    std::string text(text_of(*vault()->get(name).value()));
    const std::string part = to_hex(first->backup.encrypted->parts.begin()->second.view());
    text.replace(text.find(part), part.size(), to_hex(first->backup.encrypted->list.view()));
    ASSERT_TRUE(vault()->put(name, view_of(text)));
    EXPECT_GT(add(*vault(), &cipher)->new_bytes, 0U);
    EXPECT_EQ(refusal(vault(), mine), none);
}

TEST_F(EncryptedBackups, TwoCommandsDoNotWriteOneFile) {
    const fs::path file = folder / "twice.age";
    {
        NewFile first = NewFile::create(file, for_me).value();
        EXPECT_EQ(NewFile::create(file, for_me).error().code, errc::backup_not_empty);
        ASSERT_TRUE(first.finish());
    }
    EXPECT_TRUE(fs::exists(file));
    std::ofstream(folder / "cut.age.new") << "an interrupted command left this";
    EXPECT_TRUE(NewFile::create(folder / "cut.age", for_me));
}

TEST_F(EncryptedBackups, ContinueWhereAnInterruptedOneStopped) {
    const PartCipher* const kinds[] = {nullptr, &cipher};
    for (const PartCipher* kind : kinds) {
        const auto place = vault(kind == nullptr ? "plain" : "vault");
        // Random records, since those of a new ledger fit into one part.
        const auto add_pieces = [&](size_t pieces, bool is_interrupted) {
            auto origin = origin_of(node).value();
            origin.next = [&, at = size_t{0}]() mutable -> Result<std::optional<Bytes>> {
                if (at == pieces && is_interrupted) return fail(errc::rpc_unreachable);
                if (at == pieces) return std::optional<Bytes>();
                ByteWriter record;
                record.u8(1);
                record.u32(8);
                record.u64(at++);
                record.bytes(Bytes(300'000, static_cast<uint8_t>(at)));
                return std::optional(record.take());
            };
            return add_backup(*place, origin, ++now_ms, [](uint64_t) {}, kind);
        };
        EXPECT_FALSE(add_pieces(20, true));
        const size_t files = files_in(folder / (kind == nullptr ? "plain" : "vault")).size();
        EXPECT_GT(files, 5U);
        const auto added = add_pieces(21, false);
        ASSERT_TRUE(added) << describe(added.error());
        EXPECT_LT(added->new_bytes, 3'000'000U);
        EXPECT_EQ(add_pieces(21, false)->new_bytes, 0U);
        EXPECT_TRUE(place->get("unfinished")->value().empty());
    }
    const auto sizes = [&](const std::string& name, const age::Identities* identities) {
        std::vector<size_t> all;
        const VaultBackup backup = find_backup(*vault(name), {}, mine).value();
        for (const Hash32& part : backup.chunks)
            all.push_back(read_part(*vault(name), part, identities)->size());
        return all;
    };
    EXPECT_NE(sizes("plain", nullptr), sizes("vault", &mine)) << "sizes confirm a guess";
}

TEST_F(EncryptedBackups, AreListedAndCheckedWithoutAnIdentity) {
    const auto added = add(*vault(), &cipher);
    ASSERT_TRUE(add(*vault(), &cipher));
    const auto list = list_backups(*vault());
    ASSERT_TRUE(list) << describe(list.error());
    ASSERT_EQ(list->backups.size(), 2U);
    EXPECT_EQ(list->backups[1].height, added->backup.height);
    EXPECT_EQ(list->backups[1].bytes, added->backup.bytes);
    const VaultBackup& locked = list->backups[0];
    const VaultBackup open = find_backup(*vault(), {}, mine).value();
    EXPECT_TRUE(locked.is_locked);
    const auto check = [&](const VaultBackup& backup, const age::Identities& identities) {
        return check_backup(*vault(), backup, [](uint64_t) {}, identities);
    };
    EXPECT_TRUE(check(locked, {}));
    EXPECT_TRUE(check(open, mine));
    const std::string name = to_hex(open.chunks[0].view());
    const fs::path part = folder / "vault/chunks" / name.substr(0, 2) / name;
    const auto bytes = storage::read_file(part, 100'000'000).value();
    for (const size_t size : {size_t{0}, bytes.size() - 1}) {
        ASSERT_TRUE(storage::write_file(part, ByteView(bytes).first(size), 0644));
        EXPECT_EQ(check(locked, {}).error().code, errc::backup_damaged);
        EXPECT_EQ(check(open, mine).error().code, errc::backup_damaged);
        EXPECT_EQ(refusal(vault(), mine), errc::backup_damaged);
    }
    fs::remove(part);
    EXPECT_EQ(check(locked, {}).error().code, errc::backup_damaged);
}

TEST_F(EncryptedBackups, CannotBeListedWithoutEnd) {
    const auto added = add(*vault(), &cipher);
    const std::string name = "backups/" + added->backup.name;
    std::string text(text_of(*vault()->get(name).value()));
    text.replace(text.find(R"("previous":"")"), 13, R"("previous":")" + added->backup.name + '"');
    ASSERT_TRUE(vault()->put(name, view_of(text)));
    EXPECT_EQ(list_backups(*vault()).error().code, errc::backup_damaged);
    const PartCipher other(for_me, Hash32{new_node_key().bytes});
    EXPECT_TRUE(add(*vault(), &other)->is_stranger);
}

TEST_F(EncryptedBackups, AreNeverMixedWithOthers) {
    ASSERT_TRUE(add(*vault("plain"), nullptr));
    EXPECT_EQ(add(*vault("plain"), &cipher).error().code, errc::backup_not_empty);
    ASSERT_TRUE(add(*vault(), &cipher));
    EXPECT_EQ(add(*vault(), nullptr).error().code, errc::no_recipient);
    // The same after an interruption, when there is no backup yet.
    for (const char* name : {"plain", "vault"}) {
        fs::remove(folder / name / "latest");
        fs::remove_all(folder / name / "backups");
    }
    EXPECT_EQ(add(*vault("plain"), &cipher).error().code, errc::backup_not_empty);
    EXPECT_EQ(add(*vault(), nullptr).error().code, errc::no_recipient);
    EXPECT_TRUE(add(*vault(), &cipher));
    ASSERT_TRUE(init_ledger({.out = folder / "other", .nodes = 2, .dev = true, .alloc = {}}));
    node = read_config(folder / "other/node2/config.toml").value();
    EXPECT_EQ(add(*vault(), &cipher).error().code, errc::backup_not_empty);
}

TEST_F(EncryptedBackups, InASingleFileAreRestoredOrRefused) {
    const fs::path file = folder / "monday.age";
    {
        BackupFile backup(NewFile::create(file, for_me).value(), 1'700'000'000'000);
        ASSERT_TRUE(backup.put("README.txt", view_of("words")));
        ASSERT_TRUE(add(backup, nullptr));
        EXPECT_FALSE(fs::exists(file)) << "it is incomplete";
        ASSERT_TRUE(backup.finish());
    }
    EXPECT_EQ(NewFile::create(file, for_me).error().code, errc::backup_not_empty);
    const auto open = [&](const age::Identities& identities) {
        return open_vault(file, identities);
    };
    const std::shared_ptr<storage::Objects> opened = open(mine).value();
    EXPECT_EQ(text_of(opened->get("README.txt")->value()), "words");
    EXPECT_FALSE(opened->get("readme")->has_value());
    EXPECT_EQ(list_backups(*opened)->backups.size(), 1U);
    EXPECT_TRUE(check_backup(*opened, find_backup(*opened, {}).value(), [](uint64_t) {}));
    EXPECT_EQ(refusal(opened, {}), none);
    EXPECT_EQ(open({}).error().code, errc::backup_locked);
    EXPECT_EQ(open(others).error().code, age::errc::wrong_identity);

    const auto bytes = storage::read_file(file, 100'000'000).value();
    for (const size_t size :
         {size_t{0}, size_t{100}, size_t{300}, bytes.size() / 2, bytes.size() - 1}) {
        ASSERT_TRUE(storage::write_file(file, ByteView(bytes).first(size), 0644));
        EXPECT_EQ(open(mine).error().code, errc::backup_damaged) << size;
    }
    const Bytes letter = age::encrypt(Bytes(2000, 'x'), for_me);
    ASSERT_TRUE(storage::write_file(file, letter, 0644));
    EXPECT_EQ(open(mine).error().code, errc::backup_damaged);
}

TEST_F(EncryptedBackups, OldPiecesAreExportedForARecipient) {
    ASSERT_TRUE(export_pieces(node, folder / "pieces.car"));
    ASSERT_TRUE(export_pieces(node, folder / "pieces.car.age", for_me));
    const auto plain = storage::read_file(folder / "pieces.car", 1'000'000).value();
    const auto encrypted = storage::read_file(folder / "pieces.car.age", 1'000'000).value();
    EXPECT_EQ(age::decrypt(encrypted, mine), plain);
}

TEST_F(EncryptedBackups, KeysAreReadFromFilesAndTheCommandLine) {
    const std::string recipient = to_text(for_me[0]);
    std::ofstream(folder / "keys") << "# mine\n" << to_text(mine[0]) << "\n";
    std::ofstream(folder / "readers") << recipient << "\n" << to_text(others[0].recipient());
    EXPECT_EQ(read_recipients({recipient, folder / "readers"})->size(), 3U);
    EXPECT_EQ(read_identities({folder / "keys"})->front().recipient(), for_me[0]);
    EXPECT_EQ(read_recipients({folder / "keys"}).error().code, age::errc::bad_recipient);
    EXPECT_EQ(read_recipients({"missing"}).error().code, age::errc::bad_recipient);
    EXPECT_EQ(read_identities({folder / "readers"}).error().code, age::errc::bad_identity);
    EXPECT_EQ(read_identities({folder / "missing"}).error().code, age::errc::bad_identity);

    const char* before = std::getenv("XDG_STATE_HOME");
    const std::string usual = before == nullptr ? "" : before;
    ::setenv("XDG_STATE_HOME", (folder / "state").c_str(), 1);
    const auto made = label_secret();
    ASSERT_TRUE(made) << describe(made.error());
    EXPECT_FALSE(made->is_zero());
    EXPECT_EQ(label_secret(), made);
    ::setenv("XDG_STATE_HOME", usual.c_str(), 1);
}

}  // namespace
}  // namespace holdfast::app

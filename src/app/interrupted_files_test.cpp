// Files, pieces, the journal and the store on a real file system, interrupted at every step: each
// keeps what it has promised, and shows nothing that is half written.
#include "app/testing/stopped_nodes.h"
#include "storage/buffered_store.h"
#include "storage/objects.h"
#include "storage/piece_folder.h"

namespace holdfast::app::test::files {
namespace {

using InterruptedFiles = StoppedNodes;

std::string text_in(const fs::path& file) {
    const auto bytes = storage::read_file(file, 1 << 20);
    return bytes ? std::string(text_of(*bytes)) : "missing";
}

// Without this test, the others would pass with a device that sees nothing.
TEST_F(InterruptedFiles, TheDeviceShowsEachMissingSync) {
    const auto outcomes = [this](bool syncs_file, bool syncs_folder) {
        storage::test::lay_out({}, root);
        std::set<std::string> found;
        const Interruptions run(root, [&] {
            std::ofstream(root / "file") << "text";
            const storage::FileHandle file(::open((root / "file").c_str(), O_RDONLY));
            EXPECT_TRUE(!syncs_file || ::fsync(file.fd()) == 0);
            EXPECT_TRUE(!syncs_folder || storage::sync_folder(root));
        });
        run.each([&](const Leftover& left) {
            if (left.promises == 1) found.insert(text_in(root / "file"));
        });
        return found;
    };
    using Texts = std::set<std::string>;
    EXPECT_EQ(outcomes(false, false), (Texts{"text", "", "missing"}));
    EXPECT_EQ(outcomes(true, false), (Texts{"text", "missing"}));
    EXPECT_EQ(outcomes(false, true), (Texts{"text", ""}));
    EXPECT_EQ(outcomes(true, true), (Texts{"text"}));
}

TEST_F(InterruptedFiles, AFileIsTheOldOrTheNewOne) {
    const std::vector<std::string> texts{"missing", "the first text", "second", "and a third"};
    const Interruptions run(root, [&] {
        for (size_t i = 1; i < texts.size(); ++i) {
            ASSERT_DONE(storage::write_file(root / "file", view_of(texts[i]), 0600));
            Interruptions::promise();
        }
    });
    run.each([&](const Leftover& left) {
        const auto place = std::ranges::find(texts, text_in(root / "file"));
        ASSERT_NE(place, texts.end());
        EXPECT_GE(static_cast<size_t>(place - texts.begin()), std::min<size_t>(left.promises, 3));
        for (const auto& [path, entry] : left.image) EXPECT_EQ(entry.mode, 0600U) << path;
    });
}

TEST_F(InterruptedFiles, AMovedFolderAlwaysHasAName) {
    fs::create_directories(root / "old/folder");
    std::ofstream(root / "old/folder/file") << "text";
    const Interruptions run(root, [&] {
        fs::create_directories(root / "new/below");
        EXPECT_FALSE(storage::rename_durably(root / "old/folder", root / "new/below/folder"));
    });
    run.each([](const Leftover& left) {
        const bool is_old = left.has("old/folder/file"), is_new = left.has("new/below/folder/file");
        EXPECT_TRUE(left.promises == 0 ? is_old || is_new : is_new && !is_old);
    });
}

TEST_F(InterruptedFiles, AKeyIsNeverLostWhileItIsEncrypted) {
    std::ofstream(outside.path() / "passphrase") << "correct horse\n";
    fs::permissions(outside.path() / "passphrase", fs::perms::owner_read);
    ASSERT_EQ(::setenv("HOLDFAST_PASSPHRASE_FILE", (outside.path() / "passphrase").c_str(), 1), 0);
    ASSERT_DONE(write_key(root / "key", new_account_key().view()));
    const std::string plain = text_in(root / "key");
    const Interruptions run(root,
                            [&] { ASSERT_DONE(rewrite_key(root / "key", KeyForm::encrypted)); });
    ::unsetenv("HOLDFAST_PASSPHRASE_FILE");
    const std::string encrypted = text_in(root / "key");
    run.each([&](const Leftover& left) {
        const std::string now = text_in(root / "key");
        EXPECT_TRUE(now == encrypted || (now == plain && left.promises == 0)) << now;
        for (const auto& [path, entry] : left.image)
            EXPECT_TRUE(left.promises == 0 || *entry.bytes != plain) << path;
    });
}

Hash32 piece_name(uint8_t number) {
    return {{static_cast<uint8_t>(number % 2), number}};
}

void expect_pieces(const fs::path& folder, uint8_t from, size_t count) {
    const auto pieces = storage::open_piece_folder(folder).value();
    for (const Hash32& name : pieces->list())
        EXPECT_EQ(pieces->read(name), Bytes(100, name.bytes[1]));
    for (size_t number = from; number < from + count; ++number)
        EXPECT_TRUE(pieces->read(piece_name(static_cast<uint8_t>(number)))) << number;
}

// Other members delete their blocks because of this promise.
TEST_F(InterruptedFiles, APieceThatWasWrittenStays) {
    const Interruptions run(root, [&] {
        const auto pieces = storage::open_piece_folder(root / "archive").value();
        for (uint8_t number = 0; number < 4; ++number) {
            EXPECT_TRUE(pieces->write(piece_name(number), Bytes(100, number)));
            if (number < 3) Interruptions::promise();
        }
    });
    run.each([&](const Leftover& left) { expect_pieces(root / "archive", 0, left.promises); });
}

TEST_F(InterruptedFiles, APieceStaysInAFolderThatAKilledProcessCreated) {
    fs::create_directory(root / "archive");
    const Interruptions run(root, [&] {
        fs::create_directory(root / "archive/00");
        const auto pieces = storage::open_piece_folder(root / "archive").value();
        EXPECT_TRUE(pieces->write(piece_name(2), Bytes(100, 2)));
    });
    run.each([&](const Leftover& left) { expect_pieces(root / "archive", 2, left.promises); });
}

TEST_F(InterruptedFiles, TheJournalKeepsItsRecordsWhileSegmentsComeAndGo) {
    constexpr uint64_t groups = 7, kept = 2;
    constexpr size_t record_bytes = 300 << 10;  // too large for space that is made ahead
    const journal::Identity identity{.genesis = {}, .node = NodeId(1)};
    ASSERT_DONE(create_journal(root, identity, journal::JoinMode::newborn));
    const Interruptions run(root, [&] {
        const auto device = storage::open_journal_folder(journal_folder(root)).value();
        journal::Journal journal(*device, 3 * record_bytes / 2);
        ASSERT_DONE(journal.open(identity, 1));
        for (uint64_t token = 1; token <= groups; ++token) {
            journal.append_group({{consensus::Token(token), make_buffer(Bytes(record_bytes, 7))}});
            Interruptions::promise();
            if (token > kept) journal.forget(consensus::Token(token - kept));
        }
    });
    run.each([&](const Leftover& left) {
        const auto device = storage::open_journal_folder(journal_folder(root)).value();
        const journal::Scan found = journal::scan(*device, identity);
        ASSERT_EQ(found.finding, journal::Finding::intact) << found.note;
        const uint64_t promised = std::min(left.promises, groups);
        EXPECT_GE(found.last.value, promised);
        EXPECT_GE(found.records.size(), std::min(promised, kept));
    });
}

/// Each batch writes its number to a key of its own, and to one that all share.
void write_batch(env::StateStore& store, uint8_t number) {
    store.write(
        {{env::Column::blocks, {number}, Bytes{number}}, {env::Column::meta, {0}, Bytes{number}}});
}

TEST_F(InterruptedFiles, TheStoreKeepsWholeBatchesAndAllThatWereFlushed) {
    constexpr uint8_t between_flushes = 3;
    ASSERT_DONE(storage::open_rocks_store(root / "store", {.create = true}));
    const Interruptions run(root, [&] {
        uint8_t number = 0;
        for (const size_t buffer_bytes : {size_t{0}, size_t{1}, size_t{1} << 20}) {
            auto store = storage::open_rocks_store(root / "store", {}).value();
            if (buffer_bytes > 0) store = storage::buffer_store(std::move(store), buffer_bytes);
            for (int flushes = 0; flushes < 2; ++flushes) {
                for (int i = 0; i < between_flushes; ++i) write_batch(*store, ++number);
                store->flush();
                Interruptions::promise();
            }
        }
    });
    const auto check = [&](const Leftover& left) {
        const auto store = storage::open_rocks_store(root / "store", {.read_only = true});
        ASSERT_TRUE(store) << describe(store.error());
        const uint8_t newest = (*store)->get(env::Column::meta, Bytes{0}).value_or(Bytes{0})[0];
        EXPECT_GE(newest, std::min<size_t>(left.promises, 6) * between_flushes);
        for (uint8_t number = 1; number < 20; ++number)
            EXPECT_EQ((*store)->get(env::Column::blocks, Bytes{number}).has_value(),
                      number <= newest);
    };
    run.each(check, inner_paths);
}

// The caller writes first that a range is gone, and then erases it.
TEST_F(InterruptedFiles, TheStoreErasesNothingBeforeEarlierWritesAreDurable) {
    for (const bool is_new : {true, false}) {  // the second start writes the tables
        const auto store = storage::open_rocks_store(root / "store", {.create = is_new}).value();
        if (is_new) write_batch(*store, 1);
        store->flush();
    }
    const Interruptions run(root, [&] {
        const auto store =
            storage::buffer_store(storage::open_rocks_store(root / "store", {}).value(), 1 << 20);
        write_batch(*store, 2);
        store->erase_range(env::Column::blocks, Bytes{0}, Bytes{2});
        Interruptions::promise();
    });
    const auto check = [&](const Leftover& left) {
        const auto store = storage::open_rocks_store(root / "store", {.read_only = true});
        ASSERT_TRUE(store) << describe(store.error());
        const bool is_erased = !(*store)->get(env::Column::blocks, Bytes{1});
        EXPECT_TRUE(is_erased || left.promises == 0);
        EXPECT_TRUE(!is_erased || (*store)->get(env::Column::meta, Bytes{0}) == Bytes{2});
    };
    run.each(check, inner_paths);
}

}  // namespace
}  // namespace holdfast::app::test::files

// For tests: the folders of a ledger whose nodes are stopped, and commands on them.
#pragma once

#include <gtest/gtest.h>

#include "app/backup/verify.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/node_keys.h"
#include "app/setup/init.h"
#include "journal/journal.h"
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "ledger/ledger_view.h"
#include "ledger/state/store_layout.h"
#include "storage/files.h"
#include "storage/rocks_store.h"
#include "storage/testing/interruptions.h"
#include "storage/testing/test_support.h"

#define ASSERT_DONE(call)                                                \
    do {                                                                 \
        const auto outcome = (call);                                     \
        ASSERT_TRUE(outcome) << #call ": " << describe(outcome.error()); \
    } while (false)

namespace holdfast::app::test {

namespace fs = std::filesystem;
using storage::test::Interruptions;
using storage::test::Leftover;

/// What RocksDB writes, and what has not got its final name.
inline const std::vector<std::string> inner_paths{"store/",    ".new",      "restoring",
                                                  "rejoining", "imported/", "LOCK"};

class StoppedNodes : public ::testing::Test {
  protected:
    StoppedNodes() { fs::create_directory(root); }

    [[nodiscard]] InitOptions ledger_of(size_t nodes) const {
        return {.out = root / "ledger", .nodes = nodes, .engine = "raft", .dev = true};
    }
    [[nodiscard]] fs::path config_file(uint64_t id = 1) const {
        return root / fmt::format("ledger/node{}/config.toml", id);
    }
    [[nodiscard]] Config config(uint64_t id = 1) const {
        return read_config(config_file(id)).value();
    }
    [[nodiscard]] fs::path data() const { return root / "ledger/node1/data"; }
    [[nodiscard]] chain::Genesis genesis() const {
        return read_genesis(root / "ledger/genesis.json").value();
    }

    /// Adds certified blocks to the store of node 1, the only member, and a vote to its journal.
    void grow(uint64_t blocks) const {
        const chain::Genesis first = genesis();
        const NodeKeys keys = read_keys(config(), first).value();
        const auto store = storage::open_rocks_store(store_folder(data()), {}).value();
        const auto ledger = ledger::Ledger::open(*store, first).value();
        while (blocks-- > 0) {
            const Height height = ledger->head().next();
            const Hash32 hash = ledger->execute({.height = height}).block.hash;
            const auto signature = keys.voting.sign(chain::attestation_bytes(
                ledger->instance(), ledger->members().epoch, height, hash));
            ledger::put_certificate(*store, {.height = height,
                                             .block_hash = hash,
                                             .signatures = {{NodeId(1), signature.value()}}});
        }
        store->flush();
        const auto device = storage::open_journal_folder(journal_folder(data())).value();
        journal::Journal journal(*device);
        ASSERT_DONE(journal.open({.genesis = ledger->instance(), .node = NodeId(1)}, 1));
        journal.append_group({{consensus::Token(ledger->head().value), make_buffer(Bytes{1})}});
    }

    /// Null: there is no store with a ledger.
    static std::optional<Height> head_in(const fs::path& store_at) {
        const auto store = storage::open_rocks_store(store_at, {.read_only = true});
        if (!store || !(*store)->get(env::Column::meta, view_of(ledger::keys::head)))
            return std::nullopt;
        return ledger::reader_at_head(**store).head();
    }

    /// The journal of node 1, as the node would find it with its store.
    [[nodiscard]] journal::Scan journal() const {
        const auto device =
            storage::open_journal_folder(journal_folder(data()), storage::LockMode::read);
        if (!device) return {};
        return journal::scan(**device,
                             {.genesis = instance_of(data(), genesis()), .node = NodeId(1)});
    }
    /// The node would vote at once.
    [[nodiscard]] bool has_vote() const {
        const journal::Scan found = journal();
        return found.finding == journal::Finding::intact &&
               found.newest_header.join_mode == journal::JoinMode::newborn;
    }

    static void expect_sound(const Config& node, Height head, bool has_journal = true) {
        const auto found = verify_data(node);
        ASSERT_TRUE(found) << describe(found.error());
        EXPECT_EQ(found->ledger.problems, std::vector<std::string>{});
        EXPECT_TRUE(found->is_sound()) << found->journal_note;
        EXPECT_EQ(found->has_journal, has_journal);
        EXPECT_EQ(found->ledger.head, head);
    }

    const storage::test::TemporaryFolder outside;
    const fs::path root = outside.path() / "root";
};

}  // namespace holdfast::app::test

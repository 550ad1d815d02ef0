// For tests: the folder of a ledger's only member, which is stopped and gets blocks by hand.
#pragma once

#include <gtest/gtest.h>

#include "app/backup/backup_origin.h"
#include "app/backup/part_cipher.h"
#include "app/backup/restore_backup.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/keys.h"
#include "app/config/node_keys.h"
#include "app/config/testing/test_folder.h"
#include "app/setup/init.h"
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "storage/rocks_store.h"

namespace holdfast::app {

class GrowingLedger : public testing::Test {
  protected:
    void SetUp() override {
        ASSERT_TRUE(
            init_ledger({.out = folder / "ledger", .nodes = 1, .engine = "raft", .dev = true}));
        node = read_config(folder / "ledger/node1/config.toml").value();
        genesis = read_genesis(node.path(node.genesis)).value();
    }

    [[nodiscard]] std::unique_ptr<env::StateStore> open_store() const {
        return storage::open_rocks_store(store_folder(node.path(node.data)), {}).value();
    }
    /// Each call gives its blocks another time, so that two histories differ.
    void grow(env::StateStore& store, uint64_t blocks, bool are_certified = true) {
        const NodeKeys keys = read_keys(node, genesis).value();
        const auto ledger = ledger::Ledger::open(store, genesis).value();
        for (++now_ms; blocks > 0; --blocks) {
            const Height height = ledger->head().next();
            const Hash32 hash = ledger->execute({.height = height, .time_ms = now_ms}).block.hash;
            if (!are_certified) continue;
            const auto signature = keys.voting.sign(chain::attestation_bytes(
                ledger->instance(), ledger->members().epoch, height, hash));
            ledger::put_certificate(store, {.height = height,
                                            .block_hash = hash,
                                            .signatures = {{NodeId(1), signature.value()}}});
        }
        store.flush();
    }
    void grow(uint64_t blocks, bool are_certified = true) {
        grow(*open_store(), blocks, are_certified);
    }
    /// Remembers the node's data, for `go_back`.
    void remember() const {
        std::filesystem::copy(node.path(node.data), folder / "remembered",
                              std::filesystem::copy_options::recursive);
    }
    void go_back() const {
        std::filesystem::remove_all(node.path(node.data));
        std::filesystem::rename(folder / "remembered", node.path(node.data));
    }

    Result<RestoredBackup> restore(BackupChoice from, TailEnd end = TailEnd::certified) const {
        std::filesystem::remove_all(folder / "restored");
        return restore_backup(from, folder / "restored", end);
    }
    /// The newest restored block and the name of an early end, or the name of the error.
    std::string restored(TailEnd end = TailEnd::certified) const {
        const auto made = restore({.place = place_name, .identities = identities}, end);
        if (!made) return std::string(made.error().code.name);
        return fmt::format("block {}{}{}", made->manifest.height, made->early_end ? ", " : "",
                           made->early_end ? made->early_end->code.name : "");
    }

    TestFolder folder;
    const std::string place_name = folder / "place";
    const std::shared_ptr<storage::Objects> place = storage::open_objects(place_name).value();
    Config node;
    chain::Genesis genesis;
    WallMillis now_ms = 1'799'000'000'000;  ///< in January 2027
    const age::Identities identities{{Hash32{new_node_key().bytes}}};
    const PartCipher for_identities{{identities[0].recipient()}, Hash32{new_node_key().bytes}};
    const PartCipher* cipher = nullptr;  ///< for new backups
};

}  // namespace holdfast::app

// For tests: a ledger in memory with funded accounts, and helpers to create its transactions.
#pragma once

#include <gtest/gtest.h>

#include "base/check.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"
#include "env/memory_store.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/history/certificates.h"
#include "ledger/ledger.h"
#include "ledger/queries/prove.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/snapshot/snapshot.h"
#include "ledger/testing/starved_calls.h"
#include "ledger/testing/test_cast.h"
#include "ledger/verify/verify.h"

namespace holdfast::ledger::testing {

class TestChain {
  public:
    explicit TestChain(chain::Genesis genesis = make_genesis())
        : store(std::make_shared<env::MemoryStore>()), genesis_(std::move(genesis)) {
        CHECK(Ledger::create(*store, genesis_), "the test genesis is good");
        reopen();
    }
    void reopen() {
        ledger_.reset();
        auto opened = Ledger::open(*store, genesis_);
        CHECK(opened.has_value(), "the test ledger opens");
        ledger_ = std::move(*opened);
    }
    void restart_from_copy(std::shared_ptr<env::MemoryStore> backup) {
        ledger_.reset();
        store = std::move(backup);
        reopen();
    }
    Ledger& ledger() { return *ledger_; }
    [[nodiscard]] const chain::Genesis& genesis() const { return genesis_; }
    [[nodiscard]] LedgerView reader() const { return LedgerView(store->snapshot()); }

    OrderedPayload payload(std::vector<TransactionPtr> transactions) {
        const Height height = ledger_->head().next();
        return {.height = height,
                .time_ms = genesis_.timestamp * 1000 + height.value * 500,
                .fee_recipient = plain_address(0xfee),
                .payload_hash = crypto::sha256(keys_of(height)),
                .origin = {.proposer = NodeId(1), .epoch = 0, .view = 1},
                .checkpoint = {1, 2, 3},
                .transactions = std::move(transactions)};
    }
    Executed execute(std::vector<TransactionPtr> transactions) {
        for (const TransactionPtr& one : transactions) starved_.try_some(reader(), genesis_, *one);
        return ledger_->execute(payload(std::move(transactions)));
    }
    [[nodiscard]] chain::Account account(const Address& address) const {
        const LedgerView now = reader();
        return now.account(address, now.head()).value();
    }
    /// The block, attested by all members before it.
    [[nodiscard]] chain::CertifiedHeader attested(Height height) const {
        const LedgerView now = reader();
        chain::CertifiedHeader block{.header = now.header(height).value(), .signatures = {}};
        const Hash32 hash = chain::header_hash(block.header);
        const auto set = now.members(height.previous()).value();
        const Hash32 instance = chain::instance_at(recoveries(now.view()), height, now.genesis());
        for (const chain::Member& member : set.members)
            block.signatures.emplace_back(
                member.id, chain::attest(member_key(member.id.value), member.id, instance,
                                         set.epoch, height, hash)
                               .signature);
        return block;
    }
    void certify_head() {
        put_certificate(*store, chain::certificate_of(attested(ledger_->head())));
    }
    void certify_all() {
        for (Height height(1); height <= ledger_->head(); ++height)
            if (reader().header(height))
                put_certificate(*store, chain::certificate_of(attested(height)));
    }
    /// Expects that `verify` finds no problem.
    void expect_sound() const {
        const VerifyReport report = verify(reader(), genesis_, {});
        for (const std::string& problem : report.problems) ADD_FAILURE() << problem;
    }

    std::shared_ptr<env::MemoryStore> store;

  private:
    static Bytes keys_of(Height height) { return {static_cast<uint8_t>(height.value)}; }
    chain::Genesis genesis_;
    std::unique_ptr<Ledger> ledger_;
    StarvedCalls starved_;
};

/// Imports all changes of members, from those that the target trusts to those that attested the
/// source's head.
inline Status take_history(Ledger& target, const LedgerView& source) {
    const Height upto = source.head().previous();
    while (true) {
        const auto page = member_changes_after(source, target.import_history_at(), upto);
        if (!page) return std::unexpected(page.error());
        if (page->empty()) return {};
        if (auto good = target.import_history(*page); !good) return good;
    }
}

/// Imports the complete state of the source's head.
inline Status take_snapshot(Ledger& target, const TestChain& source, size_t bytes_max = 500) {
    const LedgerView reader = source.reader();
    target.begin_import();
    if (auto good = take_history(target, reader); !good) return good;
    Bytes cursor;
    do {
        if (auto good = target.import_chunk(export_chunk(reader, cursor, bytes_max)); !good)
            return good;
    } while (!cursor.empty());
    return target.finish_import(source.attested(reader.head()), *reader.members(reader.head()), {});
}

}  // namespace holdfast::ledger::testing

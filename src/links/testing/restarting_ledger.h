// For tests: a ledger in memory with one member, which takes backups and restarts from them.
#pragma once

#include "chain/members/approval.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/queries/link_proof.h"
#include "ledger/rules/rules_vote.h"
#include "links/testing/lossy_ledgers.h"

namespace holdfast::links::testing {

/// `number` makes it differ from other restarts. It calls the last `uncertified` blocks so.
inline void restart_from(ledger::testing::TestChain& chain,
                         const std::shared_ptr<env::MemoryStore>& backup, uint8_t number,
                         uint64_t uncertified = 0) {
    chain.restart_from_copy(env::copy_of(*backup));
    const ledger::LedgerView reader = chain.reader();
    chain::Recoveries all = ledger::recoveries(reader.view());
    chain::Recovery next{.instance = chain.ledger().instance(),
                         .certified = Height(reader.head().value - uncertified),
                         .height = reader.head(),
                         .block = reader.block_hash(reader.head()).value(),
                         .between = {},
                         .members = chain.ledger().members(),
                         .lost = {},
                         .approvals = {}};
    ++next.members.epoch;
    for (Height height = next.certified.next(); height < next.height; ++height)
        next.between.push_back(reader.block_hash(height).value());
    next.between.push_back(Hash32{{number}});
    for (const chain::Member& member : next.members.members)
        next.approvals.push_back(crypto::sign(chain::digest_of_text(next.text()),
                                              ledger::testing::secret_key(member.id.value))
                                     .value());
    all.push_back(std::move(next));
    const Status adopted = chain.ledger().adopt(all);
    EXPECT_TRUE(adopted) << describe(adopted.error());
}

class RestartingLedger {
  public:
    using Backup = std::shared_ptr<env::MemoryStore>;

    /// `seconds`: the clock of all ledgers, from genesis on.
    RestartingLedger(const chain::Genesis& genesis, const uint64_t& seconds)
        : chain(genesis), id(chain::genesis_hash(genesis)), seconds_(seconds) {
        execute({});
    }

    /// With free gas. `family`: it shares the money of that ledger.
    static chain::Genesis genesis_of(uint64_t chain_id, std::optional<Hash32> family = {},
                                     chain::RuleSet rules = chain::newest_rules) {
        chain::Genesis genesis = make_ledger(chain_id);
        genesis.rules = rules;
        genesis.members.members.resize(1);
        if (family)
            genesis.alloc = {{ledger::links_address(),
                              {.balance = ledger::testing::ether * U256(100'000),
                               .nonce = 0,
                               .code = {},
                               .storage = {{ledger::family_slot(), *family}}}}};
        return genesis;
    }

    /// One certified block. Returns the number of calls that succeeded.
    size_t execute(std::vector<ledger::TransactionPtr> transactions) {
        ledger::OrderedPayload payload = chain.payload(std::move(transactions));
        payload.time_ms = now() * 1000;
        const ledger::Executed done = chain.ledger().execute(payload);
        chain.certify_head();
        return static_cast<size_t>(std::ranges::count_if(done.receipts, &chain::Receipt::success));
    }
    bool call(uint64_t from, Bytes data) {
        return execute(links_calls(chain, from, {std::move(data)})) == 1;
    }

    /// Does nothing under the newest rules.
    void vote_for_rules() {
        ledger::RulesVote vote{.rules = chain::newest_rules, .until = Height(1'000'000)};
        vote.approvals = approvals_of(ledger::approval_text(id, vote.rules, vote.until));
        call(relayer_key, ledger::encode_rules_vote(vote));
        execute({});
    }

    [[nodiscard]] Backup back_up() const { return env::copy_of(*chain.store); }
    void restart_from(const Backup& backup, uint64_t uncertified = 0) {
        testing::restart_from(chain, backup, ++restarts, uncertified);
        execute({});
    }
    [[nodiscard]] Hash32 instance() const {
        return ledger::newest_instance(chain.reader().view(), id);
    }
    /// By its only operator.
    static std::vector<crypto::RecoverableSignature> approvals_of(const std::string& text) {
        return {crypto::sign(chain::digest_of_text(text), ledger::testing::secret_key(1)).value()};
    }

    [[nodiscard]] uint64_t now() const {
        return chain.genesis().timestamp + seconds_ + clock_ahead_s;
    }
    [[nodiscard]] U256 slot(const Hash32& key) const {
        return ledger::links_slots(chain.reader())(key);
    }
    [[nodiscard]] chain::StorageProof statement(const chain::Bundle& bundle) const {
        return ledger::link_proof(chain.reader(), bundle.name()).value();
    }
    [[nodiscard]] std::optional<ledger::Link> link(const Hash32& other) const {
        return ledger::read_link([this](const Hash32& key) { return slot(key); }, other);
    }
    /// For a link to this ledger under the newest rules. Null: it is not closed.
    [[nodiscard]] std::optional<ledger::Link> reopened(const ledger::Link& known) const {
        const ledger::LedgerView reader = chain.reader();
        return ledger::find_reopened_link(known, ledger::recoveries(reader.view()),
                                          ledger::steps_in(reader), chain::newest_rules);
    }
    [[nodiscard]] Hash32 money() const {
        const U256 family = slot(ledger::family_slot());
        return family.is_zero() ? id : Hash32{family.to_big_endian()};
    }
    [[nodiscard]] U256 holding(const Hash32& asset, uint64_t account) const {
        const Address owner = ledger::testing::account_address(account);
        return asset == money() ? chain.account(owner).balance
                                : slot(ledger::token_slot(asset, owner));
    }

    ledger::testing::TestChain chain;
    Hash32 id;
    uint8_t restarts = 0;
    uint64_t clock_ahead_s = 0;

  private:
    const uint64_t& seconds_;
};

}  // namespace holdfast::links::testing

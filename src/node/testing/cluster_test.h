// A small cluster of whole nodes over doubles, for tests: machines (machine_test.h), and a wire
// between them that can be cut, muted or made deaf to one kind of message.
#pragma once

#include <set>

#include "ledger/rules/rules_vote.h"
#include "node/testing/machine_test.h"

namespace holdfast::node::testing {

class NodeTest : public ::testing::Test {
  protected:
    void make(uint64_t nodes, const std::function<void(chain::Genesis&)>& change = {}) {
        genesis_ = make_genesis(nodes);
        if (change) change(genesis_);
        for (uint64_t id = 1; id <= nodes; ++id)
            machines_.push_back(std::make_unique<Machine>(genesis_, id, wire_, clock_));
    }
    void start_all() {
        for (auto& machine : machines_) machine->start();
    }
    Machine& machine(uint64_t id) { return *machines_[id - 1]; }

    /// Everything that happens without time passing, and then what waits a little for company.
    void run_until_idle() {
        run_and_deliver();
        clock_.advance(20ms);
        tick_all();
        run_and_deliver();
    }
    void tick_all() {
        for (auto& one : machines_)
            if (one->node) one->node->on_tick();
    }
    /// Runs lanes and delivers messages until nothing is left to do at this instant.
    void run_and_deliver() {
        for (bool busy = true; busy;) {
            busy = false;
            for (auto& one : machines_) {
                if (!one->node) continue;
                // A slow machine does one thing where the others do all that they have to.
                while (one->lanes.run_any()) {
                    busy = true;
                    if (slow_.contains(one->id)) break;
                }
                one->node->on_idle();
            }
            busy |= deliver();
        }
    }
    /// Hands over every message, and the replies to it; false if there was none.
    bool deliver() {
        const bool is_any = !wire_.items.empty();
        while (!wire_.items.empty()) {
            Wire::Item item = wire_.items.front();
            wire_.items.pop_front();
            if (tamper_) tamper_(item);
            if (item.to.value > machines_.size() || cut_.contains(item.to.value) ||
                cut_.contains(item.from.value) || mute_.contains(item.from.value) ||
                !machine(item.to.value).node)
                continue;
            if (item.to.value == deaf_to_engine_ && is_from_engine(item.bytes)) continue;
            if (item.to.value == deaf_to_certificates_ && is_about_certificates(item.bytes))
                continue;
            machine(item.to.value).node->on_message(item.from, item.bytes);
        }
        return is_any;
    }
    static bool is_from_engine(const Buffer& bytes) {
        const auto message = decode_message(*bytes);
        return message && std::holds_alternative<EngineMessage>(*message);
    }
    static bool is_about_certificates(const Buffer& bytes) {
        const auto message = decode_message(*bytes);
        return message && (std::holds_alternative<Attestations>(*message) ||
                           std::holds_alternative<AttestationRetry>(*message) ||
                           std::holds_alternative<chain::Certificate>(*message) ||
                           std::holds_alternative<Certificates>(*message));
    }
    /// Lets time pass in small steps.
    void pass(Duration total) {
        for (Duration gone{0}; gone < total; gone += 100ms) {
            clock_.advance(100ms);
            tick_all();
            run_until_idle();
        }
    }
    /// Transfers of 1 from node 1's account to account 9, each in a block of its own.
    void execute_each(uint64_t from_nonce, uint64_t to_nonce) {
        for (uint64_t nonce = from_nonce; nonce < to_nonce; ++nonce) {
            EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce, account(9), 1)));
            run_until_idle();
        }
    }
    /// By the operators of a majority; account 1 sends it.
    void vote_for_newest_rules(uint64_t nonce) {
        constexpr Height until(1000);
        ledger::RulesVote vote{.rules = chain::newest_rules, .until = until, .approvals = {}};
        const Hash32 digest =
            ledger::approval_digest(chain::genesis_hash(genesis_), chain::newest_rules, until);
        for (uint64_t id = 1; id <= machines_.size() / 2 + 1; ++id)
            vote.approvals.push_back(
                crypto::sign(digest, account_key(static_cast<uint8_t>(id))).value());
        EXPECT_TRUE(machine(1).node->submit(make_transaction(1, nonce, ledger::rules_address(), 0,
                                                             ledger::encode_rules_vote(vote))));
        run_until_idle();
        ASSERT_EQ(machine(1).status().rules, chain::newest_rules);
    }
    /// Three nodes; the third is cut off for 130 blocks, of which the others keep the newest few.
    void leave_behind_the_pruned() {
        make(3);
        machine(1).start(16);
        machine(2).start(16);
        machine(3).start();
        cut_.insert(3);
        execute_each(0, 130);
        ASSERT_GT(ledger::LedgerView(machine(1).store.snapshot()).lowest_block(), Height(1));
    }
    void expect_same_heads() {
        for (auto& one : machines_) {
            EXPECT_EQ(one->status().head, machine(1).status().head);
            EXPECT_EQ(to_hex(one->status().head_hash.view()),
                      to_hex(machine(1).status().head_hash.view()));
        }
    }

    chain::Genesis genesis_;
    FakeClock clock_;
    Wire wire_;
    std::set<uint64_t> cut_;  ///< neither heard nor hearing
    uint64_t deaf_to_certificates_ = 0;
    uint64_t deaf_to_engine_ = 0;
    std::set<uint64_t> slow_;
    std::set<uint64_t> mute_;  ///< hearing, but not heard
    std::function<void(Wire::Item&)> tamper_;
    std::vector<std::unique_ptr<Machine>> machines_;
};

}  // namespace holdfast::node::testing

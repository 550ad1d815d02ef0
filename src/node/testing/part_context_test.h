// The context of one part of a node, for tests of that part alone: a real ledger, whose operators
// and keys are those of ledger/testing, and doubles that record what the part sends and logs.
#pragma once

#include "ledger/testing/proposal_chain.h"
#include "node/members/payer.h"
#include "node/testing/doubles_test.h"

namespace holdfast::node::testing {

using Ids = std::vector<uint64_t>;
/// The shortest time that the clock can show.
inline constexpr Duration moment{1};

inline std::vector<NodeId> nodes(const Ids& ids) {
    std::vector<NodeId> all;
    all.reserve(ids.size());
    for (const uint64_t id : ids) all.emplace_back(id);
    return all;
}
inline crypto::VotingKey voting_key_of(uint64_t id) {
    return crypto::VotingKey(ledger::testing::member_key(id).seed());
}
/// With Raft, under the newest rules.
inline chain::Genesis ledger_of(uint64_t members) {
    return ledger::testing::under_rules(chain::newest_rules.number,
                                        ledger::testing::make_genesis(8, members));
}

/// Signs for member 1, unless it is broken.
struct TestDevice final : crypto::VotingDevice {
    [[nodiscard]] const crypto::NodePublicKey& public_key() const override {
        return key.public_key();
    }
    [[nodiscard]] Result<crypto::NodeSignature> sign(ByteView message) const override {
        if (is_broken) return fail(errc::overloaded, "unplugged");
        return key.sign(message);
    }
    crypto::NodeKey key = ledger::testing::member_key(1);
    bool is_broken = false;
};

struct PartContext : Events {
    explicit PartContext(uint64_t self = 1, chain::Genesis genesis = ledger_of(4))
        : net(std::move(genesis)), transport(wire, NodeId(self)) {
        clock.wall_start -= static_cast<WallMillis>(context.monotonic_ms());
        context.config.self = NodeId(self);
        context.config.voting_key = voting_key_of(self);
        context.config.report_key = ledger::testing::secret_key(self);
        context.signing = std::make_unique<Signing>(lanes, clock, context.ports.logger);
        follow_head();
    }

    /// As finality does after each block.
    void follow_head() {
        const ledger::Ledger& ledger = net.chain.ledger();
        context.instance = ledger.instance();
        context.members = ledger.members();
        context.head = ledger.head_block().header;
        context.head_hash = ledger.head_block().hash;
        context.rules = ledger.next_rules();
    }
    void add_blocks(uint64_t count) {
        for (uint64_t i = 0; i < count; ++i) net.next();
        follow_head();
    }
    void decide(const chain::ProposedChange& change) {
        EXPECT_EQ(net.decide(change), "passed");
        follow_head();
    }
    void run_lanes() {
        while (lanes.run_any()) continue;
    }

    /// The messages of this kind by their receivers. It empties the wire.
    template <class Kind>
    std::multimap<uint64_t, Kind> take() {
        std::multimap<uint64_t, Kind> found;
        for (const Wire::Item& item : std::exchange(wire.items, {})) {
            const Message message = decode_message(*item.bytes).value();
            if (const auto* one = std::get_if<Kind>(&message)) found.emplace(item.to.value, *one);
        }
        return found;
    }
    /// Of all messages. It empties the wire.
    Ids take_receivers() {
        Ids all;
        for (const Wire::Item& item : std::exchange(wire.items, {})) all.push_back(item.to.value);
        return all;
    }
    [[nodiscard]] int64_t logged(LogLevel level, std::string_view text = "") const {
        return std::ranges::count_if(lines, [&](const auto& line) {
            return line.first == level && line.second.contains(text);
        });
    }

    void on_block(const std::shared_ptr<const ledger::Executed>& /*executed*/) override {}
    void on_stopped(const Error& /*reason*/) override {}
    void on_peers(const PeerSet& peers) override { published.push_back(peers); }
    void on_own_keys(const chain::Member& self) override { own_keys.push_back(self); }
    void on_turn(const chain::Recoveries& all, journal::JoinMode mode) override {
        turns.emplace_back(all, mode);
    }

    ledger::testing::ProposalChain net;
    FakeClock clock;
    Wire wire;
    WireTransport transport;
    ManualLanes lanes;
    env::MemoryDevice disk;
    journal::Journal journal{disk};
    std::vector<std::pair<LogLevel, std::string>> lines;
    std::vector<PeerSet> published;
    std::vector<chain::Member> own_keys;
    std::vector<std::pair<chain::Recoveries, journal::JoinMode>> turns;
    Context context{
        .config = {},
        .ports = {transport, lanes, clock, *net.chain.store, journal, *this,
                  Logger([this](LogLevel level, std::string_view,
                                std::string_view line) { lines.emplace_back(level, line); },
                         LogLevel::info)},
        .instance = {},
        .members = {},
        .head = {},
        .head_hash = {},
        .rules = {},
        .genesis = net.chain.genesis(),
        .next_base_fee = {}};

    std::vector<TransactionPtr> paid;  ///< all that the pool has accepted
    bool pool_keeps = false;           ///< otherwise it drops each transaction at once
    bool pool_refuses = false;
    Payer payer{context,
                {.submit = [this](const TransactionPtr& transaction) -> Status {
                     if (pool_refuses) return fail(errc::overloaded);
                     paid.push_back(transaction);
                     return {};
                 },
                 .next_nonce = [this](const Address&) { return paid.size(); },
                 .is_waiting =
                     [this](const Hash32& hash) {
                         return pool_keeps && std::ranges::any_of(paid, [&](const auto& one) {
                                    return one->hash == hash;
                                });
                     }}};
};

}  // namespace holdfast::node::testing

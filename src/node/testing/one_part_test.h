// One part of a node, alone: the test plays all peers and all other parts. It has two ledgers with
// the same genesis, that of the node and that of its peers.
#pragma once

#include <fmt/ranges.h>

#include "base/overload.h"
#include "base/portion.h"
#include "ledger/history/certificates.h"
#include "ledger/rules/rules_vote.h"
#include "node/testing/machine_test.h"

namespace holdfast::node::testing::one_part {

using chain::EngineKind;
using Ids = std::vector<uint64_t>;

/// The shortest time that a clock shows.
inline constexpr Duration moment(1);
inline const Hash32 other_hash{{0xee}};

inline std::vector<NodeId> nodes(const Ids& ids) {
    return {ids.begin(), ids.end()};
}

/// A ledger that grows without an engine. The checkpoint of a block is its height, in digits.
class TestLedger {
  public:
    TestLedger(env::StateStore& store, const chain::Genesis& genesis)
        : store_(store), ledger_(ledger::Ledger::open(store, genesis).value()) {}

    ledger::Ledger& ledger() { return *ledger_; }
    [[nodiscard]] ledger::LedgerView reader() const {
        return ledger::LedgerView(store_.snapshot());
    }
    [[nodiscard]] uint64_t head() const { return ledger_->head().value; }
    [[nodiscard]] Hash32 hash(uint64_t height) const {
        return reader().block_hash(Height(height)).value();
    }
    static Bytes checkpoint(uint64_t height) { return to_bytes(std::to_string(height)); }

    void add(std::vector<TransactionPtr> transactions = {}) {
        const chain::Payload payload{.time_ms = time_ms, .transactions = transactions};
        ledger_->execute({.height = Height(head() + 1),
                          .time_ms = time_ms,
                          .payload_hash = crypto::sha256(chain::encode_payload(payload)),
                          .origin = {.proposer = NodeId(2)},
                          .checkpoint = checkpoint(head() + 1),
                          .transactions = std::move(transactions)});
    }
    void grow_to(uint64_t height) {
        while (head() < height) add();
    }
    TransactionPtr call(uint8_t from, const Address& to, const Bytes& data = {}) {
        return make_transaction(from, nonces_[from]++, to, 0, data);
    }
    void add_payment() { add({call(1, account(9))}); }
    /// A block in which three operators vote for the removal.
    void add_removal_of(uint64_t id) {
        const Bytes vote = ledger::encode_remove_member(NodeId(id));
        const Address to = ledger::validators_address();
        add({call(1, to, vote), call(2, to, vote), call(3, to, vote)});
    }
    void add_vote_for_newest_rules() {
        ledger::RulesVote vote{.rules = chain::newest_rules, .until = Height(1000)};
        const Hash32 digest = ledger::approval_digest(ledger_->instance(), vote.rules, vote.until);
        for (uint8_t id = 1; id <= 3; ++id)
            vote.approvals.push_back(crypto::sign(digest, account_key(id)).value());
        add({call(1, ledger::rules_address(), ledger::encode_rules_vote(vote))});
    }

    /// Signed for the epoch of that block, or for the present one if the block is not here.
    [[nodiscard]] chain::Attestation attestation(uint64_t signer, uint64_t height,
                                                 const Hash32& block) const {
        const uint64_t epoch = reader().members(Height(std::min(height - 1, head())))->epoch;
        return chain::attest(crypto::NodeKey(node_seed(signer, 1)), NodeId(signer),
                             ledger_->instance(), epoch, Height(height), block);
    }
    [[nodiscard]] chain::Certificate certificate(uint64_t height, const Ids& signers = {1, 2, 3},
                                                 std::optional<Hash32> block = {}) const {
        chain::Certificate made{Height(height), block ? *block : hash(height), {}};
        for (const uint64_t id : signers)
            made.signatures.emplace_back(id, attestation(id, height, made.block_hash).signature);
        return made;
    }
    /// Stores the certificates that are missing up to there.
    void certify(uint64_t upto) {
        for (uint64_t height = reader().certified().value + 1; height <= upto; ++height)
            ledger::put_certificate(store_, certificate(height));
    }
    [[nodiscard]] std::vector<SyncBlock> blocks(uint64_t from, uint64_t upto) const {
        std::vector<SyncBlock> all;
        for (Height height(from); height.value <= upto; ++height)
            all.push_back(read_sync_blocks(reader(), height, height).at(0));
        return all;
    }
    [[nodiscard]] BlocksReply reply(uint64_t from, uint64_t upto) const {
        return {.lowest = Height(1), .head = ledger_->head(), .blocks = blocks(from, upto)};
    }
    [[nodiscard]] SnapshotOffer offer(uint64_t height) const {
        return {.block = chain::CertifiedHeader{reader().header(Height(height)).value(),
                                                certificate(height).signatures},
                .members = reader().members(Height(height)).value(),
                .checkpoint = checkpoint(height)};
    }

    /// The operators continue after the head without that member.
    [[nodiscard]] chain::Recovery recovery_without(uint64_t id) const {
        chain::Recovery next{.instance = ledger_->instance(),
                             .certified = ledger_->head(),
                             .height = ledger_->head(),
                             .block = hash(head()),
                             .members = ledger_->members()};
        ++next.members.epoch;
        next.lost = {member(id)};
        std::erase(next.members.members, member(id));
        const Hash32 digest = chain::digest_of_text(next.text());
        for (uint8_t voter = 1; voter <= 4; ++voter)
            next.approvals.push_back(crypto::sign(digest, account_key(voter)).value());
        return next;
    }

    WallMillis time_ms = 1'700'000'000'000;  ///< of the next blocks

  private:
    env::StateStore& store_;
    std::unique_ptr<ledger::Ledger> ledger_;
    std::map<uint8_t, uint64_t> nonces_;
};

/// The kind of a message, and the heights that it is about.
inline std::string summary_of(const Message& message) {
    const auto list = [](std::string_view kind, const auto& items, const auto& height_of) {
        std::vector<Height> heights;
        for (const auto& item : items) heights.push_back(std::invoke(height_of, item));
        return fmt::format("{} [{}]", kind, fmt::join(heights, " "));
    };
    const auto number_of = [](const SyncBlock& block) { return block.header.number; };
    const auto one = [](std::string_view kind, Height height) {
        return height == Height(INT64_MAX) ? fmt::format("{} max", kind)
                                           : fmt::format("{} {}", kind, height);
    };
    return std::visit(
        Overload{
            [&](const Attestations& it) {
                return list("Attestations", it.attestations, &chain::Attestation::height);
            },
            [&](const Certificates& it) {
                return list("Certificates", it.certificates, &chain::Certificate::height);
            },
            [&](const BlocksReply& it) { return list("BlocksReply", it.blocks, number_of); },
            [&](const FeedReply& it) { return list("FeedReply", it.blocks, number_of); },
            [&](const AttestationRetry& it) { return one("Retry", it.attestation.height); },
            [&](const chain::Certificate& it) { return one("Certificate", it.height); },
            [&](const CertificatesRequest& it) { return one("CertificatesRequest", it.from); },
            [&](const BlocksRequest& it) { return one("BlocksRequest", it.from); },
            [&](const FeedRequest& it) { return one("FeedRequest", it.from); },
            [&](const ChunkRequest& it) { return one("ChunkRequest", it.height); },
            [&](const ChunkReply& it) { return one("ChunkReply", it.height); },
            [&](const SnapshotOffer& it) {
                return it.block ? one("Offer", it.block->header.number) : "Offer of nothing";
            },
            [](const SnapshotRequest&) { return std::string("SnapshotRequest"); },
            [](const HistoryRequest& it) {
                return fmt::format("HistoryRequest {}..{}", it.after, it.upto);
            },
            [](const ReadRequest& it) { return fmt::format("ReadRequest {}", it.round); },
            [](const ReadReply& it) { return fmt::format("ReadReply {} {}", it.round, it.height); },
            [](const auto&) { return std::string(); },
        },
        message);
}

/// A machine without a node, the ledger of its peers, and what it sends to them.
class MachineAmongPeers : public ::testing::Test {
  protected:
    void TearDown() override { portion_factor = 0; }

    /// Nodes 1 to 4 are the members, so any three are a quorum.
    void make(EngineKind engine, uint64_t self) {
        genesis_.engine = engine;
        if (engine == EngineKind::hosted) {
            genesis_.hosted.ledger.bytes.fill(1);
            genesis_.hosted.inbox.bytes.fill(1);
        }
        machine_.emplace(genesis_, self, wire_, clock_);
        machine_->logger = Logger(
            [this](LogLevel, std::string_view, std::string_view line) { (log_ += line) += '\n'; },
            LogLevel::info);
        ASSERT_TRUE(ledger::Ledger::create(peer_store_, genesis_));
        peer_.emplace(peer_store_, genesis_);
    }
    void run_lanes() {
        while (machine_->lanes.run_any()) {
        }
    }
    [[nodiscard]] size_t jobs(env::Lane lane) const { return machine_->lanes.waiting(lane); }
    [[nodiscard]] Instant now() const { return clock_.now(); }
    [[nodiscard]] ledger::LedgerView stored() const {
        return ledger::LedgerView(machine_->store.snapshot());
    }
    /// What was sent since the last call, such as "Retry 1 to 2 3 4; BlocksRequest 5 to 2".
    std::string sent() {
        std::string text, before;
        for (const Wire::Item& item : std::exchange(wire_.items, {})) {
            const std::string summary = summary_of(decode_message(*item.bytes).value());
            if (summary.empty()) continue;
            if (std::exchange(before, summary) != summary)
                text += (text.empty() ? "" : "; ") + summary + " to";
            text += fmt::format(" {}", item.to);
        }
        return text;
    }
    template <class Kind>
    [[nodiscard]] Kind last_sent() const {
        return std::get<Kind>(
            decode_message(*wire_.items.at(wire_.items.size() - 1).bytes).value());
    }
    /// Whether the log has got these words since the last call.
    ::testing::AssertionResult logged(std::string_view words) {
        const std::string lines = std::exchange(log_, {});
        return ::testing::AssertionResult(lines.contains(words)) << "the log has: " << lines;
    }

    chain::Genesis genesis_ = make_genesis(4);
    FakeClock clock_;
    Wire wire_;
    std::string log_;
    std::optional<Machine> machine_;
    env::MemoryStore peer_store_;
    std::optional<TestLedger> peer_;
};

/// With what the parts share: a context, and a pipeline that moves its head.
class PartTest : public MachineAmongPeers {
  protected:
    void open(EngineKind engine = EngineKind::raft, uint64_t self = 1) {
        make(engine, self);
        Machine& it = *machine_;
        it.journal.emplace(it.device);
        own_.emplace(it.store, genesis_);
        context_.emplace(Context{
            .config = {.self = NodeId(self), .voting_key = crypto::VotingKey(node_seed(self, 1))},
            .ports = {it.transport, it.lanes, clock_, it.store, *it.journal, it, it.logger},
            .instance = own_->ledger().instance(),
            .signing = std::make_unique<Signing>(it.lanes, clock_, it.logger),
            .voting_keys = chain::voting_keys_of(genesis_.members),
            .genesis = genesis_});
        follow_ledger();
        pipeline_.emplace(
            *context_, own_->ledger(), payloads_, [](const Hash32&) { return nullptr; },
            [this](PipelineItem& item) {
                follow_ledger();
                on_executed(item);
            });
    }
    virtual void on_executed(PipelineItem& /*item*/) {}
    void follow_ledger() {
        context_->head = own_->ledger().head_block().header;
        context_->head_hash = own_->ledger().head_block().hash;
        context_->members = own_->ledger().members();
        context_->rules = own_->ledger().next_rules();
    }
    void grow_to(uint64_t height) {
        own_->grow_to(height);
        follow_ledger();
    }
    [[nodiscard]] uint64_t head() const { return context_->head.number.value; }
    [[nodiscard]] const Counters& counters() const { return context_->counters; }

    std::optional<TestLedger> own_;
    std::optional<Context> context_;
    Payloads payloads_{false};
    std::optional<Pipeline> pipeline_;
};

}  // namespace holdfast::node::testing::one_part

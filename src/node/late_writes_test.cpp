// Writes and answers that are late or overtaken. The host releases nothing before its record is on
// the disk, whatever comes between. A node that catches up gets there whichever answer is lost,
// late or repeated, and whenever the power fails.
#include "journal/recovery.h"
#include "ledger/verify/verify.h"
#include "node/engine_host.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node::late_writes {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using consensus::Token;

/// An engine that answers every input with random effects, and a client that checks each of them.
class HostUnderLoad final : public EngineClient {
  public:
    explicit HostUnderLoad(uint64_t seed) : random_(seed) {
        EXPECT_TRUE(journal::Journal::create(device_, identity_, journal::JoinMode::newborn, 7));
        EXPECT_TRUE(journal_.open(identity_, 8));
        const auto script = [this](const auto& input, auto& out) { respond(input, out); };
        host_.start(std::make_unique<ScriptedEngine>(script), {}, Height(0));
    }

    void play() {
        for (int step = 0; step < 150; ++step) {
            if (random_.chance(1, 2)) lanes_.run_half();
            if (random_.chance(1, 2)) send_request();
            if (random_.chance(1, 20) && !std::exchange(is_paused_, true)) host_.pause();
            if (random_.chance(1, 4)) resume();
        }
        is_quiet_ = true;
        resume();
        while (lanes_.run_half()) {
        }
        EXPECT_TRUE(sends_.empty() && deliveries_.empty());
        EXPECT_EQ(reported_durable_, last_token_);
        EXPECT_EQ(reads_completed_, reads_requested_);
        EXPECT_FALSE(host_.holds_orders());
    }

    void on_effect(const consensus::Effect& effect) override {
        if (const auto* send = std::get_if<consensus::Send>(&effect)) {
            const auto waiting = sends_.extract(send->to.value);
            ASSERT_TRUE(waiting) << "it was sent twice";
            EXPECT_LE(waiting.mapped().after, on_disk());
            EXPECT_FALSE(sends_.contains(waiting.mapped().follows)) << "it overtook its own list";
        } else {
            ASSERT_FALSE(deliveries_.empty());
            EXPECT_LE(deliveries_.front(), on_disk());
            deliveries_.pop_front();
        }
        if (random_.chance(1, 6)) send_request();  // as the node answers some questions at once
    }

  private:
    struct Waiting {
        Token after;
        uint64_t follows = 0;  ///< the message before it in its list
    };

    /// What a power cut would leave at worst.
    Token on_disk() {
        if (device_.all_synced() &&
            std::exchange(scanned_at_, device_.operations()) != device_.operations())
            synced_ = journal::scan(device_, identity_).last;
        return synced_;
    }
    void send_request() { host_.step(consensus::Read{++reads_requested_}); }
    void resume() {
        if (std::exchange(is_paused_, false)) host_.resume({.position = Height(0)});
    }

    void respond(const consensus::Input& input, consensus::Effects& out) {
        EXPECT_FALSE(is_paused_);
        if (const auto* read = std::get_if<consensus::Read>(&input)) {
            EXPECT_EQ(read->id, ++reads_completed_);
        }
        if (const auto* durable = std::get_if<consensus::Durable>(&input)) {
            EXPECT_LE(durable->token, on_disk());
            EXPECT_GT(durable->token, std::exchange(reported_durable_, durable->token));
        }
        Waiting next;
        for (uint64_t count = is_quiet_ ? 0 : random_.below(5); count > 0; --count) {
            const uint64_t kind = random_.below(3);
            if (kind == 0) {
                next.after = last_token_ = last_token_ + random_.between(1, 3);
                out.emplace_back(consensus::Persist{last_token_, make_buffer(Bytes{1})});
            } else if (kind == 1) {
                sends_[++last_send_] = next;
                next.follows = last_send_;
                out.emplace_back(
                    consensus::Send{.to = NodeId(last_send_), .bytes = make_buffer({})});
            } else {
                deliveries_.push_back(next.after);
                out.emplace_back(
                    consensus::Deliver{.position = ++position_, .payload = make_buffer({})});
            }
        }
    }

    Random random_;
    const journal::Identity identity_{.genesis = {}, .node = NodeId(1)};
    env::MemoryDevice device_;
    journal::Journal journal_{device_, 1000};
    ManualLanes lanes_;
    FakeClock clock_;
    EngineHost host_{journal_, lanes_, clock_, *this};
    std::map<uint64_t, Waiting> sends_;
    std::deque<Token> deliveries_;
    Token last_token_, reported_durable_, synced_;
    consensus::ReadId reads_requested_, reads_completed_;
    uint64_t last_send_ = 0, scanned_at_ = 0;
    Height position_;
    bool is_paused_ = false, is_quiet_ = false;
};

TEST(LateWrites, TheHostReleasesEachEffectOnceAndNeverBeforeItsRecord) {
    for (uint64_t seed = 1; seed <= 40 && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        HostUnderLoad(seed).play();
    }
}

/// Node 3 is behind, and each message to or from it may be lost, repeated or late.
class LateResponses : public NodeTest {
  protected:
    /// `code_mb`: of contracts in the state. A piece of a snapshot has one megabyte.
    void begin(uint64_t blocks_kept, uint8_t code_mb) {
        make(3, [code_mb](chain::Genesis& genesis) {
            for (uint8_t i = 0; i < 2 * code_mb; ++i)
                genesis.alloc[Address{{0xc0, i}}].code = Bytes(520 << 10, i);
        });
        machine(1).start(blocks_kept);
        machine(2).start(blocks_kept);
        machine(3).start();
        tamper_ = [this](Wire::Item& item) {
            const bool is_its = item.from == NodeId(3) || item.to == NodeId(3);
            if (!is_rough_ || !is_its || !random_.chance(1, 3)) return;
            if (random_.chance(2, 3)) late_.push_back(item);
            if (random_.chance(2, 3)) item.to = NodeId(99);
        };
    }

    void leave_behind(uint64_t blocks) {
        cut_ = {3};
        execute_each(nonce_, nonce_ + blocks);
        nonce_ += blocks;
        cut_.clear();
    }

    /// One thing happens at node 3: half of a job, a message, or a while of time.
    void small_step() {
        Machine& behind = machine(3);
        if (!late_.empty() && random_.chance(1, 10)) {
            std::swap(late_[random_.below(late_.size())], late_.back());
            wire_.items.push_back(late_.back());
            late_.pop_back();
        }
        if (random_.chance(1, 2)) deliver();
        for (const uint64_t id : {1U, 2U})
            while (machine(id).lanes.run_any()) {
            }
        if (behind.lanes.run_half()) return;
        behind.node->on_idle();
        if (!wire_.items.empty()) return;
        clock_.advance(500ms);
        tick_all();
    }

    void cut_power() {
        machine(3).crash();
        machine(3).store.lose_power(random_);
        machine(3).device.lose_power(random_);
        machine(3).start();
    }

    /// The engine never gets ahead of what a power cut would leave in the store.
    void expect_flushed_what_the_engine_skipped() {
        Machine& behind = machine(3);
        const Height skipped = behind.engine->next().previous();
        if (std::exchange(engine_at_, skipped) + 8 > skipped) return;  // it has followed node 1
        behind.crash();
        behind.store.undo_to(0);
        EXPECT_GE(ledger::reader_at_head(behind.store).head(), skipped);
        behind.start();
    }

    void catch_up(uint64_t steps_between_cuts) {
        const Height target = machine(1).status().head;
        engine_at_ = machine(3).engine->next().previous();
        is_rough_ = true;
        deaf_to_engine_ = 3;
        int cuts = 0;
        for (int step = 0; step < 20'000 && machine(3).engine->next() <= target; ++step) {
            small_step();
            ASSERT_FALSE(machine(3).stopped) << describe(*machine(3).stopped);
            expect_flushed_what_the_engine_skipped();
            if (cuts == 3 || !random_.chance(1, steps_between_cuts)) continue;
            ++cuts;
            cut_power();
            engine_at_ = machine(3).engine->next().previous();
        }
        EXPECT_GE(machine(3).status().head, target);
        is_rough_ = false;
        deaf_to_engine_ = 0;
        pass(6s);
        expect_same_heads();
        EXPECT_GE(machine(3).status().certified, target);
        EXPECT_EQ(machine(3).balance(account(9)), U256(nonce_));
        EXPECT_EQ(
            ledger::verify(ledger::LedgerView(machine(3).store.snapshot()), genesis_, {}).problems,
            std::vector<std::string>{});
    }

    Random random_{1};
    std::vector<Wire::Item> late_;
    bool is_rough_ = false;
    uint64_t nonce_ = 0;
    Height engine_at_;
};

// Late answers of one snapshot also arrive during the next.
TEST_F(LateResponses, ANodeTakesOneSnapshotOfSeveralPiecesAfterAnother) {
    begin(16, 3);
    for (int times = 0; times < 4 && !HasFailure(); ++times) {
        SCOPED_TRACE(times);
        leave_behind(90);
        const Height before = machine(3).status().head;
        catch_up(times % 2 == 0 ? 10'000 : 60);
        EXPECT_GT(ledger::LedgerView(machine(3).store.snapshot()).lowest_block(), before);
    }
}

// More than an answer has, than the pipeline holds, and than are repeated without a certificate.
TEST_F(LateResponses, ANodeFetchesManyResponsesOfBlocksTwice) {
    begin(0, 0);
    for (int times = 0; times < 2 && !HasFailure(); ++times) {
        leave_behind(600);
        catch_up(1000);
    }
    const ledger::LedgerView reader(machine(3).store.snapshot());
    EXPECT_EQ(reader.lowest_block(), Height(0));
}

}  // namespace
}  // namespace holdfast::node::late_writes

// The servers answer from real stores, and a test can change each answer.
#include "private/auditor/proven_ledger.h"

#include <map>

#include "ledger/queries/prove.h"
#include "ledger/testing/mined_ledger.h"
#include "private/auditor/errors.h"
#include "private/group/errors.h"

namespace holdfast::auditor {
namespace {

using namespace ledger::testing;
using chain::BlockRun;

const Address inbox = plain_address(0x10), other_inbox = plain_address(0x11),
              forwarder = plain_address(0x12);

/// An inbox logs the topic 0, and the first word of the data.
chain::Genesis genesis_with_inboxes() {
    chain::Genesis genesis = make_genesis();
    genesis.rules = {3};  // contracts run, and a new member counts at once
    genesis.alloc[inbox].code = genesis.alloc[other_inbox].code = *from_hex("5f355f5f5fa2");
    genesis.alloc[forwarder].code = *from_hex("5f5f5f5f5f73" + to_hex(inbox.view()) + "5af1");
    return genesis;
}

ledger::TransactionPtr call_of(const TestChain& chain, uint64_t from, const Address& to,
                               ByteView data) {
    return make_transaction({.from = from,
                             .nonce = chain.account(account_address(from)).nonce,
                             .to = to,
                             .data = to_bytes(data),
                             .gas_limit = 2'000'000});
}

struct StoreServer final : Server {
    explicit StoreServer(const TestChain& served) : source(&served) {}

    [[nodiscard]] std::string name() const override { return "server"; }
    Result<chain::Genesis> genesis() override { return source->genesis(); }
    Result<chain::HeadProof> head(Height after, const Hash32& instance) override {
        if (refusal) return std::unexpected(*refusal);
        auto proof = TRY(ledger::prove_head(source->reader(), after, instance));
        change_head(proof);
        changes_sent += proof.changes.size();
        return decoded<chain::HeadProof>(encoded(proof));
    }
    Result<BlockRun> run(const chain::RunQuery& query) override {
        auto found = TRY(ledger::prove_run(source->reader(), query));
        change_run(found);
        blocks_sent += found.blocks.size();
        return decoded<BlockRun>(encoded(found));
    }

    const TestChain* source;
    std::function<void(chain::HeadProof&)> change_head = [](chain::HeadProof&) {};
    std::function<void(BlockRun&)> change_run = [](BlockRun&) {};
    std::optional<Error> refusal;
    size_t changes_sent = 0, blocks_sent = 0;
};

class Auditing : public ::testing::Test {
  protected:
    /// A block with a post for each letter. "k" is a key post.
    static void post(TestChain& chain, std::string_view letters, bool certifies = true) {
        std::vector<ledger::TransactionPtr> posts;
        for (size_t i = 0; i < letters.size(); ++i)
            posts.push_back(call_of(chain, i, inbox, view_of(letters.substr(i, 1))));
        chain.execute(std::move(posts));
        if (certifies) chain.certify_head();
    }
    static void add_member(TestChain& chain, uint64_t id) {
        std::vector<ledger::TransactionPtr> votes;
        for (uint64_t from = 1; from <= 3; ++from)
            votes.push_back(call_of(chain, from, ledger::validators_address(),
                                    ledger::encode_add_member(make_member(id))));
        chain.execute(std::move(votes));
        ASSERT_NE(chain.ledger().members().find(NodeId(id)), nullptr);
        chain.certify_head();
    }
    /// Without its last member, or as a restart.
    static void recover(TestChain& chain, bool is_restart) {
        const ledger::LedgerView reader = chain.reader();
        chain::Recoveries all = ledger::recoveries(reader.view());
        chain::Recovery next{.instance = chain.ledger().instance(),
                             .certified = reader.certified(),
                             .height = reader.head(),
                             .block = *reader.block_hash(reader.head()),
                             .members = *reader.members(reader.head())};
        ++next.members.epoch;
        for (Height height = next.certified.next(); height < next.height; ++height)
            next.between.push_back(*reader.block_hash(height));
        if (is_restart) {
            next.between.emplace_back();
        } else {
            next.lost = {next.members.members.back()};
            next.members.members.pop_back();
        }
        for (uint64_t id = 1; id <= 3; ++id)
            next.approvals.push_back(
                crypto::sign(chain::digest_of_text(next.text()), secret_key(id)).value());
        all.push_back(next);
        ASSERT_TRUE(chain.ledger().adopt(all));
    }

    void start(std::vector<std::shared_ptr<Server>> servers, uint64_t first_block = 0) {
        Hash32 key_topic;
        key_topic.bytes[0] = 'k';
        const group::Records records(
            [this](const std::string& name) { return std::optional(files_[name]); },
            [this](const std::string& name, ByteView record) {
                files_[name] = to_bytes(record);
                return Status{};
            });
        warnings_.clear();
        shared_.emplace(ProvenLedger::Setup{
            .genesis = chain::genesis_hash(honest_->source->genesis()),
            .inbox = inbox,
            .first_block = first_block,
            .key_topic = key_topic,
            .servers = std::move(servers),
            .records = records,
            .now = [this] { return now_; },
            .clock_s = [this] { return clock_s_; },
            .warn = [this](const Error& why) { warnings_.push_back(why.code); }});
    }
    /// The letters of all posts, or the name of the error.
    std::string read(group::TxPosition at = {}, uint64_t upto = UINT64_MAX) {
        now_ += ProvenLedger::poll_interval;
        const auto newest = shared_->newest(false);
        if (!newest) return std::string(newest.error().code.name);
        for (std::string letters;;) {
            const auto posts = shared_->posts(at, std::min(upto, newest->number));
            if (!posts) return std::string(posts.error().code.name);
            if (posts->empty()) return letters;
            for (const group::Post& one : *posts) letters += text_of(one.data);
            at = posts->back().place();
        }
    }
    void expect_detected(const std::string& truth, uint64_t upto = UINT64_MAX) {
        files_.clear();
        start({byzantine_});
        EXPECT_EQ(read({}, upto), "shared.unproven");
        start({byzantine_, honest_});
        EXPECT_EQ(read({}, upto), truth);
        EXPECT_EQ(warnings_, std::vector{errc::unproven});
        EXPECT_TRUE(shared_->note().contains("shared.unproven: server"));
    }

    TestChain chain_{genesis_with_inboxes()}, other_{genesis_with_inboxes()};
    std::shared_ptr<StoreServer> honest_ = std::make_shared<StoreServer>(chain_),
                                 byzantine_ = std::make_shared<StoreServer>(chain_);
    std::optional<ProvenLedger> shared_;
    std::map<std::string, Bytes> files_;
    std::vector<Errc> warnings_;
    Instant now_{1s};
    uint64_t clock_s_ = 0;
};

TEST_F(Auditing, FindsOnlyWhatWasSentToTheInboxItself) {
    post(chain_, "kb");
    chain_.execute({call_of(chain_, 3, other_inbox, view_of("x")),
                    call_of(chain_, 2, forwarder, view_of("y")),
                    call_of(chain_, 1, inbox, view_of("c"))});
    post(chain_, "");
    post(chain_, "d", false);
    start({honest_});
    EXPECT_EQ(read(), "kbc");
    const group::Post last = shared_->posts({.block = 1, .index = 1}, 3).value().at(0);
    EXPECT_EQ(last.place(), (group::TxPosition{.block = 2, .index = 2}));
    EXPECT_EQ(last.sender, account_address(1));
    EXPECT_EQ(last.nonce, 1U);
    EXPECT_EQ(shared_->key_posts({}, 3).value().size(), 1U);
    for (uint64_t number = 0; number <= 3; ++number)
        EXPECT_EQ(shared_->block(number).value()->hash, chain_.reader().block_hash(Height(number)));
    EXPECT_FALSE(shared_->block(4).value());
    EXPECT_FALSE(shared_->newest(true));
}

TEST_F(Auditing, DetectsEachLieAboutAPost) {
    for (const char* letters : {"ab", "", ""}) post(chain_, letters);
    const Bytes changed = call_of(other_, 1, inbox, view_of("x"))->raw;
    const Bytes of_stranger = call_of(other_, 5, inbox, view_of("b"))->raw;
    using Block = chain::RunBlock;
    const std::map<std::string, std::function<void(Block&)>> lies{
        {"hides all", [](Block& it) { it.transactions = it.receipts = {}; }},
        {"hides the log", [](Block& it) { it.receipts[1] = chain::encode_receipt({}); }},
        {"empties the bloom", [](Block& it) { it.header.logs_bloom = {}; }},
        {"changes", [&](Block& it) { it.transactions[1] = changed; }},
        {"names another sender", [&](Block& it) { it.transactions[1] = of_stranger; }},
        {"names another time", [](Block& it) { ++it.header.timestamp; }},
        {"reorders", [](Block& it) { std::ranges::reverse(it.transactions); }},
        {"invents", [&](Block& it) {
             it.transactions.push_back(of_stranger);
             it.receipts.push_back(it.receipts.front());
         }}};
    // With each step of effort, more of the answer fits the lie.
    for (const auto& lie : lies)
        for (int effort = 0; effort < 4; ++effort) {
            SCOPED_TRACE(fmt::format("{}, effort {}", lie.first, effort));
            byzantine_->change_run = [&](BlockRun& run) {
                Block& first = run.blocks.front();
                lie.second(first);
                if (effort < 1) return;
                first.header.transactions_root = chain::ordered_root(first.transactions);
                first.header.receipts_root = chain::ordered_root(first.receipts);
                for (size_t i = 1; effort >= 2 && i < run.blocks.size(); ++i)
                    run.blocks[i].header.parent_hash = chain::header_hash(run.blocks[i - 1].header);
                if (effort >= 3) run.last->block.header = run.blocks.back().header;
            };
            expect_detected("ab", 2);
            expect_detected("ab", 3);
        }
    byzantine_->change_run = [](BlockRun& run) { run.blocks.erase(run.blocks.begin()); };
    expect_detected("ab");
}

TEST_F(Auditing, DetectsLiesAboutMembersAndRecoveries) {
    post(chain_, "a");
    add_member(chain_, 4);
    recover(chain_, false);
    add_member(chain_, 5);
    post(chain_, "b");
    using Proof = chain::HeadProof;
    const std::vector<std::function<void(Proof&)>> lies{
        [](Proof& it) { it.changes.clear(); },
        [](Proof& it) { it.head.block.signatures.resize(2); },
        [](Proof& it) { ++it.head.block.header.timestamp; },
        [](Proof& it) {
            for (chain::MemberChange& change : it.changes) change.members.members.pop_back();
        },
        [this](Proof& it) { it.instance = chain_.reader().genesis(); },
        [this](Proof& it) {
            chain::Recoveries all = ledger::recoveries(chain_.reader().view());
            all.front().approvals.resize(1);
            it.recoveries = chain::encode_recoveries(all);
        },
        [this](Proof& it) {  // so that the approvals are never checked
            it.changes.clear();
            it.head.block = chain_.attested(Height(1));
        }};
    for (const auto& lie : lies) {
        SCOPED_TRACE(&lie - lies.data());
        byzantine_->change_head = lie;
        expect_detected("ab");
    }
}

TEST_F(Auditing, LearnsFromOneHonestServerThatKeysAreFormerOnes) {
    add_member(chain_, 4);
    post(chain_, "a");
    for (const char* letters : {"", "x", "", ""}) post(other_, letters);
    byzantine_->source = &other_;
    start({byzantine_, honest_});
    EXPECT_EQ(read(), "a");
    EXPECT_EQ(warnings_, std::vector{errc::unproven});
}

TEST_F(Auditing, ForgetsKeyPostsThatFormerMembersSignedAlsoAcrossARestart) {
    add_member(chain_, 4);
    post(chain_, "ak");
    for (const char* letters : {"", "", "k", ""}) post(other_, letters);
    byzantine_->source = &other_;
    const auto block_of_key_post = [this] {
        const auto all = shared_->key_posts({}, shared_->newest(false)->number).value();
        return all.size() == 1 ? all[0].block.number : 0;
    };
    for (const bool is_searched_before_restart : {true, false}) {
        files_.clear();
        start({byzantine_});
        ASSERT_EQ(block_of_key_post(), 3U);
        start({honest_});  // it shows the withheld change of members
        EXPECT_EQ(read(), "ak");
        if (!is_searched_before_restart) start({honest_});
        EXPECT_EQ(block_of_key_post(), 2U);
    }
}

TEST_F(Auditing, PassesOverAnotherLedger) {
    TestChain strange;
    post(strange, "");
    post(chain_, "a");
    byzantine_->source = &strange;
    expect_detected("a");
    start({honest_, byzantine_});
    EXPECT_EQ(read(), "a");
    EXPECT_EQ(warnings_, std::vector{errc::unproven});
}

TEST_F(Auditing, FollowsChangesAndRecoveriesAsTheyCome) {
    start({honest_});
    post(chain_, "a");
    add_member(chain_, 4);
    EXPECT_EQ(read(), "a");
    post(chain_, "b");
    post(chain_, "c", false);
    post(chain_, "d", false);
    recover(chain_, false);
    EXPECT_EQ(read(), "ab");
    post(chain_, "e");
    add_member(chain_, 5);
    post(chain_, "f");
    const std::vector<std::string> upto{"a", "a", "ab", "abc", "abcd", "abcde", "abcde", "abcdef"};
    for (size_t i = 0; i < upto.size(); ++i) EXPECT_EQ(read({}, i + 1), upto[i]);
    EXPECT_FALSE(shared_->recoveries().value().at(0).is_restart);
    EXPECT_TRUE(warnings_.empty());
}

TEST_F(Auditing, NeverReturnsToWhatARestartHasDiscarded) {
    for (TestChain* chain : {&chain_, &other_}) post(*chain, "a");
    add_member(other_, 4);
    post(other_, "k");
    byzantine_->source = &other_;
    start({byzantine_, honest_});
    EXPECT_EQ(read(), "ak");
    EXPECT_EQ(shared_->key_posts({}, 3).value().size(), 1U);
    recover(chain_, true);
    for (const char* letters : {"b", ""}) post(chain_, letters);
    for (int turn = 0; turn < 2; ++turn) EXPECT_EQ(read(), "ab");
    EXPECT_TRUE(shared_->key_posts({}, 3).value().empty());
    EXPECT_TRUE(shared_->recoveries().value().at(0).is_restart);

    EXPECT_EQ(warnings_, std::vector{errc::other_history});
    start({byzantine_});
    EXPECT_EQ(read(), "shared.other_history");
    recover(other_, false);
    post(other_, "");
    EXPECT_EQ(read(), "shared.other_history");
}

TEST_F(Auditing, ShowsTheAgeIfAllServersStopEarly) {
    for (TestChain* chain : {&chain_, &other_}) post(*chain, "a");
    post(chain_, "b");
    byzantine_->source = &other_;
    start({byzantine_, honest_});
    EXPECT_EQ(read(), "ab");
    EXPECT_EQ(shared_->note(), "");
    start({byzantine_});
    EXPECT_EQ(read(), "a");
    clock_s_ = shared_->latest_time_s().value() + ProvenLedger::stale_age_s;
    EXPECT_EQ(shared_->note(), "the newest certified block of the shared ledger, 1, is 300 s old");
    EXPECT_TRUE(shared_->check_current());
    ++clock_s_;
    EXPECT_EQ(shared_->check_current().error().code, errc::stale);
}

TEST_F(Auditing, IsNotHeldByASlowServer) {
    for (const char* letters : {"", "", "", "", "a"}) post(chain_, letters);
    bool certifies = true;
    byzantine_->change_run = [&](BlockRun& run) {
        now_ += 9s;
        run.blocks.resize(1);
        run.last->block = chain_.attested(run.blocks.front().header.number);
        if (!certifies) run.last.reset();
    };
    start({byzantine_});
    EXPECT_EQ(read(), "shared.stale");
    EXPECT_EQ(read(), "a") << "it continues where it paused";
    certifies = false;
    start({byzantine_, honest_});
    EXPECT_EQ(read(), "a");
    EXPECT_EQ(warnings_, std::vector{group::errc::pruned});
}

TEST_F(Auditing, TriesAServerAgainLaterAndShowsItsTextSafely) {
    post(chain_, "a");
    byzantine_->refusal = Error{group::errc::pruned, "\x1b[2J\n" + std::string(10'000, 'x')};
    start({byzantine_, honest_});
    EXPECT_EQ(read(), "a");
    EXPECT_EQ(shared_->note().find_first_of("\x1b\n"), std::string::npos);
    EXPECT_LT(shared_->note().size(), 500U);
    byzantine_->refusal.reset();
    for (int turn = 0; turn < 2; ++turn) read();
    EXPECT_EQ(byzantine_->blocks_sent, 0U);
    now_ += Servers::passed_over_for;
    for (int turn = 0; turn < 2; ++turn) read();
    EXPECT_EQ(byzantine_->blocks_sent, 1U);
}

TEST_F(Auditing, ReadsALongGapWithoutCertificatesOnce) {
    add_member(chain_, 4);
    post(chain_, "k", false);
    for (size_t i = 0; i < chain::run_blocks_max; ++i) post(chain_, "", false);
    post(chain_, "a");
    const uint64_t head = chain_.ledger().head().value;
    start({honest_});
    EXPECT_EQ(read(), "ka");
    EXPECT_EQ(honest_->blocks_sent, head);
    EXPECT_EQ(shared_->key_posts({}, head).value().size(), 1U);

    post(chain_, "b");
    honest_->blocks_sent = honest_->changes_sent = 0;
    start({honest_});
    EXPECT_EQ(read({.block = head, .index = 0}), "b");
    EXPECT_EQ(shared_->key_posts({}, head).value().at(0).data, Bytes{'k'});
    EXPECT_EQ(honest_->blocks_sent, 2U);
    EXPECT_EQ(honest_->changes_sent, 0U);
}

TEST_F(Auditing, NeedsOnlyTheHeadersOfDeletedBlocksWithoutPosts) {
    for (TestChain* chain : {&chain_, &other_})
        for (const char* letters : {"a", "", "", "b"}) post(*chain, letters);
    other_.ledger().prune(Height(4));
    const auto pruning = std::make_shared<StoreServer>(other_);
    start({pruning});
    EXPECT_EQ(read(), "ledger.history_unknown");
    start({pruning}, 2);
    EXPECT_EQ(read(), "b");
    start({pruning, honest_});
    EXPECT_EQ(read(), "ab");
}

TEST_F(Auditing, ChecksTheWorkWhereNoMemberSigns) {
    chain::Genesis genesis = genesis_with_inboxes();
    genesis.engine = chain::EngineKind::pow;
    genesis.pow = {.hashes = 8,
                   .hashes_min = 2,
                   .interval_ms = 1000,
                   .half_life_ms = 20'000,
                   .final_depth = 3};
    MinedLedger mined(genesis);
    mined.mine({call_of(mined.chain, 0, inbox, view_of("a"))});
    mined.mine_many(genesis.pow.final_depth);
    mined.mine({call_of(mined.chain, 0, inbox, view_of("b"))});
    honest_->source = byzantine_->source = &mined.chain;
    byzantine_->change_run = [](BlockRun& run) {
        run.blocks.back().header.logs_bloom = run.last->block.header.logs_bloom = {};
    };
    expect_detected("a", 2);
    byzantine_->change_head = [](chain::HeadProof& it) { it.head.work->checkpoints.pop_back(); };
    expect_detected("a");
}

}  // namespace
}  // namespace holdfast::auditor

// Byzantine agreement's decoder, and a member's life behind it, with a Byzantine node among the
// other three. Whatever they send, and whenever its machine stops: the engine keeps its invariants,
// delivers one chain, never contradicts itself, accuses no honest member, and does not fall silent.
#include <deque>

#include "base/overload.h"
#include "consensus/bft/inspect.h"
#include "consensus/bft/messages.h"
#include "consensus/bft/records.h"
#include "crypto/hash.h"
#include "honest_voters.h"
#include "memory_bound.h"

namespace {

using namespace holdfast;
using chain::Statement;
using chain::StatementKind;

/// Null if it is none.
std::optional<bft::Body> check_decoder(ByteView bytes) {
    const auto message = fuzz::bounded(bytes, bft::decode);
    if (!message) return std::nullopt;
    CHECK(equal(*bft::encode(*message), bytes), "a message has two encodings");
    return *message;
}

crypto::NodePublicKey key_of(NodeId id) {
    static const crypto::NodePublicKey own = crypto::NodeKey({}).public_key();
    crypto::NodePublicKey key;
    key.bytes.fill(static_cast<uint8_t>(id.value));
    return id == fuzz::tested ? own : key;
}

const bft::Config& config() {
    static const bft::Config same = [] {
        bft::Config config;
        config.self = fuzz::tested;
        config.incarnation = 1;
        config.epoch_blocks = 3;
        return config;
    }();
    return same;
}

consensus::Members founders() {
    consensus::Members members{.epoch = 1, .voters = {}};
    for (const chain::ProposerWeight& turn : fuzz::turns)
        members.voters.push_back(
            {.id = turn.id, .weight = turn.weight, .voting_key = key_of(turn.id)});
    return members;
}

/// The engine with its host, whose disk and workers may be slow.
class Boot {
  public:
    Boot() { begin(); }

    void begin() {
        waiting_.clear();
        delivered_ = Height{};
        consensus::Effects effects;
        engine_ =
            bft::restore(config(), {.applied = Height{}, .checkpoint = {}, .members = founders()},
                         journal_, consensus::JournalHealth::intact, now_, effects);
        take(std::move(effects));
    }
    void pass(Duration time) {
        now_ += time;
        step(consensus::Tick{});
    }
    void step(consensus::Input input) {
        consensus::Effects effects;
        engine_->step(now_, std::move(input), effects);
        take(std::move(effects));
        const auto broken = bft::broken_invariants(*engine_);
        CHECK(broken.empty(), broken.front());
        const consensus::EngineStatus status = engine_->status();
        CHECK(status.role == "validator" && status.note.empty(), "one liar silences nobody");
    }
    void receive(NodeId from, ByteView bytes) {
        if (const auto body = check_decoder(bytes)) learn(*body);
        step(consensus::Received{from, make_buffer(to_bytes(bytes))});
    }
    /// Everything that it has asked for happens.
    void run_until_idle() {
        constexpr int effects_max = 10'000;
        for (int i = 0; !waiting_.empty(); ++i) {
            CHECK(i < effects_max, "an engine comes to rest");
            const consensus::Effect effect = std::move(waiting_.front());
            waiting_.pop_front();
            std::visit([this](const auto& one) { carry_out(one); }, effect);
        }
    }
    [[nodiscard]] uint64_t probe(std::string_view name) const {
        const consensus::Probe all = engine_->probe();
        return std::ranges::find(all, name, &consensus::Probe::value_type::first)->second;
    }
    [[nodiscard]] const std::vector<bft::Candidate>& shown() const { return voters_.shown(); }

  private:
    void take(consensus::Effects effects) {
        for (consensus::Effect& effect : effects) waiting_.push_back(std::move(effect));
    }
    void learn(const bft::Body& body) {
        if (const auto* one = std::get_if<bft::Propose>(&body)) voters_.learn(one->candidate);
        if (const auto* one = std::get_if<bft::Fetched>(&body)) voters_.learn(one->candidate);
    }

    void carry_out(const consensus::Persist& persist) {
        const auto record = bft::decode_record(*persist.record);
        CHECK(record.has_value(), "what is written can be read");
        for (const bft::Candidate& one : record->candidates) voters_.learn(one);
        for (const chain::SignedStatement& signed_statement : record->statements)
            CHECK(voters_.add(fuzz::tested, signed_statement.statement),
                  "it never contradicts itself");
        journal_.push_back({persist.token, persist.record});
        step(consensus::Durable{persist.token});
    }
    void carry_out(const consensus::Send& send) {
        const auto body = check_decoder(*send.bytes);
        CHECK(body.has_value(), "what is sent can be read");
        if (const auto* vote = std::get_if<bft::Vote>(&*body))
            CHECK(voters_.signs(fuzz::tested, vote->signed_statement.statement),
                  "what is said is written");
        if (const auto* one = std::get_if<bft::Certified>(&*body))
            CHECK(voters_.is_certified(one->certificate.statement), "it passes on what is good");
    }
    void carry_out(const consensus::Verify& verify) {
        std::vector<bool> valid;
        valid.reserve(verify.items.size());
        for (const consensus::VerifyItem& item : verify.items) valid.push_back(is_signed(item));
        step(consensus::Verified{verify.request_id, std::move(valid)});
    }
    [[nodiscard]] bool is_signed(const consensus::VerifyItem& item) {
        ByteReader in(item.message);
        in.text(item.message.size());
        in.fixed<Hash32>();
        Statement statement{.epoch = in.u64()};
        statement.kind = StatementKind(in.u8());
        statement.view = in.u64();
        statement.digest = in.fixed<Hash32>();
        CHECK(item.message == chain::statement_bytes(config().genesis, statement),
              "only statements are signed");
        NodeId signer = fuzz::tested;
        while (key_of(signer) != item.key) ++signer;
        return voters_.signs(signer, statement);
    }
    void carry_out(const consensus::Check& check) {
        const bool is_valid = fuzz::HonestVoters::is_valid(*check.payload);
        step(consensus::Checked{check.request_id,
                                is_valid ? consensus::Verdict::ok : consensus::Verdict::bad});
    }
    void carry_out(const consensus::NeedPayload& need) {
        step(consensus::PayloadReady{need.request_id, make_buffer({7})});
    }
    void carry_out(const consensus::Deliver& block) {
        CHECK(block.position == delivered_.next(), "blocks come in order, without gaps");
        delivered_ = block.position;
        const auto checkpoint = decoded<bft::Checkpoint>(block.checkpoint);
        CHECK(checkpoint && voters_.is_certified(checkpoint->certificate.statement),
              "a quorum has agreed");
        if (chain_.size() < delivered_.value) chain_.push_back(checkpoint->proposal);
        CHECK(chain_[delivered_.value - 1] == checkpoint->proposal, "what is final stays");
        if (chain::is_boundary(delivered_, config().epoch_blocks))
            step(consensus::MembersChanged{delivered_, founders()});
    }
    void carry_out(const consensus::Final& final) {
        CHECK(final.upto == delivered_, "what is delivered is final");
    }
    void carry_out(const consensus::Accuse& accuse) {
        const auto evidence = chain::decode_evidence(accuse.evidence);
        CHECK(evidence && evidence->offender == fuzz::byzantine_node,
              "no honest member is accused");
        CHECK(chain::conflict(evidence->first.statement, evidence->second.statement),
              "an accusation shows a contradiction");
    }
    void carry_out(const auto& /*effect*/) {}

    fuzz::HonestVoters voters_{config()};
    std::unique_ptr<consensus::Engine> engine_;
    Instant now_{Duration(1'000'000)};
    std::vector<consensus::JournalRecord> journal_;
    std::deque<consensus::Effect> waiting_;
    Height delivered_;
    std::vector<bft::Proposal> chain_;
};

// What few bytes name: chance finds no message that fits the votes of a quorum.
class Maker {
  public:
    explicit Maker(const Boot& boot)
        : shown_(boot.shown()), epoch_(boot.probe("epoch")), view_(boot.probe("view")) {}

    /// Null: there is nothing yet that it could be about.
    [[nodiscard]] std::optional<bft::Body> make(NodeId from, uint8_t kind, uint8_t which) const {
        const auto about = [&](StatementKind of_kind) { return statement(of_kind, which); };
        switch (kind % 8) {
            case 0:
                return propose(from, kind / 8, which);
            case 1:
                return vote(about(StatementKind::notarize));
            case 2:
                return vote(about(StatementKind::skip));
            case 3:
                return vote(about(StatementKind::finalize));
            case 4:
                return certified(about(StatementKind::notarize), NodeId(1 + kind / 8 % 4));
            case 5:
                return certified(about(StatementKind::skip), NodeId(1 + kind / 8 % 4));
            case 6:
                return certified(about(StatementKind::finalize), NodeId(1 + kind / 8 % 4));
            default:
                if (kind >= 128) return bft::SkipRequest{bft::SkipReason(which % 5)};
                if (shown_.empty()) return std::nullopt;
                return bft::Fetched{shown_[which % shown_.size()], std::nullopt};
        }
    }

  private:
    [[nodiscard]] std::optional<Statement> statement(StatementKind kind, uint8_t which) const {
        constexpr uint8_t views = 4;
        if (kind == StatementKind::skip)
            return Statement{.kind = kind, .epoch = epoch_, .view = view_ + which % views};
        if (shown_.empty()) return std::nullopt;
        const bft::Candidate& candidate = shown_[which % shown_.size()];
        return Statement{.kind = kind,
                         .epoch = candidate.proposal.place.epoch,
                         .view = candidate.proposal.place.view,
                         .digest = candidate.digest};
    }
    static std::optional<bft::Body> vote(const std::optional<Statement>& statement) {
        if (!statement) return std::nullopt;
        return bft::Vote{{.statement = *statement, .signature = {}}};
    }
    static std::optional<bft::Body> certified(const std::optional<Statement>& statement,
                                              NodeId without) {
        if (!statement) return std::nullopt;
        bft::Certificate certificate{.statement = *statement, .signatures = {}};
        for (const chain::ProposerWeight& turn : fuzz::turns)
            if (turn.id != without)
                certificate.signatures.emplace_back(turn.id, crypto::NodeSignature{});
        return bft::Certified{std::move(certificate)};
    }
    /// In the next view that `from` leads.
    [[nodiscard]] std::optional<bft::Body> propose(NodeId from, uint8_t payload,
                                                   uint8_t which) const {
        bft::Proposal proposal{.place = {.epoch = epoch_, .view = view_},
                               .parent = bft::root_digest(config().genesis, epoch_),
                               .height = Height(epoch_ * config().epoch_blocks)};
        while (chain::leader_of(fuzz::turns, epoch_, proposal.place.view) != from)
            ++proposal.place.view;
        if (const size_t place = which % (shown_.size() + 1); place > 0) {
            const bft::Candidate& parent = shown_[place - 1];
            proposal.parent_view = parent.proposal.place.view;
            proposal.parent = parent.digest;
            proposal.height = parent.proposal.height;
        }
        bft::Candidate candidate{.payload = make_buffer({})};
        if (payload > 0) {
            ++proposal.height;
            candidate.payload = make_buffer(Bytes{payload});
            proposal.payload_hash = crypto::sha256(*candidate.payload);
        }
        candidate.proposal = proposal;
        candidate.digest = proposal.digest();
        return bft::Propose{std::move(candidate), {}};
    }

    const std::vector<bft::Candidate>& shown_;
    uint64_t epoch_, view_;
};

/// What happens next to the engine.
void take_step(Boot& boot, ByteReader& in) {
    const uint8_t what = in.u8();
    const NodeId from(fuzz::tested.value + what % 4);
    const bool is_made = (what & 4) != 0, is_host_slow = (what & 8) != 0;
    boot.pass((what >> 4) * 50ms);
    if (from == fuzz::tested && is_made) {
        boot.begin();
    } else if (from == fuzz::tested) {
        boot.step(consensus::SilentMembers{{NodeId(2), NodeId(3), fuzz::byzantine_node}});
        boot.step(consensus::Read{});
        boot.step(consensus::Admin{is_host_slow ? consensus::AdminAction::execution_lags
                                                : consensus::AdminAction::execution_ready,
                                   {}});
    } else if (is_made) {
        const uint8_t kind = in.u8();
        const auto body = Maker(boot).make(from, kind, in.u8());
        if (body) boot.receive(from, *bft::encode(*body));
    } else {
        boot.receive(from, in.raw(std::min<size_t>(in.u16(), in.left())));
    }
    if (!is_host_slow) boot.run_until_idle();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    const ByteView input(data, size);
    check_decoder(input);
    Boot boot;
    ByteReader in(input);
    constexpr int steps_max = 300;
    for (int i = 0; i < steps_max && in.left() > 0; ++i) take_step(boot, in);
    boot.run_until_idle();
    return 0;
}

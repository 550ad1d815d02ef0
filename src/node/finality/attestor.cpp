// Collects attestations, and verifies only as many as a quorum needs.
#include "node/finality/attestor.h"

#include "base/portion.h"
#include "base/sometimes.h"
#include "ledger/history/certificates.h"

namespace holdfast::node {
namespace {

constexpr Duration repeat_interval = 500ms;
/// Where each message is a transaction on another ledger.
constexpr Duration repeat_interval_by_post = 5s;
constexpr size_t repeats_max = 64;
/// An attestation is repeated so often before a later block's certificate is used instead.
constexpr unsigned repeats_to_wait = 8;
/// Own attestations wait this long, to be sent together. No receipt waits for them, and there are
/// thousands of blocks a second if each has one transfer.
constexpr Duration send_delay = 20ms;
/// A block with this much work, 16 transfers, costs far more than a message. Its attestation leaves
/// at once, because observers and proofs wait for it.
constexpr uint64_t large_block_gas = 336'000;
/// Where a member may be away for long, only the newest blocks wait for its attestation, and those
/// that changed the members. A later certificate covers the others.
constexpr size_t waiting_max = 4096;
/// Other members' attestations are kept up to so many blocks above this node's head.
constexpr uint64_t ahead_max = 4096;

bool is_signed(const chain::Attestation& one) {
    return !one.signature.is_zero();
}

}  // namespace

Attestor::Attestor(const Context& context, Hooks hooks)
    : context_(context),
      hooks_(std::move(hooks)),
      certified_(context.reader().certified()),
      next_repeat_(context.now()) {
    // Needed before the engine starts, since its first block depends on it.
    const ledger::LedgerView reader = context_.reader();
    for (const Height height : open_heights(reader)) {
        const auto hash = reader.block_hash(height);
        const auto attesting = reader.members(height.previous());
        if (!hash || !attesting) continue;
        Slot& slot = slots_[height];
        slot.certified = reader.certificate(height).has_value();
        slot.attesting = *attesting;
        slot.own = attest(*attesting, height, *hash);
    }
}

bool Attestor::may_sign(Height height) const {
    return !context_.config.backup_before_signing || height <= backed_up_;
}

chain::Attestation Attestor::attest(const chain::MemberSet& set, Height height,
                                    const Hash32& block) const {
    chain::Attestation own{
        .height = height, .block_hash = block, .signer = context_.config.self, .signature = {}};
    if (!may_sign(height)) return own;
    const Bytes bytes = chain::attestation_bytes(context_.instance, set.epoch, height, block);
    own.signature = context_.key_in(set).sign_at_once(bytes).value_or(crypto::NodeSignature{});
    return own;
}

// A block's hash covers all blocks before it. And where the backup has certified blocks of this
// instance, no other block can get a certificate: that frees a node whose store is behind it.
void Attestor::on_backed_up(const BackupReach& reach) {
    if (!context_.config.backup_before_signing) return;
    newest_in_backup_ = reach.newest;
    if (context_.reader().block_hash(reach.newest.height) == reach.newest.hash)
        sign_upto(reach.newest.height);
    else if (reach.instance == context_.instance)
        sign_upto(reach.certified.height);
}

void Attestor::sign_upto(Height backed_up) {
    if (backed_up <= backed_up_) return;
    const Height before = std::exchange(backed_up_, backed_up);
    for (auto next = slots_.upper_bound(before); next != slots_.upper_bound(backed_up); ++next) {
        auto& [height, slot] = *next;
        if (!slot.own || slot.certified || !context_.can_sign_in(slot.attesting)) continue;
        slot.own = attest(slot.attesting, height, slot.own->block_hash);
        if (is_signed(*slot.own)) broadcast_own(*slot.own);
        try_certify(height, slot);
    }
    if (!unsent_.empty()) send_own();
    finish_batch();
    sign_next();
}

bool Attestor::waits_for_backup() const {
    const auto oldest = slots_.find(certified_.next());
    return oldest != slots_.end() && oldest->second.own && !may_sign(oldest->first) &&
           context_.can_sign_in(oldest->second.attesting);
}

std::vector<Height> Attestor::open_heights(const ledger::LedgerView& reader) const {
    const Height head = context_.head.number;
    const bool is_limited =
        !context_.genesis.traits().members_vote && head - certified_ > waiting_max;
    const Height from = is_limited ? head - waiting_max : certified_;
    std::vector<Height> heights;
    // Each search finds the change before it.
    if (is_limited)
        for (Height at = reader.members_since(from); at > certified_;
             at = reader.members_since(at.previous()))
            heights.push_back(at);
    std::ranges::reverse(heights);
    for (Height height = from.next(); height <= head; ++height) heights.push_back(height);
    return heights;
}

void Attestor::limit_slots() {
    if (context_.genesis.traits().members_vote || slots_.size() <= waiting_max) return;
    for (auto next = slots_.begin(); std::next(next) != slots_.end(); ++next)
        if (next->second.attesting.epoch == std::next(next)->second.attesting.epoch) {
            slots_.erase(next);
            return;
        }
}

void Attestor::start() {
    for (auto& [height, slot] : slots_) try_certify(height, slot);
    finish_batch();
    sign_next();
}

void Attestor::on_executed(Height height, const Hash32& block, const chain::MemberSet& attesting) {
    if (newest_in_backup_ == BlockId{.height = height, .hash = block}) sign_upto(height);
    const chain::Attestation own = attest(attesting, height, block);
    Slot& slot = slots_[own.height];
    slot.own = own;
    slot.attesting = attesting;
    if (context_.can_sign_in(attesting) && is_signed(own)) broadcast_own(own);
    try_certify(own.height, slot);
    finish_batch();
    limit_slots();
    if (!is_signed(own) && may_sign(height)) sign_next();
}

void Attestor::on_executed_certified(const chain::Certificate& certificate,
                                     const chain::MemberSet& attesting) {
    Slot& slot = slots_[certificate.height];
    slot.attesting = attesting;
    store(slot, certificate);
    write_certificates();
}

void Attestor::broadcast_own(const chain::Attestation& own) {
    ++context_.counters.attestations_made;
    unsent_.push_back(own);
    if (!send_at_) send_at_ = context_.now() + send_delay;
    // After the last block of an epoch, the whole ledger waits for its certificate.
    const bool is_urgent =
        context_.genesis.traits().members_vote &&
        (context_.head.gas_used >= large_block_gas || context_.genesis.is_boundary(own.height));
    if (is_urgent || unsent_.size() == portion(attestations_max, 2)) send_own();
}

// One at a time, the oldest first: while the device works, the others may certify the next ones.
void Attestor::sign_next() {
    if (is_signing_) return;
    const auto next = std::ranges::find_if(slots_, [this](const auto& entry) {
        const Slot& slot = entry.second;
        return slot.own && !slot.certified && !is_signed(*slot.own) && may_sign(entry.first) &&
               context_.can_sign_in(slot.attesting);
    });
    if (next == slots_.end()) return;
    is_signing_ = true;
    const chain::MemberSet& set = next->second.attesting;
    chain::Attestation own = *next->second.own;
    context_.signing->sign(
        context_.key_in(set),
        chain::attestation_bytes(context_.instance, set.epoch, own.height, own.block_hash),
        [this, own](const crypto::NodeSignature& signature) mutable {
            is_signing_ = false;
            own.signature = signature;
            if (const auto slot = slots_.find(own.height); slot != slots_.end()) {
                slot->second.own = own;
                broadcast_own(own);
                try_certify(own.height, slot->second);
                finish_batch();
            }
            sign_next();
        });
}

void Attestor::send_own() {
    send_at_.reset();
    context_.broadcast(env::Priority::consensus, Attestations{std::exchange(unsent_, {})});
}

bool Attestor::has_certificate(Height height) const {
    const auto place = slots_.find(height);
    return height <= certified_ || (place != slots_.end() && place->second.certified);
}

std::optional<Height> Attestor::disputed() const {
    return disputed_ && !has_certificate(*disputed_) ? disputed_ : std::nullopt;
}

void Attestor::claim(NodeId from, const chain::Attestation& attestation) {
    if (context_.is_follower(from) || context_.is_observer(from)) return;
    // Each member sends its own attestations only. Certificates can be passed on.
    if (attestation.signer != from || attestation.height > context_.head.number + ahead_max) {
        ++context_.counters.messages_refused;
        return;
    }
    if (has_certificate(attestation.height)) return;
    Slot& slot = slots_[attestation.height];
    if (slot.verified.contains(from)) return;
    slot.claimed[from] = attestation;
    try_certify(attestation.height, slot);
}

void Attestor::on_attestations(NodeId from, const Attestations& message) {
    for (const chain::Attestation& one : message.attestations) claim(from, one);
    finish_batch();
}

void Attestor::on_attestation_retry(NodeId from, const chain::Attestation& attestation) {
    if (has_certificate(attestation.height)) {
        // The peer has waited for a while, so it missed this node's: send the certificate instead.
        if (const auto certificate = context_.reader().certificate(attestation.height))
            context_.send(from, env::Priority::consensus, *certificate);
        return;
    }
    claim(from, attestation);
    finish_batch();
}

void Attestor::try_certify(Height height, Slot& slot) {
    if (!slot.own || slot.certified || slot.verifying) return;
    const chain::MemberSet& set = slot.attesting;
    const auto rule = context_.genesis.quorum_rule();

    uint64_t weight = 0;
    chain::Certificate certificate{.height = height, .block_hash = slot.own->block_hash};
    const auto count = [&](const chain::Attestation& one) {
        const chain::Member* member = set.find(one.signer);
        if (member == nullptr || one.block_hash != slot.own->block_hash) return;
        weight += member->weight;
        certificate.signatures.emplace_back(one.signer, one.signature);
    };
    if (context_.can_sign_in(set) && is_signed(*slot.own))
        slot.verified.insert_or_assign(context_.config.self, *slot.own);
    for (const auto& [signer, one] : slot.verified) count(one);
    if (chain::is_quorum(weight, set.total_weight(), rule))
        return store(slot, std::move(certificate));
    // Are there enough claims to verify? Claims of another hash are verified at once: they mean
    // that a node is wrong, perhaps this one.
    std::vector<chain::Attestation> check;
    for (const auto& [signer, one] : slot.claimed) {
        const chain::Member* member = set.find(signer);
        if (member == nullptr) continue;
        const bool differs = one.block_hash != slot.own->block_hash;
        if (!differs && chain::is_quorum(weight, set.total_weight(), rule)) continue;
        if (!differs) weight += member->weight;
        check.push_back(one);
    }
    const bool differing = std::ranges::any_of(
        check, [&](const auto& one) { return one.block_hash != slot.own->block_hash; });
    if (check.empty() || (!differing && !chain::is_quorum(weight, set.total_weight(), rule)))
        return;

    slot.verifying = true;
    due_.push_back({.height = height, .claims = std::move(check), .members = set, .valid = {}});
}

// One write and one job for all claims that arrived together.
void Attestor::finish_batch() {
    write_certificates();
    if (due_.empty()) return;
    auto job = std::make_shared<std::vector<VerifyBatch>>(std::exchange(due_, {}));
    context_.ports.lanes.run(
        env::Lane::verify,
        [job, genesis = context_.instance, keys = context_.voting_keys] {
            for (VerifyBatch& due : *job)
                for (const chain::Attestation& one : due.claims)
                    due.valid.push_back(
                        chain::verify_attestation(one, due.members, genesis, *keys));
        },
        [this, job] {
            for (const VerifyBatch& checked : *job) on_verified(checked);
            finish_batch();
        });
}

void Attestor::on_verified(const VerifyBatch& due) {
    const auto& [height, checked, members, valid] = due;
    const auto place = slots_.find(height);
    if (place == slots_.end()) return;
    Slot& slot = place->second;
    slot.verifying = false;
    context_.counters.signatures_verified += checked.size();
    for (size_t i = 0; i < checked.size(); ++i) {
        slot.claimed.erase(checked[i].signer);
        if (!valid[i]) {
            ++context_.counters.messages_refused;
            continue;
        }
        slot.verified.insert_or_assign(checked[i].signer, checked[i]);
        if (slot.own && checked[i].block_hash != slot.own->block_hash) note_conflict(height, slot);
    }
    try_certify(height, slot);
}

void Attestor::note_conflict(Height height, Slot& slot) {
    ++context_.counters.conflicting_attestations;
    std::map<Hash32, uint64_t> weights;
    uint64_t attested_weight = 0;
    for (const auto& [signer, one] : slot.verified) {
        const chain::Member* member = slot.attesting.find(signer);
        if (member == nullptr) continue;
        weights[one.block_hash] += member->weight;
        attested_weight += member->weight;
    }
    const uint64_t total = slot.attesting.total_weight();
    const auto rule = context_.genesis.quorum_rule();
    bool possible = false;
    for (const auto& [hash, weight] : weights) {
        if (chain::is_quorum(weight, total, rule) && hash != slot.own->block_hash)
            hooks_.diverged(
                fmt::format("block {} executed to {} here, but a quorum attests {}: this node's "
                            "state is wrong; "
                            "run `holdfast init --rejoin --discard-store`",
                            height, to_hex0x(slot.own->block_hash.view()), to_hex0x(hash.view())));
        possible = possible || chain::is_quorum(weight + (total - attested_weight), total, rule);
    }
    if (!possible) disputed_ = std::max(disputed_.value_or(height), height);
}

void Attestor::on_certificate(const chain::Certificate& certificate) {
    const auto place = slots_.find(certificate.height);
    if (place == slots_.end() || place->second.certified || !place->second.own) return;
    Slot& slot = place->second;
    // Verified here, not on the workers: this is rare, after a loss or while catching up.
    context_.counters.signatures_verified += certificate.signatures.size();
    if (!chain::verify_certificate(certificate, slot.attesting, context_.instance,
                                   context_.genesis.quorum_rule(), *context_.voting_keys)) {
        ++context_.counters.messages_refused;
        return;
    }
    if (certificate.block_hash != slot.own->block_hash) {
        hooks_.diverged(
            fmt::format("block {} executed to {} here, but its certificate says {}: this node's "
                        "state is wrong; "
                        "run `holdfast init --rejoin --discard-store`",
                        certificate.height, to_hex0x(slot.own->block_hash.view()),
                        to_hex0x(certificate.block_hash.view())));
        return;
    }
    store(slot, certificate);
    write_certificates();
}

void Attestor::store(Slot& slot, chain::Certificate certificate) {
    slot.certified = true;
    unwritten_.push_back(std::move(certificate));
}

void Attestor::write_certificates() {
    if (unwritten_.empty()) return;
    ledger::put_certificates(context_.ports.store, std::exchange(unwritten_, {}));
    advance();
    hooks_.certified();
}

void Attestor::advance() {
    while (!slots_.empty()) {
        const auto first = slots_.begin();
        if (first->first > certified_ &&
            !(first->first == certified_.next() && first->second.certified))
            break;
        certified_ = std::max(certified_, first->first);
        slots_.erase(first);
    }
}

// A node that took a snapshot cannot attest the blocks before it, so a block may never get enough
// attestations. The certificate of a later block covers it, since each block names the hash of its
// parent. A change of members is an exception: only its own certificate shows which members attest
// the blocks after it, and a snapshot of a later block is of no use without that certificate.
void Attestor::pass_over() {
    if (slots_.empty()) return;
    const Slot& first = slots_.begin()->second;
    if (!first.certified && first.repeats < repeats_to_wait) return;
    const auto later =
        std::ranges::find_if(slots_, [](const auto& item) { return item.second.certified; });
    if (later == slots_.end()) return;
    const uint64_t epoch = slots_.begin()->second.attesting.epoch;
    if (later->second.attesting.epoch != epoch) return;
    HF_SOMETIMES("node.certificate_passed_over");
    certified_ = later->first;
    ledger::vouch(context_.ports.store, certified_);
    slots_.erase(slots_.begin(), std::next(later));
    advance();
    hooks_.certified();
}

void Attestor::on_snapshot(Height height) {
    certified_ = std::max(certified_, height);
    slots_.erase(slots_.begin(), slots_.upper_bound(height));
}

void Attestor::on_tick() {
    if (send_at_ && context_.now() >= *send_at_) send_own();
    if (context_.now() >= next_repeat_) repeat_own();
}

// A node that joins has executed blocks that were certified earlier. No member sends attestations
// of these any more, and to request each alone would take longer than the ledger takes to grow.
void Attestor::request_certificates() {
    last_queried_ = context_.next_member(last_queried_);
    if (last_queried_ != NodeId{})
        context_.send(last_queried_, env::Priority::bulk, CertificatesRequest{certified_.next()});
}

void Attestor::on_certificates_request(NodeId from, const CertificatesRequest& request) {
    Certificates reply;
    const ledger::LedgerView reader = context_.reader();
    for (Height height = request.from; height <= certified_; ++height) {
        auto certificate = reader.certificate(height);
        if (!certificate || reply.certificates.size() == portion(certificates_max, 4)) break;
        reply.certificates.push_back(std::move(*certificate));
    }
    if (!reply.certificates.empty()) context_.send(from, env::Priority::bulk, reply);
}

void Attestor::on_certificates(NodeId from, const Certificates& message) {
    const Height before = certified_;
    for (const chain::Certificate& one : message.certificates) on_certificate(one);
    if (certified_ > before && message.certificates.size() == portion(certificates_max, 4))
        context_.send(from, env::Priority::bulk, CertificatesRequest{certified_.next()});
}

void Attestor::repeat_own() {
    next_repeat_ =
        context_.now() +
        (context_.genesis.traits().members_vote ? repeat_interval : repeat_interval_by_post);
    // Certificates of blocks above the head would be dropped, and only fill a slow line.
    const auto executed = std::distance(slots_.begin(), slots_.upper_bound(context_.head.number));
    // A repeated attestation also requests the certificate, but one that waits cannot be sent.
    if (static_cast<uint64_t>(executed) > portion(repeats_max, 8) ||
        (waits_for_backup() && certified_ < head_at_repeat_))
        request_certificates();
    size_t repeated = 0;
    for (auto& [height, slot] : slots_) {
        // The attestations of the newest blocks may still arrive.
        if (height > head_at_repeat_ || repeated == portion(repeats_max, 8)) break;
        if (!slot.own || slot.certified) continue;
        ++repeated;
        ++slot.repeats;
        if (is_signed(*slot.own) || !context_.can_sign_in(slot.attesting))
            context_.broadcast(env::Priority::consensus, AttestationRetry{*slot.own});
    }
    head_at_repeat_ = context_.head.number;
    pass_over();
}

std::optional<Instant> Attestor::deadline() const {
    if (slots_.empty()) return send_at_;
    return send_at_ ? std::min(*send_at_, next_repeat_) : next_repeat_;
}

}  // namespace holdfast::node

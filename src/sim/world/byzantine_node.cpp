// Forged messages. The seed decides about each.
#include "sim/world/byzantine_node.h"

#include "base/overload.h"
#include "base/sometimes.h"
#include "chain/block.h"
#include "crypto/hash.h"
#include "ledger/ledger_view.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {

using chain::Statement;
using chain::StatementKind;

namespace {

constexpr size_t replayable_max = 64;

/// An index of something recent: half of the time one of the newest, which are not decided yet.
size_t some_recent(size_t count, Random& random) {
    constexpr size_t newest = 4;
    const size_t among = random.chance(1, 2) ? std::min(newest, count) : count;
    return count - 1 - random.below(among);
}

bool is_welcome(ByteView message) {
    static const Buffer welcome = node::encode_message(node::ShortWelcome{});
    return equal(message, *welcome);
}

}  // namespace

ByzantineNode::ByzantineNode(const Plan& plan, const Hash32& genesis, NodeId self, uint64_t which,
                             const env::StateView& store)
    : self_(self),
      key_(voting_seed(self)),
      genesis_(genesis),
      random_(draw(plan.seed, "lies", self.value, which)),
      common_seed_(draw(plan.seed, "common lies", self.value).next()),
      tag_(node::encode_message(node::EngineMessage{})->front()),
      store_(store),
      more_lies_(plan.more_lies) {
    Random manner = draw(plan.seed, "manner of lying", self.value);
    for (uint64_t* percent :
         {&drops_, &repeats_, &withholds_, &contradicts_, &exaggerates_, &forges_})
        *percent = manner.chance(1, 2) ? manner.between(1, 40) : 0;
}

std::vector<Buffer> ByzantineNode::instead_of(NodeId to, const Buffer& message) {
    std::vector<Buffer> out;
    if (message->empty()) return {message};
    if (is_welcome(*message)) return {};  // `on_incoming` needs whole proposals
    if (message->front() != tag_) {
        auto other = forges_ > 0 ? node::decode_message(*message) : Result<node::Message>();
        const bool is_forged = forges_ != 0 && other && forge(*other, to);
        out.push_back(is_forged ? node::encode_message(*other) : message);
        if (more_lies_ != 0) add_versions(to, message, out);
        return out;
    }
    auto body = bft::decode(ByteView(*message).subspan(1));
    if (!body) return {message};
    if (const auto* vote = std::get_if<bft::Vote>(&*body))
        own_votes_.insert(vote->signed_statement.statement);
    if (random_.chance(drops_, 100)) return {};
    if (!old_.empty() && random_.chance(repeats_, 100))
        out.push_back(old_[random_.below(old_.size())]);
    rewrite(std::move(*body), to, out);
    old_.push_back(message);
    if (old_.size() > replayable_max) old_.pop_front();
    return out;
}

bool ByzantineNode::forge(node::Message& message, NodeId to) {
    if (auto* history = std::get_if<node::HistoryReply>(&message)) {
        forge(*history, to);
        return true;
    }
    auto* offer = std::get_if<node::SnapshotOffer>(&message);
    if (offer == nullptr && !std::holds_alternative<node::BlocksReply>(message))
        return forge_node_message(message);
    forged_handovers_.erase(to);
    // Snapshots are rare.
    if (!random_.chance(offer != nullptr ? 50 : forges_, 100)) return false;
    if (offer != nullptr)
        forge(*offer, to);
    else
        forge(std::get<node::BlocksReply>(message));
    return true;
}

// A false place in the sequence of views. No hash covers the place, so the receiver finds all else
// correct. It is far ahead, empty, or the place of another proposal for this height that really was
// notarized.
void ByzantineNode::forge_checkpoint(Bytes& bytes) {
    auto checkpoint = decoded<bft::Checkpoint>(bytes);
    if (!checkpoint) return;
    const auto is_rival = [&](const bft::Checkpoint& one) {
        return one.proposal.height == checkpoint->proposal.height &&
               one.proposal != checkpoint->proposal &&
               one.proposal.place.epoch == checkpoint->proposal.place.epoch;
    };
    if (const auto rival = std::ranges::find_if(notarized_, is_rival);
        rival != notarized_.end() && random_.chance(1, 2)) {
        bytes = encoded(*rival);
        return;
    }
    if (random_.chance(1, 4)) return bytes.clear();
    checkpoint->proposal.place.view += random_.between(1, 1000);
    checkpoint->certificate.statement.view = checkpoint->proposal.place.view;
    checkpoint->certificate.statement.digest = checkpoint->proposal.digest();
    bytes = encoded(*checkpoint);
}

// The true state with a false checkpoint; or an invented block, attested by the only member of an
// invented member set.
void ByzantineNode::forge(node::SnapshotOffer& offer, NodeId to) {
    if (random_.chance(1, 2)) return forge_checkpoint(offer.checkpoint);
    const chain::Member* self = offer.block ? offer.members.find(self_) : nullptr;
    if (self == nullptr) return;
    const chain::MemberSet own{.epoch = offer.members.epoch + 1, .members = {*self}};
    offer.block->header.beneficiary.bytes[0] ^= 1;
    attest_alone(*offer.block, own.epoch);
    forged_handovers_[to] = {.offered = offer.block->header, .members = own};
}

// A false proof that the members before handed over to that set. Or a history that lacks a change.
void ByzantineNode::forge(node::HistoryReply& reply, NodeId to) {
    const auto place = forged_handovers_.find(to);
    if (place == forged_handovers_.end()) {
        if (!reply.changes.empty() && random_.chance(1, 2))
            reply.changes.erase(reply.changes.begin() +
                                static_cast<std::ptrdiff_t>(random_.below(reply.changes.size())));
        return;
    }
    const auto& [offered, own] = place->second;
    auto extra = chain::extra_of(offered);
    if (!extra) return;
    extra->next_members_hash = own.hash();
    chain::MemberChange change{.block = {.header = offered, .signatures = {}}, .members = own};
    change.block.header.number = offered.number.previous();
    chain::put_extra(change.block.header, *extra, extra->next_rules);
    attest_alone(change.block, own.epoch - 1);
    std::erase_if(reply.changes, [&](const chain::MemberChange& it) {
        return it.block.header.number >= change.block.header.number;
    });
    if (reply.changes.size() < node::history_changes_max) reply.changes.push_back(change);
}

void ByzantineNode::attest_alone(chain::CertifiedHeader& block, uint64_t epoch) const {
    block.signatures = {{self_, chain::attest(key_, self_, genesis_, epoch, block.header.number,
                                              chain::header_hash(block.header))
                                    .signature}};
}

// False or missing blocks, or a head beyond the newest block.
void ByzantineNode::forge(node::BlocksReply& reply) {
    if (random_.chance(1, 4)) reply.head = reply.head + random_.between(1, 2000);
    if (reply.blocks.empty()) return;
    const size_t from = random_.below(reply.blocks.size());
    node::SyncBlock& first = reply.blocks[from];
    switch (random_.below(5)) {
        case 0:
            first.transactions.clear();
            break;
        case 3:
            for (node::SyncBlock& block : reply.blocks) forge_checkpoint(block.checkpoint);
            break;
        case 1:
            if (first.certificate && !first.certificate->signatures.empty())
                first.certificate->signatures.front().second.bytes[0] ^= 1;
            break;
        case 2:
            reply.blocks.erase(reply.blocks.begin() + static_cast<std::ptrdiff_t>(from));
            break;
        default:
            // An invented, consistent history.
            first.header.beneficiary.bytes[0] ^= 1;
            for (size_t i = from; i < reply.blocks.size(); ++i) {
                reply.blocks[i].certificate.reset();
                if (i > from)
                    reply.blocks[i].header.parent_hash =
                        chain::header_hash(reply.blocks[i - 1].header);
            }
    }
}

bool ByzantineNode::betrays(const bft::Certificate& certificate) const {
    return !own_votes_.contains(certificate.statement) &&
           std::ranges::any_of(certificate.signatures,
                               [this](const auto& it) { return it.first == self_; });
}

void ByzantineNode::remember(const bft::Certificate& certificate) {
    const Statement& statement = certificate.statement;
    if (statement.kind != StatementKind::notarize) return;
    const auto at = std::ranges::find_if(proposals_, [&](const bft::Proposal& one) {
        return one.place == bft::place_of(statement) && one.digest() == statement.digest;
    });
    if (at == proposals_.end()) return;
    notarized_.push_back({.proposal = *at, .certificate = certificate});
    if (notarized_.size() > replayable_max) notarized_.pop_front();
}

Buffer ByzantineNode::on_incoming(Buffer message) {
    // It can contradict only whole proposals, so only some such nodes send short ones.
    if (forges_ <= contradicts_ && is_welcome(*message)) return nullptr;
    if (message->empty() || message->front() != tag_) return message;
    auto body = bft::decode(ByteView(*message).subspan(1));
    if (!body) return message;
    if (const auto* certified = std::get_if<bft::Certified>(&*body)) {
        remember(certified->certificate);
        return betrays(certified->certificate) ? nullptr : message;
    }
    if (auto* propose = std::get_if<bft::Propose>(&*body)) {
        proposals_.push_back(propose->candidate.proposal);
        if (proposals_.size() > replayable_max) proposals_.pop_front();
        std::erase_if(propose->justification,
                      [this](const bft::Certificate& it) { return betrays(it); });
    }
    if (auto* response = std::get_if<bft::InquiryReply>(&*body);
        response != nullptr && response->certificate && betrays(*response->certificate))
        response->certificate.reset();
    if (auto* fetched = std::get_if<bft::Fetched>(&*body);
        fetched != nullptr && fetched->certificate && betrays(*fetched->certificate))
        fetched->certificate.reset();
    return this->message(*body);
}

void ByzantineNode::rewrite(bft::Body body, NodeId to, std::vector<Buffer>& out) {
    const bool exaggerates = random_.chance(exaggerates_, 100);
    std::visit(Overload{
                   [&](bft::Propose& it) { forge_proposal(std::move(it), to, out); },
                   [&](bft::Vote& it) { forge_vote(it, out); },
                   [&](bft::Certified& it) {
                       if (!random_.chance(withholds_, 100)) out.push_back(message(it));
                   },
                   [&](bft::ProgressReport& it) {
                       if (exaggerates) it.final = it.final + random_.between(1, 2000);
                       if (exaggerates) it.current += random_.between(0, 50);
                       out.push_back(message(it));
                       // Only some members get it, and the node proposes anyway.
                       if (exaggerates)
                           out.push_back(message(bft::SkipRequest{bft::SkipReason::disk}));
                   },
                   [&](bft::SyncHint& it) {
                       if (exaggerates) it.upto = it.upto + random_.between(1, 2000);
                       out.push_back(message(it));
                   },
                   [&](bft::InquiryReply& it) {
                       if (exaggerates) it.seen.view /= 2;
                       if (exaggerates && random_.chance(1, 2))
                           it.highest_signed.view /= 2;
                       else if (exaggerates)
                           it.highest_signed.view += random_.below(4);
                       if (random_.chance(withholds_, 100)) it.certificate.reset();
                       out.push_back(message(it));
                   },
                   // Claims that it has voted for nothing.
                   [&](bft::RejoinReply& it) {
                       if (exaggerates) it.notarized.clear();
                       out.push_back(message(it));
                   },
                   [&](bft::CheckpointHint& it) {
                       Bytes checkpoint = encoded(it.checkpoint);
                       if (exaggerates) forge_checkpoint(checkpoint);
                       out.push_back(message(bft::CheckpointHint{
                           decoded<bft::Checkpoint>(checkpoint).value_or(it.checkpoint)}));
                   },
                   [&](auto& it) { out.push_back(message(it)); },
               },
               body);
}

const bft::Proposal* ByzantineNode::some_older(bft::EpochView place, Random& random) const {
    if (proposals_.empty()) return nullptr;
    const bft::Proposal& it = proposals_[some_recent(proposals_.size(), random)];
    return it.place.epoch == place.epoch && it.place.view < place.view ? &it : nullptr;
}

// Another payload, or a proposal that does not follow its parent. All get the same one, which may
// reach a quorum, or each gets another one.
void ByzantineNode::forge_proposal(bft::Propose propose, NodeId to, std::vector<Buffer>& out) {
    if (random_.chance(withholds_, 100)) propose.justification.clear();
    bft::Candidate& candidate = propose.candidate;
    const bool is_own =
        crypto::verify(key_.public_key(),
                       chain::statement_bytes(genesis_, {.kind = StatementKind::propose,
                                                         .epoch = candidate.proposal.place.epoch,
                                                         .view = candidate.proposal.place.view,
                                                         .digest = candidate.digest}),
                       candidate.signature);
    const bft::EpochView place = candidate.proposal.place;
    Random common = draw(common_seed_, "proposal", place.epoch, place.view);
    const bool to_all = common.chance(1, 2);
    Random& rng = to_all ? common : random_;
    const bool spared = !to_all && to.value % 2 == 0 && random_.chance(1, 2);
    if (!is_own || spared || !rng.chance(contradicts_, 100)) {
        out.push_back(message(propose));
        return;
    }
    auto payload = chain::decode_payload(*candidate.payload);
    if (payload && rng.chance(1, 2)) {
        ++payload->time_ms;
        chain::Payload other{.time_ms = payload->time_ms,
                             .fee_recipient = payload->fee_recipient,
                             .transactions = {}};
        candidate.payload = make_buffer(chain::encode_payload(other));
        candidate.proposal.payload_hash = crypto::sha256(*candidate.payload);
    } else if (const bft::Proposal* older = some_older(place, rng)) {
        candidate.proposal.parent_view = older->place.view;
        candidate.proposal.parent = older->digest();
        candidate.proposal.height = older->height.next();
    } else {
        candidate.proposal.height = candidate.proposal.height.next();
    }
    candidate.digest = candidate.proposal.digest();
    candidate.signature = sign_statement({.kind = StatementKind::propose,
                                          .epoch = place.epoch,
                                          .view = place.view,
                                          .digest = candidate.digest})
                              .signature;
    seen_digests_.push_back(candidate.digest);  // what it may vote for
    out.push_back(message(propose));
}

Hash32 ByzantineNode::some_digest(const Statement& beside) {
    if (!beside.digest.is_zero()) seen_digests_.push_back(beside.digest);
    if (seen_digests_.size() > replayable_max) seen_digests_.pop_front();
    if (!seen_digests_.empty() && random_.chance(3, 4))
        return seen_digests_[some_recent(seen_digests_.size(), random_)];
    Hash32 made = beside.digest;
    made.bytes[0] ^= 1;
    return made;
}

void ByzantineNode::forge_vote(const bft::Vote& vote, std::vector<Buffer>& out) {
    const Statement& statement = vote.signed_statement.statement;
    const Hash32 other = some_digest(statement);
    if (!random_.chance(withholds_, 100)) out.push_back(message(vote));
    if (!random_.chance(contradicts_, 100)) return;
    constexpr std::array kinds{StatementKind::notarize, StatementKind::skip,
                               StatementKind::finalize};
    for (uint64_t lie_number = 0; lie_number <= more_lies_; ++lie_number) {
        Statement lie = statement;
        lie.kind = kinds.at(random_.below(kinds.size()));
        lie.digest = other;
        lie.digest.bytes[1] ^= static_cast<uint8_t>(lie_number);
        if (lie.kind == StatementKind::skip) lie.digest = {};
        if (random_.chance(1, 8)) lie.view += random_.between(1, 3);
        out.push_back(message(bft::Vote{sign_statement(lie)}));
    }
}

Buffer ByzantineNode::message(const bft::Body& body) const {
    return node::encode_message(node::EngineMessage{*bft::encode(body)});
}

chain::SignedStatement ByzantineNode::sign_statement(const Statement& statement) const {
    return {statement, key_.sign(chain::statement_bytes(genesis_, statement))};
}

// Forged messages between nodes, except those of engines, blocks, snapshots and members.

namespace {

constexpr uint64_t far = 5000;

}  // namespace

// For another block, with another signer, for a height that no node has reached, or badly signed.
void ByzantineNode::forge(chain::Attestation& attestation) {
    switch (random_.below(4)) {
        case 0:
            attestation.block_hash.bytes[0] ^= 1;
            attestation =
                chain::attest(key_, self_, genesis_, 0, attestation.height, attestation.block_hash);
            break;
        case 1:
            attestation.signer = NodeId(1 + random_.below(self_.value + 1));
            break;
        case 2:
            attestation.height = attestation.height + random_.between(1, far);
            break;
        default:
            attestation.signature.bytes[0] ^= 1;
    }
}

// With a bad signature, one too few, one twice, or for a block that no node attested.
void ByzantineNode::forge(chain::Certificate& certificate) {
    auto& signatures = certificate.signatures;
    if (signatures.empty()) return;
    switch (random_.below(4)) {
        case 0:
            signatures[random_.below(signatures.size())].second.bytes[0] ^= 1;
            break;
        case 1:
            signatures.erase(signatures.begin() +
                             static_cast<std::ptrdiff_t>(random_.below(signatures.size())));
            break;
        case 2:
            signatures.back() = signatures.front();
            break;
        default:
            certificate.block_hash.bytes[0] ^= 1;
    }
}

// Valid, but for a block that no node has.
void ByzantineNode::attest_another(chain::Attestation& attestation, uint64_t version) const {
    const auto members = ledger::reader_at_head(store_).members(attestation.height.previous());
    if (!members) return;
    attestation.block_hash.bytes[1] ^= static_cast<uint8_t>(version);
    attestation = chain::attest(key_, self_, genesis_, members->epoch, attestation.height,
                                attestation.block_hash);
    if (version > 1) HF_SOMETIMES("sim.second_false_attestation");
}

void ByzantineNode::add_versions(NodeId to, const Buffer& message, std::vector<Buffer>& out) {
    if (!random_.chance(1, 3)) return;
    if (const Buffer earlier = std::exchange(last_version_[to], {})) out.push_back(earlier);
    for (uint64_t version = random_.between(1, 1 + more_lies_); version > 0; --version) {
        auto other = node::decode_message(*message);
        if (!other) return;
        if (auto* all = std::get_if<node::Attestations>(&*other))
            for (chain::Attestation& one : all->attestations) attest_another(one, version);
        else if (auto* again = std::get_if<node::AttestationRetry>(&*other))
            attest_another(again->attestation, version);
        else if (!forge(*other, to))
            continue;
        // Mostly first: the truth would settle the matter.
        last_version_[to] = node::encode_message(*other);
        out.insert(random_.chance(3, 4) ? out.begin() : out.end(), last_version_[to]);
    }
}

bool ByzantineNode::forge_node_message(node::Message& message) {
    if (!random_.chance(forges_, 100)) return false;
    const auto cut = [this](ByteView bytes) {
        return bytes.first(random_.below(bytes.size() + 1));
    };
    std::visit(Overload{
                   [&](node::Attestations& it) {
                       for (chain::Attestation& one : it.attestations)
                           if (random_.chance(1, 2)) forge(one);
                   },
                   [&](node::AttestationRetry& it) { forge(it.attestation); },
                   [&](chain::Certificate& it) { forge(it); },
                   [&](node::Certificates& it) {
                       for (chain::Certificate& one : it.certificates)
                           if (random_.chance(1, 2)) forge(one);
                   },
                   [&](node::Transactions& it) {
                       for (ByteView& raw : it.raw)
                           if (random_.chance(1, 2)) raw = cut(raw);
                   },
                   [&](node::ChunkReply& it) {
                       if (random_.chance(1, 2)) it.next.clear();
                       if (!it.chunk.empty()) it.chunk[random_.below(it.chunk.size())] ^= 1;
                   },
                   [&](health::Heartbeat& it) {
                       it.unreachable = {NodeId(1 + random_.below(self_.value + 2))};
                       it.yours += random_.below(far);
                   },
                   [&](node::FaultVote& it) {
                       it.report.about = NodeId(1 + random_.below(self_.value + 2));
                       it.member_signature = chain::sign(it.report, key_, self_, genesis_);
                   },
                   [&](node::SealVote& it) {
                       it.range.manifest.bytes[0] ^= 1;
                       it.member_signature.signature =
                           key_.sign(chain::bytes_to_sign(it.range, genesis_));
                   },
                   // Claims to have every range, and then sends something else, or nothing.
                   [&](node::PieceInventory& it) { it.ranges.assign(it.ranges.size() + 1, 0xff); },
                   [&](node::PieceReply& it) {
                       if (it.bytes.empty() || random_.chance(1, 3)) return it.bytes.clear();
                       it.bytes[random_.below(it.bytes.size())] ^= 1;
                   },
                   // The answer for another piece.
                   [&](node::ChallengeReply& it) { it.hash.bytes[0] ^= 1; },
                   // Nothing, or blocks that are not in the ledger.
                   [&](node::EarlierReply& it) {
                       if (it.bytes.empty() || random_.chance(1, 3)) return it.bytes.clear();
                       it.bytes[random_.below(it.bytes.size())] ^= 1;
                   },
                   [&](node::ShortProposal& it) { it.checksum.bytes[0] ^= 1; },
                   [&](node::Echo& it) { it.number += random_.below(3); },
                   [&](node::RulesKnown& it) { it.newest.number = random_.between(1, 4); },
                   // Claims that the other node has forgotten what it said.
                   [&](node::JournalNotice& it) {
                       it.yours.boot ^= 1;
                       it.yours.last = it.yours.last + random_.between(1, far);
                   },
                   [&](node::BlocksRequest& it) { it.from = it.from + random_.below(far); },
                   [&](node::EarlierRequest& it) { it.upto = it.upto + random_.below(far); },
                   [&](node::CertificatesRequest& it) { it.from = it.from + random_.below(far); },
                   [&](node::ChunkRequest& it) { it.height = it.height + random_.below(far); },
                   [&](node::HistoryRequest& it) { std::swap(it.after, it.upto); },
                   [](auto&) {},
               },
               message);
    return true;
}

}  // namespace holdfast::sim

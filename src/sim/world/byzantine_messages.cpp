// Forged messages between nodes, except those of engines. For blocks, snapshots and members, see
// byzantine_node.cpp.
#include "base/overload.h"
#include "base/sometimes.h"
#include "ledger/ledger_view.h"
#include "sim/world/byzantine_node.h"

namespace holdfast::sim {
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

// The missing pieces are requested all at once, and one more for each that no peer has.
#include "node/archive/range_gather.h"

#include "archive/range.h"
#include "crypto/hash.h"

namespace holdfast::node {

std::vector<NodeId> RangeGather::sources(const PieceId& id) const {
    std::vector<NodeId> peers = peers_with_old_blocks(context_);
    const auto& keepers = map_.ranges().at(id.range).keepers;
    std::ranges::stable_partition(
        peers, [&](NodeId one) { return id.piece < keepers.size() && keepers[id.piece] == one; });
    return peers;
}

void RangeGather::begin(uint64_t range, Done done) {
    const auto [place, is_new] = jobs_.try_emplace(range);
    if (!is_new) return place->second->done.push_back(std::move(done));
    const auto job = std::make_shared<Job>();
    place->second = job;
    job->done.push_back(std::move(done));
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, job, range] {
            const ledger::LedgerView reader = context_.reader();
            const auto manifest = map_.manifest(range);
            if (!manifest) return;
            job->manifest = *manifest;
            job->pieces.resize(manifest->pieces.size());
            if (const auto whole = archive::read_range(reader, manifest->from, manifest->upto)) {
                job->whole = make_buffer(*whole);
                return;
            }
            if (context_.ports.pieces == nullptr) return;
            for (size_t i = 0; i < job->pieces.size() && job->there < manifest->needed; ++i) {
                auto piece = context_.ports.pieces->read(manifest->pieces[i]);
                if (!piece || crypto::sha256(*piece) != manifest->pieces[i]) continue;
                job->pieces[i] = std::move(piece);
                ++job->there;
            }
        },
        [this, job, range] {
            if (job->whole != nullptr || job->pieces.empty()) return finish(range, job->whole);
            request_more(range);
        });
}

void RangeGather::request_more(uint64_t range) {
    const auto job = jobs_.at(range);
    const size_t needed = job->manifest.needed;
    for (; job->there + job->requested < needed && job->next < job->pieces.size(); ++job->next) {
        if (job->pieces[job->next]) continue;
        ++job->requested;
        const PieceId id{.range = range, .piece = static_cast<uint8_t>(job->next)};
        fetch_.begin(id, job->manifest.pieces[id.piece], sources(id),
                     [this, id](const Buffer& piece) { on_piece(id, piece); });
    }
    if (job->there >= needed) return join(range);
    if (job->requested == 0) finish(range, nullptr);
}

void RangeGather::on_piece(const PieceId& id, const Buffer& piece) {
    const auto place = jobs_.find(id.range);
    if (place == jobs_.end()) return;
    Job& job = *place->second;
    --job.requested;
    if (piece != nullptr) {
        job.pieces[id.piece] = *piece;
        ++job.there;
    }
    request_more(id.range);
}

void RangeGather::join(uint64_t range) {
    const auto job = jobs_.at(range);
    context_.ports.lanes.run(
        env::Lane::bulk,
        [job] {
            if (auto whole = archive::join(job->pieces, job->manifest.code(), job->manifest.bytes))
                job->whole = make_buffer(std::move(*whole));
        },
        [this, job, range] { finish(range, job->whole); });
}

void RangeGather::finish(uint64_t range, const Buffer& whole) {
    const auto job = jobs_.at(range);
    jobs_.erase(range);
    for (const Done& one : job->done) one(whole);
}

}  // namespace holdfast::node

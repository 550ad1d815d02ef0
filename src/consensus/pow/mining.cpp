// Mining: a payload on top of what is delivered, a header for it, and work on that until it is
// sealed, or another block is. [Nakamoto §5]
#include "base/check.h"
#include "base/sometimes.h"
#include "consensus/pow/core.h"
#include "consensus/pow/headers/difficulty.h"
#include "crypto/hash.h"

namespace holdfast::pow {
namespace {

/// If the node is so far behind the others, its work is useless.
constexpr uint64_t behind_max = 2;
/// How long another node takes to fetch a block over a slow link, one after the other.
constexpr uint64_t fetch_ms = 25;

}  // namespace

bool Core::may_mine() {
    if (!mines_ || !introduced() || delivered_->parted) return false;
    if (is_reorganizing()) return false;
    // If this node's own block is not on disk yet, wait and build on it: no other node would, and a
    // second one next to it would compete with it.
    const Block* own = tree_.find(own_);
    if (own != nullptr && own->parent == delivered_ && own->validity != Validity::bad) return false;
    const Block* best = best_header();
    return best == nullptr || best->height() <= delivered_->height() + behind_max;
}

// After a standstill, a fast miner makes more blocks than others can fetch before they would be
// final. Beyond so many, a miner waits between two blocks. Each waits for another time: else all
// would find a block at the same moment, and none would outweigh the others.
bool Core::must_wait() {
    mine_at_.reset();
    const Rules& rules = config_.rules;
    const uint64_t at_once =
        rules.final_depth + std::min(rules.final_time_ms / fetch_ms, config_.headers_max / 16);
    if (rules.final_time_ms == 0 ||
        delivered_->height().value <= tree_.final().height().value + at_once)
        return false;
    HF_SOMETIMES("pow.lets_others_follow");
    ByteWriter preimage;
    preimage.fixed(delivered_->hash);
    preimage.ordinal(config_.self);
    constexpr int64_t lots = 256;
    const std::chrono::milliseconds interval(rules.interval_ms);
    const Duration wait = interval;
    mine_at_ = delivered_at_ + wait / 2 +
               wait * int64_t{crypto::sha256(preimage.take()).bytes[0]} / (2 * lots);
    return now_ < *mine_at_;
}

WallMillis Core::time_min() const {
    return median_of(tree_.times_upto(*delivered_)) + 1;
}

// The schedule makes blocks easy on top of an old one. Did all nodes stand still, or only this one?
// If a node lost its disk and did not ask, it would bury its own blocks below `final_depth` others
// before it learns of the chain. So some neighbour must confirm that there is no more, and none may
// report more. But this lasts only for as long as a network may be cut without harm: dishonest
// neighbours cannot delay a node longer if another one tells the truth. If all that answer are far
// ahead, a chain mined here would become final for this node alone.
bool Core::may_be_left_behind(WallMillis time_ms) {
    const uint64_t timeout_ms = config_.rules.final_depth * config_.rules.interval_ms;
    if (time_ms <= delivered_->header.time_ms + timeout_ms) {
        old_since_.reset();
        return false;
    }
    if (!old_since_) {
        old_since_ = now_;
        for (auto& [id, peer] : peers_) peer.chain_status = Peer::ChainStatus::unknown;
    }
    const auto stand = [&](Peer::ChainStatus chain_status) {
        return std::ranges::any_of(
            peers_, [&](const auto& one) { return one.second.chain_status == chain_status; });
    };
    const bool is_level = stand(Peer::ChainStatus::known),
               is_behind = stand(Peer::ChainStatus::far_ahead);
    const bool is_over = now_ >= *old_since_ + std::chrono::milliseconds(timeout_ms);
    if (is_behind ? is_level && is_over : is_level || is_over) return false;
    HF_SOMETIMES("pow.asks_before_it_mines");
    request_from_all_peers();
    return true;
}

void Core::drive_mining() {
    if (!may_mine() || must_wait()) return cancel_mining();
    const bool need_is_old = need_ && need_->block != delivered_->hash;
    const bool work_is_old = work_ && work_->header.parent != delivered_->hash;
    if (need_is_old || work_is_old) cancel_mining();
    if (need_ || (work_ && now_ < refresh_at_)) return;
    if (!work_ && now_ < refresh_at_ && refused_on_ == delivered_->hash) return;
    // The block that is being checked may be the next one to build upon.
    if (checking_ && !work_) return;
    need_ = PendingRequest{.request_id = ++last_request_id_, .block = delivered_->hash};
    // Everything before it is delivered, so there are no ancestors.
    out_.requests.emplace_back(consensus::NeedPayload{.request_id = last_request_id_,
                                                      .ancestors = {},
                                                      .bytes_max = config_.rules.payload_bytes_max,
                                                      .time_min_ms = time_min()});
}

void Core::cancel_mining() {
    if (need_) out_.requests.emplace_back(consensus::Cancel{need_->request_id});
    if (work_) out_.requests.emplace_back(consensus::Cancel{work_->request_id});
    need_.reset();
    work_.reset();
}

void Core::on_payload(const consensus::PayloadReady& ready) {
    if (!need_ || need_->request_id != ready.request_id) return;
    need_.reset();
    refresh_at_ = now_ + config_.refresh;
    CHECK(ready.payload->size() <= config_.rules.payload_bytes_max,
          "the host answered with too large a payload");
    if (ready.time_ms < time_min() || ready.time_ms > ordinal_max) {
        miner_note_ = "a payload came with a time that no block may have: is the clock right?";
        refused_on_ = delivered_->hash;
        return;
    }
    if (may_be_left_behind(ready.time_ms)) {
        refused_on_ = delivered_->hash;
        return cancel_mining();
    }
    const Header& parent = delivered_->header;
    Header header{.parent = delivered_->hash,
                  .height = parent.height.next(),
                  .payload = consensus::payload_digest(*ready.payload),
                  .miner = config_.self,
                  .time_ms = ready.time_ms,
                  .target = next_target(config_.rules, parent.height.value, parent.time_ms),
                  .nonce = 0};
    work_ = Work{.request_id = {}, .header = header, .payload = ready.payload};
    seal();
}

void Core::seal() {
    work_->request_id = ++last_request_id_;
    out_.requests.emplace_back(consensus::Seal{.request_id = work_->request_id,
                                               .header = encoded(work_->header),
                                               .target = work_->header.target.to_big_endian()});
}

void Core::on_sealed(const consensus::Sealed& sealed) {
    if (!work_ || work_->request_id != sealed.request_id) return;
    Header header = work_->header;
    header.nonce = sealed.nonce;
    if (!is_sealed(header)) {
        ++counters_.wrong_nonces;
        miner_note_ =
            "the miner answered with a nonce that seals nothing: its program or its "
            "machine computes wrongly";
        return seal();
    }
    miner_note_.clear();
    const Tree::Addition addition = tree_.add(header, delivered_);
    if (addition.what == Tree::Added::full) {
        // Older programs do not wait for others, so after a standstill they can fill the memory
        // with one chain. This block is lost, but there is room again once theirs are final.
        miner_note_ = "no room for a block of its own: too many blocks are not final yet";
        work_.reset();
        refresh_at_ = now_ + std::chrono::milliseconds(config_.rules.interval_ms);
        return;
    }
    Block* block = addition.block;
    CHECK(block != nullptr, "a header made by the rules keeps them");
    // The host made this payload on top of what is delivered, so there is nothing to check.
    block->validity = Validity::good;
    keep_body(*block, std::move(work_->payload));
    own_ = block->hash;
    ++counters_.mined;
    work_.reset();
    refresh_at_ = now_;
}

void Core::on_admin(const consensus::Admin& admin) {
    if (admin.action == consensus::AdminAction::start_mining) mines_ = true;
    if (admin.action == consensus::AdminAction::stop_mining) mines_ = false;
    if (mines_) return;
    miner_note_.clear();
    old_since_.reset();
}

}  // namespace holdfast::pow

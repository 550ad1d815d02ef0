// Checks whether other members have the pieces that they confirmed. Now and then, one is asked for
// the hash of a random nonce, its own id, and the piece. So it needs the piece, and the answer of
// another member is of no use. The right answer was computed while the full range was here.
#pragma once

#include <set>

#include "node/archive/range_gather.h"

namespace holdfast::node {

class PieceChallenges {
  public:
    PieceChallenges(const Context& context, const ArchiveMap& map, RangeGather& gather)
        : context_(context), map_(map), gather_(gather) {}

    /// On a lane, while all pieces of a range are here: prepares a few challenges for each.
    void prepare(uint64_t range, const std::vector<NodeId>& keepers,
                 const std::vector<Bytes>& pieces) const;

    /// Call it once in each look.
    void challenge_one();
    void on_response(NodeId from, const ChallengeReply& response);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;
    /// When it was asked last, it could not prove that it has its piece of this range.
    [[nodiscard]] bool is_suspected(uint64_t range, NodeId keeper) const {
        return suspected_.contains({range, keeper});
    }
    [[nodiscard]] size_t suspect_count() const { return suspected_.size(); }

    static Hash32 response_to(const Hash32& nonce, NodeId self, ByteView piece);

  private:
    struct OpenChallenge {
        PieceId id;
        NodeId keeper;
        Hash32 nonce, right;
        Instant due;
    };
    [[nodiscard]] Hash32 nonce(const PieceId& id, NodeId keeper, uint64_t number) const;
    /// For this keeper; null id: for any one.
    [[nodiscard]] std::optional<OpenChallenge> next_challenge(uint64_t range, NodeId keeper);
    void judge(bool is_right);
    /// Prepares new challenges, with pieces from other members.
    void renew(uint64_t range);

    const Context& context_;
    const ArchiveMap& map_;
    RangeGather& gather_;
    bool is_renewing_ = false;
    std::optional<OpenChallenge> issued_;
    std::set<std::pair<uint64_t, NodeId>> suspected_;
    uint64_t turn_ = 0;
    Instant next_;
};

}  // namespace holdfast::node

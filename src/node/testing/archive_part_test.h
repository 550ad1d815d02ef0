// For tests of the archive's parts: five members, of which any two can restore a range. Range n has
// the blocks 2n + 1 and 2n + 2, and the block after them seals it.
#pragma once

#include "ledger/contracts/members/member_notes.h"
#include "node/testing/part_test.h"

namespace holdfast::node::testing {

class ArchivePartTest : public PartTest {
  protected:
    void call(uint64_t from, const Bytes& data) {
        const uint64_t nonce = chain_.account(ledger::testing::account_address(from)).nonce;
        const auto transaction =
            ledger::testing::make_transaction({.from = from,
                                               .nonce = nonce,
                                               .to = ledger::validators_address(),
                                               .data = data,
                                               .gas_limit = 1'000'000});
        EXPECT_TRUE(execute({transaction}).receipts.at(0).success);
    }
    /// Executes the blocks of the next range, and cuts them.
    chain::SealedRange cut_next() {
        const uint64_t number = cut_.size();
        const Height from(2 * number + 1), upto = from.next();
        while (context_.head.number < upto) execute();
        wholes_.push_back(archive::read_range(chain_.reader(), from, upto).value());
        cut_.push_back(
            archive::cut_range(number, from, upto, wholes_.back(), {.needed = 2, .pieces = 5}));
        return {number, from, upto, archive::name_of(cut_.back().manifest)};
    }
    [[nodiscard]] chain::MemberSignature signature_of(uint64_t id,
                                                      const chain::SealedRange& range) const {
        const Bytes message = chain::bytes_to_sign(range, context_.instance);
        return {NodeId(id), ledger::testing::member_key(id).sign(message)};
    }
    /// Only the ledger knows of the range afterwards.
    void seal_in_ledger(const chain::SealedRange& range) {
        const std::vector signatures{signature_of(1, range), signature_of(2, range),
                                     signature_of(3, range)};
        call(0, ledger::encode_seal_range(range, signatures));
    }
    void seal_without_manifest() {
        seal_in_ledger(cut_next());
        follow();
    }
    void seal(uint64_t ranges = 1) {
        for (; ranges > 0; --ranges) {
            seal_without_manifest();
            EXPECT_TRUE(map_.learn(cut_.back().manifest));
        }
    }
    void follow() { EXPECT_TRUE(map_.follow(chain_.reader())); }
    /// A new placement, in which these members have no capacity.
    void place_without(const Numbers& members) {
        for (const uint64_t id : members) call(id, ledger::encode_set_capacity(NodeId(id), 0));
        call(0, ledger::encode_place_pieces());
        follow();
    }
    void delete_blocks_below(uint64_t height) { chain_.ledger().prune(Height(height)); }

    [[nodiscard]] const std::vector<NodeId>& keepers(uint64_t range) const {
        return map_.ranges().at(range).keepers;
    }
    [[nodiscard]] PieceId piece_of(uint64_t keeper, uint64_t range = 0) const {
        const auto place = std::ranges::find(keepers(range), NodeId(keeper));
        return {.range = range, .piece = static_cast<uint8_t>(place - keepers(range).begin())};
    }
    [[nodiscard]] Bytes bytes_of(const PieceId& id) const {
        const archive::EncodedRange& range = cut_.at(id.range);
        return id.piece == PieceId::manifest ? archive::encode(range.manifest)
                                             : range.pieces.at(id.piece);
    }
    [[nodiscard]] Hash32 name_of(const PieceId& id) const { return crypto::sha256(bytes_of(id)); }
    void write_file(const PieceId& id) { pieces_.write(name_of(id), bytes_of(id)); }
    [[nodiscard]] bool has_file(const PieceId& id) const {
        return pieces_.read(name_of(id)) == bytes_of(id);
    }

    using HasPiece = std::function<bool(const PieceId&)>;
    static bool any_piece(const PieceId& /*id*/) { return true; }
    static bool no_piece(const PieceId& /*id*/) { return false; }
    /// Plays the peers until no request is left. Returns the pieces that were requested.
    std::set<PieceId> serve(const HasPiece& has) {
        std::set<PieceId> requested;
        for (run_lanes();; run_lanes()) {
            const auto requests = sent<PieceRequest>();
            if (requests.to.empty()) return requested;
            for (size_t i = 0; i < requests.to.size(); ++i) {
                const PieceId id = requests.messages[i].id;
                requested.insert(id);
                const Bytes bytes = has(id) ? bytes_of(id) : Bytes{};
                PieceReply reply{.id = id, .offset = 0, .total = bytes.size(), .bytes = bytes};
                on_reply(NodeId(requests.to[i]), reply);
            }
        }
    }
    virtual void on_reply(NodeId from, PieceReply& reply) { fetch_.on_reply(from, reply); }

    std::vector<Bytes> wholes_;
    std::vector<archive::EncodedRange> cut_;
    ArchiveMap map_{*chain_.store};
    PieceFetch fetch_{context_};
    RangeGather gather_{context_, map_, fetch_};
    PieceChallenges challenges_{context_, map_, gather_};
};

}  // namespace holdfast::node::testing

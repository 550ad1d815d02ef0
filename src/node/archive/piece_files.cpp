// The part of piece_keeper.h that reads pieces from this node's disk, to check them and to send
// them to peers.
#include "base/sometimes.h"
#include "crypto/hash.h"
#include "node/archive/piece_keeper.h"

namespace holdfast::node {
namespace {

constexpr size_t requests_max = 32;
/// Files that are checked at once. The check ends earlier when it has read so many bytes.
constexpr size_t looked_at_in_a_look = 16;
constexpr uint64_t looked_at_bytes = 2 << 20;

}  // namespace

// A few files in each look: all of them in some hours, with no noticeable load.
void PieceKeeper::look_at_files() {
    if (is_looking_ || files_.empty()) return;
    is_looking_ = true;
    struct Looked {
        std::vector<Hash32> names, bad, unreadable;
    };
    auto looked = std::make_shared<Looked>();
    auto place = files_.upper_bound(looked_at_);
    for (size_t i = 0; i < std::min(files_.size(), looked_at_in_a_look); ++i, ++place) {
        if (place == files_.end()) place = files_.begin();
        looked->names.push_back(place->first);
    }
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, looked] {
            uint64_t bytes = 0;
            size_t count = 0;
            for (; count < looked->names.size() && bytes < looked_at_bytes; ++count) {
                const Hash32& name = looked->names[count];
                const auto piece = context_.ports.pieces->read(name);
                bytes += piece ? piece->size() : 0;
                if (piece && crypto::sha256(*piece) == name) continue;
                looked->bad.push_back(name);
                // A file that cannot be read now may be intact, and the last of its kind.
                if (piece)
                    context_.ports.pieces->remove(name);
                else
                    looked->unreadable.push_back(name);
            }
            looked->names.resize(count);
        },
        [this, looked] {
            is_looking_ = false;
            looked_at_ = looked->names.back();
            for (const Hash32& name : looked->bad) lost(name);
            unreadable_.insert(looked->unreadable.begin(), looked->unreadable.end());
            // If one file is gone, more may be: so all are listed again before other members rely
            // on them.
            if (!looked->unreadable.empty()) start();
        });
}

void PieceKeeper::lost(const Hash32& name) {
    ++counted_.damaged;
    HF_SOMETIMES("node.damaged_piece_found");
    context_.log().warn("archive",
                        "a piece of the archive is damaged or unreadable, and is fetched again");
    const auto file = files_.extract(name);
    if (!file.empty() && file.mapped() < have_.size()) have_[file.mapped()] = PieceState::unknown;
}

// The last piece stays in memory, since the peer will request its next part.
const Bytes* PieceKeeper::piece_at_hand(const PieceId& id) {
    const auto manifest = map_.manifest(id.range);
    if (!manifest) return nullptr;
    const bool is_manifest = id.piece == PieceId::manifest;
    if (!is_manifest && id.piece >= manifest->pieces.size()) return nullptr;
    const Hash32 name = is_manifest ? archive::name_of(*manifest) : manifest->pieces[id.piece];
    if (served_.first == name) return &served_.second;
    std::optional<Bytes> piece;
    if (is_manifest)
        piece = archive::encode(*manifest);
    else if (context_.ports.pieces != nullptr)
        piece = context_.ports.pieces->read(name);
    if (!piece)
        if (const auto whole =
                archive::read_range(context_.reader(), manifest->from, manifest->upto))
            piece = std::move(archive::cut(*whole, manifest->code()).at(id.piece));
    if (!piece) return nullptr;
    served_ = {name, std::move(*piece)};
    return &served_.second;
}

template <class Reply, class Fill>
void PieceKeeper::serve(NodeId to, const Reply& reply, Fill fill) {
    if (requests_ >= requests_max) return;
    ++requests_;
    auto filled = std::make_shared<Reply>(reply);
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, filled, fill] {
            if (const Bytes* piece = piece_at_hand(filled->id)) fill(*filled, *piece);
        },
        [this, filled, to] {
            --requests_;
            // On a slow line, a proof would come too late if it waited behind blocks or pieces.
            constexpr bool is_proof = std::is_same_v<Reply, ChallengeReply>;
            context_.send(to, is_proof ? env::Priority::consensus : env::Priority::bulk, *filled);
        });
}

void PieceKeeper::on_request(NodeId from, const PieceRequest& request) {
    const PieceReply reply{.id = request.id, .offset = request.offset, .total = 0, .bytes = {}};
    serve(from, reply, [](PieceReply& part, const Bytes& piece) {
        part.total = piece.size();
        const size_t offset = std::min<size_t>(part.offset, piece.size());
        part.bytes =
            to_bytes(ByteView(piece).subspan(offset, std::min(chunk_bytes, piece.size() - offset)));
    });
}

void PieceKeeper::on_challenge(NodeId from, const PieceChallenge& challenge) {
    const auto respond = [self = context_.config.self, nonce = challenge.nonce](
                             ChallengeReply& to, const Bytes& piece) {
        to.hash = PieceChallenges::response_to(nonce, self, piece);
    };
    serve(from, ChallengeReply{.id = challenge.id, .hash = {}}, respond);
}

}  // namespace holdfast::node

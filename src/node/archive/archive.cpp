// Each node checks once a second what the ledger has, and what there is to do. It checks more often
// while a range waits for its seal, since other ranges may wait after it.
#include "node/archive/archive.h"

#include "node/shared/deadlines.h"

namespace holdfast::node {
namespace {

constexpr Duration between_looks = 1s;
constexpr Duration between_looks_at_work = 100ms;

}  // namespace

Archive::Archive(const Context& context, Payer& payer, PieceKeeper::Forget forget,
                 EarlierBlocks::IsFetching is_fetching)
    : context_(context),
      map_(context.ports.store),
      fetch_(context),
      gather_(context, map_, fetch_),
      challenges_(context, map_, gather_),
      sealer_(context, payer, map_),
      keeper_(context, map_, fetch_, gather_, challenges_, std::move(forget)),
      places_(context, map_, gather_),
      earlier_(context, map_, std::move(is_fetching)) {}

void Archive::start() {
    keeper_.start();
    earlier_.start();
}

void Archive::on_jumped() {
    is_followed_ = false;
    start();
}

// By rules without an archive, each node that keeps all blocks needs the earlier ones as well.
void Archive::on_tick() {
    if (is_on()) look();
    if (is_followed_ || !is_on()) earlier_.on_tick();
}

void Archive::look() {
    fetch_.on_tick();
    challenges_.on_tick();
    keeper_.on_tick();
    places_.on_tick();
    if (context_.now() < next_look()) return;
    looked_at_ = context_.now();
    is_followed_ = map_.follow(context_.reader());
    if (is_followed_) sealer_.on_look();
    if (context_.now() < keep_at_) return;
    keep_at_ = context_.now() + between_looks;
    keeper_.on_look();
}

Instant Archive::next_look() const {
    const bool is_at_work = sealer_.is_at_work() || !is_followed_;
    return looked_at_ + (is_at_work ? between_looks_at_work : between_looks);
}

std::optional<Instant> Archive::deadline() const {
    if (!is_on()) return earlier_.deadline();
    return earliest_of({next_look(), is_followed_ ? earlier_.deadline() : std::nullopt,
                        fetch_.deadline(), challenges_.deadline(), keeper_.deadline(),
                        places_.deadline()});
}

void Archive::fetch_range(Height height, const OnRange& done) {
    // After a start or a snapshot, a client can ask before the next look.
    if (is_on() && map_.find(height) == nullptr) is_followed_ = map_.follow(context_.reader());
    const ArchiveMap::Range* range = map_.find(height);
    if (range == nullptr && is_on() && !is_followed_)
        return done(fail(errc::out_of_reach, "this node is still reading the list of ranges"));
    if (range == nullptr) return done(fail(errc::not_archived, fmt::format("block {}", height)));
    const auto gather = [this, number = range->sealed.number, done, height] {
        gather_.begin(number, [done, height](const Buffer& whole) {
            if (whole != nullptr) return done(whole);
            done(fail(errc::out_of_reach,
                      fmt::format("too few pieces of block {} can be had now: `holdfast status` "
                                  "shows who is missing",
                                  height)));
        });
    };
    if (range->bytes != 0) return gather();
    // A snapshot has no manifests. The keeper learns them in turn, but this one is needed now.
    const PieceId id{.range = range->sealed.number, .piece = PieceId::manifest};
    fetch_.begin(id, range->sealed.manifest, gather_.sources(id),
                 [this, gather](const Buffer& bytes) {
                     if (const auto found = bytes ? archive::decode_manifest(*bytes) : std::nullopt)
                         map_.learn(*found);
                     gather();
                 });
}

void Archive::before_prune(Height below, const std::function<void(Height from)>& then) {
    const Height from = is_on() ? keeper_.prunable_below(below) : below;
    PieceKeeper::Saving saving = keeper_.saving(from);
    keeper_.leave(from);
    if (!saving.is_needed) return then(from);
    // Most unreadable blocks were deleted meanwhile, and their pieces are written. The others could
    // not be cut later either.
    auto has_space = std::make_shared<bool>(false);
    context_.ports.lanes.run(
        env::Lane::bulk,
        [has_space, run = std::move(saving.run)] {
            *has_space = run() != PieceKeeper::Saved::no_space;
        },
        [this, has_space, from, then] {
            keeper_.start();
            if (*has_space) return then(from);
            keeper_.leave({});
            context_.log().warn("archive", "no room for this node's pieces: old blocks stay");
        });
}

ArchiveStatus Archive::status() const {
    ArchiveStatus status = keeper_.status();
    status.ranges = map_.ranges().size();
    status.placement = map_.placement();
    if (!map_.ranges().empty()) {
        const ArchiveMap::Range& newest = map_.ranges().back();
        status.upto = newest.sealed.upto;
        status.needed = newest.code.needed;
        status.pieces = newest.code.pieces;
    }
    status.unread = places_.left();
    status.suspected = challenges_.suspect_count();
    return status;
}

}  // namespace holdfast::node

// The records only save time: without them, members and key posts are proven again.
#include "private/auditor/proven_ledger.h"

#include <algorithm>

#include <fmt/format.h>

#include "chain/members/recovery.h"
#include "private/auditor/errors.h"
#include "private/group/errors.h"

namespace holdfast::auditor {
namespace {

constexpr const char* members_record_name = "proven-members";
constexpr const char* keys_record_name = "proven-key-posts";
/// The most runs to read without reaching a certificate. It is twice what the longest stretch of
/// uncertified blocks needs.
constexpr size_t unproven_runs_max = 2 * chain::uncertified_max / chain::run_blocks_max;

void key_post_fields(auto& codec, Like<InboxPost> auto& it) {
    auto& post = it.post;
    codec(it.inbox, post.block.number, post.block.hash, post.block.time_s, post.index, post.sender,
          post.nonce);
    codec.bytes(post.data, held_post_bytes_max);
}

std::vector<group::Post> posts_between(std::vector<InboxPost> all, const group::TxPosition& after,
                                       uint64_t upto) {
    std::vector<group::Post> posts;
    for (InboxPost& one : all)
        if (one.post.place() > after && one.post.block.number <= upto)
            posts.push_back(std::move(one.post));
    return posts;
}

}  // namespace

ProvenLedger::ProvenLedger(Setup setup)
    : setup_(std::move(setup)), servers_(setup_.servers, setup_.now, setup_.warn) {
    setup_.first_block = std::max<uint64_t>(setup_.first_block, 1);
}

// ----------------------------------------------------------------------------- the newest block

Result<group::SharedBlock> ProvenLedger::newest(bool surely) {
    if (surely) return fail(errc::only_reads, "no server can prove that a block is the newest");
    if (polled_at_ && setup_.now() < *polled_at_ + poll_interval) return newest_;
    TRY(servers_.try_each([this](Server& server) { return poll(server); }));
    if (!are_members_kept_) {
        // The key posts come first. If the new members have made them void, a restart must not
        // find them next to these members, for it would then never learn that.
        if (setup_.inbox) TRY(setup_.records.keep(keys_record_name, keys_record(*setup_.inbox)));
        TRY(setup_.records.keep(members_record_name, members_->record()));
    }
    are_members_kept_ = true;
    polled_at_ = setup_.now();
    return newest_;
}

Status ProvenLedger::fetch_genesis(Server& server) {
    auto genesis = TRY(server.genesis());
    if (const Hash32 hash = chain::genesis_hash(genesis); hash != setup_.genesis)
        return fail(errc::unproven,
                    fmt::format("it has the genesis {}, not {}", to_hex0x(hash.view()),
                                to_hex0x(setup_.genesis.view())));
    members_.emplace(std::move(genesis));
    if (const auto record = setup_.records.find(members_record_name)) members_->restore(*record);
    restore_keys();
    return {};
}

Status ProvenLedger::poll(Server& server) {
    if (!members_) TRY(fetch_genesis(server));
    // Asks for the changes after the last known change, and not only for those after the newest
    // block. A server may have withheld a change, and had former members sign that block.
    auto proof = TRY(server.head(members_->changed_at(), members_->instance()));
    if (proof.instance != members_->instance() || !proof.changes.empty())
        return follow_members(server, std::move(proof));
    const chain::Header& header = proof.head.block.header;
    if (header.number.value == newest_.number && chain::header_hash(header) != newest_.hash)
        return fail(errc::unproven, fmt::format("another block {} was proven", header.number));
    if (newest_.number > 0 && header.number.value <= newest_.number) return {};
    TRY(members_->check(proof.head));
    set_newest(header);
    return {};
}

// Works on a copy of the members. It is kept only once a certified block after all these steps is
// proven, so a server cannot leave this node with an invented recovery.
Status ProvenLedger::follow_members(Server& server, chain::HeadProof proof) {
    ProvenMembers next = *members_;
    const bool has_recovered = proof.instance != next.instance();
    // A block that was proven without an earlier change was signed with former keys. After a
    // restart, only the record of key posts shows how far blocks were proven.
    const uint64_t proven_upto = std::max(newest_.number, keys_.upto);
    const bool is_newest_void =
        has_recovered || proof.changes.front().block.header.number.value < proven_upto;
    if (has_recovered) {
        auto all = chain::decode_recoveries(proof.recoveries);
        if (!all) return fail(errc::unproven, "its recoveries: " + describe(all.error()));
        if (all->empty() && proof.instance != setup_.genesis)
            return fail(errc::unproven, "it is a node of another ledger");
        TRY(next.assume(std::move(*all)));
        proof = TRY(server.head(next.changed_at(), next.instance()));
    }
    while (!proof.changes.empty()) {
        for (const chain::MemberChange& change : proof.changes) TRY(next.follow(change));
        proof = TRY(server.head(next.changed_at(), next.instance()));
    }
    const chain::Header& header = proof.head.block.header;
    if (has_recovered && header.number <= next.recoveries().back().height)
        return fail(errc::unproven, "it names a recovery, but no certified block after it");
    TRY(next.check(proof.head));
    members_ = std::move(next);
    are_members_kept_ = false;
    if (is_newest_void) {
        keys_ = {};
        gap_.reset();
    }
    if (is_newest_void || header.number.value > newest_.number) set_newest(header);
    return {};
}

void ProvenLedger::set_newest(const chain::Header& header) {
    newest_ = shared_block_of(header);
    older_.reset();
    if (is_by_work()) gap_.reset();  // more work can replace blocks
}

Result<std::vector<group::SharedRecovery>> ProvenLedger::recoveries() {
    if (!members_) TRY(newest(false));
    std::vector<group::SharedRecovery> all;
    for (const chain::Recovery& one : members_->recoveries())
        all.push_back(
            {.name = one.name(), .height = one.height.value, .is_restart = chain::is_restart(one)});
    return all;
}

uint64_t ProvenLedger::age_s() const {
    return std::max(setup_.clock_s(), newest_.time_s) - newest_.time_s;
}

std::string ProvenLedger::age_text() const {
    return fmt::format("the newest {} block of the shared ledger, {}, is {} s old",
                       is_by_work() ? "final" : "certified", newest_.number, age_s());
}

// With proof of work, a block is already old when it becomes final, so its age shows nothing.
Status ProvenLedger::check_current() {
    if (is_by_work() || age_s() <= stale_age_s) return {};
    return fail(errc::stale, note());
}

std::string ProvenLedger::note() const {
    if (const auto fault = servers_.fault())
        return fmt::format("{}; a server is passed over: {}", age_text(), describe(*fault));
    return age_s() >= noted_age_s ? age_text() : "";
}

// ----------------------------------------------------------------------------- blocks and posts

Result<ProvenRange> ProvenLedger::prove(uint64_t from, uint64_t upto,
                                        const std::vector<Hash32>& topics) {
    if (upto > newest_.number)
        return fail(errc::stale, fmt::format("no server has proven block {}", upto));
    const PostFilter filter{.inbox = setup_.inbox, .topics = topics};
    std::optional<ProvenRange> range;
    const auto request = [&](Server& server) -> Status {
        RunChecker checker(*members_, newest_, filter, from, upto);
        const Instant deadline = setup_.now() + reading_time_max;
        for (size_t runs = 0; runs < unproven_runs_max && !range && setup_.now() < deadline;
             ++runs) {
            const auto run = TRY(server.run(checker.query()));
            range = TRY(checker.take(run));
        }
        if (range) return {};
        return fail(group::errc::pruned, fmt::format("it sent no certificate of blocks {} to {}",
                                                     from, checker.query().from.previous()));
    };
    TRY(servers_.try_any(request));
    return std::move(*range);
}

Result<std::optional<group::SharedBlock>> ProvenLedger::block(uint64_t number) {
    if (number == 0) {
        if (!setup_.block_zero) {
            if (!members_) TRY(newest(false));
            setup_.block_zero = TRY(prove(first_signed(), first_signed(), {})).parent;
        }
        return group::SharedBlock{.number = 0, .hash = *setup_.block_zero, .time_s = 0};
    }
    if (number > newest_.number) return std::nullopt;
    if (number == newest_.number) return newest_;
    if (!older_ || older_->number != number) older_ = TRY(prove(number, number, {})).first;
    return older_;
}

Result<std::vector<group::Post>> ProvenLedger::posts(const group::TxPosition& after,
                                                     uint64_t upto) {
    uint64_t from = after.index == UINT64_MAX ? after.block + 1 : after.block;
    if (gap_ && gap_->after == after) from = gap_->upto + 1;
    std::vector<group::Post> found;
    for (from = std::max({from, setup_.first_block, first_signed()});
         found.empty() && from <= upto;) {
        if (!is_by_work() && polled_at_ && setup_.now() > *polled_at_ + reading_time_max)
            return fail(errc::stale, fmt::format("still at block {}; {}", from, age_text()));
        auto range = TRY(prove(from, upto, {setup_.post_topic}));
        found = posts_between(std::move(range.posts), after, upto);
        gap_ = Gap{.after = found.empty() ? after : found.back().place(), .upto = range.upto};
        from = range.upto + 1;
    }
    return found;
}

Result<uint64_t> ProvenLedger::next_nonce() {
    return fail(errc::only_reads, "a node with shared.genesis cannot post");
}

Status ProvenLedger::send(uint64_t /*nonce*/, const Bytes& /*data*/) {
    return std::unexpected(next_nonce().error());
}

// ------------------------------------------------------------------------------------ key posts

Status ProvenLedger::search_keys(uint64_t upto) {
    size_t bytes = 0;
    for (const InboxPost& one : keys_.posts) bytes += held_bytes_of(one);
    keys_.upto = std::max({keys_.upto, setup_.first_block - 1, first_signed() - 1});
    const std::vector<Hash32> topics{setup_.post_topic, setup_.key_topic};
    while (keys_.upto < upto) {
        if (bytes > held_post_bytes_max)
            return fail(errc::too_many_posts, fmt::format("key posts up to block {}", keys_.upto));
        auto range = TRY(prove(keys_.upto + 1, upto, topics));
        for (InboxPost& one : range.posts)
            bytes += held_bytes_of(keys_.posts.emplace_back(std::move(one)));
        keys_.upto = range.upto;
    }
    return {};
}

Result<std::vector<group::Post>> ProvenLedger::key_posts(const group::TxPosition& after,
                                                         uint64_t upto) {
    const uint64_t before = keys_.upto;
    const Status searched = search_keys(upto);
    if (members_ && setup_.inbox && keys_.upto > before)
        TRY(setup_.records.keep(keys_record_name, keys_record(*setup_.inbox)));
    TRY(searched);
    return posts_between(keys_.posts, after, upto);
}

Bytes ProvenLedger::keys_record(const Address& inbox) const {
    ByteWriter out;
    out(members_->instance(), inbox, keys_.upto);
    for (const InboxPost& one : keys_.posts)
        if (one.inbox == inbox) key_post_fields(out, one);
    return out.take();
}

void ProvenLedger::restore_keys() {
    const Bytes record = setup_.records.find(keys_record_name).value_or(Bytes{});
    ByteReader in(record);
    Hash32 instance;
    Address inbox;
    KeyPosts kept;
    in(instance, inbox, kept.upto);
    while (!in.failed() && in.left() > 0) key_post_fields(in, kept.posts.emplace_back());
    if (in.finish() && instance == members_->instance() && inbox == setup_.inbox)
        keys_ = std::move(kept);
}

Status ProvenLedger::keep_in(const group::Records& records, const Address& inbox) const {
    if (!members_) return {};
    TRY(records.keep(members_record_name, members_->record()));
    return records.keep(keys_record_name, keys_record(inbox));
}

}  // namespace holdfast::auditor

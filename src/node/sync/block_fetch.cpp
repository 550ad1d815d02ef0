// Requests blocks from one peer after the other, checks them, and passes them to the pipeline.
#include "node/sync/block_fetch.h"

#include <utility>

#include "base/sometimes.h"
#include "chain/members/epochs.h"

namespace holdfast::node {
namespace {

bool is_whole(const SyncBlock& block) {
    return chain::is_all_ordered(block.header,
                                 {block.transactions.begin(), block.transactions.end()});
}

}  // namespace

void BlockFetch::look_for_more() {
    target_ = context_.head.number;
    is_needed_ = false;
}

void BlockFetch::need(Height upto) {
    raise_target(upto);
    is_needed_ = true;
}

// An observer trusts no single member, whatever the engine. The exception is an observer that has
// not reached a recovery yet, because the quorum that could vouch for those blocks may be gone. It
// is not ready until it has checked the operators' approval at that recovery.
bool BlockFetch::members_may_lie() const {
    if (context_.observes && !context_.awaited) return true;
    return context_.genesis.quorum_rule() == chain::QuorumRule::two_thirds;
}

// Only the execution of an epoch's last block shows which members attest the blocks above it. But
// its header has their hash. If that is the hash of the present members, the next epoch need not
// wait for the execution. A recovery replaces the members too, so it also ends the range.
Height BlockFetch::attested_upto() const {
    const Height head = context_.head.number;
    if (!context_.genesis.traits().has_epochs)
        return epoch_end_ > head ? epoch_end_ : Height(INT64_MAX);
    const bool members_stay = epoch_end_ > head && members_after_ == context_.members.hash();
    const Height last = chain::last_of_epoch_after(members_stay ? epoch_end_ : head,
                                                   context_.genesis.bft.epoch_blocks);
    return context_.awaited ? std::min(last, context_.awaited->height) : last;
}

// Without fixed epochs, any block can change the members.
bool BlockFetch::ends_epoch(const SyncBlock& block) const {
    if (context_.genesis.traits().has_epochs)
        return context_.genesis.is_boundary(block.header.number);
    const auto extra = chain::extra_of(block.header);
    return extra && extra->next_members_hash != context_.members.hash();
}

// The peer that named the target may have lied, or may have lost the block in a power cut. So the
// node does not wait for a block that no peer has. On a busy ledger, a source has now and then sent
// all its blocks, and those empty replies count too. That does no harm: if the target exists after
// all, the engine reports again that it is behind.
bool BlockFetch::is_target_suspect() const {
    return in_vain_ >= context_.members.members.size();
}

void BlockFetch::request() {
    is_held_ =
        pipeline_.is_full() || (members_may_lie() && pipeline_.next_height() > attested_upto());
    if (is_held_) return source_.retry_later();
    is_requested_ = true;
    requested_from_ = pipeline_.next_height();
    source_.send_request(BlocksRequest{requested_from_});
}

void BlockFetch::on_blocks(BlocksReply& reply) {
    if (!std::exchange(is_requested_, false)) return;
    if (members_may_lie() && !reply.blocks.empty()) return examine_blocks(reply);
    take(reply.blocks);
}

// A block is executed if a quorum has certified it, or a later block that descends from it. The
// newest blocks may have no certificate yet. Such a block is executed if members with a third of
// the weight report its hash, or with a majority where a majority certifies.
void BlockFetch::examine_blocks(BlocksReply& reply) {
    struct Job {
        std::vector<SyncBlock> blocks;
        Height from;
        CheckedBlocks found;
    };
    auto job = std::make_shared<Job>(Job{std::move(reply.blocks), pipeline_.next_height(), {}});
    // The reply to an earlier, repeated request can begin with blocks that are here already.
    std::erase_if(job->blocks,
                  [&](const SyncBlock& block) { return block.header.number < job->from; });
    // The members that attest the blocks above a change are not known yet.
    if (!context_.genesis.traits().has_epochs) {
        const auto last = std::ranges::find_if(
            job->blocks, [this](const SyncBlock& one) { return ends_epoch(one); });
        if (last != job->blocks.end()) job->blocks.erase(std::next(last), job->blocks.end());
    }
    const chain::QuorumRule rule = context_.genesis.quorum_rule();
    context_.ports.lanes.run(
        env::Lane::bulk,
        [job, upto = attested_upto(), members = context_.members, instance = context_.instance,
         awaited = context_.awaited, rule] {
            job->found = examine(job->blocks, job->from, upto, members, instance, awaited, rule);
        },
        [this, job, rule, source = source_.id()] {
            // While the lane worked, the source may have changed, or the engine may have delivered
            // a block.
            if (!source_.expects_blocks(source) || job->from != pipeline_.next_height()) return;
            if (!job->found.error.empty()) return source_.give_up(job->found.error);
            const auto rest = std::span(job->found.hashes).subspan(job->found.certified);
            const Height first = job->from + job->found.certified;
            uncertified_.note(source, first, rest);
            size_t good =
                job->found.certified + uncertified_.believed(first, rest, context_.members, rule);
            // No node waits for a follower. So it leaves the uncertified blocks for its next
            // request, by which time they have certificates.
            if (job->found.certified > 0 && !rest.empty() && is_trailing()) {
                good = job->found.certified;
                target_ = first.previous();
            }
            uncertified_.forget(first.previous() + (good - job->found.certified));
            // Another member may report the same hashes, and so add the weight that is missing.
            if (good == 0 && in_vain_ + 1 < context_.members.members.size()) {
                ++in_vain_;
                source_.next();
                return request();
            }
            take(std::span(job->blocks).first(good));
        });
}

// A peer that does not know the newer rules executes by the first ones, until a certificate proves
// it wrong. Its blocks may then leave out ordered transactions that the newer rules would include.
// A block that leaves some out, and has no certificate, is safe only if the first rules are known
// to hold for it, which needs all blocks below it to be executed.
bool BlockFetch::may_lack_transactions(const SyncBlock& block) const {
    if (!block.header.extra_preimage.empty() || block.certificate || is_whole(block)) return false;
    return pipeline_.depth() > 0 || context_.rules > chain::RuleSet{};
}

void BlockFetch::take(std::span<const SyncBlock> blocks) {
    if (blocks.empty())
        ++in_vain_;
    else
        source_.on_block();
    if (is_target_suspect()) target_ = pipeline_.next_height().previous();
    for (const SyncBlock& block : blocks) {
        // The reply to an earlier, repeated request can begin with blocks that are here already.
        if (block.header.number < pipeline_.next_height()) continue;
        if (block.header.number > pipeline_.next_height() || !chain::extra_of(block.header))
            return source_.give_up("it sent blocks out of order");
        if (may_lack_transactions(block)) {
            if (pipeline_.depth() == 0)
                return source_.give_up("it left out transactions by rules that hold no more");
            is_held_ = true;  // the blocks before this one show its rules once they are executed
            return source_.retry_later();
        }
        if (members_may_lie() && ends_epoch(block)) {
            epoch_end_ = block.header.number;
            members_after_ = chain::extra_of(block.header)->next_members_hash;
        }
        pipeline_.deliver_synced(block);
        ++context_.counters.blocks_synced;
        HF_SOMETIMES("node.block_synced");
    }
    source_.leave_if_slow();
    if (!blocks.empty() && !is_full()) return request();
    is_held_ = !blocks.empty();
    arrived_();
    if (source_.wanted() == SyncSource::SyncGoal::blocks) source_.retry_later();
}

void BlockFetch::on_executed() {
    if (is_held_ && pipeline_.depth() <= pipeline_depth_max / 2 &&
        pipeline_.bytes() <= pipeline_.working_bytes() / 2)
        request();
}

}  // namespace holdfast::node

// Requesting, checking and executing blocks of one peer after the other.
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

// An observer trusts no single member. On its way to a recovery it has to, since a quorum may be
// gone; it is not ready until it has checked the operators' approval there.
bool BlockFetch::members_may_lie() const {
    if (context_.observes && !context_.awaited) return true;
    return context_.genesis.quorum_rule() == chain::QuorumRule::two_thirds;
}

// Only the execution of this block shows which members attest the blocks above it. But the last
// header of an epoch has their hash: if they are the present ones, the next epoch need not wait.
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
// node does not wait for a block that no peer has. On a busy ledger, each source has sent all its
// blocks now and then, and that counts too. If the target exists after all, the engine asks again.
bool BlockFetch::is_target_suspect() const {
    return in_vain_ >= context_.members.members.size();
}

void BlockFetch::request() {
    is_held_ = members_may_lie() && pipeline_.next_height() > attested_upto();
    if (is_held_) return source_.retry_later();
    is_requested_ = true;
    source_.send_request(BlocksRequest{pipeline_.next_height()});
}

void BlockFetch::on_blocks(BlocksReply& reply) {
    if (!std::exchange(is_requested_, false)) return;
    if (members_may_lie() && !reply.blocks.empty()) return examine_blocks(reply);
    take(reply.blocks);
}

// A block is executed if a quorum has signed for it, or for one above that names it; or, as the
// newest may have no certificate yet, if a third of the weight has executed it.
void BlockFetch::examine_blocks(BlocksReply& reply) {
    struct Job {
        std::vector<SyncBlock> blocks;
        Height from;
        CheckedBlocks found;
    };
    auto job = std::make_shared<Job>(Job{std::move(reply.blocks), pipeline_.next_height(), {}});
    // An answer to an earlier, repeated request overlaps.
    std::erase_if(job->blocks,
                  [&](const SyncBlock& block) { return block.header.number < job->from; });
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
            if (!source_.expects_blocks(source) || job->from != pipeline_.next_height()) return;
            if (!job->found.error.empty()) return source_.give_up(job->found.error);
            const auto rest = std::span(job->found.hashes).subspan(job->found.certified);
            const Height first = job->from + job->found.certified;
            uncertified_.note(source, first, rest);
            size_t good =
                job->found.certified + uncertified_.believed(first, rest, context_.members, rule);
            // A follower leaves the newest: it comes with its certificate when it asks again.
            if (job->found.certified > 0 && !rest.empty() && is_trailing()) {
                good = job->found.certified;
                target_ = first.previous();
            }
            uncertified_.forget(first.previous() + (good - job->found.certified));
            if (good == 0 && in_vain_ + 1 < context_.members.members.size()) {
                ++in_vain_;
                source_.next();
                return request();
            }
            take(std::span(job->blocks).first(good));
        });
}

// A peer that does not know the newer rules executes by the first ones until a certificate proves
// it wrong. Until then it offers its blocks, too.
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
        // An answer to an earlier, repeated request overlaps; what follows it does not.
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
    if (!blocks.empty() && !is_full()) return request();
    is_held_ = !blocks.empty();
    arrived_();
    if (source_.wanted() == SyncSource::SyncGoal::blocks) source_.retry_later();
}

void BlockFetch::on_executed() {
    if (is_held_ && pipeline_.depth() <= pipeline_depth_max / 2) request();
}

}  // namespace holdfast::node

// No field of a post is taken from the server: its sender is recovered from its signature.
#include "private/auditor/run_checker.h"

#include <algorithm>

#include <fmt/format.h>

#include "chain/genesis/terms.h"
#include "private/auditor/errors.h"

namespace holdfast::auditor {
namespace {

std::unexpected<Error> wrong_block(uint64_t number, std::string_view what) {
    return fail(errc::unproven, fmt::format("block {} {}", number, what));
}

std::optional<chain::Bloom> bloom_of(const PostFilter& filter) {
    if (filter.topics.empty()) return std::nullopt;
    chain::Bloom bloom;
    if (filter.inbox) chain::set_bits(bloom, chain::bloom_bits(filter.inbox->view()));
    for (const Hash32& topic : filter.topics)
        chain::set_bits(bloom, chain::bloom_bits(topic.view()));
    return bloom;
}

/// Null `inbox`: any.
bool has_post_log(const chain::Receipt& receipt, const std::optional<Address>& inbox,
                  const std::vector<Hash32>& topics) {
    return std::ranges::any_of(receipt.logs, [&](const chain::Log& log) {
        return (!inbox || log.address == *inbox) &&
               std::ranges::mismatch(topics, log.topics).in1 == topics.end();
    });
}

}  // namespace

group::SharedBlock shared_block_of(const chain::Header& header) {
    return {.number = header.number.value,
            .hash = chain::header_hash(header),
            .time_s = header.timestamp};
}

RunChecker::RunChecker(const ProvenMembers& members, const group::SharedBlock& newest,
                       PostFilter filter, uint64_t from, uint64_t upto)
    : members_(members),
      newest_(newest),
      filter_(std::move(filter)),
      query_{.from = Height(from), .upto = Height(upto), .wanted = bloom_of(filter_)} {}

Result<std::optional<ProvenRange>> RunChecker::take(const chain::BlockRun& run) {
    if (run.instance != members_.instance())
        return fail(errc::stale, "its newest recovery is another one");
    if (run.blocks.empty())
        return fail(errc::stale, fmt::format("it has no certified block {}", query_.from));
    for (const chain::RunBlock& block : run.blocks) {
        TRY(take_block(block));
        // The run is not followed beyond the newest proven block, since the members of later blocks
        // may be unknown.
        if (last_->number < newest_.number) continue;
        if (last_->hash != newest_.hash)
            return wrong_block(last_->number, "is not the certified one");
        return std::move(range_);
    }
    if (!run.last) return std::nullopt;
    if (chain::header_hash(run.last->block.header) != last_->hash)
        return wrong_block(last_->number, "is not the certified one");
    TRY(members_.check(*run.last));
    return std::move(range_);
}

Status RunChecker::take_block(const chain::RunBlock& block) {
    const chain::Header& header = block.header;
    if (header.number != query_.from) return wrong_block(query_.from.value, "is left out");
    if (last_ && header.parent_hash != last_->hash)
        return wrong_block(last_->number, "is not the parent of the next one");
    const bool is_first = !last_;
    last_ = shared_block_of(header);
    if (is_first) {
        range_.first = *last_;
        range_.parent = header.parent_hash;
    }
    range_.upto = std::min(header.number, query_.upto).value;
    ++query_.from;
    return query_.needs_content_of(header) ? find_posts(block) : Status{};
}

Status RunChecker::find_posts(const chain::RunBlock& block) {
    if (chain::ordered_root(block.transactions) != block.header.transactions_root)
        return wrong_block(last_->number, "has other transactions than its header names");
    if (block.receipts.size() != block.transactions.size() ||
        chain::ordered_root(block.receipts) != block.header.receipts_root)
        return wrong_block(last_->number, "has other receipts than its header names");
    const chain::TxRules rules = chain::loosest_rules(members_.genesis());
    for (size_t index = 0; index < block.receipts.size(); ++index) {
        const auto receipt = chain::decode_receipt(block.receipts[index]);
        if (!receipt) return wrong_block(last_->number, "has a malformed receipt");
        if (!has_post_log(*receipt, filter_.inbox, filter_.topics)) continue;
        auto sent = chain::recover_transaction(block.transactions[index], rules);
        if (!sent) return wrong_block(last_->number, "has a malformed transaction");
        // If another contract has called the inbox, the data of the transaction is no post.
        const std::optional<Address> to = sent->transaction.to;
        if (!to || filter_.inbox.value_or(*to) != *to ||
            !has_post_log(*receipt, to, filter_.topics))
            continue;
        range_.posts.push_back({.inbox = *to,
                                .post = {.block = *last_,
                                         .index = index,
                                         .sender = sent->sender,
                                         .nonce = sent->transaction.nonce,
                                         .data = std::move(sent->transaction.data)}});
        held_bytes_ += held_bytes_of(range_.posts.back());
    }
    if (held_bytes_ <= held_post_bytes_max) return {};
    return fail(errc::too_many_posts, fmt::format("blocks {} to {} have no certificate",
                                                  range_.first.number, last_->number));
}

}  // namespace holdfast::auditor

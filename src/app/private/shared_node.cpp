// Each answer comes from the member's own node, so nothing is verified but its form. What another
// node leaves out shows when the other members attest other blocks.
#include "app/private/shared_node.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/client/recoveries.h"
#include "app/client/sender.h"
#include "app/client/status_response.h"
#include "app/config/keys.h"
#include "app/private/cards.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/governance/rights.h"
#include "private/group/errors.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

/// A post takes a few milliseconds. After this time, the inbox shows whether it came.
constexpr uint64_t wait_for_block_ms = 1'000;
constexpr uint64_t request_timeout_ms = 5'000;
constexpr size_t posts_at_once = 64;
constexpr uint64_t gas_of_the_inbox = 5'000;
/// For errors: `header` uses one of two methods.
constexpr std::string_view header_request = "the request for a block";

std::string hex(uint64_t number) {
    return U256(number).to_hex_quantity();
}

struct SharedHeader : group::SharedBlock {
    void read(Fields& json) {
        json.quantity("number", number)("hash", hash).quantity("timestamp", time_s);
    }
};

struct PostReceipt {
    Hash32 block;
    uint64_t index = 0, status = 0;
    void read(Fields& json) {
        json("blockHash", block).quantity("transactionIndex", index).quantity("status", status);
    }
};

/// One log for each transaction after that place. A transaction can write several.
std::vector<PostLog> first_logs_after(std::vector<PostLog> logs, group::TxPosition after) {
    std::vector<PostLog> later;
    for (PostLog& log : logs) {
        if (log.place() <= after) continue;
        after = log.place();
        later.push_back(std::move(log));
    }
    return later;
}

}  // namespace

SharedNode::SharedNode(std::vector<std::string> nodes, const Address& inbox,
                       const crypto::AccountKey& payer, std::function<void(bool)> on_reads_offered)
    : nodes_(std::move(nodes)),
      on_reads_offered_(std::move(on_reads_offered)),
      inbox_(inbox),
      key_(payer),
      account_(account_of(payer)),
      logs_(calls_of(*this), inbox) {}

void SharedNode::use_next_node() {
    client_.reset();
    requests_headers_ = true;  // the node may come back with a newer program
    retry_older_node_at_ = {};
    used_ = (used_ + 1) % nodes_.size();
}

// If one does not answer, the next one is asked from now on.
RpcResponse SharedNode::call(std::string_view method, const json::array& params, bool is_sure) {
    Error last{.code = errc::shared_unreachable, .detail = "shared.nodes is empty"};
    for (size_t tries = 0; tries < nodes_.size(); ++tries) {
        if (!client_) {
            client_ = std::make_unique<RpcClient>(nodes_[used_], request_timeout_ms);
            client_->read_as(key_);
        }
        std::optional<RpcClient::SureReads> sure;
        if (is_sure) sure.emplace(*client_);
        auto result = client_->call(method, params);
        sure.reset();  // `use_next_node` destroys the client
        if (result || result.error().code != errc::rpc_unreachable) return result;
        last.detail = result.error().detail;
        use_next_node();
    }
    return std::unexpected(last);
}

// A block comes with the hashes of all its transactions, which cost both nodes more than the posts.
// But older releases lack the method for headers, and only blocks are fetched from the archive.
RpcResponse SharedNode::header(std::string_view block, bool is_sure) {
    if (requests_headers_) {
        auto response = call("eth_getHeaderByNumber", {block}, is_sure);
        if (response ? !response->is_null() : response.error().code != errc::rpc_refused)
            return response;
        requests_headers_ = response || !response.error().is(RpcFailure::unknown_method);
    }
    return call("eth_getBlockByNumber", {block, false}, is_sure);
}

Result<group::SharedBlock> SharedNode::newest(bool surely) {
    const auto block = decode_response<SharedHeader>(header_request, header("finalized", surely));
    if (block && on_reads_offered_) look_at_reads();
    return block;
}

// A node can get or lose its seat, so the question is repeated.
void SharedNode::look_at_reads() {
    constexpr std::chrono::seconds interval(10);
    const auto now = std::chrono::steady_clock::now();
    if (now < reads_known_until_) return;
    reads_known_until_ = now + interval;
    const auto status = fetch<StatusResponse>("holdfast_status");
    if (!status || !status->facts) return;
    const StatusResponse::Facts& facts = *status->facts;
    on_reads_offered_(facts.engine != "pow" && (facts.is_member || facts.is_observer));
}

// A member that is cut off still serves its last block, so it looks like an idle ledger.
Status SharedNode::check_current() {
    constexpr std::chrono::milliseconds interval(500);
    const auto now = std::chrono::steady_clock::now();
    if (!client_ || now < current_until_) return {};
    if (!client_->is_outdated()) {
        current_until_ = now + interval;
        return {};
    }
    const std::string detail = client_->url() + " is cut off from its ledger, or behind";
    if (nodes_.size() > 1) use_next_node();
    return fail(errc::shared_unreachable, detail);
}

// An older node sends its whole genesis. So it is asked seldom, and whenever it comes back.
Result<std::vector<group::SharedRecovery>> SharedNode::recoveries() {
    constexpr std::chrono::seconds interval(10);
    if (std::chrono::steady_clock::now() < retry_older_node_at_) return recoveries_;
    const auto names = TRY(fetch_recovery_names(calls_of(*this)));
    if (names.is_of_older_node) retry_older_node_at_ = std::chrono::steady_clock::now() + interval;
    const auto before = std::exchange(recoveries_, {});
    for (const auto& [name, height, is_restart] : names.all)
        recoveries_.push_back({.name = name, .height = height, .is_restart = is_restart});
    if (recoveries_ != before) read_upto_.block = UINT64_MAX;  // no search continues
    return recoveries_;
}

Result<std::optional<group::SharedBlock>> SharedNode::block(uint64_t number) {
    if (number == 0)
        number = TRY(or_defaults(fetch<ParametersResponse>("holdfast_parameters"))).founding_block;
    return TRY(decode_response<std::optional<SharedHeader>>(header_request, header(hex(number))));
}

bool SharedNode::is_own(const PostLog& log) const {
    return own_ && own_->block == log.block.hash && own_->index == log.index;
}

// Another node may still have the posts, so the next search asks that one.
std::unexpected<Error> SharedNode::pass_over_pruned(std::string detail) {
    if (nodes_.size() > 1) use_next_node();
    return fail(group::errc::pruned, std::move(detail));
}

template <class T>
Result<T> SharedNode::unless_pruned(CallResult<T> response) {
    if (!response && response.error().is(RpcFailure::pruned_history))
        return pass_over_pruned("its node has deleted blocks that may have posts");
    return TRY(std::move(response));
}

// Other contracts may have called the inbox: then the data of the transaction is no post.
Result<std::vector<group::Post>> SharedNode::read(std::span<const PostLog> logs) {
    std::vector<group::Post> posts;
    for (PostLog log : logs) {
        if (is_own(log) && log.block.time_s != 0) {
            posts.push_back({.block = log.block,
                             .index = log.index,
                             .sender = account_,
                             .nonce = own_->nonce,
                             .data = own_->data});
            continue;
        }
        auto sent = TRY(unless_pruned(fetch<std::optional<PostTransaction>>(
            "eth_getTransactionByBlockNumberAndIndex", {hex(log.block.number), hex(log.index)})));
        if (!sent)
            return pass_over_pruned(
                fmt::format("its block {} has a post, and no longer shows it", log.block.number));
        if (sent->to != inbox_) continue;
        // Other clients do not name the time in a log.
        if (log.block.time_s == 0) {
            const auto block = TRY(this->block(log.block.number));
            if (!block || block->hash != log.block.hash)
                return fail(errc::rpc_malformed, "a log whose block is unknown");
            log.block = *block;
        }
        posts.push_back({.block = log.block,
                         .index = log.index,
                         .sender = sent->sender,
                         .nonce = sent->nonce,
                         .data = std::move(sent->input)});
    }
    return posts;
}

Result<std::vector<group::Post>> SharedNode::posts(const group::TxPosition& after, uint64_t upto) {
    // Usually the caller continues where it was. Otherwise the search begins there.
    const bool continues = after >= read_upto_ && after.block <= found_upto_;
    if (!continues) {
        found_.clear();
        found_upto_ = after.block == 0 ? 0 : after.block - 1;
    }
    while (!found_.empty() && found_.front().place() <= after) found_.pop_front();
    read_upto_ = after;
    while (true) {
        while (found_.empty() && found_upto_ < upto) {
            uint64_t end = upto;
            auto logs = TRY(unless_pruned(logs_.find(found_upto_ + 1, end, std::nullopt)));
            std::ranges::move(first_logs_after(std::move(logs), after), std::back_inserter(found_));
            found_upto_ = end;
        }
        if (found_.empty()) {
            read_upto_ =
                std::max(after, group::TxPosition{.block = found_upto_, .index = UINT64_MAX});
            return std::vector<group::Post>{};
        }
        const size_t count = std::min(found_.size(), posts_at_once);
        const std::vector<PostLog> next(found_.begin(),
                                        found_.begin() + static_cast<ptrdiff_t>(count));
        auto read_now = TRY(read(next));
        found_.erase(found_.begin(), found_.begin() + static_cast<ptrdiff_t>(count));
        if (read_now.empty()) continue;
        read_upto_ = read_now.back().place();  // a call for earlier ones searches again
        return read_now;
    }
}

Result<std::vector<group::Post>> SharedNode::key_posts(const group::TxPosition& after,
                                                       uint64_t upto) {
    auto logs = TRY(unless_pruned(logs_.find_all(after.block, upto, sealing::PostKind::key)));
    return read(first_logs_after(std::move(logs), after));
}

Result<uint64_t> SharedNode::latest_time_s() {
    return TRY(decode_response<SharedHeader>(header_request, header("latest"))).time_s;
}

Result<uint64_t> SharedNode::count_of_transactions(std::string_view block) {
    const U256 count = TRY(
        fetch<U256>("eth_getTransactionCount", {to_hex0x(account_.view()), std::string(block)}));
    return count.low64();
}

// If the guess is wrong, the ledger refuses the next post, and is asked then.
Result<uint64_t> SharedNode::next_nonce() {
    if (const auto guess = std::exchange(next_nonce_, std::nullopt)) return *guess;
    return count_of_transactions("pending");
}

Result<uint64_t> SharedNode::final_nonce() {
    next_nonce_.reset();  // the guess was wrong
    return count_of_transactions("finalized");
}

Status SharedNode::look_at_prices() {
    const U256 chain_id = TRY(fetch<U256>("eth_chainId"));
    price_ = TRY(fetch<U256>("eth_gasPrice"));
    chain_id_ = chain_id.low64();
    return {};
}

Status SharedNode::check_funds() {
    TRY(look_at_prices());
    const U256 balance = TRY(fetch<U256>("eth_getBalance", {to_hex0x(account_.view()), "latest"}));
    chain::Transaction empty;
    empty.to = inbox_;
    offer_for_gas(empty, price_);
    if (balance >= empty.max_fee_per_gas * U256(chain::intrinsic_gas(empty) + gas_of_the_inbox))
        return {};
    return fail(errc::shared_refused,
                fmt::format("the account {} of shared.key has {} there, which pays for no post",
                            crypto::with_checksum(account_), amount_text(balance)));
}

Status SharedNode::send(uint64_t nonce, const Bytes& data) {
    if (chain_id_ == 0) TRY(look_at_prices());
    chain::Transaction transaction;
    transaction.chain_id = chain_id_;
    transaction.nonce = nonce;
    transaction.to = inbox_;
    transaction.data = data;
    offer_for_gas(transaction, price_);
    transaction.gas_limit =
        std::max(chain::floor_gas(transaction), chain::intrinsic_gas(transaction)) +
        gas_of_the_inbox;
    auto signed_one = TRY(sign(transaction, key_));
    if (signed_one.raw.size() > chain::transaction_bytes_max) {
        // The older form is a little shorter. It has one price, which is what gas costs now.
        transaction.type = chain::TxType::legacy;
        transaction.max_fee_per_gas = transaction.max_priority_fee_per_gas = price_;
        signed_one = TRY(sign(std::move(transaction), key_));
    }
    const std::string raw = to_hex0x(signed_one.raw);
    auto sent = fetch<PostReceipt>("eth_sendRawTransactionSync", {raw, wait_for_block_ms});
    if (sent && sent->status == 0)
        return fail(errc::shared_refused, "the inbox does not take posts of this account");
    if (sent) {
        own_ = {.block = sent->block, .index = sent->index, .nonce = nonce, .data = data};
        next_nonce_ = nonce + 1;
        return {};
    }
    if (sent.error().is(RpcFailure::unknown_method)) {
        const auto accepted = call("eth_sendRawTransaction", {raw});
        if (accepted) return {};
        sent = std::unexpected(accepted.error());
    }
    const auto& why = sent.error();
    // It may have been accepted. The search of the inbox will show that.
    if (why.code == errc::shared_unreachable || why.code == errc::rpc_malformed ||
        why.is(RpcFailure::already_known) || why.is(RpcFailure::timeout) ||
        why.is(RpcFailure::pruned_history))
        return {};
    chain_id_ = 0;  // the price may have risen
    if (was_outrun(why)) return fail(group::errc::nonce_used, why.detail);
    return fail(errc::shared_refused, why.detail);
}

// A ledger without the rights contract answers with no bytes, which are read as zeros.
Result<size_t> SharedNode::post_bytes_max() {
    const auto second_word = [this](const Bytes& query) -> Result<uint64_t> {
        const json::object view_call{{"to", to_hex0x(ledger::rights_address().view())},
                                     {"data", to_hex0x(query)}};
        const Bytes words = TRY(fetch<Bytes>("eth_call", {view_call, "latest"}));
        ledger::abi::Decoder in(words);
        in.number64();
        return in.number64();
    };
    const uint64_t common_gas = TRY(second_word(ledger::encode_rules_call()));
    if (common_gas == 0) return SIZE_MAX;
    const uint64_t own_gas = TRY(second_word(ledger::encode_rights_of(account_)));
    const uint64_t gas = own_gas != 0 ? own_gas : common_gas;
    // Sealed bytes are rarely zero, so each counts with the higher price.
    chain::Transaction post;
    post.to = inbox_;
    const uint64_t without_data = chain::floor_gas(post);
    post.data = {1};
    const uint64_t byte_gas = chain::floor_gas(post) - without_data;
    return (gas - std::min(gas, without_data + gas_of_the_inbox)) / byte_gas;
}

}  // namespace holdfast::app

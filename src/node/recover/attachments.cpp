// Memory grows only with the bytes that have arrived, whatever size a peer has announced.
#include "node/recover/attachments.h"

#include "base/portion.h"
#include "crypto/hash.h"

namespace holdfast::node {
namespace {

constexpr Duration part_timeout = 2s;
constexpr size_t part_bytes_least = 4096;

}  // namespace

AttachmentName Attachments::add(Bytes content) {
    const AttachmentName name{.hash = crypto::sha256(content), .length_bytes = content.size()};
    complete_.try_emplace(name.hash, make_buffer(std::move(content)));
    return name;
}

Buffer Attachments::fetch(NodeId owner, const AttachmentName& name) {
    if (const auto found = complete_.find(name.hash); found != complete_.end())
        return found->second;
    const auto [place, is_new] = transfers_.try_emplace({owner, name.hash});
    Transfer& transfer = place->second;
    if (is_new) transfer.size_bytes = name.length_bytes;
    if (is_new || clock_.now() >= transfer.request_again_at) request(owner, name.hash, transfer);
    return nullptr;
}

void Attachments::keep_only(const std::set<AttachmentName>& names) {
    const auto is_unnamed = [&names](const Hash32& hash) {
        const auto first = names.lower_bound({.hash = hash, .length_bytes = 0});
        return first == names.end() || first->hash != hash;
    };
    std::erase_if(complete_, [&](const auto& one) { return is_unnamed(one.first); });
    std::erase_if(transfers_, [&](const auto& one) { return is_unnamed(one.first.second); });
}

void Attachments::request(NodeId owner, const Hash32& hash, Transfer& transfer) {
    transfer.request_again_at = clock_.now() + part_timeout;
    const AttachmentRequest next{.hash = hash, .offset = transfer.received.size()};
    transport_.send(owner, env::Priority::gossip, encode_exchange_message(next));
}

void Attachments::on_request(NodeId from, const AttachmentRequest& request) {
    const auto found = complete_.find(request.hash);
    if (found == complete_.end() || request.offset >= found->second->size()) return;
    const ByteView rest = ByteView(*found->second).subspan(request.offset);
    const size_t size = std::min(rest.size(), portion(chunk_bytes, part_bytes_least));
    const AttachmentPart part{
        .hash = request.hash, .offset = request.offset, .bytes = to_bytes(rest.first(size))};
    transport_.send(from, env::Priority::bulk, encode_exchange_message(part));
}

void Attachments::on_part(NodeId from, const AttachmentPart& part) {
    const auto place = transfers_.find({from, part.hash});
    if (place == transfers_.end()) return;
    Transfer& transfer = place->second;
    if (part.offset != transfer.received.size() || part.bytes.empty()) return;
    transfer.received.insert(transfer.received.end(), part.bytes.begin(), part.bytes.end());
    if (transfer.received.size() < transfer.size_bytes) return request(from, part.hash, transfer);
    // Wrong bytes are requested again after the time-out. Until then, their owner blocks the plan.
    if (crypto::sha256(transfer.received) != part.hash) return transfer.received.clear();
    complete_.try_emplace(part.hash, make_buffer(std::move(transfer.received)));
    transfers_.erase(place);
}

}  // namespace holdfast::node

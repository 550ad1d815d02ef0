// Each record ends with its hash. A damaged one counts as missing.
#include "private/group/records.h"

#include <fmt/format.h>

#include "base/codec.h"
#include "crypto/hash.h"

namespace holdfast::group {
namespace {

const std::string recoveries_record = "recoveries";

std::string key_post_record(const TxPosition& place) {
    return fmt::format("key-post-{}-{}", place.block, place.index);
}

}  // namespace

Status Records::keep(const std::string& name, Bytes record) const {
    if (!write_) return {};
    const Hash32 hash = crypto::sha256(record);
    append(record, hash.view());
    return write_(name, record);
}

std::optional<Bytes> Records::find(const std::string& name) const {
    auto record = read_ ? read_(name) : std::nullopt;
    if (!record || record->size() < Hash32::size_bytes) return std::nullopt;
    const ByteView all = *record;
    const ByteView content = all.first(all.size() - Hash32::size_bytes);
    if (!equal(crypto::sha256(content).view(), all.subspan(content.size()))) return std::nullopt;
    return to_bytes(content);
}

std::optional<std::set<Hash32>> Records::recoveries() const {
    const auto record = find(recoveries_record);
    if (!record) return std::nullopt;
    std::set<Hash32> names;
    ByteReader in(*record);
    while (in.left() >= Hash32::size_bytes) names.insert(in.fixed<Hash32>());
    return names;
}

Status Records::keep_recoveries(std::span<const SharedRecovery> all) const {
    Bytes record;
    for (const SharedRecovery& one : all) append(record, one.name.view());
    return keep(recoveries_record, std::move(record));
}

std::optional<Post> Records::key_post(const TxPosition& place) const {
    const auto record = find(key_post_record(place));
    if (!record) return std::nullopt;
    Post post;
    post.block.number = place.block;
    post.index = place.index;
    ByteReader in(*record);
    in(post.block.hash, post.block.time_s, post.sender, post.nonce);
    post.data = in.bytes_copy(record->size());
    return in.finish() ? std::optional(std::move(post)) : std::nullopt;
}

Status Records::keep_key_post(const Post& post) const {
    ByteWriter out;
    out(post.block.hash, post.block.time_s, post.sender, post.nonce);
    out.bytes(post.data);
    return keep(key_post_record(post.place()), out.take());
}

Hash32 newest_restart(std::span<const SharedRecovery> all) {
    Hash32 name;
    for (const SharedRecovery& one : all)
        if (one.is_restart) name = one.name;
    return name;
}

}  // namespace holdfast::group

// The encoding of what one ledger proves to another.
#include "chain/proofs/storage_proof.h"

namespace holdfast::chain {
namespace {

constexpr size_t trie_node_bytes_max = 1024;
constexpr size_t checkpoint_bytes_max = 512;

void path(auto& codec, auto& nodes) {
    codec.list(nodes, proof_nodes_max, [&](auto& node) { codec.bytes(node, trie_node_bytes_max); });
}

}  // namespace

void fields(auto& codec, Like<NextBlock> auto& it) {
    codec(it.payload);
    codec.bytes(it.checkpoint, checkpoint_bytes_max);
}

Bytes encode(const StorageProof& proof) {
    ByteWriter out;
    out(proof.members, proof.block);
    path(out, proof.account_proof);
    path(out, proof.slot_proof);
    if (proof.next) out(*proof.next);
    return out.take();
}

Result<StorageProof> decode_storage_proof(ByteView bytes) {
    ByteReader in(bytes);
    StorageProof proof;
    in(proof.members, proof.block);
    path(in, proof.account_proof);
    path(in, proof.slot_proof);
    if (proof.members.members.empty()) in(proof.next.emplace());
    TRY(in.finish());
    return proof;
}

void fields(auto& codec, Like<MemberStep> auto& it) {
    codec(it.members);
    codec.tag(it.next);
    codec(it.next);
}

Bytes encode(const MemberStep& step) {
    return encoded(step);
}

Result<MemberStep> decode_member_step(ByteView bytes) {
    return decoded<MemberStep>(bytes);
}

}  // namespace holdfast::chain

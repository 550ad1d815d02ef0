// Certificates: a quorum's signatures of a block hash, in one format for all engines.
#pragma once

#include <vector>

#include "chain/members/member.h"
#include "crypto/known_keys.h"

namespace holdfast::chain {

namespace errc {
inline constexpr Errc certificate_unknown_signer{"certificate.unknown_signer"};
inline constexpr Errc certificate_bad_signature{"certificate.bad_signature"};
inline constexpr Errc certificate_no_quorum{"certificate.no_quorum"};
inline constexpr Errc certificate_malformed{"certificate.malformed"};
}  // namespace errc

/// One member's signature on the hash that it computed for a block.
struct Attestation {
    Height height;
    Hash32 block_hash;
    NodeId signer;
    crypto::NodeSignature signature;
    bool operator==(const Attestation&) const = default;
};

/// Of one signature among several.
inline constexpr auto signer_of = [](const auto& signature) { return signature.first; };

struct Certificate {
    Height height;
    Hash32 block_hash;
    std::vector<std::pair<NodeId, crypto::NodeSignature>> signatures;  ///< by ascending signer
    bool operator==(const Certificate&) const = default;
};

/// How much weight a quorum needs.
enum class QuorumRule : uint8_t {
    majority = 0,    ///< more than half: Raft, Paxos. Proves something only under crash faults.
    two_thirds = 1,  ///< more than two thirds: BFT
};
std::string_view to_string(QuorumRule rule);  ///< as JSON has it
bool is_quorum(uint64_t weight, uint64_t total, QuorumRule rule);

/// What an attestation signs. `epoch` is that of the members in force after block height - 1.
Bytes attestation_bytes(const Hash32& genesis, uint64_t epoch, Height height, const Hash32& block);
Attestation attest(const crypto::NodeKey& key, NodeId signer, const Hash32& genesis, uint64_t epoch,
                   Height height, const Hash32& block);
/// Prepared for many checks. `before`: those of an earlier set.
std::shared_ptr<const crypto::KnownKeys> voting_keys_of(const MemberSet& set,
                                                        const crypto::KnownKeys& before = {});
/// Checks the signature, and that `signer` is a member. `keys` only make it faster.
bool verify_attestation(const Attestation& attestation, const MemberSet& members,
                        const Hash32& genesis, const crypto::KnownKeys& keys = {});
/// Checks for distinct known signers, valid signatures and enough weight.
Status verify_certificate(const Certificate& certificate, const MemberSet& members,
                          const Hash32& genesis, QuorumRule rule,
                          const crypto::KnownKeys& keys = {});

void fields(auto& codec, Like<Attestation> auto& it) {
    codec(it.height, it.block_hash, it.signer, it.signature);
}
void fields(auto& codec, Like<Certificate> auto& it) {
    codec(it.height, it.block_hash);
    codec.list(it.signatures, members_max);
    codec.expect([&] { return is_ascending(it.signatures, signer_of); },
                 errc::certificate_malformed);
}

}  // namespace holdfast::chain

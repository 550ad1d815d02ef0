// A self-contained proof of an account, slot or receipt: to check it takes only the genesis hash.
//
// The genesis has the first members. Each change of members is a header that contains the hash of
// the next set, certified by the set before. The last set certifies the header of the block in
// question, whose roots prove the claim. With proof of work, there are no signatures: the work on
// top of the block replaces them.
#pragma once

#include <functional>
#include <variant>
#include <vector>

#include "chain/account.h"
#include "chain/genesis/genesis.h"
#include "chain/members/member_history.h"
#include "chain/receipt.h"

namespace holdfast::chain {

/// Nodes of tries, from the root down. [EIP-1186]
using TriePath = std::vector<Bytes>;

struct AccountClaim {
    Address address;
    TriePath account_proof;
    bool operator==(const AccountClaim&) const = default;
};
struct SlotClaim {
    Address address;
    Hash32 slot;
    TriePath account_proof;
    TriePath slot_proof;  ///< empty if the account has no storage
    bool operator==(const SlotClaim&) const = default;
};
struct ReceiptClaim {
    Hash32 transaction;
    uint64_t index = 0;  ///< in its block
    TriePath transaction_proof;
    TriePath receipt_proof;
    bool operator==(const ReceiptClaim&) const = default;
};
using Claim = std::variant<AccountClaim, SlotClaim, ReceiptClaim>;

/// The work on a block: the engine's checkpoints of it, of the next block, whose payload contains
/// its hash, and of those on top.
struct WorkProof {
    Hash32 payload;  ///< SHA-256 of the next block's payload after that hash
    std::vector<Bytes> checkpoints;
    bool operator==(const WorkProof&) const = default;
};
struct ProvenWork {
    uint64_t blocks = 0;  ///< on top of the one in question
    U256 hashes;          ///< that these took on average, all together
};
/// Only the engine can read its checkpoints. Errors: errc::proof_invalid.
using CheckWorkProof =
    std::function<Result<ProvenWork>(const Genesis&, const Header& block, const WorkProof&)>;

struct Proof {
    Genesis genesis;
    std::vector<MemberChange> history;  ///< every change before `block`, the oldest first
    Recoveries recoveries;              ///< recoveries of the ledger after a lost quorum
    CertifiedHeader block;              ///< without signatures with proof of work...
    std::optional<WorkProof> work;      ///< ...and this instead
    Claim claim;
    bool operator==(const Proof&) const = default;
};

struct ProvenAccount {
    Address address;
    std::optional<Account> account;  ///< null: there is none
};
struct ProvenSlot {
    Address address;
    Hash32 slot;
    U256 value;  ///< zero also if there is no such slot or account
};
struct ProvenReceipt {
    RecoveredTransaction transaction;
    uint64_t index = 0;
    Receipt receipt;
};

/// The slot's value in the header's state. Errors: errc::proof_invalid.
Result<ProvenSlot> check_slot(const Header& header, const SlotClaim& claim);

using ProvenValue = std::variant<ProvenAccount, ProvenSlot, ProvenReceipt>;

/// What is proven if the genesis is the right one, and no quorum in the history was dishonest.
struct Proven {
    EngineKind engine = EngineKind::raft;
    QuorumRule rule = QuorumRule::majority;
    Height height;
    Hash32 block_hash;
    WallMillis time_ms = 0;
    MemberSet members;  ///< that certified the block
    size_t changes = 0;
    Recoveries recoveries;  ///< recoveries in the history, approved by operators
    size_t signers = 0;
    uint64_t signed_weight = 0;
    std::optional<ProvenWork> work;  ///< with proof of work, where members do not count
    ProvenValue value;
};

/// Needs nothing else. Returns the first error with its place: one of certificate.h, errc::proof_*,
/// or of decoding. With proof of work, nothing is proven without `check_work_proof`.
Result<Proven> check_proof(const Proof& proof, const Hash32& genesis,
                           const CheckWorkProof& check_work_proof = {});

// The file is JSON, with bytes as hex after 0x. A proof has one form, so that any changed byte is
// noticed.

inline constexpr size_t proof_bytes_max = 32 * 1024 * 1024;
/// Of one path: a key has 64 nibbles.
inline constexpr size_t proof_nodes_max = 65;
/// More blocks on top of one than any genesis can require.
inline constexpr size_t proof_checkpoints_max = 1100;

std::string proof_to_json(const Proof& proof);
std::string to_json(const CertifiedHeader& block);
std::string to_json(const MemberChange& change);
std::string to_json(const Claim& claim);
std::string to_json(const WorkProof& work);

enum class JsonStrictness : uint8_t {
    strict,  ///< as proof_to_json writes it, to the byte
    any,     ///< any JSON with the same content, as other programs write it
};
/// Errors: errc::proof_malformed, errc::proof_too_large.
Result<Proof> parse_proof(std::string_view json, JsonStrictness form);

}  // namespace holdfast::chain

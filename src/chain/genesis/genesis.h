// Genesis: what all nodes must agree on before they start. geth's JSON, plus one object "holdfast".
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "chain/block.h"
#include "chain/genesis/engine_traits.h"
#include "chain/genesis/genesis_parameters.h"
#include "chain/members/certificate.h"
#include "chain/members/member.h"

namespace holdfast::chain {

struct Json;

/// 0: members may have no vote.
inline constexpr uint64_t member_weight_min(EngineKind engine) {
    return engine == EngineKind::hosted ? 0 : 1;
}
/// The signatures that are needed: more than half, or two thirds if members may be dishonest.
QuorumRule quorum_rule_of(EngineKind engine);

/// Sums of stakes stay below 2^112, so that the product of a share and a stake fits 256 bits.
inline constexpr unsigned stake_bits_max = 111;
inline constexpr uint64_t committee_members_max = 256;

/// Limits of a genesis file: its size and its nesting.
inline constexpr size_t genesis_bytes_max = 64 * 1024 * 1024;
inline constexpr size_t genesis_depth_max = 16;
/// So that every JSON reader reads a chain id exactly, and an [EIP-155] v fits 64 bits.
inline constexpr uint64_t chain_id_max = (uint64_t{1} << 53) - 1;

struct GenesisAccount {
    U256 balance;
    uint64_t nonce = 0;
    Bytes code;
    std::map<Hash32, Hash32> storage;
    bool operator==(const GenesisAccount&) const = default;
};

/// Accounts that a ledger starts with, in addition to those of `alloc`. They come from elsewhere,
/// and may be too many for a genesis, so it contains only the root of their trie.
struct ImportedAccounts {
    Hash32 root;
    U256 supply;  ///< the sum of their balances
    bool operator==(const ImportedAccounts&) const = default;
};

/// What a node still needs of the accounts once they are in its store: there may be a million.
struct AllocSummary {
    Hash32 genesis_hash;  ///< of the genesis with all of them
    U256 supply;          ///< the sum of their balances
    bool operator==(const AllocSummary&) const = default;
};

struct ChainParams;

struct Genesis {
    uint64_t chain_id = 0;
    uint64_t timestamp = 0;
    uint64_t gas_limit = 30'000'000;
    Address coinbase;
    Hash32 mix_hash;
    Bytes extra_data;
    std::map<Address, GenesisAccount> alloc;
    std::optional<AllocSummary> alloc_summary;  ///< then `alloc` is empty
    std::optional<ImportedAccounts> imported;
    /// Null, unless the members have changed parameters since (chain/genesis/terms.h).
    std::shared_ptr<const ChainParams> first_terms;

    RuleSet rules;  ///< that the ledger starts with
    EngineKind engine = EngineKind::raft;
    bool dev = false;                ///< well-known keys allowed
    bool allow_unprotected = false;  ///< transactions without a chain id
    uint64_t transaction_gas_max = TxRules{}.gas_limit_max;
    FeeRules fees;
    Parameters parameters;
    BftParameters bft;
    PowParameters pow;
    HostedParameters hosted;
    MemberSet members;

    bool operator==(const Genesis&) const = default;
    [[nodiscard]] TxRules tx_rules() const;
    [[nodiscard]] QuorumRule quorum_rule() const { return quorum_rule_of(engine); }
    /// Whether the block at `height` ends an epoch. Always false unless the engine is bft.
    [[nodiscard]] bool is_boundary(Height height) const;
    [[nodiscard]] EngineTraits traits() const { return traits_of(engine); }
    /// The parameters in `pow` apply. The members are only well-known addresses.
    [[nodiscard]] bool is_pow() const { return engine == EngineKind::pow; }
    /// Members have something at stake: bft by policy pos or dpos.
    [[nodiscard]] bool has_stakes() const;
    /// The total stake of the members at the start; zero without stakes.
    [[nodiscard]] U256 founding_stake() const;
    /// The sum of all balances; null if it exceeds 256 bits.
    [[nodiscard]] std::optional<U256> supply() const;
};

/// Strict: unknown fields, wrong types, repeated ids, keys or endpoints, impossible parameters are
/// named errors (errc::genesis_*).
Result<Genesis> parse_genesis(std::string_view json);
/// The same for a part of a larger file.
Result<Genesis> genesis_from(const Json& json);
/// Checks the rules of parse_genesis for a genesis that was not parsed.
Status validate_genesis(const Genesis& genesis);
/// Indented JSON that parse_genesis reads back as the same value. Only for one with its accounts.
std::string genesis_to_json(const Genesis& genesis);
/// A valid genesis without its accounts, but with the same hash.
Genesis without_accounts(Genesis genesis);
/// SHA-256 of the canonical encoding of the whole object, with members and parameters. Nodes
/// compare it at the handshake, and signatures contain it. (The hash of block 0 is another value.)
Hash32 genesis_hash(const Genesis& genesis);

std::string_view to_string(EngineKind kind);
std::optional<EngineKind> engine_kind_from(std::string_view name);
std::string_view to_string(Policy policy);
std::optional<Policy> policy_from(std::string_view name);

}  // namespace holdfast::chain

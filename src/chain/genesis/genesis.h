// Genesis: what all nodes must agree on before they start. geth's JSON, plus one object "holdfast".
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "chain/block.h"
#include "chain/genesis/engine_traits.h"
#include "chain/members/certificate.h"
#include "chain/members/member.h"
#include "chain/transactions/transaction.h"

namespace holdfast::chain {

// The parameters of a genesis: those of every ledger, and those of one kind of engine.

/// What the instruction TIMESTAMP counts. GoQuorum's Raft counts nanoseconds.
enum class TimeUnit : uint8_t { seconds, nanoseconds };
inline constexpr std::array<std::string_view, 2> time_unit_names{"s", "ns"};
constexpr uint64_t units_per_second(TimeUnit unit) {
    return unit == TimeUnit::seconds ? 1 : 1'000'000'000;
}

/// Every parameter that must be the same on all nodes. Milliseconds end in _ms.
struct Parameters {
    /// Raft: the shortest silence before a campaign. The longest is twice that.
    uint64_t election_timeout_ms = 300;
    uint64_t heartbeat_ms = 50;
    uint64_t empty_interval_ms = 1000;  ///< between the blocks of an idle ledger
    uint64_t payload_bytes_max = 1'000'000;
    /// A payload's time may be this far ahead of a node's clock.
    uint64_t clock_ahead_max_ms = 15'000;
    uint64_t certificate_lag_max = 1024;  ///< blocks executed beyond the last certified one
    /// An approval to add or remove a member expires after this.
    uint64_t approval_blocks_max = 100'000;
    /// Old blocks are cut into pieces in ranges of this size.
    uint64_t archive_range_bytes = 4 << 20;
    /// A member that is silent for this long keeps no pieces until it is back.
    uint64_t archive_timeout_s = 6 * 3600;
    uint64_t code_bytes_max = code_bytes_usual;  ///< of a contract
    /// Its number among the parts that accounts are spread over. 0: the first, or the only one.
    uint64_t part = 0;
    /// An older one keeps the instructions and gas costs that imported contracts rely on.
    Revision evm = Revision::osaka;
    TimeUnit timestamp_unit = TimeUnit::seconds;  ///< headers and native contracts keep seconds
    bool operator==(const Parameters&) const = default;

    /// For accounts that have sent nothing here. The parts share a chain id, so a transaction
    /// signed for one must not be valid on another.
    [[nodiscard]] uint64_t first_nonce() const { return part << part_shift; }
    /// An account can send 2^40 transactions on each part. All nonces are exact in any JSON.
    static constexpr unsigned part_shift = 40;
    static constexpr uint64_t part_max = (uint64_t{1} << 12) - 1;
};

/// Which members take part in Byzantine agreement, and who decides about changes.
enum class Policy : uint8_t {
    poa,   ///< authority: the members' operators approve each change
    pos,   ///< stake: the candidates with the most, weighted by stake
    dpos,  ///< delegated stake: the candidates that holders chose, with equal weights
};

/// Parameters that only count if the engine is bft.
struct BftParameters {
    Policy policy = Policy::poa;
    /// The members change only in blocks whose height is a multiple of this.
    uint64_t epoch_blocks = 256;
    /// How long a message between two members may take on a healthy network. Safety does not depend
    /// on it: it decides how soon a silent leader is skipped.
    uint64_t delta_ms = 150;
    /// Offences older than this many epochs are no longer punished.
    uint64_t evidence_epochs_max = 8;

    // From here on for stake only, delegated or not.
    uint64_t committee_max = 21;
    U256 stake_min{1'000'000'000'000'000'000};  ///< to be a candidate
    /// The stake of one unit of weight. A member of genesis starts with its weight times this at
    /// stake, issued in addition to the balances of alloc.
    U256 stake_per_weight{1'000'000'000'000'000'000};
    uint64_t unbonding_epochs = 16;  ///< until withdrawn stake is paid out
    U256 block_reward;               ///< issued to the stake behind the proposer
    uint64_t slash_per_mille = 50;   ///< of the stake behind an offending candidate
    uint64_t accuser_per_mille = 0;  ///< of the slashed stake, to the accuser; the rest is burnt
    uint64_t missed_per_mille =
        500;                    ///< of its turns in an epoch: a member that misses more is absent
    uint64_t jail_epochs = 4;   ///< before an absent or offending candidate may return
    uint64_t offences_max = 2;  ///< with more offences, a candidate never returns
    bool operator==(const BftParameters&) const = default;
};

/// Parameters that only count if the engine is pow.
struct PowParameters {
    uint64_t hashes = 1 << 24;        ///< for the first block, on average
    uint64_t hashes_min = 1 << 20;    ///< no block takes fewer
    uint64_t interval_ms = 15'000;    ///< between blocks, by the schedule
    uint64_t half_life_ms = 900'000;  ///< this far behind the schedule, a block takes half the work
    uint64_t final_depth = 40;        ///< blocks on top of one that make it final
    U256 block_reward;                ///< issued to the payload's fee recipient
    bool operator==(const PowParameters&) const = default;
};

/// Parameters that only count on a private ledger.
struct HostedParameters {
    Hash32 ledger;  ///< that orders the payloads: the hash of its block 0
    Address inbox;  ///< the contract there that all of them are sent to
    bool operator==(const HostedParameters&) const = default;
};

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

/// The end of another network's chain, which a ledger continues.
struct PreviousChain {
    /// Contracts can ask for the hashes of so many blocks.
    static constexpr uint64_t hashes_max = 256;

    Height last;
    std::vector<Hash32> hashes;  ///< of its newest blocks, ending with that of `last`
    bool operator==(const PreviousChain&) const = default;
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
    std::optional<PreviousChain> previous;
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
    /// The number of the founding block, which is made from this genesis and has no transactions.
    [[nodiscard]] Height first() const { return previous ? previous->last.next() : Height{}; }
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

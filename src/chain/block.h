// Blocks: the payload that engines order, the Ethereum-like block that its execution creates, and
// the most gas that it may use.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/codec.h"
#include "base/number.h"
#include "base/time.h"
#include "chain/rule_set.h"
#include "chain/transactions/transaction.h"

namespace holdfast::chain {

using Bloom = FixedBytes<256, struct BloomTag>;

/// What engines agree on: to them, it is only bytes.
struct Payload {
    WallMillis time_ms = 0;
    Address fee_recipient;
    std::vector<std::shared_ptr<const RecoveredTransaction>> transactions;
};

/// The same with raw transactions, which alias the decoded buffer.
struct RawPayload {
    WallMillis time_ms = 0;
    Address fee_recipient;
    std::vector<ByteView> transactions;
};

inline constexpr size_t payload_bytes_max = 8 * 1024 * 1024;
inline constexpr size_t payload_transactions_max = 65'536;
/// Bytes of an encoded payload besides its transactions, and besides each of them.
inline constexpr size_t payload_overhead_bytes = 32;
inline constexpr size_t payload_transaction_overhead_bytes = 4;

Bytes encode_payload(const Payload& payload);
Bytes encode_payload(const RawPayload& payload);
/// Errors: errc::payload_malformed, errc::payload_too_large.
Result<RawPayload> decode_payload(ByteView bytes);

/// The origin of an ordered payload, the same on all nodes.
struct Origin {
    NodeId proposer;
    uint64_t epoch = 0;
    uint64_t view = 0;  ///< Raft: term; Paxos: ballot; BFT: view
    bool operator==(const Origin&) const = default;
};

/// What a header's extra data commits to, in addition to the Ethereum fields.
struct Extra {
    Origin origin;
    WallMillis time_ms = 0;
    Hash32 payload_hash;       ///< SHA-256 of the encoded payload
    Hash32 next_members_hash;  ///< of the set in force in the state after this block
    RuleSet next_rules;        ///< of the next block; absent under the first rules
    bool operator==(const Extra&) const = default;
};

/// Longest accepted extra data: room for that of a genesis. Extra itself has at most 104 bytes.
inline constexpr size_t header_extra_bytes_max = 1024;

/// An Ethereum header with the fields of Prague. [YP §4.4, EIP-1559, 4895, 4844, 4788, 7685]
struct Header {
    Hash32 parent_hash;
    Hash32 ommers_hash;  ///< always that of the empty list
    Address beneficiary;
    Hash32 state_root;
    Hash32 transactions_root;
    Hash32 receipts_root;
    Bloom logs_bloom;
    U256 difficulty;
    Height number;
    uint64_t gas_limit = 0;
    uint64_t gas_used = 0;
    uint64_t timestamp = 0;  ///< seconds; at least the parent's
    Bytes extra_data;
    Hash32 prev_randao;  ///< Keccak-256 of the parent hash: not random, and documented so
    std::array<uint8_t, 8> nonce{};
    U256 base_fee_per_gas;
    Hash32 withdrawals_root;
    uint64_t blob_gas_used = 0;
    uint64_t excess_blob_gas = 0;
    Hash32 parent_beacon_block_root;
    Hash32 requests_hash;
    /// The bytes whose SHA-256 is `extra_data`. They are sent and stored with the header, but are
    /// not part of its hash. Empty under the first rules, which have only `extra_data`.
    Bytes extra_preimage;

    bool operator==(const Header&) const = default;
};
/// Makes the header commit to `extra`, in the form of the rules that its block is executed under.
void put_extra(Header& header, const Extra& extra, RuleSet rules);
/// Errors: codec_errc, if the header lacks what each header of this ledger has.
Result<Extra> extra_of(const Header& header);
/// The time of the block in milliseconds. 0 if its header has none, as in an imported chain.
WallMillis block_time_ms(const Header& header);
/// Whether the block has all ordered transactions: those that did not fit are in no block.
bool is_all_ordered(const Header& header, std::vector<ByteView> transactions);

/// For storage and messages: RLP, with the preimage of the extra data after Ethereum's fields.
Bytes encode_header(const Header& header);
Result<Header> decode_header(ByteView rlp, size_t extra_bytes_max = header_extra_bytes_max);
/// The header of a consortium's chain lists validators and their seals in its extra data.
inline constexpr size_t imported_extra_bytes_max = 128 * 1024;
/// Longest accepted header.
inline constexpr size_t header_bytes_max = 2048;
/// The same bytes inside of another encoding.
void fields(ByteWriter& out, const Header& header);
void fields(ByteReader& in, Header& header);
/// In Ethereum's form, from which the hash is computed.
Bytes ethereum_header(const Header& header);
Hash32 header_hash(const Header& header);

/// The root hash of the empty trie; the hash of an empty list; the requests hash of no requests.
Hash32 empty_trie_root();
Hash32 empty_list_hash();
Hash32 empty_requests_hash();

struct Block {
    Header header;
    Hash32 hash;
    std::vector<std::shared_ptr<const RecoveredTransaction>> transactions;
};

/// How the base fee follows from a block, by the rules that it names for the next. [EIP-1559]
struct FeeRules {
    U256 base_fee_initial{1'000'000'000};
    U256 base_fee_min{7};
    bool base_fee_fixed = false;  ///< always base_fee_initial, even if that is zero
    uint64_t elasticity = 2;
    uint64_t change_denominator = 8;
    /// Gas is free at first. From the second rules on, it stays free.
    [[nodiscard]] bool begins_free() const {
        return base_fee_initial.is_zero() && base_fee_min.is_zero();
    }
    bool operator==(const FeeRules&) const = default;
};
U256 next_base_fee(const Header& parent, const FeeRules& rules);
/// For a header that does not name the next rules yet.
U256 next_base_fee(const Header& parent, const FeeRules& rules, RuleSet set);

// The most gas that one block uses. Gas is the only bound on the time and memory of execution, and
// on the size of receipts, so the limits of other modules follow from this one.

/// Part of rules 8. At ten million gas a second, a block takes under two minutes.
inline constexpr uint64_t block_gas_max = 1'000'000'000;

/// Older rules accepted any gas limit, and it stays in the headers. But no node fills such a block.
constexpr uint64_t usable_gas(uint64_t gas_limit) {
    return std::min(gas_limit, block_gas_max);
}

}  // namespace holdfast::chain

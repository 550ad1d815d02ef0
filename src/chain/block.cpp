// Payloads, the extra data of headers, the base fee, and headers as RLP.
#include "chain/block.h"

#include "chain/errors.h"
#include "chain/rlp.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

/// Those of all rules.
void first_fields(auto& codec, Like<Extra> auto& it) {
    codec(it.origin.proposer, it.origin.epoch, it.origin.view, it.time_ms, it.payload_hash,
          it.next_members_hash);
}

}  // namespace

Bytes encode_payload(const Payload& payload) {
    RawPayload raw{
        .time_ms = payload.time_ms, .fee_recipient = payload.fee_recipient, .transactions = {}};
    raw.transactions.reserve(payload.transactions.size());
    for (const auto& transaction : payload.transactions)
        raw.transactions.emplace_back(transaction->raw);
    return encode_payload(raw);
}

Bytes encode_payload(const RawPayload& payload) {
    size_t size = payload_overhead_bytes;
    for (const ByteView transaction : payload.transactions)
        size += payload_transaction_overhead_bytes + transaction.size();
    ByteWriter out(size);
    out.u64(payload.time_ms);
    out.fixed(payload.fee_recipient);
    out.count(payload.transactions.size());
    for (const ByteView transaction : payload.transactions) out.bytes(transaction);
    return out.take();
}

Result<RawPayload> decode_payload(ByteView bytes) {
    if (bytes.size() > payload_bytes_max)
        return fail(errc::payload_too_large, std::to_string(bytes.size()) + " bytes, at most " +
                                                 std::to_string(payload_bytes_max));
    ByteReader in(bytes);
    RawPayload payload;
    payload.time_ms = in.u64();
    payload.fee_recipient = in.fixed<Address>();
    const size_t count = in.count(payload_transactions_max);
    // The count may be false, so reserve no more than the bytes can hold.
    payload.transactions.reserve(std::min(count, in.left() / payload_transaction_overhead_bytes));
    for (size_t i = 0; i < count && !in.failed(); ++i)
        payload.transactions.push_back(in.bytes(transaction_bytes_max));
    if (auto status = in.finish(); !status)
        return fail(errc::payload_malformed, describe(status.error()));
    return payload;
}

bool is_all_ordered(const Header& header, std::vector<ByteView> transactions) {
    const Extra extra = extra_of(header).value_or(Extra{});
    const Bytes payload = encode_payload(RawPayload{.time_ms = extra.time_ms,
                                                    .fee_recipient = header.beneficiary,
                                                    .transactions = std::move(transactions)});
    return crypto::sha256(payload) == extra.payload_hash;
}

void put_extra(Header& header, const Extra& extra, RuleSet rules) {
    ByteWriter out(104);
    first_fields(out, extra);
    if (!rules.hashes_extra()) {
        header.extra_data = out.take();
        header.extra_preimage.clear();
        return;
    }
    out.u64(extra.next_rules.number);
    header.extra_preimage = out.take();
    header.extra_data = to_bytes(crypto::sha256(header.extra_preimage).view());
}

Result<Extra> extra_of(const Header& header) {
    const bool is_hashed = !header.extra_preimage.empty();
    ByteReader in(is_hashed ? header.extra_preimage : header.extra_data);
    Extra extra;
    first_fields(in, extra);
    if (is_hashed) in(extra.next_rules.number);
    TRY(in.finish());
    return extra;
}

WallMillis block_time_ms(const Header& header) {
    return extra_of(header).value_or(Extra{}).time_ms;
}

Hash32 empty_trie_root() {
    // The empty trie is the empty string. [YP §App. D]
    static const Hash32 hash = [] {
        rlp::Encoder out;
        out.string({});
        return crypto::keccak256(out.take());
    }();
    return hash;
}

Hash32 empty_list_hash() {
    static const Hash32 hash = [] {
        rlp::Encoder out;
        out.begin_list();
        out.end_list();
        return crypto::keccak256(out.take());
    }();
    return hash;
}

Hash32 empty_requests_hash() {
    // SHA-256 over no request hashes. [EIP-7685]
    static const Hash32 hash = crypto::sha256({});
    return hash;
}

U256 next_base_fee(const Header& parent, const FeeRules& rules) {
    // A header of the first rules names none. Then they also apply to the next fee.
    return next_base_fee(parent, rules, extra_of(parent).value_or(Extra{}).next_rules);
}

U256 next_base_fee(const Header& parent, const FeeRules& rules, RuleSet set) {
    if (rules.base_fee_fixed) return rules.base_fee_initial;
    if (set.keeps_free() && rules.begins_free()) return {};
    const U256& base = parent.base_fee_per_gas;
    const uint64_t target = rules.elasticity == 0 ? 0 : parent.gas_limit / rules.elasticity;
    if (target == 0 || parent.gas_used == target) return std::max(base, rules.base_fee_min);

    const bool rises = parent.gas_used > target;
    const uint64_t distance = rises ? parent.gas_used - target : target - parent.gas_used;
    const U256 change = base * distance / target / rules.change_denominator;
    // Rounding must not stop a rising fee. It may stop a falling one. [EIP-1559]
    if (rises) return std::max(base + std::max(change, U256(1)), rules.base_fee_min);
    return std::max(checked_sub(base, change).value_or(U256{}), rules.base_fee_min);
}

// Headers as RLP, with the fields of Prague in their order. [YP §4.4, EIP-1559, 4895, 4844, 4788,
// 7685]

namespace {

constexpr size_t header_bytes_usual = 768;

void encode_fields(rlp::Encoder& out, const Header& header) {
    out.fixed(header.parent_hash);
    out.fixed(header.ommers_hash);
    out.fixed(header.beneficiary);
    out.fixed(header.state_root);
    out.fixed(header.transactions_root);
    out.fixed(header.receipts_root);
    out.fixed(header.logs_bloom);
    out.number(header.difficulty);
    out.number(header.number.value);
    out.number(header.gas_limit);
    out.number(header.gas_used);
    out.number(header.timestamp);
    out.string(header.extra_data);
    out.fixed(header.prev_randao);
    out.string(header.nonce);
    out.number(header.base_fee_per_gas);
    out.fixed(header.withdrawals_root);
    out.number(header.blob_gas_used);
    out.number(header.excess_blob_gas);
    out.fixed(header.parent_beacon_block_root);
    out.fixed(header.requests_hash);
}

}  // namespace

Bytes ethereum_header(const Header& header) {
    rlp::Encoder out(header_bytes_usual);
    out.begin_list();
    encode_fields(out, header);
    out.end_list();
    return out.take();
}

Bytes encode_header(const Header& header) {
    rlp::Encoder out(header_bytes_usual);
    out.begin_list();
    encode_fields(out, header);
    if (!header.extra_preimage.empty()) out.string(header.extra_preimage);
    out.end_list();
    return out.take();
}

Result<Header> decode_header(ByteView rlp, size_t extra_bytes_max) {
    rlp::Decoder in(rlp);
    rlp::Decoder list = in.list();
    Header header;
    header.parent_hash = list.fixed<Hash32>();
    header.ommers_hash = list.fixed<Hash32>();
    header.beneficiary = list.fixed<Address>();
    header.state_root = list.fixed<Hash32>();
    header.transactions_root = list.fixed<Hash32>();
    header.receipts_root = list.fixed<Hash32>();
    header.logs_bloom = list.fixed<Bloom>();
    header.difficulty = list.number256();
    header.number = Height(list.number());
    header.gas_limit = list.number();
    header.gas_used = list.number();
    header.timestamp = list.number();
    header.extra_data = to_bytes(list.string(extra_bytes_max));
    header.prev_randao = list.fixed<Hash32>();
    header.nonce = list.fixed<FixedBytes<8, struct HeaderNonceTag>>().bytes;
    header.base_fee_per_gas = list.number256();
    header.withdrawals_root = list.fixed<Hash32>();
    header.blob_gas_used = list.number();
    header.excess_blob_gas = list.number();
    header.parent_beacon_block_root = list.fixed<Hash32>();
    header.requests_hash = list.fixed<Hash32>();
    if (!list.failed() && !list.at_end()) {
        header.extra_preimage = to_bytes(list.string(header_extra_bytes_max));
        if (!equal(crypto::sha256(header.extra_preimage).view(), header.extra_data) ||
            header.extra_preimage.empty())
            list.fail_with(errc::header_extra, "is not what the extra data is the hash of");
    }
    in.close(list);
    TRY(in.finish());
    return header;
}

void fields(ByteWriter& out, const Header& header) {
    out.bytes(encode_header(header));
}

void fields(ByteReader& in, Header& header) {
    auto decoded = decode_header(in.bytes(header_bytes_max));
    if (!decoded) in.fail_with(decoded.error().code);
    header = std::move(decoded).value_or(Header{});
}

Hash32 header_hash(const Header& header) {
    return crypto::keccak256(ethereum_header(header));
}

}  // namespace holdfast::chain

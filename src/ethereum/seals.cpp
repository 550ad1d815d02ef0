// Each engine hashes and signs the header with a part of its extra data left out. [EIP-225,
// EIP-650, QBFT]
#include "ethereum/seals.h"

#include "chain/rlp.h"
#include "crypto/batch.h"
#include "crypto/hash.h"
#include "ethereum/errors.h"

namespace holdfast::ethereum {
namespace {

namespace rlp = chain::rlp;

constexpr size_t vanity_bytes = 32, seal_bytes = 65;
constexpr std::array<uint8_t, 1> empty_string{0x80}, empty_list{0xc0};

/// The extra data of a header, taken apart.
struct SealedParts {
    Bytes for_hash;      ///< the extra data in the block's hash
    Bytes for_proposer;  ///< and in what the proposer signs, if `proposer_seal` is not empty
    Bytes for_commits;   ///< and in what the commits sign
    ByteView proposer_seal;
    std::vector<ByteView> commits;
    std::vector<Address> listed;
    std::optional<ValidatorVote> vote;
};

Bytes list_after(ByteView vanity, std::initializer_list<ByteView> items) {
    rlp::Encoder out;
    out.begin_list();
    for (const ByteView item : items) out.raw(item);
    out.end_list();
    Bytes bytes = to_bytes(vanity);
    append(bytes, out.take());
    return bytes;
}

/// Calls `take` with the decoder for each item of the list.
Status read_list(ByteView item, const auto& take) {
    rlp::Decoder in(item);
    rlp::Decoder list = in.list();
    for (size_t count = 0; !list.at_end() && !list.failed(); ++count) {
        if (count == validators_max) return fail(errc::unsupported, "too many validators");
        take(list);
    }
    in.close(list);
    return in.finish();
}

Result<std::vector<ByteView>> items_of(ByteView bytes, size_t count) {
    std::vector<ByteView> items;
    TRY(read_list(bytes, [&](rlp::Decoder& in) { items.push_back(in.item()); }));
    if (items.size() == count) return items;
    return fail(errc::wrong_header, fmt::format("{} fields instead of {}", items.size(), count));
}

Status read_validators_and_commits(ByteView validators, ByteView commits, SealedParts& into) {
    TRY(read_list(validators,
                  [&](rlp::Decoder& in) { into.listed.push_back(in.fixed<Address>()); }));
    return read_list(commits, [&](rlp::Decoder& in) { into.commits.push_back(in.string()); });
}

/// The beneficiary is the candidate, and a nonce of all ones asks to add it.
std::optional<ValidatorVote> vote_in_header(const chain::Header& header) {
    if (header.beneficiary.is_zero()) return std::nullopt;
    return ValidatorVote{header.beneficiary, header.nonce.front() != 0};
}

Result<SealedParts> clique_parts(const chain::Header& header) {
    const ByteView extra = header.extra_data;
    const size_t fixed_bytes = vanity_bytes + seal_bytes;
    if (extra.size() < fixed_bytes || (extra.size() - fixed_bytes) % Address::size_bytes != 0 ||
        extra.size() > fixed_bytes + validators_max * Address::size_bytes)
        return fail(errc::wrong_header, fmt::format("{} bytes", extra.size()));
    SealedParts parts{.for_hash = header.extra_data,
                      .for_proposer = to_bytes(extra.first(extra.size() - seal_bytes)),
                      .proposer_seal = extra.last(seal_bytes),
                      .vote = vote_in_header(header)};
    for (size_t at = vanity_bytes; at < extra.size() - seal_bytes; at += Address::size_bytes)
        parts.listed.push_back(Address::from(extra.subspan(at, Address::size_bytes)).value());
    return parts;
}

Result<SealedParts> istanbul_parts(const chain::Header& header) {
    const ByteView extra = header.extra_data;
    if (extra.size() < vanity_bytes) return fail(errc::wrong_header, "no vanity");
    const ByteView vanity = extra.first(vanity_bytes);
    const auto items = TRY(items_of(extra.subspan(vanity_bytes), 3));
    rlp::Decoder seal(items[1]);
    SealedParts parts{.for_hash = list_after(vanity, {items[0], items[1], empty_list}),
                      .for_proposer = list_after(vanity, {items[0], empty_string, empty_list}),
                      .proposer_seal = seal.string(),
                      .vote = vote_in_header(header)};
    TRY(seal.finish());
    TRY(read_validators_and_commits(items[0], items[2], parts));
    return parts;
}

Result<std::optional<ValidatorVote>> vote_in_list(ByteView item) {
    if (equal(item, empty_list) || equal(item, empty_string)) return std::nullopt;
    rlp::Decoder in(item);
    rlp::Decoder fields = in.list();
    const auto candidate = fields.fixed<Address>();
    const ByteView kind = fields.string(1);
    in.close(fields);
    TRY(in.finish());
    return ValidatorVote{candidate, !kind.empty() && kind.front() == 0xff};
}

/// QBFT and IBFT 2.0: vanity, validators, vote, round and commits.
Result<SealedParts> bft_parts(const chain::Header& header, Engine engine) {
    const auto it = TRY(items_of(header.extra_data, 5));
    SealedParts parts;
    parts.vote = TRY(vote_in_list(it[2]));
    if (engine == Engine::qbft) {
        parts.for_hash = list_after({}, {it[0], it[1], it[2], empty_string, empty_list});
        parts.for_commits = list_after({}, {it[0], it[1], it[2], it[3], empty_list});
    } else {
        parts.for_hash = list_after({}, {it[0], it[1], it[2]});
        parts.for_commits = list_after({}, {it[0], it[1], it[2], it[3]});
    }
    TRY(read_validators_and_commits(it[1], it[4], parts));
    return parts;
}

bool has_seals(Engine engine) {
    return engine != Engine::work && engine != Engine::raft;
}

Result<SealedParts> parts_of(const chain::Header& header, Engine engine) {
    auto parts = engine == Engine::clique     ? clique_parts(header)
                 : engine == Engine::istanbul ? istanbul_parts(header)
                                              : bft_parts(header, engine);
    if (parts) return parts;
    return fail(errc::wrong_header, fmt::format("its extra data is not that of {} ({})",
                                                to_string(engine), describe(parts.error())));
}

Hash32 hash_with(chain::Header header, size_t fields, const Bytes& extra) {
    header.extra_data = extra;
    return header_hash(header, fields);
}

Result<crypto::SignedDigest> signed_by(ByteView seal, const Hash32& digest) {
    if (seal.size() != seal_bytes || seal.back() > 1)
        return fail(errc::wrong_seal, "one of its seals is no signature");
    crypto::SignedDigest result{.digest = digest, .signature = {}};
    std::ranges::copy(seal.first(Hash32::size_bytes), result.signature.r.bytes.begin());
    std::ranges::copy(seal.subspan(Hash32::size_bytes, Hash32::size_bytes),
                      result.signature.s.bytes.begin());
    result.signature.y_parity = seal.back();
    return result;
}

Hash32 digest_of_proposer(const chain::Header& header, size_t fields, const SealedParts& parts,
                          Engine engine) {
    const Hash32 hash = hash_with(header, fields, parts.for_proposer);
    return engine == Engine::istanbul ? crypto::keccak256(hash.view()) : hash;
}

Hash32 digest_of_commits(const chain::Header& header, size_t fields, const SealedParts& parts,
                         Engine engine) {
    constexpr uint8_t commit_message = 2;
    if (engine != Engine::istanbul) return hash_with(header, fields, parts.for_commits);
    Bytes message = to_bytes(hash_with(header, fields, parts.for_hash).view());
    message.push_back(commit_message);
    return crypto::keccak256(message);
}

Result<std::vector<Address>> signers_of(std::span<const crypto::SignedDigest> seals) {
    std::vector<Address> signers;
    for (const auto& signer : crypto::recover_addresses(seals)) {
        if (!signer) return fail(errc::wrong_seal, "one of its seals is no signature");
        signers.push_back(*signer);
    }
    return signers;
}

bool has_proposer_seal(Engine engine) {
    return engine == Engine::clique || engine == Engine::istanbul;
}

}  // namespace

Result<Hash32> block_hash(const chain::Header& header, size_t fields, const Forks& forks) {
    const Engine engine = forks.engine_at(header);
    // GoQuorum recognizes these engines by this value, which only block 0 may lack.
    const bool has_bft_digest =
        text_of(header.prev_randao.view()) == "ctical byzantine fault tolerance";
    const bool is_plain_genesis =
        header.number.value == 0 && (forks.dialect.client == Client::besu || !has_bft_digest);
    if (!has_seals(engine) || is_plain_genesis) return header_hash(header, fields);
    return hash_with(header, fields, TRY(parts_of(header, engine)).for_hash);
}

Result<std::optional<Seals>> read_seals(const chain::Header& header, size_t fields,
                                        const Forks& forks) {
    const Engine engine = forks.engine_at(header);
    if (!has_seals(engine)) return std::nullopt;
    const SealedParts parts = TRY(parts_of(header, engine));
    Seals seals{.proposer = header.beneficiary, .listed = parts.listed, .vote = parts.vote};
    if (header.number.value == 0) return seals;
    std::vector<crypto::SignedDigest> all;
    if (!parts.commits.empty()) {
        const Hash32 digest = digest_of_commits(header, fields, parts, engine);
        for (const ByteView commit : parts.commits) all.push_back(TRY(signed_by(commit, digest)));
    }
    if (has_proposer_seal(engine))
        all.push_back(
            TRY(signed_by(parts.proposer_seal, digest_of_proposer(header, fields, parts, engine))));
    seals.committers = TRY(signers_of(all));
    if (has_proposer_seal(engine)) {
        seals.proposer = seals.committers.back();
        seals.committers.pop_back();
    }
    return seals;
}

Address proposer_of(const chain::Header& header, const Forks& forks) {
    const Engine engine = forks.engine_at(header);
    if (!has_proposer_seal(engine)) return header.beneficiary;
    const auto recover = [&]() -> Result<Address> {
        const SealedParts parts = TRY(parts_of(header, engine));
        const size_t fields = header_fields(forks.at(header).revision);
        const auto seal =
            TRY(signed_by(parts.proposer_seal, digest_of_proposer(header, fields, parts, engine)));
        return TRY(signers_of({&seal, 1})).front();
    };
    // Block 0 and simulated blocks have no seal.
    return recover().value_or(header.beneficiary);
}

}  // namespace holdfast::ethereum

// The genesis as bytes, whose hash identifies a ledger.
#include "chain/genesis/genesis_encoding.h"

#include "chain/genesis/genesis_engines.h"
#include "chain/genesis/genesis_lists.h"
#include "crypto/hash.h"

namespace holdfast::chain {
namespace {

constexpr std::string_view format_tag = "holdfast/genesis/v1";

void encode_account(ByteWriter& out, const Address& address, const GenesisAccount& account) {
    out.fixed(address);
    out.raw(account.balance.to_big_endian());
    out.u64(account.nonce);
    out.bytes(account.code);
    out.count(account.storage.size());
    for (const auto& [key, value] : account.storage) {
        out.fixed(key);
        out.fixed(value);
    }
}

/// After the members: the later parameters of a genesis. One with `part` also has the number of its
/// rules, which comes first.
uint64_t decode_part(ByteReader in) {
    constexpr size_t name_bytes_max = 32;
    in.u64();
    while (!in.failed() && in.left() > 0) {
        const std::string name = in.text(name_bytes_max);
        const uint64_t value = in.u64();
        if (!in.failed() && name == "part") return value;
    }
    return 0;
}

/// Up to the end of the accounts, in the order of `encode_genesis`. `visit` gets the address and
/// the balance of each. Returns the timestamp.
uint64_t decode_accounts(ByteReader& in, const auto& visit) {
    const size_t bytes_max = in.left();
    if (in.text(format_tag.size()) != format_tag) in.fail_with(codec_errc::bad_value);
    in.u64();
    const uint64_t timestamp = in.u64();
    in.raw(sizeof(uint64_t) + Address::size_bytes + Hash32::size_bytes);
    in.bytes(header_extra_bytes_max);
    const size_t accounts = in.count(bytes_max);
    for (size_t i = 0; i < accounts && !in.failed(); ++i) {
        const ByteView address = in.raw(Address::size_bytes);
        visit(address, in.raw(Hash32::size_bytes));
        in.u64();
        in.bytes(bytes_max);
        in.raw(in.count(bytes_max) * 2 * Hash32::size_bytes);
    }
    return timestamp;
}

struct ParameterNumbers {
    std::vector<NamedNumber> all;
    void number(std::string_view name, uint64_t value, uint64_t, uint64_t) {
        all.push_back({name, value});
    }
    template <class Choice>
    void choice(std::string_view name, Choice value, std::span<const std::string_view> names,
                Choice) {
        const auto number = static_cast<size_t>(value);
        all.push_back({name, number, names[number]});
    }
};

}  // namespace

std::vector<NamedNumber> changed_parameters(const Parameters& parameters) {
    ParameterNumbers now, usual;
    visit_later_parameters(parameters, now);
    visit_later_parameters(Parameters{}, usual);
    std::vector<NamedNumber> changed;
    for (size_t i = 0; i < now.all.size(); ++i)
        if (now.all[i].value != usual.all[i].value) changed.push_back(now.all[i]);
    return changed;
}

Bytes encode_genesis(const Genesis& genesis) {
    ByteWriter out;
    out.text(format_tag);
    out.u64(genesis.chain_id);
    out.u64(genesis.timestamp);
    out.u64(genesis.gas_limit);
    out.fixed(genesis.coinbase);
    out.fixed(genesis.mix_hash);
    out.bytes(genesis.extra_data);
    out.count(genesis.alloc.size());
    for (const auto& [address, account] : genesis.alloc) encode_account(out, address, account);
    // Ledgers under rules 5 know four engines, and link with this one as with raft: a majority of
    // the members signs its blocks.
    const bool is_private_ledger = genesis.engine == EngineKind::hosted;
    out.u8(static_cast<uint8_t>(is_private_ledger ? EngineKind::raft : genesis.engine));
    out.boolean(genesis.dev);
    out.boolean(genesis.allow_unprotected);
    out.raw(genesis.fees.base_fee_initial.to_big_endian());
    visit_fees(genesis.fees, GenesisEncoder{out});
    visit_parameters(genesis.parameters, GenesisEncoder{out});
    // Only where it counts, so that the hash of a ledger with another engine does not depend on it.
    if (genesis.engine == EngineKind::bft) encode(out, genesis.bft);
    if (genesis.engine == EngineKind::pow) encode(out, genesis.pow);
    out(genesis.members);
    // For the first rules, the first release wrote no number.
    if (genesis.rules > RuleSet{}) out.u64(genesis.rules.number);
    // Later fields are written only if they differ from the behaviour before them.
    if (genesis.transaction_gas_max != Genesis{}.transaction_gas_max) {
        out.text("transactionGasMax");
        out.u64(genesis.transaction_gas_max);
    }
    for (const auto& [name, value, text] : changed_parameters(genesis.parameters)) {
        out.text(name);
        out.u64(value);
    }
    if (genesis.imported) {
        out.text("imported");
        out.fixed(genesis.imported->root);
        out.raw(genesis.imported->supply.to_big_endian());
    }
    if (genesis.previous) {
        out.text("previous");
        out.u64(genesis.previous->last.value);
        out.count(genesis.previous->hashes.size());
        for (const Hash32& hash : genesis.previous->hashes) out.fixed(hash);
    }
    if (is_private_ledger) {
        out.text("hosted");
        out.fixed(genesis.hosted.ledger);
        out.fixed(genesis.hosted.inbox);
    }
    return out.take();
}

Hash32 genesis_hash(const Genesis& genesis) {
    return genesis.alloc_summary ? genesis.alloc_summary->genesis_hash
                                 : crypto::sha256(encode_genesis(genesis));
}

Result<TrustAnchor> decode_founding(ByteView bytes) {
    ByteReader in(bytes);
    TrustAnchor found;
    found.timestamp = decode_accounts(in, [](ByteView, ByteView) {});
    found.engine = static_cast<EngineKind>(in.u8());
    if (found.engine > EngineKind::pow) in.fail_with(codec_errc::bad_value);
    constexpr size_t flags = 2;  // dev, allow_unprotected
    in.raw(flags + Hash32::size_bytes);
    visit_fees(FeeRules{}, GenesisSkipper{in});
    visit_parameters(Parameters{}, GenesisSkipper{in});
    if (found.engine == EngineKind::bft) skip_bft(in);
    if (found.engine == EngineKind::pow) found.pow = decode_pow(in);
    found.members = in.read<MemberSet>();
    if (in.failed()) return std::unexpected(in.finish().error());
    found.part = decode_part(in);
    if (in.left() >= sizeof(uint64_t)) found.rules = {in.u64()};
    return found;
}

Result<U256> decode_first_balance(ByteView bytes, const Address& account) {
    ByteReader in(bytes);
    U256 found;
    decode_accounts(in, [&](ByteView address, ByteView balance) {
        if (equal(address, account.view())) found = U256::from_big_endian(balance).value_or(U256{});
    });
    if (in.failed()) return std::unexpected(in.finish().error());
    return found;
}

}  // namespace holdfast::chain

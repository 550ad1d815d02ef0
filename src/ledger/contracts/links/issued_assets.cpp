// Names, slots and calls of issued assets.
#include "ledger/contracts/links/issued_assets.h"

#include <algorithm>

#include "crypto/hash.h"
#include "ledger/contracts/links/links_calls.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view asset_tag = "holdfast/asset/v1";
constexpr uint8_t description_area = 16, allowance_area = 17, asset_list_area = 18;
constexpr uint16_t asset_count_field = 0, asset_entry_field = 1, asset_position_field = 2;
constexpr size_t unique_byte = 11;

Hash32 slot_of_words(uint8_t area, abi::Encoder& words, uint16_t field = 0) {
    return hashed_slot(area, crypto::sha256(words.take()), field);
}

Bytes with_description(abi::Encoder out, const IssuedAsset& asset) {
    return out.hash(asset.home).address(asset.issuer).hash(asset.id).flag(asset.is_unique).take();
}

}  // namespace

Hash32 IssuedAsset::name() const {
    static const Hash32 tag = crypto::keccak256(view_of(asset_tag));
    return crypto::keccak256(with_description(abi::Encoder().hash(tag), *this));
}

std::array<Hash32, 3> description_slots(const Hash32& asset) {
    return {hashed_slot(description_area, asset, 0), hashed_slot(description_area, asset, 1),
            hashed_slot(description_area, asset, 2)};
}

std::array<U256, 3> encode_description(const IssuedAsset& asset) {
    Hash32 issuer = abi::word_of(asset.issuer);
    issuer.bytes[unique_byte] = asset.is_unique ? 1 : 0;
    return {abi::number_of(asset.home), abi::number_of(issuer), abi::number_of(asset.id)};
}

std::optional<IssuedAsset> decode_description(const std::array<U256, 3>& slots) {
    if (slots[0].is_zero()) return std::nullopt;
    const Hash32 issuer{slots[1].to_big_endian()};
    return IssuedAsset{.home = {slots[0].to_big_endian()},
                       .issuer = Address::from(issuer.view().last(Address::size_bytes)).value(),
                       .id = {slots[2].to_big_endian()},
                       .is_unique = issuer.bytes[unique_byte] != 0};
}

std::optional<IssuedAsset> read_description(const ReadSlot& read, const Hash32& asset) {
    const auto slots = description_slots(asset);
    const U256 home = read(slots[0]);
    if (home.is_zero()) return std::nullopt;
    const auto found = decode_description({home, read(slots[1]), read(slots[2])});
    // The slots contain only the start of the name.
    return found->name() == asset ? found : std::nullopt;
}

Hash32 allowance_slot(const Hash32& asset, const Address& owner, const Address& spender) {
    return slot_of_words(allowance_area,
                         abi::Encoder().hash(asset).address(owner).address(spender));
}

// Accounts and ledgers have names of different lengths, so they never share a list.
AssetList::AssetList(ByteView subject, bool is_unique)
    : name_(crypto::sha256(abi::Encoder().raw(subject).flag(is_unique).take())) {}

AssetList AssetList::of_account(const Address& account, bool is_unique) {
    return {account.view(), is_unique};
}
AssetList AssetList::of_ledger(const Hash32& ledger, bool is_unique) {
    return {ledger.view(), is_unique};
}
Hash32 AssetList::count_slot() const {
    return hashed_slot(asset_list_area, name_, asset_count_field);
}
Hash32 AssetList::entry_slot(uint64_t index) const {
    return slot_of_words(asset_list_area, abi::Encoder().hash(name_).word(index),
                         asset_entry_field);
}
Hash32 AssetList::position_slot(const Hash32& asset) const {
    return slot_of_words(asset_list_area, abi::Encoder().hash(name_).hash(asset),
                         asset_position_field);
}

void AssetList::add(Storage& storage, const Hash32& asset) const {
    const Hash32 position = position_slot(asset);
    if (!storage.read(position).is_zero()) return;
    const uint64_t count = storage.read(count_slot()).low64();
    storage.write(entry_slot(count), abi::number_of(asset));
    storage.write(position, count + 1);
    storage.write(count_slot(), count + 1);
}

AssetPage read_assets(const ReadSlot& read, const AssetList& list, uint64_t from) {
    AssetPage page{.count = read(list.count_slot()).low64(), .assets = {}};
    for (uint64_t i = from; i < page.count && page.assets.size() < asset_page_max; ++i) {
        const Hash32 asset{read(list.entry_slot(i)).to_big_endian()};
        if (asset.is_zero()) break;  // the gas has run out
        page.assets.push_back(asset);
    }
    return page;
}

Bytes encode_issue(const Hash32& id, bool is_unique, const Address& to, const U256& amount) {
    return abi::call_to(issue_signature).hash(id).flag(is_unique).address(to).word(amount).take();
}
Bytes encode_redeem(const Hash32& id, bool is_unique, const Address& from, const U256& amount) {
    abi::Encoder out = abi::call_to(redeem_signature);
    return out.hash(id).flag(is_unique).address(from).word(amount).take();
}
Bytes encode_describe(const IssuedAsset& asset) {
    return with_description(abi::call_to(describe_signature), asset);
}
Bytes encode_approve_asset(const Hash32& asset, const Address& spender, const U256& amount) {
    return abi::call_to(approve_asset_signature).hash(asset).address(spender).word(amount).take();
}
Bytes encode_send_from(const Hash32& asset, const Address& from, const Address& to,
                       const U256& amount) {
    abi::Encoder out = abi::call_to(send_from_signature);
    return out.hash(asset).address(from).address(to).word(amount).take();
}
Bytes encode_allowance(const Hash32& asset, const Address& owner, const Address& spender) {
    return abi::call_to(allowance_signature).hash(asset).address(owner).address(spender).take();
}
Bytes encode_description_of(const Hash32& asset) {
    return abi::call_to(description_of_signature).hash(asset).take();
}
Bytes encode_assets_of(const Address& account, bool is_unique, uint64_t from) {
    return abi::call_to(assets_of_signature).address(account).flag(is_unique).word(from).take();
}
Bytes encode_assets_with(const Hash32& ledger, bool is_unique, uint64_t from) {
    return abi::call_to(assets_with_signature).hash(ledger).flag(is_unique).word(from).take();
}

Bytes encode_asset_page(const AssetPage& page) {
    abi::Encoder out;
    out.word(page.count).word(2 * abi::word_bytes).word(page.assets.size());
    for (const Hash32& asset : page.assets) out.hash(asset);
    return out.take();
}

std::optional<AssetPage> decode_asset_page(ByteView output) {
    abi::Decoder in(output);
    AssetPage page{.count = in.number64(), .assets = {}};
    in.expect(2 * abi::word_bytes);
    const uint64_t size = in.number64();
    if (size > std::min(page.count, asset_page_max)) return std::nullopt;
    for (uint64_t i = 0; i < size; ++i) page.assets.push_back(in.hash());
    if (!in.done()) return std::nullopt;
    return page;
}

}  // namespace holdfast::ledger

// Assets that contracts issue in the links contract, from rules 8 on. They cross links as money
// does (links_accounts.h). No code of the issuer runs, so what a bundle holds cannot fail later.
// docs/reference/native-contracts.md lists the functions.
//
// An asset's name is the hash of its description. So any account can tell a ledger where an asset
// has its home, without a proof. Until then, that ledger credits none of it.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

struct IssuedAsset {
    Hash32 home;  ///< the issuer's ledger
    Address issuer;
    Hash32 id;               ///< chosen by the issuer
    bool is_unique = false;  ///< its supply is at most 1 on each ledger
    bool operator==(const IssuedAsset&) const = default;

    /// A Keccak-256. Ledgers are named by SHA-256, so no genesis can have the name of an asset.
    [[nodiscard]] Hash32 name() const;
};

/// The reason for a revert if a step needs `describe` first.
inline constexpr std::string_view asset_not_described = "the asset is not described here";
/// The reason for a revert if a ledger would have a unique asset twice.
inline constexpr std::string_view asset_exists_already = "the unique asset exists here already";

inline constexpr std::string_view described_event =
    "Described(bytes32,address,bytes32,bytes32,bool)";
inline constexpr std::string_view issued_event = "Issued(bytes32,address,uint256)";
inline constexpr std::string_view redeemed_event = "Redeemed(bytes32,address,uint256)";
inline constexpr std::string_view allowed_event = "Allowed(bytes32,address,address,uint256)";

/// {home}, {is_unique (byte 11), issuer (20)}, {id}. All are zero without a description.
std::array<Hash32, 3> description_slots(const Hash32& asset);
std::array<U256, 3> encode_description(const IssuedAsset& asset);
/// Null: money, or an asset that is not described on this ledger.
std::optional<IssuedAsset> decode_description(const std::array<U256, 3>& slots);
std::optional<IssuedAsset> read_description(const ReadSlot& read, const Hash32& asset);

Hash32 allowance_slot(const Hash32& asset, const Address& owner, const Address& spender);

/// The slots of a list of issued assets, so that the state alone shows them. A list only grows, and
/// has each asset once. Unique assets have lists of their own, so that they bury no others.
class AssetList {
  public:
    /// All that the account has ever had here. It may have none of them now.
    static AssetList of_account(const Address& account, bool is_unique);
    /// All that went to that ledger, or that came or were about to come from it.
    static AssetList of_ledger(const Hash32& ledger, bool is_unique);

    [[nodiscard]] Hash32 count_slot() const;
    /// Has the name of an asset. The oldest has index 0.
    [[nodiscard]] Hash32 entry_slot(uint64_t index) const;
    /// Has the asset's index plus 1, or zero.
    [[nodiscard]] Hash32 position_slot(const Hash32& asset) const;

    void add(Storage& storage, const Hash32& asset) const;

  private:
    AssetList(ByteView subject, bool is_unique);
    Hash32 name_;
};

inline constexpr uint64_t asset_page_max = 256;
struct AssetPage {
    uint64_t count = 0;          ///< of the whole list
    std::vector<Hash32> assets;  ///< at most asset_page_max
    bool operator==(const AssetPage&) const = default;
};
AssetPage read_assets(const ReadSlot& read, const AssetList& list, uint64_t from);

Bytes encode_issue(const Hash32& id, bool is_unique, const Address& to, const U256& amount);
Bytes encode_redeem(const Hash32& id, bool is_unique, const Address& from, const U256& amount);
Bytes encode_describe(const IssuedAsset& asset);
Bytes encode_approve_asset(const Hash32& asset, const Address& spender, const U256& amount);
Bytes encode_send_from(const Hash32& asset, const Address& from, const Address& to,
                       const U256& amount);
Bytes encode_allowance(const Hash32& asset, const Address& owner, const Address& spender);
Bytes encode_description_of(const Hash32& asset);
Bytes encode_assets_of(const Address& account, bool is_unique, uint64_t from);
Bytes encode_assets_with(const Hash32& ledger, bool is_unique, uint64_t from);

/// The output of the last two calls.
Bytes encode_asset_page(const AssetPage& page);
/// Null: it is malformed.
std::optional<AssetPage> decode_asset_page(ByteView output);

}  // namespace holdfast::ledger

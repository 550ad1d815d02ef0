// The folder with a member's keys for all its private ledgers. The keys are always in files: a copy
// of the folder must bring the ledgers back, and no device can open sealed posts.
//
// `sealing.key` is the common key: that of the card, and of ledgers without a key of their own.
// `stock` has the other sealing keys. Nodes do not read it, but `sealing-HASH.key` of their ledger.
#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string_view>
#include <vector>

#include "app/config/config.h"
#include "app/config/keys.h"
#include "chain/members/member.h"
#include "private/sealing/card.h"
#include "private/sealing/key_stock.h"
#include "storage/posix.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc private_off{"private.off"};  ///< this member has no such keys
}  // namespace errc

class PrivateKeys {
  public:
    static constexpr std::string_view voting_file = "voting.key", sealing_file = "sealing.key",
                                      operator_file = "operator.key";

    /// `node`: the settings of the member's node on the shared ledger.
    explicit PrivateKeys(const Config& node) : folder_(node.path("private") / "keys") {}

    [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
    [[nodiscard]] bool exist() const;
    /// The key files that exist.
    [[nodiscard]] std::vector<std::filesystem::path> files() const;
    /// Creates the missing keys. Errors: those of write_key.
    [[nodiscard]] Status create(KeyForm form) const;

    /// A card with the newest keys, and without a number. Errors, also below: errc::key_*.
    [[nodiscard]] Result<sealing::Card> card(NodeId member) const;
    /// The common sealing keys, the newest last. Errors: errc::private_off.
    [[nodiscard]] Result<std::vector<sealing::SealingKey>> sealing_keys() const;
    /// Errors: errc::private_off, if the key is not here.
    [[nodiscard]] Result<crypto::NodeKey> voting_key(const crypto::NodePublicKey& named) const;
    [[nodiscard]] Result<crypto::AccountKey> operator_key() const;
    /// Whether all keys of this entry of a genesis are here, or among `sealing_keys`.
    [[nodiscard]] bool fit(const chain::Member& entry,
                           std::span<const sealing::SealingKey> sealing_keys) const;

    /// Locks the folder, and waits while another command has the lock. Errors: those of storage.
    [[nodiscard]] Result<storage::FileHandle> lock() const;
    [[nodiscard]] std::filesystem::path stock_file() const { return folder_ / "stock"; }
    [[nodiscard]] bool has_stock() const;
    [[nodiscard]] Result<sealing::KeyStock> stock() const;
    /// Creates the stock if there is none. Takes the lock: another command could
    /// otherwise bring back a destroyed key. Errors: also those of storage.
    [[nodiscard]] Status change_stock(const std::function<void(sealing::KeyStock&)>& change) const;

    /// The first key file of the ledger with this genesis.
    [[nodiscard]] std::filesystem::path ledger_file(const Hash32& ledger) const;
    /// The key files of all ledgers but these.
    [[nodiscard]] std::vector<std::filesystem::path> ledger_files(
        const std::set<Hash32>& except = {}) const;

  private:
    std::filesystem::path folder_;
};

/// Skips files that are not there. Errors: errc::key_*.
Result<std::vector<sealing::SealingKey>> read_sealing_keys(
    const std::vector<std::filesystem::path>& files);
/// Writes those that are not among key_files_at(first), with the form and the owner of the key file
/// `model`. False: all were there. Errors: errc::key_*, those of storage.
Result<bool> add_sealing_keys(const std::filesystem::path& first,
                              std::span<const sealing::SealingKey> keys,
                              const std::filesystem::path& model);
bool is_among(std::span<const sealing::SealingKey> keys, const crypto::NodePublicKey& listed);

/// The form that protects new keys for private ledgers like the keys of this node. If its voting
/// key is in a device, that is encryption, provided that a passphrase can be had.
KeyForm private_key_form(const Config& node);

}  // namespace holdfast::app

// The folder with a member's keys for all its private ledgers. The keys are always in files: a copy
// of the folder must bring the ledgers back, and no device can open sealed posts.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include "app/config/config.h"
#include "app/config/keys.h"
#include "chain/members/member.h"
#include "private/sealing/card.h"
#include "private/sealing/sealing_key.h"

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
    /// Those that are here.
    [[nodiscard]] std::vector<std::filesystem::path> files() const;
    /// Creates the missing ones. Errors: those of write_key.
    [[nodiscard]] Status create(KeyForm form) const;

    /// With the newest keys, and without a number. Errors, also below: errc::key_*.
    [[nodiscard]] Result<sealing::Card> card(NodeId member) const;
    /// Errors: errc::private_off.
    [[nodiscard]] Result<std::vector<sealing::SealingKey>> sealing_keys() const;
    /// Errors: errc::private_off, if the key is not here.
    [[nodiscard]] Result<crypto::NodeKey> voting_key(const crypto::NodePublicKey& named) const;
    [[nodiscard]] Result<crypto::AccountKey> operator_key() const;
    /// Whether all keys of this entry of a genesis are here.
    [[nodiscard]] Result<bool> fit(const chain::Member& entry) const;

  private:
    std::filesystem::path folder_;
};

/// The form that protects new keys for private ledgers like the keys of this node. If its voting
/// key is in a device, that is encryption, provided that a passphrase can be had.
KeyForm private_key_form(const Config& node);

}  // namespace holdfast::app

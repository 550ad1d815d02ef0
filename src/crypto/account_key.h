// Who signs for an account: a key in memory, or a device that never gives its key away.
#pragma once

#include <memory>
#include <variant>

#include "crypto/secp256k1.h"

namespace holdfast::crypto {

/// An account's key in a device. Thread-safe. A call may take seconds.
class AccountDevice {
  public:
    virtual ~AccountDevice() = default;
    [[nodiscard]] virtual const PublicKey& public_key() const = 0;
    /// With s in the lower half. Errors: those of the device.
    [[nodiscard]] virtual Result<RecoverableSignature> sign(const Hash32& digest) const = 0;
};

class AccountKey {
  public:
    /// Functions that need a key also take a secret one.
    AccountKey(const SecretKey& key) : key_(key) {}  // NOLINT(google-explicit-constructor)
    explicit AccountKey(std::shared_ptr<const AccountDevice> device) : key_(std::move(device)) {}

    [[nodiscard]] bool is_in_device() const { return std::holds_alternative<Device>(key_); }
    /// Errors: errc::bad_secret_key.
    [[nodiscard]] Result<PublicKey> public_key() const {
        const auto* device = std::get_if<Device>(&key_);
        if (device != nullptr) return (*device)->public_key();
        return crypto::public_key(std::get<SecretKey>(key_));
    }
    /// A device takes no salt. Errors: errc::bad_secret_key, and those of the device.
    [[nodiscard]] Result<RecoverableSignature> sign(const Hash32& digest,
                                                    const std::optional<Hash32>& salt = {}) const {
        const auto* device = std::get_if<Device>(&key_);
        if (device != nullptr) return (*device)->sign(digest);
        return crypto::sign(digest, std::get<SecretKey>(key_), salt);
    }

  private:
    using Device = std::shared_ptr<const AccountDevice>;
    std::variant<SecretKey, Device> key_;
};

/// The signature of a signer that gives 64 bytes, r and s: without the parity, and s in either
/// half. Errors: errc::bad_signature if it is not by this key.
Result<RecoverableSignature> complete_signature(const Hash32& digest, ByteView r_and_s,
                                                const PublicKey& signer);

}  // namespace holdfast::crypto

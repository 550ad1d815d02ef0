// Who signs for a node: a key in memory, or a device that never gives its key away. The code that
// needs signatures sees only the public key. The key also gives hashes that no other node can
// compute.
#pragma once

#include <memory>
#include <optional>
#include <variant>

#include "base/codec.h"
#include "crypto/ed25519.h"
#include "crypto/hash.h"

namespace holdfast::crypto {

/// Hashes that only this node can compute.
class PrivateHash {
  public:
    explicit PrivateHash(const NodeSeed& secret) : secret_(secret) {}
    [[nodiscard]] Hash32 operator()(std::string_view purpose, ByteView words) const {
        ByteWriter all;
        all.text(purpose);
        all.fixed(secret_);
        all.raw(words);
        return sha256(all.take());
    }

  private:
    NodeSeed secret_;
};

/// A voting key in a device. Thread-safe. A call may take seconds.
class VotingDevice {
  public:
    virtual ~VotingDevice() = default;
    [[nodiscard]] virtual const NodePublicKey& public_key() const = 0;
    /// Errors: those of the device.
    [[nodiscard]] virtual Result<NodeSignature> sign(ByteView message) const = 0;
};

class VotingKey {
  public:
    explicit VotingKey(const NodeSeed& seed) : key_(NodeKey(seed)) {}
    explicit VotingKey(std::shared_ptr<const VotingDevice> device) : key_(std::move(device)) {}

    [[nodiscard]] const NodePublicKey& public_key() const {
        const auto* device = std::get_if<Device>(&key_);
        return device != nullptr ? (*device)->public_key() : std::get<NodeKey>(key_).public_key();
    }
    /// Null: a device has the key. Then use `sign`, on a thread that may wait.
    [[nodiscard]] std::optional<NodeSignature> sign_at_once(ByteView message) const {
        const auto* key = std::get_if<NodeKey>(&key_);
        return key == nullptr ? std::nullopt : std::optional(key->sign(message));
    }
    [[nodiscard]] bool is_in_device() const { return std::holds_alternative<Device>(key_); }
    /// Errors: those of the device.
    [[nodiscard]] Result<NodeSignature> sign(ByteView message) const {
        const auto* device = std::get_if<Device>(&key_);
        if (device != nullptr) return (*device)->sign(message);
        return std::get<NodeKey>(key_).sign(message);
    }

    /// With the key as its secret. Null: a device has it.
    [[nodiscard]] std::optional<PrivateHash> private_hash() const {
        const auto* key = std::get_if<NodeKey>(&key_);
        return key == nullptr ? std::nullopt : std::optional(PrivateHash(key->seed()));
    }

  private:
    using Device = std::shared_ptr<const VotingDevice>;
    std::variant<NodeKey, Device> key_;
};

}  // namespace holdfast::crypto

// A member's sealing key, which opens the group keys that are sealed for it. A member list has its
// public half as `transport_key`, in the form of Ed25519; boxes need the form of X25519.
#pragma once

#include "base/bytes.h"
#include "crypto/ed25519.h"

namespace holdfast::sealing {

/// The public half of a sealing key, for X25519. [RFC 7748]
using ReceiverKey = FixedBytes<32, struct ReceiverKeyTag>;

/// Converts a listed key to the form for boxes. It is defined for any 32 bytes, so that all nodes
/// agree: versions of libsodium differ in which keys they refuse. An invalid key harms only its
/// owner.
ReceiverKey receiver_key(const crypto::NodePublicKey& listed);

/// Wiped from memory when it is destroyed, and so is each copy.
class SealingKey {
  public:
    /// The seed in a key file, as for the other keys of a node.
    explicit SealingKey(const crypto::NodeSeed& seed);
    SealingKey(const SealingKey&) = default;
    SealingKey& operator=(const SealingKey&) = default;
    ~SealingKey();

    /// As a member list and a card have it.
    [[nodiscard]] const crypto::NodePublicKey& listed() const { return listed_; }
    [[nodiscard]] const ReceiverKey& receiver() const { return receiver_; }
    /// The secret, for a key file.
    [[nodiscard]] const crypto::NodeSeed& seed() const { return seed_; }

  private:
    friend class GroupKey;
    crypto::NodeSeed seed_;
    std::array<uint8_t, 32> secret_{};
    crypto::NodePublicKey listed_;
    ReceiverKey receiver_;
};

}  // namespace holdfast::sealing

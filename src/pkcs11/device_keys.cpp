// Each signature is checked before it is used: a wrong one would look like a dishonest node's.
#include "pkcs11/device_keys.h"

#include "crypto/curve_points.h"
#include "pkcs11/session.h"

namespace holdfast::pkcs11 {
namespace {

template <class Key>
bool is_point_of(ByteView point) {
    const auto key = Key::from(point);
    return key && crypto::is_on_curve(*key);
}

const KeyKind& voting_kind() {
    static const KeyKind kind{
        .type = CKK_EC_EDWARDS,
        .sign = CKM_EDDSA,
        .generate = CKM_EC_EDWARDS_KEY_PAIR_GEN,
        .curve = "Ed25519",
        // 1.3.101.112, two strings, and 1.3.6.1.4.1.11591.15.1 of OpenPGP cards.
        .curves = {{0x06, 0x03, 0x2b, 0x65, 0x70},
                   {0x13, 0x0c, 'e', 'd', 'w', 'a', 'r', 'd', 's', '2', '5', '5', '1', '9'},
                   {0x13, 0x07, 'E', 'd', '2', '5', '5', '1', '9'},
                   {0x06, 0x09, 0x2b, 0x06, 0x01, 0x04, 0x01, 0xda, 0x47, 0x0f, 0x01}},
        .point_bytes = crypto::NodePublicKey::size_bytes,
        .is_on_curve = is_point_of<crypto::NodePublicKey>};
    return kind;
}

const KeyKind& account_kind() {
    static const KeyKind kind{.type = CKK_EC,
                              .sign = CKM_ECDSA,
                              .generate = CKM_EC_KEY_PAIR_GEN,
                              .curve = "secp256k1",
                              // 1.3.132.0.10, and a string.
                              .curves = {{0x06, 0x05, 0x2b, 0x81, 0x04, 0x00, 0x0a},
                                         {0x13, 0x09, 's', 'e', 'c', 'p', '2', '5', '6', 'k', '1'}},
                              .point_bytes = crypto::PublicKey::size_bytes,
                              .is_on_curve = is_point_of<crypto::PublicKey>};
    return kind;
}

class VotingKeyInDevice final : public crypto::VotingDevice {
  public:
    VotingKeyInDevice(const KeyUri& uri, PinPrompt prompt_pin)
        : session_(uri, voting_kind(), std::move(prompt_pin)), name_(uri.name()) {}
    Status open() {
        public_key_ = *crypto::NodePublicKey::from(TRY(session_.public_key()));
        return {};
    }
    [[nodiscard]] const crypto::NodePublicKey& public_key() const override { return public_key_; }
    [[nodiscard]] Result<crypto::NodeSignature> sign(ByteView message) const override {
        const auto signature = *crypto::NodeSignature::from(TRY(session_.sign(message)));
        if (crypto::verify(public_key_, message, signature)) return signature;
        session_.give_up();
        return fail(errc::device_failed, name_ + " gave a wrong signature");
    }

  private:
    mutable Session session_;
    std::string name_;
    crypto::NodePublicKey public_key_;
};

class AccountKeyInDevice final : public crypto::AccountDevice {
  public:
    AccountKeyInDevice(const KeyUri& uri, PinPrompt prompt_pin)
        : session_(uri, account_kind(), std::move(prompt_pin)), name_(uri.name()) {}
    Status open() {
        public_key_ = *crypto::PublicKey::from(TRY(session_.public_key()));
        return {};
    }
    [[nodiscard]] const crypto::PublicKey& public_key() const override { return public_key_; }
    [[nodiscard]] Result<crypto::RecoverableSignature> sign(const Hash32& digest) const override {
        const Bytes both = TRY(session_.sign(digest.view()));
        auto signature = crypto::complete_signature(digest, both, public_key_);
        if (signature) return signature;
        session_.give_up();
        return fail(errc::device_failed, name_ + " gave a wrong signature");
    }

  private:
    mutable Session session_;
    std::string name_;
    crypto::PublicKey public_key_;
};

template <class Key, class InDevice>
Result<Key> open_key(const KeyUri& uri, PinPrompt prompt_pin) {
    auto key = std::make_shared<InDevice>(uri, std::move(prompt_pin));
    TRY(key->open());
    return Key(std::move(key));
}

}  // namespace

Result<crypto::VotingKey> open_voting_key(const KeyUri& uri, PinPrompt prompt_pin) {
    return open_key<crypto::VotingKey, VotingKeyInDevice>(uri, std::move(prompt_pin));
}

Result<crypto::AccountKey> open_account_key(const KeyUri& uri, PinPrompt prompt_pin) {
    return open_key<crypto::AccountKey, AccountKeyInDevice>(uri, std::move(prompt_pin));
}

Status create_voting_key(const KeyUri& uri, PinPrompt prompt_pin) {
    return Session(uri, voting_kind(), std::move(prompt_pin)).create_key();
}

Status create_account_key(const KeyUri& uri, PinPrompt prompt_pin) {
    return Session(uri, account_kind(), std::move(prompt_pin)).create_key();
}

}  // namespace holdfast::pkcs11

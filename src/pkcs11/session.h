// One key in a device, with the session that uses it. A session that was lost is opened again, so a
// device may be unplugged and return.
#pragma once

#include <string_view>

#include "base/bytes.h"
#include "base/mutex.h"
#include "pkcs11/device_keys.h"
#include "pkcs11/module.h"

namespace holdfast::pkcs11 {

/// What the device needs to know about a kind of key.
struct KeyKind {
    CK_KEY_TYPE type;
    CK_MECHANISM_TYPE sign, generate;
    std::string_view curve;  ///< for messages
    /// Names of the curve in DER: devices differ in which one they know.
    std::vector<Bytes> curves;
    size_t point_bytes;  ///< of the public key
    bool (*is_on_curve)(ByteView point);
};

class Session {
  public:
    Session(KeyUri uri, const KeyKind& kind, PinPrompt prompt_pin)
        : uri_(std::move(uri)), kind_(kind), prompt_pin_(std::move(prompt_pin)) {}
    /// Leaves the session to the device: to close it, a node that stops could have to wait for a
    /// call that hangs.
    ~Session() = default;
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    /// The point of the key's public half. Errors: errc::*, errc::wrong_curve if it is not on the
    /// curve of its kind.
    Result<Bytes> public_key();
    /// Thread-safe. Errors: errc::*.
    Result<Bytes> sign(ByteView message);
    /// After a wrong answer: the next call opens another session.
    void give_up();
    /// In the device that the URI names. Errors: errc::*, errc::is_there if it has such a key.
    Status create_key();

  private:
    /// In a token of the URI. Without `create_key`, one that has the key.
    Status open(bool with_key = true) REQUIRES(mutex_);
    Status open_in(Module& module, CK_SLOT_ID slot, const CK_TOKEN_INFO& token, bool with_key)
        REQUIRES(mutex_);
    Status log_in(const CK_TOKEN_INFO& token) REQUIRES(mutex_);
    void close() REQUIRES(mutex_);
    Result<Bytes> sign_now(ByteView message) REQUIRES(mutex_);
    /// Errors: errc::not_in_device, errc::bad_uri if there are several.
    Result<CK_OBJECT_HANDLE> find(CK_OBJECT_CLASS of, const std::string& id) REQUIRES(mutex_);
    Result<Bytes> read(CK_OBJECT_HANDLE object, CK_ATTRIBUTE_TYPE type) REQUIRES(mutex_);

    KeyUri uri_;
    const KeyKind& kind_;
    PinPrompt prompt_pin_;
    Mutex mutex_;
    Module* module_ GUARDED_BY(mutex_) = nullptr;  ///< null: no session is open
    CK_SESSION_HANDLE handle_ GUARDED_BY(mutex_) = 0;
    CK_OBJECT_HANDLE key_ GUARDED_BY(mutex_) = 0;
    uint64_t module_starts_ GUARDED_BY(mutex_) = 0;  ///< when the session was opened
    std::string pin_ GUARDED_BY(mutex_), pin_token_
        GUARDED_BY(mutex_);  ///< and the serial number of the token that accepted it
};

}  // namespace holdfast::pkcs11

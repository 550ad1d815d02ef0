// One key in a device, with the session that uses it. A session that was lost is opened again, so a
// device may be unplugged and return.
#pragma once

#include <atomic>
#include <string>
#include <string_view>
#include <vector>

#include <p11-kit/p11-kit.h>

#include "base/bytes.h"
#include "base/mutex.h"
#include "pkcs11/device_keys.h"
#include "pkcs11/errors.h"

namespace holdfast::pkcs11 {

/// The libraries of devices. Each is loaded once a process, and stays: a call may still be in it
/// when the node stops.
class Module {
  public:
    explicit Module(CK_FUNCTION_LIST* functions);

    /// As it is registered with p11-kit; empty: it is not.
    [[nodiscard]] const std::string& name() const { return name_; }
    /// Calls one of its functions: `call(&CK_FUNCTION_LIST::C_Sign, ...)`.
    template <class Function, class... Arguments>
    CK_RV call(Function CK_FUNCTION_LIST::* function, Arguments... arguments) {
        const ReadLock lock(mutex_);
        return (functions_->*function)(arguments...);
    }
    /// For a library that has lost its device or service. All its sessions end. Does nothing if a
    /// call is in it.
    void start_again();
    /// Changes when it starts again. Handles from before can then mean something else.
    [[nodiscard]] uint64_t starts() const { return starts_; }

  private:
    CK_FUNCTION_LIST* functions_ GUARDED_BY(mutex_);
    std::string name_;
    SharedMutex mutex_;
    std::atomic<uint64_t> starts_{0};
};

/// The library in this file, or if it is empty, all that are registered with p11-kit. Errors:
/// errc::device_failed.
Result<std::vector<Module*>> modules_at(const std::string& path);

/// What a library reports, as text.
Error failure(std::string_view what, CK_RV code);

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

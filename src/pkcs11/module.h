// The libraries of devices. Each is loaded once a process, and stays: a call may still be in it
// when the node stops.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include <p11-kit/p11-kit.h>

#include "base/mutex.h"
#include "pkcs11/errors.h"

namespace holdfast::pkcs11 {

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

}  // namespace holdfast::pkcs11

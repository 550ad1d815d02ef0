// p11-kit initializes each library, and lets several users in one process share it.
#include "pkcs11/module.h"

#include <map>
#include <memory>

#include <fmt/format.h>

#include "base/mutex.h"
#include "pkcs11/p11_kit.h"

namespace holdfast::pkcs11 {

Module::Module(CK_FUNCTION_LIST* functions) : functions_(functions) {
    const std::unique_ptr<char, void (*)(void*)> name(p11::module_get_name(functions), std::free);
    if (name) name_ = name.get();
}

void Module::start_again() {
    if (!mutex_.try_lock()) return;
    const WriteLock lock(mutex_, std::adopt_lock);
    p11::module_finalize(functions_);
    p11::module_initialize(functions_);
    ++starts_;
}

Error failure(std::string_view what, CK_RV code) {
    return {.code = errc::device_failed,
            .detail = fmt::format("{}: {}", what, p11::strerror(code))};
}

Result<std::vector<Module*>> modules_at(const std::string& path) {
    TRY(p11::load());
    static Mutex mutex;
    // Never destroyed: see the header.
    static auto& all GUARDED_BY(mutex) =
        *new std::map<std::string, std::vector<Module*>, std::less<>>;
    const MutexLock lock(mutex);
    if (const auto known = all.find(path); known != all.end()) return known->second;
    std::vector<Module*> modules;
    if (path.empty()) {
        CK_FUNCTION_LIST** const registered = p11::modules_load_and_initialize(0);
        for (size_t i = 0; registered != nullptr && registered[i] != nullptr; ++i)
            modules.push_back(new Module(registered[i]));
        if (modules.empty())
            return fail(errc::device_failed,
                        "no PKCS#11 library is registered: add module-path=FILE to the URI");
    } else {
        CK_FUNCTION_LIST* const loaded = p11::module_load(path.c_str(), 0);
        if (loaded == nullptr) return fail(errc::device_failed, path + " is not a PKCS#11 library");
        if (const CK_RV code = p11::module_initialize(loaded); code != CKR_OK) {
            p11::module_release(loaded);
            return std::unexpected(failure(path, code));
        }
        modules.push_back(new Module(loaded));
    }
    return all.emplace(path, std::move(modules)).first->second;
}

}  // namespace holdfast::pkcs11

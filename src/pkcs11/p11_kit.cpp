// The library stays loaded until the process ends.
#include "pkcs11/p11_kit.h"

#include <dlfcn.h>

#include "base/check.h"

namespace holdfast::pkcs11::p11 {
namespace {

void* library() {
    static void* const loaded = ::dlopen("libp11-kit.so.0", RTLD_NOW | RTLD_LOCAL);
    return loaded;
}

}  // namespace

Status load() {
    // The newest function that is used here.
    if (library() != nullptr && ::dlsym(library(), uri_get_module_path.name) != nullptr) return {};
    return fail(
        errc::device_failed,
        "keys in devices need libp11-kit.so.0, from 0.23.4 on: install the package p11-kit");
}

void* address_of(const char* name) {
    void* const found = library() == nullptr ? nullptr : ::dlsym(library(), name);
    CHECK(found != nullptr, "p11-kit was loaded, and has this function");
    return found;
}

}  // namespace holdfast::pkcs11::p11

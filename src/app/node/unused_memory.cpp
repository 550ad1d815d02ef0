// See jemalloc(3). Its own background thread would count towards the machine's limit of threads.
#include "app/node/unused_memory.h"

#include <cstddef>

// Weak, since sanitizers, tests and users of the library have other allocators.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, size_t* old_size,
                                     void* new_value, size_t new_size);

namespace holdfast::app {
namespace {

// 4096 is MALLCTL_ARENAS_ALL.
constexpr const char* purge_all_arenas = "arena.4096.purge";
constexpr const char* decay_all_arenas = "arena.4096.decay";

void call_allocator(const char* command) {
    if (mallctl != nullptr) mallctl(command, nullptr, nullptr, nullptr, 0);
}

}  // namespace

void return_unused_memory() {
    call_allocator(purge_all_arenas);
}

void return_idle_memory() {
    call_allocator(decay_all_arenas);
}

}  // namespace holdfast::app

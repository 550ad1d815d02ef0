// jemalloc returns a thread's freed pages to the system only while that thread keeps allocating. So
// a thread that rests after a large job would keep them. With other allocators, these do nothing.
#pragma once

namespace holdfast::app {

void return_unused_memory();
/// Only pages that no thread has needed for some seconds. Call it about once a second.
void return_idle_memory();

}  // namespace holdfast::app

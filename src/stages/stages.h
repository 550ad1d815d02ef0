// Counts the processor time of this process by stage of the work, not by thread: a thread of the
// network may handle events of the core, and any thread may hash. All of it is thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

namespace holdfast::stages {

enum class Stage : uint8_t {
    core,     ///< the node's events
    journal,  ///< appends and syncs
    run,      ///< runs transactions
    execute,  ///< seals blocks, without the parts that it gives to workers
    store,    ///< writes to RocksDB
    index,    ///< the index of logs and accounts
    bulk,     ///< blocks and snapshots for peers
    net,      ///< the sockets of peers
    api,      ///< the sockets of clients
    read,     ///< answers to clients, on workers
    verify,   ///< senders and signatures, on workers
    hash,     ///< the parts of split jobs
    other,    ///< the rest of the process: mostly RocksDB's own threads
};

using Time = std::chrono::nanoseconds;

/// Call it first in a new thread. Names the thread for `top` and `perf`, and counts all of its time
/// outside of jobs for `stage`. Costs nothing afterwards.
void begin_thread(const char* name, Stage stage);

/// While it exists, this thread's time counts for `stage`, except that of jobs inside it.
/// A long one costs two system calls: make one for a batch, not for a transaction.
class Job {
  public:
    explicit Job(Stage stage);
    ~Job();
    Job(const Job&) = delete;
    Job& operator=(const Job&) = delete;

    /// Of the innermost job: its own time and what it awaited. More processors cannot shorten that.
    [[nodiscard]] static Time length();
    /// This thread has waited for parts, of which the longest had this length.
    static void add_awaited(Time longest_part);

  private:
    Stage outer_stage_ = Stage::other;
    bool is_inner_ = false;  ///< another job has made this one
    Time outer_length_{};
};

/// Since the start of the process.
struct Usage {
    std::string_view name;
    Time time{};
    Time awaited{};  ///< the sum over its split jobs of the longest part
    Time longest_job{};
    uint64_t jobs = 0;
    uint64_t threads = 0;  ///< that began for this stage, and still run
};
/// In the order of `Stage`. The times add up to that of the process.
std::vector<Usage> usage();

}  // namespace holdfast::stages

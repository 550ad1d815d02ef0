// Mutexes and locks that clang's -Wthread-safety can follow; those of libstdc++ have no
// annotations. They only forward to the standard types. Other compilers ignore the annotations.
// The analysis skips constructors and destructors, and does not follow a pointer to guarded data.
// Modules below the I/O line have no threads, and do not include this file.
#pragma once

#include <mutex>
#include <shared_mutex>

#ifdef __clang__
#define HF_THREAD_SAFETY(attribute) __attribute__((attribute))
#else
#define HF_THREAD_SAFETY(attribute)
#endif

/// After the name of a variable: a thread must hold the mutex to use it.
#define GUARDED_BY(mutex) HF_THREAD_SAFETY(guarded_by(mutex))
/// After the parameters of a function: its caller holds the mutexes. A lambda needs its own, and
/// that is not checked where the standard library calls it, as for the predicate of a wait.
#define REQUIRES(...) HF_THREAD_SAFETY(requires_capability(__VA_ARGS__))
#define REQUIRES_SHARED(...) HF_THREAD_SAFETY(requires_shared_capability(__VA_ARGS__))
/// Switches the analysis off for one function. Say why in a comment.
#define NO_THREAD_SAFETY_ANALYSIS HF_THREAD_SAFETY(no_thread_safety_analysis)

namespace holdfast {

class HF_THREAD_SAFETY(capability("mutex")) Mutex {
  public:
    void lock() HF_THREAD_SAFETY(acquire_capability()) { mutex_.lock(); }
    void unlock() HF_THREAD_SAFETY(release_capability()) { mutex_.unlock(); }
    [[nodiscard]] bool try_lock() HF_THREAD_SAFETY(try_acquire_capability(true)) {
        return mutex_.try_lock();
    }
    /// For a callback that only runs under the lock. The analysis trusts this; nothing checks it.
    void assume_held() const HF_THREAD_SAFETY(assert_capability()) {}

  private:
    friend class MutexLock;
    friend class UniqueLock;
    std::mutex mutex_;
};

/// Holds a mutex until the end of the scope.
class HF_THREAD_SAFETY(scoped_lockable) MutexLock {
  public:
    explicit MutexLock(Mutex& mutex) HF_THREAD_SAFETY(acquire_capability(mutex))
        : lock_(mutex.mutex_) {}
    /// After a successful `try_lock`.
    MutexLock(Mutex& mutex, std::adopt_lock_t adopt) REQUIRES(mutex) : lock_(mutex.mutex_, adopt) {}
    ~MutexLock() HF_THREAD_SAFETY(release_capability()) = default;

  private:
    std::lock_guard<std::mutex> lock_;
};

/// A lock that can be released and taken again, and that a condition variable can wait with.
class HF_THREAD_SAFETY(scoped_lockable) UniqueLock {
  public:
    explicit UniqueLock(Mutex& mutex) HF_THREAD_SAFETY(acquire_capability(mutex))
        : lock_(mutex.mutex_) {}
    ~UniqueLock() HF_THREAD_SAFETY(release_capability()) = default;

    void lock() HF_THREAD_SAFETY(acquire_capability()) { lock_.lock(); }
    void unlock() HF_THREAD_SAFETY(release_capability()) { lock_.unlock(); }
    /// For a lock that is a parameter: the analysis does not know its mutex, so name it.
    void lock([[maybe_unused]] Mutex& mutex)
        HF_THREAD_SAFETY(acquire_capability(mutex)) NO_THREAD_SAFETY_ANALYSIS {
        lock_.lock();
    }
    void unlock([[maybe_unused]] Mutex& mutex)
        HF_THREAD_SAFETY(release_capability(mutex)) NO_THREAD_SAFETY_ANALYSIS {
        lock_.unlock();
    }
    /// Only for a wait, which holds the mutex again when it returns.
    [[nodiscard]] std::unique_lock<std::mutex>& native() { return lock_; }

  private:
    std::unique_lock<std::mutex> lock_;
};

class HF_THREAD_SAFETY(capability("mutex")) SharedMutex {
  public:
    [[nodiscard]] bool try_lock() HF_THREAD_SAFETY(try_acquire_capability(true)) {
        return mutex_.try_lock();
    }

  private:
    friend class WriteLock;
    friend class ReadLock;
    std::shared_mutex mutex_;
};

class HF_THREAD_SAFETY(scoped_lockable) WriteLock {
  public:
    explicit WriteLock(SharedMutex& mutex) HF_THREAD_SAFETY(acquire_capability(mutex))
        : lock_(mutex.mutex_) {}
    /// After a successful `try_lock`.
    WriteLock(SharedMutex& mutex, std::adopt_lock_t adopt) REQUIRES(mutex)
        : lock_(mutex.mutex_, adopt) {}
    ~WriteLock() HF_THREAD_SAFETY(release_capability()) = default;

  private:
    std::lock_guard<std::shared_mutex> lock_;
};

class HF_THREAD_SAFETY(scoped_lockable) ReadLock {
  public:
    explicit ReadLock(SharedMutex& mutex) HF_THREAD_SAFETY(acquire_shared_capability(mutex))
        : lock_(mutex.mutex_) {}
    ~ReadLock() HF_THREAD_SAFETY(release_capability()) = default;

    /// For a lock that is a parameter, as in `UniqueLock`.
    void lock([[maybe_unused]] SharedMutex& mutex)
        HF_THREAD_SAFETY(acquire_shared_capability(mutex)) NO_THREAD_SAFETY_ANALYSIS {
        lock_.lock();
    }
    void unlock([[maybe_unused]] SharedMutex& mutex)
        HF_THREAD_SAFETY(release_shared_capability(mutex)) NO_THREAD_SAFETY_ANALYSIS {
        lock_.unlock();
    }

  private:
    std::shared_lock<std::shared_mutex> lock_;
};

}  // namespace holdfast

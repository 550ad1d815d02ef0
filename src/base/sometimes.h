// HF_SOMETIMES: a coverage point on a rare path. A long run of the simulator must pass every point,
// otherwise it does not test what it seems to. A fault plan can also wait for a point. In
// production, a point costs one store and one load.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace holdfast {

/// A coverage point, passed or not. All points of the program are in one list, which is complete
/// before main.
class CoveragePoint {
  public:
    explicit CoveragePoint(std::string_view name) : name_(name), next_(first()) { first() = this; }
    CoveragePoint(const CoveragePoint&) = delete;
    CoveragePoint& operator=(const CoveragePoint&) = delete;

    // Any thread may pass. A race loses one passing at worst.
    void pass() {
        __atomic_store_n(&passed_, true, __ATOMIC_RELAXED);
        if (const Watcher watcher = __atomic_load_n(&active_watcher, __ATOMIC_RELAXED))
            watcher(name_);
    }
    /// Called at every passing, on the same thread. Null: no watcher.
    using Watcher = void (*)(std::string_view name);
    static void watch(Watcher watcher) {
        __atomic_store_n(&active_watcher, watcher, __ATOMIC_RELAXED);
    }

    /// Names of all coverage points, sorted.
    static std::vector<std::string> all() {
        return names([](const CoveragePoint&) { return true; });
    }
    /// Names of the coverage points that were passed since the last `forget`.
    static std::vector<std::string> passed() {
        return names([](const CoveragePoint& point) {
            return __atomic_load_n(&point.passed_, __ATOMIC_RELAXED);
        });
    }
    static void forget() {
        for (CoveragePoint* point = first(); point != nullptr; point = point->next_)
            __atomic_store_n(&point->passed_, false, __ATOMIC_RELAXED);
    }

  private:
    static CoveragePoint*& first() {
        static CoveragePoint* point = nullptr;
        return point;
    }
    template <class Wanted>
    static std::vector<std::string> names(Wanted wanted) {
        std::vector<std::string> found;
        for (const CoveragePoint* point = first(); point != nullptr; point = point->next_)
            if (wanted(*point)) found.emplace_back(point->name_);
        std::ranges::sort(found);
        return found;
    }

    static inline Watcher active_watcher = nullptr;
    std::string_view name_;
    CoveragePoint* next_;
    bool passed_ = false;
};

/// A string as a template argument: so each name is one object, created before main.
template <size_t length>
struct CoverageName {
    char text[length]{};                                  // NOLINT(modernize-avoid-c-arrays)
    consteval CoverageName(const char (&from)[length]) {  // NOLINT
        std::copy_n(from, length, text);
    }
    [[nodiscard]] constexpr std::string_view view() const { return {text, length - 1}; }
};

template <CoverageName name>
struct Sometimes {
    static inline CoveragePoint point{name.view()};
};

}  // namespace holdfast

#define HF_SOMETIMES(name) ::holdfast::Sometimes<name>::point.pass()

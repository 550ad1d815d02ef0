// Chooses one of the mutants that switches.py has written into a copy of the sources.
// HOLDFAST_MUTANT has its number. Without a mutant, the file HOLDFAST_MUTANT_LOG gets a line when
// the program first reaches a site, and when the mutant would first have made a difference there.
#pragma once

#include <array>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <type_traits>
#include <utility>

namespace mutants {

constexpr size_t mutants_max = 1 << 16;
enum class Seen : char { never, reached, differed };

inline const char* const log_path = std::getenv("HOLDFAST_MUTANT_LOG");
inline const char* const chosen_text = std::getenv("HOLDFAST_MUTANT");
inline const size_t chosen = chosen_text != nullptr ? std::strtoul(chosen_text, nullptr, 10) : 0;
inline std::array<std::atomic<Seen>, mutants_max> seen;

[[gnu::noinline]] inline void record(size_t number, Seen now) {
    seen[number] = now;
    std::FILE* log = std::fopen(log_path, "a");
    if (log == nullptr) return;
    std::fprintf(log, "%zu %s\n", number, now == Seen::differed ? "differed" : "reached");
    std::fclose(log);
}

inline bool is_chosen(size_t number, bool differs = true) {
    const Seen now = differs ? Seen::differed : Seen::reached;
    if (log_path != nullptr && seen[number].load(std::memory_order_relaxed) < now)
        record(number, now);
    return number == chosen;
}

/// Braces evaluate each operand once, and from left to right.
template <class Left, class Right>
struct Operands {
    const Left& left;
    const Right& right;

    bool compare(size_t number, auto original, auto mutated) const {
        const bool sound = original(left, right), changed = mutated(left, right);
        return is_chosen(number, sound != changed) ? changed : sound;
    }
};
template <class Left, class Right>
Operands(const Left&, const Right&) -> Operands<Left, Right>;

/// Values count as equal only if their bytes are. The field of a temporary is returned by value.
template <class Used, class Other>
decltype(auto) choose(size_t number, bool is_read, Used&& used, Other&& other) {
    const bool is_same =
        is_read && std::is_trivially_copyable_v<std::remove_reference_t<Used>> &&
        std::memcmp(std::addressof(used), std::addressof(other), sizeof(used)) == 0;
    auto& one = is_chosen(number, !is_same) ? other : used;
    if constexpr (std::is_lvalue_reference_v<Used>)
        return one;
    else
        return std::remove_cvref_t<Used>(std::move(one));
}

}  // namespace mutants

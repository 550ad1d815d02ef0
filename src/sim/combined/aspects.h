// The features that touch money or durability, the events that endanger them, and which of them
// have met in a run.
#pragma once

#include <bitset>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace holdfast::sim {

enum class Aspect : uint8_t {
    links,
    parts,
    private_ledger,
    stakes,
    pruning,
    archive,
    roles,
    quotas,
    votes,
    keys,
    members,
    proposals,
    observers,
    tokens,
    // Events.
    kill,
    power_cut,
    lost_disk,
    recovery,
    restart,
    upgrade,
};
inline constexpr size_t aspect_count = 20;
std::string_view to_string(Aspect aspect);

class RunCoverage {
  public:
    void set(Aspect aspect, bool is_on = true) { bits_[static_cast<size_t>(aspect)] = is_on; }
    [[nodiscard]] bool has(Aspect aspect) const { return bits_[static_cast<size_t>(aspect)]; }
    RunCoverage& operator|=(const RunCoverage& other) {
        bits_ |= other.bits_;
        return *this;
    }

  private:
    std::bitset<aspect_count> bits_;
};

/// Adds a coverage point for each two of them.
void cover_pairs(const RunCoverage& together, std::set<std::string>& coverage);

/// `seeds`: how many have passed each coverage point, here and below.
std::vector<std::string> missed_pairs(const std::map<std::string, uint64_t>& seeds);
/// In Markdown.
std::string table_of_pairs(const std::map<std::string, uint64_t>& seeds);

}  // namespace holdfast::sim

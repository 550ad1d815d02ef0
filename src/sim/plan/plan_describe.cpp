// The content of a plan as text: names of kinds, times, and each fault as a sentence.
#include <bit>

#include "base/check.h"
#include "sim/plan/fault_table.h"

namespace holdfast::sim {
namespace {

consteval bool in_order() {
    for (size_t i = 0; i < kind_table.size(); ++i)
        if (static_cast<size_t>(kind_table[i].kind) != i) return false;
    return true;
}
static_assert(in_order());

std::string whom(NodeId node) {
    if (node == current_leader) return "the leader";
    if (node == same_node) return "the same node";
    if (node == other_node) return "another node";
    return node == NodeId{} ? "every node" : fmt::format("node {}", node);
}
std::string whom(const Fault& fault) {
    return fault.point.empty() || fault.node != NodeId{} ? whom(fault.node) : "who passes there";
}

/// For faults of links.
std::string where(const Fault& fault) {
    if (fault.node == NodeId{} && fault.peer == NodeId{}) return "on all links";
    if (fault.peer == NodeId{}) return "on all links of " + whom(fault.node);
    if (fault.node == NodeId{}) return "on all links to " + whom(fault.peer);
    return "from " + whom(fault.node) + " to " + whom(fault.peer);
}

void replace(std::string& text, std::string_view name, const std::string& with) {
    if (const size_t at = text.find(name); at != std::string::npos)
        text.replace(at, name.size(), with);
}

}  // namespace

std::string_view to_string(FaultKind kind) {
    const auto index = static_cast<size_t>(kind);
    CHECK(index < kind_table.size(), "a fault has a kind");
    return kind_table[index].name;
}

std::string_view to_string(OperationKind kind) {
    switch (kind) {
        case OperationKind::transfer:
            return "transfer";
        case OperationKind::conflict:
            return "conflict";
        case OperationKind::read:
            return "read";
        case OperationKind::excess:
            return "excess";
        case OperationKind::stake:
            return "stake";
        case OperationKind::unstake:
            return "unstake";
        case OperationKind::move:
            return "move";
        case OperationKind::withdraw:
            return "withdraw";
        case OperationKind::unjail:
            return "unjail";
        case OperationKind::slander:
            return "slander";
    }
    return "unknown";
}

std::string describe(const Fault& fault) {
    const KindRow& row = row_of(fault.kind);
    std::string text(row.sentence);
    replace(text, "{who}", whom(fault));
    replace(text, "{where}", where(fault));
    replace(text, "{dies}", loses_power(fault) ? "loses power" : "is killed");
    replace(text, "{amount}", amount_text(row.unit, fault.amount));
    text = "at " + rough_time(fault.at) + " " + text;
    if (fault.duration != Duration{}) text += " for " + rough_time(fault.duration);
    if (!fault.point.empty()) text += ", upon " + fault.point;
    if (fault.wait != Duration{}) text += ", after " + rough_time(fault.wait);
    if (fault.ambush != 0) text += fmt::format(", in ambush {}", fault.ambush);
    return text;
}

std::string exact_time(uint64_t us) {
    if (us == 0) return "0s";
    if (us % 1'000'000 == 0) return fmt::format("{}s", us / 1'000'000);
    if (us % 1'000 == 0) return fmt::format("{}ms", us / 1'000);
    return fmt::format("{}us", us);
}

std::string moment(Duration at) {
    const int64_t us = at.count();
    return us % 1000 == 0 ? fmt::format("{}.{:03}s", us / 1'000'000, us / 1000 % 1000)
                          : fmt::format("{}.{:06}s", us / 1'000'000, us % 1'000'000);
}

std::string rough_time(Duration time) {
    const int64_t us = time.count();
    if (us != 0 && us < 1'000) return fmt::format("{} us", us);
    if (us != 0 && us < 1'000'000) return fmt::format("{} ms", us / 1'000);
    const int64_t ms = us / 1'000;
    std::string text = fmt::format("{}.{:03}", ms / 1'000, ms % 1'000);
    while (text.back() == '0') text.pop_back();
    if (text.back() == '.') text.pop_back();
    return text + " s";
}

std::string node_list(uint64_t set) {
    if (set == 0) return "none";
    std::string text;
    for (; set != 0; set &= set - 1)
        text += fmt::format("{}{}", text.empty() ? "" : ",", std::countr_zero(set) + 1);
    return text;
}

std::string amount_text(Unit unit, uint64_t amount) {
    switch (unit) {
        case Unit::per_mille:
            return amount % 10 == 0 ? fmt::format("{}%", amount / 10)
                                    : fmt::format("{}.{}%", amount / 10, amount % 10);
        case Unit::microseconds:
            return exact_time(amount);
        case Unit::milliseconds:
            return fmt::format("{}ms", amount);
        case Unit::nodes:
            return node_list(amount);
        case Unit::bytes_per_ms:
            return fmt::format("{}B/ms", amount);
        case Unit::times:
            return fmt::format("{}x", amount);
        case Unit::offset_ms:
            return amount >= no_offset ? fmt::format("+{}ms", amount - no_offset)
                                       : fmt::format("-{}ms", no_offset - amount);
        case Unit::lane:
            return std::string(lane_names.at(amount));
        case Unit::none:
        case Unit::count:
            break;
    }
    return fmt::format("{}", amount);
}

}  // namespace holdfast::sim

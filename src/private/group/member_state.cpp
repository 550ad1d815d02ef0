// A new address or another weight changes the member list, but not the group on which posts depend.
// Only a weight of zero matters, since it marks an auditor.
#include "private/group/member_state.h"

#include "ledger/state/store_layout.h"

namespace holdfast::group {

std::optional<sealing::Group> group_after(const ledger::LedgerView& reader, Height height) {
    const auto set = reader.members(height);
    if (!set) return std::nullopt;
    sealing::Group group{.members = sealing::group_members(*set),
                         .changed = reader.members_since(height),
                         .head = height};
    while (group.changed > Height{}) {
        const auto before = reader.members(group.changed.previous());
        if (!before || sealing::group_members(*before) != group.members) break;
        group.changed = reader.members_since(group.changed.previous());
    }
    return group;
}

// The header names the rules: no private ledger is old enough to have headers that do not.
std::optional<chain::RuleSet> rules_after(const ledger::LedgerView& reader, Height height) {
    const auto header = reader.header(height);
    if (!header) return std::nullopt;
    return chain::extra_of(*header).value_or(chain::Extra{}).next_rules;
}

bool is_confirmed(const ledger::LedgerView& reader, Height height) {
    bool found = false;
    reader.view().scan(env::Column::certificates, ledger::keys::of_height(height.next()),
                       [&found](ByteView, ByteView certificate) {
                           found = !certificate.empty();
                           return !found;
                       });
    return found;
}

}  // namespace holdfast::group

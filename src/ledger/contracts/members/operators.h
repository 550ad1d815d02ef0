// Which account operates a node now. With epochs, the set of members names a replaced account until
// the epoch ends, but the contracts obey only the new one.
//
// Slots by area: 21 by id: field 0 the number of replacements, 1 the present account, 2 the one
// before it. With the id 0, field 0 is 1 once any account was replaced.
#pragma once

#include "chain/members/member.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// All zero for a node that still has its first operator.
struct OperatorRecord {
    uint64_t replacements = 0;
    Address account, previous;
    bool operator==(const OperatorRecord&) const = default;
};
OperatorRecord read_operator_record(const ReadSlot& validators, NodeId id);
void record_operator(Storage& validators, NodeId id, const Address& previous,
                     const Address& account);

chain::MemberSet with_present_operators(const ReadSlot& validators, chain::MemberSet set);
/// It costs no gas, because callers have paid for reading the members. So it changes no result
/// under older rules.
chain::MemberSet with_present_operators(Host& host, chain::MemberSet set);

}  // namespace holdfast::ledger

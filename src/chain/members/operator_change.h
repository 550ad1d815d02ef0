// A member gets another operator's account. The old and the new key sign the same text, which is
// valid once, on one ledger, for a limited time. The text is part of rules 9.
#pragma once

#include <string>

#include "base/codec.h"
#include "base/number.h"

namespace holdfast::chain {

struct OperatorChange {
    NodeId id;
    uint64_t number = 0;      ///< counts the replacements of this member's operator, from 1
    Address account;          ///< the new one
    uint64_t deadline_s = 0;  ///< it counts in blocks with an earlier time
    bool operator==(const OperatorChange&) const = default;
};

void fields(auto& codec, Like<OperatorChange> auto& it) {
    codec(it.id, it.number, it.account, it.deadline_s);
    codec.expect([&] { return it.deadline_s < uint64_t{1} << 37; });  // a year of four digits
}

/// What a key signs, as a wallet signs messages. `ledger` is the hash of genesis, and `instance` is
/// the same, or the name of the newest recovery.
std::string consent_text(const OperatorChange& change, const Hash32& ledger,
                         const Hash32& instance);

}  // namespace holdfast::chain

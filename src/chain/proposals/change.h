// What operators can decide by a proposal, and what that means for users. The encoding and the
// texts are signed, so they are part of rules 8. Only the ledger knows whether a change is
// possible.
#pragma once

#include <variant>

#include "chain/genesis/terms.h"
#include "chain/members/operator_change.h"
#include "crypto/secp256k1.h"

namespace holdfast::chain {

struct AddMember {
    Member member;
    bool operator==(const AddMember&) const = default;
};
/// Also removes an observer, or a member that is still expected.
struct RemoveMember {
    NodeId id;
    bool operator==(const RemoveMember&) const = default;
};
struct AddObserver {
    Member member;  ///< with the weight 0
    bool operator==(const AddObserver&) const = default;
};
/// The observer becomes an expected member, with the same id, keys and account.
struct PromoteObserver {
    NodeId id;
    uint64_t weight = 1;
    bool operator==(const PromoteObserver&) const = default;
};
/// Applies from the block after the decision, or from `from` if that is later.
struct SetParameters {
    Height from;
    std::vector<NamedValue> values;
    bool operator==(const SetParameters&) const = default;
};
struct AdoptRules {
    RuleSet rules;
    bool operator==(const AdoptRules&) const = default;
};
struct AppointAdministrator {
    Address account;
    bool operator==(const AppointAdministrator&) const = default;
};
/// For a key that is lost or stolen. From rules 9 on.
struct ReplaceOperator {
    OperatorChange change;
    crypto::RecoverableSignature consent;  ///< of `consent_text`, by the new account
    bool operator==(const ReplaceOperator&) const = default;
};

using ProposedChange =
    std::variant<AddMember, RemoveMember, AddObserver, PromoteObserver, SetParameters, AdoptRules,
                 AppointAdministrator, ReplaceOperator>;

/// "add-member", "remove-member", "add-observer", "promote", "parameters", "rules",
/// "administrator" or "operator".
std::string_view kind_name(const ProposedChange& change);
/// True for the first four kinds.
bool is_about_nodes(const ProposedChange& change);
/// One line with every field, such as "remove member 4".
std::string change_text(const ProposedChange& change);
/// The same without keys, for lists.
std::string change_summary(const ProposedChange& change);

/// The text on one line. A backslash escapes quotes, backslashes, bytes that are not UTF-8, and
/// characters that are invisible or move other text. Different texts stay different.
std::string escaped_text(std::string_view text);

inline constexpr size_t proposed_values_max = 32, parameter_name_bytes_max = 32;

void fields(auto& codec, Like<AddMember> auto& it) {
    codec(it.member);
}
void fields(auto& codec, Like<RemoveMember> auto& it) {
    codec(it.id);
}
void fields(auto& codec, Like<AddObserver> auto& it) {
    codec(it.member);
    codec.expect([&] { return it.member.weight == 0; });
}
void fields(auto& codec, Like<PromoteObserver> auto& it) {
    codec(it.id, it.weight);
}
void fields(auto& codec, Like<SetParameters> auto& it) {
    codec(it.from);
    codec.list(it.values, proposed_values_max, [&](auto& one) {
        codec.bytes(one.name, parameter_name_bytes_max);
        codec(one.value);
    });
    codec.expect([&] { return !it.values.empty(); });
}
void fields(auto& codec, Like<AdoptRules> auto& it) {
    codec(it.rules.number);
}
void fields(auto& codec, Like<AppointAdministrator> auto& it) {
    codec(it.account);
}
void fields(auto& codec, Like<ReplaceOperator> auto& it) {
    codec(it.change, it.consent.r, it.consent.s, it.consent.y_parity);
}
Bytes encode_change(const ProposedChange& change);
/// Errors: codec_errc.
Result<ProposedChange> decode_change(ByteView bytes);

// What parameters and members mean for a ledger's users. Computed from the values alone: nothing is
// measured, and execution does not depend on it.

struct LedgerEffects {
    U256 transfer_price;  ///< in wei, on an idle ledger, without a tip
    uint64_t members = 0;
    uint64_t may_fail = 0;  ///< whichever members these are
    uint64_t pause_ms = 0;  ///< until a leader that has failed is replaced
    uint64_t idle_blocks_per_day = 0;
    bool operator==(const LedgerEffects&) const = default;
};
LedgerEffects effects_of(const ChainParams& terms, const MemberSet& members, EngineKind engine);

/// Whether the price, the pause or the number of idle blocks grows tenfold, or from zero.
bool is_much_worse(const LedgerEffects& before, const LedgerEffects& after);

}  // namespace holdfast::chain

// Replaces the account of a node's operator: by the old and the new key together, or by a proposal
// with the new key's consent. From rules 9 on.
//
// Without stakes, all members of the old account get the new one, and the new one must have no
// member yet. So the number of operators, and the weight of each, stay as they are. A candidate
// with stake changes alone. So does an observer, and only by a proposal: otherwise an operator
// could gain a vote just before its promotion. Roles and balances stay with their accounts.
//
// Slots by area: 22 by the digest of a consent: 1 once it was used; 24 by account: 1 if it was
// replaced, and has not replaced another since.
#pragma once

#include "chain/proposals/change.h"
#include "ledger/contracts/members/operators.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {

///   replaceOperator(uint64 id, uint64 number, address account, uint64 deadline, bytes signatures)
///                                   any account may send it. Up to two signatures of
///                                   chain::consent_text; the caller needs none of its own
///   operatorOf(uint64 id) view returns (address account, uint64 replacements, address previous)
///   event OperatorReplaced(uint64 indexed id, address indexed account, address previous)
inline constexpr std::string_view replace_operator_signature =
    "replaceOperator(uint64,uint64,address,uint64,bytes)";
inline constexpr std::string_view operator_of_signature = "operatorOf(uint64)";
Bytes encode_replace_operator(const chain::OperatorChange& change,
                              const std::vector<crypto::RecoverableSignature>& signatures);
Bytes encode_operator_of(NodeId id);
/// Null: not the contract's answer. `account` is set also without a replacement.
std::optional<OperatorRecord> read_operator_of(ByteView response);

Hash32 replaced_account_slot(const Address& account);

class OperatorReplacer {
  public:
    OperatorReplacer(Host& host, Meter& meter, const Rules& rules)
        : store_(host, meter), rules_(rules) {}

    Reason on_replace(const Address& caller, abi::Decoder& in);
    Reason on_operator_of(abi::Decoder& in, Bytes& output);

    /// Why the proposal is not possible in this block; null if it is.
    Reason refuse(const chain::ReplaceOperator& proposed);
    /// It must be possible.
    void execute(const chain::ReplaceOperator& proposed);

    /// For a new member. A replaced key may be stolen, or be the second one of an operator.
    Reason refuse_seat(const Address& account);

    /// The nodes that change together with this one, itself included, with their present account.
    /// Empty if there is no such node.
    std::vector<chain::Member> nodes_with(NodeId id);

  private:
    std::vector<chain::Member> members_by_authority();
    OperatorRecord record_of(NodeId id);
    [[nodiscard]] Hash32 digest_of(const chain::OperatorChange& change) const;
    Reason refuse_change(const chain::OperatorChange& change,
                         const std::vector<chain::Member>& nodes);
    void replace(const chain::OperatorChange& change, const std::vector<chain::Member>& nodes);
    bool is_candidate(NodeId id);

    ValidatorsStore store_;
    const Rules& rules_;
};

}  // namespace holdfast::ledger

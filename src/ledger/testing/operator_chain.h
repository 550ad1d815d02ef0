// For tests: a ledger under rules 9 whose operators replace their accounts.
#pragma once

#include "ledger/contracts/members/operator_replacement.h"
#include "ledger/testing/proposal_chain.h"

namespace holdfast::ledger::testing {

/// With epochs of 32 blocks, so that many calls fit into one. Null: raft.
inline chain::Genesis operator_genesis(std::optional<chain::Policy> policy) {
    if (!policy) return under_rules(9);
    chain::Genesis genesis = under_rules(9, epoch_genesis(*policy));
    genesis.bft.epoch_blocks = 32;
    return genesis;
}

class OperatorChain : public ProposalChain {
  public:
    using ProposalChain::ProposalChain;

    OperatorRecord operator_of(uint64_t id) {
        return read_operator_of(result(validators_address(), encode_operator_of(NodeId(id))))
            .value();
    }
    /// As the set of members names it.
    Address seated(uint64_t id) {
        return chain.ledger().members().find(NodeId(id))->operator_account;
    }
    chain::OperatorChange change_to(uint64_t id, uint64_t account) {
        return {.id = NodeId(id),
                .number = operator_of(id).replacements + 1,
                .account = account_address(account),
                .deadline_s = now_s() + 30 * chain::day_s};
    }
    crypto::RecoverableSignature consent(const chain::OperatorChange& change, uint64_t by) {
        const std::string text =
            chain::consent_text(change, genesis_hash, chain.ledger().instance());
        return crypto::sign(chain::digest_of_text(text), secret_key(by)).value();
    }
    /// Account 0 sends it. Returns the refusal, or an empty text.
    std::string send(const chain::OperatorChange& change, const Ids& signers) {
        std::vector<crypto::RecoverableSignature> signatures;
        for (const uint64_t by : signers) signatures.push_back(consent(change, by));
        return run(0, validators_address(), encode_replace_operator(change, signatures));
    }
    std::string replace(uint64_t id, uint64_t from, uint64_t to) {
        return send(change_to(id, to), {from, to});
    }
    chain::ReplaceOperator proposed(uint64_t id, uint64_t to) {
        const chain::OperatorChange change = change_to(id, to);
        return {change, consent(change, to)};
    }
};

}  // namespace holdfast::ledger::testing

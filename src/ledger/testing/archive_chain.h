// For tests: a ledger in memory whose members seal ranges of its archive.
#pragma once

#include "ledger/queries/member_faults.h"
#include "ledger/testing/test_chain.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger::testing {

class ArchiveChain : public TestChain {
  public:
    ArchiveChain() : TestChain(five_members()) {}

    /// Calls the validators contract. False: the call reverted.
    bool call(uint64_t from, const Bytes& data) {
        const auto executed =
            execute({make_transaction({.from = from,
                                       .nonce = account(account_address(from)).nonce,
                                       .to = validators_address(),
                                       .data = data,
                                       .gas_limit = 1'000'000})});
        return executed.receipts.at(0).success;
    }
    bool seal(const chain::SealedRange& range, const std::vector<uint64_t>& signers) {
        std::vector<chain::MemberSignature> signatures;
        signatures.reserve(signers.size());
        for (const uint64_t id : signers)
            signatures.push_back({.signer = NodeId(id),
                                  .signature = member_key(id).sign(
                                      chain::bytes_to_sign(range, reader().genesis()))});
        return call(0, encode_seal_range(range, signatures));
    }

  private:
    static chain::Genesis five_members() {
        chain::Genesis genesis = make_genesis(8, 5);
        genesis.rules = chain::newest_rules;
        genesis.parameters.archive_timeout_s = 2;
        return genesis;
    }
};

}  // namespace holdfast::ledger::testing

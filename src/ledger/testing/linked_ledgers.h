// For tests: several linked ledgers in memory, and a relayer between them.
#pragma once

#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/links.h"
#include "ledger/queries/prove.h"
#include "ledger/senders.h"
#include "ledger/simulate/simulate.h"
#include "ledger/testing/test_chain.h"

namespace holdfast::ledger::testing {

/// One of the ledgers. All members attest every block at once.
class LinkedLedger {
  public:
    explicit LinkedLedger(const chain::Genesis& genesis)
        : chain(genesis), id(chain::genesis_hash(genesis)) {
        chain.execute({});  // creates the contract
    }

    /// Executes a call by an account in its own block. Returns the reason if it reverts.
    std::string call(uint64_t from, Bytes data) {
        const TransactionPtr transaction =
            make_transaction({.from = from,
                              .nonce = nonce(from),
                              .to = links_address(),
                              .data = std::move(data),
                              .gas_limit = 4'000'000,
                              .tip = {},
                              .cap = chain.genesis().fees.base_fee_initial * U256(2)},
                             chain.genesis().chain_id);
        const auto response = simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                                       {.from = account_address(from),
                                        .to = links_address(),
                                        .data = transaction->transaction.data});
        const Executed executed = chain.execute({transaction});
        if (executed.receipts.size() != 1) return "left out";
        if (executed.receipts.front().success) return "";
        return response ? abi::decode_revert(response->output).value_or("reverted") : "reverted";
    }
    [[nodiscard]] uint64_t nonce(uint64_t from) const {
        return next_nonce(chain.reader(), account_address(from), chain.genesis().parameters);
    }
    /// Executes a block that is `seconds` later.
    void pass(uint64_t seconds) {
        OrderedPayload payload = chain.payload({});
        payload.time_ms += (later_ += seconds) * 1000;
        chain.ledger().execute(payload);
    }
    void validators(uint64_t by, Bytes data) {
        chain.execute({make_transaction({.from = by,
                                         .nonce = chain.account(account_address(by)).nonce,
                                         .to = validators_address(),
                                         .data = std::move(data),
                                         .gas_limit = 4'000'000,
                                         .tip = {},
                                         .cap = {}},
                                        chain.genesis().chain_id)});
    }
    /// The proof of a bundle's slot from the newest block.
    [[nodiscard]] chain::StorageProof proof(const Hash32& bundle) {
        chain.certify_head();
        const LedgerView reader = chain.reader();
        const Height head = reader.head();
        auto evidence = prove_slot(reader, links_address(), status_slot(bundle), head).value();
        auto claim = std::get<chain::SlotClaim>(std::move(evidence.claim));
        return {.members = reader.members(head.previous()).value(),
                .block = std::move(evidence.block),
                .account_proof = std::move(claim.account_proof),
                .slot_proof = std::move(claim.slot_proof)};
    }
    [[nodiscard]] U256 slot(const Hash32& key) {
        return chain.reader().slot(links_address(), key, chain.ledger().head()).value();
    }
    [[nodiscard]] chain::BundleStatus status(const Hash32& bundle) {
        return decode_status(slot(status_slot(bundle))).status;
    }
    [[nodiscard]] U256 balance(const Address& address) { return chain.account(address).balance; }
    /// The first word that a view function returns.
    [[nodiscard]] U256 call_view(Bytes query) {
        const auto response = simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                                       {.to = links_address(), .data = std::move(query)});
        CHECK(response && response->success, "a view function answers");
        return U256::from_big_endian(ByteView(response->output).first(abi::word_bytes)).value();
    }
    std::string admit(const LinkedLedger& other, const U256& allowance = {}, uint64_t by = 0) {
        return call(by, encode_admit(chain::encode_genesis(other.chain.genesis()), allowance));
    }

    TestChain chain;
    Hash32 id;

  private:
    uint64_t later_ = 0;
};

}  // namespace holdfast::ledger::testing

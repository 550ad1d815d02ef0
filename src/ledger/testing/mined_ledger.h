// For tests: a ledger with proof of work in memory. Its blocks are really mined.
#pragma once

#include "ledger/queries/link_proof.h"
#include "ledger/testing/linked_ledgers.h"

namespace holdfast::ledger::testing {

class MinedLedger {
  public:
    explicit MinedLedger(const chain::Genesis& genesis)
        : chain(genesis),
          id(chain::genesis_hash(genesis)),
          rules_(pow::rules_for(id, genesis.timestamp, genesis.pow)) {
        mine();  // creates the contract
    }

    /// Mines a block `after_ms` after the one before.
    Executed mine(std::vector<TransactionPtr> transactions = {}, uint64_t after_ms = 1000) {
        OrderedPayload payload = chain.payload(std::move(transactions));
        const auto parent = checkpoint();
        pow::HeaderVerifier header_verifier(rules_, parent);
        payload.time_ms = header_verifier.checkpoint().header.time_ms + after_ms;
        const Hash32 name = chain::header_hash(chain.ledger().head_block().header);
        pow::Sealed sealed{.payload = consensus::payload_digest(name.view(), payload.payload_hash),
                           .miner = {},
                           .time_ms = payload.time_ms,
                           .nonce = 0};
        while (!header_verifier.verify_next(sealed)) ++sealed.nonce;
        payload.checkpoint = encoded(header_verifier.checkpoint());
        Executed executed = chain.ledger().execute(payload);
        const uint64_t depth = chain.genesis().pow.final_depth;
        if (const Height head = chain.ledger().head(); head.value > depth)
            put_final(*chain.store, head - depth);
        return executed;
    }
    void mine_many(uint64_t blocks, uint64_t after_ms = 1000) {
        for (uint64_t i = 0; i < blocks; ++i) mine({}, after_ms);
    }
    /// Executes a call by an account in its own block. True if it succeeded.
    bool call(uint64_t from, Bytes data, uint64_t after_ms = 1000) {
        const Executed executed =
            mine({make_transaction({.from = from,
                                    .nonce = chain.account(account_address(from)).nonce,
                                    .to = links_address(),
                                    .data = std::move(data),
                                    .gas_limit = 4'000'000,
                                    .tip = {},
                                    .cap = {}},
                                   chain.genesis().chain_id)},
                 after_ms);
        return executed.receipts.size() == 1 && executed.receipts.front().success;
    }
    /// Proves a bundle in the state after a final block. The default is the newest possible one.
    [[nodiscard]] chain::StorageProof proof(const Hash32& bundle,
                                            std::optional<Height> height = {}) {
        const LedgerView reader = chain.reader();
        return pow_link_proof(reader, bundle, height.value_or(reader.final().previous())).value();
    }
    /// The headers with which another ledger can follow this one from a block on.
    [[nodiscard]] pow::HeaderChain run(Height after = {},
                                       size_t headers_max = pow::run_headers_max) {
        return confirming_work(chain.reader(), after, headers_max).value().run;
    }
    [[nodiscard]] std::optional<pow::Checkpoint> checkpoint() {
        const auto bytes = chain.reader().checkpoint(chain.ledger().head());
        return bytes && !bytes->empty() ? std::optional(decoded<pow::Checkpoint>(*bytes).value())
                                        : std::nullopt;
    }
    [[nodiscard]] const pow::Rules& rules() const { return rules_; }

    TestChain chain;
    Hash32 id;

  private:
    pow::Rules rules_;
};

}  // namespace holdfast::ledger::testing

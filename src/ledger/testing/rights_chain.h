// For tests: a ledger with free gas, and account 0 as its administrator.
#pragma once

#include "chain/members/approval.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/stamp.h"
#include "ledger/senders.h"
#include "ledger/simulate/simulate.h"
#include "ledger/testing/test_code.h"

namespace holdfast::ledger::testing {

inline constexpr uint64_t administrator = 0, stranger = 5, other = 6;

inline chain::Genesis free_genesis() {
    chain::Genesis genesis = make_genesis();
    genesis.rules = chain::newest_rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    return genesis;
}
inline chain::Genesis genesis_with_rights(Roles demanded = sender_role | deployer_role) {
    chain::Genesis genesis = free_genesis();
    genesis.alloc[rights_address()] = first_rights({account_address(administrator)}, demanded);
    return genesis;
}

/// Adds a salt, which may or may not be a valid stamp.
inline TransactionPtr with_salt(const TransactionPtr& plain, uint64_t from, const U256& salt) {
    auto stamped = std::make_shared<chain::RecoveredTransaction>(*plain);
    chain::Transaction& transaction = stamped->transaction;
    transaction.access_list = {
        {.address = rights_address(), .storage_keys = {Hash32{salt.to_big_endian()}}}};
    CHECK(chain::sign_transaction(transaction, secret_key(from)), "test keys are good");
    stamped->raw = chain::encode_transaction(transaction);
    stamped->hash = crypto::keccak256(stamped->raw);
    return stamped;
}
inline TransactionPtr with_stamp(const TransactionPtr& plain, uint64_t from,
                                 uint64_t hashes_per_gas) {
    U256 salt;
    const StampInput what{.chain_id = *plain->transaction.chain_id,
                          .sender = plain->sender,
                          .nonce = plain->transaction.nonce};
    CHECK(find_salt(what, plain->transaction.gas_limit, hashes_per_gas, 1 << 24, salt),
          "tests ask for little work");
    return with_salt(plain, from, salt);
}

struct RightsChain {
    explicit RightsChain(const chain::Genesis& genesis = genesis_with_rights()) : chain(genesis) {}

    [[nodiscard]] TransactionPtr make(uint64_t from, const std::optional<Address>& to,
                                      Bytes data = {}, uint64_t gas_limit = 1'000'000) const {
        return make_transaction({.from = from,
                                 .nonce = chain.account(account_address(from)).nonce,
                                 .to = to,
                                 .data = std::move(data),
                                 .gas_limit = gas_limit,
                                 .tip = {},
                                 .cap = {}});
    }
    /// Executes it in its own block. Returns why it was left out, or "reverted".
    std::string run(const TransactionPtr& transaction) {
        OrderedPayload payload = chain.payload({transaction});
        payload.time_ms += later_s * 1000;
        const Executed executed = chain.ledger().execute(payload);
        if (!executed.left_out.empty()) return describe(executed.left_out.front().reason);
        return executed.receipts.front().success ? "" : "reverted";
    }
    std::string pay(uint64_t from) { return run(make(from, plain_address(1), {}, 21'000)); }
    /// The same, with the contract's reason if it reverts.
    std::string call(uint64_t from, const Bytes& data) {
        const auto response =
            simulate(chain.reader(), chain.genesis(), chain.ledger().head(),
                     {.from = account_address(from), .to = rights_address(), .data = data});
        const std::string done = run(make(from, rights_address(), data));
        return done == "reverted" && response ? abi::decode_revert(response->output).value_or(done)
                                              : done;
    }
    /// The words that a view function returns.
    [[nodiscard]] std::vector<uint64_t> call_view(const Bytes& data) const {
        const auto response = simulate(chain.reader(), chain.genesis(), chain.reader().head(),
                                       {.to = rights_address(), .data = data});
        CHECK(response && response->success, "a view answers");
        std::vector<uint64_t> words;
        for (ByteView rest = response->output; !rest.empty(); rest = rest.subspan(abi::word_bytes))
            words.push_back(U256::from_big_endian(rest.first(abi::word_bytes))->low64());
        return words;
    }
    /// Appoints an administrator with the approvals of these operators.
    std::string appoint(uint64_t decision, uint64_t who, std::initializer_list<uint64_t> by) {
        const Address account = account_address(who);
        const Hash32 digest =
            chain::digest_of_text(appointment_text(chain.reader().genesis(), decision, account));
        std::vector<crypto::RecoverableSignature> approvals;
        for (const uint64_t one : by)
            approvals.push_back(crypto::sign(digest, secret_key(one)).value());
        return call(*by.begin(), encode_appoint(decision, account, approvals));
    }

    TestChain chain;
    uint64_t later_s = 0;
};

}  // namespace holdfast::ledger::testing

// Accounts and members for the ledger's tests, and what they sign.
#pragma once

#include <memory>

#include "base/check.h"
#include "chain/genesis/genesis.h"
#include "crypto/hash.h"
#include "ledger/ledger.h"

namespace holdfast::ledger::testing {

inline const U256 ether{1'000'000'000'000'000'000};
inline const U256 gwei{1'000'000'000};

inline crypto::SecretKey secret_key(uint64_t number) {
    crypto::SecretKey key;
    for (size_t i = 0; i < 8; ++i)
        key.bytes[31 - i] = static_cast<uint8_t>((number + 1) >> (8 * i));
    return key;
}
inline Address account_address(uint64_t number) {
    return crypto::address_of(crypto::public_key(secret_key(number)).value());
}
inline Address plain_address(uint64_t number) {
    Address address;
    address.bytes[0] = 0xaa;
    for (size_t i = 0; i < 8; ++i) address.bytes[19 - i] = static_cast<uint8_t>(number >> (8 * i));
    return address;
}

/// Member `id`, operated by account `id`.
inline chain::Member make_member(uint64_t id) {
    crypto::NodeSeed voting, transport;
    voting.bytes[0] = transport.bytes[0] = static_cast<uint8_t>(id);
    transport.bytes[1] = 1;
    return {.id = NodeId(id),
            .voting_key = crypto::NodeKey(voting).public_key(),
            .transport_key = crypto::NodeKey(transport).public_key(),
            .operator_account = account_address(id),
            .endpoint = "node" + std::to_string(id) + ".example:7000",
            .weight = 1};
}
inline crypto::NodeKey member_key(uint64_t id) {
    crypto::NodeSeed voting;
    voting.bytes[0] = static_cast<uint8_t>(id);
    return crypto::NodeKey(voting);
}

/// `accounts` accounts of 1000 ether, members 1..members.
inline chain::Genesis make_genesis(uint64_t accounts = 8, uint64_t members = 3) {
    chain::Genesis genesis;
    genesis.chain_id = 4242;
    genesis.timestamp = 1'700'000'000;
    for (uint64_t i = 0; i < accounts; ++i)
        genesis.alloc[account_address(i)].balance = ether * U256(1000);
    for (uint64_t id = 1; id <= members; ++id) genesis.members.members.push_back(make_member(id));
    return genesis;
}

struct TxFields {
    uint64_t from = 0;
    uint64_t nonce = 0;
    std::optional<Address> to;
    U256 value;
    Bytes data;
    uint64_t gas_limit = 21'000;
    U256 tip = gwei;
    U256 cap = gwei * U256(100);
};

inline TransactionPtr make_transaction(const TxFields& fields, uint64_t chain_id = 4242) {
    chain::Transaction transaction;
    transaction.type = chain::TxType::dynamic_fee;
    transaction.chain_id = chain_id;
    transaction.nonce = fields.nonce;
    transaction.max_priority_fee_per_gas = fields.tip;
    transaction.max_fee_per_gas = fields.cap;
    transaction.gas_limit = fields.gas_limit;
    transaction.to = fields.to;
    transaction.value = fields.value;
    transaction.data = fields.data;
    const auto signed_well = chain::sign_transaction(transaction, secret_key(fields.from));
    CHECK(signed_well.has_value(), "test keys are good");
    auto recovered = std::make_shared<chain::RecoveredTransaction>();
    recovered->raw = chain::encode_transaction(transaction);
    recovered->hash = crypto::keccak256(recovered->raw);
    recovered->sender = account_address(fields.from);
    recovered->transaction = std::move(transaction);
    return recovered;
}

}  // namespace holdfast::ledger::testing

// For tests of the parts that work with the pool of transactions.
#pragma once

#include "node/testing/part_test.h"

namespace holdfast::node::testing {

class PoolPartTest : public PartTest {
  protected:
    using PartTest::PartTest;
    using List = std::vector<TransactionPtr>;

    /// Has no valid signature, and so is cheap to make in large numbers. It is only for `submit`.
    static TransactionPtr unsigned_payment(uint64_t nonce, size_t raw_bytes = 100) {
        static const TransactionPtr model = payment(0, 0);
        auto made = std::make_shared<chain::RecoveredTransaction>(*model);
        made->transaction.nonce = nonce;
        made->raw = ledger::encode_number(nonce);
        made->raw.resize(raw_bytes);
        made->hash = crypto::keccak256(made->raw);
        return made;
    }
    static List payments(uint64_t count, uint64_t from = 1) {
        List all;
        for (uint64_t nonce = 0; nonce < count; ++nonce) all.push_back(payment(from, nonce));
        return all;
    }
    static Buffer payload_of(List transactions) {
        return make_buffer(
            chain::encode_payload(chain::Payload{.time_ms = 1'700'000'001'000,
                                                 .fee_recipient = ledger::testing::plain_address(7),
                                                 .transactions = std::move(transactions)}));
    }
    /// Returns the name of the error.
    std::string_view submit(const TransactionPtr& transaction, const SenderRead* sender = nullptr) {
        return error_of(intake_.submit(transaction, mempool::Admit::any, sender));
    }
    void submit_all(const List& transactions) {
        for (const TransactionPtr& one : transactions) EXPECT_EQ(submit(one), "");
    }
    /// Puts it into the pool as that of another node.
    void add_to_pool(const TransactionPtr& transaction) {
        EXPECT_TRUE(intake_.pool().add(transaction, context_.next_base_fee));
    }
    void gossip(const List& transactions, NodeId from = {}) {
        Transactions message;
        for (const TransactionPtr& one : transactions) message.raw.emplace_back(one->raw);
        intake_.on_gossip(message, from);
    }

    size_t admissions_ = 0;
    Intake intake_{context_, [this] { ++admissions_; }};
    Payloads::Find find_ = [this](const Hash32& hash) { return intake_.pool().find(hash); };
};

}  // namespace holdfast::node::testing

// For tests: a ledger that shows what a call of a native contract costs, logs and pays. Gas and
// logs are part of a block's hash, so they can never change under released rules.
#pragma once

#include <gtest/gtest.h>

#include "ledger/queries/state_at_head.h"
#include "ledger/testing/proposal_chain.h"

namespace holdfast::ledger::testing {

using Logs = std::vector<chain::Log>;

inline Hash32 topic_of(uint64_t number) {
    return abi::word_of(number);
}
inline Hash32 topic_of_account(uint64_t number) {
    return abi::word_of(account_address(number));
}
inline chain::Log event(const Address& contract, std::string_view signature, const Hash32& first,
                        const Hash32& second, const std::vector<U256>& words = {}) {
    abi::Encoder data;
    for (const U256& word : words) data.word(word);
    return {
        .address = contract, .topics = {abi::topic(signature), first, second}, .data = data.take()};
}

class TracedChain : public ProposalChain {
  public:
    explicit TracedChain(chain::Genesis genesis = under_rules(8))
        : ProposalChain(std::move(genesis)), rules(rules_of(chain.genesis(), genesis_hash)) {}

    /// Runs the call on the state of the head, and changes nothing in the ledger.
    RunResult trial(uint64_t from, const Address& to, const Bytes& data, const U256& value = {},
                    uint64_t gas_limit = 5'000'000) {
        const LedgerView reader = chain.reader();
        StateAtHead at(reader, next_block_context(reader));
        const Address caller = account_address(from);
        RunResult result =
            find_native(to, rules)->run(at.state, {caller, value, data, gas_limit}, rules);
        received = at.state.account(caller).balance + value - balance(caller);
        released = balance(to) + value - at.state.account(to).balance;
        return result;
    }
    std::string refusal(uint64_t from, const Address& to, const Bytes& data,
                        const U256& value = {}) {
        const RunResult result = trial(from, to, data, value);
        return result.success ? "" : abi::decode_revert(result.output).value_or("?");
    }
    /// Executes a call that succeeds, and returns its gas. It must fail with less gas, and with
    /// more or fewer arguments.
    uint64_t send(uint64_t from, const Address& to, const Bytes& data, const U256& value = {}) {
        Bytes other = data;
        other.resize(data.size() + abi::word_bytes);
        EXPECT_EQ(refusal(from, to, other, value), "malformed arguments");
        other.resize(data.size() - 1);
        EXPECT_EQ(refusal(from, to, other, value),
                  data.size() > 4 ? "malformed arguments" : unknown_function);
        const uint64_t gas = trial(from, to, data, value).gas_used;
        EXPECT_FALSE(trial(from, to, data, value, gas - 1).success);
        EXPECT_EQ(received, value) << "a call that fails moves no money";
        output = trial(from, to, data, value, gas).output;
        EXPECT_TRUE(call(from, to, data, value));
        return gas;
    }
    [[nodiscard]] const Logs& logs() const { return last.receipts.at(0).logs; }
    /// Of the last `send`.
    [[nodiscard]] std::vector<U256> words() const {
        abi::Decoder in(output);
        std::vector<U256> all(output.size() / abi::word_bytes);
        for (U256& word : all) word = in.number();
        return all;
    }
    U256 slot(const Address& contract, const Hash32& key) {
        const LedgerView reader = chain.reader();
        StateAtHead at(reader);
        return Storage(at.state, at.meter, contract).read(key);
    }

    Rules rules;  ///< for trials
    Bytes output;
    /// By the caller and from the contract, in the last trial. The call's own value is not counted.
    U256 received, released;
};
using Words = std::vector<U256>;

}  // namespace holdfast::ledger::testing

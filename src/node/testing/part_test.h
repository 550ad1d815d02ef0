// For tests of one part of a node: a context over a ledger in memory, without the other parts. The
// test executes the blocks, runs the lanes, and plays the peers.
#pragma once

#include "env/memory_pieces.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/testing/test_chain.h"
#include "node/testing/doubles_test.h"

namespace holdfast::node::testing {

using Numbers = std::vector<uint64_t>;

inline chain::Genesis five_members() {
    chain::Genesis genesis = ledger::testing::make_genesis(8, 5);
    genesis.rules = chain::newest_rules;
    return genesis;
}

/// The name of the error; empty if there is none.
template <class Value>
std::string_view error_of(const Result<Value>& result) {
    return result ? std::string_view{} : result.error().code.name;
}

/// The messages of one kind that a part has sent, and the receiver of each.
template <class Kind>
struct SentMessages {
    Numbers to;
    std::vector<Kind> messages;
    std::vector<Buffer> bytes;  ///< some messages point into them
};

class PartTest : public ::testing::Test, private Events {
  protected:
    explicit PartTest(const chain::Genesis& genesis = five_members())
        : chain_(genesis),
          context_{.config = {},
                   .ports = {transport_, lanes_, clock_, *chain_.store, journal_, *this, Logger{},
                             nullptr, &pieces_},
                   .instance = chain::genesis_hash(genesis),
                   .signing = std::make_unique<Signing>(lanes_, clock_, Logger{})} {
        be_node(1);
        see_head();
    }
    void be_node(uint64_t id) {
        crypto::NodeSeed seed;
        seed.bytes[0] = static_cast<uint8_t>(id);
        context_.config.self = NodeId(id);
        context_.config.voting_key = crypto::VotingKey(seed);
    }
    /// Does for the context what finality does after each block.
    void see_head() {
        const ledger::Ledger& now = chain_.ledger();
        context_.members = now.members();
        context_.head = now.head_block().header;
        context_.head_hash = now.head_block().hash;
        context_.rules = now.next_rules();
        context_.genesis = now.genesis();
        context_.next_base_fee = chain::next_base_fee(context_.head, now.genesis().fees);
    }
    ledger::Executed execute(std::vector<TransactionPtr> transactions = {}) {
        auto executed = chain_.ledger().execute(chain_.payload(std::move(transactions)));
        see_head();
        return executed;
    }
    static TransactionPtr payment(uint64_t from, uint64_t nonce, size_t data_bytes = 0) {
        return ledger::testing::make_transaction({.from = from,
                                                  .nonce = nonce,
                                                  .to = ledger::testing::plain_address(1),
                                                  .data = Bytes(data_bytes),
                                                  .gas_limit = 21'000 + 10 * data_bytes});
    }
    void set_meta(std::string_view key, uint64_t number) {
        chain_.store->write({{env::Column::meta, to_bytes(key), ledger::encode_number(number)}});
    }
    void run_lanes() {
        while (lanes_.run_any()) {
        }
    }
    /// Takes the messages of this kind off the wire.
    template <class Kind>
    SentMessages<Kind> sent() {
        SentMessages<Kind> found;
        for (const Wire::Item& item : std::exchange(wire_.items, {})) {
            const Message message = decode_message(*item.bytes).value();
            if (!std::holds_alternative<Kind>(message)) {
                wire_.items.push_back(item);
                continue;
            }
            found.to.push_back(item.to.value);
            found.messages.push_back(std::get<Kind>(message));
            found.bytes.push_back(item.bytes);
        }
        return found;
    }
    [[nodiscard]] std::optional<Instant> in(Duration time) const { return clock_.now() + time; }

    ledger::testing::TestChain chain_;
    FakeClock clock_;
    ManualLanes lanes_;
    Wire wire_;
    WireTransport transport_{wire_, NodeId(1)};
    env::MemoryDevice device_;
    journal::Journal journal_{device_};
    env::MemoryPieces pieces_;
    Context context_;

  private:
    void on_block(const std::shared_ptr<const ledger::Executed>& /*executed*/) override {}
    void on_peers(const PeerSet& /*peers*/) override {}
    void on_stopped(const Error& /*reason*/) override {}
};

}  // namespace holdfast::node::testing

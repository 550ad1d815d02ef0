// Contracts are created, destroyed and created again at the same few addresses: in one transaction,
// in one block, and after roll-backs and restarts. A simple model knows what each must hold.
#include "ledger/testing/rights_chain.h"
#include "ledger/testing/test_code.h"

namespace holdfast::ledger::recreated_contracts {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

const Address factory = plain_address(0xfac), heir = plain_address(0x4e1);
constexpr uint64_t salts = 3;

Bytes joined(std::initializer_list<Bytes> parts) {
    Bytes all;
    for (const Bytes& part : parts) append(all, part);
    return all;
}

/// Appends `then`, which runs only if the value on the stack is not zero.
void only_if(Bytes& code, const Bytes& then) {
    const auto after = static_cast<int>(code.size() + 4 + then.size());
    code = joined({code, assemble({Opcode::iszero, after, Opcode::jumpi}), then,
                   assemble({Opcode::jumpdest})});
}

/// Adds 1 to the slot, 100 for each earlier addition in this transaction.
Bytes count_in(int slot) {
    return assemble({slot, Opcode::sload, 1, Opcode::add, 0, Opcode::tload, 100, Opcode::mul,
                     Opcode::add, slot, Opcode::sstore, 0, Opcode::tload, 1, Opcode::add, 0,
                     Opcode::tstore});
}

/// It counts in slot 1 when it is created. A call counts in slot 2, and with data it destroys it.
Bytes child_init() {
    Bytes code = joined({count_in(2), assemble({Opcode::calldatasize})});
    only_if(code, assemble({heir, Opcode::selfdestruct}));
    const Bytes first = count_in(1);
    const auto size = static_cast<int>(code.size());
    const auto copy = [&](int from) {
        return assemble({size, from, 0, Opcode::codecopy, size, 0, Opcode::return_output});
    };
    return joined({first, copy(static_cast<int>(first.size() + copy(1).size())), code});
}

struct Order {
    uint64_t salt = 0;
    bool creates = false, calls = false, destroys = false, creates_again = false, reverts = false;
};

Address child_at(uint64_t salt) {
    const Bytes named = joined({{0xff},
                                to_bytes(factory.view()),
                                to_bytes(U256(salt).to_big_endian()),
                                to_bytes(crypto::keccak256(child_init()).view())});
    return Address::from(crypto::keccak256(named).view().last(Address::size_bytes)).value();
}

/// Its data: the child's address, the fields of an Order, and the code that creates the child.
Bytes factory_code() {
    constexpr int words = 7 * 32;
    const auto size = static_cast<int>(child_init().size());
    const auto word = [](int place) { return assemble({place * 32, Opcode::calldataload}); };
    const Bytes create = joined({word(1), assemble({size, 0, 0, Opcode::create2, Opcode::pop})});
    const auto call = [&](int data_bytes) {
        return joined({assemble({0, 0, data_bytes, 0, 0}), word(0),
                       assemble({Opcode::gas, Opcode::call, Opcode::pop})});
    };
    Bytes code = assemble({size, words, 0, Opcode::calldatacopy});
    int place = 2;
    for (const Bytes& act : {create, call(0), call(1), create, assemble({0, 0, Opcode::revert})}) {
        append(code, word(place++));
        only_if(code, act);
    }
    return code;
}

struct Child {
    bool exists = false;
    uint64_t created = 0, called = 0, balance = 0;
};

struct Model {
    void apply(const Order& order) {
        if (order.reverts) return;
        Child& child = children[order.salt];
        uint64_t counts = 0;
        const bool is_new = order.creates && !child.exists;
        if (is_new) create(child, counts);
        if (order.calls && child.exists) child.called += 1 + 100 * counts++;
        const bool is_destroyed = order.destroys && child.exists;
        if (is_destroyed) {
            child.called += 1 + 100 * counts++;
            inherited += std::exchange(child.balance, 0);
        }
        if (order.creates_again && !child.exists) create(child, counts);
        // Only in the transaction that created it, and only at its end. [EIP-6780]
        if (is_destroyed && is_new) child = {};
    }
    static void create(Child& child, uint64_t& counts) {
        child.exists = true;
        child.created += 1 + 100 * counts++;
    }

    std::array<Child, salts> children{};
    uint64_t inherited = 0, nonce = 0;
};

TransactionPtr random_transaction(Random& random, Model& model) {
    const uint64_t salt = random.below(salts);
    TxFields fields{
        .nonce = model.nonce++, .to = factory, .gas_limit = 9'000'000, .tip = {}, .cap = {}};
    if (!model.children[salt].exists && random.chance(1, 5)) {
        fields.to = child_at(salt);
        fields.value = U256(7);
        model.children[salt].balance += 7;
        return make_transaction(fields);
    }
    // A failed creation takes nearly all gas, so nothing but the end follows the second one.
    const Order order{.salt = salt,
                      .creates = !model.children[salt].exists && random.chance(5, 6),
                      .calls = random.chance(1, 2),
                      .destroys = random.chance(5, 6),
                      .creates_again = random.chance(1, 10),
                      .reverts = random.chance(1, 6)};
    model.apply(order);
    fields.data = call_data_for(child_at(salt), to_bytes(U256(salt).to_big_endian()));
    for (const bool flag :
         {order.creates, order.calls, order.destroys, order.creates_again, order.reverts})
        append(fields.data, U256(flag ? 1 : 0).to_big_endian());
    append(fields.data, child_init());
    return make_transaction(fields);
}

void expect_as_model(const LedgerView& reader, Height height, const Model& model) {
    for (uint64_t salt = 0; salt < salts; ++salt) {
        const Child& child = model.children[salt];
        const Address at = child_at(salt);
        const chain::Account account = reader.account(at, height).value();
        const auto slot = [&](uint64_t key) {
            return reader.slot(at, {U256(key).to_big_endian()}, height).value().low64();
        };
        EXPECT_EQ(std::tuple(account.nonce == 1, slot(1), slot(2), account.balance.low64()),
                  std::tuple(child.exists, child.created, child.called, child.balance));
        EXPECT_EQ(reader.code(at, height).value().empty(), !child.exists);
        EXPECT_EQ(account.storage_root == chain::new_account().storage_root, !child.exists);
    }
    EXPECT_EQ(reader.account(heir, height).value().balance, U256(model.inherited));
}

TEST(RecreatedContracts, AContractStartsEmptyAtAnAddressThatWasUsedBefore) {
    chain::Genesis genesis = free_genesis();
    genesis.gas_limit = 100'000'000;
    genesis.alloc[factory] = {.nonce = 1, .code = factory_code()};
    for (uint64_t seed = 1; seed <= 15 && !HasFailure(); ++seed) {
        SCOPED_TRACE(seed);
        Random random(seed);
        TestChain chain(genesis);
        std::vector<Model> after{Model{}};  // by height
        for (int step = 0; step < 25 && !HasFailure(); ++step) {
            Model model = after.back();
            std::vector<TransactionPtr> transactions(random.between(1, 4));
            for (TransactionPtr& one : transactions) one = random_transaction(random, model);
            ASSERT_TRUE(chain.execute(transactions).left_out.empty());
            after.push_back(model);
            if (random.chance(1, 4)) {
                after.resize(random.between(std::max<size_t>(after.size(), 5) - 4, after.size()));
                ASSERT_TRUE(chain.ledger().roll_back(Height(after.size() - 1)));
            }
            if (random.chance(1, 8)) chain.reopen();
            for (const size_t height : {after.size() - 1, random.below(after.size())})
                expect_as_model(chain.reader(), Height(height), after[height]);
        }
        chain.certify_all();
        chain.expect_sound();
    }
}

}  // namespace
}  // namespace holdfast::ledger::recreated_contracts

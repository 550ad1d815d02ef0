// For tests: a ledger for readers only, with data for every method to show, and the $placeholders
// that stand for this data in a table of calls ($balance).
#pragma once

#include <map>

#include "api/testing/test_backend.h"
#include "api/wire/pass.h"
#include "chain/members/fault_report.h"
#include "chain/transactions/contract_address.h"
#include "ledger/contracts/faults/fault_reports.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/testing/linked_ledgers.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::api::testing {

class PopulatedLedger {
  public:
    /// In slot 0 of two contracts. One logs it, pays this amount to an account, reads the slot with
    /// this number, and returns it. The other reverts with it.
    static constexpr uint64_t kept = 0x5ec2e7c0de11;
    static constexpr uint64_t riches = 0xba1a2ce5ec2e7, nonce = 0x20ce5, base_fee = 0x5feefee50;
    static constexpr uint64_t payer = led::administrator;

    /// `backend` is new, and has the genesis of make_genesis.
    explicit PopulatedLedger(TestBackend& backend) : backend_(backend) {
        backend_.mines_at_once = true;
        backend_.mine();  // creates the native contracts
        call_contracts();
        add_link_and_report();
        change_members();
        // An earlier nonce is missing, so it stays in the pool.
        backend_.submit(led::make_transaction({.from = led::stranger, .nonce = 3, .to = payee}),
                        {});
    }

    /// Replaces each $placeholder with its present value. Unknown ones stay as they are.
    std::string fill(std::string_view text) {
        placeholders["head"] = quantity(backend_.reader().head().value);
        if (text.contains("$signed")) placeholders["signed"] = sign_call();
        std::string filled;
        while (!text.empty()) {
            const size_t begin = std::min(text.find('$'), text.size());
            filled.append(text.substr(0, begin));
            text.remove_prefix(std::min(begin + 1, text.size()));
            if (text.empty()) break;
            const size_t end =
                std::min(text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_"), text.size());
            const std::string name(text.substr(0, end));
            filled.append(placeholders.contains(name) ? placeholders[name] : "$" + name);
            text.remove_prefix(end);
        }
        return filled;
    }
    void add_log() { run(payer, probe_contract, {}); }
    /// A pass of an account with every role.
    [[nodiscard]] std::string pass() const {
        return to_token(
            sign_pass(backend_.genesis_hash(), UINT32_MAX, led::secret_key(payer)).value());
    }

    /// What a client without the right to read must not find. No request contains any of it.
    static constexpr std::array planted{"$kept",    "$data", "$payee",    "$balance",
                                        "$decimal", "$fee",  "$newcomer", "$other"};
    std::map<std::string, std::string> placeholders{
        {"kept", fmt::format("{:x}", kept)},
        {"data", "f00dfeed"},
        {"payee", to_hex(payee.view())},
        {"balance", fmt::format("{:x}", riches)},
        {"decimal", std::to_string(riches)},
        {"nonce", quantity(nonce)},
        {"fee", fmt::format("{:x}", base_fee)},
        {"rich", hex(rich)},
        {"teller", hex(probe_contract)},
        {"refuser", hex(refuser)},
        {"payer", hex(led::account_address(payer))},
        {"waiting", hex(led::account_address(led::stranger))}};

    static chain::Genesis make_genesis() {
        using enum evm::Opcode;
        chain::Genesis genesis = led::genesis_with_rights(ledger::reader_role);
        genesis.fees.base_fee_initial = U256(base_fee);
        genesis.fees.base_fee_fixed = true;
        const std::map<Hash32, Hash32> storage{{Hash32{}, Hash32{U256(kept).to_big_endian()}}};
        const auto log1 = static_cast<evm::Opcode>(static_cast<int>(log0) + 1);
        genesis.alloc[rich] = {.balance = U256(riches), .nonce = nonce, .code = {}, .storage = {}};
        genesis.alloc[probe_contract] = {
            .balance = led::ether,
            .nonce = 1,
            .code = led::assemble(
                {0, sload, dup1, 0, mstore, dup1,  sload, pop,  32, 0, log1,         0,
                 0, 0,     0,    0, sload,  payee, gas,   call, 32, 0, return_output}),
            .storage = storage};
        genesis.alloc[refuser] = {.balance = {},
                                  .nonce = 1,
                                  .code = led::assemble({0, sload, 0, mstore, 32, 0, revert}),
                                  .storage = storage};
        return genesis;
    }

  private:
    static std::string hex(const auto& fixed) { return to_hex0x(fixed.view()); }
    static std::string quantity(uint64_t number) { return fmt::format("0x{:x}", number); }

    /// Sends a transaction in its own block.
    ledger::TransactionPtr run(uint64_t from, const std::optional<Address>& to, Bytes data) {
        const auto sent = make(from, to, std::move(data));
        backend_.submit(sent, [](const Status& status) { EXPECT_TRUE(status); });
        return sent;
    }
    ledger::TransactionPtr make(uint64_t from, const std::optional<Address>& to, Bytes data) {
        const uint64_t next = backend_.reader().account_at_head(led::account_address(from)).nonce;
        return led::make_transaction({.from = from,
                                      .nonce = next,
                                      .to = to,
                                      .data = std::move(data),
                                      .gas_limit = 4'000'000});
    }
    void call_contracts() {
        const auto called = run(payer, probe_contract, from_hex(placeholders["data"]).value());
        const Height height = backend_.reader().head();
        placeholders["tx"] = hex(called->hash);
        placeholders["block"] = quantity(height.value);
        placeholders["block_hash"] = hex(backend_.reader().block_hash(height).value());
        placeholders["reverted"] = hex(run(payer, refuser, {})->hash);
        const auto making = run(payer, std::nullopt, led::creation_of(led::counter));
        placeholders["making"] = hex(making->hash);
        placeholders["made"] =
            hex(chain::contract_address(making->sender, making->transaction.nonce));
    }
    /// Adds a second ledger, to which all accounts now belong, and a report of a silent member.
    void add_link_and_report() {
        chain::Genesis second = led::free_genesis();
        second.parameters.part = 1;
        const Hash32 here = backend_.genesis_hash(), there = chain::genesis_hash(second);
        placeholders["other"] = to_hex(there.view());
        run(payer, ledger::links_address(),
            ledger::encode_admit(chain::encode_genesis(second), {}));

        const ledger::PartitionMap spread{.number = 1, .parts = {{here, 0}, {there, 1}}};
        const Hash32 text = chain::digest_of_text(ledger::spread_text(spread));
        run(payer, ledger::links_address(),
            ledger::encode_spread(spread, {crypto::sign(text, led::secret_key(1)).value(),
                                           crypto::sign(text, led::secret_key(2)).value()}));

        const Address owner = led::account_address(payer);
        const chain::Bundle bundle{.deadline = backend_.genesis().timestamp + 3600,
                                   .salt = 1,
                                   .moves = {{.from_ledger = here,
                                              .from = owner,
                                              .to_ledger = there,
                                              .to = owner,
                                              .asset = here,
                                              .amount = U256(kept)}}};
        placeholders["bundle"] = hex(bundle.name());
        run(payer, ledger::links_address(), ledger::encode_begin(bundle));

        const chain::FaultReport silent{.about = NodeId(3)};
        const auto member_signature = [&](uint64_t id) {
            return chain::sign(silent, led::member_key(id), NodeId(id), here);
        };
        run(payer, ledger::validators_address(),
            ledger::encode_report(silent, std::array{member_signature(1), member_signature(2)}));
    }
    void change_members() {
        const chain::Member newcomer = led::make_member(9);
        placeholders["newcomer"] = to_hex(newcomer.voting_key.view());
        for (const uint64_t by : {1U, 2U})
            run(by, ledger::validators_address(), ledger::encode_add_member(newcomer));
        const ledger::LedgerView now = backend_.reader();
        const chain::Arrival arrival{
            .id = newcomer.id, .height = now.head(), .block = now.block_hash(now.head()).value()};
        run(payer, ledger::validators_address(),
            ledger::encode_arrive(
                arrival, chain::sign(arrival, led::member_key(9), backend_.genesis_hash())));
        for (Height height(1); height <= backend_.reader().head(); ++height)
            backend_.certify(height);
    }
    std::string sign_call() {
        const auto call = make(payer, probe_contract, {});
        placeholders["sent"] = hex(call->hash);
        return to_hex0x(call->raw);
    }

    static inline const Address rich = led::plain_address(0x11c4),
                                payee = led::plain_address(0x9a7ee),
                                probe_contract = led::plain_address(0x7e11e4),
                                refuser = led::plain_address(0x4ef05e4);
    TestBackend& backend_;
};

}  // namespace holdfast::api::testing

// For tests: the links contract on a state of plain maps, without blocks or transactions. A call
// takes microseconds, a copy of the ledger is a backup, and its only member signs any statement.
#pragma once

#include <map>

#include "chain/genesis/genesis_encoding.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_stock.h"
#include "ledger/contracts/members/validators.h"
#include "ledger/state/journaled_state.h"
#include "ledger/testing/test_cast.h"

namespace holdfast::ledger::testing {

class BareLedger final : private StateSource {
  public:
    static constexpr uint64_t start_time = 1'700'000'000, first_balance = 1000;
    static inline const Address alice = plain_address(1), bob = plain_address(2),
                                relayer = plain_address(3);

    /// Alice and Bob have `first_balance` each. `number` is also the ledger's number as a part.
    BareLedger(uint64_t number, chain::RuleSet set) : genesis(make_genesis(0, 1)) {
        genesis.parameters.part = number;
        genesis.rules = set;
        id = chain::genesis_hash(genesis);
        rules = rules_of(genesis, id);
        edit([&](Host& host) {
            store_genesis_members(host, genesis.members);
            for (const Address& owner : {alice, bob}) host.add_balance(owner, first_balance);
        });
    }

    /// Returns the reason if the call reverts. `result` and `logs` have the rest.
    std::string call(const Address& caller, const Bytes& data, uint64_t gas = 4'000'000) {
        edit([&](Host& host) {
            result = call_links(host, {.caller = caller, .data = data, .gas = gas}, rules);
        });
        return result.success ? "" : abi::decode_revert(result.output).value_or("out of gas");
    }
    /// Changes the state in a block of its own.
    void edit(const std::function<void(Host&)>& change) {
        JournaledState state(*this, {.number = ++height, .timestamp = now, .base_fee = base_fee});
        change(state);
        logs = state.end_transaction();
        for (const auto& [address, entry] : state.accounts()) accounts_[entry.key] = entry.now;
        codes_.insert(state.new_code().begin(), state.new_code().end());
        for (const auto& [address, slots] : state.slots())
            for (const auto& [key, entry] : slots) {
                if (entry.now == entry.before) continue;
                const Hash32 owner = crypto::keccak256(address.view());
                accounts_[owner].storage_root = owner;  // any root but that of the empty trie
                slots_[{owner, entry.hashed_key}] = entry.now;
            }
    }
    void put(const Hash32& key, const U256& value) {
        edit([&](Host& host) { host.set_storage(links_address(), key, value); });
    }
    std::string admit(const BareLedger& other, const U256& allowance = {}) {
        return call(relayer, encode_admit(chain::encode_genesis(other.genesis), allowance));
    }
    /// Makes this a later ledger of the family of `first`.
    void join_family(const BareLedger& first, const U256& reserve) {
        put(family_slot(), abi::number_of(first.id));
        edit([&](Host& host) { host.add_balance(links_address(), reserve); });
    }

    U256 slot(const Hash32& key) {
        return slot(crypto::keccak256(links_address().view()), crypto::keccak256(key.view()));
    }
    chain::Account account(const Address& owner) {
        return account(crypto::keccak256(owner.view()));
    }
    U256 money(const Address& owner) { return account(owner).balance; }
    U256 tokens(const Hash32& asset, const Address& owner) {
        return slot(token_slot(asset, owner));
    }
    StatusRecord record(const chain::Bundle& bundle) {
        return decode_status(slot(status_slot(bundle.name())));
    }
    /// A hash of all balances, nonces, code and slots.
    [[nodiscard]] Hash32 state_hash() const {
        ByteWriter all;
        for (const auto& [key, one] : accounts_)
            if (!one.is_empty()) all(key, one.nonce, one.balance, one.code_hash);
        for (const auto& [key, value] : slots_)
            if (!value.is_zero()) all(key.first, key.second, value);
        return crypto::sha256(all.take());
    }

    /// A move of this ledger's own money from Alice here to Bob there.
    [[nodiscard]] chain::Move pays(const BareLedger& there, const U256& amount) const {
        return {id, alice, there.id, bob, id, amount};
    }
    /// The true statement about the bundle.
    chain::StorageProof proof(const chain::Bundle& bundle) {
        return statement(bundle, record(bundle), now);
    }
    /// A valid proof that this ledger had that record at that time, whether it had or not.
    [[nodiscard]] chain::StorageProof statement(const chain::Bundle& bundle,
                                                const StatusRecord& claimed, uint64_t time) const {
        chain::StorageProof proof{.members = genesis.members};
        chain::Account contract = chain::new_account();
        if (claimed != StatusRecord{}) {
            chain::rlp::Encoder value;
            value.number(encode_status(claimed));
            contract.storage_root =
                root_of_one(status_slot(bundle.name()).view(), value.take(), proof.slot_proof);
        }
        chain::Header header{.number = height.next(), .timestamp = time};
        header.state_root = root_of_one(links_address().view(), chain::encode_account(contract),
                                        proof.account_proof);
        chain::put_extra(header, {.next_rules = rules.set}, rules.set);
        proof.block = certify(header);
        return proof;
    }
    [[nodiscard]] chain::CertifiedHeader certify(const chain::Header& header) const {
        static const crypto::NodeKey key = member_key(1);
        const auto signed_block = chain::attest(key, NodeId(1), id, genesis.members.epoch,
                                                header.number, chain::header_hash(header));
        return {.header = header, .signatures = {{NodeId(1), signed_block.signature}}};
    }
    /// The approval of the only operator.
    static std::vector<crypto::RecoverableSignature> approve(const std::string& text) {
        return {crypto::sign(chain::digest_of_text(text), secret_key(1)).value()};
    }

    /// The steps that a relayer sends here, with the true statement of `peer`.
    std::string prepare(const chain::Bundle& bundle, BareLedger& peer) {
        return call(relayer, encode_prepare(bundle, peer.proof(bundle)));
    }
    std::string vote(const chain::Bundle& bundle, BareLedger& peer) {
        return call(relayer, encode_vote(peer.id, bundle, peer.proof(bundle)));
    }
    std::string finish(const chain::Bundle& bundle, BareLedger& peer) {
        return call(relayer, encode_finish(bundle, peer.proof(bundle)));
    }
    std::string acknowledge(const chain::Bundle& bundle, BareLedger& peer) {
        return call(relayer, encode_acknowledge(peer.id, bundle, peer.proof(bundle)));
    }

    chain::Genesis genesis;
    Hash32 id;
    Rules rules;
    Height height;
    uint64_t now = start_time;
    U256 base_fee;
    RunResult result;              ///< of the last call
    std::vector<chain::Log> logs;  ///< of the last call

  private:
    /// The root of a trie with a single leaf, which is also the whole proof.
    static Hash32 root_of_one(ByteView key, Bytes value, chain::TriePath& proof) {
        const chain::TrieUpdate trie =
            chain::update_trie([](ByteView) { return Buffer(); },
                               {{.key = crypto::keccak256(key), .value = std::move(value)}});
        proof = {trie.nodes.front().now.value()};
        return trie.root;
    }
    chain::Account account(const Hash32& key) override {
        return accounts_.contains(key) ? accounts_[key] : chain::new_account();
    }
    U256 slot(const Hash32& owner, const Hash32& key) override {
        const auto found = slots_.find({owner, key});
        return found == slots_.end() ? U256{} : found->second;
    }
    Bytes code(const Hash32& code_hash) override { return codes_[code_hash]; }

    std::map<Hash32, chain::Account> accounts_;
    std::map<std::pair<Hash32, Hash32>, U256> slots_;
    std::map<Hash32, Bytes> codes_;
};

}  // namespace holdfast::ledger::testing

// For tests that watch or change what an execution asks of the state: forwards everything to the
// state itself.
#pragma once

#include "ledger/state/journaled_state.h"

namespace holdfast::evm {

class ForwardingHost : public Host {
  public:
    explicit ForwardingHost(ledger::JournaledState& state) : state_(state) {}

    [[nodiscard]] const BlockContext& block() const override { return state_.block(); }
    const chain::Account& account(const Address& address) override {
        return state_.account(address);
    }
    Bytes code(const Address& address) override { return state_.code(address); }
    U256 storage(const Address& address, const Hash32& key) override {
        return state_.storage(address, key);
    }
    void set_nonce(const Address& address, uint64_t nonce) override {
        state_.set_nonce(address, nonce);
    }
    void add_balance(const Address& address, const U256& amount) override {
        state_.add_balance(address, amount);
    }
    void take_balance(const Address& address, const U256& amount) override {
        state_.take_balance(address, amount);
    }
    void set_storage(const Address& address, const Hash32& key, const U256& value) override {
        state_.set_storage(address, key, value);
    }
    void set_code(const Address& address, Bytes code) override {
        state_.set_code(address, std::move(code));
    }
    void emit(chain::Log log) override { state_.emit(std::move(log)); }
    U256 original_storage(const Address& address, const Hash32& key) override {
        return state_.original_storage(address, key);
    }
    bool access(const Address& address) override { return state_.access(address); }
    bool access(const Address& address, const Hash32& key) override {
        return state_.access(address, key);
    }
    U256 transient(const Address& address, const Hash32& key) override {
        return state_.transient(address, key);
    }
    void set_transient(const Address& address, const Hash32& key, const U256& value) override {
        state_.set_transient(address, key, value);
    }
    [[nodiscard]] uint64_t refund() const override { return state_.refund(); }
    void set_refund(uint64_t gas) override { state_.set_refund(gas); }
    void note_created(const Address& address) override { state_.note_created(address); }
    bool is_created(const Address& address) override { return state_.is_created(address); }
    void remove_created(const Address& address) override { state_.remove_created(address); }
    [[nodiscard]] size_t snapshot() const override { return state_.snapshot(); }
    void revert_to(size_t snapshot) override { state_.revert_to(snapshot); }

  protected:
    ledger::JournaledState& state() { return state_; }

  private:
    ledger::JournaledState& state_;
};

}  // namespace holdfast::evm

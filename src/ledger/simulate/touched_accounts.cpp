// A failed call touches nothing, with one exception that mainnet needs.
#include "ledger/simulate/touched_accounts.h"

namespace holdfast::ledger {
namespace {

/// In block 2,675,119 of mainnet, a call to this precompiled contract ran out of gas. All clients
/// deleted its empty account nevertheless, so that is the rule. [YP §K.1]
constexpr Address ripemd{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 3}};

bool has_started(evm::Exit exit) {
    return exit != evm::Exit::too_deep && exit != evm::Exit::too_little_money &&
           exit != evm::Exit::nonce_max;
}

}  // namespace

void TouchedAccounts::add(const Touch& touch) {
    all_.push_back(touch);
    ++times_[touch.address];
}

void TouchedAccounts::apply_touches(const Address& beneficiary, chain::Revision revision) {
    const bool creates = revision < chain::Revision::spurious_dragon;
    state_.touch(beneficiary, creates);
    for (const Touch& touch : all_) state_.touch(touch.address, creates);
    if (has_failed_in_ripemd_ && !creates) state_.touch(ripemd, false);
    for (const Touch& touch : all_)
        if (touch.is_end) state_.touch(touch.address, false);
}

void TouchedAccounts::begin_call(const evm::Message& message) {
    begun_.push_back(all_.size());
    if (message.kind == evm::CallKind::call || message.kind == evm::CallKind::staticcall)
        add({message.recipient});
    if (other_ != nullptr) other_->begin_call(message);
}

void TouchedAccounts::end_call(const evm::Result& result) {
    while (!result.success() && all_.size() > begun_.back()) {
        const Address& address = all_.back().address;
        has_failed_in_ripemd_ |= address == ripemd && has_started(result.exit);
        if (--times_[address] == 0) times_.erase(address);
        all_.pop_back();
    }
    begun_.pop_back();
    if (result.success() && !result.created.is_zero()) add({result.created});
    if (other_ != nullptr) other_->end_call(result);
}

void TouchedAccounts::emit(const chain::Log& log) {
    if (other_ != nullptr) other_->emit(log);
}

void TouchedAccounts::destroy(const Address& address, const Address& heir, const U256& balance) {
    add({heir});
    add({address, true});
    if (other_ != nullptr) other_->destroy(address, heir, balance);
}

bool TouchedAccounts::follows_steps() const {
    return other_ != nullptr && other_->follows_steps();
}

void TouchedAccounts::begin_step(const evm::Frame& frame) {
    if (other_ != nullptr) other_->begin_step(frame);
}

void TouchedAccounts::end_step(const evm::Frame& frame, evm::Exit exit) {
    if (other_ != nullptr) other_->end_step(frame, exit);
}

bool TouchedAccounts::exists(const Address& address) {
    return times_.contains(address) || state_.exists(address);
}

}  // namespace holdfast::ledger

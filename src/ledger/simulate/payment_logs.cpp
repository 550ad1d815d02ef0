// Reverting a call also removes its logs from the state. So a payment is a marker among them until
// the transaction ends.
#include "ledger/simulate/payment_logs.h"

#include "base/check.h"
#include "crypto/hash.h"
#include "ledger/contracts/abi.h"

namespace holdfast::ledger {
namespace {

/// More topics than code can give a log, so that no other log looks like a marker.
constexpr size_t topics_of_marker = chain::log_topics_max + 1;

/// The address for money as a token. [EIP-7528]
Address money() {
    Address address;
    address.bytes.fill(0xee);
    return address;
}

}  // namespace

void PaymentLogs::note(const Payment& payment) {
    if (!is_wanted_ || payment.value.is_zero()) return;
    const Hash32 index{U256(payments_.size()).to_big_endian()};
    payments_.push_back(payment);
    numbers_.push_back(next_++);
    host_.emit(
        {.address = money(), .topics = std::vector<Hash32>(topics_of_marker, index), .data = {}});
}

void PaymentLogs::begin_call(const evm::Message& message) {
    const size_t before = payments_.size();
    const bool pays = message.kind == evm::CallKind::call || evm::is_creation(message.kind);
    if (pays) note({.from = message.caller, .to = message.recipient, .value = message.value});
    open_.push_back({.payment = payments_.size() > before ? std::optional(before) : std::nullopt,
                     .logs_before = numbers_.size()});
}

// The marker was emitted before the call's snapshot, so a failed call does not remove it.
void PaymentLogs::end_call(const evm::Result& result) {
    CHECK(!open_.empty(), "each call that ends has begun");
    if (!result.success()) numbers_.resize(open_.back().logs_before);
    if (const auto payment = open_.back().payment) {
        if (!result.success()) payments_[*payment].is_undone = true;
        if (result.created != Address{}) payments_[*payment].to = result.created;
    }
    open_.pop_back();
    if (open_.empty()) result_ = result;
}

void PaymentLogs::destroy(const Address& address, const Address& heir, const U256& balance) {
    note({.from = address, .to = heir, .value = balance});
}

// Other clients also number logs that were reverted. Logs of native contracts are not traced: with
// any of these, only the remaining logs are numbered.
std::vector<SimulatedLog> PaymentLogs::finish(std::vector<chain::Log>& logs) {
    static const Hash32 transfer = crypto::keccak256(view_of("Transfer(address,address,uint256)"));
    const bool has_seen_all = numbers_.size() == logs.size();
    std::vector<SimulatedLog> all;
    for (size_t i = 0; i < logs.size(); ++i) {
        const chain::Log& log = logs[i];
        const uint64_t number = has_seen_all ? numbers_[i] : first_ + all.size();
        if (log.topics.size() < topics_of_marker) {
            all.push_back({log, number});
            continue;
        }
        const auto index = U256::from_big_endian(log.topics.front().view());
        const Payment& payment = payments_.at(index.value().low64());
        if (payment.is_undone) continue;
        all.push_back({{.address = log.address,
                        .topics = {transfer, abi::word_of(payment.from), abi::word_of(payment.to)},
                        .data = to_bytes(Hash32{payment.value.to_big_endian()}.view())},
                       number});
    }
    if (!has_seen_all) next_ = first_ + all.size();
    std::erase_if(logs,
                  [](const chain::Log& log) { return log.topics.size() == topics_of_marker; });
    return all;
}

}  // namespace holdfast::ledger

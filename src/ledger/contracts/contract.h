// Shared by the native contracts: addresses, gas prices, metered storage, and the dispatch of a
// call to its function.
#pragma once

#include <functional>
#include <span>

#include "ledger/contracts/abi.h"
#include "ledger/state/host.h"
#include "ledger/state/rules.h"

namespace holdfast::ledger {

/// 0x...486f6c6400000001: "Hold", then 1 for the validators contract, 2 staking, 3 faults, 4 links.
Address native_address(uint8_t number);
Address validators_address();
Address staking_address();
Address faults_address();
Address links_address();

/// The price of a call in addition to the transaction's intrinsic gas. It is high enough that a
/// block's gas limit bounds its work, and simple enough for a short list. A log costs its base and
/// a price for each byte.
namespace contract_gas {
inline constexpr uint64_t call = 2'000;
inline constexpr uint64_t slot_read = 200;
inline constexpr uint64_t slot_write = 5'000;  ///< only if the value changes
inline constexpr uint64_t log_base = 1'500;
inline constexpr uint64_t log_byte = 8;
/// Checking an Ed25519 signature: twice the EVM's price for one of secp256k1.
inline constexpr uint64_t signature = 6'000;
/// For each word of input that is decoded and hashed: the EVM's price for SHA-256.
inline constexpr uint64_t input_word = 12;
/// Checking the proof of work of a header.
inline constexpr uint64_t sealed_header = 500;
}  // namespace contract_gas

/// The contracts' code for eth_getCode: one INVALID instruction, because they run natively.
inline constexpr std::array<uint8_t, 1> native_code_marker{0xfe};

/// For a contract that came with later rules: it exists from the first block under them.
void put_native_code(Host& host, const Address& contract);

/// False: `from` has too little, and nothing changes.
[[nodiscard]] inline bool move_money(Host& host, const Address& from, const Address& to,
                                     const U256& amount) {
    if (host.account(from).balance < amount) return false;
    host.take_balance(from, amount);
    host.add_balance(to, amount);
    return true;
}

/// The result of a call. Its intrinsic gas is not included.
struct RunResult {
    bool success = false;
    uint64_t gas_used = 0;
    Bytes output;  ///< or the revert data
};

/// Gas of one call. After it runs out, reads return zero, writes do nothing, and the call must
/// fail.
class Meter {
  public:
    explicit Meter(uint64_t gas) : gas_left_(gas) {}
    void charge(uint64_t gas);
    [[nodiscard]] bool out_of_gas() const { return out_of_gas_; }
    [[nodiscard]] uint64_t gas_left() const { return gas_left_; }

  private:
    uint64_t gas_left_;
    bool out_of_gas_ = false;
};
/// For work of the ledger itself, at the end of a block.
inline constexpr uint64_t unlimited_gas = UINT64_MAX;

/// A contract's slots and logs. Each access costs gas.
class Storage {
  public:
    Storage(Host& host, Meter& meter, const Address& contract)
        : host_(host), meter_(meter), contract_(contract) {}
    U256 read(const Hash32& key);
    void write(const Hash32& key, const U256& value);
    void emit(std::string_view event, const Hash32& first, const Hash32& second, Bytes data);
    [[nodiscard]] bool out_of_gas() const { return meter_.out_of_gas(); }
    Host& host() { return host_; }
    Meter& meter() { return meter_; }

  private:
    Host& host_;
    Meter& meter_;
    Address contract_;
};

/// {area, 7 zero bytes, high (8, big-endian), low (8), 6 zero bytes, field (2)}. Keys are not
/// hashes, so a proof of a slot needs no preimages.
Hash32 slot_key(uint8_t area, uint64_t high, uint64_t low, uint16_t field);
inline Hash32 slot_key(uint8_t area, uint64_t index, uint16_t field) {
    return slot_key(area, 0, index, field);
}
/// {area, account (20), number (8), a zero byte, field (2)}
Hash32 account_slot_key(uint8_t area, const Address& account, uint64_t number, uint16_t field);
/// {area, the start of the hash (29), field (2)}
Hash32 hashed_slot(uint8_t area, const Hash32& hash, uint16_t field = 0);
inline uint16_t field_after(uint16_t first, size_t offset) {
    return static_cast<uint16_t>(first + offset);
}

/// Reads a contract's storage without a price.
using ReadSlot = std::function<U256(const Hash32& key)>;

struct NativeCall {
    Address caller;
    U256 value;
    ByteView data;
    uint64_t gas = 0;
};

/// Why a call reverts; null if it does not.
using Reason = std::optional<std::string_view>;
inline constexpr std::string_view unknown_function = "unknown function";

/// A function of a contract. `run` must read all arguments.
template <class Contract>
struct Method {
    std::string_view signature;
    bool payable = false;
    Reason (Contract::*run)(abi::Decoder& arguments) = nullptr;
};

/// The method that `data` calls, or null.
template <class Contract>
const Method<Contract>* find_method(std::span<const Method<Contract>> methods, ByteView data) {
    if (data.size() < 4) return nullptr;
    for (const Method<Contract>& method : methods)
        if (equal(data.first(4), abi::selector(method.signature))) return &method;
    return nullptr;
}

/// Runs a call. `Contract` is constructed from (host, meter, call, rules), and has `methods()` and
/// `output`. On failure, the state is unchanged.
template <class Contract>
RunResult run_contract(Host& host, const Address& address, const NativeCall& call,
                       const Rules& rules) {
    const size_t before = host.snapshot();
    Meter meter(call.gas);
    meter.charge(contract_gas::call);
    Contract contract(host, meter, call, rules);
    // A contract can repeat a call without gas almost for free, so it must cause no work.
    if (meter.out_of_gas()) return {.success = false, .gas_used = call.gas, .output = {}};
    const auto* method = find_method<Contract>(Contract::methods(), call.data);
    Reason why;
    if (!call.value.is_zero() && (method == nullptr || !method->payable)) {
        why = "not payable";
    } else if (method == nullptr) {
        why = unknown_function;
    } else if (!move_money(host, call.caller, address, call.value)) {
        why = "insufficient funds";
    } else {
        abi::Decoder arguments(call.data.subspan(4));
        why = (contract.*method->run)(arguments);
    }
    const bool success = !why && !meter.out_of_gas();
    if (!success) host.revert_to(before);
    if (why) contract.output = abi::encode_revert(*why);
    // After the gas ran out, reads returned zeros, so the output is worthless.
    if (meter.out_of_gas()) contract.output.clear();
    return {.success = success,
            .gas_used = call.gas - meter.gas_left(),
            .output = std::move(contract.output)};
}

/// A native contract that a ledger can have.
struct NativeContract {
    Address address;
    bool (*is_there)(const Rules& rules);
    RunResult (*run)(Host& host, const NativeCall& call, const Rules& rules);
};
/// All native contracts, also those that a ledger lacks.
std::span<const NativeContract> native_contracts();
/// Null if this ledger has no native contract at the address.
const NativeContract* find_native(const Address& address, const Rules& rules);

}  // namespace holdfast::ledger

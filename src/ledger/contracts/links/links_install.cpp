// Installed code has the price and the limits of any new contract.
#include "ledger/contracts/links/links_install.h"

#include "chain/transactions/contract_address.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/links/links_contract.h"

namespace holdfast::ledger {
namespace {

constexpr uint64_t install_gas = 32'000, installed_byte_gas = 200;  // [YP §7]

bool may_deploy(Host& host, Meter& meter, const Address& account) {
    Storage rights(host, meter, rights_address());
    const ReadSlot read = [&rights](const Hash32& key) { return rights.read(key); };
    return (read_rights_rules(read).demanded & deployer_role) == 0 ||
           read_rights(read, account).has(deployer_role);
}

}  // namespace

Address installed_address(ByteView code) {
    return chain::contract_address(links_address(), Hash32{}, code);
}

Bytes encode_install(ByteView code) {
    return abi::call_to(install_signature).word(abi::word_bytes).bytes(code).take();
}

Reason Links::on_install(abi::Decoder& in) {
    in.expect(abi::word_bytes);
    const ByteView code = in.bytes(links::argument_bytes_max);
    if (!in.done()) return links::malformed;
    if (code.size() > rules_.parameters.code_bytes_max) return "the code is too large";
    if (!is_own_code(code)) return "no contract can have this code";
    Host& host = store_.host();
    Meter& meter = store_.storage().meter();
    if (meter.out_of_gas()) return std::nullopt;  // hashing the code is not paid for
    const Address address = installed_address(code);
    output = abi::Encoder().address(address).take();
    if (host.account(address).code_hash != chain::new_account().code_hash) return std::nullopt;
    if (!may_deploy(host, meter, caller_)) return needs_deployer;
    meter.charge(install_gas + installed_byte_gas * code.size());
    if (meter.out_of_gas()) return std::nullopt;
    host.set_nonce(address, 1);
    host.set_code(address, to_bytes(code));
    store_.storage().emit(installed_event, abi::word_of(address), abi::word_of(caller_), {});
    return std::nullopt;
}

}  // namespace holdfast::ledger

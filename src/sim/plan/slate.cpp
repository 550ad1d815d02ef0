// The contract as bytecode, one line for each step.
#include "sim/plan/slate.h"

#include "chain/transactions/contract_address.h"

namespace holdfast::sim {
namespace {

constexpr std::string_view child_creation =
    "5f5460ff57"  // if slot 0 is set, jump to nowhere
    "60015f55"    // set it
    "33ff";       // SELFDESTRUCT

}  // namespace

Address slate_address() {
    return {{0x51, 0xa7}};
}

Bytes slate_code() {
    return from_hex(std::string("5f358054159055")      // slot P becomes 1 if it is 0, else 0
                        .append("6a")                  // the child's code
                        .append(child_creation)        //
                        .append("5f525f600b60155ff5")  // into memory, and CREATE2 with salt 0
                        .append("1560ff5700"))         // if that fails, jump to nowhere
        .value();
}

Address slate_child() {
    static const Address address =
        chain::contract_address(slate_address(), Hash32{}, from_hex(child_creation).value());
    return address;
}

}  // namespace holdfast::sim

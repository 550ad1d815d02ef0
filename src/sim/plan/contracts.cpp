// The contracts that clients call in a run.
#include "sim/plan/contracts.h"

#include "chain/transactions/contract_address.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

// The contract as bytecode, one line for each step above.

constexpr std::string_view code =
    "36602014602657"            // 32 bytes of data: jump to the outer call
    "5f5f3555"                  // inner: erase page P
    "600160015d"                // set a transient note
    "60645450"                  // read slot 100
    "5f5f5f5f600161b00c5af150"  // send 1 wei to 0xb00c, a new account
    "5f5fa0"                    // a log
    "5f5ffd"                    // revert
    "5b5f355f52"                // outer: page P into memory
    "5f5f60405f5f305af1"        // the inner call: 0, because it reverts
    "60015c01"                  // plus the note, which is gone
    "60025c01600160025d"        // plus the note of the call before; set a new one
    "60645401"                  // plus slot 100, at the price of a first read
    "5f3554600101015f3555"      // plus the number on page P, plus one
    "6130ff5f52"                // ADDRESS SELFDESTRUCT
    "6002601e6001f05000";       // create a contract of it, with 1 wei

}  // namespace

Address book_address() {
    static const Address address = chain::contract_address(account(book_maker_number), 0);
    return address;
}

Address book_child(uint64_t nonce) {
    return chain::contract_address(book_address(), nonce);
}

Bytes book_creation() {
    // Copies and returns the code behind it.
    Bytes creation = from_hex("605d8060095f395ff3").value();
    append(creation, from_hex(code).value());
    return creation;
}

Bytes book_call(uint64_t page) {
    return to_bytes(ByteView(U256(page).to_big_endian()));
}

std::optional<uint64_t> page_of(ByteView data) {
    const auto page = data.size() == 32 ? U256::from_big_endian(data) : std::nullopt;
    if (!page || page->is_zero() || *page > U256(book_pages)) return std::nullopt;
    return page->low64();
}

// The contract as bytecode, one line for each step.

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

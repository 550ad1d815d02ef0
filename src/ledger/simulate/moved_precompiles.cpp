// The same as geth, but always in the same order. Geth's changes with that of its maps. [geth
// internal/ethapi/override]
#include "ledger/simulate/moved_precompiles.h"

#include "crypto/typed_address.h"

namespace holdfast::ledger {
namespace {

std::unexpected<Error> refuse_move(Errc code, const Address& account, std::string_view why) {
    return fail(code, fmt::format("account {} {}", crypto::with_checksum(account), why));
}

}  // namespace

Result<evm::MovedPrecompiles> move_precompiles(const std::vector<AccountOverride>& overrides,
                                               const Rules& rules) {
    std::map<Address, const AccountOverride*> by_address;
    for (const AccountOverride& change : overrides) by_address[change.address] = &change;
    evm::MovedPrecompiles result;
    for (const auto& [address, change] : by_address) {
        const evm::Precompile* precompile =
            rules.set.runs_contracts() ? evm::find_precompile(address, rules.revision) : nullptr;
        if (precompile != nullptr && (change->code || change->precompile_to))
            result[address] = nullptr;
        if (!change->precompile_to) continue;
        const Address& to = *change->precompile_to;
        if (precompile == nullptr)
            return refuse_move(errc::not_a_precompile, address, "is not a precompile");
        if (to == address)
            return refuse_move(errc::moved_onto_itself, address, "is to move where it is");
        if (by_address.contains(to))
            return refuse_move(errc::moved_onto_override, to, "is already overridden");
        result[to] = precompile;
    }
    return result;
}

}  // namespace holdfast::ledger

// Decodes the answers of the rights contract.
#include "app/client/rights_client.h"

#include <fmt/format.h>

namespace holdfast::app {

Result<RightsSettings> fetch_rights(RpcClient& client) {
    const auto response =
        TRY(query_contract(client, ledger::rights_address(), ledger::encode_rules_call()));
    if (response.empty())
        return fail(errc::no_rights,
                    fmt::format("{}: this ledger has no roles, so all accounts may do everything; "
                                "roles need rules {}",
                                client.url(), chain::first_rules_with_rights.number));
    ledger::abi::Decoder in(response);
    RightsSettings in_force;
    in_force.rules.demanded = in.number64();
    in_force.rules.quota.gas = in.number64();
    in_force.rules.quota.period_s = in.number64();
    in_force.rules.quota.hashes_per_gas = in.number64();
    in_force.administrators = in.number64();
    in_force.listed = in.number64();
    in_force.decision = in.number64();
    if (!in.done()) return fail(errc::rpc_malformed, client.url());
    return in_force;
}

Result<std::vector<RightsHolder>> fetch_holders(RpcClient& client, uint64_t listed) {
    std::vector<Bytes> calls;
    for (uint64_t from = 0; from < listed; from += ledger::holders_at_once)
        calls.push_back(ledger::encode_holders(from, ledger::holders_at_once));
    const auto responses = TRY(query_contract(client, ledger::rights_address(), calls));
    std::vector<RightsHolder> holders;
    for (const Bytes& response : responses) {
        ledger::abi::Decoder in(response);
        in.expect(ledger::abi::word_bytes);
        const uint64_t count = std::min(in.number64(), ledger::holders_at_once);
        for (uint64_t i = 0; i < count; ++i) {
            const Address account = in.address();
            const ledger::Roles roles = in.number64();
            holders.push_back({.account = account, .roles = roles, .own_gas = in.number64()});
        }
        if (!in.done()) return fail(errc::rpc_malformed, client.url());
    }
    return holders;
}

Result<chain::AccessListEntry> make_stamp(RpcClient& client, const ledger::StampInput& what,
                                          uint64_t gas_limit) {
    const auto in_force = TRY(fetch_rights(client));
    const ledger::Quota& quota = in_force.rules.quota;
    if (quota.gas == 0 || quota.hashes_per_gas == 0)
        return fail(errc::rights_argument, "this ledger has no quotas, or does not accept stamps");
    constexpr uint64_t tries = 1 << 20;
    U256 salt;
    while (!ledger::find_salt(what, gas_limit, quota.hashes_per_gas, tries, salt)) continue;
    return chain::AccessListEntry{.address = ledger::rights_address(),
                                  .storage_keys = {Hash32{salt.to_big_endian()}}};
}

std::vector<std::string> names_of(ledger::Roles roles) {
    std::vector<std::string> names;
    for (const auto& [role, name] : ledger::role_names)
        if ((roles & role) != 0) names.emplace_back(name);
    return names;
}

Result<ledger::Roles> typed_roles(const std::vector<std::string>& names) {
    ledger::Roles roles = 0;
    for (const std::string& name : names) {
        const auto* known = std::ranges::find(ledger::role_names, name, &ledger::RoleName::name);
        if (known == ledger::role_names.end())
            return fail(errc::rights_argument,
                        name + " is not a role: use administrator, deployer, sender or reader");
        roles |= known->role;
    }
    return roles;
}

}  // namespace holdfast::app

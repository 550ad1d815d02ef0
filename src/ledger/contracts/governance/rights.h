// The rights contract: which accounts may send, deploy and read, and how much gas each may use.
// From rules 5 on. It has no effect until genesis or the operators appoint an administrator, who
// then demands something. The manual page is docs/operate/rights.md.
//
// Slots by area:
//   1  globals  field 0 {roles demanded, hashes for a gas, seconds of a period, gas in a period}
//               field 1 {0, accounts in the list, number of the operators' last decision,
//               administrators}
//   2  account  {listed (2^63) and roles, its own gas in a period, number of a period, gas used in
//               it}: all that a transaction needs, so that it reads two slots and writes one
//   3  list     index i: the i-th account that ever had a role or its own quota
#pragma once

#include "chain/genesis/genesis.h"
#include "crypto/secp256k1.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

Address rights_address();

/// A sum of roles. An administrator has all of them.
using Roles = uint64_t;
inline constexpr Roles administrator_role = 1, deployer_role = 2, sender_role = 4, reader_role = 8;
inline constexpr Roles all_roles = 15;
struct RoleName {
    Roles role;
    std::string_view name;
};
inline constexpr std::array role_names{
    RoleName{administrator_role, "administrator"}, RoleName{deployer_role, "deployer"},
    RoleName{sender_role, "sender"}, RoleName{reader_role, "reader"}};

///   grant(address account, uint64 roles)      by an administrator, as the next four
///   revoke(address account, uint64 roles)     the last administrator stays
///   demand(uint64 roles)                      2 deployer, 4 sender, 8 reader: accounts without
///                                             the role are refused from now on. 0: none is needed
///   limit(uint64 gas, uint64 periodSeconds, uint64 hashesPerGas)
///                                             the quota of each account; gas 0: no limit.
///                                             hashesPerGas: the price of a stamp (stamp.h); 0: no
///                                             stamp is valid
///   allow(address account, uint64 gas)        the account's own quota; 0: the common one
///   appoint(uint64 decision, address account, bytes approvals)
///                                             makes an administrator; any account may send it,
///                                             with the signatures of enough operators for
///                                             appointment_text
///   rules() view returns (uint64 demanded, uint64 gas, uint64 periodSeconds, uint64 hashesPerGas,
///                         uint64 administrators, uint64 listed, uint64 decision)
///   rightsOf(address account) view returns (uint64 roles, uint64 gas, uint64 gasLeft)
///                                             gas: its own quota; gasLeft: in this period, or
///                                             2^64-1 without a quota
///   holders(uint64 from, uint64 count) view returns (Holder[])     from the list, 256 at most
///   struct Holder { address account; uint64 roles; uint64 gas; }
///   event RolesChanged(address indexed account, address indexed by, uint64 roles)
///   event RulesChanged(address indexed by, uint64 indexed demanded, uint64 gas,
///                      uint64 periodSeconds, uint64 hashesPerGas)
///   event QuotaChanged(address indexed account, address indexed by, uint64 gas)
Bytes encode_grant(const Address& account, Roles roles);
Bytes encode_revoke(const Address& account, Roles roles);
Bytes encode_demand(Roles roles);
struct Quota {
    uint64_t gas = 0;  ///< in a period, for each account; 0: no limit
    uint64_t period_s = 0;
    uint64_t hashes_per_gas = 0;
    bool operator==(const Quota&) const = default;
};
Bytes encode_limit(const Quota& quota);
Bytes encode_allow(const Address& account, uint64_t gas);
Bytes encode_appoint(uint64_t decision, const Address& account,
                     const std::vector<crypto::RecoverableSignature>& approvals);
Bytes encode_rules_call();
Bytes encode_rights_of(const Address& account);
Bytes encode_holders(uint64_t from, uint64_t count);
inline constexpr uint64_t holders_at_once = 256;

/// The text that operators sign to appoint an administrator. `decision` counts the appointments
/// from 1.
std::string appointment_text(const Hash32& ledger, uint64_t decision, const Address& account);

struct RightsRules {
    Roles demanded = 0;
    Quota quota;
    /// No role is demanded, and there is no quota.
    [[nodiscard]] bool are_off() const { return demanded == 0 && quota.gas == 0; }
    bool operator==(const RightsRules&) const = default;
};
RightsRules read_rights_rules(const ReadSlot& read);

struct AccountRights {
    Roles roles = 0;
    uint64_t own_gas = 0;  ///< replaces Quota::gas, unless 0
    uint64_t period = 0, gas_used = 0;
    bool is_listed = false;

    [[nodiscard]] bool is_administrator() const { return (roles & administrator_role) != 0; }
    [[nodiscard]] bool has(Roles role) const { return is_administrator() || (roles & role) != 0; }
    /// `time`: in seconds.
    [[nodiscard]] uint64_t gas_left(const Quota& quota, uint64_t time) const;
};
AccountRights read_rights(const ReadSlot& read, const Address& account);
/// Adds the gas that a transaction has used. Costs no gas itself.
void use_quota(Host& host, const Address& account, uint64_t gas);

/// The contract's account for genesis.
chain::GenesisAccount first_rights(const std::vector<Address>& administrators, Roles demanded);
/// Whether this is the contract's account and has nothing else.
bool is_first_rights(const std::pair<const Address, chain::GenesisAccount>& given);

/// Executes an appointment that the operators have approved. `by` is for the log.
void appoint_administrator(Host& host, Meter& meter, const Rules& rules, const Address& account,
                           const Address& by);

RunResult call_rights(Host& host, const NativeCall& call, const Rules& rules);

}  // namespace holdfast::ledger

// Checks against the head when a transaction arrives, and against the state when it is executed.
#include "ledger/senders.h"

#include "chain/members/approval.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/members/operators.h"
#include "ledger/contracts/stamp.h"
#include "ledger/ledger.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

bool is_native(const std::optional<Address>& to, const Rules& rules) {
    return to && find_native(*to, rules) != nullptr;
}

/// Members last: reading them all is expensive.
bool is_keeper(const RightsView& view, const Address& sender) {
    return read_rights(view.rights, sender).is_administrator() ||
           chain::is_operator(view.members(), sender);
}

Status check_demanded(const RightsView& view, const Rules& rules, Roles demanded,
                      const Address& sender, const std::optional<Address>& to) {
    const Roles needed = demanded & (to ? sender_role : sender_role | deployer_role);
    if (needed == 0) return {};
    const AccountRights rights = read_rights(view.rights, sender);
    for (const auto& [role, name] : role_names) {
        if ((needed & role) == 0 || rights.has(role)) continue;
        if (is_native(to, rules) && is_keeper(view, sender)) return {};
        return fail(errc::role_missing, std::string(name));
    }
    return {};
}

Status check_quota(const RightsView& view, const Quota& quota,
                   const chain::RecoveredTransaction& recovered, const QuotaUse& use) {
    const AccountRights rights = read_rights(view.rights, recovered.sender);
    const uint64_t left = rights.gas_left(quota, use.time);
    const uint64_t free = left - std::min(left, use.gas_before);
    if (recovered.transaction.gas_limit <= free || has_stamp(recovered, quota.hashes_per_gas))
        return {};
    return fail(errc::quota_used_up, fmt::format("wants {} gas, has {} for the next {} s",
                                                 recovered.transaction.gas_limit, free,
                                                 quota.period_s - use.time % quota.period_s));
}

}  // namespace

uint64_t next_nonce(const chain::Account& account, const chain::Parameters& parameters) {
    return account.nonce == 0 ? parameters.first_nonce() : account.nonce;
}

uint64_t next_nonce(const LedgerView& reader, const Address& account,
                    const chain::Parameters& parameters) {
    return next_nonce(links_slots(reader), account, reader.account_at_head(account), parameters);
}

// Authorizations first: a sender that signs one for itself uses its own nonce before that one.
// [EIP-7702]
void record_nonces(Host& host, const Rules& rules, const chain::RecoveredTransaction& recovered) {
    if (!rules.set.skips_nonces_on_moves()) return;
    if (!is_spread([&host](const Hash32& key) { return host.storage(links_address(), key); }))
        return;
    for (const chain::Authorization& it : recovered.transaction.authorizations) {
        if (!it.chain_id.is_zero() && it.chain_id != host.block().chain_id) continue;
        if (const auto authority = chain::authority_of(it))
            record_nonce_use(host, rules, *authority, it.nonce);
    }
    record_nonce_use(host, rules, recovered.sender, recovered.transaction.nonce);
}

// Native contracts can be called from every part: relayers and operators have to call them on each.
Status check_home(const ReadSlot& links, const Rules& rules,
                  const chain::RecoveredTransaction& recovered, const chain::Account& sender) {
    if (!rules.has_links()) return {};
    if (is_native(recovered.transaction.to, rules)) return {};
    const Home home = home_of(links, rules.ledger, rules.set, recovered.sender, sender);
    if (home.ledger.is_zero() || home.ledger == rules.ledger) return {};
    return fail(errc::home_elsewhere, "on ledger " + to_hex0x(home.ledger.view()));
}

bool is_signed_ahead(const LedgerView& reader, const chain::RecoveredTransaction& recovered,
                     const chain::Parameters& parameters) {
    const uint64_t next = next_nonce(reader, recovered.sender, parameters);
    const uint64_t nonce = recovered.transaction.nonce;
    return nonce > next && nonce >= after_skipping(next, 1, parameters) &&
           nonce < end_of_nonces(parameters);  // others are for another part
}

RightsView rights_view(const LedgerView& reader) {
    const Height head = reader.head();
    return {.rights =
                [&reader, head](const Hash32& key) {
                    return reader.slot(rights_address(), key, head).value_or(U256{});
                },
            .members =
                [&reader, head] {
                    return with_present_operators(
                        validators_slots(reader),
                        reader.members(head).value_or(chain::MemberSet{}));
                }};
}

Status check_roles(const RightsView& view, const Rules& rules, const Address& sender,
                   const std::optional<Address>& to) {
    if (rules.set < chain::first_rules_with_rights) return {};
    return check_demanded(view, rules, read_rights_rules(view.rights).demanded, sender, to);
}

Status may_send(const LedgerView& reader, const chain::Genesis& genesis, const Address& sender,
                const std::optional<Address>& to) {
    const Rules rules = rules_at(reader, genesis, reader.head().next());
    chain::RecoveredTransaction requested;
    requested.sender = sender;
    requested.transaction.to = to;
    const chain::Account account = reader.account_at_head(sender);
    TRY(check_home(links_slots(reader), rules, requested, account));
    return check_roles(rights_view(reader), rules, sender, to);
}

Status check_rights(const RightsView& view, const Rules& rules,
                    const chain::RecoveredTransaction& recovered, const QuotaUse& use) {
    if (rules.set < chain::first_rules_with_rights) return {};
    const RightsRules now = read_rights_rules(view.rights);
    if (now.are_off()) return {};
    const auto& to = recovered.transaction.to;
    TRY(check_demanded(view, rules, now.demanded, recovered.sender, to));
    if (now.quota.gas == 0) return {};
    const Status within_quota = check_quota(view, now.quota, recovered, use);
    if (within_quota || (is_native(to, rules) && is_keeper(view, recovered.sender))) return {};
    return within_quota;
}

void count_gas(Host& host, const Rules& rules, const chain::RecoveredTransaction& recovered,
               uint64_t gas) {
    if (rules.set < chain::first_rules_with_rights) return;
    const Quota quota = read_rights_rules([&host](const Hash32& key) {
                            return host.storage(rights_address(), key);
                        }).quota;
    if (quota.gas != 0 && !has_stamp(recovered, quota.hashes_per_gas))
        use_quota(host, recovered.sender, gas);
}

}  // namespace holdfast::ledger

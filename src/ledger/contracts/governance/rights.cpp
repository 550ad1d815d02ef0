// Each call changes one account or one rule. Repeated calls succeed without an effect.
#include "ledger/contracts/governance/rights.h"

#include <limits>

#include <fmt/format.h>

#include "chain/members/approval.h"
#include "ledger/contracts/governance/approvals.h"
#include "ledger/contracts/members/member_slots.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view grant_signature = "grant(address,uint64)";
constexpr std::string_view revoke_signature = "revoke(address,uint64)";
constexpr std::string_view demand_signature = "demand(uint64)";
constexpr std::string_view limit_signature = "limit(uint64,uint64,uint64)";
constexpr std::string_view allow_signature = "allow(address,uint64)";
constexpr std::string_view appoint_signature = "appoint(uint64,address,bytes)";
constexpr std::string_view rules_signature = "rules()";
constexpr std::string_view rights_of_signature = "rightsOf(address)";
constexpr std::string_view holders_signature = "holders(uint64,uint64)";
constexpr std::string_view roles_event = "RolesChanged(address,address,uint64)";
constexpr std::string_view rules_event = "RulesChanged(address,uint64,uint64,uint64,uint64)";
constexpr std::string_view quota_event = "QuotaChanged(address,address,uint64)";

constexpr uint8_t rules_area = 1, rights_area = 2, holders_area = 3;
constexpr Roles listed_bit = Roles{1} << 63;

Hash32 rules_slot() {
    return slot_key(rules_area, 0, 0);
}
Hash32 rights_counts_slot() {
    return slot_key(rules_area, 0, 1);
}
Hash32 account_slot(const Address& account) {
    return account_slot_key(rights_area, account, 0, 0);
}
Hash32 list_slot(uint64_t place) {
    return slot_key(holders_area, place, 0);
}

U256 to_slot(const RightsRules& rules) {
    return {rules.demanded, rules.quota.hashes_per_gas, rules.quota.period_s, rules.quota.gas};
}
U256 to_slot(const AccountRights& rights) {
    return {rights.roles | (rights.is_listed ? listed_bit : 0), rights.own_gas, rights.period,
            rights.gas_used};
}

struct Counts {
    uint64_t listed = 0, decisions = 0, administrators = 0;
};
U256 to_slot(const Counts& counts) {
    return {0, counts.listed, counts.decisions, counts.administrators};
}

class Rights {
  public:
    Rights(Host& host, Meter& meter, const NativeCall& call, const Rules& rules)
        : storage_(host, meter, rights_address()),
          read_([this](const Hash32& key) { return storage_.read(key); }),
          caller_(call.caller),
          rules_(rules) {}

    static std::span<const Method<Rights>> methods() {
        static constexpr Method<Rights> all[] = {
            {grant_signature, false, &Rights::on_grant},
            {revoke_signature, false, &Rights::on_revoke},
            {demand_signature, false, &Rights::on_demand},
            {limit_signature, false, &Rights::on_limit},
            {allow_signature, false, &Rights::on_allow},
            {appoint_signature, false, &Rights::on_appoint},
            {rules_signature, false, &Rights::on_rules},
            {rights_of_signature, false, &Rights::on_rights_of},
            {holders_signature, false, &Rights::on_holders},
        };
        return all;
    }
    Counts counts() {
        const U256 slot = read_(rights_counts_slot());
        return {
            .listed = slot.limbs[2], .decisions = slot.limbs[1], .administrators = slot.limbs[0]};
    }
    void appoint(const Address& account, Counts now);
    Bytes output;

  private:
    Reason on_grant(abi::Decoder& in) { return on_roles(in, true); }
    Reason on_revoke(abi::Decoder& in) { return on_roles(in, false); }
    Reason on_roles(abi::Decoder& in, bool grants);
    Reason on_demand(abi::Decoder& in);
    Reason on_limit(abi::Decoder& in);
    Reason on_allow(abi::Decoder& in);
    Reason on_appoint(abi::Decoder& in);
    Reason on_rules(abi::Decoder& in);
    Reason on_rights_of(abi::Decoder& in);
    Reason on_holders(abi::Decoder& in);

    Reason refuse_caller() {
        if (read_rights(read_, caller_).is_administrator()) return std::nullopt;
        return "only an administrator may do that";
    }
    Reason set_roles(const Address& account, Roles roles);
    void set_rules(const RightsRules& rules);
    void put(const Address& account, AccountRights rights);

    Storage storage_;
    ReadSlot read_;
    Address caller_;
    const Rules& rules_;
};

void Rights::put(const Address& account, AccountRights rights) {
    if (!rights.is_listed) {
        Counts now = counts();
        storage_.write(list_slot(now.listed), number_of_bytes(account.view()));
        ++now.listed;
        storage_.write(rights_counts_slot(), to_slot(now));
        rights.is_listed = true;
    }
    storage_.write(account_slot(account), to_slot(rights));
}

Reason Rights::set_roles(const Address& account, Roles roles) {
    AccountRights rights = read_rights(read_, account);
    if (rights.roles == roles) return std::nullopt;
    const bool was = rights.is_administrator();
    rights.roles = roles;
    if (was != rights.is_administrator()) {
        Counts now = counts();
        if (was && now.administrators == 1) return "the last administrator stays";
        was ? --now.administrators : ++now.administrators;
        storage_.write(rights_counts_slot(), to_slot(now));
    }
    put(account, rights);
    storage_.emit(roles_event, abi::word_of(account), abi::word_of(caller_),
                  to_bytes(abi::word_of(roles).view()));
    return std::nullopt;
}

Reason Rights::on_roles(abi::Decoder& in, bool grants) {
    const Address account = in.address();
    const Roles roles = in.number64();
    if (!in.done() || (roles & ~all_roles) != 0) return "malformed arguments";
    if (const Reason why = refuse_caller()) return why;
    const Roles now = read_rights(read_, account).roles;
    return set_roles(account, grants ? now | roles : now & ~roles);
}

void Rights::set_rules(const RightsRules& rules) {
    storage_.write(rules_slot(), to_slot(rules));
    abi::Encoder data;
    data.word(rules.quota.gas).word(rules.quota.period_s).word(rules.quota.hashes_per_gas);
    storage_.emit(rules_event, abi::word_of(caller_), abi::word_of(rules.demanded), data.take());
}

Reason Rights::on_demand(abi::Decoder& in) {
    const Roles roles = in.number64();
    if (!in.done() || (roles & ~(all_roles & ~administrator_role)) != 0)
        return "malformed arguments";
    if (const Reason why = refuse_caller()) return why;
    RightsRules rules = read_rights_rules(read_);
    rules.demanded = roles;
    set_rules(rules);
    return std::nullopt;
}

Reason Rights::on_limit(abi::Decoder& in) {
    const Quota quota{
        .gas = in.number64(), .period_s = in.number64(), .hashes_per_gas = in.number64()};
    if (!in.done()) return "malformed arguments";
    if (const Reason why = refuse_caller()) return why;
    if (quota.gas != 0 && quota.period_s == 0) return "a quota needs a period";
    RightsRules rules = read_rights_rules(read_);
    rules.quota = quota;
    set_rules(rules);
    return std::nullopt;
}

Reason Rights::on_allow(abi::Decoder& in) {
    const Address account = in.address();
    const uint64_t gas = in.number64();
    if (!in.done()) return "malformed arguments";
    if (const Reason why = refuse_caller()) return why;
    AccountRights rights = read_rights(read_, account);
    rights.own_gas = gas;
    put(account, rights);
    storage_.emit(quota_event, abi::word_of(account), abi::word_of(caller_),
                  to_bytes(abi::word_of(gas).view()));
    return std::nullopt;
}

// For operators whose administrator has lost the key, or does harm.
Reason Rights::on_appoint(abi::Decoder& in) {
    const uint64_t decision = in.number64();
    const Address account = in.address();
    in.expect(3 * abi::word_bytes);
    const ByteView approvals = in.bytes(chain::approval_bytes * chain::members_max);
    if (!in.done() || approvals.size() % chain::approval_bytes != 0) return "malformed arguments";
    if (!rules_.traits().has_operators) return "nobody can decide that by proof of work";
    const Counts now = counts();
    if (decision != now.decisions + 1) return "another decision came before";
    if (const Reason why = refuse_approvals(storage_, rules_, approvals,
                                            appointment_text(rules_.ledger, decision, account)))
        return why;
    appoint(account, now);
    return std::nullopt;
}

void Rights::appoint(const Address& account, Counts now) {
    put_native_code(storage_.host(), rights_address());
    ++now.decisions;
    storage_.write(rights_counts_slot(), to_slot(now));
    set_roles(account, read_rights(read_, account).roles | administrator_role);
}

Reason Rights::on_rules(abi::Decoder& in) {
    if (!in.done()) return "malformed arguments";
    const RightsRules rules = read_rights_rules(read_);
    const Counts now = counts();
    output = abi::Encoder()
                 .word(rules.demanded)
                 .word(rules.quota.gas)
                 .word(rules.quota.period_s)
                 .word(rules.quota.hashes_per_gas)
                 .word(now.administrators)
                 .word(now.listed)
                 .word(now.decisions)
                 .take();
    return std::nullopt;
}

Reason Rights::on_rights_of(abi::Decoder& in) {
    const Address account = in.address();
    if (!in.done()) return "malformed arguments";
    const AccountRights rights = read_rights(read_, account);
    const Quota quota = read_rights_rules(read_).quota;
    output = abi::Encoder()
                 .word(rights.roles)
                 .word(rights.own_gas)
                 .word(rights.gas_left(quota, storage_.host().block().timestamp))
                 .take();
    return std::nullopt;
}

Reason Rights::on_holders(abi::Decoder& in) {
    const uint64_t from = in.number64(), count = in.number64();
    if (!in.done()) return "malformed arguments";
    const uint64_t listed = counts().listed;
    const uint64_t shown =
        from < listed ? std::min({count, listed - from, holders_at_once}) : uint64_t{0};
    abi::Encoder out;
    out.word(abi::word_bytes).word(shown);
    for (uint64_t place = from; place < from + shown && !storage_.out_of_gas(); ++place) {
        const Address account = address_of_slot(read_(list_slot(place)));
        const AccountRights rights = read_rights(read_, account);
        out.address(account).word(rights.roles).word(rights.own_gas);
    }
    output = out.take();
    return std::nullopt;
}

Bytes encode_about(std::string_view signature, const Address& account, uint64_t number) {
    return abi::call_to(signature).address(account).word(number).take();
}

}  // namespace

Address rights_address() {
    return native_address(5);
}

Bytes encode_grant(const Address& account, Roles roles) {
    return encode_about(grant_signature, account, roles);
}
Bytes encode_revoke(const Address& account, Roles roles) {
    return encode_about(revoke_signature, account, roles);
}
Bytes encode_allow(const Address& account, uint64_t gas) {
    return encode_about(allow_signature, account, gas);
}
Bytes encode_demand(Roles roles) {
    return abi::call_to(demand_signature).word(roles).take();
}
Bytes encode_limit(const Quota& quota) {
    return abi::call_to(limit_signature)
        .word(quota.gas)
        .word(quota.period_s)
        .word(quota.hashes_per_gas)
        .take();
}
Bytes encode_appoint(uint64_t decision, const Address& account,
                     const std::vector<crypto::RecoverableSignature>& approvals) {
    return abi::call_to(appoint_signature)
        .word(decision)
        .address(account)
        .word(3 * abi::word_bytes)
        .bytes(join_approvals(approvals))
        .take();
}
Bytes encode_rules_call() {
    return abi::call_to(rules_signature).take();
}
Bytes encode_rights_of(const Address& account) {
    return abi::call_to(rights_of_signature).address(account).take();
}
Bytes encode_holders(uint64_t from, uint64_t count) {
    return abi::call_to(holders_signature).word(from).word(count).take();
}

std::string appointment_text(const Hash32& ledger, uint64_t decision, const Address& account) {
    return fmt::format("Ledger {}, decision {} about rights: {} is an administrator.",
                       to_hex0x(ledger.view()), decision, to_hex0x(account.view()));
}

RightsRules read_rights_rules(const ReadSlot& read) {
    const U256 slot = read(rules_slot());
    return {.demanded = slot.limbs[3],
            .quota = {
                .gas = slot.limbs[0], .period_s = slot.limbs[1], .hashes_per_gas = slot.limbs[2]}};
}

AccountRights read_rights(const ReadSlot& read, const Address& account) {
    const U256 slot = read(account_slot(account));
    return {.roles = slot.limbs[3] & ~listed_bit,
            .own_gas = slot.limbs[2],
            .period = slot.limbs[1],
            .gas_used = slot.limbs[0],
            .is_listed = (slot.limbs[3] & listed_bit) != 0};
}

uint64_t AccountRights::gas_left(const Quota& quota, uint64_t time) const {
    if (quota.gas == 0 || quota.period_s == 0) return std::numeric_limits<uint64_t>::max();
    const uint64_t all = own_gas != 0 ? own_gas : quota.gas;
    const uint64_t used = period == time / quota.period_s ? gas_used : 0;
    return all - std::min(all, used);
}

void use_quota(Host& host, const Address& account, uint64_t gas) {
    const ReadSlot read = [&host](const Hash32& key) {
        return host.storage(rights_address(), key);
    };
    const Quota quota = read_rights_rules(read).quota;
    if (quota.gas == 0 || quota.period_s == 0) return;
    AccountRights rights = read_rights(read, account);
    const uint64_t period = host.block().timestamp / quota.period_s;
    rights.gas_used = (rights.period == period ? rights.gas_used : 0) + gas;
    rights.period = period;
    host.set_storage(rights_address(), account_slot(account), to_slot(rights));
}

chain::GenesisAccount first_rights(const std::vector<Address>& administrators, Roles demanded) {
    chain::GenesisAccount contract{
        .balance = {}, .nonce = 1, .code = to_bytes(ByteView(native_code_marker)), .storage = {}};
    const auto put = [&](const Hash32& key, const U256& value) {
        contract.storage[key] = Hash32{value.to_big_endian()};
    };
    put(rules_slot(), to_slot(RightsRules{.demanded = demanded, .quota = {}}));
    const uint64_t count = administrators.size();
    put(rights_counts_slot(),
        to_slot(Counts{.listed = count, .decisions = 0, .administrators = count}));
    for (uint64_t place = 0; place < count; ++place) {
        const Address& account = administrators[place];
        put(list_slot(place), number_of_bytes(account.view()));
        put(account_slot(account),
            to_slot(AccountRights{.roles = administrator_role, .is_listed = true}));
    }
    return contract;
}

bool is_first_rights(const std::pair<const Address, chain::GenesisAccount>& given) {
    return given.first == rights_address() && given.second.balance.is_zero() &&
           equal(given.second.code, native_code_marker);
}

void appoint_administrator(Host& host, Meter& meter, const Rules& rules, const Address& account,
                           const Address& by) {
    Rights rights(host, meter, {.caller = by}, rules);
    rights.appoint(account, rights.counts());
}

RunResult call_rights(Host& host, const NativeCall& call, const Rules& rules) {
    return run_contract<Rights>(host, rights_address(), call, rules);
}

}  // namespace holdfast::ledger

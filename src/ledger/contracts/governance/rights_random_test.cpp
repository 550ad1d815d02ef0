// Random grants, limits, payments and contracts, compared with a small model: which transactions a
// block contains, why others are left out, and what remains of each quota.
#include <map>

#include <gtest/gtest.h>

#include "base/random.h"
#include "ledger/simulate/replay.h"
#include "ledger/testing/rights_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

constexpr uint64_t accounts = 8, members = 3;

/// The rules in another form: sets of roles, and for each account a list of the gas used in each
/// period.
struct Model {
    struct Account {
        Roles roles = 0;
        uint64_t own_gas = 0;
        std::map<uint64_t, uint64_t> used;  ///< by period
    };
    Roles demanded = sender_role | deployer_role;
    Quota quota;
    std::map<uint64_t, Account> all{{administrator, {.roles = administrator_role}}};

    [[nodiscard]] uint64_t administrators() const {
        return static_cast<uint64_t>(std::ranges::count_if(
            all, [](const auto& one) { return (one.second.roles & administrator_role) != 0; }));
    }
    [[nodiscard]] uint64_t left(uint64_t who, uint64_t time) {
        if (quota.gas == 0) return UINT64_MAX;
        Account& account = all[who];
        const uint64_t most = account.own_gas == 0 ? quota.gas : account.own_gas;
        const uint64_t used = account.used[time / quota.period_s];
        return used > most ? 0 : most - used;
    }
    /// The code of the refusal; empty if the transaction is allowed.
    std::string judge(uint64_t who, const TransactionPtr& one, bool is_stamped, uint64_t time) {
        const bool rules = (all[who].roles & administrator_role) != 0;
        const bool is_native = one->transaction.to == rights_address();
        if (is_native && (rules || (who >= 1 && who <= members))) return "";
        Roles needed = demanded & sender_role;
        if (!one->transaction.to) needed |= demanded & deployer_role;
        if (!rules && (all[who].roles & needed) != needed) return "transaction.role_missing";
        const bool fits = one->transaction.gas_limit <= left(who, time);
        return fits || is_stamped ? "" : "transaction.quota_used_up";
    }
};

class RightsWorld {
  public:
    explicit RightsWorld(uint64_t seed) : random_(seed) {}

    void block() {
        std::vector<Planned> planned;
        std::map<uint64_t, uint64_t> nonces;
        for (uint64_t i = random_.below(6); i > 0; --i) {
            const uint64_t who = random_.below(accounts);
            const auto [nonce, is_first] =
                nonces.try_emplace(who, chain_.account(account_address(who)).nonce);
            if (is_first) planned.push_back(plan(who, nonce->second));
        }
        std::vector<TransactionPtr> transactions;
        transactions.reserve(planned.size());
        for (const Planned& one : planned) transactions.push_back(one.transaction);
        OrderedPayload payload = chain_.payload(transactions);
        payload.time_ms += (later_s_ += random_.below(20)) * 1000;
        const Executed executed = chain_.ledger().execute(payload);
        compare(planned, executed);
    }
    void expect_sound() {
        chain_.certify_all();
        chain_.expect_sound();
    }
    std::map<std::string, size_t> seen;

  private:
    struct Planned {
        uint64_t who = 0;
        TransactionPtr transaction;
        bool is_stamped = false;
        std::function<bool(Model&)> change;  ///< false: it reverts
    };

    Planned plan(uint64_t who, uint64_t nonce) {
        Planned one{.who = who, .transaction = nullptr, .is_stamped = false, .change = {}};
        TxFields fields{.from = who, .nonce = nonce, .gas_limit = 30'000, .tip = {}, .cap = {}};
        const uint64_t kind = random_.below(8);
        if (kind < 5) {
            fields.to = plain_address(kind);
        } else if (kind == 5) {
            fields.data = assemble({Opcode::stop});
            fields.gas_limit = 60'000;
        } else {
            fields.to = rights_address();
            fields.gas_limit = 200'000;
            fields.data = plan_change(who, one.change);
        }
        one.transaction = make_transaction(fields);
        one.is_stamped = random_.chance(1, 8);
        if (one.is_stamped) one.transaction = with_stamp(one.transaction, who, 1);
        return one;
    }

    Bytes plan_change(uint64_t by, std::function<bool(Model&)>& change) {
        const uint64_t about = random_.below(accounts);
        const Address account = account_address(about);
        const Roles roles = random_.below(all_roles + 1);
        const uint64_t gas = random_.below(200'000);
        const auto by_administrator = [by](auto then) {
            return [by, then](Model& model) {
                return (model.all[by].roles & administrator_role) != 0 && then(model);
            };
        };
        switch (random_.below(6)) {
            case 0:
            case 1:
                change = by_administrator([about, roles](Model& model) {
                    model.all[about].roles |= roles;
                    return true;
                });
                return encode_grant(account, roles);
            case 2:
                change = by_administrator([about, roles](Model& model) {
                    const Roles before =
                        std::exchange(model.all[about].roles, model.all[about].roles & ~roles);
                    if (model.administrators() > 0) return true;
                    model.all[about].roles = before;
                    return false;
                });
                return encode_revoke(account, roles);
            case 3:
                change = by_administrator([about, gas](Model& model) {
                    model.all[about].own_gas = gas;
                    return true;
                });
                return encode_allow(account, gas);
            case 4:
                change = by_administrator([roles](Model& model) {
                    model.demanded = roles & ~administrator_role;
                    return true;
                });
                return encode_demand(roles & ~administrator_role);
            default: {
                const Quota quota{.gas = gas, .period_s = 60, .hashes_per_gas = 1};
                change = by_administrator([quota](Model& model) {
                    model.quota = quota;
                    return true;
                });
                return encode_limit(quota);
            }
        }
    }

    void compare(const std::vector<Planned>& planned, const Executed& executed) {
        const uint64_t time = executed.block.header.timestamp;
        size_t taken = 0, refused = 0;
        uint64_t gas_before = 0;
        for (const Planned& one : planned) {
            const bool is_stamped = one.is_stamped && model_.quota.hashes_per_gas != 0;
            const std::string why = model_.judge(one.who, one.transaction, is_stamped, time);
            ++seen[why];
            if (!why.empty()) {
                ASSERT_LT(refused, executed.left_out.size());
                const SkippedTransaction& left_out = executed.left_out[refused++];
                EXPECT_EQ(left_out.transaction, one.transaction);
                EXPECT_EQ(left_out.reason.code.name, why);
                continue;
            }
            ASSERT_LT(taken, executed.receipts.size());
            const chain::Receipt& receipt = executed.receipts[taken++];
            EXPECT_EQ(receipt.success, !one.change || one.change(model_));
            const uint64_t gas = receipt.cumulative_gas_used - gas_before;
            gas_before = receipt.cumulative_gas_used;
            const bool is_paid = one.is_stamped && model_.quota.hashes_per_gas != 0;
            if (model_.quota.gas != 0 && !is_paid)
                model_.all[one.who].used[time / model_.quota.period_s] += gas;
        }
        EXPECT_EQ(refused, executed.left_out.size());
        const ReadSlot slots = [&](const Hash32& key) {
            return chain_.reader().slot(rights_address(), key, chain_.ledger().head()).value();
        };
        for (uint64_t who = 0; who < accounts; ++who)
            EXPECT_EQ(read_rights(slots, account_address(who)).gas_left(model_.quota, time),
                      model_.left(who, time));
    }

    Random random_;
    TestChain chain_{genesis_with_rights()};
    Model model_;
    uint64_t later_s_ = 0;
};

TEST(RightsRandom, EachBlockTakesWhatTheModelAllows) {
    std::map<std::string, size_t> seen;
    for (uint64_t seed = 1; seed <= 4; ++seed) {
        SCOPED_TRACE(seed);
        RightsWorld world(seed);
        for (int i = 0; i < 200 && !::testing::Test::HasFailure(); ++i) world.block();
        world.expect_sound();
        for (const auto& [why, count] : world.seen) seen[why] += count;
    }
    for (const char* why : {"", "transaction.role_missing", "transaction.quota_used_up"})
        EXPECT_GT(seen[why], 50U) << why;
}

}  // namespace
}  // namespace holdfast::ledger

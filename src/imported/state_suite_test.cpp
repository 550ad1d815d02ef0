// The Ethereum project's state tests: a state, a transaction, and the root of the result.
#include <gtest/gtest.h>

#include "chain/rlp.h"
#include "chain/testing/test_vectors.h"
#include "crypto/hash.h"
#include "env/memory_store.h"
#include "ledger/contracts/block_hashes.h"
#include "ledger/simulate/commit_state.h"
#include "ledger/simulate/touched_accounts.h"
#include "ledger/state/live_state.h"
#include "ledger/transition.h"

namespace holdfast::ledger {
namespace {

using chain::Json;
using chain::Revision;

Hash32 to_hash(const U256& number) {
    return {number.to_big_endian()};
}

U256 number_in(const Json& json, std::string_view name) {
    const Json* found = json.find(name);
    return found == nullptr ? U256{} : U256::parse(found->text).value_or(U256{});
}
template <class Fixed>
Fixed fixed_in(const Json& json, std::string_view name) {
    const Json* found = json.find(name);
    return found == nullptr ? Fixed{} : fixed_from_hex<Fixed>(found->text).value_or(Fixed{});
}

/// The state of a test: at the start, in a store; then with the transaction's changes over it.
class SuiteState {
  public:
    SuiteState(const Json& pre, uint64_t number) : before_(store_, Height{}, Height{}) {
        const env::MemoryStore nothing;
        PastState no_state(nothing, Height{}, Height{});
        OverriddenState first(no_state);
        for (const auto& [name, json] : pre.fields) {
            AccountOverride account{.address = *fixed_from_hex<Address>(name)};
            account.nonce = number_in(json, "nonce").low64();
            account.balance = number_in(json, "balance");
            if (Bytes code = *from_hex(json.find("code")->text); !code.empty())
                account.code = std::move(code);
            for (const auto& [slot, value] : json.find("storage")->fields)
                account.slots[to_hash(*U256::parse(slot))] = *U256::parse(value.text);
            first.lay({account});
            first.touch(account.address, true);
        }
        UndoRecorder undo;
        env::Batch batch;
        commit_state(nothing, first, undo, batch);
        store_.write(std::move(batch));
        hashes_.put(number);
    }
    OverriddenState& now() { return now_; }
    Hash32 root() { return root_with(store_, Height{}, Height{}, now_); }

  private:
    /// In these tests, the hash of a block is that of its number in decimal.
    class PastHashes final : public StateSource {
      public:
        explicit PastHashes(StateSource& others) : others_(others) {}
        void put(uint64_t number) {
            constexpr uint64_t blocks_kept = 8'191;
            for (uint64_t past = number - std::min<uint64_t>(number, 256); past < number; ++past)
                hashes_[crypto::keccak256(to_hash(past % blocks_kept).view())] =
                    *U256::from_big_endian(crypto::keccak256(view_of(std::to_string(past))).view());
        }
        chain::Account account(const Hash32& key) override { return others_.account(key); }
        U256 slot(const Hash32& account_key, const Hash32& slot_key) override {
            if (account_key != contract_) return others_.slot(account_key, slot_key);
            const auto found = hashes_.find(slot_key);
            return found == hashes_.end() ? U256{} : found->second;
        }
        Bytes code(const Hash32& code_hash) override { return others_.code(code_hash); }

      private:
        StateSource& others_;
        const Hash32 contract_ = crypto::keccak256(block_hashes_address().view());
        std::map<Hash32, U256> hashes_;
    };

    env::MemoryStore store_;
    PastState before_;
    PastHashes hashes_{before_};
    OverriddenState now_{hashes_, StoredAccounts{store_, Height{}, Height{}}};
};

Hash32 hash_of_logs(const std::vector<chain::Log>& logs) {
    chain::rlp::Encoder out;
    out.begin_list();
    for (const chain::Log& log : logs) {
        out.begin_list();
        out.fixed(log.address);
        out.begin_list();
        for (const Hash32& topic : log.topics) out.fixed(topic);
        out.end_list();
        out.string(log.data);
        out.end_list();
    }
    out.end_list();
    return crypto::keccak256(out.take());
}

/// [EIP-4844]
U256 blob_base_fee(const U256& excess_gas, const U256& fraction) {
    U256 sum, term = fraction;
    for (uint64_t i = 1; !term.is_zero(); ++i) {
        sum = sum + term;
        term = term * excess_gas / (fraction * U256(i));
    }
    return sum / fraction;
}

BlockContext block_of(const Json& test, std::string_view fork, Revision revision) {
    const Json& env = *test.find("env");
    const Json* config = test.find("config");
    const Json* schedule = config != nullptr ? config->find("blobSchedule") : nullptr;
    const Json* at_fork = schedule != nullptr ? schedule->find(fork) : nullptr;
    const U256 fraction = at_fork != nullptr ? number_in(*at_fork, "baseFeeUpdateFraction")
                          : revision >= Revision::prague ? 5'007'716
                                                         : 3'338'477;
    const bool has_random = revision >= Revision::paris;
    return {
        .chain_id = 1,
        .number = Height(number_in(env, "currentNumber").low64()),
        .timestamp = number_in(env, "currentTimestamp").low64(),
        .time_ms = {},
        .beneficiary = fixed_in<Address>(env, "currentCoinbase"),
        .gas_limit = number_in(env, "currentGasLimit").low64(),
        .base_fee = number_in(env, "currentBaseFee"),
        .prev_randao = to_hash(number_in(env, has_random ? "currentRandom" : "currentDifficulty")),
        .blob_base_fee = blob_base_fee(number_in(env, "currentExcessBlobGas"), fraction)};
}

/// The hash of the logs, or null if the transaction is refused.
std::optional<Hash32> apply(JournaledState& state, const chain::RecoveredTransaction& transaction,
                            Revision revision, TouchedAccounts& touched) {
    evm::CodeCache codes;
    Rules rules;
    rules.set = chain::newest_rules;
    rules.revision = revision;
    const auto applied =
        apply_transaction(state, transaction, state.block().gas_limit, rules, {codes, &touched});
    return applied ? std::optional(hash_of_logs(applied->logs)) : std::nullopt;
}

struct Tally {
    size_t held = 0;
    std::map<std::string, size_t> failures;  ///< by the folder or file
};

std::optional<chain::RecoveredTransaction> recover(const Bytes& raw, Revision revision) {
    auto recovered = chain::recover_transaction(
        raw, {.chain_id = 1,
              .require_chain_id = false,
              .gas_limit_max = revision >= Revision::osaka ? 16'777'216 : UINT64_MAX,
              .allow_blobs = true,
              .revision = revision});
    return recovered ? std::optional(std::move(*recovered)) : std::nullopt;
}

bool holds(const Json& test, const Json& post, std::string_view fork, Revision revision) {
    const auto recovered = recover(*from_hex(post.find("txbytes")->text), revision);
    const BlockContext block = block_of(test, fork, revision);
    SuiteState given(*test.find("pre"), block.number.value);
    JournaledState state(given.now(), block);
    TouchedAccounts touched(given.now());
    const auto logs = recovered ? apply(state, *recovered, revision, touched) : std::nullopt;
    if (logs.has_value() == (post.find("expectException") != nullptr)) return false;
    if (logs) {
        given.now().lay(state);
        touched.apply_touches(block.beneficiary, revision);
    }
    return given.root() == fixed_in<Hash32>(post, "hash") &&
           (!logs || *logs == fixed_in<Hash32>(post, "logs"));
}

void run_file(const std::string& file, Tally& tally) {
    const auto& known = chain::test::revisions();
    const auto json = chain::test::read_json(file);
    if (!json) return;  // a few are missing from the copy
    for (const auto& [name, test] : json->fields)
        for (const auto& [fork, posts] : test.find("post")->fields)
            for (const Json& post : posts.items) {
                if (!known.contains(fork)) continue;
                if (holds(test, post, fork, known.at(fork))) {
                    ++tally.held;
                } else {
                    ++tally.failures[file.substr(file.rfind('/', file.rfind('/') - 1) + 1) + " " +
                                     fork];
                }
            }
}

/// One test takes minutes on purpose: four thousand million rounds.
bool is_endless(const std::string& file) {
    return file.find("CALLBlake2f_MaxRounds") != std::string::npos;
}

void run_all(const std::string& folder, size_t least) {
    Tally tally;
    for (const std::string& file : chain::test::json_files(folder))
        if (!is_endless(file)) run_file(file, tally);
    EXPECT_TRUE(tally.failures.empty());
    for (const auto& [where, count] : tally.failures) ADD_FAILURE() << where << ": " << count;
    EXPECT_GE(tally.held, least);
}

TEST(StateSuite, GeneralStateTests) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "ethereum-tests", "GeneralStateTests");
    run_all(*folder, 21'400);
}

TEST(StateSuite, SpecificationTests) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "execution-spec-state-tests", "state_tests");
    run_all(*folder, 11'500);
}

}  // namespace
}  // namespace holdfast::ledger

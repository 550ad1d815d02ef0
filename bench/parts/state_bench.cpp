// What a transfer costs one node on its disk, execution and everything that the store does for it
// later, by the number of accounts and of those that are paid; and what it takes to verify them.
// BENCH_DIR is where, else /tmp.
#include <ctime>
#include <filesystem>
#include <fstream>
#include <memory>

#include <benchmark/benchmark.h>

#include "base/check.h"
#include "base/random.h"
#include "crypto/hash.h"
#include "ledger/ledger.h"
#include "ledger/verify/verify.h"
#include "storage/buffered_store.h"
#include "storage/rocks_store.h"

namespace holdfast {
namespace {

constexpr uint64_t senders = 1024;
constexpr size_t write_buffer_bytes = 32 << 20;
const U256 gwei{1'000'000'000};

Address numbered_address(uint64_t number) {
    Hash32 seed;
    std::memcpy(seed.bytes.data(), &number, sizeof number);
    return Address::from(ByteView(crypto::keccak256(seed.view()).bytes).first(20)).value();
}

// Senders are given, so signatures need only have the right shape.
ledger::TransactionPtr transfer(uint64_t from, uint64_t to, uint64_t nonce) {
    auto made = std::make_shared<chain::RecoveredTransaction>();
    chain::Transaction& transaction = made->transaction;
    transaction.chain_id = 1;
    transaction.nonce = nonce;
    transaction.max_priority_fee_per_gas = gwei;
    transaction.max_fee_per_gas = gwei * U256(100);
    transaction.gas_limit = 21'000;
    transaction.to = numbered_address(to);
    transaction.value = U256(1);
    transaction.signature.r.bytes.fill(0x55);
    transaction.signature.s.bytes.fill(0x33);
    made->sender = numbered_address(from);
    made->raw = chain::encode_transaction(transaction);
    made->hash = crypto::keccak256(made->raw);
    return made;
}

double cpu_us(clockid_t clock) {
    timespec now{};
    ::clock_gettime(clock, &now);
    return static_cast<double>(now.tv_sec) * 1e6 + static_cast<double>(now.tv_nsec) / 1e3;
}

/// What this process asked the kernel to read or write.
double bytes_moved(const std::string& which) {
    std::ifstream in("/proc/self/io");
    for (std::string name; in >> name;) {
        double bytes = 0;
        in >> bytes;
        if (name == which) return bytes;
    }
    return 0;
}

/// A ledger as a node has it, with so many accounts; the first ones send.
class StoredLedger {
  public:
    explicit StoredLedger(uint64_t accounts) : nonces_(senders) {
        const char* const wanted = std::getenv("BENCH_DIR");
        folder_ = std::filesystem::path(wanted != nullptr ? wanted : "/tmp") / "state_bench";
        std::filesystem::remove_all(folder_);
        std::filesystem::create_directories(folder_);
        genesis_.chain_id = 1;
        genesis_.fees.base_fee_fixed = true;  // full blocks would soon raise it
        for (uint64_t i = 0; i < accounts; ++i)
            genesis_.alloc[numbered_address(i)].balance = gwei * gwei * U256(1'000);
        store_ = open(true);
        CHECK(ledger::Ledger::create(*store_, genesis_), "a good genesis");
        store_.reset();
        store_ = storage::buffer_store(open(false), write_buffer_bytes / 4);
        ledger_ = std::move(*ledger::Ledger::open(*store_, genesis_));
    }
    ~StoredLedger() {
        ledger_.reset();
        store_.reset();
        std::filesystem::remove_all(folder_);
    }
    StoredLedger(const StoredLedger&) = delete;
    StoredLedger& operator=(const StoredLedger&) = delete;

    ledger::OrderedPayload payload(uint64_t transfers, uint64_t recipients) {
        ledger::OrderedPayload payload{.height = ledger_->head().next(),
                                       .fee_recipient = numbered_address(1)};
        for (uint64_t i = 0; i < transfers; ++i) {
            const uint64_t from = random_.below(senders);
            payload.transactions.push_back(
                transfer(from, random_.below(recipients), nonces_[from]++));
        }
        return payload;
    }
    ledger::Ledger& ledger() { return *ledger_; }
    [[nodiscard]] uint64_t accounts() const { return genesis_.alloc.size(); }
    [[nodiscard]] ledger::VerifyReport verify() const {
        return ledger::verify(ledger::LedgerView(store_->snapshot()), genesis_, {});
    }
    [[nodiscard]] double stored_bytes() const {
        double bytes = 0;
        for (const auto& file : std::filesystem::directory_iterator(folder_))
            bytes += static_cast<double>(file.file_size());
        return bytes;
    }

  private:
    std::unique_ptr<env::StateStore> open(bool create) {
        auto store = storage::open_rocks_store(
            folder_, {.write_buffer_bytes = write_buffer_bytes, .create = create});
        CHECK(store.has_value(), "the store opens");
        return std::move(*store);
    }

    std::filesystem::path folder_;
    chain::Genesis genesis_;
    std::unique_ptr<env::StateStore> store_;
    std::unique_ptr<ledger::Ledger> ledger_;
    std::vector<uint64_t> nonces_;
    Random random_{1};
};

/// The one made last: a million accounts take a while.
std::unique_ptr<StoredLedger> made;

StoredLedger& ledger_with(uint64_t accounts) {
    if (made && made->accounts() == accounts) return *made;
    made.reset();
    made = std::make_unique<StoredLedger>(accounts);
    return *made;
}

/// Before anything is executed: these signatures are not good.
void verify_on_disk(benchmark::State& state) {
    const StoredLedger& stored = ledger_with(static_cast<uint64_t>(state.range(0)));
    const double from = bytes_moved("rchar:");
    for ([[maybe_unused]] const auto step : state)
        CHECK(stored.verify().problems.empty(), "a sound ledger");
    state.counters["stored"] = stored.stored_bytes();
    state.counters["read"] = bytes_moved("rchar:") - from;
}
BENCHMARK(verify_on_disk)
    ->ArgName("accounts")
    ->Args({100'000})
    ->Args({1'000'000})
    ->Iterations(1)
    ->Unit(benchmark::kMillisecond);

void execute_on_disk(benchmark::State& state) {
    const auto accounts = static_cast<uint64_t>(state.range(0));
    const auto recipients = static_cast<uint64_t>(state.range(1));
    const auto transfers = static_cast<uint64_t>(state.range(2));
    StoredLedger& stored = ledger_with(accounts);
    double cpu = 0, read = 0, written = 0, executed = 0;
    for ([[maybe_unused]] const auto step : state) {
        state.PauseTiming();
        const double making_from = cpu_us(CLOCK_THREAD_CPUTIME_ID);
        const ledger::OrderedPayload payload = stored.payload(transfers, recipients);
        if (executed == 0) {
            cpu = -cpu_us(CLOCK_PROCESS_CPUTIME_ID);
            read = -bytes_moved("rchar:");
            written = -bytes_moved("wchar:");
        } else {
            cpu -= cpu_us(CLOCK_THREAD_CPUTIME_ID) - making_from;
        }
        state.ResumeTiming();
        const auto result = stored.ledger().execute(payload);
        CHECK(result.left_out.empty(), "everything fits");
        executed += static_cast<double>(transfers);
    }
    state.counters["cpu_us_each"] = (cpu + cpu_us(CLOCK_PROCESS_CPUTIME_ID)) / executed;
    state.counters["read_each"] = (read + bytes_moved("rchar:")) / executed;
    state.counters["written_each"] = (written + bytes_moved("wchar:")) / executed;
}
BENCHMARK(execute_on_disk)
    ->ArgNames({"accounts", "paid", "block"})
    ->Args({1'000'000, 100, 1000})
    ->Args({1'000'000, 1'000'000, 1000})
    ->Args({1'000'000, 1'000'000, 50})
    ->Args({1'000'000, 100, 50})
    ->Iterations(300)
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace holdfast

int main(int argc, char** argv) {
    benchmark::Initialize(&argc, argv);
    benchmark::RunSpecifiedBenchmarks();
    holdfast::made.reset();  // before what RocksDB keeps for the process is gone
}

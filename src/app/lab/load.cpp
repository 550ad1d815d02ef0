// The workers of the load. Each keeps a window of one account's transfers in flight, at any
// endpoint that answers.
#include "app/lab/load.h"

#include <algorithm>
#include <deque>

#include "app/config/keys.h"

namespace holdfast::app {
namespace {

using namespace std::chrono_literals;
/// A silent endpoint may be cut off from its peers without knowing it. After this time the worker
/// uses another one.
constexpr auto silence_before_switch = 2s;
constexpr auto pause_between_polls = 5ms;
constexpr auto pause_after_error = 50ms;
constexpr uint64_t max_fee_wei = 100'000'000'000;
constexpr uint64_t tip_wei = 1'000'000'000;
constexpr uint64_t transfer_gas = 21'000;

/// The load reads many receipts, so it decodes only what it needs.
struct ReceiptPlace {
    uint64_t height = 0;
    void read(Fields& json) { json.quantity("blockNumber", height); }
};

uint64_t in_ms(std::chrono::steady_clock::duration duration) {
    return static_cast<uint64_t>(
        std::chrono::duration_cast<std::chrono::milliseconds>(duration).count());
}

}  // namespace

class Load::Worker {
  public:
    Worker(Load& load, size_t index)
        : load_(load),
          key_(load.options_.keys[index]),
          self_(account_of(key_)),
          endpoint_(index % load.options_.endpoints.size()) {
        connect();
    }

    void run() {
        if (!begin()) return;
        progress_ = Clock::now();
        Clock::time_point give_up = Clock::time_point::max();
        while (has_turn()) {
            if (load_.stopping_) {
                if (give_up == Clock::time_point::max())
                    give_up = Clock::now() + std::chrono::milliseconds(load_.options_.drain_ms);
                if (flying_.empty() || Clock::now() >= give_up) break;
            }
            if (round()) {
                if (Clock::now() - progress_ > silence_before_switch) switch_endpoint("silence");
                std::this_thread::sleep_for(pause_between_polls);
            } else {
                std::this_thread::sleep_for(pause_after_error);
            }
        }
        const MutexLock lock(load_.mutex_);
        load_.report_.sent += sent_;
        load_.report_.unacknowledged += flying_.size();
        load_.report_.switches += switches_;
        if (!last_error_.empty()) load_.report_.last_error = last_error_;
    }

  private:
    struct Flying {
        Signed transaction;
        Clock::time_point sent_at;
        bool offered = false;  ///< to the current endpoint
        bool was_in_block = false;
    };

    [[nodiscard]] bool has_turn() const {
        return !load_.options_.wait_turn || load_.options_.wait_turn();
    }
    void connect() {
        client_ = std::make_unique<RpcClient>(load_.options_.endpoints[endpoint_],
                                              load_.options_.timeout_ms);
        client_->read_as(key_);
    }
    void switch_endpoint(std::string why) {
        last_error_ = std::move(why);
        ++switches_;
        endpoint_ = (endpoint_ + 1) % load_.options_.endpoints.size();
        connect();
        progress_ = Clock::now();
        // The new endpoint may not know the transactions that were sent to the old one.
        for (Flying& flying : flying_) flying.offered = false;
    }
    /// Gets chain id and nonce from any endpoint that answers.
    bool begin() {
        while (!load_.stopping_ && has_turn()) {
            const auto chain_id = fetch_number(*client_, "eth_chainId");
            const auto nonce = fetch_number(*client_, "eth_getTransactionCount",
                                            {to_hex0x(self_.view()), "pending"});
            const auto price = fetch_quantity(*client_, "eth_gasPrice");
            if (chain_id && nonce && price) {
                chain_id_ = *chain_id;
                nonce_ = *nonce;
                is_free_ = price->is_zero();
                return true;
            }
            switch_endpoint(describe(!chain_id ? chain_id.error()
                                     : !nonce  ? nonce.error()
                                               : price.error()));
            std::this_thread::sleep_for(pause_after_error);
        }
        return false;
    }

    /// False if the endpoint failed.
    bool round() {
        if (!load_.stopping_) fill();
        return offer() && collect();
    }
    void fill() {
        while (flying_.size() < load_.options_.window) {
            chain::Transaction transaction;
            transaction.chain_id = chain_id_;
            transaction.nonce = nonce_++;
            transaction.max_fee_per_gas = U256(is_free_ ? 0 : max_fee_wei);
            transaction.max_priority_fee_per_gas = U256(is_free_ ? 0 : tip_wei);
            transaction.gas_limit = transfer_gas;
            transaction.to = self_;  // to itself: the load moves no money
            transaction.value = U256(is_free_ ? 0 : 1);
            auto signed_one = sign(std::move(transaction), key_);
            if (!signed_one) return;
            flying_.push_back({.transaction = std::move(*signed_one), .sent_at = Clock::now()});
            ++sent_;
            if (load_.options_.wait_turn) return;
        }
    }
    bool offer() {
        std::vector<boost::json::array> params;
        std::vector<size_t> places;
        for (size_t i = 0; i < flying_.size(); ++i) {
            if (flying_[i].offered) continue;
            params.push_back({to_hex0x(flying_[i].transaction.raw)});
            places.push_back(i);
        }
        if (params.empty()) return true;
        const auto responses = client_->batch("eth_sendRawTransaction", params);
        if (!responses) return failed(responses.error());
        for (size_t i = 0; i < places.size(); ++i) {
            const auto& response = (*responses)[i];
            // A transaction that is already known or executed counts as accepted: its receipt will
            // show the result.
            flying_[places[i]].offered = response ||
                                         response.error().is(RpcFailure::already_known) ||
                                         response.error().is(RpcFailure::nonce_too_low);
            if (!flying_[places[i]].offered) last_error_ = describe(response.error());
        }
        return true;
    }
    /// Ask before the receipts: a block at this height may still be replaced until then.
    Result<uint64_t> final_height() {
        if (!load_.options_.needs_final) return UINT64_MAX;
        return TRY(client_->fetch<BlockResponse>("eth_getBlockByNumber", {"finalized", false}))
            .number.value;
    }
    bool collect() {
        const auto final = final_height();
        if (!final) return failed(final.error());
        std::vector<boost::json::array> params;
        params.reserve(flying_.size());
        for (const Flying& flying : flying_)
            params.push_back({to_hex0x(flying.transaction.hash.view())});
        const auto responses = client_->batch("eth_getTransactionReceipt", params);
        if (!responses) return failed(responses.error());
        std::deque<Flying> still;
        for (size_t i = 0; i < responses->size(); ++i) {
            const auto receipt = decode_response<std::optional<ReceiptPlace>>(
                "eth_getTransactionReceipt", (*responses)[i]);
            if (!receipt && receipt.error().code == errc::rpc_malformed)
                last_error_ = describe(receipt.error());
            const bool is_in_block = receipt && *receipt;
            const uint64_t height = is_in_block ? (*receipt)->height : 0;
            if (is_in_block) progress_ = Clock::now();
            if (is_in_block && height <= *final) {
                load_.note_acknowledged(flying_[i].transaction.hash, height,
                                        progress_ - flying_[i].sent_at);
            } else {
                // Its block was taken back.
                if (std::exchange(flying_[i].was_in_block, is_in_block) && !is_in_block)
                    flying_[i].offered = false;
                still.push_back(std::move(flying_[i]));
            }
        }
        flying_ = std::move(still);
        return true;
    }
    bool failed(const Error& error) {
        switch_endpoint(describe(error));
        return false;
    }

    Load& load_;
    crypto::AccountKey key_;
    Address self_;
    size_t endpoint_;
    std::unique_ptr<RpcClient> client_;
    uint64_t chain_id_ = 0, nonce_ = 0, sent_ = 0, switches_ = 0;
    bool is_free_ = false;  ///< gas costs nothing, so accounts without money can send
    std::deque<Flying> flying_;
    Clock::time_point progress_;
    std::string last_error_;
};

Load::~Load() {
    stopping_ = true;
    threads_.clear();  // joins them, before the members that they use are destroyed
}

void Load::start() {
    {
        const MutexLock lock(mutex_);
        started_ = last_ = Clock::now();
    }
    for (size_t i = 0; i < options_.keys.size(); ++i)
        threads_.emplace_back([this, i] { Worker(*this, i).run(); });
}

LoadReport Load::finish() {
    {
        const MutexLock lock(mutex_);
        ended_ = Clock::now();
        note_gap(ended_);  // later receipts are of transfers in flight, and do not count
        stopping_ = true;
    }
    threads_.clear();
    const MutexLock lock(mutex_);
    report_.acknowledged = acknowledged_;
    report_.seconds = static_cast<double>(in_ms(ended_ - started_)) / 1000.0;
    report_.silence_max_ms = in_ms(silence_max_);
    std::ranges::sort(latencies_ms_);
    if (!latencies_ms_.empty()) {
        report_.latency_p50_ms = latencies_ms_[latencies_ms_.size() / 2];
        report_.latency_p99_ms = latencies_ms_[latencies_ms_.size() * 99 / 100];
    }
    return report_;
}

void Load::note_gap(Clock::time_point now) {
    silence_max_ = std::max(silence_max_, now - last_);
    last_ = now;
}

void Load::note_acknowledged(const Hash32& hash, uint64_t height, Clock::duration latency) {
    if (options_.on_acknowledged) return options_.on_acknowledged(hash, height);
    const MutexLock lock(mutex_);
    if (!stopping_) note_gap(Clock::now());
    latencies_ms_.push_back(static_cast<uint32_t>(in_ms(latency)));
    report_.hashes.push_back(hash);
    ++acknowledged_;
}

void Load::reset_silence() {
    const MutexLock lock(mutex_);
    silence_max_ = {};
}

uint64_t Load::silence_max_ms() {
    const MutexLock lock(mutex_);
    return in_ms(std::max(silence_max_, Clock::now() - last_));
}

}  // namespace holdfast::app

// For tests: a relayer and a mover between ledgers whose pools lose, delay and repeat calls, and
// whose nodes sometimes do not answer. A test chooses what happens to the n-th call or question.
#pragma once

#include "ledger/validators_slots.h"
#include "links/account_mover.h"
#include "links/relayer.h"
#include "links/testing/relayed_ledgers.h"

namespace holdfast::links::testing {

enum class Mishap : uint8_t {
    none,           ///< executed before the next round
    lost,           ///< accepted, and never executed
    late,           ///< executed after it was sent again
    repeated,       ///< executed at once, and again much later
    outrun,         ///< another transaction took its nonce
    refused,        ///< by the pool
    response_lost,  ///< executed, but the sender gets an error for all its calls
    restart,        ///< relayer and mover restart while it is in the pool
};
inline constexpr std::array all_mishaps{Mishap::lost,   Mishap::late,    Mishap::repeated,
                                        Mishap::outrun, Mishap::refused, Mishap::response_lost,
                                        Mishap::restart};

/// Transactions for the next block, one for each call of the links contract.
inline std::vector<ledger::TransactionPtr> links_calls(const ledger::testing::TestChain& chain,
                                                       uint64_t from,
                                                       const std::vector<Bytes>& calls) {
    uint64_t nonce = ledger::next_nonce(chain.reader(), ledger::testing::account_address(from),
                                        chain.genesis().parameters);
    std::vector<ledger::TransactionPtr> all;
    for (const Bytes& call : calls)
        all.push_back(ledger::testing::make_transaction({.from = from,
                                                         .nonce = nonce++,
                                                         .to = ledger::links_address(),
                                                         .data = call,
                                                         .gas_limit = 4'000'000,
                                                         .tip = {},
                                                         .cap = {}},
                                                        chain.genesis().chain_id));
    return all;
}

class LossyLedgers {
  public:
    using Execute = std::function<void(std::vector<ledger::TransactionPtr>)>;
    static constexpr uint64_t paying_key = 100;

    /// `execute` adds a block. Empty: members sign there.
    void add(ledger::testing::TestChain& chain, Execute execute = {}) {
        if (!execute)
            execute = [&chain](std::vector<ledger::TransactionPtr> transactions) {
                chain.ledger().execute(chain.payload(std::move(transactions)));
            };
        sides_.push_back({.chain = &chain, .execute = std::move(execute)});
    }

    /// Plays a round each second until `is_done`. False: it took more than `seconds_max`.
    bool run_until(uint64_t seconds_max, const std::function<bool()>& is_done) {
        for (; seconds_max > 0 && !is_done(); --seconds_max) round();
        return is_done();
    }

    void round() {
        now += 1s;
        while (!pool_.empty() && pool_.begin()->first <= now) {
            const auto [side, call] = pool_.extract(pool_.begin()).mapped();
            sides_[side].execute(links_calls(*sides_[side].chain, paying_key, {call}));
        }
        if (each_second) each_second();
        if (std::exchange(is_to_restart, false)) workers_.clear();
        while (workers_.size() < worker_count)
            workers_.push_back(std::make_unique<Worker>(places(), ++starts_));
        for (const auto& worker : workers_) {
            if (has_movers) worker->mover.move(now);
            worker->relayer.relay(now);
        }
    }
    AccountMover& mover() { return workers_.front()->mover; }

    /// Each call and question has one chance in `one_in` to go wrong, and so has each second.
    void storm(Random& random, uint64_t one_in) {
        mishap_of = [&random, one_in](size_t) {
            return random.chance(1, one_in) ? all_mishaps[random.below(all_mishaps.size())]
                                            : Mishap::none;
        };
        loses_response = [&random, one_in](size_t) { return random.chance(1, 8 * one_in); };
    }

    std::function<Mishap(size_t call)> mishap_of = [](size_t) { return Mishap::none; };
    std::function<bool(size_t query)> loses_response = [](size_t) { return false; };
    std::function<void()> each_second;
    size_t calls = 0, queries = 0;  ///< so far
    size_t worker_count = 1;
    bool has_movers = false, is_to_restart = false;
    std::set<Address> sending;  ///< accounts with transactions in a pool
    Instant now{1h};

  private:
    struct Side {
        ledger::testing::TestChain* chain;
        Execute execute;
        Height certified = {};
    };
    struct Worker {
        Worker(const std::vector<Ledgers::Connector>& places, uint64_t seed)
            : relayed(places), moved(places), relayer(relayed), mover(moved, seed) {}
        Ledgers relayed, moved;
        Relayer relayer;
        AccountMover mover;
    };

    std::optional<ledger::LedgerView> read(Side& side) {
        if (loses_response(queries++)) return std::nullopt;
        const Height head = side.chain->ledger().head();
        if (!side.chain->genesis().is_pow() && std::exchange(side.certified, head) != head)
            side.chain->certify_head();
        return side.chain->reader();
    }

    Result<std::vector<Status>> pay(size_t side, const std::vector<PaidCall>& paid) {
        std::vector<Status> done;
        bool has_response = true;
        for (const PaidCall& call : paid) {
            using enum Mishap;
            const Mishap mishap = mishap_of(calls++);
            if (mishap == none || mishap == repeated || mishap == response_lost)
                pool_.emplace(now, std::pair(side, call.data));
            if (mishap == restart) pool_.emplace(now + 2s, std::pair(side, call.data));
            if (mishap == late || mishap == repeated)
                pool_.emplace(now + 8s, std::pair(side, call.data));
            is_to_restart |= mishap == restart;
            has_response &= mishap != response_lost;
            done.push_back(mishap == outrun    ? Status(fail(errc::outrun))
                           : mishap == refused ? Status(fail(errc::refused))
                                               : Status());
        }
        if (!has_response) return fail(errc::no_response);
        return done;
    }

    std::vector<Ledgers::Connector> places() {
        std::vector<Ledgers::Connector> all;
        for (size_t side = 0; side < sides_.size(); ++side) {
            const chain::Genesis& genesis = sides_[side].chain->genesis();
            const LocalLedger::Access access{
                .read = [this, side] { return read(sides_[side]); },
                .whole_genesis = [&genesis]() -> Result<chain::Genesis> { return genesis; },
                .payer = ledger::testing::account_address(paying_key),
                .pay = [this, side](const std::vector<PaidCall>& paid) { return pay(side, paid); },
                .are_sending =
                    [this](const std::vector<Address>& accounts) {
                        std::vector<bool> found;
                        for (const Address& one : accounts) found.push_back(sending.contains(one));
                        return Result<std::vector<bool>>(found);
                    }};
            const std::string name = std::to_string(side);
            all.push_back({name, [=, &genesis]() -> Result<std::unique_ptr<LinkedLedger>> {
                               return std::make_unique<LocalLedger>(name, genesis, access);
                           }});
        }
        return all;
    }

    std::vector<Side> sides_;
    std::multimap<Instant, std::pair<size_t, Bytes>> pool_;  ///< by the time of execution
    std::vector<std::unique_ptr<Worker>> workers_;
    uint64_t starts_ = 0;
};

}  // namespace holdfast::links::testing

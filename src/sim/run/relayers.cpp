// A call that was not executed is simply the next step again.
#include "sim/run/relayers.h"

#include <algorithm>

#include "base/sometimes.h"
#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_accounts.h"
#include "ledger/queries/link_proof.h"
#include "ledger/validators_slots.h"
#include "links/local_ledger.h"
#include "sim/model/link_model.h"
#include "sim/plan/draw.h"

namespace holdfast::sim {
namespace {

constexpr Duration introduces_every = 700ms, same_node_for = 3s;
constexpr size_t repeated_max = 40, open_max = 4096;

}  // namespace

Relayers::Relayers(std::vector<RelayedLedger> ledgers, Schedule& schedule, uint64_t seed)
    : ledgers_(std::move(ledgers)),
      schedule_(schedule),
      random_(draw(seed, "relayers")),
      mishaps_(draw(seed, "mishaps of relayers")),
      all_(2) {
    for (size_t number = 0; number < all_.size(); ++number) restart(number);
}

// The second one belongs to a node, and looks after that node's ledger first.
void Relayers::restart(size_t number) {
    const bool is_first = number == 0;
    const std::string own = is_first ? "" : std::to_string(mishaps_.below(ledgers_.size()));
    all_[number] =
        std::make_unique<RelayerProcess>(places(), own, is_first ? 0ms : 500ms, mishaps_.next());
}

// A second relayer would hide what the first one leaves undone.
void Relayers::stop_faults() {
    if (!std::exchange(is_healed_, true) && mishaps_.chance(2, 3)) all_.resize(1);
}

ReadNode Relayers::through_proxy(size_t at) {
    return [this, at, node = ReadNode(), until = Duration{}]() mutable {
        if (!node || schedule_.now() >= until) {
            node = ledgers_[at].connect();
            until = schedule_.now() + same_node_for;
        }
        auto reader = node();
        if (!reader) node = {};
        return reader;
    };
}

std::vector<links::Ledgers::Connector> Relayers::places() {
    std::vector<links::Ledgers::Connector> places;
    for (size_t at = 0; at < ledgers_.size(); ++at) {
        const std::string name = std::to_string(at);
        const auto connect = [this, at, name]() -> Result<std::unique_ptr<links::LinkedLedger>> {
            const RelayedLedger& ledger = ledgers_[at];
            return std::make_unique<links::LocalLedger>(
                name, ledger.genesis,
                links::LocalLedger::Access{
                    .read = through_proxy(at),
                    .whole_genesis = [&ledger]() -> Result<chain::Genesis> {
                        return ledger.genesis;
                    },
                    .payer = {},
                    .pay = [this, at](const std::vector<links::PaidCall>& calls)
                        -> Result<std::vector<Status>> {
                        for (const links::PaidCall& one : calls) send(at, one.data);
                        if (has_mishap(12)) return fail(links::errc::no_response);
                        return std::vector<Status>(calls.size());
                    },
                    .are_sending =
                        [this](const std::vector<Address>& accounts) -> Result<std::vector<bool>> {
                        return std::vector<bool>(accounts.size(), has_mishap(6));
                    }});
        };
        places.push_back({.name = name, .connect = connect});
    }
    return places;
}

void Relayers::start() {
    introduce();
    relay();
}

// A ledger that restarted from its backup may not know the others any more.
void Relayers::introduce() {
    for (const RelayedLedger& ledger : ledgers_) {
        const auto reader = ledger.connect()();
        if (!reader) continue;
        const auto known = links::followed_by(*reader);
        for (const RelayedLedger& other : ledgers_)
            if (&other != &ledger && !known.contains(chain::genesis_hash(other.genesis)))
                ledger.call(ledger::encode_admit(chain::encode_genesis(other.genesis), {}));
    }
    schedule_.at(schedule_.now() + introduces_every, random_.next(), [this] { introduce(); });
}

void Relayers::relay() {
    constexpr uint64_t rounds_per_restart = 20;
    if (has_mishap(rounds_per_restart)) {
        HF_SOMETIMES("links.relayer_restarted");
        restart(mishaps_.below(all_.size()));
    }
    for (const auto& one : all_) {
        if (one->mover.move(Instant(schedule_.now())).moved != 0)
            HF_SOMETIMES("links.account_moved");
        const auto round = one->relayer.relay(Instant(schedule_.now()));
        const auto is_returned = [](const links::Problem& problem) {
            return problem.error.detail == ledger::returns_too_much;
        };
        // Each refused call is sent again only after a while.
        if (std::ranges::any_of(round.problems, is_returned))
            is_stuck_ = true;
        else if (round.sent > 0)
            is_stuck_ = false;
    }
    schedule_.at(schedule_.now() + links::relay_interval, random_.next(), [this] { relay(); });
}

void Relayers::send(size_t at, const Bytes& call) {
    if (is_healed_) return call_later(at, call);
    if (sent_.size() < repeated_max)
        sent_.emplace_back(at, call);
    else
        sent_[random_.below(repeated_max)] = {at, call};
    if (random_.chance(1, 3)) {  // instead of it, an old one
        const auto& [where, old] = sent_[random_.below(sent_.size())];
        return call_later(where, old);
    }
    call_later(at, call);
}

void Relayers::call_later(size_t at, const Bytes& call) {
    constexpr uint64_t late_us_max = 400'000;
    const Duration late(is_healed_ ? 0 : static_cast<int64_t>(random_.below(late_us_max)));
    schedule_.at(schedule_.now() + late, random_.next(),
                 [this, at, call] { ledgers_[at].call(call); });
}

// A bundle that holds nothing may wait for its deadline: another one has moved the money it asks
// for.
bool Relayers::is_money_in_flight() {
    return std::ranges::any_of(ledgers_, [](const RelayedLedger& ledger) {
        const auto reader = ledger.connect()();
        if (!reader) return true;
        const auto pays_here = [here = reader->genesis()](const chain::Move& move) {
            return move.from_ledger == here && !move.amount.is_zero();
        };
        return std::ranges::any_of(ledger::open_bundles(*reader, 0, open_max),
                                   [&](const auto& one) {
                                       return is_under_way(one.record.status) && one.bundle &&
                                              std::ranges::any_of(one.bundle->moves, pays_here);
                                   });
    });
}

bool Relayers::are_at_rest(const std::set<size_t>& ledgers) {
    return std::ranges::all_of(ledgers, [this](size_t at) {
        const auto reader = ledgers_[at].connect()();
        return reader && ledger::links_slots(*reader)(ledger::open_count_slot()).is_zero();
    });
}

}  // namespace holdfast::sim

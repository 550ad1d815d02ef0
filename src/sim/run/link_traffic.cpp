// A relayer has no power: it can only repeat what others have signed.
#include "sim/run/link_traffic.h"

#include <algorithm>

#include "base/check.h"
#include "base/sometimes.h"
#include "chain/rlp.h"
#include "chain/trie/trie.h"
#include "crypto/hash.h"
#include "ledger/contracts/links/links.h"
#include "ledger/queries/link_proof.h"
#include "links/local_ledger.h"
#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t begins_every_us = 2'000'000, interferes_every_us = 250'000;
constexpr uint64_t calls_at_once_max = 8, honest_calls_max = 64;
constexpr size_t observations_max = 400;
/// Dishonest relayers care only about the newest bundles.
constexpr size_t remembered = 12;
constexpr Duration time_to_rest = 60s;
constexpr uint64_t sim_begins_s = 1'700'000'001;
/// Of the accounts that relayers have: the first is for honest ones.
constexpr uint64_t honest_caller = 0;
constexpr uint64_t issuing_mover = 0;

}  // namespace

std::array<ledger::IssuedAsset, 2> assets_issued_on(const Hash32& home) {
    const Address issuer = account(mover_number(issuing_mover));
    return {
        {{.home = home, .issuer = issuer}, {.home = home, .issuer = issuer, .is_unique = true}}};
}

LinkTraffic::LinkTraffic(std::vector<Run*> runs, const LinkedChains& chains)
    : runs_(std::move(runs)),
      chains_(chains),
      random_(draw(runs_.front()->plan().seed, "link traffic")),
      again_(draw(runs_.front()->plan().seed, "bundles again")),
      assets_(draw(runs_.front()->plan().seed, "issued assets")),
      honest_(
          [this] {
              std::vector<RelayedLedger> ledgers;
              for (size_t at = 0; at < runs_.size(); ++at)
                  ledgers.push_back({.genesis = runs_[at]->genesis(),
                                     .connect = [this, at] { return connect(at); },
                                     .call =
                                         [this, at](Bytes call) {
                                             send(at, relayer_number(honest_caller),
                                                  std::move(call));
                                         }});
              return ledgers;
          }(),
          runs_.front()->schedule(), runs_.front()->plan().seed) {
    for (const Run* run : runs_) {
        if (run->plan().is_pow()) slowness_ = 8;
        if (run->plan().is_private_ledger()) slowness_ = 3;
    }
    for (size_t at = 0; at < runs_.size(); ++at) later(at, 1s, [this, at] { begin_bundles(at); });
    for (uint64_t relayer = 1; relayer < relayers; ++relayer)
        later(0, 1s, [this, relayer] { interfere(relayer); });
    later(0, 100ms, [this] { honest_.start(); });
    later(0, 1s, [this] { end_when_all_is_done(); });
}

void LinkTraffic::later(size_t at, Duration after, std::function<void()> action) {
    Schedule& schedule = runs_[at]->schedule();
    schedule.at(now_ + after, random_.next(), [this, &schedule, action = std::move(action)] {
        now_ = schedule.now();
        action();
    });
}

size_t LinkTraffic::place_of(const Hash32& ledger) const {
    return static_cast<size_t>(std::ranges::find(chains_.ids, ledger) - chains_.ids.begin());
}

bool LinkTraffic::are_all_well() const {
    return std::ranges::all_of(runs_, &Run::is_outlasting);
}

ReadNode LinkTraffic::connect(size_t at) {
    const auto& machines = runs_[at]->machines();
    if (machines.empty())
        return [] { return std::optional<ledger::LedgerView>(); };  // not set up yet
    const auto chosen =
        std::next(machines.begin(), static_cast<ptrdiff_t>(random_.below(machines.size())));
    return [&machine = *chosen->second]() -> std::optional<ledger::LedgerView> {
        if (!machine.up() || machine.paused()) return std::nullopt;
        return ledger::LedgerView(machine.store_disk().snapshot());
    };
}

void LinkTraffic::send(size_t at, uint64_t caller, Bytes call, Duration after) {
    now_ = std::max(now_, runs_.front()->schedule().now());
    later(at, after + from_us(random_.between(100, 5'000)),
          [this, at, caller, call = std::move(call)] {
              Run& run = *runs_[at];
              const bool is_honest = caller == relayer_number(honest_caller);
              if (run.takes_calls() && !is_over() &&
                  run.clients().waiting_of(caller) <
                      (is_honest ? honest_calls_max : calls_at_once_max))
                  run.clients().call_links(caller, call);
          });
}

void LinkTraffic::begin_bundles(size_t at) {
    if (now_ >= runs_[at]->plan().duration) return;
    begin(at);
    issue_or_redeem(at);
    later(at, from_us(1 + exponential(random_, begins_every_us)),
          [this, at] { begin_bundles(at); });
}

void LinkTraffic::begin(size_t at) {
    constexpr uint64_t deadline_max_s = 8, moves_max = 4, unit = 1'000;
    const auto reader = any_reader(at);
    if (!reader) return;
    const auto head = reader->header(reader->head());
    if (!head) return;
    const uint64_t seconds = random_.between(1, deadline_max_s * slowness_);
    const auto any_mover = [this] { return mover_number(random_.below(movers)); };
    const auto any = [this] { return random_.below(runs_.size()); };
    chain::Bundle bundle{
        .deadline = head->timestamp + seconds, .salt = random_.next(), .moves = {}};
    std::vector<std::pair<size_t, uint64_t>> payers;
    for (uint64_t left = random_.between(1, moves_max); left > 0; --left) {
        // Compilers evaluate arguments in different orders, so each draw has its own statement.
        const uint64_t mover = any_mover();
        const size_t from = bundle.moves.empty() ? at : any();
        payers.emplace_back(from, mover);
        const size_t to = any();
        // Money goes out, or comes back to where it began.
        const size_t asset = random_.chance(1, 12) ? any() : random_.chance(1, 2) ? from : to;
        bundle.moves.push_back({.from_ledger = chains_.ids[from],
                                .from = account(payers.back().second),
                                .to_ledger = chains_.ids[to],
                                .to = account(any_mover()),
                                .asset = chains_.ids[asset],
                                .amount = U256(random_.below(5) * unit)});
        if (assets_.chance(1, 3)) use_issued_asset(bundle.moves.back(), payers.back().second);
    }
    const Hash32 name = bundle.name();
    for (const auto& [ledger, who] : payers)
        if (random_.chance(11, 12)) send(ledger, who, ledger::encode_agree(name));
    send(at, payers.front().second, ledger::encode_begin(bundle), 50ms);
    const auto timeout = std::chrono::seconds(seconds);
    begun_.push_back({.bundle = std::move(bundle),
                      .name = name,
                      .timeout = timeout,
                      .left_out = random_.below(2 * runs_.size()),
                      .left_out_until = now_ + 2 * timeout,
                      .payers = std::move(payers)});
}

void LinkTraffic::issue_or_redeem(size_t at) {
    constexpr uint64_t amount_max = 9;
    for (const ledger::IssuedAsset& asset : assets_issued_on(chains_.ids[at])) {
        const Address owner = account(mover_number(assets_.below(movers)));
        const U256 amount(asset.is_unique ? 1 : assets_.between(1, amount_max));
        const auto encode = assets_.chance(1, 3) ? ledger::encode_redeem : ledger::encode_issue;
        send(at, mover_number(issuing_mover), encode(asset.id, asset.is_unique, owner, amount));
    }
}

void LinkTraffic::use_issued_asset(chain::Move& move, uint64_t& payer) {
    const LinkedChain& source = chains_.all[place_of(move.from_ledger)];
    std::vector<std::pair<Hash32, Address>> owned;
    for (const auto& [whose, amount] : source.state().tokens)
        if (!amount.is_zero() && source.model().homes().contains(whose.first))
            owned.push_back(whose);
    if (owned.empty()) return;
    const auto& whose = owned[assets_.below(owned.size())];
    std::tie(move.asset, move.from) = whose;
    move.amount = U256(assets_.between(1, source.state().tokens.at(whose).low64()));
    payer = mover_number(0);
    while (account(payer) != move.from) ++payer;
}

void LinkTraffic::begin_again(const StartedBundle& one) {
    const size_t decides = one.payers.front().first;
    if (chains_.all[decides].forgotten().contains(one.name))
        HF_SOMETIMES("links.forgotten_bundle_begun_again");
    for (const auto& [ledger, who] : one.payers) send(ledger, who, ledger::encode_agree(one.name));
    send(decides, one.payers.front().second, ledger::encode_begin(one.bundle), 50ms);
}

void LinkTraffic::interfere(uint64_t relayer) {
    if (are_all_well()) return;
    if (!begun_.empty()) {
        const size_t last = random_.below(std::min(remembered, begun_.size()));
        bring(relayer, begun_[begun_.size() - 1 - last]);
        if (again_.chance(1, 16)) begin_again(begun_[again_.below(begun_.size())]);
    }
    later(0, from_us(1 + exponential(random_, interferes_every_us)),
          [this, relayer] { interfere(relayer); });
}

void LinkTraffic::bring(uint64_t relayer, const StartedBundle& one) {
    View view;
    std::map<Hash32, ledger::BundlePart> parts;
    for (size_t at = 0; at < runs_.size(); ++at) {
        const auto reader = any_reader(at);
        if (!reader) continue;
        auto report = links::report_on(*reader, one.name);
        if (!report || report->statement.account_proof.empty()) continue;
        const Hash32& ledger = chains_.ids[at];
        parts[ledger] =
            reader->is_final_by_work() ? report->part : part_in(report->statement, one.name);
        view[ledger] = {
            .ledger = ledger, .bundle = one.name, .statement = std::move(report->statement)};
    }
    for (const ledger::LinkStep& step : ledger::next_steps(one.bundle, parts))
        take_step(relayer, one, step, view);
    for (auto& [ledger, observation] : view) {
        if (observations_.size() < observations_max)
            observations_.push_back(std::move(observation));
        else
            observations_[random_.below(observations_max)] = std::move(observation);
    }
    if (random_.chance(1, 12)) cancel(one);
    if (random_.chance(1, 4)) forget(one);
    if (random_.chance(1, 3)) repeat_call();
    if (random_.chance(1, 3)) invent_step(relayer, one);
}

// A call may come again when it means nothing any more.
void LinkTraffic::repeat_call() {
    constexpr size_t newest = 40;
    if (sent_.empty()) return;
    const auto& [at, call] =
        sent_[sent_.size() - 1 - random_.below(std::min(newest, sent_.size()))];
    send(at, relayer_number(random_.between(1, relayers - 1)), call);
}

void LinkTraffic::take_step(uint64_t relayer, const StartedBundle& one,
                            const ledger::LinkStep& step, const View& view) {
    constexpr uint64_t deadlines_max = 10;
    const size_t at = place_of(step.at);
    const uint64_t caller = relayer_number(relayer);
    const bool is_decided =
        step.act == ledger::RelayAction::finish || step.act == ledger::RelayAction::acknowledge;
    if (is_decided && at == one.left_out && now_ < one.left_out_until) return;
    const Observation* observation =
        step.proof_from.is_zero() ? nullptr : &view.at(step.proof_from);
    const chain::StorageProof none;
    const bool lies = observation != nullptr && random_.chance(1, 6);
    Bytes call = ledger::encode_step(step, one.bundle,
                                     observation == nullptr ? none
                                     : lies                 ? another_statement(*observation)
                                                            : observation->statement);
    // The statement is at the end.
    if (observation != nullptr && random_.chance(1, 12))
        call[call.size() - 1 - random_.below(call.size() / 2)] ^=
            static_cast<uint8_t>(1U << random_.below(8));
    const auto late = [&] {
        const auto most = static_cast<uint64_t>(one.timeout.count()) * deadlines_max;
        return random_.chance(1, 8) ? from_us(random_.below(most)) : Duration{};
    };
    if (random_.chance(1, 8)) send(at, caller, call, late());
    sent_.emplace_back(at, call);
    send(at, caller, std::move(call), late());
}

// Of an earlier time, of another ledger, or about another bundle.
const chain::StorageProof& LinkTraffic::another_statement(const Observation& observation) {
    const bool is_about_it = random_.chance(2, 3);
    std::vector<const Observation*> fit;
    for (const Observation& old : observations_)
        if (!is_about_it || old.bundle == observation.bundle) fit.push_back(&old);
    return fit.empty() ? observation.statement : fit[random_.below(fit.size())]->statement;
}

void LinkTraffic::invent_step(uint64_t relayer, const StartedBundle& one) {
    const auto others = one.bundle.participants();
    if (others.empty() || observations_.empty()) return;
    const Hash32& other = others[random_.below(others.size())];
    constexpr std::array acts{ledger::RelayAction::prepare, ledger::RelayAction::vote,
                              ledger::RelayAction::finish, ledger::RelayAction::acknowledge};
    const ledger::RelayAction act = acts.at(random_.below(acts.size()));
    const bool is_there = act == ledger::RelayAction::prepare || act == ledger::RelayAction::finish;
    const Hash32& decides = one.bundle.coordinator();
    // Participants need statements of each other as well.
    const bool is_between = act == ledger::RelayAction::acknowledge && random_.chance(1, 2);
    const Hash32& recipient = is_between ? others[random_.below(others.size())] : decides;
    const ledger::LinkStep step{
        .act = act, .at = is_there ? other : recipient, .proof_from = is_there ? decides : other};
    std::vector<const Observation*> fit;
    for (const Observation& observation : observations_)
        if (observation.bundle == one.name) fit.push_back(&observation);
    if (fit.empty()) return;
    send(place_of(step.at), relayer_number(relayer),
         ledger::encode_step(step, one.bundle, fit[random_.below(fit.size())]->statement));
}

void LinkTraffic::cancel(const StartedBundle& one) {
    const chain::Move& move = one.bundle.moves[random_.below(one.bundle.moves.size())];
    if (random_.chance(1, 2))
        return send(place_of(random_.chance(1, 2) ? move.from_ledger : move.to_ledger),
                    relayer_number(1), ledger::encode_forget(one.bundle));
    for (uint64_t who = 0; who < movers; ++who)
        if (account(mover_number(who)) == move.from)
            send(place_of(move.from_ledger), mover_number(who),
                 move.from_ledger == one.bundle.coordinator() ? ledger::encode_cancel(one.bundle)
                                                              : ledger::encode_refuse(one.bundle));
}

void LinkTraffic::forget(const StartedBundle& one) {
    for (const Hash32& ledger : one.bundle.participants())
        if (ledger != one.bundle.coordinator())
            send(place_of(ledger), relayer_number(1), ledger::encode_forget(one.bundle));
}

// A deadline can be later than planned by as much as clocks were wrong.
void LinkTraffic::end_when_all_is_done() {
    constexpr Duration look_interval = 200ms;
    if (are_all_well()) {
        honest_.stop_faults();
        if (!well_since_) well_since_ = now_;
        Duration last = *well_since_;
        for (const StartedBundle& one : begun_)
            last = std::max(last, Duration(std::chrono::seconds(
                                      std::max(one.bundle.deadline, sim_begins_s) - sim_begins_s)));
        is_over_ = chains_.are_at_rest() || now_ > last + (slowness_ == 1 ? 1 : 3) * time_to_rest;
    }
    if (!is_over()) later(0, look_interval, [this] { end_when_all_is_done(); });
}

// A forged statement is a block with a state that has one account with one slot.

namespace {

/// A trie with one item, and the proof of it.
chain::TrieUpdate trie_of(ByteView key, Bytes value) {
    const chain::NodeSource nothing = [](ByteView) { return nullptr; };
    return chain::update_trie(nothing,
                              {{.key = crypto::keccak256(key), .value = std::move(value)}});
}

}  // namespace

ledger::BundlePart part_in(const chain::StorageProof& statement, const Hash32& bundle) {
    const auto slot =
        chain::check_slot(statement.block.header, {.address = ledger::links_address(),
                                                   .slot = ledger::status_slot(bundle),
                                                   .account_proof = statement.account_proof,
                                                   .slot_proof = statement.slot_proof});
    CHECK(slot, "sim: what a node proves can be checked");
    return {.record = ledger::decode_status(slot->value), .time = statement.block.header.timestamp};
}

std::optional<chain::StorageProof> forged_statement(Cluster& ledger, const Hash32& bundle,
                                                    chain::BundleStatus status) {
    const auto reader = ledger.any_reader();
    const auto head = reader ? reader->header(reader->head()) : std::nullopt;
    const auto members = reader ? reader->members(reader->head()) : std::nullopt;
    if (!head || !members || head->number == Height{}) return std::nullopt;
    chain::rlp::Encoder record;
    record.number(ledger::encode_status({.status = status, .since = Height(1)}));
    const auto storage = trie_of(ledger::status_slot(bundle).view(), record.take());
    chain::Account contract = chain::new_account();
    contract.storage_root = storage.root;
    const auto state = trie_of(ledger::links_address().view(), chain::encode_account(contract));
    chain::StorageProof made{.members = *members,
                             .block = {.header = *head, .signatures = {}},
                             .account_proof = {*state.nodes.front().now},
                             .slot_proof = {*storage.nodes.front().now}};
    made.block.header.state_root = state.root;
    const Hash32 hash = chain::header_hash(made.block.header), instance = ledger.instance();
    for (const chain::Member& member : members->members)
        made.block.signatures.emplace_back(
            member.id, chain::attest(crypto::NodeKey(voting_seed(member.id)), member.id, instance,
                                     members->epoch, head->number, hash)
                           .signature);
    return made;
}

}  // namespace holdfast::sim

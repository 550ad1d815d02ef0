// The paying ledger holds a move, and then pays it out or back. The receiving ledger counts it once
// the paying one has proven that it holds it.
#include "sim/model/link_model.h"

#include <fmt/format.h>

#include "crypto/hash.h"
#include "ledger/contracts/contract.h"

namespace holdfast::sim {
namespace {

using chain::BundleStatus;

constexpr size_t abi_word_bytes = 32;

bool may_follow(BundleStatus before, BundleStatus after) {
    switch (before) {
        case BundleStatus::unknown:
            return after != BundleStatus::committed;
        case BundleStatus::preparing:
        case BundleStatus::held:
            return after == BundleStatus::committed || after == BundleStatus::aborted;
        case BundleStatus::refused:
        case BundleStatus::committed:
        case BundleStatus::aborted:
            return false;
    }
    return false;
}

/// The only argument: its offset, its length, and its bytes.
std::optional<chain::Bundle> moves_in(ByteView data) {
    if (data.size() < 2 * abi_word_bytes) return std::nullopt;
    const auto length = U256::from_big_endian(data.subspan(abi_word_bytes, abi_word_bytes));
    const ByteView rest = data.subspan(2 * abi_word_bytes);
    if (!length || *length > U256(rest.size())) return std::nullopt;
    auto bundle = chain::decode_bundle(rest.first(length->low64()));
    return bundle ? std::optional(std::move(*bundle)) : std::nullopt;
}

}  // namespace

std::vector<BundleEvent> bundle_events_in(const chain::Receipt& receipt) {
    static const Hash32 begun = crypto::keccak256(view_of("BundleBegun(bytes32,address,bytes)"));
    static const Hash32 status = crypto::keccak256(view_of("BundleFate(bytes32,uint64)"));
    static const Hash32 paid = crypto::keccak256(view_of("BundlePaid(bytes32,bytes32,uint64)"));
    std::vector<BundleEvent> all;
    for (const chain::Log& log : receipt.logs) {
        if (log.address != ledger::links_address() || log.topics.size() != 3) continue;
        if (log.topics[0] == begun)
            if (auto bundle = moves_in(log.data))
                all.push_back({.name = log.topics[1], .bundle = std::move(*bundle), .payer = {}});
        if (log.topics[0] == status)
            all.push_back({.name = log.topics[1],
                           .status = static_cast<BundleStatus>(log.topics[2].bytes.back()),
                           .bundle = {},
                           .payer = {}});
        if (log.topics[0] == paid && !log.data.empty())
            all.push_back({.name = log.topics[1],
                           .status = static_cast<BundleStatus>(log.data.back()),
                           .bundle = {},
                           .payer = log.topics[2]});
    }
    return all;
}

std::vector<AssetEvent> asset_events_in(const chain::Receipt& receipt) {
    using enum AssetEvent::Kind;
    static const std::map<Hash32, AssetEvent::Kind> kinds{
        {crypto::keccak256(view_of("Described(bytes32,address,bytes32,bytes32,bool)")), described},
        {crypto::keccak256(view_of("Issued(bytes32,address,uint256)")), issued},
        {crypto::keccak256(view_of("Redeemed(bytes32,address,uint256)")), redeemed}};
    std::vector<AssetEvent> all;
    for (const chain::Log& log : receipt.logs) {
        if (log.address != ledger::links_address() || log.topics.size() != 3) continue;
        const auto kind = kinds.find(log.topics[0]);
        if (kind == kinds.end()) continue;
        const ByteView word = ByteView(log.data).first(abi_word_bytes);
        all.push_back({.kind = kind->second,
                       .asset = log.topics[1],
                       .home = *Hash32::from(word),
                       .owner = *Address::from(log.topics[2].view().last(Address::size_bytes)),
                       .amount = *U256::from_big_endian(word)});
    }
    return all;
}

void LinkModel::take(const AssetEvent& event) {
    if (event.kind == AssetEvent::Kind::described) {
        homes_[event.asset] = event.home;
        return;
    }
    for (U256* sum : {&supply_[event.asset], &tokens_[{event.asset, event.owner}]})
        if (event.kind == AssetEvent::Kind::issued)
            *sum += event.amount;
        else
            less(*sum, event.amount);
}

const Hash32& LinkModel::home_of(const chain::Move& move) const {
    const auto found = homes_.find(move.asset);
    return found == homes_.end() ? move.asset : found->second;
}

std::vector<LinkModel::Payment> LinkModel::take(const BundleEvent& event) {
    Part& part = parts_[event.name];
    if (event.payer) {
        on_payer_report(part, *event.payer, event.status);
        return std::exchange(payments_, {});
    }
    if (event.status == BundleStatus::unknown) {
        if (!part.bundle.moves.empty())
            problems_.push_back(
                fmt::format("bundle {} begins a second time", to_hex(event.name.view())));
        part.bundle = event.bundle;
        return {};
    }
    const BundleStatus before = std::exchange(part.status, event.status);
    if (!may_follow(before, event.status))
        problems_.push_back(fmt::format("bundle {} was {} and is {}", to_hex(event.name.view()),
                                        to_string(before), to_string(event.status)));
    for (const chain::Move& move : part.bundle.moves) {
        const bool is_shown = is_shown_at_first(part.bundle, move);
        if (is_under_way(event.status) && is_shown) hold(move);
        if (!is_under_way(before)) continue;
        if (event.status == BundleStatus::committed && !comes_later(part.bundle, move)) {
            if (!is_shown) hold(move);
            if (!is_awaited(part.bundle, move)) settle(move);
        }
        if (event.status == BundleStatus::aborted && is_shown) undo(move);
    }
    return std::exchange(payments_, {});
}

bool LinkModel::is_shown_at_first(const chain::Bundle& bundle, const chain::Move& move) const {
    return move.from_ledger == here_ || move.from_ledger == bundle.moves.front().from_ledger;
}

bool LinkModel::comes_later(const chain::Bundle& bundle, const chain::Move& move) const {
    const Hash32& decides = bundle.moves.front().from_ledger;
    return move.to_ledger == here_ && move.from_ledger != here_ && here_ != decides &&
           move.from_ledger != decides;
}

bool LinkModel::is_awaited(const chain::Bundle& bundle, const chain::Move& move) const {
    return rules_.credits_only_commits() && here_ == bundle.moves.front().from_ledger &&
           move.to_ledger == here_ && move.from_ledger != here_;
}

void LinkModel::on_payer_report(const Part& part, const Hash32& payer, BundleStatus status) {
    if (is_under_way(part.status)) problems_.push_back("money comes before it is decided");
    for (const chain::Move& move : part.bundle.moves) {
        if (move.to_ledger != here_ || move.from_ledger != payer) continue;
        const bool is_reserved =
            part.status == BundleStatus::committed && is_awaited(part.bundle, move);
        if (status != BundleStatus::committed) {
            if (is_reserved) undo(move);
            continue;
        }
        if (!is_reserved) hold(move);
        give(move, move.to);
    }
}

void LinkModel::less(U256& sum, const U256& amount) {
    if (sum < amount) return problems_.push_back("more leaves than is there");
    sum -= amount;
}

void LinkModel::hold(const chain::Move& move) {
    const bool is_own = move.asset == here_;
    if (move.from_ledger == here_ && is_own) {
        payments_.push_back({move.from, ledger::links_address(), move.amount});
        owed_ += move.amount;
    } else if (move.from_ledger == here_) {
        less(tokens_[{move.asset, move.from}], move.amount);
    } else if (move.to_ledger == here_ && home_of(move) == move.from_ledger) {
        supply_[move.asset] += move.amount;
    } else if (move.to_ledger == here_) {
        less(there_[{move.from_ledger, move.asset}], move.amount);
    }
}

void LinkModel::give(const chain::Move& move, const Address& to) {
    if (move.asset != here_) {
        tokens_[{move.asset, to}] += move.amount;
        return;
    }
    payments_.push_back({ledger::links_address(), to, move.amount});
    less(owed_, move.amount);
}

void LinkModel::settle(const chain::Move& move) {
    if (move.to_ledger == here_) return give(move, move.to);
    if (move.from_ledger != here_) return;
    if (home_of(move) == move.to_ledger)
        less(supply_[move.asset], move.amount);
    else
        there_[{move.to_ledger, move.asset}] += move.amount;
}

void LinkModel::undo(const chain::Move& move) {
    if (move.from_ledger == here_) return give(move, move.from);
    if (move.to_ledger != here_) return;
    if (home_of(move) == move.from_ledger)
        less(supply_[move.asset], move.amount);
    else
        there_[{move.from_ledger, move.asset}] += move.amount;
}

}  // namespace holdfast::sim

// The layout of the contract's storage is implemented here a second time.
#include "sim/model/linked_chains.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/hash.h"
#include "ledger/contracts/contract.h"
#include "ledger/ledger_view.h"

namespace holdfast::sim {
namespace {

using chain::BundleStatus;

enum LinksArea : uint8_t { of_all = 1, placed = 4, statuses = 5, supplied = 7, in_hands = 8 };
constexpr uint8_t owed_number = 2, open_number = 4;
constexpr uint64_t status_bits = 0xff, kept_for_others = 0x200;

/// {area, 29 bytes of a hash, a number of two bytes}
Hash32 links_slot(uint8_t area, const Hash32& of, uint8_t number = 0) {
    Hash32 key;
    key.bytes[0] = area;
    std::copy_n(of.bytes.begin(), 29, key.bytes.begin() + 1);
    key.bytes[31] = number;
    return key;
}

template <class Second>
Hash32 links_slot_of_both(uint8_t area, const Hash32& first, const Second& second) {
    Bytes both = to_bytes(first.view());
    append(both, second.view());
    return links_slot(area, crypto::sha256(both));
}

}  // namespace

void LinkedChain::take(const ledger::Executed& executed, const env::StateView& store,
                       std::span<const Hash32> ledgers) {
    chain_.take(executed, &store);
    follow();
    if (is_behind() && ledger::reader_at_head(store).head() >= at_)
        read(ledger::reader_at_head(store), ledgers);
}

void LinkedChain::take_final(const env::StateView& store, std::span<const Hash32> ledgers) {
    const ledger::LedgerView reader = ledger::reader_at_head(store);
    const Height final = reader.final();
    if (final <= at_) return;
    while (chain_.top() < final) chain_.append(kept_block(reader, chain_.top().next()).value());
    follow();
    if (is_behind()) read(reader, ledgers);
}

void LinkedChain::follow() {
    while (at_ < chain_.top()) {
        const ChainBlock& block = *chain_.at(++at_);
        time_ = block.timestamp;
        for (size_t i = 0; i < block.transactions.size(); ++i) {
            if (block.transactions[i]->transaction.to != ledger::links_address()) continue;
            touched_at_ = at_;
            for (const AssetEvent& event : block.tx_result[i].assets) model_.take(event);
            for (const BundleEvent& event : block.tx_result[i].bundles) {
                if (forgotten_.contains(event.name))
                    problems_.push_back(fmt::format("bundle {} was forgotten and is {} again",
                                                    to_hex(event.name.view()),
                                                    to_string(event.status)));
                model_.take(event);
            }
        }
    }
    for (std::string& problem : model_.take_problems()) problems_.push_back(std::move(problem));
}

// The store may be a block ahead. It still has the state before.
void LinkedChain::read(const ledger::LedgerView& reader, std::span<const Hash32> ledgers) {
    const Address contract = ledger::links_address();
    const auto account = reader.account(contract, at_);
    if (!account) return;
    const auto slot = [&](const Hash32& key) {
        return reader.slot(contract, key, at_).value_or(U256{});
    };
    LinkState now;
    for (const auto& [name, part] : model_.parts()) {
        if (forgotten_.contains(name)) continue;
        const uint64_t record = slot(links_slot(statuses, name)).low64();
        now.statuses[name] = static_cast<BundleStatus>(record & status_bits);
        if ((record & kept_for_others) != 0) forgotten_.insert(name);
    }
    std::vector<Hash32> assets(ledgers.begin(), ledgers.end());
    for (const auto& [asset, home] : model_.homes()) assets.push_back(asset);
    for (const Hash32& other : ledgers)
        for (const Hash32& asset : assets)
            now.there[{other, asset}] = slot(links_slot_of_both(placed, other, asset));
    for (const Hash32& asset : assets) now.supply[asset] = slot(links_slot(supplied, asset));
    for (const auto& [whose, amount] : model_.tokens())
        now.tokens[whose] = slot(links_slot_of_both(in_hands, whose.first, whose.second));
    now.owed = slot(links_slot(of_all, {}, owed_number));
    now.open = slot(links_slot(of_all, {}, open_number)).low64();
    now.balance = account->balance;
    state_ = std::move(now);
    state_at_ = at_;
    compare_statuses();
}

// A bundle may be missing from storage only after its end and its deadline.
void LinkedChain::compare_statuses() {
    for (const auto& [name, found] : state_.statuses) {
        const LinkModel::Part& part = model_.parts().at(name);
        if (found == part.status) continue;
        if (found == BundleStatus::unknown) forgotten_.insert(name);
        const bool may_be_gone = found == BundleStatus::unknown && !is_under_way(part.status);
        if (may_be_gone && time_ >= part.bundle.deadline) continue;
        problems_.push_back(fmt::format(
            "bundle {} is {} by its storage and {} by its logs{}", to_hex(name.view()),
            to_string(found), to_string(part.status), may_be_gone ? ", before its deadline" : ""));
    }
}

LinkedChains::LinkedChains(std::span<const chain::Genesis* const> geneses) {
    for (const chain::Genesis* genesis : geneses) ids.push_back(all.emplace_back(*genesis).id());
}

bool LinkedChains::are_at_rest() const {
    return std::ranges::all_of(
        all, [](const LinkedChain& it) { return !it.is_behind() && it.state().open == 0; });
}

}  // namespace holdfast::sim

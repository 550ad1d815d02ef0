// Lists come from the simulator's own book of payments, so only the contract is checked here.
#include "sim/combined/list_audit.h"

#include <algorithm>

#include <fmt/format.h>

#include "ledger/validators_slots.h"
#include "sim/combined/link_steps.h"

namespace holdfast::sim {

ListAudit::ListAudit(std::vector<LedgerSite*> sites, Users& users, Script& script)
    : sites_(std::move(sites)), users_(users), script_(script) {
    for (LedgerSite* site : sites_)
        site->on_block.emplace_back([this, site](NodeId, const ledger::Executed& it) {
            const chain::Header& header = it.block.header;
            remember(it.block.hash, header, it.receipts);
            if (!blocks_.contains(header.parent_hash)) remember_stored(*site, header.parent_hash);
        });
}

void ListAudit::remember(const Hash32& hash, const chain::Header& header,
                         const std::vector<chain::Receipt>& receipts) {
    const auto [block, is_new] = blocks_.try_emplace(hash);
    if (!is_new) return;
    block->second.parent = header.parent_hash;
    for (const chain::Receipt& receipt : receipts)
        for (const chain::Log& log : receipt.logs)
            if (log.address == ledger::links_address()) block->second.logs.push_back(log);
}

void ListAudit::remember_stored(const LedgerSite& site, Hash32 hash) {
    const ledger::LedgerView reader = site.newest();
    while (!blocks_.contains(hash)) {
        const auto height = reader.height_of(hash);
        if (!height || height->value == 0) return;
        const auto header = reader.header(*height);
        const auto receipts = reader.receipts(*height);
        if (!header || !receipts) return;
        remember(hash, *header, *receipts);
        hash = header->parent_hash;
    }
}

bool ListAudit::can_check() {
    return std::ranges::all_of(sites_, [this](const LedgerSite* site) {
        if (!site->genesis().rules.counts_link_totals()) return false;
        const ledger::LedgerView reader = site->newest();
        Hash32 hash = reader.block_hash(reader.head()).value();
        for (uint64_t height = reader.head().value; height > 0; --height) {
            remember_stored(*site, hash);
            if (!blocks_.contains(hash)) {
                script_.count("lists lack a block");
                return false;
            }
            hash = blocks_.at(hash).parent;
        }
        return true;
    });
}

std::vector<chain::Log> ListAudit::logs_of(const LedgerSite& site) {
    const ledger::LedgerView reader = site.newest();
    std::vector<chain::Log> logs;
    Hash32 hash = reader.block_hash(reader.head()).value();
    for (uint64_t height = reader.head().value; height > 0; --height) {
        remember_stored(site, hash);
        const Block& block = blocks_.at(hash);
        logs.insert(logs.end(), block.logs.rbegin(), block.logs.rend());
        hash = block.parent;
    }
    std::ranges::reverse(logs);
    return logs;
}

PaymentBook ListAudit::book() {
    std::map<Hash32, PaymentBook::Ledger> all;
    for (const LedgerSite* site : sites_) {
        const ledger::LedgerView reader = site->newest();
        all[site->id()] = {
            .logs = logs_of(*site),
            .slots = [site](const Hash32& key) { return ledger::links_slots(site->newest())(key); },
            .time = reader.header(reader.head()).value().timestamp};
    }
    return PaymentBook(std::move(all));
}

void ListAudit::check_accounts() {
    if (!can_check()) return;
    const PaymentBook all = book();
    for (const std::string& problem : all.problems()) script_.violate("account", problem);
}

void ListAudit::pay_lists() {
    if (!can_check()) return;
    bool has_sent = false;
    for (LedgerSite* at : sites_)
        for (const LedgerSite* payer : sites_) {
            if (at == payer) continue;
            const auto entries = book().lost(payer->id(), at->id(), true);
            // The other payments are left to `release`, which needs its tests too.
            if (entries.empty() || script_.random().chance(1, 3)) continue;
            has_sent = true;
            pay(*at, *payer, entries);
            check_paid(*at, *payer, entries);
        }
    if (!has_sent) return;
    users_.replay_all();
    script_.wait(1s);
    check_accounts();
}

bool ListAudit::has_closed(const LedgerSite& at, const LedgerSite& payer, const Hash32& bundle) {
    const U256 record = ledger::links_slots(at.newest())(ledger::status_slot(bundle));
    return ledger::decode_status(record).is_kept &&
           std::ranges::any_of(logs_of(at), [&](const chain::Log& log) {
               return log.topics[0] == ledger::abi::topic(ledger::bundle_paid_event) &&
                      log.topics[1] == bundle && log.topics[2] == payer.id();
           });
}

U256 ListAudit::unawaited(const LedgerSite& at, const LedgerSite& payer, const Hash32& asset) {
    U256 sum;
    if (!can_check()) return sum;
    for (const ledger::ListEntry& entry : book().lost(payer.id(), at.id(), false)) {
        const chain::Move& move = entry.bundle.moves[entry.move];
        if (move.asset == asset && has_closed(at, payer, entry.bundle.name())) sum += move.amount;
    }
    return sum;
}

void ListAudit::pay(LedgerSite& at, const LedgerSite& payer,
                    const std::vector<ledger::ListEntry>& entries) {
    script_.note(
        fmt::format("{} lists {} payments of {}", at.name(), entries.size(), payer.name()));
    script_.count("lists");
    const auto slot = [&at](const Hash32& key) { return ledger::links_slots(at.newest())(key); };
    const auto number = [&] {
        return slot(ledger::list_number_slot(at.instance(), payer.id())).low64();
    };
    const ledger::ReleaseList list{
        .ledger = payer.id(),
        .number = number(),
        .pages = ledger::cut_into_pages(entries, script_.random().between(1, 4))};
    const auto approvals = at.cluster().approvals(ledger::release_list_text(at.instance(), list));
    const uint64_t raced_page = script_.random().below(2 * list.pages.size());
    for (size_t page = 0; page < list.pages.size(); ++page) {
        if (page == raced_page) {
            users_.replay_all();
            script_.wait(5s);  // so that relayers clear what has arrived
        }
        const auto step = [&] {
            if (number() > list.number + page) return true;
            for (const ledger::ListEntry& entry : list.pages[page].entries)
                copy_description(at, payer, entry.bundle.moves[entry.move].asset);
            at.call_links(ledger::encode_release_list(list, page, approvals));
            return false;
        };
        script_.demand("account", 120s, "a page of a list is paid", paced(script_, step));
    }
}

void ListAudit::check_paid(const LedgerSite& at, const LedgerSite& payer,
                           const std::vector<ledger::ListEntry>& entries) {
    std::set<std::pair<Hash32, uint64_t>> refused;
    for (const chain::Log& log : logs_of(at)) {
        const auto result = ledger::read_entry_result(log);
        if (!result || result->ledger != payer.id()) continue;
        if (result->skipped == ledger::SkipReason::refused ||
            result->skipped == ledger::SkipReason::repeated)
            refused.emplace(result->bundle, result->move);
        script_.count(result->skipped == ledger::SkipReason::refused ? "listed payment refused"
                      : result->skipped                              ? "listed payment arrived late"
                      : result->offset.is_zero()                     ? "listed payment paid"
                                                                     : "listed payment offset");
    }
    for (const ledger::ListEntry& left : book().lost(payer.id(), at.id(), false)) {
        const bool was_listed = std::ranges::any_of(entries, [&](const ledger::ListEntry& one) {
            return one.bundle == left.bundle && one.move == left.move;
        });
        const chain::Move& move = left.bundle.moves[left.move];
        if (!was_listed || refused.contains({left.bundle.name(), left.move})) continue;
        if (has_closed(at, payer, left.bundle.name()))
            script_.count("listed payment is not awaited");
        else
            script_.violate("account", fmt::format("a list has left {} without its {} on {}",
                                                   to_hex0x(move.to.view()),
                                                   move.amount.to_decimal(), at.name()));
    }
}

}  // namespace holdfast::sim

// Each reads the newest block of a ledger, whichever node has it.
#include "sim/combined/link_steps.h"

#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/queries/link_proof.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/validators_slots.h"

namespace holdfast::sim {

U256 holding(const LedgerSite& site, const Hash32& asset, uint64_t account) {
    return holding(site, asset, sim::account(account));
}

U256 holding(const LedgerSite& site, const Hash32& asset, const Address& owner) {
    const ledger::LedgerView reader = site.newest();
    return asset == site.money() ? reader.account_at_head(owner).balance
                                 : ledger::links_slots(reader)(ledger::token_slot(asset, owner));
}

chain::Move own_move(const LedgerSite& from, const LedgerSite& to, uint64_t account,
                     const Hash32& asset, const U256& amount) {
    return {.from_ledger = from.id(),
            .from = sim::account(account),
            .to_ledger = to.id(),
            .to = sim::account(account),
            .asset = asset,
            .amount = amount};
}

std::function<bool()> paced(Script& script, std::function<bool()> step) {
    return [&script, step = std::move(step), next = Duration{}]() mutable {
        constexpr Duration pause = 2s;
        if (script.now() < next) return false;
        next = script.now() + pause;
        return step();
    };
}

bool copy_description(LedgerSite& at, const LedgerSite& from, const Hash32& asset) {
    const ledger::LedgerView here = at.newest(), there = from.newest();
    if (ledger::read_description(ledger::links_slots(here), asset)) return true;
    if (const auto description = ledger::read_description(ledger::links_slots(there), asset))
        at.call_links(ledger::encode_describe(*description));
    return false;
}

uint64_t clock_s(const LedgerSite& site) {
    return site.machine(NodeId(1)).clock().wall_millis() / 1000;
}

chain::Bundle bundle_at(const LedgerSite& coordinator, uint64_t within_s, uint64_t salt,
                        std::vector<chain::Move> moves) {
    return {.deadline = clock_s(coordinator) + within_s, .salt = salt, .moves = std::move(moves)};
}

bool choose_home(LedgerSite& queried, const LedgerSite& home, uint64_t account) {
    constexpr uint64_t within_s = 10;
    const ledger::LedgerView reader = queried.newest();
    const Address owner = sim::account(account);
    const ledger::Home now = ledger::home_of(ledger::links_slots(reader), queried.id(),
                                             queried.rules(), owner, reader.account_at_head(owner));
    if (now.ledger.is_zero() || (now.is_chosen && now.ledger == home.id())) return true;
    queried.call_links(account, ledger::encode_begin(bundle_at(
                                    queried, within_s, reader.head().value,
                                    {own_move(queried, home, account, home.money(), {})})));
    return false;
}

bool move_home(const std::vector<LedgerSite*>& all, const LedgerSite& home, uint64_t account) {
    bool is_there = true;
    for (LedgerSite* part : all)
        if (part->money() == home.money()) is_there = choose_home(*part, home, account) && is_there;
    return is_there;
}

bool reopen_link(LedgerSite& at, const LedgerSite& other, Machine* via) {
    const ledger::LedgerView reader = at.newest();
    const auto known = ledger::read_link(ledger::links_slots(reader), other.id());
    if (!known) return false;
    const ledger::LedgerView there = other.newest();
    const auto next = ledger::find_reopened_link(*known, ledger::recoveries(there.view()),
                                                 ledger::steps_in(there), at.rules());
    if (!next) return false;
    const std::string text = ledger::reopen_text(at.id(), other.id(), *known, *next);
    at.call_links(ledger::encode_reopen(other.id(), *next, at.cluster().approvals(text)), via);
    return true;
}

}  // namespace holdfast::sim

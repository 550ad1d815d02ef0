// The placement of accounts when one ledger is spread over several: see
// docs/develop/linked-ledgers.md.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/queries/misplaced_accounts.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "ledger/validators_slots.h"

namespace holdfast::api::method {

RpcResult parts(Service& service, const Call&, const ledger::LedgerView& reader) {
    const ledger::ReadSlot slots = ledger::links_slots(reader);
    const ledger::PartitionMap spread = ledger::read_spread(slots);
    JsonOut out;
    if (spread.number == 0) return out.null().take();
    const Hash32 here = service.backend().genesis_hash();
    const auto number_of = [&](const Hash32& ledger) {
        const auto link = ledger::read_link(slots, ledger);
        return link ? link->part : service.backend().genesis().parameters.part;
    };
    out.object();
    out.key("ledger").data(here);
    out.key("decision").quantity(spread.number);
    out.key("parts").array();
    for (const ledger::Part& part : spread.parts)
        out.object()
            .key("ledger")
            .data(part.ledger)
            .key("part")
            .quantity(number_of(part.ledger))
            .key("weight")
            .quantity(part.weight)
            .end_object();
    return out.end_array().end_object().take();
}

RpcResult home(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto address = TRY(call.params().address(0));
    const Hash32 here = service.backend().genesis_hash();
    const chain::Account account = reader.account_at_head(address);
    const ledger::ReadSlot slots = ledger::links_slots(reader);
    const chain::Genesis& genesis = service.backend().genesis();
    const chain::RuleSet rules = ledger::rules_after(reader.head(), reader, genesis);
    const ledger::Home home = ledger::home_of(slots, here, rules, address, account);
    const bool is_here = home.ledger.is_zero() || home.ledger == here;
    const Hash32 belongs = ledger::belongs_to(slots, address);
    JsonOut out;
    out.object();
    out.key("ledger").data(here);
    out.key("home").data(is_here ? here : home.ledger);
    out.key("belongs").data(belongs.is_zero() ? here : belongs);
    out.key("isHere").boolean(is_here);
    out.key("isChosen").boolean(home.is_chosen);
    out.key("balance").quantity(account.balance);
    out.key("nonce").quantity(ledger::next_nonce(reader, address, genesis.parameters));
    out.key("hasSent").boolean(account.nonce != 0);
    return out.end_object().take();
}

RpcResult misplaced_accounts(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto from = TRY(call.params().quantity_or(0, 0));
    const ledger::MisplacedPage page = ledger::find_misplaced(
        reader, Height(from), [&] { return service.backend().whole_genesis(); });
    JsonOut out;
    out.object();
    out.key("next").quantity(page.next);
    out.key("accounts").array();
    for (const ledger::MisplacedAccount& one : page.accounts)
        out.object()
            .key("account")
            .data(one.account)
            .key("balance")
            .quantity(one.balance)
            .key("home")
            .data(one.home)
            .end_object();
    out.end_array();
    out.key("contracts").array();
    for (const Address& one : page.contracts) out.data(one);
    return out.end_array().end_object().take();
}

}  // namespace holdfast::api::method

// The methods about linked ledgers, and about a ledger that is spread over several.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/queries/link_proof.h"
#include "ledger/queries/misplaced_accounts.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/senders.h"
#include "ledger/validators_slots.h"
#include "links/local_ledger.h"

namespace holdfast::api::method {
namespace {

// What relayers submit to other ledgers, already encoded: see docs/reference/link-details.md.

constexpr size_t bundles_shown_max = 256;
constexpr size_t names_shown_max = 4096;

void put_moves(JsonOut& out, const chain::Bundle& bundle) {
    out.key("deadline").number(bundle.deadline);
    out.key("moves").array();
    for (const chain::Move& move : bundle.moves)
        out.object()
            .key("fromLedger")
            .data(move.from_ledger)
            .key("from")
            .data(move.from)
            .key("toLedger")
            .data(move.to_ledger)
            .key("to")
            .data(move.to)
            .key("asset")
            .data(move.asset)
            .key("amount")
            .quantity(move.amount)
            .end_object();
    out.end_array();
    out.key("bundle").data(ByteView(chain::encode(bundle)));
}

void put_part(JsonOut& out, const ledger::BundlePart& part, Height height) {
    out.key("fate").text(chain::to_string(part.record.status));
    out.key("heard").number(part.record.reporters);
    out.key("awaited").number(part.record.awaited);
    out.key("kept").boolean(part.record.is_kept);
    out.key("height").number(height.value);
    out.key("time").number(part.time);
}

void put_tracked_chain(JsonOut& out, const ledger::TrackedChain& tracked) {
    out.key("work").quantity(tracked.work);
    out.key("finalDepth").number(tracked.pow.final_depth);
    out.key("intervalMs").number(tracked.pow.interval_ms);
    out.key("trialSeconds").number(tracked.trial_s());
    out.key("milestones").array();
    for (const ledger::TrackedBlock& one : tracked.milestones)
        out.object()
            .key("height")
            .number(one.height.value)
            .key("since")
            .number(one.since)
            .key("mark")
            .data(one.checkpoint)
            .end_object();
    out.end_array();
}

void put_debts(JsonOut& out, const std::vector<links::Difference>& all, const Hash32& ledger) {
    out.key("debts").array();
    for (const links::Difference& one : all) {
        if (one.payer.ledger != ledger && one.receiver.ledger != ledger) continue;
        out.object().key("kind").text(to_string(one.kind));
        out.key("payer").data(one.payer.ledger).key("receiver").data(one.receiver.ledger);
        out.key("asset").data(one.asset.name).key("assetKind").text(to_string(one.asset.kind));
        out.key("amount").quantity(one.amount).end_object();
    }
    out.end_array();
}

}  // namespace

// With proof of work, the proof is for a block that the other ledger regards as final, so the
// client names that block. Later changes may still be rolled back.
RpcResult bundle(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto name = TRY(call.params().hash(0));
    std::optional<Height> height;
    if (reader.is_final_by_work()) {
        const Height final = reader.final();
        const auto requested =
            TRY(call.params().quantity_or(1, final == Height{} ? 0 : final.previous().value));
        height = Height(requested);
    }
    const auto report = links::report_on(reader, name, height);
    if (!report) return rpc_fail(report.error());
    JsonOut out;
    out.object();
    out.key("ledger").data(service.backend().genesis_hash());
    put_part(out, report->part, height.value_or(report->statement.block.header.number));
    if (!height || *height < reader.final())
        out.key("word").data(ByteView(chain::encode(report->statement)));
    if (!height) return out.end_object().take();
    out.key("newest").object();
    put_part(out, report->newest, reader.head());
    return out.end_object().end_object().take();
}

RpcResult open_bundles(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto from = TRY(call.params().quantity_or(0, 0));
    const auto is_brief = TRY(call.params().boolean(1, false));
    const auto open =
        is_brief ? ledger::open_bundles(reader, from, names_shown_max, ledger::BundleDetail::names)
                 : ledger::open_bundles(reader, from, bundles_shown_max);
    JsonOut out;
    out.array();
    for (const ledger::OpenBundle& one : open) {
        out.object();
        out.key("name").data(one.name);
        out.key("fate").text(chain::to_string(one.record.status));
        out.key("since").number(one.record.since.value);
        if (one.bundle) put_moves(out, *one.bundle);
        out.end_object();
    }
    return out.end_array().take();
}

RpcResult linked_ledgers(Service& service, const Call&, const ledger::LedgerView& reader) {
    const auto differences = service.backend().link_differences();
    const auto all = links::followed_by(reader);
    JsonOut out;
    out.array();
    for (const Hash32& ledger : ledger::read_linked_ledgers(ledger::links_slots(reader))) {
        const auto followed = all.find(ledger);
        if (followed == all.end()) continue;
        const auto& [link, tracked] = followed->second;
        out.object();
        out.key("ledger").data(ledger);
        out.key("engine").text(chain::to_string(link.engine));
        out.key("rule").text(tracked ? "work"
                                     : chain::to_string(chain::quorum_rule_of(link.engine)));
        out.key("height").number(link.height.value);
        out.key("members").data(link.members);
        if (tracked) put_tracked_chain(out, *tracked);
        if (differences) put_debts(out, *differences, ledger);
        out.end_object();
    }
    return out.end_array().take();
}

RpcResult member_steps(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto after = TRY(call.params().quantity(0));
    const auto steps = ledger::member_steps(reader, Height(after));
    if (!steps) return rpc_fail(steps.error());
    JsonOut out;
    out.array();
    for (const ledger::MemberStepAt& one : *steps)
        out.object()
            .key("height")
            .number(one.height.value)
            .key("step")
            .data(ByteView(chain::encode(one.step)))
            .end_object();
    return out.end_array().take();
}

RpcResult encoded_genesis(Service& service, const Call&, const ledger::LedgerView&) {
    const auto genesis = service.backend().whole_genesis();
    if (!genesis) return rpc_fail(genesis.error());
    JsonOut out;
    return out.data(ByteView(chain::encode_genesis(*genesis))).take();
}

RpcResult confirming_work(Service&, const Call& call, const ledger::LedgerView& reader) {
    const auto height = TRY(call.params().quantity(0));
    const auto headers = TRY(call.params().quantity_or(1, pow::run_headers_max));
    const auto found = ledger::confirming_work(reader, Height(height),
                                               std::min<uint64_t>(headers, pow::run_headers_max));
    if (!found) return rpc_fail(found.error());
    JsonOut out;
    out.object();
    out.key("mark").data(found->block);
    out.key("head").number(found->head.value);
    out.key("work").quantity(found->work);
    if (!found->run.headers.empty()) out.key("run").data(ByteView(encode(found->run)));
    return out.end_object().take();
}

// The placement of accounts when one ledger is spread over several: see
// docs/develop/linked-ledgers.md.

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

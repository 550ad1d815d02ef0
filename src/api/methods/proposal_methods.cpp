// The contract limits the open proposals, and the history comes in pages. Both grow with the number
// of members, so the workers for long reads write them.
#include "api/methods/methods.h"
#include "api/service/node_status.h"
#include "base/codec.h"
#include "console/duties.h"
#include "ledger/queries/proposals.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::api {
namespace {

using console::OwnOperator;

void write_operators(JsonOut& out, const std::vector<Address>& accounts) {
    out.array();
    for (const Address& account : accounts) out.data(account);
    out.end_array();
}

void write_block_time(JsonOut& out, const ledger::BlockTime& at) {
    out.key("block").number(at.height.value).key("time").number(at.time_s);
}

/// What proposals and older votes have in common.
void write_decision(JsonOut& out, const console::OpenDecision& decision, const OwnOperator& own) {
    out.key("kind").text(chain::kind_name(decision.change));
    out.key("summary").text(chain::change_summary(decision.change));
    write_operators(out.key("waitingFor"), decision.waiting);
    if (own.account) out.key("waiting").boolean(own.must_respond(decision));
}

void write_proposal(JsonOut& out, const ledger::ProposalRecord& record, const OwnOperator& own) {
    const chain::Proposal& proposal = record.proposal;
    out.object().key("id").data(record.id).key("number").number(record.number);
    write_decision(out, console::open_decision(record), own);
    out.key("text").text(chain::proposal_text(proposal)).key("note").text(proposal.note);
    out.key("proposer").data(proposal.proposer).key("deadline").number(proposal.deadline_s);
    out.key("state").text(ledger::to_string(record.state));
    if (!record.reason.empty()) out.key("reason").text(record.reason);
    write_block_time(out.key("opened").object(), record.opened);
    out.end_object();
    if (record.closed) {
        write_block_time(out.key("closed").object(), *record.closed);
        out.end_object();
    }
    const chain::ProposalTally& tally = record.tally;
    out.key("tally").object().key("approvals").number(tally.approvals);
    out.key("rejections").number(tally.rejections).key("needed").number(tally.needed);
    out.key("total").number(tally.total).key("byWeight").boolean(tally.is_by_weight).end_object();
    out.key("answers").array();
    for (const ledger::RecordedResponse& one : record.responses) {
        out.object().key("operator").data(one.account);
        out.key("verdict").text(chain::to_string(one.position.verdict));
        write_block_time(out.key("counter").number(one.position.counter), one.at);
        out.end_object();
    }
    out.end_array().key("record").data(encoded(record)).end_object();
}

/// What one call reads.
struct ProposalSource {
    const ledger::LedgerView& reader;
    const chain::Genesis& genesis;
    OwnOperator own;
};

void write_open_proposals(JsonOut& out, const ProposalSource& source) {
    out.key("proposals").array();
    for (const auto& record : ledger::open_proposals(source.reader, source.genesis))
        write_proposal(out, record, source.own);
    out.end_array().key("olderVotes").array();
    for (const ledger::OlderVote& vote : ledger::older_votes(source.reader, source.genesis)) {
        write_decision(out.object().key("hash").data(vote.hash), console::open_decision(vote),
                       source.own);
        out.key("change").data(chain::encode_change(vote.change));
        write_operators(out.key("approvals"), vote.approvals);
        out.key("needed").number(vote.needed).key("lastBlock").number(vote.expires.value);
        out.end_object();
    }
    out.end_array();
}

/// `before` is 0 for the first page.
void write_proposal_history(JsonOut& out, const ProposalSource& source, uint64_t before) {
    const auto records =
        ledger::proposal_history(source.reader, source.genesis, before == 0 ? UINT64_MAX : before);
    out.key("proposals").array();
    for (const auto& record : records) write_proposal(out, record, source.own);
    out.end_array();
    if (!records.empty() && records.back().number > 1)
        out.key("next").number(records.back().number);
    if (before != 0) return;
    out.key("otherDecisions").array();
    for (const auto& one : ledger::other_decisions(source.reader, source.genesis)) {
        out.object().key("fromBlock").number(one.from.value);
        out.key("kind").text(one.kind).key("text").text(one.text).end_object();
    }
    out.end_array();
}

RpcResult list_proposals(const Params& params, const ProposalSource& source) {
    const uint64_t before = TRY(params.quantity_or(0, 0));
    const Height head = source.reader.head();
    const ledger::Rules rules = ledger::rules_at(source.reader, source.genesis, head.next());
    JsonOut out;
    out.object().key("block").number(head.value);
    if (const auto header = source.reader.header(head)) out.key("time").number(header->timestamp);
    out.key("ledger").data(rules.ledger).key("instance").data(rules.genesis);
    out.key("rules").number(rules.set.number);
    if (source.own.account) out.key("operator").data(*source.own.account);
    if (params.absent(0))
        write_open_proposals(out, source);
    else
        write_proposal_history(out, source, before);
    return out.end_object().take();
}

RpcResult show_proposal(const Params& params, const ProposalSource& source) {
    const Hash32 id = TRY(params.hash(0));
    const auto record = ledger::find_proposal(source.reader, source.genesis, id);
    if (!record) return "null";
    JsonOut out;
    write_proposal(out, *record, source.own);
    return out.take();
}

/// Without a status, it would seem that nothing waits for this node's operator.
void reply_about_proposals(Service& service, const Call& call,
                           RpcResult (*write)(const Params&, const ProposalSource&)) {
    with_status(service, [call, write](Service& self, const node::NodeStatus& status) {
        if (is_blank(status)) return call.reply(rpc_fail(no_status()));
        const auto read = [call, write, backend = &self.backend(), own = OwnOperator::of(status)](
                              const ledger::LedgerView& reader) -> Service::Completion {
            if (call.is_over()) return [] {};
            return [call, result = write(call.params(), {reader, backend->genesis(), own})] {
                call.reply(result);
            };
        };
        self.read(read, call.error_reply(), Work::long_read);
    });
}

void write_effects(JsonOut& out, const chain::LedgerEffects& effects) {
    out.object().key("transferPrice").text(effects.transfer_price.to_decimal());
    out.key("members").number(effects.members).key("mayFail").number(effects.may_fail);
    out.key("pauseMs").number(effects.pause_ms);
    out.key("idleBlocksPerDay").number(effects.idle_blocks_per_day).end_object();
}

}  // namespace

void method::proposals(Service& service, const Call& call) {
    reply_about_proposals(service, call, &list_proposals);
}

void method::proposal(Service& service, const Call& call) {
    reply_about_proposals(service, call, &show_proposal);
}

RpcResult method::try_change(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const Bytes bytes = TRY(call.params().data(0, chain::proposal_bytes_max));
    const auto change = chain::decode_change(bytes);
    if (!change) return bad_param(0, "not an encoded change: " + describe(change.error()));
    const ledger::Trial trial = ledger::try_change(reader, service.backend().genesis(), *change);
    JsonOut out;
    out.object().key("block").number(reader.head().value);
    if (!trial.refusal.empty()) out.key("refusal").text(trial.refusal);
    write_effects(out.key("before"), trial.before);
    write_effects(out.key("after"), trial.after);
    out.key("muchWorse").boolean(chain::is_much_worse(trial.before, trial.after));
    out.key("warnings").array();
    for (const std::string& warning : trial.warnings) out.text(warning);
    return out.end_array().end_object().take();
}

}  // namespace holdfast::api

// The page of a transaction: executed, pending, dropped, or in a block that was rolled back. It is
// renewed until nothing can change, and keeps its structure meanwhile.
#include <fmt/format.h>

#include "chain/transactions/contract_address.h"
#include "console/explorer/calls.h"
#include "console/explorer/progress.h"
#include "console/explorer/sentence.h"
#include "console/format.h"
#include "console/proof_section.h"
#include "ledger/bundle_logs.h"
#include "ledger/contracts/links/links.h"
#include "ledger/history/pruning.h"
#include "ledger/named_transactions.h"
#include "ledger/queries/link_proof.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/validators_slots.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t events_max = 50, transfers_max = 50, authorizations_max = 16;

/// They count even if the call fails. [EIP-7702]
std::string authorizations_row(Names& names, const chain::Transaction& transaction) {
    const size_t count = transaction.authorizations.size(),
                 shown = std::min(count, authorizations_max);
    if (count == 0) return {};
    std::string items;
    for (const chain::Authorization& one : std::span(transaction.authorizations).first(shown)) {
        const auto signer = chain::authority_of(one);
        items += fmt::format(
            "<li>{}</li>",
            !signer ? names.translate("explorer.delegation.invalid")
            : one.code_address.is_zero()
                ? names.translate("explorer.delegation.ends", {names.address(*signer)})
                : names.translate("explorer.delegation",
                                  {names.address(*signer), names.account(one.code_address)}));
    }
    items += names.more_item(count, shown);
    return names.row("explorer.delegations",
                     line_list(items) + soft(names.translate("explorer.delegations.text")));
}

std::string name_row(Names& names, const chain::Transaction& transaction, chain::RuleSet rules) {
    const auto named = chain::named_call(transaction.to, transaction.data);
    if (!named) return {};
    if (!rules.has_named_transactions())
        return names.row("explorer.name", names.translate("explorer.name.unsupported"));
    return names.row("explorer.name", hex_code(named->name.view()) + " " +
                                          soft(names.translate("explorer.name.text")));
}

/// Why a transaction has failed, if its name was used before it. The name's slot shows that also
/// where the block cannot be executed again, and no contract can feign it.
std::optional<std::string> repeat_reason(const Context& context, Names& names,
                                         const chain::Block& block,
                                         const std::vector<chain::Receipt>& receipts,
                                         uint32_t index, chain::RuleSet rules) {
    const chain::RecoveredTransaction& it = *block.transactions[index];
    const auto used = ledger::find_repeat(ledger::slots_of(context.reader, ledger::names_address()),
                                          it.sender, it.transaction, rules);
    if (!used || used->block > block.header.number) return std::nullopt;
    const Hash32 name = ledger::named_call(it.transaction, rules)->name;
    if (used->block == block.header.number &&
        ledger::index_of_name(block, receipts, it.sender, name) > index)
        return std::nullopt;
    return names.translate(
        used->same_content ? "explorer.reason.name.same" : "explorer.reason.name.other",
        {names.block(used->block)});
}

/// The rows that the transaction alone determines.
std::string request_rows(Names& names, const chain::RecoveredTransaction& recovered,
                         chain::RuleSet rules) {
    const chain::Transaction& it = recovered.transaction;
    const ByteView data = ledger::call_data(it, rules);
    std::string all = names.row("explorer.from", names.whole_account(recovered.sender));
    if (it.to)
        all += names.row(data.empty() ? "explorer.to" : "explorer.contract",
                         names.whole_account(*it.to));
    if (!it.value.is_zero() || data.empty())
        all += names.row("explorer.value", names.ether(it.value));
    if (const auto call = it.to ? names.call(*it.to, data) : std::nullopt)
        all += names.row("explorer.function", Names::name_of(*call) + names.values(*call));
    return all + name_row(names, it, rules) + authorizations_row(names, it);
}

/// Any account can propose any payments, if only to refuse them. A bundle that was cleared has no
/// slot, but this transaction may have decided it.
chain::BundleStatus status_of(const ledger::LedgerView& reader, const chain::Receipt& receipt,
                              const Hash32& bundle) {
    const chain::BundleStatus now =
        ledger::decode_status(ledger::links_slots(reader)(ledger::status_slot(bundle))).status;
    if (now != chain::BundleStatus::unknown) return now;
    for (const chain::BundleStatus end :
         {chain::BundleStatus::refused, chain::BundleStatus::aborted,
          chain::BundleStatus::committed}) {
        const std::vector topics{ledger::abi::topic(ledger::bundle_status_event), bundle,
                                 ledger::abi::word_of(static_cast<uint64_t>(end))};
        for (const chain::Log& log : receipt.logs)
            if (log.address == ledger::links_address() && log.topics == topics) return end;
    }
    return now;
}

std::string result_rows(const Context& context, Names& names,
                        const chain::RecoveredTransaction& recovered,
                        const chain::Receipt& receipt) {
    std::string all, transfers;
    if (!recovered.transaction.to && receipt.success)
        all += names.row("explorer.created", names.whole_account(chain::contract_address(
                                                 recovered.sender, recovered.transaction.nonce)));
    size_t count = 0;
    for (const chain::Log& log : receipt.logs) {
        if (const auto transfer = ledger::token_transfer(log); transfer && ++count <= transfers_max)
            transfers += "<li>" + transfer_text(names, *transfer) + "</li>";
        if (log.address != ledger::links_address()) continue;
        if (const auto bundle = ledger::bundle_in(log.data); bundle && ++count <= transfers_max)
            all +=
                names.row("explorer.bundle",
                          "<b>" + names.status(status_of(context.reader, receipt, bundle->name())) +
                              "</b>" + names.moves(*bundle));
    }
    transfers += names.more_item(count, transfers_max);
    if (!transfers.empty()) all += names.row("explorer.tokens", line_list(transfers));
    return all;
}

std::string sealed_panel(Names& names, const chain::RecoveredTransaction& recovered,
                         const chain::Receipt& receipt) {
    const chain::Log* log = post_log(receipt);
    if (log == nullptr || !is_sealed_post(recovered.transaction, *log)) return {};
    const Bytes& data = recovered.transaction.data;
    return names.panel("explorer.sealed",
                       paragraph(names.translate("explorer.sealed.text")) +
                           rows(names.row("explorer.inbox", names.whole_account(log->address)) +
                                names.row("explorer.size", size_text(data.size())) +
                                names.row("explorer.sealed.bytes", hex_code(data))));
}

std::string event_row(Names& names, const chain::Log& log) {
    const std::string emitter =
        soft(names.translate("explorer.event.by", {names.account(log.address)}));
    if (const auto event = names.event(log))
        return row_of(Names::name_of(*event), emitter + names.values(*event));
    if (post_kind(log)) return names.row("explorer.event.post", emitter);
    std::string items;
    for (const Hash32& topic : log.topics) items += "<li>" + hex_code(topic.view()) + "</li>";
    if (!log.data.empty())
        items += fmt::format("<li>{} {}</li>", soft(names.translate("explorer.data")),
                             hex_code(log.data));
    return names.row("explorer.event.unknown", emitter + line_list(items));
}

std::string events_panel(Names& names, const chain::Receipt& receipt) {
    if (receipt.logs.empty()) return {};
    std::string all;
    const size_t shown = std::min(receipt.logs.size(), events_max);
    for (const chain::Log& log : std::span(receipt.logs).first(shown)) all += event_row(names, log);
    const size_t rest = receipt.logs.size() - shown;
    return names.panel(
        "explorer.events",
        rows(all) + (rest == 0 ? "" : paragraph(names.translate("explorer.more", {grouped(rest)}))),
        soft(grouped(receipt.logs.size())));
}

std::string details_panel(Names& names, const chain::RecoveredTransaction& recovered,
                          const std::string& fee_row, bool offers_calls) {
    const chain::Transaction& it = recovered.transaction;
    std::string all = names.row("explorer.hash", hex_code(recovered.hash.view())) + fee_row +
                      names.row("explorer.nonce", grouped(it.nonce));
    if (!it.data.empty())
        all +=
            names.row("explorer.data", fmt::format("<details><summary>{}</summary>{}</details>",
                                                   size_text(it.data.size()), hex_code(it.data)));
    std::string more = names.link("/v1/transactions/" + to_hex0x(recovered.hash.view()), "JSON");
    if (offers_calls)
        more.insert(0, names.link(transaction_path(recovered.hash),
                                  names.translate("explorer.calls"), "show=calls"));
    all += names.row("explorer.also", R"(<span class="links">)" + more + "</span>");
    return names.panel("explorer.details", rows(all));
}

std::string block_panel(const Context& context, const chain::Block& block) {
    const Html html(context);
    const Height height = block.header.number;
    const std::string by = proposer(context, block.header);
    const std::string hash = "<code>" + shortened(to_hex0x(block.hash.view())) + "</code>";
    return panel_of(
        html.translate("explorer.block.number", {grouped(height.value)}),
        rows((by.empty() ? "" : html.row("explorer.proposer", by)) +
             html.row("explorer.transactions", grouped(block.transactions.size())) +
             html.row("explorer.hash", html.link(fmt::format("/console/block/{}", height), hash))),
        html.neighbours(height, context.reader.head()));
}

Page with_proof_files(Page page) {
    page.frame.styles.emplace_back("proof.css");
    page.frame.scripts.emplace_back("proof.js");
    return page;
}

std::string title_of(const Html& html, const Hash32& hash) {
    return html.translate("explorer.transaction.number", {shortened(to_hex0x(hash.view()))});
}

Page executed_page(const Context& context, const chain::Block& block,
                   const std::vector<chain::Receipt>& receipts, uint32_t index,
                   std::optional<Height> rolled_back) {
    Names names(context);
    const Height height = block.header.number;
    const chain::RecoveredTransaction& recovered = *block.transactions[index];
    const chain::Transaction& it = recovered.transaction;
    const chain::Receipt& receipt = receipts[index];
    const chain::RuleSet rules = ledger::rules_for_tags(context.reader, block);
    const std::string summary_text = sentence(names, recovered, rules, &receipt);
    const auto again = !receipt.success || context.page_query.shows_calls
                           ? replayed(context, names, {height, index}, receipt)
                           : std::nullopt;
    std::string did =
        request_rows(names, recovered, rules) + result_rows(context, names, recovered, receipt);
    if (!receipt.success)
        did.insert(0,
                   names.row("explorer.reason",
                             repeat_reason(context, names, block, receipts, index, rules)
                                 .value_or(again ? again->reason
                                                 : soft(names.translate("explorer.replay.gone")))));
    const uint64_t gas =
        receipt.cumulative_gas_used - (index == 0 ? 0 : receipts[index - 1].cumulative_gas_used);
    const U256 price =
        chain::effective_gas_price(it, block.header.base_fee_per_gas).value_or(U256{});
    const std::string fee =
        names.ether(price * U256(gas)) + " " +
        soft(
            names.translate("explorer.fee.gas", {grouped(gas), amount_text(price, gwei_decimals)}));
    std::string wide = names.panel(receipt.success ? "explorer.did" : "explorer.asked", rows(did)) +
                       sealed_panel(names, recovered, receipt) + events_panel(names, receipt);
    if (context.page_query.shows_calls)
        wide +=
            names.panel("explorer.calls",
                        again ? again->calls : paragraph(names.translate("explorer.replay.gone")));
    wide += details_panel(names, recovered, names.row("explorer.fee", fee), !it.data.empty());
    const std::string proof =
        !has_proofs(context)
            ? ""
            : proof_section(ProofKind::receipt, to_hex0x(recovered.hash.view()), context.texts,
                            {height, it.value, it.nonce, receipt.success, recovered.sender, it.to});
    const std::string steps =
        step(
            names, receipt.success ? StepStatus::yes : StepStatus::failed,
            names.translate(receipt.success ? "explorer.step.executed" : "explorer.failed"),
            names.translate(receipt.success ? "explorer.step.succeeded" : "explorer.step.undone")) +
        step(names, StepStatus::yes,
             names.translate("explorer.step.block", {grouped(height.value)}),
             time_text(block.header.timestamp) + " UTC") +
        last_steps(context, height);
    const std::string moved =
        rolled_back ? names.translate("explorer.rolled_back.again",
                                      {grouped(rolled_back->value), grouped(height.value)})
                    : "";
    return page_of(
        title_of(names, recovered.hash),
        fmt::format(
            "{}{}<h1>{}</h1>{}{}",
            names.breadcrumbs({names.block(height),
                               names.translate("explorer.transaction.number", {grouped(index)})}),
            notice(moved),
            receipt.success ? summary_text : names.translate("explorer.was.failed", {summary_text}),
            steps_line(steps), columns(wide, proof + block_panel(context, block))),
        !is_settled(context, height));
}

std::string why_it_waits(const Context& context, const chain::RecoveredTransaction& recovered) {
    const uint64_t next = context.reader.account_at_head(recovered.sender).nonce;
    if (next < recovered.transaction.nonce)
        return context.texts.translate("explorer.waits.nonce", {grouped(next)});
    const auto head = context.reader.header(context.reader.head());
    const bool is_cheap = head && recovered.transaction.max_fee_per_gas <
                                      chain::next_base_fee(*head, context.genesis.fees);
    return context.texts.translate(is_cheap ? "explorer.waits.fee" : "explorer.waits.block");
}

std::string why_dropped(const Html& html, const Error& error) {
    const auto other = fixed_from_hex<Hash32>(error.detail);
    if (other && error.code.name == "transaction.replaced")
        return html.translate("explorer.dropped.replaced", {html.transaction(*other)});
    return html.translate("explorer.dropped.why",
                          {"<code>" + user_text(describe(error)) + "</code>"});
}

/// The node keeps only the hash of a transaction that is neither in a block nor in the pool.
Page unconfirmed_page(const Context& context, const Hash32& hash, const Unconfirmed& known) {
    Names names(context);
    const bool is_dropped = known.pending == nullptr && known.dropped;
    std::string heading, wide, first_step;
    if (known.pending != nullptr) {
        const chain::Transaction& it = known.pending->transaction;
        const auto rules =
            ledger::rules_after(context.reader.head(), context.reader, context.genesis);
        heading = names.translate("explorer.was.pending",
                                  {sentence(names, *known.pending, rules, nullptr)});
        const std::string fee = names.translate(
            "explorer.fee.most", {names.ether(it.max_fee_per_gas * U256(it.gas_limit))});
        wide = names.panel("explorer.asked", rows(request_rows(names, *known.pending, rules))) +
               details_panel(names, *known.pending, names.row("explorer.fee", fee), false);
        first_step = why_it_waits(context, *known.pending);
    } else {
        heading = names.translate(is_dropped ? "explorer.dropped" : "explorer.rolled_back");
        const std::string why = is_dropped ? why_dropped(names, *known.dropped)
                                           : names.translate("explorer.rolled_back.text");
        wide =
            names.panel("explorer.details",
                        paragraph(why) + rows(names.row("explorer.hash", hex_code(hash.view()))));
    }
    const std::string steps =
        step(names, is_dropped ? StepStatus::failed : StepStatus::no,
             names.translate(is_dropped ? "explorer.step.dropped" : "explorer.step.executed"),
             first_step) +
        step(names, StepStatus::no, names.translate("explorer.step.some_block"), "") +
        last_steps(context, std::nullopt);
    const std::string moved =
        known.rolled_back
            ? names.translate("explorer.rolled_back.from", {grouped(known.rolled_back->value)})
            : "";
    return page_of(title_of(names, hash),
                   fmt::format("{}{}<h1>{}</h1>{}{}", names.breadcrumbs({title_of(names, hash)}),
                               notice(moved), heading, steps_line(steps), columns(wide, "")),
                   true);
}

}  // namespace

Page transaction_page(const Context& context, const Hash32& hash, const Unconfirmed& unconfirmed) {
    const auto place = context.reader.place_of(hash);
    const auto block = place ? context.reader.block(place->height) : std::nullopt;
    const auto receipts = block ? context.reader.receipts(place->height) : std::nullopt;
    if (receipts && place->index < std::min(receipts->size(), block->transactions.size()))
        return with_proof_files(
            executed_page(context, *block, *receipts, place->index, unconfirmed.rolled_back));
    if (unconfirmed.pending != nullptr || unconfirmed.dropped || unconfirmed.rolled_back)
        return with_proof_files(unconfirmed_page(context, hash, unconfirmed));
    const Html html(context);
    if (const auto height = ledger::pruned_block_of(context.reader.view(), hash))
        return html.nothing(
            html.translate("explorer.nothing.deleted", {std::to_string(height->value)}));
    return html.nothing(html.translate("explorer.nothing.hash"));
}

}  // namespace holdfast::console::explorer

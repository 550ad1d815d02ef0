// The page of an account or a contract, with its transactions. The first page never waits for the
// archive, so the balance is shown even if the archive is out of reach.
#include <fmt/format.h>

#include "chain/account.h"
#include "console/explorer/asset_panels.h"
#include "console/explorer/history.h"
#include "console/explorer/progress.h"
#include "console/explorer/sentence.h"
#include "console/format.h"
#include "console/proof_section.h"
#include "crypto/typed_address.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t tokens_shown = 16;

std::string history_panel(const Context& context, Names& names, const Address& address,
                          const History& past) {
    using End = History::End;
    std::string items, footnote, links;
    for (const Executed& one : past.found)
        items += list_item(names, *one.transaction, one.rules, one.receipt,
                           names.translate("explorer.block.at",
                                           {names.block(one.height), time_text(one.timestamp)}),
                           address);
    if (past.end == End::genesis && items.empty())
        footnote =
            names.translate(context.page_query.from ? "explorer.end.no_more" : "explorer.end.none");
    if (past.end == End::exhausted)
        footnote = names.translate("explorer.end.searched", {grouped(past.next.value + 1)});
    if (past.end == End::archive) footnote = names.translate("explorer.end.archive");
    if (past.end == End::deleted) footnote = names.translate("explorer.end.deleted");
    if (context.page_query.from)
        links += names.link(account_path(address), names.translate("explorer.page.newest"));
    if (past.end != End::genesis && past.end != End::deleted)
        links +=
            names.link(account_path(address), names.translate("explorer.page.older"),
                       fmt::format("from={}{}", past.next,
                                   past.index ? fmt::format("&amp;index={}", *past.index) : ""));
    return names.panel(
        "explorer.transactions",
        list_of(items) + (footnote.empty() ? "" : paragraph(footnote)) + pager(links));
}

/// No index lists what an account holds. So these are the tokens in the transactions shown.
std::string tokens_panel(Names& names, const Address& address, const History& past) {
    std::map<Address, bool> has_items;
    for (const Executed& one : past.found)
        for (const chain::Log& log : one.receipt.logs) {
            const auto transfer = ledger::token_transfer(log);
            if (transfer && (transfer->from == address || transfer->to == address) &&
                has_items.size() < tokens_shown)
                has_items.emplace(transfer->token, transfer->is_item);
        }
    std::string items;
    for (const auto& [token, is_item] : has_items) {
        names.token(token);  // for its name
        if (const auto balance = names.balance_in(token, address))
            items +=
                fmt::format("<li>{}</li>",
                            is_item ? names.translate("explorer.tokens.items",
                                                      {amount_text(*balance, 0),
                                                       names.account(token) + names.home_of(token)})
                                    : names.amount(token, *balance, false));
    }
    if (items.empty()) return {};
    return names.panel("explorer.tokens",
                       line_list(items) + paragraph(names.translate("explorer.tokens.text")));
}

std::string wrapper_panel(Names& names, const Address& address) {
    const auto& wrapped = names.token(address).wrapped;
    if (!wrapped) return {};
    const std::string origin = wrapped->origin.is_zero()
                                   ? names.translate("explorer.wrapper.money")
                                   : "<code>" + crypto::with_checksum(wrapped->origin) + "</code>";
    return names.panel("explorer.wrapper",
                       rows(names.row("explorer.wrapper.home", hex_code(wrapped->home.view())) +
                            names.row("explorer.wrapper.origin", origin)) +
                           paragraph(names.translate("explorer.wrapper.text")));
}

std::string contract_panel(Names& names, const Address& address, size_t code_bytes) {
    if (!names.native(address).empty())
        return names.panel("explorer.contract", paragraph(names.translate("explorer.native.text")));
    const Token& token = names.token(address, Names::subject_gas_max);
    std::string facts;
    if (!token.name.empty()) facts += names.row("explorer.token.name", user_text(token.name));
    if (!token.symbol.empty()) facts += names.row("explorer.token.symbol", user_text(token.symbol));
    if (token.decimals) facts += names.row("explorer.token.decimals", grouped(*token.decimals));
    const std::string caution =
        facts.empty() ? "" : paragraph(names.translate("explorer.token.text"));
    const solidity::Verified* source = names.verified(address);
    facts += names.row("explorer.code", size_text(code_bytes)) +
             names.row("explorer.source",
                       names.link("/console/contract/" + to_hex0x(address.view()),
                                  names.translate(source == nullptr ? "explorer.source.none"
                                                                    : "explorer.source.verified")));
    return wrapper_panel(names, address) + names.panel("explorer.contract", rows(facts) + caution);
}

std::string figure(const std::string& name, const std::string& value) {
    return fmt::format("<li><small>{}</small><b>{}</b></li>", name, value);
}

}  // namespace

Page account_page(const Context& context, const Address& address) {
    Names names(context);
    const Height head = context.reader.head();
    const chain::Account account = context.reader.account_at_head(address);
    const Bytes code = context.reader.code(address, head).value_or(Bytes{});
    const auto delegate = chain::delegate_of(code);
    const bool is_contract = !code.empty() && !delegate;
    const History past =
        history(context, {.from = Height(context.page_query.from.value_or(head.value)),
                          .index = context.page_query.index,
                          .account = address,
                          .ranges_max = context.page_query.from ? ArchiveBudget::ranges_max : 0});
    std::string narrow = is_contract ? contract_panel(names, address, code.size()) : "";
    if (delegate)
        narrow += names.panel(
            "explorer.code",
            paragraph(names.translate("explorer.code.delegated", {names.account(*delegate)})));
    narrow += tokens_panel(names, address, past);  // first, while the page has gas for names
    narrow += link_balances_panel(context, names, address);
    const std::string wide = history_panel(context, names, address, past);
    const std::string whole = crypto::with_checksum(address);
    if (has_proofs(context))
        narrow += proof_section(ProofKind::account, to_hex0x(address.view()), context.texts,
                                {head, account.balance, account.nonce, {}, {}, {}});
    std::string figures = figure(names.translate("explorer.balance"), names.ether(account.balance));
    if (!is_contract)
        figures += figure(names.translate("explorer.nonce.next"), grouped(account.nonce));
    figures += figure(names.translate("explorer.as_of"), grouped(head.value));
    const std::string kind =
        names.translate(is_contract ? "explorer.contract" : "explorer.account");
    const std::string name = names.name(address);
    Page page = page_of(kind + " " + shortened(whole),
                        fmt::format(R"({}<h1>{} {}</h1><p class="lead"><code>{}</code></p>)"
                                    R"(<ul class="figures">{}</ul>{})",
                                    names.breadcrumbs({kind}), name.empty() ? kind : name,
                                    shortened(whole), whole, figures, columns(wide, narrow)));
    page.frame.styles.emplace_back("proof.css");
    page.frame.scripts.emplace_back("proof.js");
    return page;
}

}  // namespace holdfast::console::explorer

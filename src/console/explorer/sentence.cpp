// The subject of a sentence is always the account that signed. A log can name any other account.
#include "console/explorer/sentence.h"

#include <fmt/format.h>

#include "chain/transactions/contract_address.h"
#include "console/format.h"
#include "console/picture.h"
#include "crypto/hash.h"
#include "ledger/named_transactions.h"
#include "private/sealing/post_event.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t transfers_in_item = 3;

/// The only transfer of tokens, if the called contract is the token, and nothing else was paid.
std::optional<ledger::TokenTransfer> only_transfer(const chain::Transaction& transaction,
                                                   const chain::Receipt& receipt) {
    std::optional<ledger::TokenTransfer> found;
    for (const chain::Log& log : receipt.logs) {
        const auto transfer = ledger::token_transfer(log);
        if (transfer && found) return std::nullopt;
        if (transfer) found = transfer;
    }
    const bool is_all = found && found->token == transaction.to && transaction.value.is_zero();
    return is_all ? found : std::nullopt;
}

std::string transfer_sentence(Names& names, const Address& sender,
                              const ledger::TokenTransfer& transfer) {
    const std::string signer = names.address(sender), to = names.account(transfer.to);
    const std::string amount = names.amount(transfer.token, transfer.amount, transfer.is_item);
    if (transfer.from.is_zero()) return names.translate("explorer.did.mint", {signer, amount, to});
    if (transfer.from != sender)
        return names.translate("explorer.did.move",
                               {signer, amount, names.account(transfer.from), to});
    if (transfer.to.is_zero()) return names.translate("explorer.did.burn", {signer, amount});
    return names.translate(transfer.is_item ? "explorer.did.send" : "explorer.did.pay",
                           {signer, amount, to});
}

/// "transfer of Crown 0xee170e…5200", or only the contract.
std::string called(Names& names, const chain::Transaction& transaction, ByteView data) {
    const auto decoded = names.call(*transaction.to, data);
    const std::string contract = names.account(*transaction.to);
    return decoded ? names.translate("explorer.function.of", {Names::name_of(*decoded), contract})
                   : contract;
}

std::string request_sentence(Names& names, const chain::RecoveredTransaction& recovered,
                             ByteView data) {
    const chain::Transaction& it = recovered.transaction;
    const std::string signer = names.address(recovered.sender);
    if (!it.to) return names.translate("explorer.asked.create", {signer});
    if (data.empty())
        return names.translate("explorer.asked.pay",
                               {signer, names.ether(it.value), names.account(*it.to)});
    return names.translate("explorer.asked.call", {signer, called(names, it, data)});
}

}  // namespace

std::optional<sealing::PostKind> post_kind(const chain::Log& log) {
    static const Hash32 topic = crypto::keccak256(view_of(sealing::post_event));
    if (log.topics.size() != 2 || log.topics[0] != topic) return std::nullopt;
    const ByteView start = log.topics[1].view().last(2);
    const bool is_known = start[0] == sealing::post_version &&
                          start[1] <= static_cast<uint8_t>(sealing::PostKind::card);
    return is_known ? std::optional(static_cast<sealing::PostKind>(start[1])) : std::nullopt;
}

bool is_sealed_post(const chain::Transaction& transaction, const chain::Log& log) {
    const auto kind = post_kind(log);
    return kind && kind != sealing::PostKind::card && transaction.to == log.address &&
           sealing::kind_of(transaction.data) == kind;
}

const chain::Log* post_log(const chain::Receipt& receipt) {
    const auto found = std::ranges::find_if(
        receipt.logs, [](const chain::Log& log) { return post_kind(log).has_value(); });
    return found == receipt.logs.end() ? nullptr : &*found;
}

std::string sentence(Names& names, const chain::RecoveredTransaction& transaction,
                     chain::RuleSet rules, const chain::Receipt* receipt) {
    const chain::Transaction& it = transaction.transaction;
    const ByteView data = ledger::call_data(it, rules);
    if (receipt == nullptr || !receipt->success) return request_sentence(names, transaction, data);
    const std::string signer = names.address(transaction.sender);
    // Any contract can emit the log of a post, so each sentence names the contract.
    const chain::Log* only =
        receipt->logs.size() == 1 && it.value.is_zero() ? &receipt->logs.front() : nullptr;
    if (only != nullptr && is_sealed_post(it, *only))
        return post_kind(*only) == sealing::PostKind::key
                   ? names.translate("explorer.did.key", {signer, names.account(*it.to)})
                   : names.translate("explorer.did.post",
                                     {signer, size_text(it.data.size()), names.account(*it.to)});
    if (!it.to) {
        const bool is_card = only != nullptr && post_kind(*only) == sealing::PostKind::card;
        const Address made = chain::contract_address(transaction.sender, it.nonce);
        return names.translate(is_card ? "explorer.did.card" : "explorer.did.create",
                               {signer, names.account(made)});
    }
    if (const auto transfer = only_transfer(it, *receipt))
        return transfer_sentence(names, transaction.sender, *transfer);
    if (data.empty())
        return names.translate("explorer.did.pay",
                               {signer, names.ether(it.value), names.account(*it.to)});
    if (it.value.is_zero())
        return names.translate("explorer.did.call", {signer, called(names, it, data)});
    return names.translate("explorer.did.call.pay",
                           {signer, called(names, it, data), names.ether(it.value)});
}

std::string transfer_text(Names& names, const ledger::TokenTransfer& transfer) {
    const std::string amount = names.amount(transfer.token, transfer.amount, transfer.is_item);
    if (transfer.from.is_zero())
        return names.translate("explorer.transfer.minted", {amount, names.account(transfer.to)});
    return names.translate("explorer.transfer",
                           {amount, names.account(transfer.from), names.account(transfer.to)});
}

std::string list_item(Names& names, const chain::RecoveredTransaction& transaction,
                      chain::RuleSet rules, const chain::Receipt& receipt, std::string_view place,
                      const std::optional<Address>& account) {
    std::string text = sentence(names, transaction, rules, &receipt);
    if (!receipt.success)
        text = fmt::format("<b>{}</b> {}", names.translate("explorer.failed"), text);
    std::string transfers;
    size_t count = 0;
    if (account && !only_transfer(transaction.transaction, receipt))
        for (const chain::Log& log : receipt.logs) {
            const auto transfer = ledger::token_transfer(log);
            if (!transfer || (transfer->from != account && transfer->to != account)) continue;
            if (++count > transfers_in_item) break;
            transfers += "<p>" + transfer_text(names, *transfer) + "</p>";
        }
    return fmt::format(R"(<li{}>{}<div><p>{}</p>{}<small>{}{}</small></div></li>)",
                       receipt.success ? "" : R"( class="failed")",
                       icon(receipt.success ? Level::well : Level::stopped), text, transfers,
                       names.transaction(transaction.hash),
                       place.empty() ? "" : fmt::format("<span>{}</span>", place));
}

std::string list_of(std::string_view items) {
    return items.empty() ? "" : fmt::format(R"(<ol class="transactions">{}</ol>)", items);
}

}  // namespace holdfast::console::explorer

// The text lists each asset by account, and ends with the steps for the whole link.
#include <algorithm>

#include <fmt/format.h>

#include "app/client/sender.h"
#include "app/links/difference_text.h"
#include "app/links/payments_report.h"
#include "base/time.h"
#include "crypto/typed_address.h"
#include "links/token_link.h"

namespace holdfast::app {
namespace {

using links::AssetPayments;
using links::MissingPayment;
using PaymentStep = MissingPayment::Next;

std::string short_amount(const links::Asset& asset, const U256& amount) {
    if (!asset.is_issued()) return amount_text(amount);
    return amount.to_decimal() + (amount == U256(1) ? " unit" : " units");
}

std::string payment_step_text(const links::Asset& asset, const MissingPayment& it) {
    switch (it.next) {
        case PaymentStep::release:
            return it.payout().is_zero() ? "the list pays nothing"
                                         : "the list pays " + short_amount(asset, it.payout());
        case PaymentStep::relay:
            return "a relayer can still complete it";
        case PaymentStep::wait:
            return "it waits until " + utc_text(it.until * 1000);
        case PaymentStep::exchange:
            return "it waits until what was given in exchange for it is repaid. If no account owes "
                   "that, the operators must decide whether to release it";
        case PaymentStep::single:
            return "no relayer and no list can bring it, so it needs a release of its own";
        case PaymentStep::review:
            break;
    }
    return "no list pays it, because the records do not match the totals";
}

std::string missing_payment_text(const links::Asset& asset, const MissingPayment& it) {
    std::string parts;
    if (!it.released.is_zero())
        parts += fmt::format("a release has corrected {}; ", short_amount(asset, it.released));
    if (!it.offset.is_zero())
        parts += fmt::format("the account sent {} back; ", short_amount(asset, it.offset));
    return fmt::format("    got {} in move {} of {}\n      {}{}\n",
                       short_amount(asset, it.move().amount), it.index,
                       to_hex0x(it.bundle.name().view()), parts, payment_step_text(asset, it));
}

std::string payment_command(const PaymentsReport& report, const Hash32& name,
                            links::Difference::Kind kind, const U256& amount,
                            std::string_view receiver = "ACCOUNT") {
    const PaymentsReport::Asset& asset = report.assets.at(name);
    const bool is_debt = kind == links::Difference::Kind::debt;
    return correcting_command({.kind = kind,
                               .payer = is_debt ? report.here : report.other,
                               .receiver = is_debt ? report.other : report.here,
                               .asset = asset.title,
                               .amount = amount},
                              is_debt ? asset.next_repayment : asset.next_release, receiver);
}

std::string accounts_text(const PaymentsReport& report, const AssetPayments& all) {
    const links::Asset& asset = report.assets.at(all.asset).title;
    std::map<Address, std::string> accounts;
    for (const MissingPayment& it : all.missing)
        accounts[it.account] += missing_payment_text(asset, it);
    for (const links::UndonePayment& it : all.undone)
        accounts[it.account] +=
            fmt::format("    sent {} in move {} of {}\n", short_amount(asset, it.amount), it.index,
                        to_hex0x(it.bundle.view()));
    U256 unpaid = U256{} - all.repaid_by_others;
    for (const auto& [account, amount] : all.debts) unpaid += amount;
    for (const auto& [account, amount] : all.debts)
        if (const auto wait = all.debts_wait_until.find(account);
            wait != all.debts_wait_until.end())
            accounts[account] += fmt::format(
                "    owes {}, but must not repay before {}: until then, the ledger can take a "
                "lost payment again\n",
                short_amount(asset, amount), utc_text(wait->second * 1000));
        else
            accounts[account] += fmt::format(
                "    owes {}. Repay that with its key:\n      {}\n", short_amount(asset, amount),
                payment_command(report, all.asset, links::Difference::Kind::debt,
                                std::min(amount, unpaid)));
    std::string text;
    for (const auto& [account, lines] : accounts)
        text += fmt::format("  {}\n{}", crypto::with_checksum(account), lines);
    return text;
}

std::string rest_text(const PaymentsReport& report, const AssetPayments& all) {
    const links::Asset& asset = report.assets.at(all.asset).title;
    std::string text;
    const auto add = [&](const U256& amount, std::string_view before, const std::string& after) {
        if (!amount.is_zero())
            text += fmt::format("  {} {} {}\n", before, short_amount(asset, amount), after);
    };
    add(all.repaid_by_others, "Other accounts have repaid", "of these debts.");
    add(all.unexplained_missing, "Unexplained: by the totals, another",
        "are missing.\n    Only if other records show whose payments they are, release them with\n"
        "      " +
            payment_command(report, all.asset, links::Difference::Kind::missing,
                            all.unexplained_missing));
    add(all.unexplained_debt, "Unexplained: by the totals, another",
        "are owed.\n"
        "    Until its deadline, the ledger can take a lost payment again. Only if other records\n"
        "    show that these deadlines have passed, repay them from any account with\n"
        "      " +
            payment_command(report, all.asset, links::Difference::Kind::debt,
                            all.unexplained_debt) +
            " --force");
    add(all.excess_missing, "Unexplained: by the totals,",
        "less are missing, as after a release to the wrong account, or for a payment that no "
        "total counts.");
    add(all.excess_debt, "Unexplained: by the totals,",
        "less are owed, as after the repayment of a round trip.");
    return text;
}

/// Each is an asset, and the owner of the mailbox.
using Mailboxes = std::set<std::pair<Hash32, Address>>;

void add_mailbox(const MissingPayment& it, Mailboxes& mailboxes) {
    if (!it.payout().is_zero() && it.account != it.move().to)
        mailboxes.emplace(it.move().asset, it.account);
}

std::string deliveries_text(const PaymentsReport& report, const Mailboxes& mailboxes) {
    std::string text;
    if (!mailboxes.empty()) text += "Tokens then wait in mailboxes. Any key can deliver them:\n";
    for (const auto& [asset, owner] : mailboxes)
        text += fmt::format("  holdfast link withdraw {} {} --for {}\n", report.here.name,
                            to_hex0x(asset.view()), crypto::with_checksum(owner));
    return text;
}

std::string list_step_text(const PaymentsReport& report, size_t count) {
    const std::string& here = report.here.name;
    if (!report.rules.has_release_lists())
        return fmt::format(
            "A list needs rules 9, and {} has rules {}. Its operators vote for them first, and "
            "then list again:\n  holdfast proposals new rules\n",
            here, report.rules.number);
    const std::string text = fmt::format(
        "The operators of {0} correct {1} of these payments with one approval:\n"
        "  holdfast proposals new release {0} {2} --all --out release.json\n",
        here, count, report.other.name);
    Mailboxes mailboxes;
    for (const AssetPayments& all : report.found.list.assets)
        for (const MissingPayment& it : all.missing)
            if (it.next == PaymentStep::release) add_mailbox(it, mailboxes);
    return text + deliveries_text(report, mailboxes);
}

/// Each release takes the next number, so only the first payment gets its command.
std::string single_step_text(const PaymentsReport& report) {
    for (const AssetPayments& all : report.found.list.assets) {
        const auto it = std::ranges::find(all.missing, PaymentStep::single, &MissingPayment::next);
        if (it == all.missing.end()) continue;
        Mailboxes mailboxes;
        add_mailbox(*it, mailboxes);
        return fmt::format(
            "The operators of {} release the payment to {}, and then list again:\n  {}\n{}",
            report.here.name, crypto::with_checksum(it->account),
            payment_command(report, all.asset, links::Difference::Kind::missing, it->payout(),
                            crypto::with_checksum(it->move().to)),
            deliveries_text(report, mailboxes));
    }
    return {};
}

/// A relayer would bring the first half of a round trip again, so it comes after the offsets.
std::string payment_steps_text(const PaymentsReport& report) {
    std::map<PaymentStep, size_t> counts;
    uint64_t until = 0;
    bool has_offsets = false, has_debts = false;
    for (const AssetPayments& all : report.found.list.assets) {
        has_debts |= all.debts.size() > 1;
        for (const MissingPayment& it : all.missing) {
            ++counts[it.next];
            until = std::max(until, it.until);
            has_offsets |= !it.offset.is_zero() && it.can_arrive;
        }
    }
    std::string text;
    if (has_offsets)
        text +=
            "Keep the relayers stopped until a list has offset the round trips. A relayer would\n"
            "pay their first halves again, which leaves those accounts in debt.\n";
    const bool has_list = counts.contains(PaymentStep::release);
    if (!report.has_operators && (has_list || counts.contains(PaymentStep::single)))
        text += fmt::format("With proof of work, {} has no operators who can release payments.\n",
                            report.here.name);
    else if (has_list)
        text += list_step_text(report, counts.at(PaymentStep::release));
    if (counts.contains(PaymentStep::relay) && !has_offsets)
        text += "Run a relayer, and then list again:\n  holdfast link relay --key FILE\n";
    // A single release would end a list that is not yet paid.
    if (report.has_operators && !has_list) text += single_step_text(report);
    if (until != 0)
        text += fmt::format("After {}, {}list again.\n", utc_text(until * 1000),
                            has_offsets ? "" : "end the waiting bundles with a relayer, and ");
    if (has_debts) text += "Each repayment needs the next --number, so list again after each.\n";
    return text;
}

bool has_findings(const AssetPayments& all) {
    return !all.missing.empty() || !all.debts.empty() || !all.unexplained_missing.is_zero() ||
           !all.unexplained_debt.is_zero() || !all.excess_missing.is_zero() ||
           !all.excess_debt.is_zero();
}

boost::json::object missing_payment_json(const MissingPayment& it) {
    boost::json::object out{{"bundle", to_hex0x(it.bundle.name().view())},
                            {"move", it.index},
                            {"account", to_hex0x(it.account.view())},
                            {"receiver", to_hex0x(it.move().to.view())},
                            {"amount", it.move().amount.to_hex_quantity()},
                            {"released", it.released.to_hex_quantity()},
                            {"offset", it.offset.to_hex_quantity()},
                            {"payout", it.payout().to_hex_quantity()},
                            {"next", to_string(it.next)}};
    if (it.until != 0) out["until"] = it.until;
    return out;
}

boost::json::object asset_payments_json(const PaymentsReport& report, const AssetPayments& all) {
    boost::json::array missing, undone, debts;
    for (const MissingPayment& it : all.missing) missing.push_back(missing_payment_json(it));
    for (const links::UndonePayment& it : all.undone)
        undone.push_back(boost::json::object{{"bundle", to_hex0x(it.bundle.view())},
                                             {"move", it.index},
                                             {"account", to_hex0x(it.account.view())},
                                             {"amount", it.amount.to_hex_quantity()}});
    for (const auto& [account, amount] : all.debts) {
        boost::json::object debt{{"account", to_hex0x(account.view())},
                                 {"amount", amount.to_hex_quantity()}};
        if (all.debts_wait_until.contains(account))
            debt["until"] = all.debts_wait_until.at(account);
        debts.push_back(std::move(debt));
    }
    const PaymentsReport::Asset& asset = report.assets.at(all.asset);
    return {{"asset", to_hex0x(all.asset.view())},
            {"assetKind", to_string(asset.title.kind)},
            {"missing", std::move(missing)},
            {"undone", std::move(undone)},
            {"debts", std::move(debts)},
            {"repayNumber", asset.next_repayment},
            {"repaidByOthers", all.repaid_by_others.to_hex_quantity()},
            {"unexplainedMissing", all.unexplained_missing.to_hex_quantity()},
            {"unexplainedDebt", all.unexplained_debt.to_hex_quantity()},
            {"excessMissing", all.excess_missing.to_hex_quantity()},
            {"excessDebt", all.excess_debt.to_hex_quantity()}};
}

boost::json::object read_blocks_json(const links::FoundPayments::Blocks& blocks) {
    boost::json::object out{{"first", blocks.first.value}, {"last", blocks.last.value}};
    if (blocks.lacks_upto) out["lacksUpto"] = blocks.lacks_upto->value;
    return out;
}

}  // namespace

std::string payments_text(const PaymentsReport& report) {
    std::string text;
    for (const AssetPayments& all : report.found.list.assets) {
        if (!has_findings(all)) continue;
        const PaymentsReport::Asset& asset = report.assets.at(all.asset);
        text += fmt::format("{} has lost payments with {}, in {}:\n{}{}", report.here.name,
                            report.other.name, asset_title(asset.title), accounts_text(report, all),
                            rest_text(report, all));
        if (!all.debts.empty() && asset.issued &&
            asset.issued->issuer == links::token_link::address())
            text +=
                "  An address above is a mailbox if no block since the backup names its owner.\n";
    }
    return text + payment_steps_text(report);
}

boost::json::object payments_json(const PaymentsReport& report) {
    boost::json::array assets;
    for (const AssetPayments& all : report.found.list.assets)
        if (has_findings(all)) assets.push_back(asset_payments_json(report, all));
    return {{"name", report.here.name},
            {"ledger", to_hex0x(report.here.ledger.view())},
            {"other", to_hex0x(report.other.ledger.view())},
            {"blocks", read_blocks_json(report.found.here)},
            {"otherBlocks", read_blocks_json(report.found.other)},
            {"complete", check_nothing_hidden(report).has_value()},
            {"assets", std::move(assets)}};
}

}  // namespace holdfast::app

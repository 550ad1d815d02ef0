// Amounts come from the slots of the links contract, so no token's code runs for them.
#include "console/explorer/asset_panels.h"

#include <set>

#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_stock.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/validators_slots.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t assets_shown = 16, assets_examined = 64;

/// Collects the lines of a panel, and notes whether any may be missing.
class AssetLines {
  public:
    explicit AssetLines(const Context& context) : read(ledger::links_slots(context.reader)) {}

    /// The newest first.
    std::vector<Hash32> newest_of(const ledger::AssetList& list) {
        uint64_t left = read(list.count_slot()).low64();
        std::vector<Hash32> assets;
        while (left > 0 && assets.size() < assets_examined && count_ < assets_shown)
            assets.push_back({read(list.entry_slot(--left)).to_big_endian()});
        has_more_ = has_more_ || left > 0;
        return assets;
    }
    void add(const U256& amount, const std::function<std::string()>& line) {
        if (amount.is_zero()) return;
        if (++count_ <= assets_shown)
            items_ += "<li>" + line() + "</li>";
        else
            has_more_ = true;
    }
    [[nodiscard]] std::string panel(const Html& html, std::string_view title,
                                    std::string_view text) const {
        if (items_.empty() && !has_more_) return {};
        const std::string more =
            has_more_ ? "<li>" + soft(html.translate("explorer.assets.more")) + "</li>" : "";
        return html.panel(title, line_list(items_ + more) + paragraph(html.translate(text)));
    }

    const ledger::ReadSlot read;

  private:
    std::string items_;
    size_t count_ = 0;
    bool has_more_ = false;
};

}  // namespace

std::string link_balances_panel(const Context& context, Names& names, const Address& account) {
    AssetLines lines(context);
    const Address mailbox = links::token_link::mailbox_of(account);
    std::set<Hash32> seen;
    const auto add = [&](const Hash32& asset) {
        if (!seen.insert(asset).second) return;
        const U256 amount = lines.read(ledger::token_slot(asset, account)) +
                            lines.read(ledger::token_slot(asset, mailbox));
        lines.add(amount, [&] { return names.asset(asset, amount); });
    };
    const U256 returned = context.reader.account_at_head(mailbox).balance;
    lines.add(returned, [&] { return names.ether(returned); });
    for (const Hash32& money : ledger::read_linked_ledgers(lines.read)) add(money);
    for (const bool is_unique : {false, true})
        for (const Address& owner : {account, mailbox})
            for (const Hash32& asset :
                 lines.newest_of(ledger::AssetList::of_account(owner, is_unique)))
                add(asset);
    return lines.panel(names, "explorer.link_balances", "explorer.link_balances.text");
}

std::string crossed_assets_panel(const Context& context, Names& names,
                                 std::span<const Hash32> ledgers) {
    AssetLines lines(context);
    const auto add = [&](const Hash32& other, const Hash32& asset) {
        const auto issued = ledger::read_description(lines.read, asset);
        const bool has_come = issued && issued->home == other;
        const U256 amount = lines.read(has_come ? ledger::supply_slot(asset)
                                                : ledger::remote_balance_slot(other, asset));
        lines.add(amount, [&] {
            return names.translate("explorer.crossed.line",
                                   {names.ledger_name(has_come ? context.reader.genesis() : other),
                                    names.asset(asset, amount)});
        });
    };
    for (const bool is_unique : {false, true})
        for (const Hash32& other : ledgers)
            for (const Hash32& asset :
                 lines.newest_of(ledger::AssetList::of_ledger(other, is_unique)))
                add(other, asset);
    return lines.panel(names, "explorer.crossed", "explorer.crossed.text");
}

}  // namespace holdfast::console::explorer

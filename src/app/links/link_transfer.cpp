// The payer's own program does what any other could: it begins the bundle, and carries its proofs.
#include "app/links/link_transfer.h"

#include <ctime>
#include <thread>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/links/link_service.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_arrivals.h"
#include "ledger/contracts/links/links_stock.h"

namespace holdfast::app {
namespace {

constexpr std::string_view own_name = "here";
/// A person waits for it.
constexpr Duration look_again = 20ms;

/// Between a block and those that make it final, as it is just now; 0 where members sign.
uint64_t time_to_final_s(LinkedNode& node) {
    const auto final = node.is_final_by_work() ? node.time_at("finalized") : Result<uint64_t>(0);
    const auto newest = node.is_final_by_work() ? node.time() : Result<uint64_t>(0);
    return final && newest ? *newest - std::min(*final, *newest) : 0;
}

std::unexpected<Error> cannot_arrive(std::string_view why) {
    return fail(errc::cannot_arrive,
                fmt::format("nothing was sent: {}. To send it anyway, add --unchecked", why));
}

/// The most that `there` would credit of this move now, by the rules of links_accounts.h. Null: any
/// amount, because the money comes from the ledger that it began on.
Result<std::optional<U256>> cover_for(LinkedNode& there, const chain::Move& move) {
    const Hash32 money = TRY(there.money());
    Status read;
    const auto read_slot = [&](const Hash32& key) {
        const auto value = there.slot(key);
        if (!value) read = std::unexpected(value.error());
        return value.value_or(U256{});
    };
    Hash32 source = move.from_ledger;
    if (move.asset == money && ledger::is_part(read_slot, source))
        source = there.ledger() == money ? ledger::parts_account() : money;
    TRY(read);
    if (move.asset != source)
        return TRY(there.slot(ledger::remote_balance_slot(source, move.asset)));
    if (move.asset != money) return std::nullopt;
    const U256 balance = TRY(there.contract_balance());
    const U256 owed = TRY(there.slot(ledger::owed_slot()));
    return checked_sub(balance, owed).value_or(U256{});
}

/// Once the payer's ledger has begun a payment, it holds the money until the deadline.
Status check_arrival(LinkedNode& there, const chain::Move& move) {
    if (move.from_ledger == move.to_ledger) return {};
    if (!TRY(there.link(move.from_ledger)))
        return cannot_arrive(fmt::format(
            "{} does not know the payer's ledger. Link them first, with `holdfast link add`",
            there.name()));
    const auto cover = TRY(cover_for(there, move));
    if (!cover || *cover >= move.amount) return {};
    const std::string advice =
        move.asset == there.ledger()
            ? "A ledger takes back only what it has sent. If one of the two has restarted from a "
              "backup, `holdfast link list` shows the debt that must be paid first"
        : move.asset == move.from_ledger
            ? "That is what is left of its reserve"
            : fmt::format(
                  "Send the money through the ledger that it began on, {}. If that is the "
                  "first part of the payer's ledger, move the account there with `holdfast "
                  "link home`",
                  to_hex0x(move.asset.view()));
    return cannot_arrive(
        fmt::format("{} accepts at most {} of this money from the payer's ledger. {}", there.name(),
                    amount_text(*cover), advice));
}

Result<chain::Bundle> new_bundle(LinkedNode& here, std::vector<chain::Move> moves,
                                 uint64_t within_s) {
    const uint64_t deadline = TRY(deadline_after(here, within_s));
    return chain::Bundle{.deadline = deadline,
                         .salt = ledger::plain_salt(random_number()),
                         .moves = std::move(moves)};
}

}  // namespace

Status check_receiver(const Address& to) {
    for (const ledger::NativeContract& native : ledger::native_contracts())
        if (native.address == to)
            return cannot_arrive("--to is a native contract, where the money would be lost");
    return {};
}

Result<std::unique_ptr<LinkedNode>> connect_named(const std::vector<std::string>& ledgers,
                                                  const std::string& name,
                                                  const crypto::AccountKey& reader) {
    for (const std::string& text : ledgers)
        if (const auto place = parse_ledger_place(text); place && place->name == name)
            return LinkedNode::connect({place->name, place->endpoint, reader});
    return fail(errc::ledger_unnamed,
                fmt::format("no address for {}: give --ledger {}=HOST:PORT, or set {}", name, name,
                            ledgers_variable));
}

uint64_t seconds_for_bundle(LinkedNode& here, LinkedNode& there, uint64_t within_s) {
    // Until all have voted, two of their statements must have become final.
    constexpr uint64_t proofs = 3;
    return within_s + proofs * (time_to_final_s(here) + time_to_final_s(there));
}

Result<uint64_t> deadline_after(LinkedNode& node, uint64_t seconds) {
    const uint64_t newest = TRY(node.time());
    return seconds + (newest != 0 ? newest : static_cast<uint64_t>(std::time(nullptr)));  // block 0
}

links::Ledgers relayed_pair(LinkedNode& here, LinkedNode& there, const crypto::AccountKey& key) {
    return links::Ledgers(rpc_connectors({{here.name(), here.client().address(), key},
                                          {there.name(), there.client().address(), key}}));
}

Result<Hash32> money_of(const std::vector<std::string>& ledgers, const std::string& name,
                        const crypto::AccountKey& reader) {
    const auto home = connect_named(ledgers, name, reader);
    return home ? (*home)->money() : std::unexpected(home.error());
}

std::optional<RemoteAccount> parse_remote_address(std::string_view text) {
    const size_t colon = text.find(':');
    if (colon == std::string_view::npos || colon == 0) return std::nullopt;
    return RemoteAccount{.ledger = std::string(text.substr(0, colon)),
                         .account = std::string(text.substr(colon + 1))};
}

Result<LinkReceipt> transfer_over_link(const LinkTransfer& transfer) {
    const auto to = TRY(crypto::typed_address(transfer.to.account));
    const auto here =
        TRY(LinkedNode::connect({std::string(own_name), transfer.here, transfer.how.key}));
    const auto there = TRY(connect_named(transfer.ledgers, transfer.to.ledger, transfer.how.key));
    const auto asset =
        TRY(transfer.asset.empty() ? here->money()
                                   : money_of(transfer.ledgers, transfer.asset, transfer.how.key));
    const chain::Move move{.from_ledger = here->ledger(),
                           .from = account_of(transfer.how.key),
                           .to_ledger = there->ledger(),
                           .to = to,
                           .asset = asset,
                           .amount = transfer.amount};
    if (transfer.is_unchecked) return run_bundle(*here, *there, {move}, transfer.how);
    TRY(check_receiver(to));
    if (const Status arrives = check_arrival(*there, move); !arrives) {
        // The payer's own ledger may have a simpler reason, such as too little money.
        const auto trial = TRY(
            new_bundle(*here, {move}, seconds_for_bundle(*here, *there, transfer.how.within_s)));
        TRY(prepare(here->client(), move.from, ledger::links_address(), {},
                    ledger::encode_begin(trial)));
        return std::unexpected(arrives.error());
    }
    return run_bundle(*here, *there, {move}, transfer.how);
}

Result<LinkReceipt> run_bundle(LinkedNode& here, LinkedNode& there, std::vector<chain::Move> moves,
                               const LinkSendOptions& how) {
    const uint64_t within_s = seconds_for_bundle(here, there, how.within_s);
    const auto bundle = TRY(new_bundle(here, std::move(moves), within_s));
    TRY(here.transact(how.key, ledger::encode_begin(bundle), how.wait_ms));

    LinkReceipt receipt{.bundle = bundle.name(),
                        .here = chain::BundleStatus::preparing,
                        .waits_for = {},
                        .within_s = within_s};
    if (how.is_relayed) return receipt;
    links::Ledgers ledgers = relayed_pair(here, there, how.key);
    links::Relayer relayer(ledgers);
    relayer.relay_only(bundle);
    const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(how.wait_ms);
    do {
        const links::Relayer::Round round = relayer.relay(time_now());
        // A refused step is repeated only every few seconds, so most rounds have no problem. And a
        // ledger that has not answered in this round keeps the state that it had.
        for (const auto& [node, state] :
             {std::pair(&here, &receipt.here), std::pair(&there, &receipt.there)}) {
            const chain::BundleStatus found = relayer.status_at(node->ledger());
            if (found == chain::BundleStatus::unknown || found == *state) continue;
            *state = found;
            if (found != chain::BundleStatus::aborted) receipt.waits_for.clear();
        }
        if (!round.problems.empty()) receipt.waits_for = problem_text(round.problems.front());
        const bool is_over = receipt.here == chain::BundleStatus::aborted ||
                             receipt.there == chain::BundleStatus::committed;
        if (is_over) break;
        std::this_thread::sleep_for(look_again);
    } while (std::chrono::steady_clock::now() < end);
    return receipt;
}

}  // namespace holdfast::app

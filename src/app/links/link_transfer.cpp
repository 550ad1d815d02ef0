// The payer's own program does what any other could: it begins the bundle, and carries its proofs.
#include "app/links/link_transfer.h"

#include <ctime>
#include <thread>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/links/link_service.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_arrivals.h"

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

}  // namespace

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
    return run_bundle(*here, *there,
                      {{.from_ledger = here->ledger(),
                        .from = account_of(transfer.how.key),
                        .to_ledger = there->ledger(),
                        .to = to,
                        .asset = asset,
                        .amount = transfer.amount}},
                      transfer.how);
}

Result<LinkReceipt> run_bundle(LinkedNode& here, LinkedNode& there, std::vector<chain::Move> moves,
                               const LinkSendOptions& how) {
    const uint64_t within_s = seconds_for_bundle(here, there, how.within_s);
    const uint64_t deadline = TRY(deadline_after(here, within_s));
    const chain::Bundle bundle{.deadline = deadline,
                               .salt = ledger::plain_salt(random_number()),
                               .moves = std::move(moves)};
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
        receipt.waits_for = round.problems.empty() ? "" : problem_text(round.problems.front());
        receipt.here = relayer.status_at(here.ledger());
        receipt.there = relayer.status_at(there.ledger());
        const bool is_over = receipt.here == chain::BundleStatus::aborted ||
                             receipt.there == chain::BundleStatus::committed;
        if (is_over) break;
        std::this_thread::sleep_for(look_again);
    } while (std::chrono::steady_clock::now() < end);
    return receipt;
}

}  // namespace holdfast::app

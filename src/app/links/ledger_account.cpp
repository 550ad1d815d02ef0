// A node that is behind, or has deleted blocks, lacks things in the same way as a ledger that never
// had them. These reads keep the two apart.
#include "app/links/ledger_account.h"

#include <thread>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::app {

LedgerAccount::LedgerAccount(LinkedNode& node, LinkSigner signer)
    : node_(&node),
      signer_(std::move(signer)),
      address_(account_of(signer_.key)),
      can_confirm_(!node.is_final_by_work()) {}

void LedgerAccount::show(std::string_view text) const {
    if (signer_.on_step) signer_.on_step(fmt::format("{}: {}", node_->name(), text));
}

Status LedgerAccount::await_confirmation() {
    const auto until =
        std::chrono::steady_clock::now() + std::chrono::milliseconds(signer_.wait_ms);
    while (can_confirm_) {
        const Status confirmed = node_->confirm_newest();
        if (confirmed) break;
        // A private ledger on proof of work always refuses, with the error of one that is cut off.
        can_confirm_ = !TRY(node_->is_private());
        if (can_confirm_ && std::chrono::steady_clock::now() >= until)
            return fail(errc::transfer_unfinished, confirmed.error().detail);
        std::this_thread::sleep_for(100ms);
    }
    return {};
}

std::string LedgerAccount::warning() const {
    if (can_confirm_) return "";
    return fmt::format(". The node of {} may only be behind, so first ask another one",
                       node_->name());
}

Status LedgerAccount::await_pending() {
    const uint64_t next = TRY(fetch_number(node_->client(), "eth_getTransactionCount",
                                           {to_hex0x(address_.view()), "pending"}));
    return await_before(next, errc::transfer_unfinished);
}

Status LedgerAccount::await_before(uint64_t nonce, Errc late) {
    if (TRY(await_nonce(node_->client(), address_, nonce, signer_.wait_ms))) return {};
    return fail(late, "a transaction of this account is still pending on " + node_->name());
}

Result<std::vector<LogResponse>> LedgerAccount::logs_of(std::string_view event,
                                                        const Hash32& bundle) {
    auto logs = fetch_link_logs(node_->client(), {ledger::abi::topic(event), bundle});
    if (logs) return std::move(*logs);
    if (logs.error().code != errc::rpc_refused) return std::unexpected(logs.error());
    return std::vector<LogResponse>{};
}

// The state keeps no trace of a refund. Its log has the status that the receiver's ledger proved.
Result<Refund> LedgerAccount::refund_of(const chain::Bundle& bundle) {
    const auto logs = TRY(logs_of(ledger::bundle_paid_event, bundle.name()));
    if (logs.empty()) return Refund::unknown;
    const auto proven = Hash32::from(logs.front().log.data);
    if (!proven) return fail(errc::rpc_malformed, node_->client().url() + ": an invalid log");
    for (const auto failed : {chain::BundleStatus::refused, chain::BundleStatus::aborted})
        if (*proven == ledger::abi::word_of(static_cast<uint64_t>(failed))) return Refund::made;
    return Refund::none;
}

}  // namespace holdfast::app

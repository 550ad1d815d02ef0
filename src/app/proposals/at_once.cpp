// The approvals from the command line come first, in their order.
#include "app/proposals/at_once.h"

#include <fmt/format.h>

#include "app/client/operator_approvals.h"
#include "app/client/refusals.h"
#include "app/config/keys.h"
#include "app/config/print.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

void print_approvals(const LedgerClients& clients, const Subject& subject,
                     const std::vector<crypto::AccountKey>& keys,
                     const ApprovalSignatures& approvals) {
    for (const crypto::AccountKey& key : keys)
        if (!operators_of(clients).contains(account_of(key)))
            print_err("holdfast: {} operates no member, so its approval does not count\n",
                      crypto::with_checksum(account_of(key)));
    print_err(
        "{}\n"
        "Send this to the operator who runs the command without --print-approval, for "
        "--approval:\n",
        subject_text(subject));
    for (const auto& approval : approvals)
        print_out("{}\n", to_hex0x(chain::encode_approval(approval)));
}

}  // namespace

Status decide_at_once(const LedgerClients& clients, const Subject& subject,
                      const TypedApprovals& typed, const Errc& malformed,
                      const std::function<void(const LedgerClient&, const Executed&)>& on_decided) {
    ApprovalSignatures approvals;
    for (const std::string& text : typed.approvals) {
        const auto approval = read_approval(text);
        if (!approval)
            return fail(malformed,
                        "--approval must be 65 bytes in hex, as --print-approval printed them");
        approvals.push_back(*approval);
    }
    std::vector<crypto::AccountKey> keys;
    for (const std::string& source : typed.keys) {
        keys.push_back(TRY(read_account_key(source)));
        approvals.push_back(TRY(keys.back().sign(digest_of(subject, {}))));
    }
    if (typed.prints_approval) {
        print_approvals(clients, subject, keys, approvals);
        return {};
    }
    for (const LedgerClient& client : clients)
        if (const auto missing = missing_approvals(client, subject, approvals); !missing.empty())
            return fail_with_reason(
                fmt::format("{}. With `holdfast proposals new {}`, they can answer later", missing,
                            kind_of(subject)));
    const Delivery delivery{.payer = keys.at(0), .wait_ms = typed.wait_ms};
    for (const LedgerClient& client : clients)
        on_decided(client, TRY(send_approvals(client, subject, approvals, delivery)));
    return {};
}

}  // namespace holdfast::app

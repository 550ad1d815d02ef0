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

Status check_enough(const LedgerClients& clients, const Subject& subject,
                    const ApprovalSignatures& approvals) {
    for (const LedgerClient& client : clients)
        if (const auto missing = missing_approvals(client, subject, approvals); !missing.empty())
            return fail_with_reason(
                fmt::format("{}. With `holdfast proposals new {}`, they can answer later", missing,
                            kind_of(subject)));
    return {};
}

}  // namespace

Status decide_at_once(Action& action, const LedgerClients& clients, const VoteAtOnce& vote,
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
    for (const std::string& source : typed.keys) keys.push_back(TRY(read_account_key(source)));
    std::optional<Subject> subject;
    const auto draft_and_sign = [&]() -> Status {
        subject = TRY(vote.draft());
        for (const crypto::AccountKey& key : keys)
            approvals.push_back(TRY(key.sign(digest_of(*subject, {}))));
        return typed.prints_approval ? Status{} : check_enough(clients, *subject, approvals);
    };
    if (typed.prints_approval) {
        TRY(draft_and_sign());
        print_approvals(clients, *subject, keys, approvals);
        return {};
    }
    const Delivery delivery{.action = action, .payer = keys.at(0), .wait_ms = typed.wait_ms};
    std::vector<Step> steps;
    for (const LedgerClient& client : clients) {
        Step& step = steps.emplace_back(vote_step(*client.rpc, delivery, vote.contract));
        step.is_same = vote.is_same;
        step.before = [&](Step& own) -> Status {
            if (!subject) TRY(draft_and_sign());
            return complete_vote(own, client, *subject, approvals, delivery);
        };
        // No ledger decides if another one cannot take the reference.
        if (clients.size() > 1) TRY(action.find(*client.rpc, account_of(delivery.payer), step));
    }
    for (size_t i = 0; i < clients.size(); ++i) {
        const Executed done = TRY(action.send(*clients[i].rpc, delivery.payer, steps[i]));
        on_decided(clients[i], done);
    }
    return {};
}

}  // namespace holdfast::app

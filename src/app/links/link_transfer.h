// A transfer to an account of another ledger: one command, and all of it happens or nothing.
#pragma once

#include "app/links/linked_node.h"
#include "links/ledgers.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc cannot_arrive{"links.cannot_arrive"};  ///< a check has refused a payment
}  // namespace errc

/// The links contract credits any address, also one that can never spend the money. Errors:
/// errc::cannot_arrive.
Status check_receiver(const Address& to);

/// "NAME:0x..." of a ledger that has a name; null: an account of this ledger, or nothing known.
struct RemoteAccount {
    std::string ledger;
    std::string account;
};
std::optional<RemoteAccount> parse_remote_address(std::string_view text);

/// What the links contract calls the money of the ledger with that name. `ledgers`:
/// NAME=HOST:PORT. Errors: rpc.*, links.*.
Result<Hash32> money_of(const std::vector<std::string>& ledgers, const std::string& name,
                        const crypto::AccountKey& reader);

/// A node of that ledger. Errors: the same.
Result<std::unique_ptr<LinkedNode>> connect_named(const std::vector<std::string>& ledgers,
                                                  const std::string& name,
                                                  const crypto::AccountKey& reader);

/// `within_s`, and the time that proof of work needs to make the steps final.
uint64_t seconds_for_bundle(LinkedNode& here, LinkedNode& there, uint64_t within_s);
/// By the time of that ledger's blocks.
Result<uint64_t> deadline_after(LinkedNode& node, uint64_t seconds);
/// For a relayer that pays with `key`. It has its own connections.
links::Ledgers relayed_pair(LinkedNode& here, LinkedNode& there, const crypto::AccountKey& key);

struct LinkSendOptions {
    crypto::AccountKey key;  ///< of the account that begins it, and carries it
    uint64_t within_s = 0, wait_ms = 0;
    bool is_relayed = false;  ///< by others: it is only begun
};
struct LinkTransfer {
    std::string here;                  ///< host:port of the payer's ledger
    std::vector<std::string> ledgers;  ///< NAME=HOST:PORT
    RemoteAccount to;
    U256 amount;
    std::string asset;  ///< name of the ledger whose money it is; empty: the payer's own
    LinkSendOptions how;
    bool is_unchecked = false;  ///< begins it without asking whether it can arrive
};
/// Of what happened.
struct LinkReceipt {
    Hash32 bundle;
    chain::BundleStatus here = chain::BundleStatus::unknown;  ///< the decision
    chain::BundleStatus there =
        chain::BundleStatus::unknown;  ///< whether the other ledger has followed it yet
    std::string waits_for;             ///< the last problem since it made progress
    uint64_t within_s = 0;             ///< from its beginning to its deadline
};
/// Begins it, and carries its proofs until it is over or `wait_ms` have passed. Errors: rpc.*,
/// links.*.
Result<LinkReceipt> transfer_over_link(const LinkTransfer& transfer);
/// The same of any moves that take from one account here, and perhaps move it there. It may all be
/// on one ledger.
Result<LinkReceipt> run_bundle(LinkedNode& here, LinkedNode& there, std::vector<chain::Move> moves,
                               const LinkSendOptions& how);

}  // namespace holdfast::app

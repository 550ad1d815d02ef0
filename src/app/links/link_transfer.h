// Takes a transfer of money or tokens from wherever the ledgers have it to its end. It stores
// nothing, so any machine with the key can continue. money_transfer.h and token_transfer.h have
// what differs between the two kinds of asset.
#pragma once

#include "app/links/ledger_account.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc transfer_aborted{"transfer.aborted"};  ///< the sender has the amount back
inline constexpr Errc may_have_arrived{"transfer.may_have_arrived"};  ///< the sender has lost it
inline constexpr Errc transfer_missing{"transfer.missing"};           ///< the receiver has lost it
/// The receiver lacks the amount, and no log shows whether the sender has it back.
inline constexpr Errc outcome_unknown{"transfer.outcome_unknown"};
}  // namespace errc

/// How one transfer of one kind of asset is begun, found again and paid out.
class TransferredAsset {
  public:
    struct Attempt {
        std::optional<chain::Bundle> bundle;  ///< null: it needed none, and is complete
    };
    virtual ~TransferredAsset() = default;

    /// What the sender's ledger has. Null: it was not sent. Errors: errc::action_*, rpc.*.
    virtual Result<std::optional<Attempt>> find(uint8_t attempt) = 0;
    /// Checks that the transfer can arrive, and begins it. False: another run has done so.
    virtual Result<bool> send(uint8_t attempt, uint64_t within_s) = 0;
    /// How the sender's ledger has decided an attempt whose bundle it has cleared since.
    virtual Result<chain::BundleStatus> decision(uint8_t attempt) = 0;
    /// The bundle of any attempt that the receiver's ledger holds or has committed, or zero.
    virtual Result<Hash32> arrival() = 0;
    /// Fails with errc::action_conflict if that arrival is known to have other arguments.
    virtual Status check_same(const Hash32& arrival) = 0;
    /// After an abort: gives the sender the asset in the form that it had.
    virtual Status take_back() = 0;
    /// After the arrival. Returns whether the receiver has the asset in the form that it expects.
    virtual Result<bool> deliver() = 0;
};

struct LinkSendOptions {
    uint64_t within_s = 0;    ///< until an attempt can be aborted
    bool is_relayed = false;  ///< by others: nothing is sent to the receiver's ledger
};

/// The last attempt, as far as the run has seen it.
struct TransferProgress {
    std::optional<Hash32> bundle;
    chain::BundleStatus here = chain::BundleStatus::unknown;   ///< the decision
    chain::BundleStatus there = chain::BundleStatus::unknown;  ///< whether it was followed
    std::string problem;        ///< the relayer's last one since the bundle made progress
    uint64_t within_s = 0;      ///< from its beginning to its deadline, if `is_new`
    bool is_new = false;        ///< this run has sent it
    bool is_delivered = false;  ///< after a success, false only if others relay
};

/// Both ledgers may be the same. `progress` is also set after an error. Errors:
/// errc::transfer_unfinished once the asset may have moved, errc::transfer_aborted,
/// errc::transfer_missing, errc::outcome_unknown, and before that errc::may_have_arrived and those
/// of `asset`.
Status transfer_over_link(LedgerAccount& here, LedgerAccount& there, TransferredAsset& asset,
                          const LinkSendOptions& how, TransferProgress& progress);

/// The error does not say that the receiver is unpaid, so paying in another way can pay twice.
bool leaves_transfer_open(const Error& error);
/// The label of the step that begins an attempt. The first has the name of a plain payment, so that
/// one reference cannot pay both within the ledger and to another one.
std::string attempt_label(uint8_t attempt);
/// By the time of that ledger's blocks.
Result<uint64_t> deadline_after(LinkedNode& node, uint64_t seconds);

enum class TransferOutcome : uint8_t {
    open,
    arrived,     ///< with the receiver, or in its mailbox
    aborted,     ///< back with the sender, and no longer held on the other ledger
    reversed,    ///< committed after a restart, but aborted there: back with the sender
    superseded,  ///< one of these two, but the other ledger has an attempt of this transfer
    missing,     ///< committed and not returned, but the other ledger has lost it in a restart
    unknown,     ///< `reversed`, `superseded` or `missing`: only the refund's log can tell
};
/// From what both ledgers can prove. `recorded` is TransferredAsset::decision, which was read after
/// `here`. It counts once relayers have cleared the bundle. So does `arrival`, which was read after
/// `there`: see TransferredAsset::arrival.
TransferOutcome transfer_outcome(const chain::Bundle& bundle, chain::BundleStatus recorded,
                                 const ledger::BundlePart& here, const ledger::BundlePart& there,
                                 const Hash32& arrival, Refund refund);

}  // namespace holdfast::app

// A list pays many lost payments with one approval, each of them at most once. From rules 9 on.
// README.md gives the reasons, under "Lists of lost payments".
//
//   releaseList(bytes32 ledger, uint64 number, bytes page, bytes approvals)
//                           by any account, on the restarted ledger: carries out one ListPage. The
//                           first page needs the operators' signatures of release_list_text. Each
//                           later page is named by the one before it, and has no approvals
//   event PaymentReleased(bytes32 indexed bundle, bytes32 indexed ledger, uint64 move, address to,
//                         bytes32 asset, uint256 paid, uint256 offset, uint256 released)
//   event PaymentSkipped(bytes32 indexed bundle, bytes32 indexed ledger, uint64 move, uint64 why)
//
// `number` counts the pages and the calls of `release` for that ledger in this instance. So a list
// can start only if neither has happened since it was computed.
#pragma once

#include <string>
#include <vector>

#include "chain/bundle.h"
#include "crypto/secp256k1.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// One lost payment. Its receiver gets the move's amount, less `offset` and `released`.
struct ListEntry {
    chain::Bundle bundle;
    uint8_t move = 0;  ///< the index of a move from the list's ledger to this one
    /// This much pays a debt instead, which comes from the lost other half of a round trip.
    U256 offset = {};
    /// This much was corrected by an earlier `release`, and is in the totals already.
    U256 released = {};
    /// These two matter only with an offset, which is skipped if the debt was repaid meanwhile.
    /// `debtor` is the account that would call `repay`: the receiver, or the owner of a mailbox.
    /// `repaid_max` is the value in its `repaid_slot` when the list is computed, plus all that it
    /// owes then in this asset, before any offset of this list.
    Address debtor = {};
    U256 repaid_max = {};
    bool operator==(const ListEntry&) const = default;
};

/// Even with the largest bundles, a page fits into a transaction.
inline constexpr size_t page_entries_max = 32;
/// No entry needs more gas, with the data of a bundle that has one move.
inline constexpr uint64_t list_entry_gas = 100'000;

struct ListPage {
    std::vector<ListEntry> entries;
    Hash32 next = {};  ///< the hash of the next page; zero on the last one
    bool operator==(const ListPage&) const = default;

    [[nodiscard]] Hash32 hash() const;
};
Bytes encode(const ListPage& page);
/// Errors: codec_errc. Each entry names a move of its bundle whose amount is not zero, and covers
/// `offset` and `released`.
Result<ListPage> decode_list_page(ByteView bytes);

struct ReleaseList {
    Hash32 ledger;        ///< the one that has paid
    uint64_t number = 0;  ///< ListState::number before the first page
    std::vector<ListPage> pages;
    bool operator==(const ReleaseList&) const = default;
};
/// Keeps the order of the entries. `page_entries` is 1 to page_entries_max. Without entries, there
/// is one empty page, which only ends older lists.
std::vector<ListPage> cut_into_pages(std::span<const ListEntry> entries,
                                     size_t page_entries = page_entries_max);

/// The text that operators sign. `instance` is that of their ledger, so that the list is void after
/// its next restart. The list must have a page.
std::string release_list_text(const Hash32& instance, const ReleaseList& list);
/// The call for the page with this index. Only the first one carries the approvals.
Bytes encode_release_list(const ReleaseList& list, size_t page,
                          const std::vector<crypto::RecoverableSignature>& approvals);

/// How far the lists for one paying ledger have come.
struct ListState {
    uint64_t number = 0;    ///< that the next page or list must have
    Hash32 next_page = {};  ///< zero: no list is running
    bool operator==(const ListState&) const = default;
};
/// These hold the two fields of ListState.
Hash32 list_number_slot(const Hash32& instance, const Hash32& ledger);
Hash32 next_page_slot(const Hash32& instance, const Hash32& ledger);
/// The index of the list's page that can be sent now. Null: the list is complete, or another
/// correction has ended it.
std::optional<size_t> page_to_send(const ReleaseList& list, const ListState& state);

/// Has a bit for each move of the bundle that a list has paid, or that has arrived late by a proof.
Hash32 corrected_slot(const Hash32& bundle);
inline bool is_corrected_in(const U256& slot, size_t move) {
    return (slot.low64() >> move & 1) != 0;
}
/// The sum of the account's repayments under rules 9, and of the offsets that name it as `debtor`.
Hash32 repaid_slot(const Hash32& ledger, const Hash32& asset, const Address& account);

/// Why an entry has changed nothing.
enum class SkipReason : uint8_t {
    corrected = 1,        ///< its bit is set
    known = 2,            ///< the bundle's own steps have paid the move, or can still do that
    before_deadline = 3,  ///< the bundle can still be prepared here
    repaid = 4,           ///< the debt for its offset was repaid meanwhile
    refused = 5,          ///< this ledger cannot credit that much of the asset
    repeated = 6,         ///< another bundle with its key is held or committed here
};
/// Completes the sentence "The payment was skipped, because".
std::string_view to_string(SkipReason why);

inline constexpr std::string_view payment_released_event =
    "PaymentReleased(bytes32,bytes32,uint64,address,bytes32,uint256,uint256,uint256)";
inline constexpr std::string_view payment_skipped_event =
    "PaymentSkipped(bytes32,bytes32,uint64,uint64)";

/// What one of the two events reports.
struct EntryResult {
    Hash32 bundle, ledger;
    uint64_t move = 0;
    std::optional<SkipReason> skipped = {};  ///< then the other fields are zero
    Address to = {};
    Hash32 asset = {};
    U256 paid = {}, offset = {}, released = {};
    bool operator==(const EntryResult&) const = default;
};
/// Null for any other log.
std::optional<EntryResult> read_entry_result(const chain::Log& log);

}  // namespace holdfast::ledger

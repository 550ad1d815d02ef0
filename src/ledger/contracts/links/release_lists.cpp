// The bytes, slots and logs of lists, for callers and for the contract. links_lists.cpp pays them.
#include "ledger/contracts/links/release_lists.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/check.h"
#include "crypto/hash.h"
#include "ledger/contracts/governance/approvals.h"
#include "ledger/contracts/links/links_calls.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view list_page_tag = "holdfast/list-page/v1";
constexpr uint8_t release_list_area = 21, corrected_area = 22, repaid_area = 23;

Hash32 release_list_slot(const Hash32& instance, const Hash32& ledger, uint16_t field) {
    const Bytes both = abi::Encoder().hash(instance).hash(ledger).take();
    return hashed_slot(release_list_area, crypto::sha256(both), field);
}

bool fits_its_move(const ListEntry& entry) {
    if (entry.move >= entry.bundle.moves.size()) return false;
    const U256& amount = entry.bundle.moves[entry.move].amount;
    const auto kept_back = checked_add(entry.offset, entry.released);
    return !amount.is_zero() && kept_back && *kept_back <= amount;
}

}  // namespace

Hash32 ListPage::hash() const {
    return crypto::sha256(encode(*this));
}

Bytes encode(const ListPage& page) {
    ByteWriter out;
    out.text(list_page_tag);
    out(page.next);
    out.count(page.entries.size());
    for (const ListEntry& entry : page.entries) {
        out.bytes(chain::encode(entry.bundle));
        out(entry.move, entry.offset, entry.released, entry.debtor, entry.repaid_max);
    }
    return out.take();
}

Result<ListPage> decode_list_page(ByteView bytes) {
    ByteReader in(bytes);
    if (in.text(list_page_tag.size()) != list_page_tag) in.fail_with(codec_errc::bad_value);
    ListPage page;
    in(page.next);
    in.list(page.entries, page_entries_max, [&in](ListEntry& entry) {
        auto bundle = chain::decode_bundle(in.bytes(chain::bundle_bytes_max));
        if (!bundle) return in.fail_with(codec_errc::bad_value);
        entry.bundle = std::move(*bundle);
        in(entry.move, entry.offset, entry.released, entry.debtor, entry.repaid_max);
        in.expect([&] { return fits_its_move(entry); });
    });
    TRY(in.finish());
    return page;
}

std::vector<ListPage> cut_into_pages(std::span<const ListEntry> entries, size_t page_entries) {
    CHECK(page_entries > 0 && page_entries <= page_entries_max, "a page has a size that decodes");
    std::vector<ListPage> pages;
    for (size_t at = 0; at < entries.size(); at += page_entries) {
        const auto part = entries.subspan(at, std::min(page_entries, entries.size() - at));
        pages.push_back({.entries = {part.begin(), part.end()}});
    }
    if (pages.empty()) pages.emplace_back();
    for (size_t i = pages.size(); i > 1; --i) pages[i - 2].next = pages[i - 1].hash();
    return pages;
}

std::string release_list_text(const Hash32& instance, const ReleaseList& list) {
    CHECK(!list.pages.empty(), "also an empty list has a page");
    return fmt::format(
        "Instance {}: pay the list of payments whose first page has the hash {}. Ledger {} sent "
        "them in blocks that are lost. (List {})",
        to_hex0x(instance.view()), to_hex0x(list.pages.front().hash().view()),
        to_hex0x(list.ledger.view()), list.number);
}

Bytes encode_release_list(const ReleaseList& list, size_t page,
                          const std::vector<crypto::RecoverableSignature>& approvals) {
    CHECK(page < list.pages.size(), "the list has this page");
    const Bytes bytes = encode(list.pages[page]);
    constexpr uint64_t heads = 4 * abi::word_bytes;
    abi::Encoder out = abi::call_to(release_list_signature);
    out.hash(list.ledger).word(list.number + page);
    out.word(heads).word(heads + abi::size_of_bytes(bytes.size())).bytes(bytes);
    return out.bytes(page == 0 ? join_approvals(approvals) : Bytes{}).take();
}

Hash32 list_number_slot(const Hash32& instance, const Hash32& ledger) {
    return release_list_slot(instance, ledger, 0);
}
Hash32 next_page_slot(const Hash32& instance, const Hash32& ledger) {
    return release_list_slot(instance, ledger, 1);
}

std::optional<size_t> page_to_send(const ReleaseList& list, const ListState& state) {
    if (state.number < list.number || state.number - list.number >= list.pages.size())
        return std::nullopt;
    const size_t page = state.number - list.number;
    if (page > 0 && list.pages[page].hash() != state.next_page) return std::nullopt;
    return page;
}

Hash32 corrected_slot(const Hash32& bundle) {
    return hashed_slot(corrected_area, bundle);
}

Hash32 repaid_slot(const Hash32& ledger, const Hash32& asset, const Address& account) {
    const Bytes all = abi::Encoder().hash(ledger).hash(asset).address(account).take();
    return hashed_slot(repaid_area, crypto::sha256(all));
}

std::string_view to_string(SkipReason why) {
    switch (why) {
        case SkipReason::corrected:
            return "a list has paid it already, or it has arrived by its proof";
        case SkipReason::known:
            return "its bundle has paid it already, or can still pay it";
        case SkipReason::before_deadline:
            return "its bundle can still arrive before its deadline";
        case SkipReason::repaid:
            return "the debt that it should offset was repaid";
        case SkipReason::refused:
            return "the ledger cannot credit that much of the asset";
        case SkipReason::repeated:
            return "another attempt of the same transfer has arrived";
    }
    return "";
}

std::optional<EntryResult> read_entry_result(const chain::Log& log) {
    if (log.address != links_address() || log.topics.size() != 3) return std::nullopt;
    abi::Decoder in(log.data);
    EntryResult result{.bundle = log.topics[1], .ledger = log.topics[2], .move = in.number64()};
    if (log.topics[0] == abi::topic(payment_skipped_event)) {
        const uint64_t why = in.number64();
        if (why == 0 || why > static_cast<uint64_t>(SkipReason::repeated)) return std::nullopt;
        result.skipped = static_cast<SkipReason>(why);
    } else if (log.topics[0] == abi::topic(payment_released_event)) {
        result.to = in.address();
        result.asset = in.hash();
        result.paid = in.number();
        result.offset = in.number();
        result.released = in.number();
    } else {
        return std::nullopt;
    }
    return in.done() ? std::optional(result) : std::nullopt;
}

}  // namespace holdfast::ledger

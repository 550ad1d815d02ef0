// Understands what people paste: numbers with separators, hex with or without its prefix, and the
// start of a hash or an address, also in the short form that the pages show.
#include <charconv>
#include <set>

#include <fmt/format.h>

#include "console/explorer/history.h"
#include "console/explorer/names.h"
#include "console/format.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/contract.h"
#include "ledger/queries/account_history.h"

namespace holdfast::console::explorer {
namespace {

constexpr size_t typed_bytes_max = 256, digits_min = 6, matches_shown = 20, candidates_max = 256;
constexpr size_t hash_digits = 2 * Hash32::size_bytes, address_digits = 2 * Address::size_bytes;
constexpr size_t blocks_read_max = 4096, transactions_read_max = 100'000;

std::optional<uint64_t> number_in(std::string_view text, int base = 10) {
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

std::string_view trimmed(std::string_view text) {
    constexpr std::string_view padding = " \t\r\n\"'#";
    text.remove_prefix(std::min(text.find_first_not_of(padding), text.size()));
    return text.substr(0, text.find_last_not_of(padding) + 1);
}

/// "1429", "1,429" or "1 429".
std::optional<uint64_t> decimal_in(std::string_view text) {
    std::string digits;
    for (size_t i = 0; i < text.size(); ++i) {
        const bool separates =
            i > 0 && (text.size() - i) % 4 == 0 && (text[i] == ',' || text[i] == ' ');
        if (!separates) digits += text[i];
    }
    return number_in(digits);
}

/// Lower-case hex digits at the start and at the end.
struct Pattern {
    std::string start, end;
    [[nodiscard]] bool matches(ByteView bytes) const {
        const std::string hex = to_hex(bytes);
        return hex.starts_with(start) && hex.ends_with(end);
    }
};

std::optional<Pattern> pattern_in(std::string_view typed) {
    Pattern pattern{.start = std::string(typed), .end = {}};
    for (char& c : pattern.start)
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    if (pattern.start.starts_with("0x")) pattern.start.erase(0, 2);
    for (const std::string_view gap : {"…", "..."})
        if (const size_t at = pattern.start.find(gap); at != std::string::npos) {
            pattern.end += pattern.start.substr(at + gap.size());
            pattern.start.resize(at);
        }
    const std::string all = pattern.start + pattern.end;
    const bool is_hex = all.find_first_not_of("0123456789abcdef") == std::string::npos;
    if (!is_hex || pattern.start.empty() || all.size() > hash_digits) return std::nullopt;
    return pattern;
}

/// The store has only hashes of addresses. So accounts are found through their transactions.
class AccountSearch {
  public:
    AccountSearch(const Context& context, const Pattern& pattern)
        : context_(context), pattern_(pattern) {}

    std::set<Address> run() {
        const ledger::LedgerView& reader = context_.reader;
        for (const ledger::NativeContract& native : ledger::native_contracts())
            if (!Names(context_).native(native.address).empty()) consider(native.address);
        for (const auto& member : reader.members_and({}).members) consider(member.operator_account);
        const ledger::AccountIndex* index = context_.accounts;
        if (index != nullptr) {
            ledger::AccountIndex::Prefix prefix{};
            std::ranges::copy(*from_hex(pattern_.start.substr(0, digits_min)), prefix.begin());
            ArchiveBudget archive(context_);
            for (const Height height : index->blocks_with(prefix, candidates_max))
                if (archive.allows(height)) read(height);
        }
        const Height lowest = std::max(context_.here_from, Height(1));
        for (Height height = reader.head();
             height >= lowest && reader.head() - height < blocks_read_max;
             height = height.previous()) {
            if (index != nullptr && index->blocks_of({}, height)) break;
            read(height);
        }
        return std::move(found_);
    }

  private:
    void consider(const Address& address) {
        if (found_.size() <= matches_shown && pattern_.matches(address.view()))
            found_.insert(address);
    }
    void read(Height height) {
        if (transactions_ >= transactions_read_max) return;
        if (ledger::transaction_count(context_.reader, height).value_or(0) == 0) return;
        const auto block = context_.reader.block(height);
        const auto receipts = context_.reader.receipts(height);
        if (!block || !receipts || receipts->size() != block->transactions.size()) return;
        transactions_ += receipts->size();
        std::vector<Address> accounts;
        for (size_t i = 0; i < receipts->size(); ++i)
            ledger::add_accounts(*block->transactions[i], (*receipts)[i], accounts);
        for (const Address& account : accounts) consider(account);
    }

    const Context& context_;
    const Pattern& pattern_;
    std::set<Address> found_;
    size_t transactions_ = 0;
};

Page hash_page(const Context& context, const Hash32& hash, const Unconfirmed& unconfirmed) {
    const auto height = context.reader.height_of(hash);
    return height ? block_page(context, *height) : transaction_page(context, hash, unconfirmed);
}

Page matches_page(const Context& context, std::string_view typed, const Pattern& pattern,
                  std::optional<Height> block) {
    Names names(context);
    std::vector<Hash32> hashes =
        ledger::hashes_starting_with(context.reader, pattern.start, candidates_max);
    std::erase_if(hashes, [&](const Hash32& hash) { return !pattern.matches(hash.view()); });
    const std::set<Address> accounts = pattern.start.size() > address_digits
                                           ? std::set<Address>{}
                                           : AccountSearch(context, pattern).run();
    const size_t count = hashes.size() + accounts.size() + (block ? 1 : 0);
    if (count == 0)
        return names.nothing(names.translate("explorer.nothing.start", {user_text(typed)}));
    if (count == 1)
        return block            ? block_page(context, *block)
               : hashes.empty() ? account_page(context, *accounts.begin())
                                : hash_page(context, hashes.front(), {});
    std::vector<std::string> lines;
    if (block) lines.push_back(names.row("explorer.block", names.block(*block)));
    for (const Address& account : accounts)
        lines.push_back(names.row("explorer.account", names.whole_account(account)));
    for (const Hash32& hash : hashes) {
        const auto height = context.reader.height_of(hash);
        lines.push_back(names.row(
            height ? "explorer.block" : "explorer.transaction",
            names.link(height ? fmt::format("/console/block/{}", *height) : transaction_path(hash),
                       hex_code(hash.view()))));
    }
    std::string all;
    for (size_t i = 0; i < std::min(lines.size(), matches_shown); ++i) all += lines[i];
    const std::string rest =
        count > matches_shown ? paragraph(names.translate("explorer.matches.more")) : "";
    return page_of(
        names.translate("explorer.search"),
        fmt::format("{}<h1>{}</h1>{}", names.breadcrumbs({names.translate("explorer.search")}),
                    names.translate("explorer.matches.for", {user_text(typed)}),
                    names.panel("explorer.matches", rows(all) + rest)));
}

}  // namespace

std::string url_decoded(std::string_view text) {
    std::string decoded;
    for (size_t i = 0; i < text.size() && decoded.size() < typed_bytes_max; ++i) {
        const std::string_view digits = text[i] == '%' ? text.substr(i + 1, 2) : "";
        const auto byte = digits.size() == 2 ? number_in(digits, 16) : std::nullopt;
        decoded += byte ? static_cast<char>(*byte) : text[i] == '+' ? ' ' : text[i];
        if (byte) i += 2;
    }
    return decoded;
}

PageQuery parse_page_query(std::string_view query) {
    PageQuery page_query;
    while (!query.empty()) {
        const std::string_view pair = query.substr(0, query.find('&'));
        query.remove_prefix(std::min(pair.size() + 1, query.size()));
        const std::string_view value = pair.substr(pair.find('=') + 1);
        if (pair.starts_with("q=")) page_query.typed = url_decoded(value);
        if (pair.starts_with("from=")) page_query.from = number_in(value);
        if (pair.starts_with("index=")) page_query.index = number_in(value);
        if (pair == "show=calls") page_query.shows_calls = true;
    }
    return page_query;
}

std::optional<Hash32> hash_in(std::string_view typed) {
    const auto pattern = pattern_in(trimmed(typed));
    return pattern ? fixed_from_hex<Hash32>(pattern->start) : std::nullopt;
}

Page search_page(const Context& context, std::string_view typed, const Unconfirmed& unconfirmed) {
    const Html html(context);
    typed = trimmed(typed);
    if (const auto hash = hash_in(typed)) return hash_page(context, *hash, unconfirmed);
    if (const auto address = crypto::typed_address(typed)) return account_page(context, *address);
    if (crypto::has_wrong_checksum(typed))
        return html.nothing(html.translate("explorer.nothing.checksum"));
    const bool has_prefix = typed.starts_with("0x") || typed.starts_with("0X");
    const auto number = has_prefix ? number_in(typed.substr(2), 16) : decimal_in(typed);
    const bool is_block = number && *number <= context.reader.head().value;
    const auto pattern = pattern_in(typed);
    const bool is_start = pattern && pattern->start.size() >= digits_min;
    if (is_start && (has_prefix || !is_block)) {
        Page page = matches_page(context, typed, *pattern,
                                 is_block ? std::optional(Height(*number)) : std::nullopt);
        if (page.status == 200 || has_prefix || !number) return page;
    }
    if (number) return block_page(context, Height(*number));
    return html.nothing(pattern ? html.translate("explorer.nothing.short", {grouped(digits_min)})
                                : html.translate("explorer.nothing.form"));
}

}  // namespace holdfast::console::explorer

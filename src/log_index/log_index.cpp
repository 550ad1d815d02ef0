// Each step rewrites the newest file until it is full. That is cheap, since the file is small, and
// with few files a search is fast.
#include "log_index/log_index.h"

#include <algorithm>
#include <ranges>
#include <set>

#include <sys/resource.h>
#include <unistd.h>

#include "stages/stages.h"
#include "storage/files.h"

namespace holdfast::log_index {
namespace {

constexpr std::string_view extension = ".logs";

void add(std::vector<uint64_t>& entries, const chain::Log& log, uint64_t place) {
    entries.push_back(fingerprint_of(0, log.address.view()) << place_bits | place);
    for (size_t i = 0; i < log.topics.size(); ++i)
        entries.push_back(fingerprint_of(i + 1, log.topics[i].view()) << place_bits | place);
}

void sort_unique(std::vector<uint64_t>& entries) {
    std::ranges::sort(entries);
    entries.erase(std::ranges::unique(entries).begin(), entries.end());
}

/// Ends early with the block that reaches `entries_max`. Null: a block is missing.
std::optional<IndexedRange> read(const ledger::LedgerView& reader, Height from, Height upto,
                                 size_t entries_max) {
    IndexedRange stretch{.from = from, .upto = upto, .last = {}, .entries = {}};
    for (Height height = from; height <= stretch.upto; ++height) {
        const auto receipts = reader.receipts(height);
        if (!receipts) return std::nullopt;
        if (receipts->empty()) continue;
        const auto block = reader.block(height);
        if (!block || block->transactions.size() != receipts->size()) return std::nullopt;
        std::vector<Address> accounts;
        for (size_t i = 0; i < receipts->size(); ++i)
            ledger::add_accounts(*block->transactions[i], (*receipts)[i], accounts);
        std::vector<uint64_t> block_entries;
        block_entries.reserve(accounts.size());
        for (const Address& account : accounts)
            block_entries.push_back(fingerprint_of(account) << place_bits | (height - from));
        for (const chain::Receipt& receipt : *receipts)
            for (const chain::Log& log : receipt.logs) add(block_entries, log, height - from);
        sort_unique(block_entries);
        stretch.entries.insert(stretch.entries.end(), block_entries.begin(), block_entries.end());
        if (stretch.entries.size() >= entries_max) stretch.upto = height;
    }
    std::ranges::sort(stretch.entries);
    stretch.last = reader.block_hash(stretch.upto).value_or(Hash32{});
    return stretch;
}

/// Joins two ranges in a row.
IndexedRange join(const Section& first, const IndexedRange& second) {
    IndexedRange both{
        .from = first.from(), .upto = second.upto, .last = second.last, .entries = {}};
    std::vector<uint64_t> moved = second.entries;
    for (uint64_t& entry : moved) entry += second.from - first.from();
    both.entries.reserve(first.entries().size() + moved.size());
    std::ranges::merge(first.entries(), moved, std::back_inserter(both.entries));
    return both;
}

}  // namespace

std::filesystem::path LogIndex::file_of(Height from) const {
    return folder_ / (fmt::format("{:016x}", from.value) + std::string(extension));
}

Status LogIndex::open(const ledger::LedgerView& reader) {
    std::error_code error;
    std::filesystem::create_directories(folder_, error);
    if (error) return storage::fail_at(storage::errc::cannot_write, folder_, error);
    std::vector<std::filesystem::path> files;
    for (const auto& file : std::filesystem::directory_iterator(folder_, error))
        files.push_back(file.path());
    std::ranges::sort(files);
    for (const auto& file : files) {
        const auto section = Section::open(file);
        const SectionPtr before = newest();
        const bool fits = section && file == file_of((*section)->from()) &&
                          reader.block_hash((*section)->upto()) == (*section)->last() &&
                          (before == nullptr || before->upto() < (*section)->from());
        // A file without accounts is rebuilt, unless some of its blocks have left the store.
        if (!fits || (!(*section)->has_accounts() && (*section)->from() >= reader.lowest_block())) {
            std::filesystem::remove(file, error);
            continue;
        }
        const MutexLock lock(mutex_);
        sections_.emplace((*section)->from(), *section);
    }
    return {};
}

Result<bool> LogIndex::index_next(const ledger::LedgerView& reader) {
    const SectionPtr last = newest();
    const Height next = last == nullptr ? Height(1) : last->upto().next();
    const Height from = std::max(next, reader.lowest_block());
    const Height upto(from.value + limits_.blocks_at_once - 1);
    if (reader.finalized() < upto) return false;
    auto stretch = read(reader, from, upto, limits_.entries_max);
    if (!stretch) return false;
    const bool has_capacity =
        last != nullptr && last->has_accounts() && from == next &&
        stretch->upto - last->from() < blocks_max &&
        last->entries().size() + stretch->entries.size() <= limits_.entries_max;
    if (has_capacity) stretch = join(*last, *stretch);
    TRY(put(*stretch));
    return true;
}

Status LogIndex::put(const IndexedRange& stretch) {
    const auto file = file_of(stretch.from);
    TRY(Section::write(file, stretch));
    auto section = TRY(Section::open(file));
    const MutexLock lock(mutex_);
    sections_.insert_or_assign(stretch.from, std::move(section));
    return {};
}

LogIndex::SectionPtr LogIndex::newest() const {
    const MutexLock lock(mutex_);
    return sections_.empty() ? nullptr : sections_.rbegin()->second;
}

LogIndex::SectionPtr LogIndex::section_with(Height height) const {
    const MutexLock lock(mutex_);
    const auto after = sections_.upper_bound(height);
    if (after == sections_.begin()) return nullptr;
    const SectionPtr& section = std::prev(after)->second;
    return height <= section->upto() ? section : nullptr;
}

std::optional<api::LogLocator::Found> LogIndex::find(const api::LogFilter& filter,
                                                     Height from) const {
    const SectionPtr section = section_with(from);
    if (section == nullptr) return std::nullopt;
    std::vector<std::vector<uint64_t>> groups;
    const auto add_group = [&](size_t place, const auto& values) {
        if (values.empty()) return;
        auto& group = groups.emplace_back();
        for (const auto& value : values) group.push_back(fingerprint_of(place, value.view()));
    };
    add_group(0, filter.addresses.items());
    for (size_t i = 0; i < filter.topics.size(); ++i) add_group(i + 1, filter.topics[i].items());
    if (groups.empty()) return std::nullopt;
    LogLocator::Found found{.upto = section->upto(), .blocks = section->find(groups)};
    std::erase_if(found.blocks, [from](Height height) { return height < from; });
    return found;
}

std::optional<ledger::AccountIndex::Found> LogIndex::blocks_of(const Address& account,
                                                               Height height) const {
    const SectionPtr section = section_with(height);
    if (section == nullptr || !section->has_accounts()) return std::nullopt;
    const std::vector<uint64_t> fingerprints{fingerprint_of(account)};
    return AccountIndex::Found{section->from(), section->upto(), section->find({&fingerprints, 1})};
}

std::vector<Height> LogIndex::blocks_with(const Prefix& prefix, size_t count_max) const {
    std::vector<SectionPtr> sections;
    {
        const MutexLock lock(mutex_);
        for (const auto& [first, section] : sections_)
            if (section->has_accounts()) sections.push_back(section);
    }
    Address first;
    std::ranges::copy(prefix, first.bytes.begin());
    const uint64_t start = fingerprint_of(first) >> half_fingerprint_bits;
    constexpr unsigned below_start = half_fingerprint_bits + place_bits;
    std::set<uint64_t> fingerprints;
    std::vector<Height> blocks;
    for (const SectionPtr& section : std::views::reverse(sections)) {
        auto rest = section->entries();
        auto entry = std::ranges::lower_bound(rest, start << below_start);
        while (entry != rest.end() && *entry >> below_start == start &&
               fingerprints.size() < count_max) {
            entry = std::upper_bound(entry, rest.end(), *entry | (blocks_max - 1));
            const uint64_t newest = *std::prev(entry);
            if (fingerprints.insert(newest >> place_bits).second)
                blocks.push_back(section->from() + newest % blocks_max);
        }
    }
    std::ranges::sort(blocks, std::greater{});
    blocks.erase(std::ranges::unique(blocks).begin(), blocks.end());
    return blocks;
}

uint64_t LogIndex::count_unknown(Height from, Height to) const {
    uint64_t unknown = to - from + 1;
    const MutexLock lock(mutex_);
    for (const auto& [first, section] : sections_) {
        const Height begin = std::max(from, first), end = std::min(to, section->upto());
        if (begin <= end) unknown -= end - begin + 1;
    }
    return unknown;
}

// Without the index, finding logs is only slower: so no failure here stops the node.

namespace {

constexpr std::chrono::seconds between_looks{10};
constexpr int modest = 10;

}  // namespace

Follower::Follower(LogIndex& index, std::function<ledger::LedgerView()> read, Logger logger)
    : index_(index), read_(std::move(read)), logger_(std::move(logger)) {
    thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

void Follower::run(const std::stop_token& stop) {
    stages::begin_thread("log index", stages::Stage::index);
    ::setpriority(PRIO_PROCESS, 0, modest);  // on Linux: of this thread
    const Status done = follow(stop);
    if (!done)
        logger_.warn("api",
                     "the index of logs ends here, and eth_getLogs takes longer from here on: {}",
                     describe(done.error()));
}

Status Follower::follow(const std::stop_token& stop) {
    TRY(index_.open(read_()));
    while (!stop.stop_requested()) {
        const auto has_advanced = TRY(index_.index_next(read_()));
        if (has_advanced) continue;
        UniqueLock lock(mutex_);
        waiting_.wait_for(lock.native(), stop, between_looks, [] { return false; });
    }
    return {};
}

}  // namespace holdfast::log_index

// Writes a journal for as long as it is left alive, in small segments that are soon forgotten, and
// says after each group which record is durable now. Started again after a power cut, it ends with
// a reason if anything that it had said is missing.
//     holdfast_journal_writer FOLDER LAST-THAT-IT-SAID
#include <cstdio>
#include <cstdlib>

#include <fmt/format.h>

#include "journal/journal.h"
#include "storage/files.h"

namespace holdfast {
namespace {

using consensus::Token;

constexpr size_t rotate_bytes = 256 << 10;
constexpr uint64_t record_bytes_max = 6'000;
constexpr uint64_t group_records_max = 8;
constexpr uint64_t groups_a_forget = 7;
constexpr uint64_t records_kept = 40;

/// Any size and contents, but the same ones whenever it is asked.
Bytes record(uint64_t token) {
    return Bytes(token * 2'654'435'761 % record_bytes_max, static_cast<uint8_t>(token));
}

/// What should be there and is not; empty if nothing.
std::string missing(const journal::Recovered& found, uint64_t acknowledged) {
    if (found.health != consensus::JournalHealth::intact) return found.note;
    const uint64_t last = found.records.empty() ? 0 : found.records.back().token.value;
    if (last < acknowledged)
        return fmt::format("record {} was durable, but the last is {}", acknowledged, last);
    uint64_t expected = last + 1 - found.records.size();
    for (const auto& [token, bytes] : found.records) {
        if (token != Token(expected) || *bytes != record(expected))
            return fmt::format("record {} is not the one that was written", expected);
        ++expected;
    }
    return {};
}

[[noreturn]] void write_on(journal::Journal& journal, uint64_t token) {
    for (uint64_t groups = 1;; ++groups) {
        std::vector<consensus::Persist> group;
        for (uint64_t i = 0; i <= groups % group_records_max; ++i) {
            ++token;
            group.push_back({Token(token), make_buffer(record(token))});
        }
        journal.append_group(group);
        fmt::print("{}\n", token);
        std::fflush(stdout);
        if (groups % groups_a_forget == 0 && token > records_kept)
            journal.forget(Token(token - records_kept));
    }
}

int run(const std::filesystem::path& folder, uint64_t acknowledged) {
    const journal::Identity identity{.genesis = {}, .node = NodeId(1)};
    const auto device = storage::open_journal_folder(folder);
    if (!device) {
        fmt::print(stderr, "{}\n", describe(device.error()));
        return 1;
    }
    // Power may have gone during the birth: then there is one, or there is not yet.
    if (acknowledged == 0)
        std::ignore = journal::Journal::create(**device, identity, journal::JoinMode::newborn, 7);
    journal::Journal journal(**device, rotate_bytes);
    const auto found = journal.open(identity, 8);
    const std::string reason = found ? missing(*found, acknowledged) : describe(found.error());
    if (!reason.empty()) {
        fmt::print(stderr, "{}\n", reason);
        return 1;
    }
    write_on(journal, found->records.empty() ? 0 : found->records.back().token.value);
}

}  // namespace
}  // namespace holdfast

int main(int count, char** arguments) {
    if (count != 3) {
        fmt::print(stderr, "usage: {} FOLDER LAST-THAT-IT-SAID\n", arguments[0]);
        return 2;
    }
    return holdfast::run(arguments[1], std::strtoull(arguments[2], nullptr, 10));
}

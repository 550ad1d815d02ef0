// holdfast verify: audits the data of a stopped node.
#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/backup/verify.h"
#include "app/client/operators_line.h"
#include "app/commands/verbs.h"
#include "app/config/genesis_file.h"
#include "app/setup/other_copies.h"

namespace holdfast::app {
namespace {

std::string_view conclusion(const Verified& found) {
    const bool is_copy = !found.has_journal;
    if (found.is_sound() && found.has_journal) return "sound";
    if (found.is_sound() && found.backup) return "store sound, no journal (a backup has none)";
    if (found.is_sound())
        return "store sound, no journal (a backup has none)\n"
               "If this node had a journal, run `holdfast init --rejoin` before you start it.";
    if (is_copy) return "NOT SOUND. Repair: use another backup, or create one from another member";
    if (found.ledger.problems.empty() && found.journal == journal::Finding::damaged)
        return "NOT SOUND. Repair: start the node, which replaces the journal; the store is sound "
               "and stays";
    if (found.ledger.problems.empty() && found.journal == journal::Finding::missing)
        return "NOT SOUND. Repair: holdfast init --rejoin; the store is sound and stays";
    return "NOT SOUND. Repair: holdfast init --rejoin --discard-store; an intact journal stays, "
           "and "
           "the node fetches the ledger from the other members";
}

/// The last block of store and journal together; null: the question does not apply.
using LastBlock = std::optional<Result<Height>>;

/// After a crash, the newest blocks are only in the journal.
LastBlock find_last_block(const Config& config, const Verified& found) {
    if (!found.has_journal || !found.ledger.problems.empty()) return std::nullopt;
    const auto genesis = read_genesis(config.path(config.genesis));
    if (!genesis || !genesis->traits().members_vote) return std::nullopt;
    return last_block_with_journal(config);
}

void print_last_block(const Result<Height>& last, Height head) {
    if (!last)
        print_out("last block    unknown, because the journal does not continue the store: {}\n",
                  last.error().detail);
    else if (*last == head)
        print_out("last block    {}; the journal has no later one\n", head);
    else
        print_out("last block    {}; the blocks after {} are only in the journal\n", *last, head);
}

void print_report(const Verified& found, const LastBlock& last) {
    const ledger::VerifyReport& ledger = found.ledger;
    print_out(
        "head          {} {}\n"
        "blocks        {}\n"
        "transactions  {}\n"
        "certificates  {}\n"
        "accounts      {}, with {} wei in total\n"
        "journal       {}, {} records\n",
        ledger.head, to_hex0x(ledger.head_hash.view()), ledger.blocks, ledger.transactions,
        ledger.certificates, ledger.accounts, ledger.total_balance.to_decimal(),
        to_string(found.journal), found.journal_records);
    if (!found.journal_note.empty()) print_out("              {}\n", found.journal_note);
    if (last) print_last_block(*last, ledger.head);
    if (ledger.recoveries > 0)
        print_out(
            "recoveries    {}, approved by the operators after the loss of a quorum or of all "
            "disks\n",
            ledger.recoveries);
    for (const std::string& problem : ledger.problems) print_out("PROBLEM       {}\n", problem);
    print_out("{}\n", conclusion(found));
}

boost::json::object json_of(const Verified& found, const LastBlock& last) {
    return {
        {"sound", found.is_sound()},
        {"head", found.ledger.head.value},
        {"head_hash", to_hex0x(found.ledger.head_hash.view())},
        {"blocks", found.ledger.blocks},
        {"transactions", found.ledger.transactions},
        {"certificates", found.ledger.certificates},
        {"accounts", found.ledger.accounts},
        {"continuations", found.ledger.recoveries},
        {"total_balance", found.ledger.total_balance.to_decimal()},
        {"journal", to_string(found.journal)},
        {"journal_note", found.journal_note},
        {"last_block", last && *last ? boost::json::value((*last)->value) : boost::json::value()},
        {"backup", found.backup.has_value()},
        {"problems", boost::json::value_from(found.ledger.problems)}};
}

struct VerifyArguments {
    std::string config, folder;
    bool json = false;
};

Result<ExitCode> verify_and_report(const VerifyArguments& options) {
    const std::filesystem::path file = options.config.empty()
                                           ? std::filesystem::path(options.folder) / "config.toml"
                                           : std::filesystem::path(options.config);
    const auto config = TRY(read_settings_of_data(file));
    const auto found = verify_data(config);
    if (!found) return report_for(config, file, found.error());
    const LastBlock last = find_last_block(config, *found);
    if (options.json)
        print_json(json_of(*found, last));
    else
        print_report(*found, last);
    return found->is_sound() ? ExitCode::ok : ExitCode::failed;
}

}  // namespace

void add_verify_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<VerifyArguments>();
    const auto check = [options](CLI::App&) {
        if (options->config.empty() == options->folder.empty())
            throw CLI::ValidationError(
                "verify", "give either --config FILE, or a folder that contains config.toml");
    };
    CliCommand(app, "verify", "Check all data of a stopped node or a backup")
        .runs(chosen, options, verify_and_report, check)
        .config(options->config, "the stopped node")
        .option("folder", options->folder,
                "Folder with a config.toml, such as a backup; instead of --config")
        .json(options->json);
}

}  // namespace holdfast::app

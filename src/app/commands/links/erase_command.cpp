// What stays is printed before the confirmation, because it may change the operator's decision.
#include <iostream>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "app/commands/links/private_verbs.h"
#include "app/config/print.h"
#include "app/private/erasure.h"

namespace holdfast::app {
namespace {

struct EraseArguments {
    std::string config = "config.toml", name, installed, rpc;
    bool is_confirmed = false, is_forced = false;
};

std::string access_after(const ErasureNote& note) {
    if (note.has_common_key)
        return "CAN STILL READ IT: the ledger uses sealing.key, which all ledgers without a key of "
               "their own share. That key stays, so `private join` brings everything back";
    if (!note.shares_key_with.empty())
        return fmt::format("CAN STILL READ IT, until you also erase {:?}, which has the same key",
                           note.shares_key_with);
    return note.is_checked ? "has no key that opens it"
                           : "MAY STILL READ IT, with a key or a service that was not found";
}

std::string_view what_was_erased(const ErasureNote& note) {
    if (!note.is_checked) return "only what was found";
    const bool keeps_key = note.has_common_key || !note.shares_key_with.empty();
    return keeps_key ? "only the data" : "the sealing keys and the data";
}

void print_what_stays(const Erasure& erasure) {
    const ErasureNote& note = erasure.note();
    const auto line = [](std::string_view holder, std::string_view what) {
        print_out("  {:<18} {}\n", holder, what);
    };
    print_out("after the erasure:\n");
    line("this member", access_after(note));
    if (!note.others.empty())
        line("other members",
             fmt::format("keep their keys and data until each erases them. Known here, with "
                         "auditors and former members: {}{}",
                         fmt::join(note.others, ", "),
                         note.is_member ? ". They are not told, and still count this member" : ""));
    line(
        "the shared ledger",
        "keeps the encrypted posts, their senders and times, and what links and payments revealed");
    line("copies of keys",
         fmt::format("open it, even those older than the ledger. Copy {} again, then destroy all "
                     "earlier copies",
                     erasure.keys_folder().string()));
    line("backups", "of the private node keep its data, as do exports, logs and clients");
    line("this disk", "may keep deleted files in free blocks and snapshots");
}

bool is_name_typed(const std::string& name) {
    if (::isatty(STDIN_FILENO) == 0) return false;
    std::fflush(stdout);
    print_err("This cannot be undone. To erase the ledger, type its name: ");
    std::string typed;
    return std::getline(std::cin, typed) && typed == name;
}

Result<ExitCode> erase_ledger(const EraseArguments& options) {
    auto erasure = TRY(Erasure::prepare({.config = options.config,
                                         .name = options.name,
                                         .installed = options.installed,
                                         .history = options.rpc}));
    const auto warnings = erasure.warnings();
    for (const std::string& warning : warnings) print_err("holdfast: {}\n", warning);
    for (const std::string& risk : erasure.risks()) print_err("holdfast: {}\n", risk);
    if (!erasure.risks().empty() && !options.is_forced)
        return fail(errc::private_at_risk, "nothing was erased");
    print_what_stays(erasure);
    if (!options.is_confirmed && !is_name_typed(options.name))
        return refuse_option("nothing was erased: type the name in a terminal, or give --yes");
    const auto left = TRY(erasure.carry_out());
    for (const std::string& warning : erasure.warnings() | std::views::drop(warnings.size()))
        print_err("holdfast: {}\n", warning);
    print_out("erased {} of \"{}\"\n", what_was_erased(erasure.note()), options.name);
    for (const auto& folder : left)
        print_out("{} has other files, which stay: check them\n", folder.string());
    if (!options.installed.empty()) print_out("disable its service, which cannot start any more\n");
    return ExitCode::ok;
}

}  // namespace

void add_erase_command(CLI::App& parent, Run& chosen) {
    auto options = std::make_shared<EraseArguments>();
    CliCommand(parent, "erase", "Destroy this member's keys and data of a private ledger")
        .runs(chosen, options, erase_ledger)
        .option("name", options->name, "Name of the private ledger", opt::required)
        .option("--config", options->config,
                "Settings of this member's node on the shared ledger, or of an auditor",
                opt::shows_default)
        .option("--installed", options->installed,
                "Settings of the private node, if `holdfast install` has moved it")
        .option("--rpc", options->rpc,
                "Read old posts from this node of the shared ledger, as host:port (default: "
                "the member's own)")
        .option("--yes", options->is_confirmed, "Do not ask for confirmation")
        .option("--force", options->is_forced,
                "Erase even if that can lock money, or if something cannot be checked");
}

}  // namespace holdfast::app

// holdfast drill: rehearses the loss of all sites, and reports its time and its losses.
#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/commands/backup/drill.h"
#include "app/commands/verbs.h"
#include "base/utc.h"

namespace holdfast::app {
namespace {

struct DrillArguments {
    DrillOptions drill;
    bool json = false;
};

Result<ExitCode> drill_and_report(const DrillArguments& given) {
    const auto report = TRY(run_drill(given.drill));
    const Manifest& backup = report.backup;
    const auto total = report.restore + report.approve + report.start + report.payment;
    if (given.json) {
        boost::json::object out{{"height", backup.height.value},
                                {"bytes", backup.store_bytes},
                                {"ageSeconds", report.age_s},
                                {"seconds",
                                 {{"restore", report.restore.count()},
                                  {"approve", report.approve.count()},
                                  {"start", report.start.count()},
                                  {"payment", report.payment.count()},
                                  {"total", total.count()}}}};
        if (const auto& lost = report.lost)
            out["lost"] = {{"blocks", lost->blocks}, {"transactions", lost->transactions}};
        return print_json(out);
    }
    fmt::print(
        "backup           block {} of {}, {}\n"
        "restore, verify  {:.1f} s\n"
        "approve          {:.1f} s\n"
        "start            {:.1f} s\n"
        "first payment    {:.1f} s\n"
        "back after       {:.1f} s\n"
        "would be lost    the last {} s{}\n",
        backup.height, utc_text(backup.time_ms), size_text(backup.store_bytes),
        report.restore.count(), report.approve.count(), report.start.count(),
        report.payment.count(), total.count(), report.age_s,
        report.lost ? fmt::format(": {} transactions in {} blocks", report.lost->transactions,
                                  report.lost->blocks)
                    : "; with --rpc, the drill counts their transactions");
    return ExitCode::ok;
}

}  // namespace

void add_drill_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<DrillArguments>();
    DrillOptions& drill = options->drill;
    CLI::App* command =
        app.add_subcommand("drill", "Rehearse the loss of all sites, up to the first payment");
    command
        ->add_option("from", drill.backup,
                     "Folder of one backup or of several, s3://BUCKET/FOLDER, or an encrypted file")
        ->required();
    add_identity_option(*command, drill.identities);
    command->add_option("--name", drill.name, "Name of the backup (default: the newest)");
    command
        ->add_option("--member", drill.members,
                     "Folder with a member's config.toml and keys; repeat it for a quorum")
        ->required();
    command->add_option("--rpc", drill.rpc,
                        "Node of the real ledger, to count what the backup lacks");
    command->add_option("--key", drill.key,
                        "Key of the payer (default: that of the first member's operator)");
    command
        ->add_option("--wait-ms", drill.wait_ms,
                     "Milliseconds to wait for the nodes, and for the payment")
        ->capture_default_str();
    command->add_flag("--json", options->json, "Print JSON");
    on_verb(*command, chosen, options, drill_and_report);
}

}  // namespace holdfast::app

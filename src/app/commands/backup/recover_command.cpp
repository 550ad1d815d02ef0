// holdfast recover: brings a member back after any loss, together with the other members.
#include "app/client/operator_approvals.h"
#include "app/client/operators_line.h"
#include "app/commands/backup/recovery_file_verbs.h"
#include "app/commands/verbs.h"
#include "app/config/keys.h"
#include "app/recover/progress_text.h"
#include "app/recover/recover.h"
#include "app/setup/typed.h"
#include "chain/members/recovery.h"

namespace holdfast::app {
namespace {

struct RecoverMemberArguments {
    RecoverOptions options;
    bool abandon = false;
};

struct ApproveRecoveryArguments {
    std::string file, text, key;
};

Result<ExitCode> run_recover(const RecoverMemberArguments& arguments) {
    RecoverOptions options = arguments.options;
    if (!options.address.empty())
        options.address = TRY(typed_endpoint("--address", options.address));
    for (std::string& peer : options.peers) peer = TRY(typed_endpoint("--peer", peer));
    const Config config = TRY(read_config(options.config_file));
    const Status done =
        arguments.abandon ? abandon_recovery(config) : recover_member(config, options);
    restore_owner(config);
    return done ? ExitCode::ok : report_for(config, options.config_file, done.error());
}

Result<ExitCode> approve_recovery(const ApproveRecoveryArguments& options) {
    if (!options.file.empty()) return approve_recovery_file(options.file, options.key);
    if (!is_recovery_text(options.text))
        return fail(chain::errc::recovery_invalid, "--text is not the text of a recovery",
                    "copy the whole command as `holdfast recover` has printed it");
    const auto key = TRY(read_account_key(options.key));
    const auto approval = TRY(sign_approval(options.text, key));
    print_err(
        "You have approved:\n  {}\nSend this line to the operator who runs `holdfast recover`:\n",
        options.text);
    print_out("{}\n", to_hex0x(chain::encode_approval(approval)));
    return ExitCode::ok;
}

void add_sources(CLI::App& command, RecoverOptions& options) {
    CliCommand(command)
        .option("--from", options.backups,
                "Backup to read, besides the setting backup.to; may be repeated")
        .option("--without-backup", options.without_backup, "Do not read backup.to")
        .option("--identity", options.identities,
                "File of `age-keygen`, if a backup is encrypted; may be repeated")
        .option("--journal", options.journals,
                "Copy of data/journal of a member that cannot take part; may be repeated")
        .option("--state", options.state,
                "The file of `init --state` or the folder of `init --history`, if any")
        .option("--address", options.address, "This member's new HOST:PORT for its peers")
        .option("--peer", options.peers,
                "The new HOST:PORT of another member or of an observer; may be repeated")
        .option("--lost", options.lost, "Ids of members that are gone permanently, such as 3,4",
                opt::comma_list)
        .option("--without", options.without,
                "Ids of members and observers not to wait for. Blocks that only they have are lost",
                opt::comma_list);
}

}  // namespace

void add_recover_command(CLI::App& app, Run& chosen) {
    auto arguments = std::make_shared<RecoverMemberArguments>();
    RecoverOptions& options = arguments->options;
    CliCommand recover(app, "recover", "Bring the ledger back after a loss; each member runs it");
    recover
        .runs(chosen, arguments, run_recover,
              [](CLI::App& given) {
                  if (given.count("--config") == 0) throw CLI::RequiredError("--config");
              })
        .config(options.config_file, "the stopped node")
        .option("--key", options.keys,
                "Key of an operator, instead of keys/operator.key; may be repeated")
        .with(add_sources, options)
        .option("--approval", options.approvals,
                "Line that `recover approve` has printed; may be repeated")
        .option("--yes", options.is_confirmed,
                "Accept the plan without being prompted, unless it may lack transactions")
        .option("--accept-loss", options.accept_loss,
                "Continue although a copy may have blocks that the plan cannot keep")
        .option("--abandon", arguments->abandon,
                "Only delete the plan that this member has accepted, unless it is approved");

    auto approval = std::make_shared<ApproveRecoveryArguments>();
    recover.verb("approve", "Approve a plan with a key that is not on a member's machine")
        .runs(chosen, approval, approve_recovery,
              [](CLI::App& given) {
                  if (given.count("--text") + given.count("file") == 0)
                      throw CLI::RequiredError("--text");
              })
        .option("--text", approval->text, "The text that `holdfast recover` has printed")
        .option("file", approval->file, "File with a plan, instead of --text",
                opt::excludes("--text"))
        .key(approval->key, "an operator", opt::required);
    add_recovery_file_verbs(recover.app(), chosen);
}

}  // namespace holdfast::app

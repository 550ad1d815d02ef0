// docs/reference/auditors.md is the manual.
#include <fmt/format.h>

#include "app/client/member_changes.h"
#include "app/client/operators_line.h"
#include "app/commands/links/private_verbs.h"
#include "app/config/genesis_file.h"
#include "app/config/print.h"
#include "app/private/auditor_folder.h"
#include "app/private/membership.h"
#include "app/private/private_restart.h"
#include "app/private/restart_files.h"
#include "crypto/typed_address.h"
#include "diagnosis/installation.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/members/validators.h"
#include "private/auditor/errors.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

struct AuditorArguments {
    std::string folder = "audit", config = "config.toml";
    std::string name, card, fingerprint, key, genesis, ledger, inbox;
    std::vector<std::string> servers;
    uint64_t first_block = 0;
    uint16_t port = 0;
    bool encrypts = false;
};

Result<ExitCode> new_auditor(const AuditorArguments& options) {
    const std::filesystem::path folder = options.folder;
    const auto card =
        TRY(create_auditor(folder, options.encrypts ? KeyForm::encrypted : KeyForm::plain));
    print_out(
        "card:         {}\n"
        "fingerprint:  {}\n"
        "id:           {}\n"
        "reads as:     {}\n"
        "send the card to the operators, and read the fingerprint to them by telephone\n",
        (folder / auditor_card_name).string(), auditor::fingerprint_of(card),
        auditor::member_of(card).id, crypto::with_checksum(card.reader_account));
    return ExitCode::ok;
}

/// The options of `join` that name both ledgers, and spare the auditor the blocks before.
Result<std::string> options_to_join(const AuditorArguments& options, const Config& node,
                                    const PrivateMember& member) {
    const auto host = TRY(read_config(options.config));
    const auto shared = TRY(read_genesis(host.path(host.genesis)));
    const auto genesis = TRY(read_genesis(node.path(node.genesis)));
    std::string text =
        fmt::format("--genesis {} --ledger {}", to_hex0x(chain::genesis_hash(shared).view()),
                    to_hex0x(chain::genesis_hash(genesis).view()));
    const Address inbox = inbox_of(node, genesis);
    const auto posts = find_posts(member.shared(), sealing::PostKind::key);
    const bool has_all = posts && posts->from == 0;
    const auto is_there = [&inbox](const InboxClaim& claim) { return claim.inbox == inbox; };
    // A service records a move only in its own settings.
    if (!has_data(node) &&
        !(has_all && std::ranges::all_of(claims_in(posts->all, genesis, 0), is_there)))
        return text;
    text += " --inbox " + crypto::with_checksum(inbox);
    if (const auto first = has_all ? first_block_of(posts->all, inbox) : std::nullopt)
        text += fmt::format(" --from {}", *first);
    return text;
}

/// True once the auditor is a member, also if it was one before.
Result<bool> approve_auditor(const Config& node, const std::string& key, Action& action,
                             const chain::Member& entry) {
    const Signer signer = TRY(action.signer(key));
    RpcClient client(node.listen.api, RpcClient::usual_timeout_ms, key);
    const auto done = action.send(
        client, signer,
        Step{.to = ledger::validators_address(), .data = ledger::encode_add_member(entry)});
    if (!done && done.error().detail != ledger::id_used_before)
        return std::unexpected(done.error());
    if (const auto approval = done ? ledger::read_approval(done->logs()) : std::nullopt)
        print_out("approved by {} of {} needed operators\n", approval->approvals, approval->needed);
    const auto members = TRY(fetch_members(client));
    const chain::Member* found = members.find(entry.id);
    const bool is_member = found != nullptr && *found == entry;
    if (done || is_member) return is_member;
    return fail(auditor::errc::bad_card,
                fmt::format("its id {} was used before: a removed auditor needs a new folder, with "
                            "new keys",
                            entry.id));
}

Result<ExitCode> add_auditor(const AuditorArguments& options, Action& action) {
    const Bytes file = TRY(storage::read_file(options.card, auditor::card_file_bytes_max));
    const auto card =
        TRY(storage::with_path(options.card, auditor::parse_card_file(text_of(file))));
    TRY(auditor::check_fingerprint(card, options.fingerprint));
    const auto member = TRY(PrivateMember::find(options.config));
    const auto settings = member.folder() / options.name / "config.toml";
    if (!storage::is_there(settings))
        return fail(errc::private_unknown, fmt::format("\"{}\" is not joined", options.name));
    const auto node = TRY(read_config(settings));
    const std::string key =
        options.key.empty() ? (member.keys() / PrivateKeys::operator_file).string() : options.key;
    const chain::Member entry = auditor::member_of(card);
    print_err("holdfast: auditor {} will be able to read everything since block 0\n", entry.id);
    if (!TRY(approve_auditor(node, key, action, entry))) {
        print_out("the others approve it with the same command\n");
        return ExitCode::ok;
    }
    const std::string ledgers = TRY(options_to_join(options, node, member));
    print_out(
        "if the shared ledger demands the role `reader`, grant it to {}\n"
        "in a few seconds, auditor {} can join:\n"
        "  holdfast private auditor join {} {} --shared URL\n",
        crypto::with_checksum(card.reader_account), entry.id, options.name, ledgers);
    return ExitCode::ok;
}

Result<ExitCode> join_auditor(const AuditorArguments& options) {
    const auto shared = fixed_from_hex<Hash32>(options.genesis);
    const auto ledger = fixed_from_hex<Hash32>(options.ledger);
    if (!shared || (!ledger && !options.ledger.empty()))
        return refuse_option(fmt::format("{} is not a hash: use 0x and 64 hexadecimal digits",
                                         shared ? "--ledger" : "--genesis"));
    AuditorJoining joining{
        .folder = options.folder,
        .name = options.name,
        .servers = options.servers,
        .shared_genesis = *shared,
        .ledger = ledger,
        .inbox = {},
        .first_block = options.first_block,
        .port = options.port,
        .report = [](const std::string& text) { print_err("holdfast: {}\n", text); }};
    if (!options.inbox.empty()) joining.inbox = TRY(crypto::typed_address(options.inbox));
    const auto [config, genesis] = TRY(join_as_auditor(joining));
    if (!ledger)
        print_out("compare the private ledger's genesis hash with an operator: {}\n",
                  to_hex0x(chain::genesis_hash(genesis).view()));
    print_out(
        "start its node:  holdfast node --config {}\n"
        "its URL:         http://{}\n",
        diagnosis::shell_quoted(config.path("config.toml").string()), config.listen.api);
    return ExitCode::ok;
}

Result<ExitCode> audit_again(const AuditorArguments& options) {
    const auto config = TRY(read_config(options.config));
    const auto restarted = restart_auditor(config);
    restore_owner(config);
    const Height kept = TRY(restarted);
    print_out("blocks up to {} are still on the shared ledger: start the node\n", kept);
    return ExitCode::ok;
}

}  // namespace

void add_auditor_command(CLI::App& parent, Run& chosen) {
    auto options = std::make_shared<AuditorArguments>();
    constexpr const char* folder_help = "The auditor's folder for this ledger";
    CliCommand auditor = CliCommand(parent).verb(
        "auditor", "Read a private ledger without a seat on the shared one");
    auditor.verb("new", "Create an auditor's keys and card")
        .runs(chosen, options, new_auditor)
        .option("--folder", options->folder, folder_help, opt::shows_default)
        .option("--encrypt", options->encrypts, "Encrypt the keys with a passphrase");
    auditor.verb("add", "Approve an auditor's card, as an operator")
        .sends(chosen, options, add_auditor)
        .option("name", options->name, "Name of the private ledger", opt::required)
        .option("--card", options->card, "File that the auditor has sent", opt::required)
        .option("--fingerprint", options->fingerprint, "As the auditor has read it to you",
                opt::required)
        .option("--config", options->config, "Settings of this member's node on the shared ledger",
                opt::shows_default)
        .key_or_signer(options->key,
                       "this member's operator there, if not private/keys/operator.key", true);
    auditor.verb("join", "Create the node of an admitted auditor")
        .runs(chosen, options, join_auditor)
        .option("name", options->name, "Name of the private ledger", opt::required)
        .option("--folder", options->folder, folder_help, opt::shows_default)
        .option("--shared", options->servers, "Nodes or observers of the shared ledger, as URL,URL",
                opt::comma_list, opt::required)
        .option("--genesis", options->genesis, "Genesis hash of the shared ledger", opt::required)
        .option("--ledger", options->ledger,
                "Genesis hash of the private ledger (default: find its name)")
        .option("--from", options->first_block,
                "Shared block with its first post, as `add` printed it (default: search all)",
                opt::needs("--ledger"))
        .option("--inbox", options->inbox, "Contract that takes its posts (default: search all)")
        .option("--port", options->port,
                "First of three ports on this machine (default: free ones from 8600 on)");
    auditor.verb("again", "Continue after the shared ledger has lost blocks")
        .runs(chosen, options, audit_again)
        .option("--config", options->config, "Settings of the auditor's node", opt::shows_default);
}

}  // namespace holdfast::app

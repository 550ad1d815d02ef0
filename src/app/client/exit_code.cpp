// The refusals that an operator can meet, each with its meaning and its repair.
#include "app/client/exit_code.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "app/config/print.h"

namespace holdfast::app {
namespace {

constexpr std::array advices{
    Advice{"config.unreadable", ExitCode::bad_config, "the configuration cannot be read",
           "give an existing file: --config FILE"},
    Advice{"config.syntax", ExitCode::bad_config, "the configuration is not valid TOML",
           "correct the line; `holdfast config` prints a complete example"},
    Advice{"config.unknown_key", ExitCode::bad_config, "there is no setting with this name",
           "correct or remove it; `holdfast config` prints all settings"},
    Advice{"config.wrong_type", ExitCode::bad_config, "a setting has a value of the wrong type",
           "use the type that `holdfast config` shows"},
    Advice{"config.invalid", ExitCode::bad_config, "a setting has an invalid value",
           "use a value within the limits in the message"},
    Advice{"config.not_a_member", ExitCode::bad_config,
           "no member has this `id`, but the keys belong to a member",
           "correct `id`: use the number that these keys were registered with"},
    Advice{"config.engine_missing", ExitCode::bad_config,
           "this build does not have the engine that genesis names",
           "use a build that has it, or create a genesis with another engine: holdfast init "
           "--engine raft"},
    Advice{
        "key.unreadable", ExitCode::bad_config, "a key file is missing or contains no key",
        "restore it from your backup, or create a new key: holdfast key new. For an account, add "
        "--kind account"},
    Advice{"key.locked", ExitCode::bad_config, "a key is encrypted, and there is no passphrase",
           "write it to a file, and name that: export HOLDFAST_PASSPHRASE_FILE=FILE. For a "
           "service, see \"Encrypted keys\" in docs/operate/keys-and-tls.md"},
    Advice{"key.wrong_passphrase", ExitCode::bad_config,
           "the passphrase does not open an encrypted key",
           "name the file with the right one: export HOLDFAST_PASSPHRASE_FILE=FILE"},
    Advice{"key.costly_passphrase", ExitCode::bad_config,
           "an encrypted key has parameters that are impossible, or cost too much time or memory",
           "encrypt the key again, with the usual parameters of scrypt"},
    Advice{"key.permissions", ExitCode::bad_config, "other users of this machine can read a key",
           "remove their access: chmod 600 FILE"},
    Advice{
        "key.well_known", ExitCode::bad_config,
        "a public development key or account cannot be used on this ledger",
        "create a new key: holdfast key new; or create a development ledger: holdfast init --dev"},
    Advice{"key.wrong_member", ExitCode::bad_config,
           "a key is not the one that the ledger has for this member",
           "correct `id`, or use the registered key; if that is lost, join with a new id: holdfast "
           "init --join"},
    Advice{"key.shared", ExitCode::bad_config, "the voting key and the transport key are the same",
           "create a second key: holdfast key new"},
    Advice{"contract.bad_input", ExitCode::failed,
           "the file cannot be used as the compiler's input",
           "give a build-info file of Hardhat, one of `forge build --build-info`, or standard JSON "
           "with the content of all sources"},
    Advice{"contract.no_compiler", ExitCode::failed, "the compiler did not run to its end",
           "name a solc in the contract's version: --solc PROGRAM"},
    Advice{"contract.not_compiled", ExitCode::failed, "the sources do not compile",
           "use the version of solc that the contract was built with"},
    Advice{"contract.no_code", ExitCode::failed, "this node has no contract at the address",
           "check the address, and that the node has caught up"},
    Advice{"contract.other_code", ExitCode::failed,
           "the sources do not match the code on the ledger",
           "use the sources, the settings and the version of solc of the deployment"},
    Advice{"key.bad_uri", ExitCode::bad_config, "the URI of a key in a device is not valid",
           "write it like this: pkcs11:token=TOKEN;object=LABEL?pin-source=file:FILE"},
    Advice{"key.device_failed", ExitCode::failed,
           "the device with a key does not work, or cannot be reached",
           "connect the device, and start its service, if it has one"},
    Advice{"key.not_in_device", ExitCode::failed, "the device has no such key",
           "check the URI, or create the key: holdfast key new URI"},
    Advice{"key.bad_pin", ExitCode::bad_config, "the PIN does not open the device with a key",
           "correct it in the file that pin-source names. A device locks itself after some wrong "
           "ones"},
    Advice{"key.wrong_curve", ExitCode::bad_config, "the key in the device is on another curve",
           "use a key on secp256k1 for an account, and on Ed25519 for votes"},
    Advice{"key.in_device", ExitCode::bad_config,
           "this command needs the key itself, which a device does not give away",
           "use a key file here"},
    Advice{"genesis.unreadable", ExitCode::bad_config, "the genesis file cannot be read",
           "correct `genesis`; if the file is lost, copy it from another node of the ledger"},
    Advice{"genesis.malformed", ExitCode::bad_config, "the genesis file has the wrong format",
           "correct it: docs/reference/genesis.md describes every field; if the ledger already "
           "runs, copy the file from another node"},
    Advice{"genesis.unknown_field", ExitCode::bad_config, "the genesis file has an unknown field",
           "correct or remove the field before the ledger starts; never afterwards"},
    Advice{"genesis.invalid", ExitCode::bad_config, "the genesis file breaks a rule",
           "correct it before the ledger starts; never afterwards"},
    Advice{"storage.cannot_open", ExitCode::bad_data, "the data folder cannot be opened",
           "correct `data`; if the disk was lost: holdfast init --rejoin --config FILE"},
    Advice{"storage.in_use", ExitCode::bad_data, "another process uses this data folder",
           "stop that process first; never delete the LOCK file while it runs"},
    Advice{"storage.cannot_read", ExitCode::bad_data, "a file cannot be read",
           "check its owner and mode, then the disk: dmesg"},
    Advice{"storage.cannot_write", ExitCode::bad_data, "a file cannot be written",
           "check the path, the owner of the folder, and the space on its disk"},
    Advice{"storage.damaged", ExitCode::bad_data,
           "the store has lost data that was already on disk",
           "check the disk, then fetch the state again: holdfast init --rejoin --config FILE"},
    Advice{"journal.missing", ExitCode::bad_data,
           "the journal is missing, so this node does not know how it voted",
           "if the disk was lost or replaced: holdfast init --rejoin --config FILE"},
    Advice{"journal.wrong_node", ExitCode::bad_data, "the journal belongs to another node",
           "correct `id` or `data`: each node needs its own data folder"},
    Advice{"journal.wrong_genesis", ExitCode::bad_data, "the journal belongs to another ledger",
           "correct `genesis` or `data`"},
    Advice{"journal.exists", ExitCode::bad_data, "there is already a journal",
           "nothing was changed; only a lost journal can be replaced"},
    Advice{"ledger.missing", ExitCode::bad_data, "the store contains no ledger",
           "create one: holdfast init; or fetch it from the other nodes: holdfast init --rejoin "
           "--config FILE"},
    Advice{"ledger.no_import", ExitCode::bad_data, "the accounts that genesis imports are missing",
           "give what the ledger started with: holdfast init --state FILE, or --history FOLDER"},
    Advice{"history.missing", ExitCode::bad_config, "the previous network's chain is not there",
           "name the folder of `holdfast import`, or remove the setting store.history"},
    Advice{"history.other", ExitCode::bad_config, "this history does not lead to the ledger",
           "import exactly the blocks that the founders agreed on: holdfast import --upto BLOCK"},
    Advice{"ledger.unknown_rules", ExitCode::bad_config,
           "the members voted for rules that this program does not know",
           "install a newer program; the data stays as it is"},
    Advice{"ledger.wrong_genesis", ExitCode::bad_data, "the store contains another ledger",
           "correct `genesis` or `data`"},
    Advice{"ledger.went_both_ways", ExitCode::stopped,
           "the ledger has split in two: it was recovered although a quorum still worked",
           "discard nothing yet: `holdfast doctor` shows how to keep this node's blocks, and the "
           "operators decide which ledger counts"},
    Advice{"continuation.invalid", ExitCode::bad_data,
           "the recovery plan is for another ledger, or lacks approvals",
           "the message says what is missing; operators approve with: holdfast recover approve"},
    Advice{"recovery.impossible", ExitCode::failed, "the ledger cannot be recovered in this way",
           "the message gives the reason; if the plan is wrong: correct --lost, or plan at another "
           "remaining node"},
    Advice{"recovery.malformed", ExitCode::failed, "this is not a recovery plan",
           "use the file as `holdfast recover plan` wrote it"},
    Advice{"recovery.not_lost", ExitCode::failed, "a member in --lost still answers",
           "if this is the member: leave it out of --lost; if something else listens there: "
           "--though-they-answer"},
    Advice{"recovery.not_asked", ExitCode::failed,
           "a remaining member may hold newer blocks, and its journal was not read",
           "stop that member, copy its data/journal here, and name the copy: --journal FOLDER"},
    Advice{"recovery.drops_blocks", ExitCode::failed,
           "the plan would discard transactions that may have been acknowledged",
           "nothing was changed, and the message says how to keep them; to discard them, add "
           "--accept-loss"},
    Advice{"recovery.observer_unknown", ExitCode::failed,
           "an observer may have blocks that the plan would discard",
           "start each observer, and give the address of its API: --observer-rpc HOST:PORT; to "
           "continue without asking some, give their ids: --without-observer IDS"},
    Advice{"recovery.observer_ahead", ExitCode::failed,
           "an observer has blocks that the plan would discard",
           "run `holdfast backup FOLDER` with the observer's --config, then `holdfast restore "
           "FOLDER` with this member's (if no seat is lost: with every member's), and repeat this "
           "command; to discard those blocks, replace --observer-rpc by --without-observer ID"},
    Advice{"recovery.unfinished", ExitCode::bad_data,
           "this member has accepted a plan for a recovery, and has not applied it",
           "finish the recovery: holdfast recover --config FILE"},
    Advice{"recovery.not_confirmed", ExitCode::failed, "the operator has not accepted the plan",
           "repeat the command at a terminal, and type yes; or accept the plan in advance: --yes"},
    Advice{"recovery.no_operator", ExitCode::failed, "this account operates no member",
           "give the key of a member's operator; operators of lost members count too"},
    Advice{"salvage.gap", ExitCode::bad_data,
           "other remaining nodes have newer blocks than this node's store",
           "run `holdfast recover plan` at the node with the newest block: holdfast verify prints "
           "it; if no remaining node has more: --accept-loss"},
    Advice{"member.quorum_at_risk", ExitCode::failed,
           "it is not certain that the ledger keeps a quorum after this step",
           "wait until the absent members vote again and have ended their announced absences, and "
           "ask the node of a member that is ready; --force takes the step anyway"},
    Advice{"member.too_few_left", ExitCode::failed,
           "without this member too few would be connected, and the ledger would stop",
           "first start the members that are away, or remove one of them; --force removes this one "
           "anyway"},
    Advice{"member.too_few_sign", ExitCode::failed,
           "too few members of this private ledger sign its blocks, so no proof would be valid "
           "after the removal",
           "first start the nodes of the members that stay, and stop that of the member that "
           "leaves; of two members, first admit a third; --force skips this check, and "
           "payments in flight to other ledgers may then stay held"},
    Advice{
        "init.other_ledger", ExitCode::bad_config, "the genesis belongs to another ledger",
        "nothing was changed; use genesis.json of that node's ledger, or name another node: --rpc"},
    Advice{"links.old_rules", ExitCode::failed,
           "a private ledger can be linked only with ledgers under rules 6 or later",
           "the operators of the other ledger vote for them first: holdfast rules approve, then "
           "holdfast rules adopt"},
    Advice{"private.joined", ExitCode::failed, "this member has joined the private ledger before",
           "start its node: holdfast node --config FILE"},
    Advice{"private.no_member", ExitCode::failed, "the shared ledger has no such member",
           "`holdfast member list` shows its members"},
    Advice{"net.cannot_listen", ExitCode::cannot_listen,
           "the address for peers is in use, or does not belong to this machine",
           "stop the program that uses it (ss -ltnp shows which), or correct listen.peers"},
    Advice{"api.cannot_listen", ExitCode::cannot_listen,
           "an address of the API is in use, or does not belong to this machine",
           "stop the program that uses it (ss -ltnp shows which), or correct listen.api, "
           "listen.operator or listen.gateway"},
    Advice{"tls.unusable", ExitCode::bad_config, "the API's certificate or its key cannot be used",
           "correct the file that the message names, or tls.certificate and tls.key"},
    Advice{"node.duplicate", ExitCode::stopped,
           "another node runs with this node's key, and both would vote",
           "stop one of the two permanently, then start the other"},
    Advice{"shared.unreachable", ExitCode::failed, "no node of the shared ledger answers",
           "start your node there, or add another one that you trust to shared.nodes"},
    Advice{"shared.refused", ExitCode::failed, "the shared ledger refuses the posts of this node",
           "the message has its reason: the account of shared.key needs money there, and the right "
           "to send to the inbox"},
    Advice{
        "shared.other_ledger", ExitCode::bad_config, "shared.nodes names a node of another ledger",
        "correct shared.nodes: use your node of the ledger on which the private one was created"},
    Advice{"sim.not_installed", ExitCode::usage, "the simulator is not next to this program",
           "packages have both. In a clone, run `./run sim` with the same options: it builds the "
           "simulator first"},
    Advice{"shared.went_back", ExitCode::stopped,
           "the shared ledger has lost blocks that this private ledger is made from",
           "keep the node's data, and follow docs/operate/recover-private.md. An auditor without a "
           "seat follows \"If the shared ledger has lost blocks\" in docs/reference/auditors.md"},
    Advice{"private.unapproved", ExitCode::failed,
           "more than half of the operators must approve the recovery of the private ledger",
           "the others run the same command; then repeat it. To continue without proofs and "
           "payments to other ledgers, add --alone"},
    Advice{"private.no_inbox", ExitCode::failed,
           "the private ledger has no inbox that this member can use",
           "no file was changed. If the inbox is lost, a founder runs `holdfast private again NAME "
           "--inbox new`, or gives the address of a supervisor's inbox; then the others repeat "
           "their command"},
    Advice{"private.pending", ExitCode::failed, "the private ledger is still being created again",
           "no file was changed. Repeat the same command when the shared ledger has a new final "
           "block"},
    Advice{"private.no_data", ExitCode::failed,
           "the folder of the private ledger has no data, so its lost transactions are not known",
           "if the node is a service, add --installed /etc/holdfast/NAME/config.toml. If the data "
           "is lost, move the folder away, and join again"},
    Advice{
        "shared.pruned", ExitCode::stopped,
        "the node of the shared ledger no longer has the posts that come next",
        "put a node that keeps all blocks first in shared.nodes. If no node has the posts, restore "
        "one from a backup that has them: docs/reference/private-details.md"},
    Advice{"shared.unproven", ExitCode::failed,
           "a server's answer does not follow from the shared ledger's genesis hash",
           "check that hash. If it is right, use other servers, and report this one"},
    Advice{"shared.stale", ExitCode::failed, "no server proves recent blocks of the shared ledger",
           "check this machine's clock, and add another organisation's server to shared.nodes"},
    Advice{"shared.other_history", ExitCode::failed,
           "a server has other recoveries of the shared ledger than those that were proven",
           "see \"If the shared ledger has lost blocks\" in docs/reference/auditors.md"},
    Advice{"shared.too_many_posts", ExitCode::failed, "a search has found over 256 MiB of posts",
           "use another server, and the whole command that the operators got for joining"},
    Advice{"auditor.bad_card", ExitCode::failed, "the auditor's card cannot be used",
           "get card.txt from the auditor again, as an attachment"},
    Advice{"auditor.other_fingerprint", ExitCode::failed, "the card has another fingerprint",
           "nothing was approved. Let the auditor read it to you again"},
    Advice{"auditor.not_admitted", ExitCode::failed,
           "no such private ledger has a group key for this auditor",
           "more than half of its operators must approve the card. Then wait a few seconds"},
    Advice{"auditor.ambiguous", ExitCode::failed, "several private ledgers or inboxes fit",
           "get the right one from an operator"},
    Advice{"auditor.folder_used", ExitCode::failed, "the folder has settings or keys of a node",
           "start that node. For another private ledger, use a new folder"},
    Advice{"auditor.all_lost", ExitCode::failed,
           "the shared ledger has none of this auditor's blocks",
           "delete the auditor's config.toml, and join again once the members have recovered it"},
    Advice{"private.no_card", ExitCode::failed,
           "a member has published no keys for private ledgers",
           "its operator does that first: holdfast private on --config FILE"},
    Advice{"private.off", ExitCode::failed, "this member has no keys for private ledgers here",
           "create and publish them: holdfast private on --config FILE; or bring the folder "
           "private/keys back from its copy"},
    Advice{
        "private.unknown", ExitCode::failed,
        "this member can open no private ledger with that name",
        "`holdfast private list --config FILE` shows those that it can open; after an invitation "
        "that takes a few seconds"},
    Advice{"private.pruned", ExitCode::failed,
           "the node of the shared ledger deletes blocks that private ledgers need",
           "give --rpc with a node that keeps all blocks"},
    Advice{"private.no_operator", ExitCode::failed,
           "only the member's operator can publish keys for private ledgers",
           "give its key: holdfast private on --config FILE --key OPERATOR_KEY; or run the printed "
           "command where that key is"},
    Advice{"private.at_risk", ExitCode::failed,
           "the erasure could lock money, or leave something behind",
           "remove the causes above. If the member was removed, first run its node until it has "
           "seen that. To accept all of them, add --force"},
    Advice{"private.ambiguous", ExitCode::failed, "it is not clear which files to erase",
           "nothing was deleted; check the name and the settings"},
    Advice{"private.exists", ExitCode::failed, "the private ledger cannot get this name",
           "choose another name"},
    Advice{"private.strange", ExitCode::failed,
           "the genesis of the private ledger has other keys than the members published",
           "do not join: ask the member that created it"},
    Advice{"private.no_key", ExitCode::stopped, "this node has no key that opens the posts",
           "bring the folder private/keys back from its copy, then join the ledger again"},
    Advice{"node.diverged", ExitCode::stopped,
           "this node computed another block than the members certified",
           "compare program versions and check the disk, then fetch the state again: holdfast init "
           "--rejoin --discard-store --config FILE"},
    Advice{"backup.not_empty", ExitCode::bad_data, "the target already exists",
           "nothing was changed; choose a new folder"},
    Advice{"backup.unfinished", ExitCode::bad_data, "the backup is incomplete",
           "copy it again, use another one, or create a new one: holdfast backup"},
    Advice{"backup.incremental", ExitCode::bad_data, "this folder has incremental backups",
           "`holdfast backup check FOLDER` checks them. For this command, restore one first: "
           "holdfast restore FOLDER --out OTHER"},
    Advice{"backup.missing", ExitCode::bad_data, "there is no such backup",
           "`holdfast backup list PLACE` shows all backups; if there is none, create one: holdfast "
           "backup"},
    Advice{"backup.damaged", ExitCode::bad_data, "a part of the backup is missing or damaged",
           "use an older one: `holdfast backup list PLACE`, then --name; and create a new one "
           "elsewhere"},
    Advice{"backup.segment_damaged", ExitCode::bad_data,
           "a segment of the continuous backup is damaged",
           "a restore ends before it. Fetch later blocks from other members, or use their backups; "
           "then give this node a new backup.to"},
    Advice{"backup.segment_missing", ExitCode::bad_data,
           "a segment of the continuous backup is missing, and later ones are there",
           "a restore ends before it. Put it back if the bucket keeps versions, or use another "
           "member's backup; and remove any lifecycle rule"},
    Advice{"backup.segment_foreign", ExitCode::bad_data,
           "a segment of the continuous backup belongs to another one",
           "a restore ends before it. Put the original back, or use another member's backup; and "
           "find out who else writes there"},
    Advice{"backup.segment_too_new", ExitCode::bad_data,
           "a newer program has written this continuous backup", "restore it with that program"},
    Advice{"backup.locked", ExitCode::bad_config,
           "the backup is encrypted, and no identity was given",
           "name the file with the secret key: --identity FILE. `holdfast verify` takes only a "
           "restored backup: holdfast restore BACKUP --identity FILE --out FOLDER"},
    Advice{"backup.no_recipient", ExitCode::bad_config, "the new backup would not be encrypted",
           "name the recipients: --recipient age1..., or give a new folder"},
    Advice{"backup.unsupported", ExitCode::bad_config,
           "this kind of ledger does not allow a setting in the section [backup]",
           "remove that setting from config.toml"},
    Advice{"age.bad_recipient", ExitCode::bad_config, "a recipient is invalid",
           "give the recipient that `age-keygen` prints: --recipient age1..."},
    Advice{"age.bad_identity", ExitCode::bad_config, "an identity file cannot be used",
           "give the file that `age-keygen -o FILE` wrote"},
    Advice{"age.wrong_identity", ExitCode::bad_config, "this identity does not open the backup",
           "give the identity of one of its recipients: --identity FILE"},
    Advice{"bucket.settings", ExitCode::bad_config, "a setting for the bucket is missing",
           "set what the message names; if the server is not Amazon's, also AWS_ENDPOINT_URL"},
    Advice{"bucket.refused", ExitCode::failed, "the bucket's server refused the request",
           "its message gives the reason: check the bucket's name, its region (AWS_REGION) and the "
           "keys"},
    Advice{"bucket.unreachable", ExitCode::failed, "the bucket's server does not answer",
           "check AWS_ENDPOINT_URL and the network, then run the command again: it skips what was "
           "already sent"},
    Advice{"export.lacks_blocks", ExitCode::bad_data,
           "this data lacks old blocks, and an export needs all",
           "export a new backup of a running node: it gets old blocks from the other members"},
    Advice{"export.needs_state", ExitCode::bad_data,
           "an export needs the file of imported accounts exactly if the ledger began with one",
           "give the original file as --state FILE, or none; a file that has only hashes of "
           "addresses cannot be exported"},
    Advice{"export.differs", ExitCode::bad_data,
           "executed again, a block has another hash than the stored one",
           "the data is damaged: export a backup of another member"},
    Advice{"drill.failed", ExitCode::failed, "the drill has failed",
           "correct the cause, and repeat it: until it passes, do not rely on this backup and "
           "these keys"},
    Advice{"drill.no_network", ExitCode::failed,
           "the drill cannot create a network of its own, which keeps it from reaching real nodes",
           "run it as root, and not in a container"},
    Advice{"backup.busy", ExitCode::failed, "this node is already making other backups",
           "wait until they end; an interrupted one is forgotten after two minutes"},
    Advice{"backup.ended", ExitCode::failed, "the node has forgotten this backup",
           "make another one; a backup without progress is given up after two minutes"},
    Advice{"rpc.unreachable", ExitCode::failed, "no node answers there",
           "start the node, or name another one: --rpc, HOLDFAST_RPC; for `leader`: --operator"},
    Advice{"rpc.tls", ExitCode::failed, "no secure connection to the node",
           "if a private CA signed its certificate, name the CA's file: --ca FILE; if the port has "
           "plain HTTP, write http://"},
    Advice{"rpc.refused", ExitCode::failed, "refused",
           "the message gives the reason; `holdfast status` shows the state of the node"},
    Advice{"rpc.malformed", ExitCode::failed, "the answer is invalid",
           "use a node's API (listen.api), not its port for peers"},
    Advice{"action.conflict", ExitCode::conflict,
           "not done: this account has used the reference for something else",
           "compare the arguments with that transaction; for a new action, choose a new reference"},
    Advice{"action.unknown", ExitCode::unknown, "it is not known whether the action happens",
           "run the same command with the same reference, later or at another node: the action "
           "then happens once. With another reference, it can happen twice"},
    Advice{"action.unprotected", ExitCode::failed,
           "nothing was sent, because the reference would not protect at this node",
           "references need rules 9, and a node with this release. Without --reference the "
           "command works, but each run counts"},
    Advice{"offline.bad_file", ExitCode::failed, "this is not a valid file of transactions",
           "copy the file that a command wrote with --signer and --out again, and do not edit it"},
    Advice{"offline.file_exists", ExitCode::failed, "the file of --out was not replaced",
           "give another name, or delete the file if you no longer need it"},
    Advice{"offline.not_signed", ExitCode::failed, "the file is not signed yet",
           "sign it where the key is, and bring that copy back"},
    Advice{"offline.other_key", ExitCode::failed, "this key is not that of the file's signer",
           "use the key of that account, or write the file again with another --signer"},
    Advice{"offline.other_ledger", ExitCode::failed, "the file is for another ledger",
           "name a node of that ledger with --rpc"},
    Advice{"offline.outdated", ExitCode::failed, "the signed file is out of date",
           "write it again with the same command and the same --reference, and sign that: the "
           "action then happens once"},
    Advice{"offline.unexplained", ExitCode::failed,
           "not signed: this program cannot say what a transaction in the file does",
           "write the file on a machine that you trust, and use the same release on both"},
    Advice{"transfer.no_receipt", ExitCode::failed, "not acknowledged in time",
           "it may still be acknowledged: `holdfast transaction HASH` shows it. Another run of the "
           "command can pay twice, also at another member"},
    Advice{
        "transfer.not_sent", ExitCode::failed, "nothing was sent: the node is cut off or behind",
        "run the command again at another member, or when `holdfast status` shows that it works"},
    Advice{"transfer.outrun", ExitCode::failed,
           "another transaction of this account has used the same nonce", "run the command again"},
    Advice{
        "transfer.disputed", ExitCode::failed,
        "the node rejects the transaction because its nonce was used, but does not show by which "
        "transaction",
        "the node may still execute it: before you run the command again, ask another node with "
        "`holdfast transaction HASH`"},
    Advice{"transfer.token_refused", ExitCode::failed, "the token cannot be moved",
           "check its address on this ledger and what the account has; if the token is paused or "
           "an account is frozen, ask its issuer"},
    Advice{"transfer.unfinished", ExitCode::failed, "the transfer is not complete",
           "run the same command again: it continues, and never pays twice"},
    Advice{"transfer.aborted", ExitCode::failed,
           "the transfer was aborted, and the sender has the amount back",
           "for another attempt, run the command again"},
    Advice{"transfer.may_have_arrived", ExitCode::failed,
           "not sent again: the sender's ledger has lost this transfer in a recovery",
           "run `holdfast link list --payments`, and take the step that it prints; another "
           "reference can pay the receiver twice"},
    Advice{"proposal.file_too_large", ExitCode::failed, "the file is too large to be a proposal",
           "give the file that the proposer has sent, which has about a kilobyte"},
    Advice{"transfer.missing", ExitCode::failed,
           "the transfer was sent, but the receiver's ledger has lost it in a recovery",
           "run `holdfast link list`: its operators must release it, unless they have done so"},
    Advice{
        "transfer.outcome_unknown", ExitCode::failed,
        "it is not known whether the sender or the receiver has the amount",
        "run the command again at a node that has all old blocks, or see in `holdfast link list` "
        "whether it is missing; another reference can pay the receiver twice"},
    Advice{"transfer.reverted", ExitCode::failed, "executed, but reverted by the contract",
           "the contract's state has changed in the meantime: check your call, and run the command "
           "again"},
};

/// Exit codes of errors whose detail is the advice, because the repair depends on the situation.
struct Exit {
    std::string_view name;
    ExitCode exit;
};
constexpr std::array exits{
    Exit{"init.exists", ExitCode::bad_data},
    Exit{"init.rate_too_high", ExitCode::usage},
    Exit{"founder.unreadable", ExitCode::bad_config},
    Exit{"founder.edited", ExitCode::bad_config},
    Exit{"founder.repeated", ExitCode::bad_config},
    Exit{"founder.unlisted", ExitCode::bad_config},
    Exit{"genesis.foreign", ExitCode::bad_config},
    Exit{"import.other_chain", ExitCode::bad_data},
    Exit{"import.no_chain", ExitCode::bad_data},
    Exit{"key.exists", ExitCode::bad_config},
    Exit{"address.malformed", ExitCode::usage},
    Exit{"address.checksum", ExitCode::usage},
    Exit{"key.no_access", ExitCode::bad_config},
    Exit{"machine.files", ExitCode::bad_config},
    Exit{"machine.memory", ExitCode::bad_config},
    Exit{"machine.no_space", ExitCode::machine_failed},
    Exit{"machine.threads", ExitCode::machine_failed},
};

}  // namespace

const Advice* advice_on(Errc code) {
    const auto* found = std::ranges::find(advices, code.name, &Advice::name);
    return found == advices.end() ? nullptr : found;
}

std::span<const Advice> all_advice() {
    return advices;
}

std::string_view repair_for(const Advice& advice, const Error& error) {
    return error.repair.empty() ? advice.repair : error.repair;
}

std::string error_line(std::string_view text) {
    constexpr size_t error_bytes_max = 2'000;
    return shortened_text(shown_line(text), error_bytes_max);
}

std::string explain(const Error& error) {
    const Advice* advice = advice_on(error.code);
    if (advice == nullptr) return error_line(describe(error));
    return fmt::format("{}{}{} ({}). Repair: {}", advice->meaning, error.detail.empty() ? "" : ": ",
                       error_line(error.detail), error.code.name, repair_for(*advice, error));
}

ExitCode report(const Error& error) {
    print_err("holdfast: {}\n", explain(error));
    return exit_of(error);
}

ExitCode exit_of(const Error& error) {
    if (const Advice* advice = advice_on(error.code)) return advice->exit;
    const auto* found = std::ranges::find(exits, error.code.name, &Exit::name);
    return found == exits.end() ? ExitCode::failed : found->exit;
}

}  // namespace holdfast::app

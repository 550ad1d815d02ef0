// A contract reverts with a reason and no name, so its repair is found by the first words. Other
// contracts can read a reason, so it never changes. Tests compare the table with the contracts.
#include "app/client/refusals.h"

#include <array>

#include "api/wire/errors.h"
#include "api/wire/rpc_error.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links_accounts.h"
#include "ledger/contracts/links/links_install.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/errors.h"
#include "ledger/senders.h"
#include "mempool/mempool.h"
#include "storage/placed_folder.h"
#include "storage/posix.h"

namespace holdfast::app {
namespace {

struct Repair {
    std::string_view error_text, repair;
};

constexpr std::array repairs{
    // members by approval
    Repair{"the caller operates no member",
           "use the --key of a member's operator: `holdfast member list` shows the accounts"},
    Repair{"the caller does not operate this member",
           "use the --key of its operator: `holdfast member list` shows the account"},
    Repair{"already approved by the caller",
           "nothing to do: `holdfast member proposals` shows how many approvals are needed"},
    Repair{"members are chosen by stake",
           "to join, run the command that `holdfast init --join` printed; to leave: holdfast stake "
           "unbond --id ID --value all --key FILE"},
    Repair{ledger::id_used_before,
           "if you have already done this, there is nothing more to do; otherwise choose an id "
           "that no member has ever had"},
    Repair{"id is zero", "ids start at 1"},
    Repair{"key already in use",
           "if you have already done this, there is nothing more to do; otherwise create new keys: "
           "holdfast init --join --genesis FILE --id ID --host HOST --out FOLDER"},
    Repair{"key was used before",
           "create new keys: holdfast init --join --genesis FILE --id ID --host HOST --out FOLDER"},
    Repair{"a key is zero", "give the public keys that `holdfast init --join` printed"},
    Repair{"the two keys are the same",
           "give both public keys that `holdfast init --join` printed"},
    Repair{"account is zero", "give the account of the member's operator"},
    Repair{"endpoint already in use", "use the address where this member listens: listen.peers"},
    Repair{"endpoint is not host:port", "use the member's listen.peers, for example 10.0.0.5:8546"},
    Repair{"weight out of range", "give --weight from 1 to 1000000000"},
    Repair{"no such member is expected", "`holdfast member proposals` shows the expected members"},
    Repair{"not of a recent block", "wait: its node signs a newer block every second"},
    Repair{"signed before it was expected", "wait for the next signature of its node"},
    Repair{"not signed by the member", "its node must sign, with the approved voting key"},
    Repair{"no such member", "`holdfast member list` shows all members"},
    Repair{"the last member cannot be removed",
           "first add another one, with the command that this prints: holdfast init --join "
           "--genesis FILE --id ID --host HOST --out FOLDER"},
    Repair{"the members that stay could not sign the removal",
           "first admit another member to this private ledger"},
    Repair{ledger::still_signing, "keep its node running, and try again in two minutes"},
    Repair{ledger::keys_changed_too_often, "try again in ten minutes"},
    Repair{"too many members", "first remove one: holdfast member remove --id ID --key FILE"},
    Repair{"too many open proposals",
           "approve some, or wait until they expire: `holdfast member proposals` shows them"},
    Repair{"too many pending changes", "try again after the end of the epoch"},
    // observers
    Repair{"that id is an observer's",
           "propose to promote it; with stakes, bond with the observer's account and keys"},
    Repair{"no such observer", "give the id of an admitted observer"},
    Repair{"too many observers", "first remove one"},
    Repair{"a private ledger has no observers", "admit an auditor instead"},
    // proposals
    Repair{"the ledger's rules are too old for that", "first adopt newer ones"},
    Repair{"these rules are not newer", "nothing to do"},
    Repair{"the proposal is for another ledger", "send it to a node of that ledger"},
    Repair{"a recovery has voided the proposal", "propose it again"},
    Repair{"the proposal is closed", "for another result, make a new one"},
    Repair{"the proposer operates no member", "let a present operator propose it"},
    Repair{"the proposer has not signed", "send its answer first"},
    Repair{"the proposer has an open proposal of this change",
           "let the others answer that one, or withdraw it first"},
    Repair{"the proposal would be open too long",
           "correct this machine's clock, and propose again"},
    // changes by the member's own operator
    Repair{"not signed by both new keys",
           "copy the whole command that `holdfast member rekey` printed"},
    Repair{"the zone's name has to be visible ASCII without blanks", "use a name such as north-1"},
    Repair{"it was away not long ago",
           "before its next absence, a member must work for as long as it was away"},
    Repair{"too long an absence",
           "the maximum is a week: for more, remove the member, and later add a new one"},
    Repair{"more room than there is anywhere", "give the space in gigabytes"},
    // reports about members
    Repair{"another report came before", "nothing to do: `holdfast faults` shows it"},
    Repair{"this is known", "nothing to do: `holdfast faults` shows it"},
    Repair{"not the word of a quorum",
           "nothing to do: nodes send such reports themselves, once enough of them agree"},
    // the archive
    Repair{"another range came before", "nothing to do: nodes seal ranges themselves"},
    Repair{"the range does not follow the one before it",
           "nothing to do: nodes seal ranges themselves"},
    Repair{"the keepers are those that there were", "nothing to do"},
    // stake
    Repair{"no such candidate", "`holdfast stake list` shows all candidates"},
    Repair{"below the least stake", "bond at least `stakeMin` of genesis"},
    Repair{"the caller does not operate the candidate",
           "use the --key of the account that bonded it: `holdfast stake list` shows the account"},
    Repair{"the caller has not so much there",
           "`holdfast stake show ACCOUNT` shows how much there is"},
    Repair{"the amount is too small or too large", "give another amount"},
    Repair{"the candidate is not in jail", "nothing to do"},
    Repair{"the candidate never returns",
           "it was excluded for repeated lies: bond a new one, with the command that this prints: "
           "holdfast init --join --genesis FILE --id ID --host HOST --out FOLDER"},
    Repair{"too early",
           "wait until its time in jail is over: `holdfast stake list` shows the epoch"},
    Repair{"nothing can be paid out yet",
           "`holdfast stake show ACCOUNT` shows from which epoch on it can"},
    Repair{"too many withdrawals are open",
           "first withdraw what can be paid out: holdfast stake withdraw --id ID --key FILE"},
    Repair{"nobody delegates by this policy",
           "only the policy dpos has delegation; with pos, the operator bonds: holdfast stake bond "
           "--id ID --value AMOUNT --key FILE"},
    Repair{"from and to are the same", "name two different candidates"},
    Repair{"the operator's own stake does not move",
           "take it back instead: holdfast stake unbond --id ID --value AMOUNT --key FILE"},
    // bundles between ledgers
    Repair{"a ledger of it is not known here",
           "link the ledgers first: holdfast link add --key FILE"},
    Repair{"this ledger is not known here", "link the ledgers first: holdfast link add --key FILE"},
    Repair{"its blocks are final too late",
           "only ledgers with a `finalDepth` of at most 128 can be linked"},
    Repair{"nobody worked for that block", "ask another node of that ledger"},
    Repair{"that work was done on top of another block", "ask another node of that ledger"},
    Repair{"it leaves below what is final", "ask another node of that ledger"},
    Repair{"a block from the future",
           "try again; if the error remains, compare the clocks of the nodes"},
    Repair{"as much work is known already", "nothing to do"},
    Repair{"what is known has to become final first",
           "continue in some minutes: holdfast link relay --key FILE"},
    Repair{"not final, as far as that is known here",
           "relay newer blocks of that ledger: holdfast link relay --key FILE"},
    Repair{"only whom genesis names may allow that",
           "omit --allowance, or use the --key of that account"},
    Repair{"more than the reserve", "use a smaller amount"},
    Repair{ledger::returns_too_much,
           "send less: a ledger can return only what was sent to it. If one of the two has "
           "restarted from a backup, its operators must first pay its debt"},
    Repair{"somebody does not agree",
           "each account that pays in it must agree: holdfast link agree NAME --key FILE"},
    Repair{"it takes nothing from the caller", "use the --key of an account that pays in it"},
    Repair{"the deadline has passed", "start again: no money was taken"},
    Repair{"the deadline is too far away", "use --within 2592000 at most, which is 30 days"},
    Repair{"the deadline has not come", "wait for it, or let an account that pays in it cancel"},
    Repair{"too late", "`holdfast link show NAME` shows what was decided"},
    Repair{"it does not wait for anything", "`holdfast link show NAME` shows what was decided"},
    Repair{"another ledger has not finished what it pays",
           "first relay its proof: holdfast link relay --key FILE"},
    Repair{"this account has moved too often", "leave it where it is, or use a new account"},
    Repair{"send this ledger's own money as always",
           "use a normal transfer: holdfast transfer --to ACCOUNT --value AMOUNT --key FILE"},
    Repair{"another correction came first",
           "that can be an earlier run of this command: check it before you pay again"},
    Repair{"that restart is followed already", "nothing to do"},
    Repair{"proof of work has no operators", "no account can decide that on this ledger"},
    // tokens between ledgers
    Repair{ledger::asset_not_described,
           "link this ledger with the asset's home, and relay with a current program"},
    Repair{ledger::asset_exists_already,
           "a restart from a backup has doubled it: its debt must be paid first"},
    Repair{ledger::needs_deployer,
           "let an account with that role make the first transfer of a token on that ledger"},
    Repair{"another bundle with its key is still held", "wait until relayers have ended that one"},
    Repair{"the code is too large", "split the contract: codeBytesMax is the limit"},
    Repair{"no contract can have this code", "install the deployed code that a compiler gives"},
    Repair{"money with that name is here", "this ledger cannot take that asset: issue another"},
    Repair{"insufficient allowance", "the owner must first call approve() of the links contract"},
    Repair{"send the asset home first", "it passes between two other ledgers only that way"},
    Repair{"it names one ledger in two ways", "name each ledger by its exact genesis hash"},
    // accounts on several ledgers
    Repair{"another decision came before", "run the command again, with new approvals"},
    Repair{"not approved by enough operators",
           "add the --key or --approval of more operators: the same command with --print-approval "
           "prints one"},
    Repair{"this ledger is no part of it", "name all ledgers that will share the accounts"},
    Repair{"who was a part stays one", "name it with weight 0: its accounts move to the others"},
    Repair{"no part has any weight", "give at least one of them a weight, for example bank:128"},
    Repair{"a ledger is there twice", "name each ledger once"},
    Repair{"two ledgers have the same number of a part",
           "create the new ledger again with another number: holdfast init --out FOLDER --part "
           "NUMBER --family HASH --chain-id ID"},
    Repair{"too many parts", "the maximum is 64"},
    Repair{
        "nobody can decide that by proof of work",
        "proof of work has no operators: use another engine, or name the administrator in genesis"},
    // roles and quotas
    Repair{"only an administrator may do that",
           "use the --key of an administrator: `holdfast rights list` shows the accounts"},
    Repair{"the last administrator stays",
           "first grant the role to another account: holdfast rights grant ACCOUNT administrator "
           "--key FILE"},
    Repair{"a quota needs a period", "give --period SECONDS with --gas"},
    Repair{"out of gas", "give the transaction more gas"},
    // parameters of the ledger
    Repair{"no vote can change one of the parameters", "name one of those that votes can change"},
    Repair{"a value is out of range",
           "docs/reference/rules.md has the bounds: \"Parameter limits\""},
    Repair{"a value is beyond its limit",
           "docs/reference/rules.md has the limits: \"Parameter limits\""},
    Repair{"no operator could pay for another vote",
           "choose a lower fee, or first send money to an operator's account"},
    Repair{"a parameter is named twice", "name each parameter once"},
    Repair{"heartbeatMs, twice, is not below electionTimeoutMs", "change both in one vote"},
    Repair{"a time-out falls below a quarter",
           "shorten it in several votes, and see after each whether the ledger still works"},
    Repair{"the first block is too early",
           "name a later block, and let all operators approve again"},
    Repair{"the sender could not pay for another vote",
           "choose a lower fee, or send the vote from an account with more money"},
    Repair{"with proof of work there are no operators", "these parameters stay as they are"},
    Repair{"there is no such decision", "decisions() of the contract returns their number"},
    // of contracts and of the pool
    Repair{"insufficient funds",
           "`holdfast balance ACCOUNT` shows what the payer has; send it more: holdfast transfer "
           "--to ACCOUNT --value AMOUNT --key FILE"},
};

/// A node's own refusal. It is reported as rpc.refused, with the message that the API has for it.
struct NamedRepair {
    Errc code;
    std::string_view repair;
};

constexpr std::array named_repairs{
    NamedRepair{
        ledger::errc::home_elsewhere,
        "send it to that ledger or to a gateway, or move the account: holdfast link home LEDGER "
        "--key FILE"},
    NamedRepair{
        ledger::errc::role_missing,
        "ask an administrator to grant it (`holdfast rights list` shows them): holdfast rights "
        "grant ACCOUNT ROLE --key FILE"},
    NamedRepair{
        api::errc::pass_needed,
        "create a pass: holdfast pass --key FILE; then send it: --rpc 'HOST:PORT?pass=...'"},
    NamedRepair{ledger::errc::quota_used_up,
                "wait, or pay with work: `holdfast transfer --to ACCOUNT --value AMOUNT --key FILE "
                "--stamp`; for other programs: holdfast rights stamp ACCOUNT --gas GAS"},
    NamedRepair{
        mempool::errc::already_known,
        "the same transaction is already pending: run the command again only to pay a second time"},
    NamedRepair{
        mempool::errc::nonce_too_low,
        "another transaction of this account came first: check that it was not this one, then "
        "run the command again"},
    NamedRepair{
        mempool::errc::replacement_underpriced,
        "another one with the same nonce is pending: `holdfast balance ACCOUNT` shows how many "
        "are"},
    NamedRepair{mempool::errc::pool_full, "try again in a moment, or offer a higher gas price"},
};

}  // namespace

std::string_view repair_of(std::string_view error_text) {
    for (const auto& [reason, repair] : repairs)
        if (error_text.starts_with(reason)) return repair;
    for (const auto& [code, repair] : named_repairs)
        if (error_text.starts_with(api::message_of({.code = code}))) return repair;
    // The operator's listener refuses with an HTTP error, whose body is in the text.
    if (error_text.starts_with("token.") || error_text.contains(R"({"code":"token.)"))
        return "get a new JWT, or correct [oidc]: see \"Refusals\" in docs/reference/tokens.md";
    return {};
}

// All these causes have the same error names. So this compares with the texts that storage writes.
std::string_view repair_of_file_error(std::string_view detail) {
    constexpr std::string_view rights = "give the file and its folder to the user who runs this";
    constexpr std::pair<int, std::string_view> by_number[] = {
        {EROFS,
         "see in dmesg why the disk is read-only, check it, and mount it for writing; a "
         "service may only write where its unit or container allows it"},
        {EIO, "the disk is failing: see dmesg, and check or replace it"},
        {ENOSPC, "free some space on that disk; if it has space, it lacks inodes: df -i"},
        {EDQUOT, "raise this user's quota, or free some space on that disk"},
        {EACCES, rights},
        {EPERM, rights},
        {EMFILE, "allow more open files: ulimit -n, LimitNOFILE="},
        {ENFILE, "allow the machine more open files: sysctl fs.file-max"}};
    for (const auto& [number, repair] : by_number)
        if (detail.contains(": " + storage::errno_text(number))) return repair;
    return detail.contains(storage::broken_link_text)
               ? "mount that disk, or create the folder there"
               : "";
}

}  // namespace holdfast::app

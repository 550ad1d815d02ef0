// The headers in ledger/contracts describe the native contracts. A test compares the signatures.
#include "console/explorer/known_abi.h"

#include "ledger/contracts/governance/parameters.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/proposals/proposals.h"
#include "ledger/contracts/used_names.h"

namespace holdfast::console::explorer {
namespace {

// NOLINTBEGIN(bugprone-suspicious-missing-comma): long declarations take two lines
constexpr auto native_declarations = std::to_array<std::string_view>({
    "function addMember(uint64 id, bytes32 votingKey, bytes32 transportKey, address account, "
    "string endpoint, uint64 weight)",
    "function removeMember(uint64 id)",
    "function moveMember(uint64 id, string endpoint)",
    "function changeKeys(uint64 id, bytes32 votingKey, bytes32 transportKey, bytes proof)",
    "function arrive(uint64 id, uint64 height, bytes signature)",
    "function setZone(uint64 id, bytes32 zone)",
    "function setName(uint64 id, string name)",
    "function replaceOperator(uint64 id, uint64 number, address account, uint64 deadline, "
    "bytes signatures)",
    "function setAway(uint64 id, uint64 until)",
    "function setRoom(uint64 id, uint64 gigabytes)",
    "function report(uint64 id, uint64 condition, uint64 number, bytes signatures)",
    "function sealRange(uint64 number, uint64 from, uint64 upto, bytes32 manifest, bytes "
    "signatures)",
    "function placePieces()",
    "function bond(uint64 id, bytes32 votingKey, bytes32 transportKey, string endpoint)",
    "function bondMore(uint64 id)",
    "function unbond(uint64 id, uint256 amount)",
    "function withdraw(uint64 id)",
    "function unjail(uint64 id)",
    "function delegate(uint64 id)",
    "function undelegate(uint64 id, uint256 amount)",
    "function redelegate(uint64 from, uint64 to, uint256 amount)",
    "function accuse(bytes evidence)",
    "function admit(bytes genesis, uint256 allowance)",
    "function follow(bytes32 ledger, bytes step)",
    "function agree(bytes32 bundle)",
    "function refuse(bytes bundle)",
    "function claim(bytes32 bundle)",
    "function begin(bytes bundle)",
    "function prepare(bytes bundle, bytes proof)",
    "function vote(bytes32 ledger, bytes bundle, bytes proof)",
    "function cancel(bytes bundle)",
    "function finish(bytes bundle, bytes proof)",
    "function acknowledge(bytes32 ledger, bytes bundle, bytes proof)",
    "function followAll(bytes32 ledger, bytes steps)",
    "function forget(bytes bundle)",
    "function reopen(bytes32 ledger, uint64 height, bytes32 members, bytes32 instance, "
    "bytes approvals)",
    "function retract(bytes32 bundle)",
    "function repay(bytes32 ledger, bytes32 asset, uint64 number, uint256 amount)",
    "function release(bytes32 ledger, bytes32 asset, uint64 number, address to, uint256 amount, "
    "bytes approvals)",
    "function releaseList(bytes32 ledger, uint64 number, bytes page, bytes approvals)",
    "function send(bytes32 asset, address to, uint256 amount)",
    "function sendFrom(bytes32 asset, address from, address to, uint256 amount)",
    "function approve(bytes32 asset, address spender, uint256 amount)",
    "function issue(bytes32 id, bool unique, address to, uint256 amount)",
    "function redeem(bytes32 id, bool unique, address from, uint256 amount)",
    "function describe(bytes32 home, address issuer, bytes32 id, bool unique)",
    "function install(bytes code)",
    "function spread(bytes decision, bytes approvals)",
    "function adopt(uint64 rules, uint64 until, bytes approvals)",
    "function adopt(uint64 decision, uint64 fromBlock, bytes changes, bytes approvals)",
    "function grant(address account, uint64 roles)",
    "function revoke(address account, uint64 roles)",
    "function demand(uint64 roles)",
    "function limit(uint64 gas, uint64 periodSeconds, uint64 hashesPerGas)",
    "function allow(address account, uint64 gas)",
    "function appoint(uint64 decision, address account, bytes approvals)",
    "event Approved(bytes32 indexed proposal, address indexed account, uint64 approvals, uint64 "
    "needed)",
    "event MemberAdded(uint64 indexed id, address indexed account, uint64 epoch)",
    "event MemberRemoved(uint64 indexed id, address indexed account, uint64 epoch)",
    "event MemberExpected(uint64 indexed id, address indexed account)",
    "event MemberArrived(uint64 indexed id, address indexed account)",
    "event MemberMoved(uint64 indexed id, address indexed account, uint64 from)",
    "event MemberKeysChanged(uint64 indexed id, address indexed account, uint64 from)",
    "event MemberNamed(uint64 indexed id, address indexed account, string name)",
    "event OperatorReplaced(uint64 indexed id, address indexed account, address previous)",
    "event MemberNoted(uint64 indexed id, address indexed account, bytes32 zone, uint64 until, "
    "uint64 room)",
    "event ChangeDecided(uint64 indexed id, address indexed account, uint64 action, uint64 "
    "boundary)",
    "event FaultReported(uint64 indexed id, uint64 indexed condition, uint64 number, uint64 "
    "signatures)",
    "event RangeSealed(uint64 indexed number, bytes32 indexed manifest, uint64 from, uint64 upto)",
    "event PiecesPlaced(uint64 indexed placement, uint64 indexed keepers)",
    "event Candidacy(uint64 indexed id, address indexed account, uint256 stake)",
    "event Staked(uint64 indexed id, address indexed account, uint256 amount)",
    "event Unstaked(uint64 indexed id, address indexed account, uint256 amount, uint64 "
    "payableFrom)",
    "event Moved(uint64 indexed from, address indexed account, uint64 to, uint256 amount)",
    "event Withdrawn(uint64 indexed id, address indexed account, uint256 amount)",
    "event Unjailed(uint64 indexed id, address indexed account)",
    "event Slashed(uint64 indexed id, address indexed accuser, uint256 burnt, uint256 paid)",
    "event Jailed(uint64 indexed id, address indexed account, uint64 until, uint64 forEver)",
    "event Guilty(uint64 indexed id, address indexed accuser, uint64 epoch, uint64 view, uint64 "
    "guilts)",
    "event LedgerAdmitted(bytes32 indexed ledger, uint64 indexed engine, uint256 allowance)",
    "event BundleBegun(bytes32 indexed bundle, address indexed by, bytes moves)",
    "event BundleFate(bytes32 indexed bundle, uint64 indexed fate)",
    "event BundlePaid(bytes32 indexed bundle, bytes32 indexed ledger, uint64 fate)",
    "event PaymentReleased(bytes32 indexed bundle, bytes32 indexed ledger, uint64 move, "
    "address to, bytes32 asset, uint256 paid, uint256 offset, uint256 released)",
    "event PaymentSkipped(bytes32 indexed bundle, bytes32 indexed ledger, uint64 move, uint64 why)",
    "event Sent(bytes32 indexed asset, address indexed to, address from, uint256 amount)",
    "event Described(bytes32 indexed asset, address indexed issuer, bytes32 home, bytes32 id, "
    "bool unique)",
    "event Issued(bytes32 indexed asset, address indexed to, uint256 amount)",
    "event Redeemed(bytes32 indexed asset, address indexed from, uint256 amount)",
    "event Allowed(bytes32 indexed asset, address indexed owner, address spender, uint256 amount)",
    "event Installed(address indexed account, address indexed by)",
    "event RolesChanged(address indexed account, address indexed by, uint64 roles)",
    "event RulesChanged(address indexed by, uint64 indexed demanded, uint64 gas, uint64 "
    "periodSeconds, uint64 hashesPerGas)",
    "event QuotaChanged(address indexed account, address indexed by, uint64 gas)",
    "event ParametersChanged(uint64 indexed decision, uint64 indexed fromBlock, bytes changes)",
    "function submit(bytes proposal, bytes responses)",
    "function approveChange(bytes change)",
    "event Proposed(bytes32 indexed id, address indexed proposer, uint64 number, uint64 deadline)",
    "event Answered(bytes32 indexed id, address indexed account, uint64 verdict, uint64 counter)",
    "event Closed(bytes32 indexed id, uint64 indexed state, string reason)",
    "function nameUse(address sender, bytes32 name)",
    "event ObserverAdded(uint64 indexed id, address indexed account)",
    "event ObserverRemoved(uint64 indexed id, address indexed account)",
    "event ObserverPromoted(uint64 indexed id, address indexed account)",
    "event ObserverMoved(uint64 indexed id, address indexed account)",
});

/// [EIP-20, EIP-721, EIP-6093]
constexpr auto standard_declarations = std::to_array<std::string_view>({
    "function transfer(address to, uint256 amount)",
    "function transferFrom(address from, address to, uint256 value)",
    "function approve(address spender, uint256 value)",
    "function safeTransferFrom(address from, address to, uint256 tokenId)",
    "function safeTransferFrom(address from, address to, uint256 tokenId, bytes data)",
    "function setApprovalForAll(address operator, bool approved)",
    "event Transfer(address indexed from, address indexed to, uint256 value)",
    "event Transfer(address indexed from, address indexed to, uint256 indexed tokenId)",
    "event Approval(address indexed owner, address indexed spender, uint256 value)",
    "event Approval(address indexed owner, address indexed approved, uint256 indexed tokenId)",
    "event ApprovalForAll(address indexed owner, address indexed operator, bool approved)",
    "error Error(string reason)",
    "error Panic(uint256 code)",
    "error ERC20InsufficientBalance(address sender, uint256 balance, uint256 needed)",
    "error ERC20InsufficientAllowance(address spender, uint256 allowance, uint256 needed)",
});
// NOLINTEND(bugprone-suspicious-missing-comma)

}  // namespace

const solidity::Abi& native_abi() {
    static const solidity::Abi abi = solidity::Abi::declared(native_declarations);
    return abi;
}

const solidity::Abi& standard_abi() {
    static const solidity::Abi abi = solidity::Abi::declared(standard_declarations);
    return abi;
}

std::string_view native_name(const Address& address) {
    if (address == ledger::validators_address()) return "explorer.native.validators";
    if (address == ledger::staking_address()) return "explorer.native.staking";
    if (address == ledger::faults_address()) return "explorer.native.faults";
    if (address == ledger::links_address()) return "explorer.native.links";
    if (address == ledger::rights_address()) return "explorer.native.rights";
    if (address == ledger::parameters_address()) return "explorer.native.parameters";
    if (address == ledger::proposals_address()) return "explorer.native.proposals";
    if (address == ledger::names_address()) return "explorer.native.names";
    return {};
}

}  // namespace holdfast::console::explorer

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";
import {encodeBundle, Fate, here, KEY_SALT_MARK, LINKS, Move, ownMoney} from "./Links.sol";
import {Mailboxes} from "./Mailboxes.sol";
import {moneyOf, Token} from "./Registry.sol";
import {Vault} from "./Vault.sol";
import {Wrappers} from "./Wrappers.sol";

/// Together with its sender, it names one attempt of a transfer permanently.
struct Order {
    address token; // on the sender's ledger; zero for that ledger's money
    bool unique;
    uint256 value; // an amount, or the number of an item
    bytes32 toLedger;
    address to;
    bytes32 id; // distinguishes otherwise equal transfers
    uint8 attempt; // from 0; the receiver's ledger accepts only one attempt of a transfer
}

/// Turns tokens into assets of the links contract and back, and sends them to other ledgers. It has
/// no owner, no upgrade and no constructor: the links contract installs its code, at an address
/// that follows from that code.
///
/// No function is payable. A restart from a backup can lose this code, and any party can send the
/// discarded calls again. Their value would then stay at this address permanently.
contract TokenLink is Vault, Wrappers, Mailboxes, ReentrancyGuardTransient {
    struct Transfer {
        bytes32 asset;
        uint256 amount;
        uint64 deadline;
        Fate fate; // stays Preparing until `transferOf` has claimed the result
    }
    mapping(bytes32 key => Transfer) private transfers;

    event Ordered(bytes32 indexed key, address indexed sender, Order order);
    event Deposited(bytes32 indexed asset, address indexed owner, uint256 amount);
    event Delivered(bytes32 indexed asset, address indexed owner, uint256 amount);

    /// The next call that the caller must send to the token before `send`; empty if there is none.
    /// For money, it goes to the links contract. For a `deposit`, give any other ledger.
    function nextApproval(Order calldata order) external view returns (bytes memory input) {
        if (order.token == address(0)) {
            bytes32 money = ownMoney();
            if (LINKS.allowance(money, msg.sender, address(this)) >= order.value) return "";
            return abi.encodeCall(LINKS.approve, (money, address(this), order.value));
        }
        bool isWrapper = tokenAt(order.token, order.unique, order.value).home != here();
        input = approvalFor(order.token, order.unique, order.value);
        if (isWrapper && order.toLedger != here()) return "";
    }

    /// Deposits the token and begins its bundle, once. The deadline is no duration, so that a
    /// transaction that is executed again after lost blocks begins the same bundle.
    function send(Order calldata order, uint64 deadline) external nonReentrant {
        bytes32 key = keyOf(msg.sender, order);
        Transfer storage transfer = transfers[key];
        require(transfer.fate == Fate.Unknown, "this transfer was sent already");
        checkReceiver(order.to);
        bool isMoney = order.token == address(0) && !order.unique && order.toLedger != here();
        require(isMoney || order.token.code.length != 0, "there is no token at this address");
        emit Ordered(key, msg.sender, order);
        transfer.amount = amountOf(order.unique, order.value);
        if (order.toLedger == here()) {
            transfer.fate = Fate.Committed;
            return take(order.token, order.unique, order.value, order.to);
        }

        Token memory token = tokenAt(order.token, order.unique, order.value);
        require(token.home == here() || token.home == order.toLedger, "send the token home first");
        if (isMoney) {
            register(token, address(0));
            LINKS.sendFrom(token.home, msg.sender, mailboxOf(msg.sender), order.value);
        } else {
            transfer.amount = takeIn(token, transfer.amount, mailboxOf(msg.sender));
        }
        (transfer.asset, transfer.deadline) = (assetOf(token), deadline);
        transfer.fate = Fate.Preparing;
        bytes memory bundle = bundleOf(msg.sender, order);
        // The attempts of a transfer share a salt, so their deadlines must differ.
        while (LINKS.fateOf(sha256(bundle)) != Fate.Unknown) {
            ++transfer.deadline;
            bundle = bundleOf(msg.sender, order);
        }
        callLinksAs(msg.sender, abi.encodeCall(LINKS.agree, (sha256(bundle))));
        LINKS.begin(bundle);
    }

    /// Aborts a bundle of the caller's `send` that is not decided yet.
    function cancel(bytes calldata bundle) external nonReentrant {
        callLinksAs(msg.sender, abi.encodeCall(LINKS.cancel, (bundle)));
    }

    /// Read it with eth_call. It is no view, because `claim` is none. A transfer within this ledger
    /// has neither asset nor bundle.
    function transferOf(address sender, Order calldata order)
        external nonReentrant
        returns (Fate fate, bytes32 asset, uint256 amount, bytes memory bundle)
    {
        Transfer storage transfer = transfers[keyOf(sender, order)];
        (fate, asset, amount) = (transfer.fate, transfer.asset, transfer.amount);
        if (asset != 0) bundle = bundleOf(sender, order);
        if (fate != Fate.Preparing) return (fate, asset, amount, bundle);
        bytes32 name = sha256(bundle);
        fate = LINKS.fateOf(name);
        if (fate == Fate.Unknown) {
            // The bundle is cleared. Only a failure leaves a result, which can be claimed once.
            bool hasFailed = callLinksAs(sender, abi.encodeCall(LINKS.claim, (name))) != 0;
            fate = transfer.fate = hasFailed ? Fate.Aborted : Fate.Committed;
        }
    }

    /// On the receiver's ledger: the bundle of any attempt of this transfer that is held or has
    /// arrived here, or zero. It outlasts a restart of the sender's ledger from a backup.
    function arrivalOf(bytes32 fromLedger, address sender, Order calldata order)
        external view returns (bytes32 bundle)
    {
        (address from, uint64 salt) = (mailboxOf(sender), bundleSaltOf(sender, order));
        bundle = LINKS.arrivalOf(fromLedger, from, mailboxOf(order.to), salt);
        if (bundle == 0) bundle = LINKS.arrivalOf(fromLedger, from, order.to, salt);
    }

    /// For any account: gives `owner` all that waits in its mailbox, as an ordinary token.
    function deliver(Token memory token, address owner) external nonReentrant {
        bytes32 asset = assetOf(token);
        bool isOwnMoney = asset == ownMoney();
        uint256 amount = empty(asset, owner, isOwnMoney ? owner : address(this));
        if (amount == 0 || isOwnMoney) return;
        // The owner may be unable to use a balance, and the sender would take it for delivered.
        require(payOut(token, amount, owner) == 0, "the token has taken another amount");
    }

    /// Empties the caller's mailbox without calling the token, for when `deliver` cannot succeed.
    function collect(bytes32 asset, address to) external nonReentrant {
        checkReceiver(to);
        empty(asset, msg.sender, to);
    }

    /// Turns the caller's token into its balance in the links contract, for any bundle.
    function deposit(address local, bool unique, uint256 value)
        external nonReentrant returns (bytes32 asset, uint256 amount)
    {
        require(local != address(0), "there is no token at this address");
        Token memory token = tokenAt(local, unique, value);
        return (assetOf(token), takeIn(token, amountOf(unique, value), msg.sender));
    }

    /// The reverse. It needs the caller's allowance in the links contract. If the token moves less,
    /// the rest stays the caller's balance.
    function withdraw(Token memory token, uint256 amount) external nonReentrant {
        // Nothing but a balance proves the fields of `token`.
        require(amount != 0, "the amount is zero");
        LINKS.sendFrom(assetOf(token), msg.sender, address(this), amount);
        payOut(token, amount, msg.sender);
    }

    function takeIn(Token memory token, uint256 amount, address to) private returns (uint256) {
        if (token.home == here()) amount = lock(token, amount, to);
        else unwrap(token, amount, to);
        emit Deposited(assetOf(token), msg.sender, amount);
        return amount;
    }

    /// Returns how much of it stays a balance.
    function payOut(Token memory token, uint256 amount, address to) private returns (uint256 rest) {
        if (token.origin == address(0)) {
            // The name of money covers no other field.
            require(LINKS.descriptionOf(token.home) == 0, "this asset is no money");
            token = moneyOf(token.home);
        }
        if (token.home == here()) rest = unlock(token, amount, to);
        else wrap(token, amount, to);
        emit Delivered(assetOf(token), to, amount - rest);
    }

    /// A failed move returns to the sender's mailbox. Money that goes home needs no delivery.
    function bundleOf(address sender, Order calldata order) private view returns (bytes memory) {
        Transfer storage transfer = transfers[keyOf(sender, order)];
        return encodeBundle(transfer.deadline, bundleSaltOf(sender, order), Move({
            fromLedger: here(),
            from: mailboxOf(sender),
            toLedger: order.toLedger,
            to: transfer.asset == order.toLedger ? order.to : mailboxOf(order.to),
            asset: transfer.asset,
            amount: transfer.amount
        }));
    }

    function checkReceiver(address to) private view {
        require(to != address(0) && to != address(this), "this receiver cannot own tokens");
    }

    function keyOf(address sender, Order memory order) private pure returns (bytes32) {
        return keccak256(abi.encode(sender, order));
    }

    /// The same for all attempts.
    function bundleSaltOf(address sender, Order calldata order) private pure returns (uint64) {
        Order memory first = order;
        first.attempt = 0;
        return KEY_SALT_MARK | uint48(bytes6(keyOf(sender, first)));
    }

    function amountOf(bool unique, uint256 value) private pure returns (uint256) {
        require(unique || value != 0, "the amount is zero");
        return unique ? 1 : value;
    }
}

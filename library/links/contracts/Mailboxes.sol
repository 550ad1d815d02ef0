// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Create2} from "@openzeppelin/contracts/utils/Create2.sol";
import {LowLevelCall} from "@openzeppelin/contracts/utils/LowLevelCall.sol";
import {LINKS, ownMoney} from "./Links.sol";

/// An account that only its creator controls.
contract Mailbox {
    address private immutable creator = msg.sender;

    /// Returns the first word of the output.
    function run(address target, uint256 value, bytes memory input)
        external returns (bytes32 output)
    {
        require(msg.sender == creator, "only for the token link");
        bool success;
        (success, output, ) = LowLevelCall.callReturn64Bytes(target, value, input);
        if (!success) LowLevelCall.bubbleRevert();
    }
}

/// A bundle runs no code, and an account's balance cannot be wrapped without its consent. So tokens
/// travel between mailboxes. Each belongs to one account, and can receive before it exists.
abstract contract Mailboxes {
    /// The same on every ledger.
    function mailboxOf(address owner) public view returns (address) {
        return Create2.computeAddress(bytes20(owner), keccak256(type(Mailbox).creationCode));
    }

    function waiting(bytes32 asset, address owner) public view returns (uint256) {
        address mailbox = mailboxOf(owner);
        return asset == ownMoney() ? mailbox.balance : LINKS.balanceOf(asset, mailbox);
    }

    function open(address owner) private returns (Mailbox) {
        address mailbox = mailboxOf(owner);
        if (mailbox.code.length == 0) Create2.deploy(0, bytes20(owner), type(Mailbox).creationCode);
        return Mailbox(mailbox);
    }

    function callLinksAs(address owner, bytes memory input) internal returns (bytes32) {
        return open(owner).run(address(LINKS), 0, input);
    }

    function empty(bytes32 asset, address owner, address to) internal returns (uint256 amount) {
        amount = waiting(asset, owner);
        if (amount == 0) return 0;
        if (asset == ownMoney()) open(owner).run(to, amount, "");
        else callLinksAs(owner, abi.encodeCall(LINKS.send, (asset, to, amount)));
    }
}

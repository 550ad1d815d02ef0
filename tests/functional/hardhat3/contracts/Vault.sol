// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {console} from "hardhat/console.sol";

/// Keeps deposits for a year, and then pays them to its owner.
contract Vault {
    address public immutable owner;
    uint256 public immutable unlockTime = block.timestamp + 365 days;

    event Deposited(address indexed by, uint256 amount);
    error TooEarly(uint256 until);

    constructor(address owner_) {
        owner = owner_;
    }

    function deposit() external payable {
        require(msg.value > 0, "nothing sent");
        emit Deposited(msg.sender, msg.value);
    }

    function withdraw() external {
        require(msg.sender == owner);
        if (block.timestamp < unlockTime) revert TooEarly(unlockTime);
        payable(owner).transfer(address(this).balance);
    }

    function share(uint256 amount, uint256 parts) external pure returns (uint256) {
        return amount / parts;
    }

    function log(uint256 number) external pure {
        console.log("logged", number);
    }
}

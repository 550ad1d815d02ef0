// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// An ERC-20 and an ERC-721 at once, as in ERC-404: each 100 units are an item.
contract Hybrid {
    uint256 private constant UNITS = 100;
    mapping(address => uint256) public balanceOf;
    mapping(uint256 => address) public ownerOf;

    function mint(address to, uint256 item) external {
        ownerOf[item] = to;
        balanceOf[to] += UNITS;
    }

    function allowance(address, address) external pure returns (uint256) {
        return type(uint256).max;
    }

    function isApprovedForAll(address, address) external pure returns (bool) {
        return true;
    }

    function transfer(address to, uint256 amount) external returns (bool) {
        if (amount >= UNITS) return transferFrom(msg.sender, to, amount);
        balanceOf[msg.sender] -= amount;
        balanceOf[to] += amount;
        return true;
    }

    /// A small value is an item. An amount takes the owner's first item along.
    function transferFrom(address from, address to, uint256 value) public returns (bool) {
        uint256 item = value < UNITS ? value : 1;
        while (value == UNITS && ownerOf[item] != from) ++item;
        require(value <= UNITS && ownerOf[item] == from);
        ownerOf[item] = to;
        balanceOf[from] -= UNITS;
        balanceOf[to] += UNITS;
        return true;
    }
}

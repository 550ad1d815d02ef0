// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

/// A token that takes any name, for the pages that show it.
contract Named {
    struct Share {
        address to;
        uint256 amount;
    }

    string public name;
    string public symbol;
    uint8 public immutable decimals;
    mapping(address => uint256) public balanceOf;

    event Transfer(address indexed from, address indexed to, uint256 value);
    event Shared(string note, uint256 count);
    error TooLittle(uint256 has, uint256 needs);

    constructor(string memory name_, string memory symbol_, uint8 decimals_) {
        (name, symbol, decimals) = (name_, symbol_, decimals_);
        balanceOf[msg.sender] = 1_000_000;
        emit Transfer(address(0), msg.sender, 1_000_000);
    }

    function transfer(address to, uint256 amount) public returns (bool) {
        if (balanceOf[msg.sender] < amount) revert TooLittle(balanceOf[msg.sender], amount);
        balanceOf[msg.sender] -= amount;
        balanceOf[to] += amount;
        emit Transfer(msg.sender, to, amount);
        return true;
    }

    function share(Share[] calldata shares, string calldata note) external {
        for (uint256 i = 0; i < shares.length; ++i) transfer(shares[i].to, shares[i].amount);
        emit Shared(note, shares.length);
    }
}

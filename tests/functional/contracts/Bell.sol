// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

/// Numbers its events, so that a listener can see which ones it has missed.
contract Bell {
    uint256 public rings;

    event Rang(uint256 number);

    function ring() external {
        emit Rang(++rings);
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.24;

import {vm} from "../src/Vm.sol";

/// Two equal payments to each of 50 accounts, from the address FIRST_PAYEE upwards.
contract Pay {
    bool public constant IS_SCRIPT = true;

    function run() external {
        uint160 first = uint160(vm.envAddress("FIRST_PAYEE"));
        vm.startBroadcast();
        for (uint160 i = 0; i < 100; i++) payable(address(first + i / 2)).transfer(1);
    }
}

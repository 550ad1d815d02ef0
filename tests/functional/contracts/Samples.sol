// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {ERC721} from "@openzeppelin/contracts/token/ERC721/ERC721.sol";

/// Plain tokens that any account can mint. scripts/compile_contracts.mjs gives them to C++.
contract SampleCoin is ERC20("Sample Coin", "COIN") {
    function mint(address to, uint256 amount) external {
        _mint(to, amount);
    }

    function decimals() public pure override returns (uint8) {
        return 6;
    }
}

contract SampleBond is ERC721("Sample Bond", "BOND") {
    string private base = "urn:bond:";

    function setBase(string calldata next) external {
        base = next;
    }

    function mint(address to, uint256 number) external {
        _mint(to, number);
    }

    function _baseURI() internal view override returns (string memory) {
        return base;
    }
}

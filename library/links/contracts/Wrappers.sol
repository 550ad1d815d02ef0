// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {ERC721} from "@openzeppelin/contracts/token/ERC721/ERC721.sol";
import {Create2} from "@openzeppelin/contracts/utils/Create2.sol";
import {LINKS} from "./Links.sol";
import {Registry, Token} from "./Registry.sol";

/// Stands for a token of another ledger. `value` is an amount, or the number of an item.
abstract contract Wrapper {
    address internal immutable creator = msg.sender;

    modifier onlyCreator() {
        require(msg.sender == creator, "only for the token link");
        _;
    }

    function mint(address to, uint256 value) external virtual;
    function burn(address from, uint256 value) external virtual;
}

contract WrappedERC20 is ERC20, Wrapper {
    uint8 private immutable places;

    constructor(string memory name_, string memory symbol_, uint8 decimals_) ERC20(name_, symbol_) {
        places = decimals_;
    }

    function decimals() public view override returns (uint8) {
        return places;
    }

    function mint(address to, uint256 amount) external override onlyCreator {
        _mint(to, amount);
    }

    function burn(address from, uint256 amount) external override onlyCreator {
        _burn(from, amount);
    }
}

contract WrappedERC721 is ERC721, Wrapper {
    constructor(string memory name_, string memory symbol_) ERC721(name_, symbol_) {}

    function tokenURI(uint256 number) public view override returns (string memory) {
        _requireOwned(number);
        return Registry(creator).uriAt(address(this), number);
    }

    function mint(address to, uint256 number) external override onlyCreator {
        _mint(to, number);
    }

    function burn(address from, uint256 number) external override onlyCreator {
        require(ownerOf(number) == from, "the sender does not own this item");
        _burn(number);
    }
}

/// Keeps the assets of other ledgers, and mints ordinary tokens for them.
abstract contract Wrappers is Registry {
    /// The same on every ledger, and known before the wrapper exists.
    function wrapperOf(Token memory token) public view returns (address) {
        return Create2.computeAddress(saltOf(token), keccak256(creationCodeOf(token)));
    }

    /// Mints for a balance that this contract has just received.
    function wrap(Token memory token, uint256 amount, address to) internal {
        address wrapper = wrapperOf(token);
        if (wrapper.code.length == 0) Create2.deploy(0, saltOf(token), creationCodeOf(token));
        register(token, wrapper);
        Wrapper(wrapper).mint(to, token.unique ? token.number : amount);
    }

    /// Burns the caller's tokens, and gives their asset to `to`.
    function unwrap(Token memory token, uint256 amount, address to) internal {
        Wrapper(wrapperOf(token)).burn(msg.sender, token.unique ? token.number : amount);
        LINKS.send(assetOf(token), to, amount);
    }

    function saltOf(Token memory token) private pure returns (bytes32) {
        return keccak256(abi.encode(token.home, token.origin));
    }

    function creationCodeOf(Token memory token) private pure returns (bytes memory) {
        return bytes.concat(
            token.unique ? type(WrappedERC721).creationCode : type(WrappedERC20).creationCode,
            abi.encode(token.name, token.symbol, token.decimals)
        );
    }
}

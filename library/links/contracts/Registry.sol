// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Strings} from "@openzeppelin/contracts/utils/Strings.sol";
import {here, ownMoney} from "./Links.sol";
import {Metadata} from "./Metadata.sol";

/// An ERC-20, one item of an ERC-721, or a ledger's money. The name of its asset is a hash of all
/// fields, so any account can bring them to another ledger, and none can change them on the way.
struct Token {
    bytes32 home;
    address origin; // its contract at home; zero for money
    bool unique;
    uint8 decimals;
    uint256 number; // zero unless it is unique
    bytes name; // no string: clients would repair bad UTF-8, and so change the hash
    bytes symbol;
    bytes uri;
}

function idOf(Token memory token) pure returns (bytes32) {
    return keccak256(abi.encode(token));
}

function moneyOf(bytes32 ledger) pure returns (Token memory token) {
    token.home = ledger;
    token.decimals = 18;
    string memory digits = Strings.toHexString(uint32(bytes4(ledger)), 4);
    token.name = abi.encodePacked("Money of ledger ", digits);
    token.symbol = "MONEY";
}

/// Knows which asset stands for a contract on this ledger: an original or a wrapper.
abstract contract Registry {
    mapping(bytes32 asset => Token) private tokens;
    /// The first asset of a contract fixes its names. Otherwise new names would split its wrapper.
    mapping(address local => mapping(bool unique => bytes32 asset)) private firstAssets;
    mapping(address local => mapping(uint256 number => bytes32 asset)) private itemAssets;

    event Registered(bytes32 indexed asset, address indexed local);

    /// The issuer is this contract, which has the same address on every ledger.
    function assetOf(Token memory token) public view returns (bytes32) {
        if (token.origin == address(0)) return token.home;
        bytes32 tag = keccak256("holdfast/asset/v1");
        return keccak256(abi.encode(tag, token.home, address(this), idOf(token), token.unique));
    }

    /// All zeros if the asset was neither deposited nor wrapped on this ledger.
    function tokenOf(bytes32 asset) public view returns (Token memory) {
        return tokens[asset];
    }

    /// What a deposit from `local` stands for now. The zero address is this ledger's money.
    function tokenAt(address local, bool unique, uint256 number)
        public view returns (Token memory token)
    {
        if (local == address(0)) return moneyOf(ownMoney());
        require(local.code.length != 0, "there is no token at this address");
        if (unique && itemAssets[local][number] != 0) return tokenOf(itemAssets[local][number]);
        token = tokenOf(firstAssets[local][unique]);
        if (token.home == 0) {
            (token.home, token.origin, token.unique) = (here(), local, unique);
            (token.name, token.symbol) = (Metadata.name(local), Metadata.symbol(local));
            if (!unique) token.decimals = Metadata.decimals(local);
        }
        if (unique) (token.number, token.uri) = (number, Metadata.uri(local, number));
    }

    function uriAt(address local, uint256 number) external view returns (string memory) {
        return string(tokens[itemAssets[local][number]].uri);
    }

    function register(Token memory token, address local) internal returns (bytes32 asset) {
        asset = assetOf(token);
        if (token.unique) itemAssets[local][token.number] = asset;
        if (tokens[asset].home != 0) return asset;
        tokens[asset] = token;
        if (firstAssets[local][token.unique] == 0) firstAssets[local][token.unique] = asset;
        emit Registered(asset, local);
    }

    function isKnownAs(address local, bool unique) internal view returns (bool) {
        return firstAssets[local][unique] != 0;
    }

    /// For an item that leaves the vault: its next deposit reads its URI again.
    function forgetItem(Token memory token) internal {
        delete itemAssets[token.origin][token.number];
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// The native links contract, as far as tokens need it. It calls no other contract.
interface ILinks {
    function agree(bytes32 bundle) external;
    function approve(bytes32 asset, address spender, uint256 amount) external;
    function begin(bytes calldata bundle) external;
    function cancel(bytes calldata bundle) external;
    function claim(bytes32 bundle) external returns (Fate);
    function issue(bytes32 id, bool unique, address to, uint256 amount) external;
    function redeem(bytes32 id, bool unique, address from, uint256 amount) external;
    function send(bytes32 asset, address to, uint256 amount) external;
    function sendFrom(bytes32 asset, address from, address to, uint256 amount) external;
    function allowance(bytes32 asset, address owner, address spender)
        external view returns (uint256);
    function arrivalOf(bytes32 ledger, address from, address to, uint64 salt)
        external view returns (bytes32 bundle);
    function balanceOf(bytes32 asset, address owner) external view returns (uint256);
    function descriptionOf(bytes32 asset) external view returns (bytes32 home);
    function fateOf(bytes32 bundle) external view returns (Fate);
    function thisLedger() external view returns (bytes32 ledger, bytes32 money);
}

ILinks constant LINKS = ILinks(0x000000000000000000000000486f6C6400000004);

// In the upper 16 bits of a salt: other ledgers accept one bundle with it, and remember that.
uint64 constant KEY_SALT_MARK = 0x4f4e << 48;

enum Fate { Unknown, Preparing, Held, Refused, Committed, Aborted }

struct Move {
    bytes32 fromLedger;
    address from;
    bytes32 toLedger;
    address to;
    bytes32 asset;
    uint256 amount;
}

function here() view returns (bytes32 ledger) {
    (ledger, ) = LINKS.thisLedger();
}

/// This ledger's money is in the accounts themselves, not in the links contract.
function ownMoney() view returns (bytes32 money) {
    (, money) = LINKS.thisLedger();
}

/// The bytes of a bundle with one move. Their SHA-256 is its name.
function encodeBundle(uint64 deadline, uint64 salt, Move memory move) pure returns (bytes memory) {
    bytes memory tag = "holdfast/bundle/v1";
    return abi.encodePacked(
        bytes4(littleEndian(tag.length)), tag, littleEndian(deadline), littleEndian(salt),
        bytes4(littleEndian(1)),
        move.fromLedger, move.from, move.toLedger, move.to, move.asset, move.amount
    );
}

function littleEndian(uint256 number) pure returns (bytes8 encoded) {
    for (uint256 bit = 0; bit < 64; bit += 8)
        encoded |= bytes8(bytes1(uint8(number >> bit))) >> bit;
}

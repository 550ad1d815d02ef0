// The contract that keeps and wraps tokens: ../contracts/TokenLink.sol.
import type { Address, Hex } from "viem";
import { getCreate2Address, parseAbi, zeroHash } from "viem";
import { tokenLinkDigits } from "./compiled.js";
import { linksAddress } from "./relay.js";

export const tokenLinkCode: Hex = `0x${tokenLinkDigits}`;

/** The same on every ledger. */
export const tokenLinkAddress: Address = getCreate2Address({
    from: linksAddress,
    salt: zeroHash,
    bytecode: tokenLinkCode,
});

const identity = "bytes32 home; address origin; bool unique; uint8 decimals; uint256 number;";
const holding = "address token; bool unique; uint256 value;";

export const tokenLinkAbi = parseAbi([
    `struct Token { ${identity} bytes name; bytes symbol; bytes uri; }`,
    `struct Order { ${holding} bytes32 toLedger; address to; bytes32 id; uint8 attempt; }`,
    "function nextApproval(Order order) view returns (bytes)",
    "function send(Order order, uint64 deadline)",
    "function cancel(bytes bundle)",
    "function transferOf(address sender, Order order) returns (uint8, bytes32, uint256, bytes)",
    "function arrivalOf(bytes32 fromLedger, address sender, Order order) view returns (bytes32)",
    "function deliver(Token token, address owner)",
    "function collect(bytes32 asset, address to)",
    "function deposit(address local, bool unique, uint256 value) returns (bytes32, uint256)",
    "function withdraw(Token token, uint256 amount)",
    "function tryPayout(Token token, uint256 amount, address to)",
    "function assetOf(Token token) view returns (bytes32)",
    "function tokenOf(bytes32 asset) view returns (Token)",
    "function tokenAt(address local, bool unique, uint256 number) view returns (Token)",
    "function uriAt(address local, uint256 number) view returns (string)",
    "function wrapperOf(Token token) view returns (address)",
    "function mailboxOf(address owner) view returns (address)",
    "function waiting(bytes32 asset, address owner) view returns (uint256)",
    "event Ordered(bytes32 indexed key, address indexed sender, Order order)",
    "event Deposited(bytes32 indexed asset, address indexed owner, uint256 amount)",
    "event Delivered(bytes32 indexed asset, address indexed owner, uint256 amount)",
    "event Registered(bytes32 indexed asset, address indexed local)",
]);

export const tokenLink = { address: tokenLinkAddress, abi: tokenLinkAbi };

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Bytes} from "@openzeppelin/contracts/utils/Bytes.sol";

/// Reads the optional views of a token. One that fails, or returns nonsense, counts as empty.
library Metadata {
    uint256 private constant NAME_BYTES_MAX = 128;
    uint256 private constant URI_BYTES_MAX = 2048;
    uint256 private constant VIEW_GAS = 300_000;
    /// Pays for the call itself, and for the 64th part that the caller keeps (EIP-150).
    uint256 private constant SPARE_GAS = 20_000;

    function name(address token) internal view returns (bytes memory) {
        return text(read(token, abi.encodeWithSignature("name()")), NAME_BYTES_MAX);
    }

    function symbol(address token) internal view returns (bytes memory) {
        return text(read(token, abi.encodeWithSignature("symbol()")), NAME_BYTES_MAX);
    }

    function uri(address token, uint256 number) internal view returns (bytes memory) {
        bytes memory output = read(token, abi.encodeWithSignature("tokenURI(uint256)", number));
        return text(output, URI_BYTES_MAX);
    }

    function decimals(address token) internal view returns (uint8) {
        uint256 word = uint256(bytes32(read(token, abi.encodeWithSignature("decimals()"))));
        return word <= type(uint8).max ? uint8(word) : 0;
    }

    function read(address token, bytes memory input) private view returns (bytes memory) {
        // Otherwise the first depositor could blank a name, by giving the view too little gas.
        require(gasleft() >= VIEW_GAS + SPARE_GAS, "too little gas to read the token");
        (bool success, bytes memory output) = token.staticcall{gas: VIEW_GAS}(input);
        return success ? output : new bytes(0);
    }

    function text(bytes memory output, uint256 bytesMax) private pure returns (bytes memory) {
        // Early tokens return a bytes32.
        if (output.length == 32) return Bytes.slice(output, 0, Bytes.indexOf(output, 0));
        if (output.length < 64) return "";
        (uint256 offset, uint256 length) = abi.decode(output, (uint256, uint256));
        if (offset != 32 || length > bytesMax || length > output.length - 64) return "";
        return Bytes.slice(output, 64, 64 + length);
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20, SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {IERC721} from "@openzeppelin/contracts/token/ERC721/IERC721.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {LINKS} from "./Links.sol";
import {idOf, Registry, Token} from "./Registry.sol";

/// Keeps tokens on their home ledger, and issues an asset for them. It measures each transfer, so
/// its callers must not be reentrant.
abstract contract Vault is Registry {
    using SafeERC20 for IERC20;

    /// A token may round a payout down by one part in this many. The receiver bears that.
    uint256 private constant ROUNDING_PARTS = 1_000_000;

    error PayoutWorks();
    error PayoutDiffers();

    /// Always reverts, so any account may call it: with `PayoutWorks` if that payout is exact.
    function tryPayout(Token memory token, uint256 amount, address to) external {
        if (give(token, amount, to) != amount) revert PayoutDiffers();
        revert PayoutWorks();
    }

    /// Takes the caller's token, and issues what has arrived to `to`.
    function lock(Token memory token, uint256 amount, address to)
        internal returns (uint256 arrived)
    {
        // In a token of both kinds, a payout of an amount can take another user's item along.
        require(!isKnownAs(token.origin, !token.unique), "the token travels as its other kind");
        uint256 kept = holding(token, address(this));
        uint256 owned = holding(token, msg.sender);
        take(token.origin, token.unique, token.unique ? token.number : amount, address(this));
        // Otherwise it could never leave.
        require(holding(token, msg.sender) + amount == owned, "the token has taken another amount");
        arrived = Math.min(amount, Math.saturatingSub(holding(token, address(this)), kept));
        require(arrived != 0, "the token has moved nothing");
        checkCanLeave(token, arrived);
        register(token, token.origin);
        LINKS.issue(idOf(token), token.unique, to, arrived);
    }

    /// Redeems a balance that this contract has just received, and pays the token to `to`. What the
    /// token leaves in the vault becomes a balance of `to`. Returns how much that is.
    function unlock(Token memory token, uint256 amount, address to)
        internal returns (uint256 rest)
    {
        LINKS.redeem(idOf(token), token.unique, address(this), amount);
        if (token.unique) forgetItem(token);
        uint256 paid = give(token, amount, to);
        // A payout of more would use the deposits of others.
        require(paid != 0 && paid <= amount, "the token has taken another amount");
        rest = amount - paid;
        if (rest <= amount / ROUNDING_PARTS) return 0;
        LINKS.issue(idOf(token), token.unique, to, rest);
    }

    /// Transfers from the caller. `value` is an amount, or the number of an item.
    function take(address local, bool unique, uint256 value, address to) internal {
        // Both kinds have the same transferFrom. An item that came as an amount could never leave.
        require(approvalFor(local, unique, value).length == 0, "the token is not approved");
        if (unique) IERC721(local).transferFrom(msg.sender, to, value);
        else IERC20(local).safeTransferFrom(msg.sender, to, value);
    }

    /// The next call that the caller must send to the token before `take`; empty if there is none.
    function approvalFor(address local, bool unique, uint256 value)
        internal view returns (bytes memory)
    {
        if (unique) {
            try IERC721(local).ownerOf(value) returns (address owner) {
                require(owner == msg.sender, "the sender does not own this item");
            } catch {
                revert("the token is no ERC-721, or lacks this item");
            }
            if (IERC721(local).isApprovedForAll(msg.sender, address(this))) return "";
            if (IERC721(local).getApproved(value) == address(this)) return "";
            return abi.encodeCall(IERC721.approve, (address(this), value));
        }
        try IERC20(local).allowance(msg.sender, address(this)) returns (uint256 allowed) {
            require(IERC20(local).balanceOf(msg.sender) >= value, "the sender has too few tokens");
            if (allowed >= value) return "";
            // Some tokens change an allowance only from or to zero.
            return abi.encodeCall(IERC20.approve, (address(this), allowed == 0 ? value : 0));
        } catch {
            revert("the token is no ERC-20");
        }
    }

    /// Returns how much has left the vault.
    function give(Token memory token, uint256 amount, address to) private returns (uint256) {
        uint256 kept = holding(token, address(this));
        if (token.unique) IERC721(token.origin).transferFrom(address(this), to, token.number);
        else IERC20(token.origin).safeTransfer(to, amount);
        return Math.saturatingSub(kept, holding(token, address(this)));
    }

    /// Pays back half, and undoes that. A shared fee shows only if the vault keeps a balance.
    function checkCanLeave(Token memory token, uint256 arrived) private {
        bytes4 result = trial(token, arrived - arrived / 2);
        // A token with whole units or a minimum refuses half.
        if (result != PayoutWorks.selector && result != PayoutDiffers.selector)
            result = trial(token, arrived);
        require(result == PayoutWorks.selector, "the token could not leave the vault");
    }

    function trial(Token memory token, uint256 amount) private returns (bytes4 result) {
        try this.tryPayout(token, amount, msg.sender) {} catch (bytes memory why) {
            result = bytes4(why);
        }
    }

    function holding(Token memory token, address owner) private view returns (uint256) {
        if (!token.unique) return IERC20(token.origin).balanceOf(owner);
        return IERC721(token.origin).ownerOf(token.number) == owner ? 1 : 0;
    }
}

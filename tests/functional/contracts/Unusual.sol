// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

/// An ERC-20 with the habits that real ones have. Tests switch between them.
contract Unusual {
    enum Habit {
        None, Pauses, Reverts, ReturnsFalse, MovesNothing, MovesLess, FeeOnTop, ReturnsNothing, Fee,
        SharesFee, OneWay, RoundsDown, WholeUnits
    }

    mapping(address => uint256) public balanceOf;
    mapping(address => mapping(address => uint256)) public allowance;
    uint256 private supply;
    Habit private habit;
    bytes private metadata;
    bytes private callback;
    bytes public callbackOutput;

    function mint(address to, uint256 amount) external {
        balanceOf[to] += amount;
        supply += amount;
    }

    function setHabit(Habit next) external {
        habit = next;
    }

    /// Each transfer then calls its caller with this input.
    function setCallback(bytes calldata input) external {
        callback = input;
    }

    function setMetadata(bytes calldata output) external {
        metadata = output;
    }

    /// Answers name(), symbol() and decimals() alike.
    fallback(bytes calldata) external returns (bytes memory) {
        require(metadata.length != 0);
        return metadata;
    }

    /// As USDT's: no output, and no change between two amounts.
    function approve(address spender, uint256 amount) external {
        require(amount == 0 || allowance[msg.sender][spender] == 0);
        allowance[msg.sender][spender] = amount;
    }

    function transfer(address to, uint256 amount) external returns (bool) {
        require(habit != Habit.OneWay);
        return move(msg.sender, to, amount);
    }

    function transferFrom(address from, address to, uint256 amount) external returns (bool) {
        allowance[from][msg.sender] -= amount;
        return move(from, to, amount);
    }

    function move(address from, address to, uint256 amount) private returns (bool) {
        require(habit != Habit.Pauses, "paused\n");
        require(habit != Habit.Reverts);
        require(habit != Habit.WholeUnits || amount % 100 == 0);
        if (habit == Habit.ReturnsFalse) return false;
        if (habit == Habit.MovesNothing) return true;
        if (habit == Habit.MovesLess) amount /= 2;
        if (habit == Habit.RoundsDown) amount -= 1;
        if (callback.length != 0) (, callbackOutput) = msg.sender.call(callback);
        balanceOf[from] -= habit == Habit.FeeOnTop ? amount + amount / 10 : amount;
        balanceOf[to] += habit == Habit.Fee ? amount - amount / 10 : amount;
        if (habit == Habit.SharesFee) {
            balanceOf[to] -= amount / 10;
            balanceOf[from] += amount / 10 * balanceOf[from] / supply;
            balanceOf[to] += amount / 10 * balanceOf[to] / supply;
        }
        if (habit == Habit.ReturnsNothing) assembly { return(0, 0) }
        return true;
    }
}

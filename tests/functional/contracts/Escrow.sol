// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.20;

interface IToken {
    function transferFrom(address from, address to, uint256 amount) external returns (bool);
    function transfer(address to, uint256 amount) external returns (bool);
}

interface ILinks {
    function agree(bytes32 bundle) external;
    function refuse(bytes calldata bundle) external;
    function retract(bytes32 bundle) external;
    function claim(bytes32 bundle) external returns (uint64 fate);
}

/// Holds a security until a bundle is decided, perhaps on another ledger. If the buyer has paid, it
/// goes to the buyer, otherwise back to the seller. The bundle must have a move of zero from here,
/// or it does not wait for this contract: buyers check that before they begin.
contract Escrow {
    ILinks private constant links = ILinks(0x000000000000000000000000486f6C6400000004);
    uint64 private constant committed = 4;

    struct Offer {
        address seller;
        address buyer;
        IToken security;
        uint256 amount;
    }
    mapping(bytes32 bundle => Offer) public offers;

    function offer(bytes32 bundle, address buyer, IToken security, uint256 amount) external {
        require(offers[bundle].seller == address(0), "there is an offer");
        offers[bundle] = Offer(msg.sender, buyer, security, amount);
        links.agree(bundle);
        require(security.transferFrom(msg.sender, address(this), amount), "not paid in");
    }

    /// For any account, once the bundle is decided.
    function settle(bytes32 bundle) public {
        Offer memory it = offers[bundle];
        require(it.seller != address(0), "no such offer");
        uint64 fate = links.claim(bundle);
        require(fate != 0, "it is not decided");
        delete offers[bundle];
        address to = fate == committed ? it.buyer : it.seller;
        require(it.security.transfer(to, it.amount), "not paid out");
    }

    /// For the seller, as long as the buyer's payment does not wait for this yet.
    function withdraw(bytes calldata moves) external {
        bytes32 bundle = sha256(moves);
        require(offers[bundle].seller == msg.sender, "not the seller");
        links.refuse(moves);
        settle(bundle);
    }

    /// The same for a seller who has only the bundle's name. Needs rules 8.
    function retract(bytes32 bundle) external {
        require(offers[bundle].seller == msg.sender, "not the seller");
        links.retract(bundle);
        settle(bundle);
    }
}

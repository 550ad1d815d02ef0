// The signatures of the links contract's functions, for callers and for the contract.
#pragma once

#include <string_view>

namespace holdfast::ledger {

inline constexpr std::string_view
    admit_signature = "admit(bytes,uint256)",
    follow_signature = "follow(bytes32,bytes)", agree_signature = "agree(bytes32)",
    refuse_signature = "refuse(bytes)", retract_signature = "retract(bytes32)",
    claim_signature = "claim(bytes32)", begin_signature = "begin(bytes)",
    prepare_signature = "prepare(bytes,bytes)", vote_signature = "vote(bytes32,bytes,bytes)",
    cancel_signature = "cancel(bytes)", finish_signature = "finish(bytes,bytes)",
    acknowledge_signature = "acknowledge(bytes32,bytes,bytes)", forget_signature = "forget(bytes)",
    send_signature = "send(bytes32,address,uint256)", fate_of_signature = "fateOf(bytes32)",
    balance_of_signature = "balanceOf(bytes32,address)", supply_of_signature = "supplyOf(bytes32)",
    money_with_signature = "moneyWith(bytes32,bytes32)", link_of_signature = "linkOf(bytes32)",
    spread_signature = "spread(bytes,bytes)", home_of_signature = "homeOf(address)",
    adopt_signature = "adopt(uint64,uint64,bytes)",
    repay_signature = "repay(bytes32,bytes32,uint64,uint256)",
    release_signature = "release(bytes32,bytes32,uint64,address,uint256,bytes)",
    reopen_signature = "reopen(bytes32,uint64,bytes32,bytes32,bytes)";

}  // namespace holdfast::ledger

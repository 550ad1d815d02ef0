// The signatures of the links contract's functions, for callers and for the contract.
#pragma once

#include <string_view>

namespace holdfast::ledger {

inline constexpr std::string_view admit_signature = "admit(bytes,uint256)";
inline constexpr std::string_view follow_signature = "follow(bytes32,bytes)";
inline constexpr std::string_view follow_all_signature = "followAll(bytes32,bytes)";
inline constexpr std::string_view agree_signature = "agree(bytes32)";
inline constexpr std::string_view refuse_signature = "refuse(bytes)";
inline constexpr std::string_view retract_signature = "retract(bytes32)";
inline constexpr std::string_view claim_signature = "claim(bytes32)";
inline constexpr std::string_view begin_signature = "begin(bytes)";
inline constexpr std::string_view prepare_signature = "prepare(bytes,bytes)";
inline constexpr std::string_view vote_signature = "vote(bytes32,bytes,bytes)";
inline constexpr std::string_view cancel_signature = "cancel(bytes)";
inline constexpr std::string_view finish_signature = "finish(bytes,bytes)";
inline constexpr std::string_view acknowledge_signature = "acknowledge(bytes32,bytes,bytes)";
inline constexpr std::string_view forget_signature = "forget(bytes)";
inline constexpr std::string_view send_signature = "send(bytes32,address,uint256)";
inline constexpr std::string_view status_of_signature = "fateOf(bytes32)";
inline constexpr std::string_view balance_of_signature = "balanceOf(bytes32,address)";
inline constexpr std::string_view supply_of_signature = "supplyOf(bytes32)";
inline constexpr std::string_view money_with_signature = "moneyWith(bytes32,bytes32)";
inline constexpr std::string_view link_of_signature = "linkOf(bytes32)";
inline constexpr std::string_view spread_signature = "spread(bytes,bytes)";
inline constexpr std::string_view home_of_signature = "homeOf(address)";
inline constexpr std::string_view adopt_signature = "adopt(uint64,uint64,bytes)";
inline constexpr std::string_view repay_signature = "repay(bytes32,bytes32,uint64,uint256)";
inline constexpr std::string_view release_signature =
    "release(bytes32,bytes32,uint64,address,uint256,bytes)";
inline constexpr std::string_view release_list_signature =
    "releaseList(bytes32,uint64,bytes,bytes)";
inline constexpr std::string_view reopen_signature = "reopen(bytes32,uint64,bytes32,bytes32,bytes)";
inline constexpr std::string_view arrival_of_signature =
    "arrivalOf(bytes32,address,address,uint64)";
inline constexpr std::string_view issue_signature = "issue(bytes32,bool,address,uint256)";
inline constexpr std::string_view redeem_signature = "redeem(bytes32,bool,address,uint256)";
inline constexpr std::string_view describe_signature = "describe(bytes32,address,bytes32,bool)";
inline constexpr std::string_view approve_asset_signature = "approve(bytes32,address,uint256)";
inline constexpr std::string_view send_from_signature = "sendFrom(bytes32,address,address,uint256)";
inline constexpr std::string_view allowance_signature = "allowance(bytes32,address,address)";
inline constexpr std::string_view description_of_signature = "descriptionOf(bytes32)";
inline constexpr std::string_view this_ledger_signature = "thisLedger()";
inline constexpr std::string_view assets_of_signature = "assetsOf(address,bool,uint64)";
inline constexpr std::string_view assets_with_signature = "assetsWith(bytes32,bool,uint64)";
inline constexpr std::string_view install_signature = "install(bytes)";

}  // namespace holdfast::ledger

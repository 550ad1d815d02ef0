// The part of the validators contract about reports of silent members. From rules 4 on.
//
// Slots by area: 7 by id: {silent since: time, height; number of reports}; 8 index 0: field 0 the
// number of reports about all members; index n: report n {condition, id, height}.
#pragma once

#include "chain/members/fault_report.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

///   report(uint64 id, uint64 condition, uint64 number, bytes voices)
///                                   condition 1: it is silent, 2: it is back; number: how many
///                                   reports about it came before; voices: {signer, Ed25519
///                                   signature} of a quorum, 72 bytes each, by ascending signer
///   faults() view returns (Fault[])  the newest first, `faults_shown_max` at most
///   struct Fault { uint64 id; uint64 condition; uint64 height; }
///   event FaultReported(uint64 indexed id, uint64 indexed condition, uint64 number, uint64 voices)
inline constexpr std::string_view report_signature = "report(uint64,uint64,uint64,bytes)";
inline constexpr std::string_view faults_signature = "faults()";
Bytes encode_report(const chain::FaultReport& report,
                    std::span<const chain::MemberSignature> signatures);
Bytes encode_faults_call();
inline constexpr uint64_t faults_shown_max = 64;

/// What was reported about a member.
struct MemberFaults {
    uint64_t reports = 0;
    Height silent_since;  ///< 0: it is not reported as silent
    uint64_t silent_since_s = 0;
    /// `now`: the time of the block, in seconds.
    [[nodiscard]] bool is_silent_for(uint64_t seconds, uint64_t now) const {
        return silent_since != Height{} && now >= silent_since_s + seconds;
    }
};
Hash32 member_faults_slot(NodeId id);
MemberFaults decode_member_faults(const U256& slot);

struct Fault {
    NodeId about;
    chain::Reachability condition = chain::Reachability::silent;
    Height height;
};
/// Null: not the contract's answer.
std::optional<std::vector<Fault>> read_faults(ByteView response);

/// The contract's part of `report`. `signatures`: the call's last argument.
Reason take_report(Storage& storage, const Rules& rules, const chain::MemberSet& members,
                   const chain::FaultReport& report, ByteView signatures);
Bytes list_faults(Storage& storage);

}  // namespace holdfast::ledger

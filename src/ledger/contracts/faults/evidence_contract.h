// The faults contract: proof that a member lied, and the punishment. Any account may send a proof.
// The ledger checks it itself, with the voting key that it has stored for the member.
#pragma once

#include "chain/members/statement.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

///   accuse(bytes evidence)          `evidence` in the encoding of chain::encode
///   wasProven(uint64 id, uint64 epoch, uint64 view) view returns (bool)
///   guilts(uint64 id) view returns (uint64)
///   event Guilty(uint64 indexed id, address indexed accuser, uint64 epoch, uint64 view,
///                uint64 guilts)
/// A member is punished once for each view, however many statements prove the lie. With poa, it
/// leaves at the end of the epoch. With stakes, it is slashed and jailed, and after `guiltsMax`
/// lies excluded permanently (slashing.h). Former members can be accused too, up to
/// `evidenceEpochsMax` epochs after the lie. A false, late or repeated accusation reverts. It costs
/// its sender contract_gas::call, the slots read, and twice contract_gas::signature if these were
/// checked.
Bytes encode_accuse(const chain::Evidence& evidence);
Bytes encode_was_proven_call(NodeId id, uint64_t epoch, uint64_t view);
Bytes encode_offences_call(NodeId id);

/// Not zero if the lie was proven.
Hash32 offence_slot(NodeId id, uint64_t epoch, uint64_t view);

RunResult call_faults(Host& host, const NativeCall& call, const Rules& rules);

}  // namespace holdfast::ledger

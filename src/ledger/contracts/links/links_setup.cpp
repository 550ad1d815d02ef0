// The calls that are no step of a bundle: admitting and following ledgers, and operators' votes.
#include "ledger/contracts/links/links_contract.h"
#include "ledger/contracts/links/links_homes.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view admitted_event = "LedgerAdmitted(bytes32,uint64,uint256)";

}  // namespace

using links::argument_bytes_max;
using links::malformed;

Reason Links::on_admit(abi::Decoder& in) {
    in.expect(2 * abi::word_bytes);
    const U256 allowance = in.number();
    const ByteView genesis = in.bytes(argument_bytes_max);
    if (!in.done()) return malformed;
    Hash32 ledger;
    if (const Reason why = admit_ledger(store_, rules_, genesis, ledger)) return why;
    if (ledger == here_) return "that is this ledger";
    if (!allowance.is_zero()) {
        const U256 steward = store_.storage().read(steward_slot());
        if (steward.is_zero() || Hash32{steward.to_big_endian()} != abi::word_of(caller_))
            return "only whom genesis names may allow that";
        if (const Reason why = accounts_.allow(ledger, allowance)) return why;
    }
    store_.storage().emit(admitted_event, ledger, {}, to_bytes(allowance.to_big_endian()));
    return std::nullopt;
}

Reason Links::on_follow(abi::Decoder& in) {
    const Hash32 ledger = in.hash();
    in.expect(2 * abi::word_bytes);
    const ByteView step = in.bytes(argument_bytes_max);
    return in.done() ? follow_ledger(store_, rules_, ledger, step) : malformed;
}

Reason Links::on_follow_all(abi::Decoder& in) {
    if (!rules_.set.follows_in_batches()) return unknown_function;
    const Hash32 ledger = in.hash();
    in.expect(2 * abi::word_bytes);
    const ByteView steps = in.bytes(argument_bytes_max);
    return in.done() ? follow_steps(store_, rules_, ledger, steps) : malformed;
}

Reason Links::on_spread(abi::Decoder& in) {
    in.expect(2 * abi::word_bytes);
    const uint64_t second = in.number64();
    const ByteView decision = in.bytes(argument_bytes_max);
    const ByteView approvals = in.bytes(argument_bytes_max);
    if (!in.done() || second != 2 * abi::word_bytes + abi::size_of_bytes(decision.size()))
        return malformed;
    return decide_spread(store_, accounts_, rules_, decision, approvals);
}

// The ledger counts votes in whole blocks, so nothing is left to do here.
Reason Links::on_adopt(abi::Decoder& in) {
    if (!rules_.set.accepts_votes()) return unknown_function;
    in.number64();
    in.number64();
    in.expect(3 * abi::word_bytes);
    in.bytes(argument_bytes_max);
    return in.done() ? std::nullopt : Reason(malformed);
}

}  // namespace holdfast::ledger

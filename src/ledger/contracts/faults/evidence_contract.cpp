// Checks accusations, and applies the rule of the policy.
//
// Slots by area: 1 {id in place of the 7 bytes, epoch, view}: 1 if proven; 2 by id: number of lies.
#include "ledger/contracts/faults/evidence_contract.h"

#include "ledger/contracts/policy/policy_poa.h"
#include "ledger/contracts/staking/slashing.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view accuse_signature = "accuse(bytes)";
constexpr std::string_view was_proven_signature = "wasProven(uint64,uint64,uint64)";
constexpr std::string_view offences_signature = "guilts(uint64)";
constexpr std::string_view offence_event = "Guilty(uint64,address,uint64,uint64,uint64)";
constexpr uint8_t offence_area = 1, offence_count_area = 2;

class Faults {
  public:
    Faults(Host& host, Meter& meter, const NativeCall& call, const Rules& rules)
        : storage_(host, meter, faults_address()), caller_(call.caller), rules_(rules) {}

    static std::span<const Method<Faults>> methods() {
        static constexpr Method<Faults> all[] = {
            {accuse_signature, false, &Faults::on_accuse},
            {was_proven_signature, false, &Faults::on_was_proven},
            {offences_signature, false, &Faults::on_offences},
        };
        return all;
    }
    Bytes output;

  private:
    Reason on_accuse(abi::Decoder& in);
    Reason on_was_proven(abi::Decoder& in);
    Reason on_offences(abi::Decoder& in);
    Reason verify(const chain::Evidence& evidence);
    void punish(NodeId id, uint64_t offence_epoch, uint64_t offences);

    Storage storage_;
    Address caller_;
    const Rules& rules_;
};

Reason Faults::verify(const chain::Evidence& evidence) {
    const chain::Statement& offence = evidence.first.statement;
    const uint64_t epoch = rules_.epoch_of(storage_.host().block().number);
    if (offence.epoch > epoch) return "the epoch has not begun";
    if (epoch - offence.epoch > rules_.bft.evidence_epochs_max) return "too long ago";
    if (!storage_.read(offence_slot(evidence.offender, offence.epoch, offence.view)).is_zero())
        return "proven before";
    const auto key = ValidatorsStore(storage_.host(), storage_.meter())
                         .voting_key(rules_, evidence.offender, offence.epoch);
    if (!key) return "never was a member";
    storage_.meter().charge(2 * contract_gas::signature);
    if (storage_.out_of_gas()) return std::nullopt;  // no expensive check without gas
    const Status status = chain::verify_evidence(evidence, *key, rules_.genesis);
    if (status) return std::nullopt;
    return status.error().code == chain::errc::evidence_no_conflict ? "no contradiction"
                                                                    : "not signed by the accused";
}

void Faults::punish(NodeId id, uint64_t offence_epoch, uint64_t offences) {
    Host& host = storage_.host();
    if (rules_.has_stakes()) {
        StakingStore staking(host, storage_.meter());
        punish_candidate(staking, rules_, id, offence_epoch, offences, caller_);
        return;
    }
    ValidatorsStore validators(host, storage_.meter());
    if (validators.is_member(id)) remove_offender(validators, id);
}

Reason Faults::on_accuse(abi::Decoder& in) {
    in.expect(abi::word_bytes);
    const ByteView bytes = in.bytes(chain::evidence_bytes);
    if (!in.done()) return "malformed arguments";
    const auto evidence = chain::decode_evidence(bytes);
    if (!evidence) return "malformed evidence";
    if (const Reason why = verify(*evidence)) return why;
    if (storage_.out_of_gas()) return std::nullopt;

    const NodeId id = evidence->offender;
    const chain::Statement& offence = evidence->first.statement;
    const Hash32 count_slot = slot_key(offence_count_area, id.value, 0);
    const uint64_t offences = storage_.read(count_slot).low64() + 1;
    storage_.write(offence_slot(id, offence.epoch, offence.view), 1);
    storage_.write(count_slot, offences);
    storage_.emit(offence_event, abi::word_of(id.value), abi::word_of(caller_),
                  abi::Encoder().word(offence.epoch).word(offence.view).word(offences).take());
    punish(id, offence.epoch, offences);
    return std::nullopt;
}

Reason Faults::on_was_proven(abi::Decoder& in) {
    const NodeId id(in.number64());
    const uint64_t epoch = in.number64(), view = in.number64();
    if (!in.done()) return "malformed arguments";
    output = abi::Encoder().word(storage_.read(offence_slot(id, epoch, view))).take();
    return std::nullopt;
}

Reason Faults::on_offences(abi::Decoder& in) {
    const NodeId id(in.number64());
    if (!in.done()) return "malformed arguments";
    output = abi::Encoder().word(storage_.read(slot_key(offence_count_area, id.value, 0))).take();
    return std::nullopt;
}

}  // namespace

Bytes encode_accuse(const chain::Evidence& evidence) {
    return abi::call_to(accuse_signature)
        .word(abi::word_bytes)
        .bytes(chain::encode(evidence))
        .take();
}

Bytes encode_was_proven_call(NodeId id, uint64_t epoch, uint64_t view) {
    return abi::call_to(was_proven_signature).word(id.value).word(epoch).word(view).take();
}

Bytes encode_offences_call(NodeId id) {
    return abi::call_to(offences_signature).word(id.value).take();
}

RunResult call_faults(Host& host, const NativeCall& call, const Rules& rules) {
    return run_contract<Faults>(host, faults_address(), call, rules);
}

// {area, 7 zero bytes, id, epoch, view}
Hash32 offence_slot(NodeId id, uint64_t epoch, uint64_t view) {
    Hash32 key = slot_key(offence_area, id.value, epoch, 0);
    for (size_t i = 0; i < 8; ++i) key.bytes[24 + i] = static_cast<uint8_t>(view >> (56 - 8 * i));
    return key;
}

}  // namespace holdfast::ledger

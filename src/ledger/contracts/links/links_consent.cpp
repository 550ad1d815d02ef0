// How an account gives its consent to a bundle, takes it back, and learns the result.
#include "crypto/hash.h"
#include "ledger/contracts/links/links_contract.h"

namespace holdfast::ledger {

using chain::BundleStatus;
using links::argument_bytes_max;
using links::malformed;

bool Links::has_consent(const BundleContext& it, const Address& payer) {
    const bool is_implied =
        payer == caller_ && (is_coordinator(it) || !rules_.set.protects_relayers());
    return (is_implied || store_.consent(it.name, payer) == Consent::given) && can_pay(payer);
}

Reason Links::on_agree(abi::Decoder& in) {
    const Hash32 bundle = in.hash();
    if (!in.done()) return malformed;
    const bool is_over = store_.consent(bundle, caller_) > Consent::given;
    if (is_over || store_.status(bundle).status != BundleStatus::unknown) return "too late";
    store_.put_consent(bundle, caller_, Consent::given);
    return std::nullopt;
}

Reason Links::on_claim(abi::Decoder& in) {
    const Hash32 bundle = in.hash();
    if (!in.done()) return malformed;
    const Consent consent = store_.consent(bundle, caller_);
    const bool is_over = consent > Consent::given;
    if (is_over) store_.put_consent(bundle, caller_, Consent::none);
    output = abi::Encoder().word(is_over ? static_cast<uint64_t>(consent) : 0).take();
    return std::nullopt;
}

// A consent that outlives the bundle's end was for no move of it.
Reason Links::retract(const Hash32& bundle) {
    if (store_.consent(bundle, caller_) != Consent::given) return std::nullopt;
    const BundleStatus status = store_.status(bundle).visible_state();
    if (status == BundleStatus::preparing || status == BundleStatus::held) return "too late";
    store_.put_consent(bundle, caller_, Consent::refused);
    return std::nullopt;
}

Reason Links::on_retract(abi::Decoder& in) {
    if (!rules_.set.ends_consents()) return unknown_function;
    const Hash32 bundle = in.hash();
    return in.done() ? retract(bundle) : malformed;
}

// Contracts from before rules 8 know only this way to end their consent.
Reason Links::on_refuse(abi::Decoder& in) {
    in.expect(abi::word_bytes);
    const ByteView bundle = in.bytes(argument_bytes_max);
    if (!in.done()) return malformed;
    const Reason why = refuse(bundle);
    if (!rules_.set.ends_consents()) return why;
    const Hash32 name = crypto::sha256(bundle);
    return store_.consent(name, caller_) == Consent::given ? retract(name) : why;
}

Reason Links::refuse(ByteView bundle) {
    BundleContext it;
    if (const Reason why = look_up(bundle, it)) return why;
    if (it.record.status == BundleStatus::refused) return std::nullopt;
    if (is_coordinator(it) || it.record.status != BundleStatus::unknown) return "too late";
    if (!takes_from_caller(it.bundle)) return "it takes nothing from the caller";
    if (now() < it.bundle.deadline)
        decide(it, BundleStatus::refused);
    else if (store_.consent(it.name, caller_) == Consent::given)  // it can no longer be held
        store_.put_consent(it.name, caller_, Consent::refused);
    return std::nullopt;
}

}  // namespace holdfast::ledger

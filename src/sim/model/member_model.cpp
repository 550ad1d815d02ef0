// What all policies share: accusations, reports, changes of keys, and the archive.
#include "sim/model/member_model.h"

#include "base/codec.h"
#include "crypto/hash.h"
#include "ledger/contracts/contract.h"
#include "sim/model/bft_model.h"
#include "sim/plan/fixture.h"

namespace holdfast::sim {

bool is_call_of(ByteView data, std::string_view signature) {
    return data.size() >= 4 &&
           std::ranges::equal(data.first(4), crypto::keccak256(view_of(signature)).view().first(4));
}

U256 word_at(ByteView data, size_t index) {
    const size_t from = 4 + 32 * index;
    if (data.size() < from + 32) return {};
    return U256::from_big_endian(data.subspan(from, 32)).value_or(U256{});
}

MemberModel::MemberModel(const chain::Genesis& genesis)
    : genesis_(genesis), genesis_hash_(chain::genesis_hash(genesis)) {
    Weights weights;
    for (const chain::Member& member : genesis.members.members)
        weights.emplace(member.id, member.weight);
    set_weights(std::move(weights));
}

uint64_t MemberModel::epoch_of(Height height) const {
    return (height.value - 1) / genesis_.bft.epoch_blocks;
}

void MemberModel::set_weights(Weights weights) {
    weights_ = std::move(weights);
    for (const auto& [id, weight] : weights_) ever_members_.insert(id);
}

bool MemberModel::was_proven(const chain::Evidence& evidence) const {
    const chain::Statement& offence = evidence.first.statement;
    return proven_.contains({evidence.offender, offence.epoch, offence.view});
}

bool MemberModel::is_too_old(const chain::Evidence& evidence, Height height) const {
    return evidence.first.statement.epoch + genesis_.bft.evidence_epochs_max < epoch_of(height);
}

MemberModel::Effect MemberModel::call(const Call& call) {
    if (call.to == ledger::faults_address()) return accuse(call);
    constexpr uint64_t archive_rules = 4;
    if (call.to == ledger::validators_address()) {
        if (call.rules >= archive_rules && is_call_of(call.data, "placePieces()"))
            return {.success = place(call), .paid = {}};
        if (call.rules >= archive_rules &&
            is_call_of(call.data, "sealRange(uint64,uint64,uint64,bytes32,bytes)"))
            return seal(call);
        if (call.rules >= archive_rules && is_call_of(call.data, "setRoom(uint64,uint64)"))
            return set_capacity(call);
        if (is_call_of(call.data, "report(uint64,uint64,uint64,bytes)")) return apply_report(call);
        if (is_call_of(call.data, "changeKeys(uint64,bytes32,bytes32,bytes)"))
            return change_keys(call);
    }
    return call_members(call);
}

// No node here names a key that it lacks, or one that was used before.
MemberModel::Effect MemberModel::change_keys(const Call& call) {
    constexpr uint64_t first_rules = 4;
    const NodeId id(word_at(call.data, 0).low64());
    if (call.rules < first_rules || !may_change(id, call.from)) return {};
    keys_[id][epoch_of(call.height) + 1] = {word_at(call.data, 1).to_big_endian()};
    on_new_keys(id, call);
    return {.success = true, .paid = {}};
}

void MemberModel::keep_keys(uint64_t epoch) {
    for (auto& [id, keys] : keys_)
        if (auto next = keys.extract(epoch + 1)) {
            next.key() = epoch + 2;
            keys.insert(std::move(next));
        }
}

crypto::NodePublicKey MemberModel::key_in(NodeId id, uint64_t epoch) const {
    const auto later = keys_.find(id);
    if (later == keys_.end()) return member(id).voting_key;
    const auto next = later->second.upper_bound(epoch);
    return next == later->second.begin() ? member(id).voting_key : std::prev(next)->second;
}

MemberModel::Effect MemberModel::apply_report(const Call& call) {
    const NodeId about(word_at(call.data, 0).low64());
    const uint64_t condition = word_at(call.data, 1).low64(),
                   number = word_at(call.data, 2).low64();
    FaultHistory& history = fault_histories_[about];
    if (!weights_.contains(about) || number != history.reports ||
        history.is_silent == (condition == 1))
        return {};
    ByteWriter body;
    body.ordinal(about);
    body.u8(static_cast<uint8_t>(condition));
    body.u64(number);
    const Bytes signed_bytes = crypto::signing_bytes("fault report", genesis_hash_, 0, body.take());
    if (!is_quorum(signed_bytes, call, 4, about)) return {};
    history = {.reports = number + 1, .is_silent = condition == 1, .since_s = call.time_s};
    return {.success = true, .paid = {}};
}

bool MemberModel::is_quorum(ByteView signed_bytes, const Call& call, size_t words,
                            NodeId but) const {
    ByteReader in(call.data.subspan(std::min(4 + (words + 1) * 32, call.data.size())));
    std::set<NodeId> signers;
    uint64_t weight = 0, whole = 0;
    for (uint64_t left = word_at(call.data, words).low64() / 72; left > 0; --left) {
        const auto signer = in.ordinal<NodeId>();
        const auto signature = in.fixed<crypto::NodeSignature>();
        if (!weights_.contains(signer) || signer == but || !signers.insert(signer).second ||
            !crypto::verify(key_in(signer, epoch_of(call.height)), signed_bytes, signature))
            return false;
        weight += weights_.at(signer);
    }
    for (const auto& [id, one] : weights_) whole += one;
    return 3 * weight > 2 * whole;
}

MemberModel::Effect MemberModel::seal(const Call& call) {
    const uint64_t number = word_at(call.data, 0).low64(), from = word_at(call.data, 1).low64(),
                   upto = word_at(call.data, 2).low64();
    ByteWriter body;
    for (const uint64_t one : {number, from, upto}) body.u64(one);
    body.raw(word_at(call.data, 3).to_big_endian());
    const Bytes signed_bytes = crypto::signing_bytes("sealed range", genesis_hash_, 0, body.take());
    const bool follows =
        number == ranges_ && from != 0 && (number == 0 || from == sealed_upto_ + 1);
    if (!follows || upto < from || upto >= call.height.value || !is_quorum(signed_bytes, call, 5))
        return {};
    ++ranges_;
    sealed_upto_ = upto;
    place(call);
    return {.success = true, .paid = {}};
}

MemberModel::Effect MemberModel::set_capacity(const Call& call) {
    constexpr uint64_t gigabytes_each = 8, weight_max = 4096;
    const NodeId id(word_at(call.data, 0).low64());
    if (!may_act_for(id, call.from)) return {};
    const uint64_t gigabytes = word_at(call.data, 1).low64();
    capacities_[id] = std::min((gigabytes + gigabytes_each - 1) / gigabytes_each, weight_max);
    return {.success = true, .paid = {}};
}

// No operator here names the zone of a machine.
bool MemberModel::place(const Call& call) {
    constexpr uint64_t weight_usual = 128;
    std::map<NodeId, uint64_t> keepers;
    for (const auto& [id, weight] : weights_) {
        const FaultHistory& history = fault_histories_[id];
        if (!history.is_silent ||
            call.time_s < history.since_s + genesis_.parameters.archive_timeout_s)
            keepers.emplace(id, capacities_.contains(id) ? capacities_.at(id) : weight_usual);
    }
    return std::exchange(keepers_, keepers) != keepers;
}

bool MemberModel::proves(const chain::Evidence& evidence) const {
    if (!contradict(evidence.first.statement, evidence.second.statement)) return false;
    const crypto::NodePublicKey key = key_in(evidence.offender, evidence.first.statement.epoch);
    return is_signed_by(key, genesis_hash_, evidence.first) &&
           is_signed_by(key, genesis_hash_, evidence.second);
}

MemberModel::Effect MemberModel::accuse(const Call& call) {
    constexpr size_t head_bytes = 4 + 2 * 32;  // selector, offset, length
    if (!is_call_of(call.data, "accuse(bytes)") || call.data.size() <= head_bytes) return {};
    const size_t bytes = word_at(call.data, 1).low64();
    if (bytes > call.data.size() - head_bytes) return {};
    const auto evidence = chain::decode_evidence(call.data.subspan(head_bytes, bytes));
    if (!evidence || evidence->first.statement.epoch > epoch_of(call.height) ||
        is_too_old(*evidence, call.height) || was_proven(*evidence) ||
        !ever_members_.contains(evidence->offender) || !proves(*evidence))
        return {};
    const chain::Statement& offence = evidence->first.statement;
    proven_.insert({evidence->offender, offence.epoch, offence.view});
    ++offences_[evidence->offender];
    return punish(evidence->offender, offence.epoch, call);
}

std::unique_ptr<MemberModel> make_member_model(const chain::Genesis& genesis) {
    return genesis.bft.policy == chain::Policy::poa ? make_vote_model(genesis)
                                                    : make_stake_model(genesis);
}

}  // namespace holdfast::sim

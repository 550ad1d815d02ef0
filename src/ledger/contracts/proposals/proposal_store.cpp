// A deadline, a recovery or a change of members writes nothing here: their effect is computed when
// a proposal is read. So no block has work that no transaction pays for.
#include "ledger/contracts/proposals/proposal_store.h"

#include "chain/members/approval.h"
#include "crypto/hash.h"
#include "ledger/contracts/members/operators.h"
#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {
namespace {

namespace proposals_area {
constexpr uint8_t totals = 1, number = 2, opening = 3, outcome = 4, response = 5, responder = 6,
                  place = 7, own = 8, passed = 9, decision = 10;
}  // namespace proposals_area
constexpr uint16_t joined_proposal_field = 1;

constexpr std::string_view proposal_opened_event = "Proposed(bytes32,address,uint64,uint64)";
constexpr std::string_view proposal_response_event = "Answered(bytes32,address,uint64,uint64)";
constexpr std::string_view proposal_closed_event = "Closed(bytes32,uint64,string)";

Hash32 proposal_count_slot() {
    return slot_key(proposals_area::totals, 0, 0);
}
Hash32 response_slot(uint64_t number, const Address& account) {
    return account_slot_key(proposals_area::response, account, number, 0);
}
Hash32 responder_slot(uint64_t number, uint64_t index) {
    return slot_key(proposals_area::responder, number, index, 0);
}
Hash32 proposal_place_slot(const Address& proposer, uint64_t index) {
    return account_slot_key(proposals_area::place, proposer, index, 0);
}
Hash32 own_change_slot(const Address& account, const chain::ProposedChange& change,
                       uint16_t field = 0) {
    Bytes both = chain::encode_change(change);
    append(both, account.view());
    return hashed_slot(proposals_area::own, crypto::keccak256(both), field);
}
Hash32 passed_change_slot(const chain::ProposedChange& change) {
    return hashed_slot(proposals_area::passed, crypto::keccak256(chain::encode_change(change)));
}

}  // namespace

Hash32 adopted_rules_slot() {
    return slot_key(proposals_area::totals, 0, 1);
}

Hash32 proposed_decision_slot(uint64_t decision) {
    return slot_key(proposals_area::decision, decision, 0);
}

ProposalStore::ProposalStore(Host& host, Meter& meter, const Rules& rules)
    : storage_(host, meter, proposals_address()),
      rules_(rules),
      now_{.height = host.block().number, .time_s = host.block().timestamp},
      members_(with_present_operators(host, ValidatorsStore(host, meter).members())),
      operators_(chain::operators_of(members_)) {}

Bytes ProposalStore::read_bytes(uint8_t area, uint64_t number) {
    const size_t size =
        std::min<uint64_t>(number_in(slot_key(area, number, 0)), chain::proposal_bytes_max);
    Bytes bytes;
    for (uint16_t field = 1; bytes.size() < size; ++field)
        append(bytes, storage_.read(slot_key(area, number, field)).to_big_endian());
    bytes.resize(size);
    return bytes;
}

void ProposalStore::write_bytes(uint8_t area, uint64_t number, ByteView bytes) {
    storage_.write(slot_key(area, number, 0), bytes.size());
    for (uint16_t field = 1; !bytes.empty(); ++field) {
        const ByteView part = bytes.first(std::min(bytes.size(), abi::word_bytes));
        Hash32 word;
        std::ranges::copy(part, word.bytes.begin());
        storage_.write(slot_key(area, number, field), number_of_bytes(word.view()));
        bytes = bytes.subspan(part.size());
    }
}

uint64_t ProposalStore::count() {
    return number_in(proposal_count_slot());
}

ProposalState ProposalStore::state_without_outcome(const ProposalRecord& record) {
    const chain::Proposal& proposal = record.proposal;
    if (now_.time_s >= proposal.deadline_s) return ProposalState::expired;
    if (proposal.instance != rules_.genesis) return ProposalState::voided;
    if (record.number <= number_in(passed_change_slot(proposal.change)))
        return ProposalState::superseded;
    return operators_.contains(proposal.proposer) ? ProposalState::open : ProposalState::suspended;
}

std::optional<ProposalRecord> ProposalStore::at(uint64_t number) {
    if (number == 0) return std::nullopt;
    Bytes stored = read_bytes(proposals_area::opening, number);
    append(stored, read_bytes(proposals_area::outcome, number));
    ByteReader in(stored);
    ProposalRecord record;
    record.number = number;
    in(record.proposal, record.opened);
    if (in.left() > 0) {
        in.one_of(record.state, ProposalState::passed, ProposalState::withdrawn);
        record.closed = in.read<BlockTime>();
        record.reason = in.text(reason_bytes_max);
        in(record.tally);
    }
    if (!in.finish()) return std::nullopt;
    record.id = record.proposal.id();
    if (!record.closed) record.state = state_without_outcome(record);
    return record;
}

std::optional<ProposalRecord> ProposalStore::find(const Hash32& id) {
    auto record = at(number_in(hashed_slot(proposals_area::number, id)));
    if (record && record->id != id) return std::nullopt;  // a slot's key has only the id's start
    return record;
}

std::optional<ProposalRecord> ProposalStore::open_in(const Hash32& slot) {
    auto record = at(number_in(slot));
    if (record && record->state != ProposalState::open) return std::nullopt;
    return record;
}

std::vector<ProposalRecord> ProposalStore::all_open() {
    std::map<uint64_t, ProposalRecord> by_number;
    if (count() == 0) return {};
    for (const Address& account : operators_)
        for (uint64_t index = 0; index < open_proposals_max; ++index)
            if (const auto record = open_in(proposal_place_slot(account, index)))
                by_number.emplace(record->number, *record);
    std::vector<ProposalRecord> all;
    all.reserve(by_number.size());
    for (auto& [number, record] : by_number) all.push_back(std::move(record));
    return all;
}

std::optional<ProposalRecord> ProposalStore::find_open(const Address& proposer,
                                                       const chain::ProposedChange& change) {
    return open_in(own_change_slot(proposer, change));
}

std::optional<ProposalRecord> ProposalStore::last_joined(const Address& account,
                                                         const chain::ProposedChange& change) {
    return at(number_in(own_change_slot(account, change, joined_proposal_field)));
}

void ProposalStore::set_joined(const Address& account, const ProposalRecord& record) {
    storage_.write(own_change_slot(account, record.proposal.change, joined_proposal_field),
                   record.number);
}

bool ProposalStore::has_passed(const chain::ProposedChange& change) {
    return number_in(passed_change_slot(change)) != 0;
}

std::optional<RecordedResponse> ProposalStore::response(uint64_t number, const Address& account) {
    const auto [counter, verdict, height, time_s] =
        storage_.read(response_slot(number, account)).limbs;
    if (verdict == 0) return std::nullopt;
    return RecordedResponse{.account = account,
                            .position = {counter, static_cast<chain::Verdict>(verdict)},
                            .at = {Height(height), time_s}};
}

std::map<Address, chain::Verdict> ProposalStore::verdicts(uint64_t number) {
    std::map<Address, chain::Verdict> all;
    for (const Address& account : operators_)
        if (const auto given = response(number, account)) all[account] = given->position.verdict;
    return all;
}

chain::ProposalTally ProposalStore::tally(const ProposalRecord& record) {
    return chain::tally_of(record.proposal.change, verdicts(record.number), members_, rules_.engine,
                           rules_.has_stakes());
}

void ProposalStore::complete(ProposalRecord& record) {
    const uint64_t responders = number_in(responder_slot(record.number, 0));
    // An operator can respond with ever new accounts, which must not hide the present ones.
    const bool is_flooded = rules_.set.replaces_operators() && responders > listed_responses_max;
    const uint64_t listed = is_flooded ? 0 : std::min<uint64_t>(responders, listed_responses_max);
    if (is_flooded)
        for (const Address& account : operators_)
            if (const auto given = response(record.number, account))
                record.responses.push_back(*given);
    for (uint64_t index = 1; index <= listed; ++index) {
        const Address account =
            address_of_slot(storage_.read(responder_slot(record.number, index)));
        if (const auto given = response(record.number, account)) record.responses.push_back(*given);
    }
    if (!record.closed) record.tally = tally(record);
    if (record.state != ProposalState::open) return;
    for (const Address& account : operators_) {
        const auto given = response(record.number, account);
        if (!given || given->position.verdict == chain::Verdict::withdraw)
            record.waiting.push_back(account);
    }
}

ProposalRecord ProposalStore::add(const chain::Proposal& proposal) {
    ProposalRecord record{
        .number = count() + 1, .id = proposal.id(), .proposal = proposal, .opened = now_};
    storage_.write(proposal_count_slot(), record.number);
    storage_.write(hashed_slot(proposals_area::number, record.id), record.number);
    ByteWriter out;
    out(proposal, now_);
    write_bytes(proposals_area::opening, record.number, out.take());
    storage_.emit(proposal_opened_event, record.id, abi::word_of(proposal.proposer),
                  abi::Encoder().word(record.number).word(proposal.deadline_s).take());
    return record;
}

bool ProposalStore::take_place(const ProposalRecord& record) {
    const chain::Proposal& proposal = record.proposal;
    for (uint64_t index = 0; index < open_proposals_max; ++index) {
        const Hash32 place = proposal_place_slot(proposal.proposer, index);
        if (open_in(place)) continue;
        storage_.write(place, record.number);
        storage_.write(own_change_slot(proposal.proposer, proposal.change), record.number);
        return true;
    }
    return false;
}

void ProposalStore::respond(const ProposalRecord& record, const Address& account,
                            const chain::Position& position) {
    const auto last = response(record.number, account);
    if (last && position <= last->position) return;
    if (!last) {
        const uint64_t index = number_in(responder_slot(record.number, 0)) + 1;
        storage_.write(responder_slot(record.number, 0), index);
        storage_.write(responder_slot(record.number, index), number_of_bytes(account.view()));
    }
    const auto verdict = static_cast<uint64_t>(position.verdict);
    storage_.write(response_slot(record.number, account),
                   U256(now_.time_s, now_.height.value, verdict, position.counter));
    storage_.emit(proposal_response_event, record.id, abi::word_of(account),
                  abi::Encoder().word(verdict).word(position.counter).take());
}

void ProposalStore::close(const ProposalRecord& record, ProposalState state,
                          std::string_view reason) {
    ByteWriter out;
    out(static_cast<uint8_t>(state), now_);
    out.text(reason);
    out(record.tally);
    write_bytes(proposals_area::outcome, record.number, out.take());
    if (state == ProposalState::passed)
        storage_.write(passed_change_slot(record.proposal.change), count());
    storage_.emit(proposal_closed_event, record.id, abi::word_of(static_cast<uint64_t>(state)),
                  abi::Encoder().word(abi::word_bytes).bytes(view_of(reason)).take());
}

}  // namespace holdfast::ledger

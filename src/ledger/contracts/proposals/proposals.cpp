// Encodes and decodes the calls.
#include "ledger/contracts/proposals/proposals.h"

#include <ranges>

#include "ledger/contracts/proposals/voting.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view submit_signature = "submit(bytes,bytes)";
constexpr std::string_view approve_change_signature = "approveChange(bytes)";
constexpr std::string_view proposal_signature = "proposal(bytes32)";
constexpr std::string_view instance_signature = "instance()";

constexpr size_t response_bytes = 74;
constexpr uint64_t submit_head_bytes = 2 * abi::word_bytes;

std::optional<Submission> read_submission(abi::Decoder& in) {
    in.expect(submit_head_bytes);
    const uint64_t responses_at = in.number64();
    const ByteView first = in.bytes(chain::proposal_bytes_max);
    ByteReader responses(in.bytes(response_bytes * responses_at_once_max));
    auto proposal = decoded<chain::Proposal>(first);
    if (!in.done() || !proposal ||
        responses_at != submit_head_bytes + abi::size_of_bytes(first.size()))
        return std::nullopt;
    Submission submission{.proposal = *std::move(proposal), .responses = {}};
    while (responses.left() > 0 && !responses.failed())
        submission.responses.push_back(responses.read<chain::Response>());
    if (responses.failed()) return std::nullopt;
    return submission;
}

class ProposalsContract {
  public:
    ProposalsContract(Host& host, Meter& meter, const NativeCall& call, const Rules& rules)
        : store_(host, meter, rules), caller_(call.caller) {
        meter.charge(call.data.size() / abi::word_bytes * contract_gas::input_word);
    }

    static std::span<const Method<ProposalsContract>> methods() {
        static constexpr Method<ProposalsContract> all[] = {
            {submit_signature, false, &ProposalsContract::on_submit},
            {approve_change_signature, false, &ProposalsContract::on_approve_change},
            {proposal_signature, false, &ProposalsContract::on_proposal},
            {instance_signature, false, &ProposalsContract::on_instance},
        };
        return all;
    }
    Bytes output;

  private:
    /// Older rules could not decode a later kind.
    [[nodiscard]] bool is_known(const chain::ProposedChange& change) const {
        return store_.rules().set.replaces_operators() ||
               !std::holds_alternative<chain::ReplaceOperator>(change);
    }

    Reason on_submit(abi::Decoder& in) {
        if (store_.storage().out_of_gas()) return std::nullopt;  // no decoding without gas
        const auto submission = read_submission(in);
        if (!submission || !is_known(submission->proposal.change)) return "malformed arguments";
        return take_submission(store_, *submission);
    }

    Reason on_approve_change(abi::Decoder& in) {
        if (store_.storage().out_of_gas()) return std::nullopt;
        in.expect(abi::word_bytes);
        const auto change = chain::decode_change(in.bytes(chain::proposal_bytes_max));
        if (!in.done() || !change || !is_known(*change)) return "malformed arguments";
        return take_approval(store_, caller_, *change);
    }

    Reason on_proposal(abi::Decoder& in) {
        const Hash32 id = in.hash();
        if (!in.done()) return "malformed arguments";
        auto record = store_.find(id);
        if (record) store_.complete(*record);
        output =
            abi::Encoder().word(abi::word_bytes).bytes(record ? encoded(*record) : Bytes{}).take();
        return std::nullopt;
    }

    Reason on_instance(abi::Decoder& in) {
        if (!in.done()) return "malformed arguments";
        output = abi::Encoder().hash(store_.rules().ledger).hash(store_.rules().genesis).take();
        return std::nullopt;
    }

    ProposalStore store_;
    Address caller_;
};

}  // namespace

Address proposals_address() {
    return native_address(7);
}

Bytes encode_submit(const chain::Proposal& proposal, std::span<const chain::Response> responses) {
    const Bytes first = encoded(proposal);
    ByteWriter joined;
    for (const chain::Response& response : responses) joined(response);
    return abi::call_to(submit_signature)
        .word(submit_head_bytes)
        .word(submit_head_bytes + abi::size_of_bytes(first.size()))
        .bytes(first)
        .bytes(joined.take())
        .take();
}

Bytes encode_approve_change(const chain::ProposedChange& change) {
    return abi::call_to(approve_change_signature)
        .word(abi::word_bytes)
        .bytes(chain::encode_change(change))
        .take();
}

Bytes encode_proposal_call(const Hash32& id) {
    return abi::call_to(proposal_signature).hash(id).take();
}

Bytes encode_instance_call() {
    return abi::call_to(instance_signature).take();
}

std::optional<ProposalRecord> read_proposal_record(ByteView result) {
    abi::Decoder in(result);
    in.expect(abi::word_bytes);
    auto record = decoded<ProposalRecord>(in.bytes(result.size()));
    if (!in.done() || !record || record->id != record->proposal.id()) return std::nullopt;
    return *std::move(record);
}

std::optional<Hash32> read_proposal_id(std::span<const chain::Log> logs) {
    for (const chain::Log& log : logs | std::views::reverse)
        if (log.address == proposals_address() && log.topics.size() > 1) return log.topics[1];
    return std::nullopt;
}

std::optional<Submission> decode_submit(ByteView data) {
    if (data.size() < 4 || !equal(data.first(4), abi::selector(submit_signature)))
        return std::nullopt;
    abi::Decoder in(data.subspan(4));
    return read_submission(in);
}

RunResult call_proposals(Host& host, const NativeCall& call, const Rules& rules) {
    return run_contract<ProposalsContract>(host, proposals_address(), call, rules);
}

}  // namespace holdfast::ledger

// Records of other members that travel inside messages and transactions, so that the fuzzers of
// those do not open them. The first byte chooses the decoder.
#include <algorithm>
#include <array>

#include "archive/range.h"
#include "base/check.h"
#include "base/codec.h"
#include "chain/proposals/proposal.h"
#include "ledger/rules/rules_vote.h"
#include "memory_bound.h"
#include "node/shared/machine_report.h"

namespace holdfast::fuzz {
namespace {

void read_manifest(ByteView input) {
    if (const auto manifest = bounded(input, archive::decode_manifest))
        CHECK(equal(archive::encode(*manifest), input), "a manifest has one encoding");
}

void read_blocks(ByteView input) {
    const auto blocks = bounded(input, archive::decode_range);
    if (!blocks) return;
    for (const auto& [height, records] : *blocks) {
        (void)ledger::decode_receipts(records.receipts);
        if (const auto body = ledger::decode_body(records.body))
            CHECK(std::ranges::equal(ledger::body_hashes(records.body), *body, {}, {},
                                     [](const auto& transaction) { return transaction->hash; }),
                  "both readers of a body find the same transactions");
    }
}

void read_proposal(ByteView input) {
    const auto proposal = bounded(input, decoded<chain::Proposal>);
    if (!proposal) return;
    CHECK(input.size() <= chain::proposal_bytes_max, "no proposal is longer than its limit");
    CHECK(equal(encoded(*proposal), input), "a proposal has one encoding");
    const auto controls = [](const chain::Proposal& it) {
        return std::ranges::count_if(chain::proposal_text(it), [](char letter) {
            return static_cast<uint8_t>(letter) < ' ';
        });
    };
    chain::Proposal plain = *proposal;
    plain.change = chain::AdoptRules{};
    std::ranges::fill(plain.note, 'x');
    CHECK(controls(*proposal) == controls(plain), "no field adds a line to what operators sign");
}

void read_rules_vote(ByteView input) {
    if (const auto vote = bounded(input, ledger::decode_rules_vote))
        CHECK(equal(ledger::encode_rules_vote(*vote), input), "a vote has one encoding");
}

void read_machine_report(ByteView input) {
    if (const auto report = bounded(input, node::decode_machine_report))
        CHECK(node::decode_machine_report(*node::encode_machine_report(*report)) == report,
              "a report keeps its meaning");
}

constexpr std::array readers = {read_manifest, read_blocks, read_proposal, read_rules_vote,
                                read_machine_report};

}  // namespace
}  // namespace holdfast::fuzz

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    using holdfast::fuzz::readers;
    if (size > 0 && data[0] < readers.size()) readers[data[0]]({data + 1, size - 1});
    return 0;
}

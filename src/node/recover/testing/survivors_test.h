// The stores and journals that are left of a ledger, written by hand. A block is named by a letter.
#pragma once

#include "consensus/bft/pending_state.h"
#include "consensus/bft/records.h"
#include "ledger/history/certificates.h"
#include "ledger/recovery/recoveries.h"
#include "node/recover/merge.h"
#include "node/shared/engine_view.h"
#include "node/shared/sync_block.h"
#include "node/testing/actors_test.h"
#include "node/testing/doubles_test.h"

namespace holdfast::node::testing {

class SurvivorsTest : public ::testing::Test {
  protected:
    using Store = std::shared_ptr<env::MemoryStore>;

    SurvivorsTest() { genesis_.engine = chain::EngineKind::bft; }

    [[nodiscard]] Hash32 instance() const { return chain::genesis_hash(genesis_); }
    [[nodiscard]] NodeId leader(uint64_t view) const {
        return bft::Epoch(0, engine_members(genesis_.members)).leader_of(view);
    }
    [[nodiscard]] chain::SignedStatement sign(NodeId member, chain::StatementKind kind,
                                              const bft::Proposal& proposal) const {
        const chain::Statement statement{.kind = kind,
                                         .epoch = proposal.place.epoch,
                                         .view = proposal.place.view,
                                         .digest = proposal.digest()};
        const crypto::NodeKey key(node_seed(member.value, 1));
        return {statement, key.sign(chain::statement_bytes(instance(), statement))};
    }

    /// The proposal of the last letter, after those before it. Each has the view of its height.
    [[nodiscard]] bft::Candidate proposal_of(std::string_view letters) const {
        bft::Candidate one{.proposal = {}, .digest = bft::root_digest(instance(), 0)};
        for (const char letter : letters) {
            const uint64_t view = one.proposal.place.view + 1;
            one.payload = make_buffer(chain::encode_payload(
                chain::RawPayload{.time_ms = letter == from_the_future ? 2 * start_ms : start_ms,
                                  .fee_recipient = account(static_cast<uint8_t>(letter))}));
            one.proposal = {.place = {.epoch = 0, .view = view},
                            .parent_view = view - 1,
                            .parent = one.digest,
                            .height = Height(view),
                            .payload_hash = crypto::sha256(*one.payload)};
            one.digest = one.proposal.digest();
            one.signature =
                sign(leader(view), chain::StatementKind::propose, one.proposal).signature;
        }
        return one;
    }
    [[nodiscard]] bft::Certificate certificate_of(chain::StatementKind kind,
                                                  const bft::Proposal& proposal) const {
        bft::Certificate certificate{.statement = sign(NodeId(1), kind, proposal).statement};
        for (const chain::Member& one : genesis_.members.members)
            certificate.signatures.emplace_back(one.id, sign(one.id, kind, proposal).signature);
        return certificate;
    }
    /// It has only the proposal of the last letter, and perhaps its finalization.
    [[nodiscard]] consensus::JournalRecords journal_with(std::string_view letters,
                                                         bool is_final = false) const {
        bft::Record record;
        record.keep(proposal_of(letters));
        if (is_final)
            record.keep(
                certificate_of(chain::StatementKind::finalize, proposal_of(letters).proposal));
        return {{consensus::Token(1), bft::encode(record)}};
    }

    /// The last of these blocks as its members have executed it.
    [[nodiscard]] ledger::OrderedPayload block_of(std::string_view letters) const {
        const bft::Candidate one = proposal_of(letters);
        const chain::RawPayload payload = chain::decode_payload(*one.payload).value();
        const uint64_t view = one.proposal.place.view;
        return {.height = one.proposal.height,
                .time_ms = payload.time_ms,
                .fee_recipient = payload.fee_recipient,
                .payload_hash = one.proposal.payload_hash,
                .origin = {.proposer = leader(view), .epoch = 0, .view = view},
                .checkpoint = encoded(bft::Checkpoint{
                    one.proposal, certificate_of(chain::StatementKind::notarize, one.proposal)})};
    }
    void execute(env::MemoryStore& store, const ledger::OrderedPayload& block) const {
        ledger::Ledger::open(store, genesis_).value()->execute(block);
    }
    /// Gives the store's last block a certificate of the members before it.
    void put_certificate(env::MemoryStore& store) const {
        const ledger::LedgerView reader = ledger::reader_at_head(store);
        const Height height = reader.head();
        const chain::MemberSet members = reader.members(height.previous()).value();
        chain::Certificate certificate{.height = height,
                                       .block_hash = reader.block_hash(height).value()};
        for (const chain::Member& one : members.members)
            certificate.signatures.emplace_back(
                one.id, chain::attest(crypto::NodeKey(node_seed(one.id.value, 1)), one.id,
                                      instance(), members.epoch, height, certificate.block_hash)
                            .signature);
        ledger::put_certificate(store, certificate);
    }
    /// With these blocks, of which so many are certified.
    [[nodiscard]] Store store_with(std::string_view letters, size_t certified = 0) const {
        const auto store = std::make_shared<env::MemoryStore>();
        EXPECT_TRUE(ledger::Ledger::create(*store, genesis_));
        for (size_t count = 1; count <= letters.size(); ++count) {
            execute(*store, block_of(letters.substr(0, count)));
            if (count <= certified) put_certificate(*store);
        }
        return store;
    }
    static std::string letters_in(const env::StateView& store) {
        const ledger::LedgerView reader = ledger::reader_at_head(store);
        std::string letters;
        for (Height height(1); height <= reader.head(); ++height)
            for (char letter = 'a'; letter <= 'z'; ++letter)
                if (reader.header(height)->beneficiary == account(static_cast<uint8_t>(letter)))
                    letters += letter;
        return letters;
    }

    static constexpr char from_the_future = 'f';
    static constexpr WallMillis start_ms = 1'700'000'000'000;
    chain::Genesis genesis_ = make_genesis(4);
};

}  // namespace holdfast::node::testing

// Everything that can be right without the keys of other members is right.
#include "sim/recover/forgery.h"

#include "base/check.h"
#include "chain/members/epochs.h"
#include "consensus/bft/pending_state.h"
#include "consensus/bft/records.h"
#include "crypto/hash.h"
#include "ledger/recovery/recoveries.h"
#include "node/shared/engine_view.h"

namespace holdfast::sim {
namespace {

using chain::StatementKind;

class Forger {
  public:
    Forger(const LedgerSite& site, NodeId self, const env::StateView& honest, WallMillis time_ms)
        : self_(self),
          store_(ledger::reader_at_head(honest)),
          instance_(ledger::newest_instance(honest, site.id())),
          key_(voting_seed(self, site.machine(self).keys() - 1)),
          voters_(chain::epoch_after(store_.head(), site.plan().epoch_blocks),
                  node::engine_members(store_.members(store_.head()).value())),
          time_ms_(time_ms),
          parent_(bft::root_digest(instance_, voters_.number)) {
        const auto checkpoint =
            decoded<bft::Checkpoint>(store_.checkpoint(store_.head()).value_or(Bytes{}));
        if (!checkpoint || checkpoint->proposal.place.epoch != voters_.number) return;
        parent_ = checkpoint->proposal.digest();
        parent_view_ = checkpoint->proposal.place.view;
    }

    /// Its first turns after the newest block.
    [[nodiscard]] std::vector<bft::View> turns() const {
        constexpr bft::View views_max = 40;
        std::vector<bft::View> own;
        for (bft::View view = parent_view_ + 1; view <= parent_view_ + views_max; ++view)
            if (voters_.leader_of(view) == self_) own.push_back(view);
        return own;
    }

    [[nodiscard]] bool has_next_turn() const {
        return voters_.leader_of(parent_view_ + 1) == self_;
    }

    [[nodiscard]] bft::Candidate propose(bft::View view, uint64_t epochs_ahead = 0) const {
        bft::Candidate one{.proposal = {.place = {voters_.number + epochs_ahead, view},
                                        .parent_view = parent_view_,
                                        .parent = parent_,
                                        .height = store_.head().next(),
                                        .payload_hash = crypto::sha256(*payload())},
                           .digest = {},
                           .signature = {},
                           .payload = payload()};
        one.digest = one.proposal.digest();
        one.signature = sign(StatementKind::propose, view, one.digest).signature;
        return one;
    }

    [[nodiscard]] chain::SignedStatement sign(StatementKind kind, bft::View view,
                                              const Hash32& digest) const {
        const chain::Statement statement{
            .kind = kind, .epoch = voters_.number, .view = view, .digest = digest};
        return {statement, key_.sign(chain::statement_bytes(instance_, statement))};
    }

    /// Its own signature stands for each member's.
    [[nodiscard]] bft::Certificate certify(StatementKind kind, bft::View view,
                                           const Hash32& digest) const {
        const chain::SignedStatement own = sign(kind, view, digest);
        bft::Certificate certificate{.statement = own.statement, .signatures = {}};
        for (const consensus::Voter& voter : voters_.members.voters)
            certificate.signatures.emplace_back(voter.id, own.signature);
        return certificate;
    }

    [[nodiscard]] ledger::OrderedPayload block() const {
        const std::vector<bft::View> views = turns();
        return {.height = store_.head().next(),
                .time_ms = time_ms_,
                .fee_recipient = account(operator_number(self_)),
                .payload_hash = crypto::sha256(*payload()),
                .origin = {.proposer = self_,
                           .epoch = voters_.number,
                           .view = views.empty() ? parent_view_ + 1 : views.front()},
                .checkpoint = {},
                .transactions = {}};
    }

  private:
    [[nodiscard]] Buffer payload() const {
        return make_buffer(chain::encode_payload(
            chain::RawPayload{.time_ms = time_ms_,
                              .fee_recipient = account(operator_number(self_)),
                              .transactions = {}}));
    }

    NodeId self_;
    ledger::LedgerView store_;
    Hash32 instance_;
    crypto::NodeKey key_;
    bft::Epoch voters_;
    WallMillis time_ms_;
    Hash32 parent_;
    bft::View parent_view_ = 0;
};

consensus::JournalRecords journal_of(const Forger& forger, Random& random) {
    bft::Record record;
    const bool has_certificates = random.chance(2, 3);
    const std::vector<bft::View> turns = forger.turns();
    for (const bft::View view : turns) {
        const bft::Candidate one = forger.propose(view);
        record.keep(one);
        for (const StatementKind kind : {StatementKind::notarize, StatementKind::finalize}) {
            record.statements.push_back(forger.sign(kind, view, one.digest));
            if (has_certificates) record.keep(forger.certify(kind, view, one.digest));
        }
        for (bft::View before = one.proposal.parent_view + 1; has_certificates && before < view;
             ++before)
            record.keep(forger.certify(StatementKind::skip, before, {}));
    }
    if (!turns.empty() && random.chance(1, 6)) record.keep(forger.propose(turns.back(), 1));
    return {{consensus::Token(1), bft::encode(record)}};
}

}  // namespace

Forgery forge_copy(const LedgerSite& site, NodeId forger, const env::StateView& honest,
                   Random& random) {
    constexpr WallMillis year_ms = WallMillis{365} * 24 * 3600 * 1000;
    Forgery made{.journal = {}, .store = env::copy_of(honest)};
    const auto ledger = ledger::Ledger::open(*made.store, site.genesis()).value();
    if (ledger->awaited()) return made;
    const WallMillis time_ms =
        site.machine(forger).clock().wall_millis() + (random.chance(1, 4) ? year_ms : 0);
    // It looks for a block after which it has the next turn.
    const Height certified = ledger::reader_at_head(honest).certified();
    if (random.chance(2, 3))
        while (ledger->head() > certified &&
               !Forger(site, forger, *made.store, time_ms).has_next_turn())
            CHECK(ledger->roll_back(ledger->head().previous()), "sim: a block can be rolled back");
    const Forger it(site, forger, *made.store, time_ms);
    made.journal = journal_of(it, random);
    made.claims_block = random.chance(1, 3);
    if (made.claims_block) ledger->execute(it.block());
    made.store->flush();
    return made;
}

}  // namespace holdfast::sim

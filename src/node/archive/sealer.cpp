// Signatures are repeated until the ledger has the range, since no node stores them.
#include "node/archive/sealer.h"

#include "base/sometimes.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::node {
namespace {

/// Between the turns of two members to send a transaction.
constexpr Duration turn_to_bring = 2s;
constexpr Duration bring_again = 10s;
constexpr Duration vote_interval = 2s;

}  // namespace

void Sealer::on_message(NodeId from, const SealVote& vote) {
    if (vote.member_signature.signer != from ||
        !chain::verify(chain::bytes_to_sign(vote.range, context_.instance), vote.member_signature,
                       context_.members)) {
        ++context_.counters.messages_refused;
        return;
    }
    votes_.insert_or_assign(from, vote);
}

void Sealer::on_look() {
    if (!context_.is_member() || context_.awaited || context_.members.members.size() < 2) return;
    const uint64_t next = map_.ranges().size();
    if (own_ && own_->number < next) {
        // If the others cut it in another way, their manifest follows.
        if (!map_.learn(*own_)) HF_SOMETIMES("node.range_cut_otherwise");
        own_.reset();
        bring_at_.reset();
        vote_at_ = {};
    }
    // A node that keeps a fixed number of blocks cannot promise to have these.
    const bool is_outdated = own_ && own_epoch_ != context_.members.epoch;
    if ((!own_ || is_outdated) && context_.config.blocks_kept == 0) seal_next();
    if (own_) broadcast_vote();
    if (own_) bring_due();
    redo_placement();
}

// All nodes cut in the same way, whenever they start.
void Sealer::seal_next() {
    if (is_busy_) return;
    const uint64_t next = map_.ranges().size();
    if (builder_ == nullptr || builder_->number() != next)
        builder_ = std::make_shared<archive::RangeBuilder>(
            next,
            next == 0 ? context_.genesis.first().next() : map_.ranges().back().sealed.upto.next(),
            context_.genesis.parameters.archive_range_bytes);
    struct Cutting {
        std::optional<archive::Manifest> manifest;
        bool is_possible = false;
    };
    auto job = std::make_shared<Cutting>();
    is_busy_ = true;
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, job, builder = builder_,
         code = archive::code_for(context_.members, context_.genesis.engine)] {
            const ledger::LedgerView reader = context_.reader();
            job->is_possible = builder->add(reader, reader.certified());
            if (job->is_possible && builder->is_full() && code)
                job->manifest = archive::cut_range(builder->number(), builder->from(),
                                                   builder->upto(), builder->bytes(), *code)
                                    .manifest;
        },
        [this, job, epoch = context_.members.epoch] {
            is_busy_ = false;
            if (!job->is_possible) builder_.reset();
            own_ = std::move(job->manifest);
            own_epoch_ = epoch;
            vote_at_ = {};
            bring_at_.reset();
        });
}

void Sealer::broadcast_vote() {
    if (context_.now() < vote_at_) return;
    vote_at_ = context_.now() + vote_interval;
    const chain::SealedRange range{.number = own_->number,
                                   .from = own_->from,
                                   .upto = own_->upto,
                                   .manifest = archive::name_of(*own_)};
    context_.signing->sign(
        context_.key_in(context_.members), chain::bytes_to_sign(range, context_.instance),
        [this, range](const crypto::NodeSignature& signature) {
            const SealVote vote{
                .range = range,
                .member_signature = {.signer = context_.config.self, .signature = signature}};
            votes_.insert_or_assign(context_.config.self, vote);
            context_.broadcast(env::Priority::bulk, vote);
        });
}

uint64_t Sealer::gas() const {
    constexpr uint64_t gas_base = 250'000, gas_a_member = 14'000;
    return gas_base + gas_a_member * context_.members.members.size();
}

// All members soon have the same signatures, and one transaction is enough.
void Sealer::bring_due() {
    const auto own = votes_.find(context_.config.self);
    // A device may not have signed it yet.
    if (own == votes_.end() || own->second.range.manifest != archive::name_of(*own_)) return;
    const chain::SealedRange& range = own->second.range;
    std::vector<chain::MemberSignature> signatures;
    int64_t before = 0;  // so many other members try first
    for (const auto& [signer, vote] : votes_) {
        if (vote.range != range || context_.members.find(signer) == nullptr) continue;
        signatures.push_back(vote.member_signature);
        if (signer < context_.config.self) ++before;
    }
    if (!chain::check_member_signatures(chain::bytes_to_sign(range, context_.instance), signatures,
                                        context_.members, context_.genesis.quorum_rule()))
        return;
    if (!bring_at_) bring_at_ = context_.now() + before * turn_to_bring;
    if (context_.now() < *bring_at_) return;
    bring_at_ = context_.now() + bring_again;
    HF_SOMETIMES("node.range_sealed");
    payer_.try_pay({.to = ledger::validators_address(),
                    .data = ledger::encode_seal_range(range, signatures),
                    .gas = gas()},
                   fmt::format("range {} of the archive", range.number));
}

// A simulated call comes first, so that no node pays for a transaction without effect.
void Sealer::redo_placement() {
    if (map_.ranges().empty() || context_.now() < place_at_) return;
    place_at_ = context_.now() + bring_again + context_.place() * turn_to_bring;
    auto is_due = std::make_shared<bool>(false);
    context_.ports.lanes.run(
        env::Lane::bulk,
        [this, is_due, genesis = context_.genesis] {
            const ledger::LedgerView reader = context_.reader();
            const auto response = ledger::simulate(
                reader, genesis, reader.head(),
                {.to = ledger::validators_address(), .data = ledger::encode_place_pieces()});
            *is_due = response && response->success;
        },
        [this, is_due] {
            if (!*is_due) return;
            HF_SOMETIMES("node.pieces_placed_anew");
            payer_.try_pay({.to = ledger::validators_address(),
                            .data = ledger::encode_place_pieces(),
                            .gas = gas()},
                           "a new placement of the archive");
        });
}

}  // namespace holdfast::node

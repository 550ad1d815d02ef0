// The rules and parameters of a block, and the votes that change them.
#include "ledger/rules/rules_vote.h"

#include <algorithm>

#include "base/check.h"
#include "ledger/contracts/abi.h"
#include "ledger/contracts/contract.h"
#include "ledger/contracts/governance/approvals.h"
#include "ledger/contracts/links/links_calls.h"
#include "ledger/ledger.h"
#include "ledger/named_transactions.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

// Votes for newer rules: their encoding, which ones count, and what the votes in a block decide.

using chain::approval_bytes;

/// A block asks by its time modulo this number. Blocks of old programs do so by chance, one in 16.
constexpr uint64_t signal_modulus = 64;
constexpr uint64_t steps_max = 4;

/// The rules that a block with this time asks for.
chain::RuleSet signalled_by(WallMillis time_ms, chain::RuleSet now) {
    const uint64_t steps =
        (time_ms + signal_modulus - now.number % signal_modulus) % signal_modulus;
    return steps <= steps_max ? chain::RuleSet{now.number + steps} : now;
}

/// The rules that enough of the blocks up to `newest` ask for.
chain::RuleSet rules_of_work(Height newest, chain::RuleSet now, const LedgerView& reader,
                             const chain::Genesis& genesis) {
    const WorkVote vote = work_vote(genesis);
    std::vector<chain::RuleSet> signalled;
    for (uint64_t back = 0; back < vote.blocks; ++back) {
        const auto header = reader.header(newest - back);
        CHECK(header.has_value(), "with proof of work, every header stays");
        signalled.push_back(signalled_by(chain::block_time_ms(*header), now));
    }
    std::ranges::sort(signalled, std::greater());
    return signalled[vote.needed - 1];
}

/// For a block that came as a snapshot. Without a record, it had no vote.
chain::RuleSet recorded_after(Height height, const LedgerView& reader) {
    const auto record = reader.view().get(env::Column::meta, view_of(keys::rules_after));
    if (!record) return {};
    ByteReader in(*record);
    const Height recorded(in.u64());
    const chain::RuleSet rules{.number = in.u64()};
    return in.finish() && recorded == height ? rules : chain::RuleSet{};
}

}  // namespace

Address rules_address() {
    return native_address(4);
}

Bytes encode_rules_vote(const RulesVote& vote) {
    return abi::call_to(adopt_signature)
        .word(vote.rules.number)
        .word(vote.until.value)
        .word(3 * abi::word_bytes)
        .bytes(join_approvals(vote.approvals))
        .take();
}

std::optional<RulesVote> decode_rules_vote(ByteView data) {
    if (data.size() < 4 || !equal(data.first(4), abi::selector(adopt_signature)))
        return std::nullopt;
    abi::Decoder in(data.subspan(4));
    RulesVote vote;
    vote.rules = {in.number64()};
    vote.until = Height(in.number64());
    in.expect(3 * abi::word_bytes);
    const ByteView approvals = in.bytes(approval_bytes * chain::members_max);
    if (!in.done() || approvals.size() % approval_bytes != 0) return std::nullopt;
    for (size_t at = 0; at < approvals.size(); at += approval_bytes)
        vote.approvals.push_back(*decode_approval(approvals.subspan(at, approval_bytes)));
    return vote;
}

std::string approval_text(const Hash32& genesis, chain::RuleSet rules, Height until) {
    return fmt::format("Ledger {}: go on by rules {}, if decided up to block {}.",
                       to_hex0x(genesis.view()), rules.number, until);
}

Hash32 approval_digest(const Hash32& genesis, chain::RuleSet rules, Height until) {
    return chain::digest_of_text(approval_text(genesis, rules, until));
}

std::vector<Address> approving_operators(const RulesVote& vote, const chain::MemberSet& members,
                                         const Hash32& genesis) {
    return chain::approving_operators(approval_digest(genesis, vote.rules, vote.until),
                                      vote.approvals, members);
}

WorkVote work_vote(const chain::Genesis& genesis) {
    // Few enough for a test, on a ledger with public keys.
    return genesis.dev ? WorkVote{.blocks = 20, .needed = 19}
                       : WorkVote{.blocks = 1000, .needed = 950};
}

chain::RuleSet next_to_signal(chain::RuleSet now, chain::RuleSet wanted) {
    return std::min(wanted, chain::RuleSet{now.number + steps_max});
}

WallMillis signalling_time(WallMillis at, chain::RuleSet rules) {
    const uint64_t wanted = rules.number % signal_modulus;
    return at + (wanted + signal_modulus - at % signal_modulus) % signal_modulus;
}

chain::RuleSet rules_after(const chain::Block& block, chain::RuleSet now,
                           const chain::MemberSet& members, const LedgerView& reader,
                           const chain::Genesis& genesis) {
    const Height height = block.header.number;
    if (!genesis.traits().has_operators) {
        const uint64_t depth = genesis.pow.final_depth;
        if (height.value <= depth || (height.value - depth) % work_vote(genesis).blocks != 0)
            return now;
        return rules_of_work(height - depth, now, reader, genesis);
    }
    chain::RuleSet next = now;
    for (const auto& transaction : block.transactions) {
        if (transaction->transaction.to != rules_address()) continue;
        const auto vote = decode_rules_vote(call_data(transaction->transaction, now));
        if (vote && vote->rules > next && vote->until >= height &&
            is_operator_quorum(approving_operators(*vote, members, reader.genesis()), members,
                               genesis.quorum_rule()))
            next = vote->rules;
    }
    return next;
}

void put_rules_after(env::StateStore& store, Height height, chain::RuleSet rules) {
    ByteWriter out;
    out.u64(height.value);
    out.u64(rules.number);
    store.write({{env::Column::meta, to_bytes(keys::rules_after), out.take()}});
}

chain::RuleSet rules_after(Height height, const LedgerView& reader, const chain::Genesis& genesis) {
    const auto header = reader.header(height);
    const auto extra = chain::extra_of(header.value_or(chain::Header{}));
    if (!extra || !header->extra_preimage.empty() || height.value == 0)
        return extra.value_or(chain::Extra{}).next_rules;
    // Blocks under the first rules do not name the next ones: only their votes show them.
    const auto block = reader.block(height);
    const auto members = reader.members(height.previous());
    if (genesis.traits().has_operators && (!block || !members))
        return recorded_after(height, reader);
    return rules_after(
        block.value_or(chain::Block{.header = *header, .hash = {}, .transactions = {}}), {},
        members.value_or(chain::MemberSet{}), reader, genesis);
}

Status check_rules(Height next, chain::RuleSet rules, chain::RuleSet newest) {
    if (rules <= newest) return {};
    return fail(errc::unknown_rules,
                fmt::format("from block {} on rules {} hold, and this program knows them up to {}: "
                            "install a newer one",
                            next, rules.number, newest.number));
}

// On most ledgers, this reads a single slot: there are no decisions about parameters.

std::vector<Decision> decisions(const LedgerView& reader) {
    // A development network that continues another ledger is none of its members.
    if (is_forked(reader.view())) return {};
    return read_decisions(slots_of(reader, parameters_address()));
}

chain::ChainParams terms_at(const LedgerView& reader, const chain::Genesis& genesis,
                            Height height) {
    return terms_at(chain::first_terms(genesis), decisions(reader), height, genesis.engine);
}

chain::Genesis genesis_at(const LedgerView& reader, const chain::Genesis& genesis, Height height) {
    const chain::ChainParams terms = terms_at(reader, genesis, height);
    return terms == chain::terms_of(genesis) ? genesis : chain::with_terms(genesis, terms);
}

Rules rules_at(const LedgerView& reader, const chain::Genesis& genesis, Height height) {
    Rules rules = rules_of(genesis, reader.genesis());
    rules.genesis = chain::instance_at(recoveries(reader.view()), height, reader.genesis());
    rules.set = rules_after(height.previous(), reader, genesis);
    if (height > reader.head()) return rules;
    rules.set_terms(terms_at(reader, genesis, height));
    return rules;
}

}  // namespace holdfast::ledger

// Weighs chains of headers, with little state, and without trust.
#include "ledger/contracts/links/links_work.h"

#include <algorithm>

#include "crypto/hash.h"
#include "ledger/contracts/links/links_calls.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t work_area = 13;
constexpr uint16_t total_field = 2, milestones_field = 3;
/// How far the clocks of two ledgers may differ. A block from the future makes the next one easy.
constexpr uint64_t ahead_ms_max = 60'000;
/// A milestone's waiting time starts when it is at most so far above the final one.
constexpr uint64_t trial_headers_max = pow::run_headers_max / 2;
constexpr uint64_t fixed_every = trial_headers_max / 2;
static_assert(linked_depth_max <= fixed_every &&
              pow::run_headers_max / fixed_every + 2 < milestones_max);

Hash32 work_slot(const Hash32& ledger, uint16_t field) {
    return hashed_slot(work_area, ledger, field);
}

uint16_t milestone_field(size_t place) {
    return static_cast<uint16_t>(milestones_field + 2 * place);
}

/// The time of standstill costs no gas, as under the rules that did not read it.
ReadSlot work_slots(LinksStore& store) {
    return [&store](const Hash32& key) {
        return key == standstill_slot() ? store.host().storage(links_address(), key)
                                        : store.storage().read(key);
    };
}

void put_tracked_chain(LinksStore& store, const Hash32& ledger, const TrackedChain& tracked) {
    const uint64_t stood_s = standstill_s(work_slots(store));
    const auto put = [&](uint16_t field, const U256& value) {
        store.storage().write(work_slot(ledger, field), value);
    };
    put(0,
        {tracked.timestamp, tracked.pow.hashes, tracked.pow.hashes_min, tracked.pow.interval_ms});
    put(1, {tracked.pow.half_life_ms, tracked.pow.final_depth, tracked.milestones.size(),
            tracked.final});
    put(total_field, tracked.work);
    for (size_t i = 0; i < tracked.milestones.size(); ++i) {
        const TrackedBlock& one = tracked.milestones[i];
        put(milestone_field(i), {0, stood_s, one.height.value, one.since});
        put(field_after(milestone_field(i), 1), abi::number_of(one.checkpoint));
    }
    const TrackedBlock& counts = tracked.milestones[tracked.final];
    auto link = store.link(ledger).value_or(Link{});
    link.height = counts.height;
    link.members = counts.checkpoint;
    store.put_link(ledger, link);
}

std::optional<TrackedChain> tracked_chain_of(LinksStore& store, const Hash32& ledger) {
    auto tracked = read_tracked_chain(work_slots(store), ledger);
    if (tracked) tracked->advance_finality(store.host().block().timestamp);
    return tracked;
}

/// These heights always get a milestone, which stays until it is final. So the time at which it
/// becomes final is known in advance.
bool is_fixed(chain::RuleSet rules, Height height) {
    return rules.has_fixed_milestones() && height.value % fixed_every == 0;
}

void append_milestone(TrackedChain& tracked, chain::RuleSet rules, TrackedBlock next) {
    auto& all = tracked.milestones;
    const auto is_near = [&](const TrackedBlock& one) {
        return next.height - one.height <= trial_headers_max;
    };
    const auto awaited = std::ranges::find_if(
        all, [&](const TrackedBlock& one) { return is_near(one) && is_fixed(rules, one.height); });
    if (!is_near(all[tracked.final]) && awaited != all.end())
        next.since = std::max(next.since, awaited->since + tracked.trial_s());
    all.push_back(next);
}

/// Keeps some older milestones if relayers submit each block, and not only the newest ones.
void thin_out(TrackedChain& tracked, chain::RuleSet rules) {
    auto& all = tracked.milestones;
    constexpr uint64_t parts = 3;
    const uint64_t apart = (tracked.pow.final_depth + parts - 1) / parts;
    const auto erase = [&all](size_t place) {
        all.erase(all.begin() + static_cast<std::ptrdiff_t>(place));
    };
    const size_t last = all.size() - 1;
    if (last > tracked.final + 1 && all[last].height - all[last - 2].height <= apart &&
        !is_fixed(rules, all[last - 1].height))
        erase(last - 1);
    while (all.size() > milestones_max) {
        // An older final one is kept as long as possible, for proofs in flight.
        if (tracked.final > 0) {
            erase(0);
            --tracked.final;
        } else {
            size_t place = all.size() - 2;
            while (is_fixed(rules, all[place].height)) --place;
            erase(place);
        }
    }
}

}  // namespace

pow::Rules TrackedChain::rules(const Hash32& ledger) const {
    return pow::rules_for(ledger, timestamp, pow);
}

uint64_t TrackedChain::trial_s() const {
    return (pow.final_depth * pow.interval_ms + 999) / 1000;
}

void TrackedChain::advance_finality(uint64_t now) {
    for (size_t i = milestones.size() - 1; i > final; --i)
        if (milestones.back().height - milestones[i].height >= pow.final_depth &&
            now >= milestones[i].since + trial_s()) {
            final = i;
            return;
        }
}

Hash32 name_of_checkpoint(const pow::Checkpoint& checkpoint) {
    return crypto::sha256(encoded(checkpoint));
}

std::optional<TrackedChain> read_tracked_chain(const ReadSlot& read, const Hash32& ledger) {
    const U256 first = read(work_slot(ledger, 0)), second = read(work_slot(ledger, 1));
    if (second.is_zero()) return std::nullopt;
    TrackedChain tracked{.timestamp = first.limbs[3],
                         .pow = {.hashes = first.limbs[2],
                                 .hashes_min = first.limbs[1],
                                 .interval_ms = first.limbs[0],
                                 .half_life_ms = second.limbs[3],
                                 .final_depth = second.limbs[2],
                                 .block_reward = {}},
                         .milestones = {},
                         .final = second.limbs[0],
                         .work = read(work_slot(ledger, total_field))};
    const uint64_t stood_s = standstill_s(read);
    for (size_t i = 0; i < second.limbs[1]; ++i) {
        const U256 place = read(work_slot(ledger, milestone_field(i)));
        const U256 checkpoint = read(work_slot(ledger, field_after(milestone_field(i), 1)));
        tracked.milestones.push_back({.height = Height(place.limbs[1]),
                                      .since = place.limbs[0] + (stood_s - place.limbs[2]),
                                      .checkpoint = {checkpoint.to_big_endian()}});
    }
    return tracked;
}

Bytes encode_follow_work(const Hash32& ledger, ByteView run) {
    return abi::call_to(follow_signature).hash(ledger).word(2 * abi::word_bytes).bytes(run).take();
}

Reason admit_work(LinksStore& store, const Hash32& ledger, const chain::TrustAnchor& founding) {
    if (founding.pow.final_depth > linked_depth_max) return "its blocks are final too late";
    put_tracked_chain(store, ledger,
                      {.timestamp = founding.timestamp,
                       .pow = founding.pow,
                       .milestones = {{.height = {}, .since = 0, .checkpoint = ledger}},
                       .final = 0,
                       .work = {}});
    return std::nullopt;
}

void restart_work(LinksStore& store, const Hash32& ledger, Height height,
                  const Hash32& checkpoint) {
    auto tracked = tracked_chain_of(store, ledger);
    if (!tracked) return;  // the gas has run out
    tracked->milestones = {{.height = height, .since = 0, .checkpoint = checkpoint}};
    tracked->final = 0;
    tracked->work = {};
    put_tracked_chain(store, ledger, *tracked);
}

Reason follow_work(LinksStore& store, chain::RuleSet rule_set, const Hash32& ledger, ByteView run) {
    auto tracked = tracked_chain_of(store, ledger);
    const auto decoded = pow::decode_run(run);
    if (!decoded) return "malformed step";
    store.storage().meter().charge(decoded->headers.size() * contract_gas::sealed_header);
    if (!tracked || store.storage().out_of_gas()) return std::nullopt;

    auto& all = tracked->milestones;
    const Hash32 from = decoded->from ? name_of_checkpoint(*decoded->from) : ledger;
    auto known = std::ranges::find(all.begin() + static_cast<std::ptrdiff_t>(tracked->final),
                                   all.end(), from, &TrackedBlock::checkpoint);
    if (known == all.end()) return "it leaves below what is final, or begins at an unknown block";
    const uint64_t now = store.host().block().timestamp;
    const pow::Rules rules = tracked->rules(ledger);
    pow::HeaderVerifier header_verifier(rules, decoded->from);
    const Height end_at = header_verifier.checkpoint().header.height + decoded->headers.size();
    // Besides its end, a run leaves milestones at the fixed heights, and at the block that its end
    // buries. So a long run always leaves one that can become final.
    std::vector<TrackedBlock> inner;
    for (const pow::Sealed& next : decoded->headers) {
        if (!header_verifier.verify_next(next)) return "nobody worked for that block";
        if (next.time_ms > now * 1000 + ahead_ms_max) return "a block from the future";
        const Height at = header_verifier.checkpoint().header.height;
        const auto above = std::next(known);
        const bool is_known = above != all.end() && above->height == at &&
                              above->checkpoint == name_of_checkpoint(header_verifier.checkpoint());
        if (is_known)
            known = above;
        else if (at + tracked->pow.final_depth == end_at || (at < end_at && is_fixed(rule_set, at)))
            inner.push_back({.height = at,
                             .since = now,
                             .checkpoint = name_of_checkpoint(header_verifier.checkpoint())});
    }
    const pow::Checkpoint& end = header_verifier.checkpoint();
    if (end.work <= tracked->work) return "as much work is known already";
    if (end_at - all[tracked->final].height > pow::run_headers_max)
        return "what is known has to become final first";
    all.erase(std::next(known), all.end());
    for (const TrackedBlock& one : inner)
        if (one.height > all.back().height) append_milestone(*tracked, rule_set, one);
    append_milestone(*tracked, rule_set,
                     {.height = end_at, .since = now, .checkpoint = name_of_checkpoint(end)});
    tracked->work = end.work;
    tracked->advance_finality(now);
    thin_out(*tracked, rule_set);
    put_tracked_chain(store, ledger, *tracked);
    return std::nullopt;
}

Reason check_work(LinksStore& store, const Hash32& ledger, const chain::StorageProof& proof) {
    const auto tracked = tracked_chain_of(store, ledger);
    if (!tracked || !proof.next) return "malformed word";
    const auto checkpoint = decoded<pow::Checkpoint>(proof.next->checkpoint);
    if (!checkpoint) return "malformed word";
    const auto end = tracked->milestones.begin() + static_cast<std::ptrdiff_t>(tracked->final) + 1;
    if (std::find_if(tracked->milestones.begin(), end, [&](const TrackedBlock& one) {
            return one.checkpoint == name_of_checkpoint(*checkpoint);
        }) == end)
        return "not final, as far as that is known here";
    const chain::Header& block = proof.block.header;
    if (checkpoint->header.height != block.number.next() ||
        checkpoint->header.payload !=
            consensus::payload_digest(chain::header_hash(block).view(), proof.next->payload))
        return "that work was done on top of another block";
    return std::nullopt;
}

Hash32 standstill_slot() {
    constexpr uint8_t area = 1;
    constexpr uint16_t field = 7;
    return slot_key(area, 0, field);
}

uint64_t standstill_s(const ReadSlot& read) {
    return read(standstill_slot()).limbs[1];
}

void count_standstill(Host& host, const Rules& rules) {
    // A pause may be this much longer than that of an idle ledger, which is enough to replace a
    // leader.
    constexpr uint64_t grace_s = 20;
    if (!rules.set.counts_link_totals()) return;
    const U256 slot = host.storage(links_address(), standstill_slot());
    const uint64_t before = slot.limbs[0], now = host.block().timestamp;
    if (now <= before) return;
    const uint64_t usual = grace_s + rules.parameters.empty_interval_ms / 1000;
    const uint64_t stood = before != 0 && now - before > usual ? now - before - usual : 0;
    host.set_storage(links_address(), standstill_slot(), {0, 0, slot.limbs[1] + stood, now});
}

}  // namespace holdfast::ledger

// Reading a store, behind the interface of linked_ledger.h.
#include "links/local_ledger.h"

#include <algorithm>

#include "chain/genesis/genesis_encoding.h"
#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links.h"
#include "ledger/ledger.h"
#include "ledger/queries/link_proof.h"
#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/simulate/simulate.h"
#include "ledger/validators_slots.h"

namespace holdfast::links {
namespace {

Result<ledger::BundlePart> part_after(const ledger::LedgerView& reader, const Hash32& bundle,
                                      Height height) {
    const auto slot =
        TRY(reader.slot(ledger::links_address(), ledger::status_slot(bundle), height));
    const auto header = reader.header(height);
    if (!header) return fail(ledger::errc::unknown_height, fmt::format("block {}", height));
    return ledger::BundlePart{.record = ledger::decode_status(slot), .time = header->timestamp};
}

Result<Report> report_on_work(const ledger::LedgerView& reader, const Hash32& bundle,
                              std::optional<Height> requested) {
    const Height final = reader.final();
    const Height height = requested.value_or(final == Height{} ? final : final.previous());
    const auto part = TRY(part_after(reader, bundle, height));
    const auto newest = TRY(part_after(reader, bundle, reader.head()));
    Report report{.part = part, .statement = {}, .newest = newest};
    if (height >= final) return report;
    report.statement = TRY(ledger::pow_link_proof(reader, bundle, height));
    return report;
}

}  // namespace

Result<Report> report_on(const ledger::LedgerView& reader, const Hash32& bundle,
                         std::optional<Height> height) {
    if (reader.is_final_by_work()) return report_on_work(reader, bundle, height);
    auto statement = TRY(ledger::link_proof(reader, bundle));
    const auto part = TRY(part_after(reader, bundle, statement.block.header.number));
    return Report{.part = part, .statement = std::move(statement), .newest = part};
}

std::map<Hash32, FollowStatus> followed_by(const ledger::LedgerView& reader) {
    const ledger::ReadSlot slots = ledger::links_slots(reader);
    const auto newest = reader.header(reader.head());
    std::map<Hash32, FollowStatus> all;
    for (const Hash32& ledger : ledger::read_linked_ledgers(slots)) {
        const auto link = ledger::read_link(slots, ledger);
        if (!link) continue;
        FollowStatus followed{.link = *link, .tracked = ledger::read_tracked_chain(slots, ledger)};
        if (followed.tracked && newest) {
            followed.tracked->advance_finality(newest->timestamp);
            const ledger::TrackedBlock& final =
                followed.tracked->milestones[followed.tracked->final];
            followed.link.height = final.height;
            followed.link.members = final.checkpoint;
        }
        all.emplace(ledger, std::move(followed));
    }
    return all;
}

LocalLedger::LocalLedger(std::string name, const chain::Genesis& genesis, Access access)
    : name_(std::move(name)),
      genesis_(chain::without_accounts(genesis)),
      id_(chain::genesis_hash(genesis)),
      access_(std::move(access)) {}

Result<ledger::LedgerView> LocalLedger::read() const {
    auto reader = access_.read();
    if (!reader) return fail(errc::no_response);
    return std::move(*reader);
}

Result<std::map<Hash32, chain::Bundle>> LocalLedger::open_bundles(
    const std::function<bool(const Hash32&)>& is_known) {
    constexpr size_t names_at_once = 4096, bundles_at_once = 256;
    const auto reader = TRY(read());
    std::map<Hash32, chain::Bundle> found;
    for (uint64_t place = 0;;) {
        const auto names =
            ledger::open_bundles(reader, place, names_at_once, ledger::BundleDetail::names);
        if (names.empty()) return found;
        for (size_t i = 0; i < names.size(); ++i) {
            if (found.contains(names[i].name) || is_known(names[i].name)) continue;
            for (ledger::OpenBundle& one : ledger::open_bundles(reader, place + i, bundles_at_once))
                if (one.bundle && !is_known(one.name))
                    found.emplace(one.name, std::move(*one.bundle));
        }
        place += names.size();
    }
}

Result<NewBundles> LocalLedger::new_bundles(std::optional<Height> from) {
    constexpr uint64_t blocks_max = 8192;  // the rest is found by open_bundles
    const auto reader = TRY(read());
    const Height head = reader.head();
    NewBundles found{.bundles = {}, .next = head.next()};
    if (!from) return found;
    // A block that is not final may be replaced by another one, so the next search reads it again.
    if (is_final_by_work()) found.next = std::max(*from, reader.final().next());
    if (*from <= head && head - *from < blocks_max)
        for (Height at = *from; at <= head; ++at)
            std::ranges::move(ledger::begun_bundles(reader, at), std::back_inserter(found.bundles));
    return found;
}

Result<std::vector<Report>> LocalLedger::reports(const std::vector<Hash32>& bundles,
                                                 std::optional<Height> height) {
    const auto reader = TRY(read());
    std::vector<Report> all;
    for (const Hash32& bundle : bundles) {
        all.push_back(TRY(report_on(reader, bundle, height)));
    }
    return all;
}

Result<std::map<Hash32, FollowStatus>> LocalLedger::followed() {
    return followed_by(TRY(read()));
}

Result<chain::MemberSet> LocalLedger::members() {
    const auto reader = TRY(read());
    auto members = reader.members(reader.head());
    if (!members) return fail(errc::no_response);
    return std::move(*members);
}

Result<std::vector<chain::MemberStep>> LocalLedger::member_steps(const ledger::Link& known) {
    const auto reader = TRY(read());
    return ledger::without_heights(
        TRY(ledger::member_steps_from(ledger::steps_in(reader), known.height, known.members)));
}

Result<Bytes> LocalLedger::encoded_genesis() {
    return chain::encode_genesis(TRY(access_.whole_genesis()));
}

Result<ConfirmingWork> LocalLedger::confirming_work(Height height, uint64_t headers_max) {
    const auto reader = TRY(read());
    const auto found = TRY(ledger::confirming_work(reader, height, headers_max));
    return ConfirmingWork{.checkpoint = found.block,
                          .head = found.head,
                          .work = found.work,
                          .run = found.run.headers.empty() ? Bytes() : encode(found.run)};
}

Result<uint64_t> LocalLedger::time() {
    const auto reader = TRY(read());
    const auto header = reader.header(reader.head());
    if (!header) return fail(errc::no_response);
    return header->timestamp;
}

Result<bool> LocalLedger::is_gas_free() {
    const auto reader = TRY(read());
    const auto header = reader.header(reader.head());
    if (!header) return fail(errc::no_response);
    return header->base_fee_per_gas.is_zero();
}

Result<chain::RuleSet> LocalLedger::rules() {
    const auto reader = TRY(read());
    return ledger::rules_after(reader.head(), reader, genesis_);
}

Result<bool> LocalLedger::has_gone_back() {
    const auto reader = TRY(read());
    return !ledger::recoveries(reader.view()).empty();
}

Result<uint64_t> LocalLedger::decision() {
    return ledger::decision_on_parts(ledger::links_slots(TRY(read())));
}

Result<ledger::MisplacedPage> LocalLedger::misplaced(Height from) {
    return ledger::find_misplaced(TRY(read()), from, access_.whole_genesis);
}

Result<std::vector<PlacedAccount>> LocalLedger::accounts(const std::vector<Address>& accounts) {
    const auto reader = TRY(read());
    const ledger::ReadSlot slots = ledger::links_slots(reader);
    std::vector<PlacedAccount> found;
    for (const Address& account : accounts) {
        const Hash32 home = ledger::belongs_to(slots, account);
        found.push_back({.home = home.is_zero() ? id_ : home,
                         .balance = reader.account_at_head(account).balance});
    }
    return found;
}

Result<bool> LocalLedger::has_code(const Address& account) {
    const auto reader = TRY(read());
    const auto code = TRY(reader.code(account, reader.head()));
    return !code.empty();
}

Result<std::vector<U256>> LocalLedger::slots(std::span<const Hash32> keys) {
    const auto reader = TRY(read());
    std::vector<U256> values;
    std::ranges::transform(keys, std::back_inserter(values), ledger::links_slots(reader));
    return values;
}

Result<std::vector<bool>> LocalLedger::would_succeed(const std::vector<Bytes>& calls) {
    const auto reader = TRY(read());
    std::vector<bool> all;
    for (const Bytes& call : calls) {
        const auto tried =
            ledger::simulate(reader, genesis_, reader.head(),
                             {.from = access_.payer, .to = ledger::links_address(), .data = call});
        all.push_back(tried && tried->success);
    }
    return all;
}

Result<std::vector<Status>> LocalLedger::send(const std::vector<Bytes>& calls) {
    const auto reader = TRY(read());
    std::vector<Status> done;
    std::vector<PaidCall> paid;
    std::vector<size_t> places;
    for (const Bytes& call : calls) {
        const auto tried =
            ledger::simulate(reader, genesis_, reader.head(),
                             {.from = access_.payer, .to = ledger::links_address(), .data = call});
        if (!tried) {
            done.push_back(std::unexpected(tried.error()));
        } else if (!tried->success) {
            done.push_back(fail(
                errc::refused,
                ledger::abi::decode_revert(tried->output).value_or(std::string(tried->halted))));
        } else {
            done.emplace_back();
            places.push_back(done.size() - 1);
            // The gas has a margin, because earlier calls in the block may leave this one more to
            // do.
            paid.push_back({.data = call, .gas = tried->gas_most + tried->gas_most / 4 + 50'000});
        }
    }
    if (paid.empty()) return done;
    const auto sent = TRY(access_.pay(std::move(paid)));
    for (size_t i = 0; i < places.size(); ++i) done[places[i]] = sent[i];
    return done;
}

}  // namespace holdfast::links

// A pass reads everything at one block of each ledger, so the link can keep working. Nodes keep the
// state of only their newest blocks. So long runs of logs are read between the passes.
#include "links/payment_search.h"

#include <algorithm>

#include "ledger/bundle_logs.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_stock.h"
#include "links/token_link.h"

namespace holdfast::links {
namespace {

namespace abi = ledger::abi;

struct LinkTopics {
    Hash32 begun = abi::topic(ledger::bundle_begun_event),
           status = abi::topic(ledger::bundle_status_event),
           paid = abi::topic(ledger::bundle_paid_event),
           repaid = abi::topic("Repaid(bytes32,bytes32,address,uint256)"),
           released = abi::topic("Released(bytes32,bytes32,address,uint256)"),
           listed = abi::topic(ledger::payment_released_event),
           ordered = abi::topic(
               "Ordered(bytes32,address,(address,bool,uint256,bytes32,address,bytes32,uint8))"),
           delivered = abi::topic("Delivered(bytes32,address,uint256)");
};

chain::BundleStatus status_in(uint64_t number) {
    const bool is_valid = number <= static_cast<uint64_t>(chain::BundleStatus::aborted);
    return is_valid ? static_cast<chain::BundleStatus>(number) : chain::BundleStatus::unknown;
}

/// The oldest block that is not older than `time`, or `last`. The cost grows only with the
/// logarithm of its distance from `last`.
Result<Height> first_block_since(LedgerHistory& history, uint64_t time, Height last) {
    Height found = last;
    uint64_t step = 1;
    for (bool is_growing = true; step > 0; step = is_growing ? step * 2 : step / 2) {
        if (step <= found.value && TRY(history.time_at(found - step)) >= time)
            found = found - step;
        else
            is_growing = false;
    }
    return found;
}

class PaymentSearcher {
  public:
    explicit PaymentSearcher(const PaymentSearch& search)
        : search_(search),
          records_{.here = {.ledger = search.here.ledger()},
                   .other = {.ledger = search.other.ledger()}},
          here_{.history = search.here, .records = records_.here, .peer = search.other.ledger()},
          other_{.history = search.other, .records = records_.other, .peer = search.here.ledger()},
          instance_(search.recoveries.empty() ? search.here.ledger()
                                              : search.recoveries.back().name()) {}

    Result<FoundPayments> run() {
        for (Side* side : {&other_, &here_}) {
            side->last = TRY(side->history.newest());
            side->first = side->last.next();
        }
        TRY(choose_assets());
        records_.has_other_restarted = search_.has_other_restarted;
        if (assets_.empty() && !search_.has_other_restarted) return finish({});
        const auto& restarts = search_.recoveries;
        const Height backup = restarts.empty() ? here_.last : restarts.back().height;
        const uint64_t now = TRY(search_.here.time_at(here_.last));
        for (uint64_t since = TRY(search_.here.time_at(backup));;) {
            for (Side* side : {&other_, &here_}) TRY(read_back_to(*side, since));
            auto all = TRY(pass());
            if (std::ranges::all_of(all, &AssetPayments::is_complete)) return finish(backup);
            is_cut_off_ = records_.bundles.size() >= search_.bundles_max;
            // Only the other ledger has a record of what is lost here.
            if (is_cut_off_ || other_.is_cut || (here_.is_at_start() && other_.is_at_start())) {
                is_incomplete_ = true;
                return finish(restarts.empty() ? backup : restarts.front().height);
            }
            constexpr uint64_t step_seconds_min = 60;
            since -= std::min(since, std::max(step_seconds_min, now - std::min(now, since)));
        }
    }

  private:
    struct Side {
        LedgerHistory& history;
        LedgerRecords& records;
        Hash32 peer;
        Height first = {}, last = {};  ///< all logs of these blocks are read
        bool is_cut = false;           ///< the block before `first` is deleted
        std::set<Hash32> looked_up = {};

        [[nodiscard]] bool is_at_start() const { return is_cut || first == Height{}; }
    };

    Status choose_assets() {
        assets_ = search_.assets;
        TRY(read_totals());
        std::erase_if(assets_, [this](const Hash32& asset) {
            const auto &own = records_.here.totals[asset], &theirs = records_.other.totals[asset];
            return own.sent == theirs.received && own.received == theirs.sent;
        });
        records_.here.totals.clear();
        return {};
    }

    Status read_totals() {
        for (Side* side : {&other_, &here_}) {
            std::vector<Hash32> keys;
            for (const Hash32& asset : assets_)
                for (const auto total : {ledger::Total::sent, ledger::Total::received})
                    keys.push_back(ledger::total_slot(side->peer, asset, total));
            const auto values = TRY(side->history.slots(keys, side->last));
            for (size_t at = 0; const Hash32& asset : assets_) {
                side->records.totals[asset] = {.sent = values[at], .received = values[at + 1]};
                at += 2;
            }
        }
        return {};
    }

    /// Both ledgers go back to the same time, because a correction is later than its payment: so no
    /// payment is read without its corrections.
    Status read_back_to(Side& side, uint64_t time) {
        if (side.is_at_start()) return {};
        const Height first = TRY(first_block_since(side.history, time, side.first.previous()));
        side.first = TRY(read_blocks(side, first, side.first.previous()));
        side.is_cut = side.first != first;
        return {};
    }

    /// Returns the first block that it could read.
    Result<Height> read_blocks(Side& side, Height first, Height last) {
        const LinkTopics& it = topics_;
        const auto logs = TRY(
            side.history.logs({ledger::links_address(),
                               {it.begun, it.status, it.paid, it.repaid, it.released, it.listed}},
                              first, last));
        for (const auto& [block, log] : logs.all) add_log(side, block, log);
        if (logs.first <= last) TRY(read_holders(side, logs.first, last));
        return logs.first;
    }

    Status read_holders(Side& side, Height first, Height last) {
        constexpr size_t receiver_at = 4 * abi::word_bytes;
        const auto logs = TRY(side.history.logs(
            {token_link::address(), {topics_.ordered, topics_.delivered}}, first, last));
        for (const auto& [block, log] : logs.all) {
            if (log.topics.size() != 3) continue;
            records_.holders.insert(abi::Decoder(log.topics[2].view()).address());
            if (log.data.size() > receiver_at)
                records_.holders.insert(
                    abi::Decoder(ByteView(log.data).subspan(receiver_at)).address());
        }
        return {};
    }

    void add_log(Side& side, Height block, const chain::Log& log) {
        if (log.topics.size() != 3) return;
        const Hash32 &event = log.topics[0], &subject = log.topics[1];
        abi::Decoder data(log.data);
        if (event == topics_.begun) {
            side.records.traces[subject].begun = block;
            if (auto bundle = ledger::bundle_in(log.data); bundle && bundle->name() == subject)
                records_.bundles.emplace(subject, std::move(*bundle));
        } else if (event == topics_.status) {
            chain::BundleStatus& status = side.records.traces[subject].status;
            status = std::max(status, status_in(abi::number_of(log.topics[2]).low64()));
        } else if (event == topics_.paid) {
            side.records.traces[subject].reported[log.topics[2]] = status_in(data.number64());
        } else if (const auto entry = ledger::read_entry_result(log)) {
            if (entry->ledger != side.peer || entry->skipped) return;
            side.records.traces.try_emplace(subject);
            side.records.corrections.push_back({.kind = CorrectionTrace::Kind::listed,
                                                .asset = entry->asset,
                                                .account = entry->to,
                                                .amount = entry->paid,
                                                .offset = entry->offset,
                                                .released = entry->released,
                                                .move = {subject, entry->move}});
        } else if (subject == side.peer) {
            CorrectionTrace it{
                .asset = log.topics[2], .account = data.address(), .amount = data.number()};
            if (event == topics_.released) it.kind = CorrectionTrace::Kind::released;
            if (it.account == ledger::links_address()) std::swap(it.amount, it.offset);
            side.records.corrections.push_back(it);
        }
    }

    Result<std::vector<AssetPayments>> pass() {
        for (Side* side : {&other_, &here_}) {
            const Height newest = TRY(side->history.newest());
            if (newest > side->last) TRY(read_blocks(*side, side->last.next(), newest));
            side->last = std::max(side->last, newest);
            side->records.time = TRY(side->history.time_at(side->last));
        }
        for (Side* side : {&other_, &here_}) TRY(look_up(*side, names_without_moves()));
        std::vector<Hash32> names;
        for (const auto& [name, bundle] : records_.bundles)
            if (is_one_sided(records_, name)) names.push_back(name);
        for (Side* side : {&other_, &here_}) {
            TRY(read_states(*side, names));
            TRY(look_up(*side, names));
        }
        for (const Hash32& name : names)
            for (const chain::Move& move : records_.bundles.at(name).moves)
                if (search_.assets.contains(move.asset)) assets_.insert(move.asset);
        TRY(read_totals());
        const std::array keys{ledger::released_at_slot(),
                              ledger::window_end_slot(instance_, here_.peer)};
        const auto values = TRY(search_.here.slots(keys, here_.last));
        records_.released_at = values[0].low64();
        records_.window_end = values[1].low64();
        return list_payments(records_);
    }

    /// The bundles that began before the blocks that are read, and had a step in them.
    [[nodiscard]] std::vector<Hash32> names_without_moves() const {
        std::set<Hash32> names;
        for (const Side* side : {&other_, &here_})
            for (const auto& [name, trace] : side->records.traces)
                if (!records_.bundles.contains(name)) names.insert(name);
        return {names.begin(), names.end()};
    }

    Status read_states(Side& side, const std::vector<Hash32>& names) {
        for (auto& [name, trace] : side.records.traces) trace.record = {};
        std::vector<Hash32> keys;
        for (const Hash32& name : names) {
            keys.push_back(ledger::status_slot(name));
            keys.push_back(ledger::forgotten_slot(records_.bundles.at(name).deadline));
        }
        const auto values = TRY(side.history.slots(keys, side.last));
        for (size_t i = 0; i < names.size(); ++i) {
            BundleTrace& trace = side.records.traces[names[i]];
            trace.record = ledger::decode_status(values[2 * i]);
            trace.may_be_forgotten =
                ledger::is_forgotten_in(values[2 * i + 1], records_.bundles.at(names[i]).deadline);
        }
        return {};
    }

    /// Reads the older logs of these bundles, by name. The state can prove that there are none.
    Status look_up(Side& side, const std::vector<Hash32>& names) {
        constexpr size_t names_at_once = 64;
        std::vector<Hash32> wanted;
        for (const Hash32& name : names) {
            const BundleTrace& trace = side.records.trace_of(name);
            const bool is_new = records_.bundles.contains(name) && !trace.may_be_forgotten &&
                                trace.record.status == chain::BundleStatus::unknown;
            if (side.first != Height{} && !trace.begun && !is_new &&
                side.looked_up.insert(name).second)
                wanted.push_back(name);
        }
        for (size_t at = 0; at < wanted.size(); at += names_at_once) {
            const auto some =
                std::span(wanted).subspan(at, std::min(names_at_once, wanted.size() - at));
            const auto logs = TRY(side.history.logs({ledger::links_address(),
                                                     {topics_.begun, topics_.status, topics_.paid},
                                                     {some.begin(), some.end()}},
                                                    {}, side.first.previous()));
            for (const auto& [block, log] : logs.all) add_log(side, block, log);
            for (const Hash32& name : some) TRY(note_lookup(side, name, logs.first));
        }
        return {};
    }

    Status note_lookup(Side& side, const Hash32& name, Height first_read) {
        BundleTrace& trace = side.records.traces[name];
        trace.is_unread = !trace.begun && first_read != Height{};
        // The owner of a mailbox is in the transaction that began the bundle.
        if (!trace.begun || !records_.bundles.contains(name) || !is_one_sided(records_, name))
            return {};
        return read_holders(side, *trace.begun, *trace.begun);
    }

    [[nodiscard]] static FoundPayments::Blocks blocks_of(const Side& side, bool needs_older) {
        FoundPayments::Blocks blocks{.first = side.first, .last = side.last};
        if (side.is_cut && needs_older) blocks.lacks_upto = side.first.previous();
        return blocks;
    }

    /// Corrections can be in any block of `here` after `restart`.
    Result<FoundPayments> finish(Height restart) {
        records_.lacks_blocks = here_.is_cut && here_.first > restart.next();
        FoundPayments found{.list = {.assets = list_payments(records_)},
                            .here = blocks_of(here_, records_.lacks_blocks || is_incomplete_),
                            .other = blocks_of(other_, is_incomplete_),
                            .is_cut_off = is_cut_off_};

        std::vector<Hash32> keys{ledger::list_number_slot(instance_, here_.peer)};
        for (const AssetPayments& it : found.list.assets)
            for (const auto& [account, amount] : it.owed)
                keys.push_back(ledger::repaid_slot(here_.peer, it.asset, account));
        const auto values = TRY(search_.here.slots(keys, here_.last));
        found.list_number = values.front().low64();
        for (size_t at = 0; const AssetPayments& it : found.list.assets)
            for (const auto& [account, amount] : it.owed)
                found.list.repaid[{it.asset, account}] = values[++at];
        return found;
    }

    const PaymentSearch& search_;
    const LinkTopics topics_;
    PaymentRecords records_;
    Side here_, other_;
    Hash32 instance_;
    std::set<Hash32> assets_;  ///< those that can have lost payments
    bool is_incomplete_ = false, is_cut_off_ = false;
};

}  // namespace

Result<FoundPayments> find_payments(const PaymentSearch& search) {
    return PaymentSearcher(search).run();
}

}  // namespace holdfast::links

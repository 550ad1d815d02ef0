// The methods trace_*: call traces in the format of Parity, as Erigon, Nethermind and anvil give
// them.
#include <set>

#include <boost/json.hpp>

#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/methods/replay_up_to.h"
#include "api/service/log_query.h"
#include "api/trace/call_tracer.h"
#include "api/trace/prestate_tracer.h"
#include "api/wire/params_calls.h"
#include "api/wire/params_scalar.h"
#include "ledger/simulate/replay.h"

namespace holdfast::api::method {
namespace {

namespace json = boost::json;

constexpr std::string_view no_trace = "null";

struct TracedCalls {
    const std::vector<CallTracer::CallFrame>& calls;
    const TracedTransaction& where;
};

/// Visits the calls of all transactions in a block, one after another.
/// False: `visit` returned false, or the calls of a transaction take more than trace_bytes_max.
bool trace_each(ledger::Replay& replay, const std::function<bool(const TracedCalls&)>& visit) {
    const chain::Block& block = replay.block();
    for (size_t i = 0; i < block.transactions.size(); ++i) {
        CallTracer tracer({});
        replay.next(&tracer);
        const TracedTransaction where{.logs = {}, .block = &block, .index = i};
        if (tracer.is_full() || !visit({.calls = tracer.finish(), .where = where})) return false;
    }
    return true;
}

// ------------------------------------------------------------------------- with their place

/// The calls of the transaction that parameter 0 names. False: there is no such transaction.
std::expected<bool, RpcError> visit_transaction(
    Service& service, const Call& call, const ledger::LedgerView& reader,
    const std::function<void(const FlatCall&, const TracedTransaction&)>& visit) {
    const auto hash = TRY(call.params().hash(0));
    if (!reader.place_of(hash)) {
        if (const Status current = call.check_current(); !current) return rpc_fail(current.error());
        return false;
    }
    const auto before = TRY(replay_up_to(service, reader, hash));
    CallTracer tracer({});
    before.replay->next(&tracer);
    if (tracer.is_full()) return trace_too_large();
    const TracedTransaction where{
        .logs = {}, .block = &before.replay->block(), .index = before.index};
    visit_flat_calls(tracer.finish(), {}, [&](const FlatCall& flat) {
        visit(flat, where);
        return true;
    });
    return true;
}

// --------------------------------------------------------------------------- without a place

/// What a client wants to see of a transaction.
struct Wanted {
    bool calls = false, state = false;
};

std::string read_wanted(const json::value* value, Wanted& wanted) {
    if (value == nullptr || !value->is_array()) return "expected an array of trace types";
    for (const json::value& item : value->get_array()) {
        const std::string_view name =
            item.is_string() ? scalar::view_of(item.get_string()) : std::string_view();
        if (name == "trace")
            wanted.calls = true;
        else if (name == "stateDiff")
            wanted.state = true;
        else if (name == "vmTrace")
            return "vmTrace is not supported: debug_traceTransaction and debug_traceCall show "
                   "every step";
        else
            return "the trace types are trace and stateDiff";
    }
    return {};
}

std::expected<Wanted, RpcError> wanted_in(const Call& call, size_t index) {
    Wanted wanted;
    const std::string problem = read_wanted(call.params().at(index), wanted);
    if (!problem.empty()) return bad_param(index, problem);
    return wanted;
}

/// Sees one transaction, and writes what is wanted of it.
class Look {
  public:
    explicit Look(const Wanted& wanted) : wanted_(wanted) {}

    evm::Tracer* tracer() { return &calls_; }
    ledger::StateDiffHook at_changes() {
        if (!wanted_.state) return {};
        return [this](const ledger::JournaledState& state, ledger::StateSource& before) {
            JsonOut out;
            write_state_difference(out, state, before);
            state_ = out.take();
        };
    }
    /// False: too large. `hash` may be null.
    [[nodiscard]] bool write(JsonOut& out, const Hash32* hash) {
        if (calls_.is_full() || state_.size() > trace_bytes_max) return false;
        const auto& calls = calls_.finish();
        out.object().key("output").data(calls.empty() ? Bytes{} : calls.front().output);
        out.key("stateDiff").raw(state_).key("trace").array();
        if (wanted_.calls)
            visit_flat_calls(calls, {}, [&](const FlatCall& flat) {
                write_flat_call(out, flat, true, nullptr);
                return out.size() <= trace_bytes_max;
            });
        out.end_array().key("vmTrace").null();
        if (hash != nullptr) out.key("transactionHash").data(*hash);
        out.end_object();
        return out.size() <= trace_bytes_max;
    }

  private:
    Wanted wanted_;
    CallTracer calls_{{}};
    std::string state_{no_trace};
};

/// Simulated calls, each on the state that the one before left.
class CallsInARow {
  public:
    CallsInARow(Service& service, const ledger::LedgerView& reader, Height height)
        : service_(service), reader_(reader), height_(height) {}

    std::expected<void, RpcError> next(CallRequest request, const Wanted& wanted, JsonOut& out) {
        set_price(request, reader_, height_);
        ledger::Call& call = request.call;
        if (call.gas_limit == 0)
            call.gas_limit = reader_.header(height_).value_or(chain::Header{}).gas_limit;
        if (gas_left_ == 0)
            return rpc_fail(rpc_code::server_error,
                            "the calls before have used the gas of a request");
        call.gas_limit = std::min(call.gas_limit, gas_left_);
        for (const auto& [address, account] : changed_) call.overrides.push_back(account);
        Look look(wanted);
        const ledger::StateDiffHook at_changes = look.at_changes();
        const auto result =
            ledger::simulate(reader_, service_.backend().genesis(), height_, call, look.tracer(),
                             [&](const ledger::JournaledState& state, ledger::StateSource& before) {
                                 if (at_changes) at_changes(state, before);
                                 keep_changes(state);
                             });
        if (!result) return rpc_fail(result.error());
        gas_left_ -= std::min(gas_left_, result->gas_used);
        if (!look.write(out, nullptr)) return trace_too_large();
        return {};
    }

  private:
    void keep_changes(const ledger::JournaledState& state) {
        // Any order: into a map.
        for (const auto& [address, entry] : state.accounts()) {
            if (entry.now == entry.before) continue;
            ledger::AccountOverride& account = of(address);
            account.balance = entry.now.balance;
            account.nonce = entry.now.nonce;
            if (entry.now.code_hash == entry.before.code_hash) continue;
            const auto code = state.new_code().find(entry.now.code_hash);
            account.code = code == state.new_code().end() ? Bytes{} : code->second;
        }
        for (const auto& [address, slots] : state.slots())
            for (const auto& [key, slot] : slots)
                if (slot.now != slot.before) of(address).slots[key] = slot.now;
    }
    ledger::AccountOverride& of(const Address& address) {
        return changed_.try_emplace(address, ledger::AccountOverride{.address = address})
            .first->second;
    }

    Service& service_;
    const ledger::LedgerView& reader_;
    Height height_;
    uint64_t gas_left_ = call_gas_max;  ///< for all together
    std::map<Address, ledger::AccountOverride> changed_;
};

}  // namespace

RpcResult parity_transaction(Service& service, const Call& call, const ledger::LedgerView& reader) {
    JsonOut out;
    out.array();
    const auto is_there = visit_transaction(
        service, call, reader, [&](const FlatCall& flat, const TracedTransaction& where) {
            if (out.size() <= trace_bytes_max) write_flat_call(out, flat, true, &where);
        });
    if (!is_there) return std::unexpected(is_there.error());
    if (out.size() > trace_bytes_max) return trace_too_large();
    return *is_there ? out.end_array().take() : std::string(no_trace);
}

RpcResult parity_trace_at(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const json::value* named = call.params().at(1);
    if (named == nullptr || !named->is_array()) return bad_param(1, "expected an array of indices");
    std::vector<size_t> place;
    for (const json::value& item : named->get_array()) {
        const auto index = scalar::quantity(item);
        if (!index) return bad_param(1, index.error());
        place.push_back(*index);
    }
    JsonOut out;
    const auto is_there = visit_transaction(
        service, call, reader, [&](const FlatCall& flat, const TracedTransaction& where) {
            if (std::ranges::equal(flat.place, place)) write_flat_call(out, flat, true, &where);
        });
    if (!is_there) return std::unexpected(is_there.error());
    return out.size() > 0 ? out.take() : std::string(no_trace);
}

RpcResult parity_block(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto named = TRY(call.params().block(0));
    const auto height = TRY(find_block(call, named, reader));
    if (!height) return std::string(no_trace);
    if (height->value == 0 || *height == reader.first()) return "[]";
    const auto replay = ledger::Replay::begin(reader, service.backend().genesis(), *height);
    if (!replay) return rpc_fail(replay.error());
    JsonOut out;
    out.array();
    const bool is_whole = trace_each(**replay, [&](const TracedCalls& traced) {
        return write_flat_calls(out, traced.calls, {.has_parity_errors = true}, traced.where);
    });
    if (!is_whole) return trace_too_large();
    return out.end_array().take();
}

RpcResult parity_replay_transaction(Service& service, const Call& call,
                                    const ledger::LedgerView& reader) {
    const auto hash = TRY(call.params().hash(0));
    const auto wanted = TRY(wanted_in(call, 1));
    const auto before = TRY(replay_up_to(service, reader, hash));
    Look look(wanted);
    before.replay->next(look.tracer(), look.at_changes());
    JsonOut out;
    if (!look.write(out, nullptr)) return trace_too_large();
    return out.take();
}

RpcResult parity_replay_block(Service& service, const Call& call,
                              const ledger::LedgerView& reader) {
    const auto height = TRY(state_height(call, 0, reader));
    const auto wanted = TRY(wanted_in(call, 1));
    if (height.value == 0 || height == reader.first()) return "[]";
    const auto replay = ledger::Replay::begin(reader, service.backend().genesis(), height);
    if (!replay) return rpc_fail(replay.error());
    JsonOut out;
    out.array();
    for (const auto& transaction : (*replay)->block().transactions) {
        Look look(wanted);
        (*replay)->next(look.tracer(), look.at_changes());
        if (!look.write(out, &transaction->hash)) return trace_too_large();
    }
    return out.end_array().take();
}

RpcResult parity_call(Service& service, const Call& call, const ledger::LedgerView& reader) {
    auto request = TRY(read_call_request(service, call.params(), reader));
    const auto wanted = TRY(wanted_in(call, 1));
    const auto height = TRY(state_height(call, 2, reader));
    JsonOut out;
    TRY(CallsInARow(service, reader, height).next(std::move(request), wanted, out));
    return out.take();
}

RpcResult parity_call_many(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const json::value* requested = call.params().at(0);
    if (requested == nullptr || !requested->is_array())
        return bad_param(0, "expected an array of calls, each with its trace types");
    const auto height = TRY(state_height(call, 1, reader));
    CallsInARow calls(service, reader, height);
    JsonOut out;
    out.array();
    for (const json::value& item : requested->get_array()) {
        const json::array* const pair = item.if_array();
        if (pair == nullptr || pair->size() != 2 || !(*pair)[0].is_object())
            return bad_param(0, "expected an array of calls, each with its trace types");
        CallRequest request;
        Wanted wanted;
        std::string problem = read_call((*pair)[0].get_object(), request);
        if (problem.empty()) problem = request.refusal(service.tx_rules().chain_id);
        if (auto refused = refuse_blobs(request, reader)) return std::unexpected(*refused);
        if (problem.empty()) problem = read_wanted(&(*pair)[1], wanted);
        if (!problem.empty()) return bad_param(0, problem);
        TRY(calls.next(std::move(request), wanted, out));
        if (call.is_over()) return rpc_fail(Error{node::errc::read_timeout, {}});
    }
    return out.end_array().take();
}

namespace {

// trace_filter: the calls from or to some addresses in a range of blocks. There is no index of
// them, so the blocks are executed again, and a request covers a limited amount of gas.

constexpr uint64_t gas_traced_max = 300'000'000;  ///< a few seconds
constexpr uint64_t blocks_traced_max = 10'000;

struct CallFilter {
    BlockRef from{.kind = BlockRef::Kind::earliest, .height = {}, .hash = {}};
    BlockRef to;
    std::set<Address> senders, receivers;  ///< empty: any
    bool needs_both = false;
    uint64_t after = 0, count = UINT64_MAX;

    [[nodiscard]] bool matches(const CallTracer::CallFrame& call) const {
        const bool is_from = senders.contains(call.from);
        const bool is_to = call.to && receivers.contains(*call.to);
        if (senders.empty()) return receivers.empty() || is_to;
        if (receivers.empty()) return is_from;
        return needs_both ? is_from && is_to : is_from || is_to;
    }
};

std::string read_addresses(const json::object& object, std::string_view name,
                           std::set<Address>& into) {
    const json::value* list = scalar::field(object, name);
    if (list == nullptr) return {};
    if (!list->is_array() || list->get_array().size() > log_addresses_max)
        return fmt::format("{}: expected an array of at most {} addresses", name,
                           log_addresses_max);
    for (const json::value& item : list->get_array()) {
        const auto address = scalar::fixed<Address>(item);
        if (!address) return fmt::format("{}: {}", name, address.error());
        into.insert(*address);
    }
    return {};
}

std::string read_filter(const json::object& object, CallFilter& filter) {
    std::string problem = scalar::check_names(
        object, {"fromBlock", "toBlock", "fromAddress", "toAddress", "after", "count", "mode"},
        scalar::UnknownFields::refused);
    const auto read = scalar::field_reader(object, problem);
    read("fromBlock", &scalar::block, filter.from);
    read("toBlock", &scalar::block, filter.to);
    read("after", &scalar::quantity, filter.after);
    read("count", &scalar::quantity, filter.count);
    if (problem.empty()) problem = read_addresses(object, "fromAddress", filter.senders);
    if (problem.empty()) problem = read_addresses(object, "toAddress", filter.receivers);
    const json::value* mode = scalar::field(object, "mode");
    if (!problem.empty() || mode == nullptr) return problem;
    filter.needs_both = *mode == "intersection";
    return filter.needs_both || *mode == "union" ? "" : "mode: expected union or intersection";
}

/// Collects the calls that match, from `after` on.
class CallSearch {
  public:
    CallSearch(const CallFilter& filter, JsonOut& out)
        : filter_(filter), out_(out), left_(filter.count) {}

    /// False: enough was found, or it takes more than trace_bytes_max.
    bool look_at(const TracedCalls& traced) {
        visit_flat_calls(traced.calls, {}, [&](const FlatCall& flat) {
            if (left_ == 0 || is_full()) return false;
            if (!filter_.matches(flat.call) || ++found_ <= filter_.after) return true;
            write_flat_call(out_, flat, true, &traced.where);
            --left_;
            return true;
        });
        return left_ > 0 && !is_full();
    }
    [[nodiscard]] bool is_done() const { return left_ == 0; }
    [[nodiscard]] bool is_full() const { return out_.size() > trace_bytes_max; }

  private:
    const CallFilter& filter_;
    JsonOut& out_;
    uint64_t found_ = 0, left_;
};

}  // namespace

RpcResult parity_filter(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const json::value* requested = call.params().at(0);
    if (requested == nullptr || !requested->is_object())
        return bad_param(0, "expected a filter object");
    CallFilter filter;
    const std::string problem = read_filter(requested->get_object(), filter);
    if (!problem.empty()) return bad_param(0, problem);
    const auto from = filter.from.resolve(reader), to = filter.to.resolve(reader);
    if (!from || !to) return rpc_fail(rpc_code::server_error, "header not found");
    if (*from > *to) return rpc_fail(rpc_code::invalid_params, "invalid block range params");

    JsonOut out;
    out.array();
    CallSearch search(filter, out);
    uint64_t gas = 0;
    for (Height height = *from; height <= *to && !search.is_done(); ++height) {
        const auto header = reader.header(height);
        if (!header) return history_pruned();
        gas += header->gas_used;
        if (height > *from && (gas > gas_traced_max || height - *from >= blocks_traced_max))
            return range_too_large("one request cannot execute all of them again",
                                   {*from, height.previous()});
        if (header->gas_used == 0 || height.value == 0) continue;
        const auto replay = ledger::Replay::begin(reader, service.backend().genesis(), height);
        if (!replay) return rpc_fail(replay.error());
        const bool is_complete = trace_each(**replay, [&](const TracedCalls& traced) {
            return search.look_at(traced) && !call.is_over();
        });
        if (call.is_over()) return rpc_fail(Error{node::errc::read_timeout, {}});
        if (!is_complete && !search.is_done()) return trace_too_large();
    }
    return out.end_array().take();
}

}  // namespace holdfast::api::method

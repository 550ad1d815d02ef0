// trace_filter: the calls from or to some addresses in a range of blocks. There is no index of
// them, so the blocks are executed again, and a request covers a limited amount of gas.
#include <set>

#include <boost/json.hpp>

#include "api/methods/methods.h"
#include "api/methods/parity_methods.h"
#include "api/methods/parity_traces.h"
#include "api/methods/replay_up_to.h"
#include "api/service/log_query.h"
#include "api/trace/flat_calls.h"
#include "api/wire/params_scalar.h"

namespace holdfast::api::method {
namespace {

namespace json = boost::json;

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

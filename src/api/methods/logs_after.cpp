// holdfast_logsAfter: the logs of the final blocks after a cursor. The node keeps nothing between
// two calls, so a client can repeat a call, or continue at another node. A call reads one page on a
// worker. On the loop's thread, it then replies, or waits and repeats.
#include <tuple>

#include "api/methods/methods.h"
#include "api/service/block_cache.h"
#include "api/service/pages.h"
#include "api/wire/json.h"
#include "api/wire/params.h"
#include "api/wire/params_scalar.h"
#include "api/wire/rpc_error.h"
#include "chain/members/recovery.h"
#include "ledger/recovery/recoveries.h"

namespace holdfast::api {
namespace {

/// A client's position in the ledger. The client stores it, and any node can check it.
struct Cursor {
    Hash32 instance;  ///< the newest that the issuing node knew: see ledger::newest_instance
    Height height;    ///< the client has everything up to and including this block
    Hash32 hash;
};

/// The error for a block that is not final here yet.
std::unexpected<Error> block_is_ahead(const ledger::LedgerView& reader, Height height) {
    return fail(errc::cursor_ahead,
                fmt::format("block {} is above this node's last final block, {}; ask another node, "
                            "or again later",
                            height, reader.finalized()));
}

// The hash shows whether a cursor is valid. If not, the instance shows how far to go back.

Result<Cursor> cursor_at(const ledger::LedgerView& reader, Height height) {
    if (height > reader.finalized()) return block_is_ahead(reader, height);
    const auto hash = reader.block_hash(height);
    if (!hash) return block_is_missing(height);
    return Cursor{ledger::newest_instance(reader.view(), reader.genesis()), height, *hash};
}

/// The same as rewind_of, as far as recoveries decide it. Later ones never keep less, so only the
/// one that ended the cursor's instance counts. This node need not have reached it.
Result<std::optional<Cursor>> rewind_by_recovery(const Cursor& cursor,
                                                 const ledger::LedgerView& reader) {
    const chain::Recoveries all = ledger::recoveries(reader.view());
    const auto ending = std::ranges::find(all, cursor.instance, &chain::Recovery::instance);
    if (ending == all.end()) return std::nullopt;
    // Above the last certified block, a lost member may have shown other blocks than were kept.
    const Height common = chain::is_restart(*ending) ? ending->height : ending->certified;
    if (cursor.height <= common) return std::nullopt;
    if (common == ending->height) return Cursor{all.back().name(), common, ending->block};
    if (ending->block_at(cursor.height) == cursor.hash) return std::nullopt;
    return cursor_at(reader, common);
}

std::string cursor_json(const Cursor& cursor) {
    JsonOut out;
    out.object().key("instance").data(cursor.instance);
    out.key("blockNumber").quantity(cursor.height).key("blockHash").data(cursor.hash);
    return out.end_object().take();
}

/// Null: the parameter is absent. Errors: errc::bad_cursor.
Result<std::optional<Cursor>> read_cursor(const Params& params, size_t index) {
    if (params.absent(index)) return std::nullopt;
    const auto malformed = [](std::string_view problem) {
        return fail(errc::bad_cursor,
                    fmt::format("{}; pass the cursor of the last result, or null", problem));
    };
    const boost::json::object* object = params.at(index)->if_object();
    if (object == nullptr) return malformed("expected an object");
    std::string problem = scalar::check_names(*object, {"instance", "blockNumber", "blockHash"},
                                              scalar::UnknownFields::refused);
    std::optional<Hash32> instance, hash;
    std::optional<uint64_t> number;
    const auto read = scalar::field_reader(*object, problem);
    read("instance", &scalar::fixed<Hash32>, instance);
    read("blockNumber", &scalar::quantity, number);
    read("blockHash", &scalar::fixed<Hash32>, hash);
    if (!problem.empty()) return malformed(problem);
    if (!instance || !number || !hash)
        return malformed("expected instance, blockNumber and blockHash");
    return Cursor{*instance, Height(*number), *hash};
}

/// Whether it names genesis, or a recovery that this node knows.
bool knows_instance(const ledger::LedgerView& reader, const Hash32& instance) {
    return instance == reader.genesis() ||
           std::ranges::any_of(ledger::recoveries(reader.view()),
                               [&](const chain::Recovery& one) { return one.name() == instance; });
}

/// Null: the cursor's block is in the ledger. Otherwise it was discarded, and the client must go
/// back to the result. Its instance must be known. Errors: errc::cursor_ahead, errc::bad_cursor,
/// errc::pruned.
Result<std::optional<Cursor>> rewind_of(const Cursor& cursor, const ledger::LedgerView& reader,
                                        const RolledBackBlocks& rolled_back) {
    if (cursor.height <= reader.head() && reader.block_hash(cursor.height) == cursor.hash)
        return std::nullopt;
    const auto rewind = TRY(rewind_by_recovery(cursor, reader));
    if (rewind) return rewind;
    // A development network rolls back final blocks. With proof of work, the block may return.
    if (!reader.is_final_by_work())
        if (const auto kept = rolled_back.last_kept_below(cursor.hash))
            return cursor_at(reader, *kept);
    const Cursor own = TRY(cursor_at(reader, cursor.height));
    // With proof of work, a restart from a backup leaves no record, so only genesis is sure to be
    // common. A client must not undo what it cannot read again.
    if (reader.is_final_by_work() && own.height > Height{} && reader.lowest_block() <= Height(1))
        return cursor_at(reader, Height{});
    return fail(errc::bad_cursor,
                fmt::format("block {} of this ledger is {}; check where the cursor came from",
                            own.height, to_hex0x(own.hash.view())));
}

struct LogsRequest {
    LogFilter filter;
    std::optional<Cursor> cursor;
    Instant wait_until;
};

std::expected<LogsRequest, RpcError> read_logs_request(Service& service, const Params& params) {
    LogFilter filter = TRY(params.log_filter(0));
    if (filter.to || filter.block_hash)
        return bad_param(0, "leave out toBlock and blockHash, or use eth_getLogs");
    const auto cursor = read_cursor(params, 1);
    if (!cursor) return rpc_fail(cursor.error());
    const uint64_t wait_ms = TRY(params.quantity_or(2, 0));
    const std::chrono::milliseconds wait(std::min(wait_ms, service.config().request_timeout_ms));
    return LogsRequest{std::move(filter), *cursor, service.now() + wait};
}

/// `earliest` must not depend on what this node has deleted: that would be a silent gap.
Height first_wanted(const LogsRequest& request, Height finalized) {
    if (request.cursor) return request.cursor->height.next();
    const auto& from = request.filter.from;
    if (!from || from->kind == BlockRef::Kind::earliest) return Height(1);
    return from->kind == BlockRef::Kind::number ? std::max(from->height, Height(1)) : finalized;
}

/// A node that has missed a recovery has no quorum. So only a ready node may blame the cursor.
Error unknown_instance(const Backend& backend) {
    if (backend.check_current())
        return {errc::bad_cursor,
                "its instance is not in this ledger's history; check where the cursor came from"};
    return {errc::cursor_ahead,
            "this node does not know the cursor's instance, and may have missed a recovery; ask "
            "another node, or again later"};
}

RpcError discarded_error(const Cursor& rewind) {
    return to_rpc_error({errc::cursor_discarded,
                         fmt::format("undo everything above block {}, and continue from the cursor "
                                     "in this error",
                                     rewind.height)},
                        R"("cursor":)" + cursor_json(rewind));
}

class LogsCall : public std::enable_shared_from_this<LogsCall> {
  public:
    LogsCall(Service& service, Call call, LogsRequest request)
        : service_(service), call_(std::move(call)), request_(std::move(request)) {}

    void read() {
        const Height finalized = service_.backend().reader().finalized();
        service_.read(
            [self = shared_from_this()](const ledger::LedgerView& reader) -> Service::Completion {
                if (!self->blooms_) self->blooms_.emplace(self->request_.filter);
                self->found_ = self->find(reader);
                return [self] { self->service_.dispatch([self] { self->on_read(); }); };
            },
            call_.error_reply(), work_for_page(first_wanted(request_, finalized), finalized));
    }

  private:
    struct Found {
        BlockPage page;
        Hash32 instance;
        Height finalized;
    };
    [[nodiscard]] std::expected<Found, RpcError> find(const ledger::LedgerView& reader) const;
    [[nodiscard]] Result<BlockPage> next_page(const ledger::LedgerView& reader) const;
    void on_read();
    void wait(Height seen);
    void reply(std::string_view logs) const;

    Service& service_;  ///< the call keeps it alive
    Call call_;
    LogsRequest request_;
    std::expected<Found, RpcError> found_;
    std::optional<BloomQuery> blooms_;  ///< the first worker makes it
    bool has_waited_ = false;
};

Result<BlockPage> LogsCall::next_page(const ledger::LedgerView& reader) const {
    const Height finalized = reader.finalized();
    const Height from = first_wanted(request_, finalized);
    if (from <= finalized)
        return page_of_logs(service_, reader, request_.filter, *blooms_, from, finalized);
    // A cursor that was checked is final, even if only another node knows that so far.
    const Height last = from.previous();
    if (last > finalized && !request_.cursor) return block_is_ahead(reader, from);
    const auto hash = reader.block_hash(last);
    if (!hash) return block_is_missing(last);
    return BlockPage{.last = last, .last_hash = *hash};
}

std::expected<LogsCall::Found, RpcError> LogsCall::find(const ledger::LedgerView& reader) const {
    if (call_.is_over()) return rpc_fail({errc::timeout, "no client waits for the logs any more"});
    if (request_.cursor) {
        if (!knows_instance(reader, request_.cursor->instance))
            return rpc_fail(unknown_instance(service_.backend()));
        const auto rewind = rewind_of(*request_.cursor, reader, service_.rolled_back());
        if (!rewind) return rpc_fail(rewind.error());
        // With proof of work, a node that is cut off may be the one with the wrong blocks.
        if (*rewind && reader.is_final_by_work() && !service_.backend().check_current())
            return rpc_fail({errc::cursor_ahead,
                             "this node has another block there, but may be outdated; ask another "
                             "node, or again later"});
        if (*rewind) return std::unexpected(discarded_error(**rewind));
    }
    auto page = next_page(reader);
    if (!page) return rpc_fail(page.error());
    return Found{std::move(*page), ledger::newest_instance(reader.view(), reader.genesis()),
                 reader.finalized()};
}

void LogsCall::on_read() {
    if (!found_) return call_.reply(std::unexpected(found_.error()));
    const BlockPage& page = found_->page;
    // The client may have lost its right to read while it waited. Its next call shows that.
    if (has_waited_ && !page.is_empty() && service_.readers().are_required()) return reply("[]");
    request_.cursor = Cursor{found_->instance, page.last, page.last_hash};
    if (!page.is_empty() || page.last < found_->finalized) return reply(page.items);
    if (const Status sure = call_.check_current(); !sure)
        return call_.reply(rpc_fail(sure.error()));
    const auto& has_gone = call_.caller().has_gone;
    const bool is_due = service_.now() >= request_.wait_until || service_.drain().has_begun();
    if (is_due || (has_gone && has_gone())) return reply("[]");
    wait(found_->finalized);
}

void LogsCall::wait(Height seen) {
    has_waited_ = true;
    const auto place = service_.log_waiters().add(
        std::min(request_.wait_until, service_.now() + logs_recheck_interval),
        {.blooms = &*blooms_, .wake = [self = shared_from_this()] { self->read(); }});
    if (!place) return call_.reply(rpc_fail({errc::overloaded, "calls that wait for logs"}));
    // A block since the read has found no waiter.
    if (service_.backend().reader().finalized() != seen) service_.log_waiters().wake(*place);
}

void LogsCall::reply(std::string_view logs) const {
    const std::string cursor = cursor_json(*request_.cursor);
    JsonOut out(logs.size() + 2 * cursor.size());
    out.object().key("logs").raw(logs).key("cursor").raw(cursor);
    std::ignore = call_.reply_page(out.end_object().take());
}

}  // namespace

void method::logs_after(Service& service, const Call& call) {
    auto request = read_logs_request(service, call.params());
    if (!request) return call.reply(std::unexpected(request.error()));
    std::make_shared<LogsCall>(service, call, std::move(*request))->read();
}

}  // namespace holdfast::api

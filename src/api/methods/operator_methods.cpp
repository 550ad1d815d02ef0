// The methods by which the operator backs up a node, and adds verified sources to it.
#include "api/methods/methods.h"
#include "api/wire/json.h"
#include "solidity/verified.h"

namespace holdfast::api::method {
namespace {

// The methods that `holdfast backup` calls on a running node.

/// A column and a key of the store. All are much shorter.
constexpr size_t cursor_bytes_max = 1024;

std::string piece_json(const StorePiece& piece) {
    JsonOut out(2 * piece.records.size() + cursor_bytes_max);
    out.object().key("copy").number(piece.copy);
    if (piece.store_bytes > 0) out.key("storeBytes").number(piece.store_bytes);
    out.key("records").data(ByteView(piece.records));
    out.key("next");
    if (piece.next.empty())
        out.null();
    else
        out.data(ByteView(piece.next));
    return out.end_object().take();
}

std::string part_json(const RangePart& range, uint64_t at) {
    JsonOut out(2 * range.part.size() + cursor_bytes_max);
    out.object().key("from").number(range.from.value).key("upto").number(range.upto.value);
    out.key("bytes").number(range.bytes).key("records").data(ByteView(range.part)).key("next");
    const uint64_t next = at + range.part.size();
    if (range.part.empty() || next >= range.bytes)
        out.null();
    else
        out.number(next);
    return out.end_object().take();
}

}  // namespace

// Without parameters, it starts a copy. With those of the last response, it continues one.
void backup(Service& service, const Call& call) {
    uint64_t copy = 0;
    Bytes cursor;
    if (!call.params().absent(0)) {
        const auto named = call.params().quantity(0);
        if (!named) return call.reply(std::unexpected(named.error()));
        const bool is_given_up = call.params().size() > 1 && call.params().absent(1);
        auto place = is_given_up ? Bytes() : call.params().data(1, cursor_bytes_max);
        if (!place) return call.reply(std::unexpected(place.error()));
        if (*named == 0 || (place->empty() && !is_given_up))
            return call.reply(bad_param(0, "name the copy, and where its next piece begins"));
        copy = *named;
        cursor = std::move(*place);
    }
    service.backend().copy_store(copy, cursor, [call](const Result<StorePiece>& piece) {
        call.reply(piece ? RpcResult(piece_json(*piece)) : rpc_fail(piece.error()));
    });
}

// Blocks that the store has moved to the archive are not in its copies.
void old_blocks(Service& service, const Call& call) {
    const auto height = call.params().quantity(0);
    if (!height) return call.reply(std::unexpected(height.error()));
    const auto from = call.params().quantity_or(1, 0);
    if (!from) return call.reply(std::unexpected(from.error()));
    service.backend().old_blocks(
        Height(*height), *from, [call, at = *from](const Result<RangePart>& range) {
            call.reply(range ? RpcResult(part_json(*range, at)) : rpc_fail(range.error()));
        });
}

// holdfast_keepSource, for the operator: the node has no compiler, and trusts the record.
RpcResult keep_source(Service& service, const Call& call, const ledger::LedgerView& reader) {
    const auto address = TRY(call.params().address(0));
    const auto text = TRY(call.params().text(1));
    const auto record = solidity::parse_verified(text);
    if (!record) return rpc_fail(record.error());
    const Hash32 code = reader.account_at_head(address).code_hash;
    if (code != record->code_hash || code == chain::new_account().code_hash)
        return rpc_fail({solidity::errc::bad_record, "the address does not have this code"});
    solidity::Sources* sources = service.config().sources;
    if (sources == nullptr)
        return rpc_fail(rpc_code::server_error, "this server has no folder for sources");
    if (const Status kept = sources->keep(*record); !kept) return rpc_fail(kept.error());
    return json_data(code.view());
}

}  // namespace holdfast::api::method

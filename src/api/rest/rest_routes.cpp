// The routes of the REST API.
#include <boost/json.hpp>

#include "api/methods/methods.h"
#include "api/methods/status_replies.h"
#include "api/rest/console_routes.h"
#include "api/rest/explorer_routes.h"
#include "api/rest/metrics.h"
#include "api/rest/rest.h"
#include "api/service/finding.h"
#include "api/service/sending.h"
#include "api/wire/eth_values.h"
#include "api/wire/params_scalar.h"
#include "mempool/mempool.h"

namespace holdfast::api {

namespace {

RestResponse ok(std::string body) {
    return {.status = 200, .body = std::move(body)};
}

RestResponse from_error(unsigned status, const Error& error) {
    return rest_error(status, error.code.name, message_of(error));
}

/// Overload and a node's problems are temporary; all other errors are the client's.
unsigned status_of(Errc code) {
    if (code == errc::overloaded || code == mempool::errc::pool_full) return 503;
    if (code.name.starts_with("node.")) return 503;
    if (code == ledger::errc::unknown_height) return 404;
    if (code == errc::pruned) return 410;
    return 422;
}

RestResponse from_error(const Error& error) {
    return from_error(status_of(error.code), error);
}

RestResponse from_error(const RpcError& error) {
    return rest_error(status_of(error.name), error.name.name, error.message);
}

using ReadRoute = std::function<RestResponse(Service&, const ledger::LedgerView&)>;

void read(Service& service, const RestReply& reply, ReadRoute route) {
    service.read(
        [self = service.shared_from_this(), reply,
         route = std::move(route)](const ledger::LedgerView& reader) {
            return [reply, response = route(*self, reader)] { reply(response); };
        },
        [reply](const Error& error) { reply(from_error(error)); });
}

void get_health(Service& service, const RestRequest& request, std::string_view,
                const RestReply& reply) {
    with_status_for(service, request.caller, [reply](Service& /*service*/, const StatusView& view) {
        reply({.status = view.open.is_ready() ? 200U : 503U, .body = health_json(view)});
    });
}

// A supervisor restarts the node when this fails. The problems of other members must not cause
// that, so any response means "alive".
void get_live(Service& service, const RestRequest&, std::string_view, const RestReply& reply) {
    service.backend().status([reply](const node::NodeStatus& /*status*/) {
        reply(ok(JsonOut().object().key("status").text("alive").end_object().take()));
    });
}

void get_metrics(Service& service, const RestRequest& request, std::string_view,
                 const RestReply& reply) {
    with_status_for(service, request.caller, [reply](Service& self, const StatusView& view) {
        reply({.status = 200,
               .body = render_metrics(self, view),
               .content_type = "text/plain; version=0.0.4; charset=utf-8"});
    });
}

void get_openapi(Service&, const RestRequest&, std::string_view, const RestReply& reply) {
    reply(ok(std::string(openapi_text())));
}

void get_root(Service& service, const RestRequest& request, std::string_view,
              const RestReply& reply) {
    if (request.wants_page) return get_console(service, request, {}, reply);
    JsonOut out;
    out.object().key("client").text(service.client_version());
    out.key("chainId").number(service.backend().genesis().chain_id);
    out.key("jsonRpc").text("POST here, or open a WebSocket");
    out.key("openapi").text("/openapi.json");
    reply(ok(out.end_object().take()));
}

void get_chain(Service& service, const RestRequest&, std::string_view, const RestReply& reply) {
    read(service, reply, [](Service& self, const ledger::LedgerView& reader) {
        const chain::Genesis& genesis = self.backend().genesis();
        const Height head = reader.head();
        JsonOut out;
        out.object().key("chainId").number(genesis.chain_id);
        out.key("engine").text(chain::to_string(genesis.engine));
        out.key("genesisHash").data(self.backend().genesis_hash());
        out.key("head").object().key("number").number(head.value);
        if (const auto hash = reader.block_hash(head)) out.key("hash").data(*hash);
        out.end_object();
        out.key("certified").number(reader.certified().value);
        out.key("lowestBlock").number(reader.lowest_block().value);
        if (const auto members = reader.members(head))
            write_members(out.key("members"), *members, reader);
        return ok(out.end_object().take());
    });
}

/// A number, a hash or a tag.
std::optional<BlockRef> block_named(std::string_view name) {
    if (const auto tag = BlockRef::of_tag(name)) return tag;
    if (name.starts_with("0x")) {
        const auto hash = fixed_from_hex<Hash32>(name);
        if (!hash) return std::nullopt;
        return BlockRef{BlockRef::Kind::hash, {}, *hash};
    }
    const auto number = U256::parse(name);
    if (!number || !number->fits_u64()) return std::nullopt;
    return BlockRef{BlockRef::Kind::number, Height(number->low64()), {}};
}

void get_block(Service& service, const RestRequest& request, std::string_view argument,
               const RestReply& reply) {
    const auto block = block_named(argument);
    if (!block)
        return reply(
            rest_error(400, "api.bad_request", "a block number, a hash or a tag such as latest"));
    const Status current = check_current(service, retries_for(service, request.caller));
    read(service, reply,
         [block = *block, current](Service& self, const ledger::LedgerView& reader) {
             const auto height = block.resolve(reader);
             if (!height && !current) return from_error(current.error());
             const BlockPtr found = height ? self.blocks().load(reader, *height) : nullptr;
             if (found == nullptr)
                 return rest_error(404, "api.not_found", "no such block here: unknown, or pruned");
             return ok(block_json(found->block, Transactions::hashes));
         });
}

void get_account(Service& service, const RestRequest&, std::string_view argument,
                 const RestReply& reply) {
    const auto address = fixed_from_hex<Address>(argument);
    if (!address) return reply(rest_error(400, "api.bad_request", "20 bytes as hex behind 0x"));
    read(service, reply, [address = *address](Service&, const ledger::LedgerView& reader) {
        const Height head = reader.head();
        const auto account = reader.account(address, head);
        if (!account) return from_error(404, account.error());
        JsonOut out;
        out.object().key("address").data(address);
        out.key("balance").text(account->balance.to_decimal());
        out.key("nonce").number(account->nonce);
        out.key("codeHash").data(account->code_hash);
        out.key("storageRoot").data(account->storage_root);
        out.key("blockNumber").number(head.value);
        return ok(out.end_object().take());
    });
}

/// `may_read`: if false, it has only hash and status.
std::string executed_json(const Hash32& hash, const IncludedTransaction& placed,
                          bool may_read = true) {
    JsonOut out;
    out.object().key("hash").data(hash).key("status");
    out.text(placed.block->receipts[placed.index].success ? "executed" : "reverted");
    if (!may_read) return out.end_object().take();
    out.key("transaction").raw(transaction_json(placed));
    out.key("receipt").raw(receipt_json(placed));
    return out.end_object().take();
}

void get_transaction(Service& service, const RestRequest& request, std::string_view argument,
                     const RestReply& reply) {
    const auto hash = fixed_from_hex<Hash32>(argument);
    if (!hash) return reply(rest_error(400, "api.bad_request", "32 bytes as hex behind 0x"));
    const Status current = check_current(service, retries_for(service, request.caller));
    look_up(
        service, *hash,
        [hash = *hash, reply, current](const Whereabouts& where) {
            if (where.placed) return reply(ok(executed_json(hash, *where.placed)));
            if (where.pruned_in || where.is_skipped) return reply(from_error(pruned_error(where)));
            if (!where.is_found() && !current) return reply(from_error(current.error()));
            const PendingTransaction& pending = where.pooled;
            JsonOut out;
            out.object().key("hash").data(hash).key("status");
            if (pending.transaction != nullptr) {
                write_transaction(out.text("pending").key("transaction"), *pending.transaction,
                                  nullptr, 0);
            } else if (pending.dropped_because) {
                write_drop_reason(out.text("dropped").key("reason"), *pending.dropped_because);
            } else if (where.history_from != Height{}) {
                return reply(rest_error(404, "api.not_found", pruned_error(where).message));
            } else {
                return reply(rest_error(404, "api.not_found", "no such transaction here"));
            }
            reply(ok(out.end_object().take()));
        },
        [reply](const Error& error) { reply(from_error(error)); });
}

/// {"raw":"0x..","wait":true}
struct TransactionBody {
    Bytes raw;
    bool wait = false;
};

std::expected<TransactionBody, std::string> read_transaction_body(std::string_view text) {
    std::string problem;
    const auto document = Document::parse(text, problem);
    if (document == nullptr) return std::unexpected("not JSON: " + problem);
    if (!document->root().is_object()) return std::unexpected("expected an object");
    TransactionBody body;
    bool has_raw = false;
    for (const auto& [name, value] : document->root().get_object()) {
        if (name == "raw") {
            auto raw = scalar::data(value);
            if (!raw) return std::unexpected("raw: " + raw.error());
            body.raw = std::move(*raw);
            has_raw = true;
        } else if (name == "wait") {
            if (!value.is_bool()) return std::unexpected("wait: expected a boolean");
            body.wait = value.get_bool();
        } else {
            return std::unexpected("a field other than raw and wait");
        }
    }
    if (!has_raw) return std::unexpected("raw is missing");
    return body;
}

RestResponse pending_response(const Hash32& hash) {
    JsonOut out;
    out.object().key("hash").data(hash).key("status").text("pending");
    return {.status = 202, .body = out.end_object().take()};
}

void reply_after_wait(Service& service, const ReceiptWait& awaited, bool may_read,
                      const RestReply& reply) {
    const auto found = [hash = awaited.hash, may_read, reply](const Whereabouts& where) {
        // Otherwise, its block was just rolled back, and it is pending again.
        reply(where.placed ? ok(executed_json(hash, *where.placed, may_read))
                           : pending_response(hash));
    };
    if (awaited.receipt)
        return look_in_blocks(service, awaited.hash, found,
                              [reply](const Error& error) { reply(from_error(error)); });
    const RpcError& error = awaited.receipt.error();
    if (error.code == rpc_code::sync_timeout) return reply(pending_response(awaited.hash));
    const bool is_dropped = awaited.admitted && error.name.name.starts_with("transaction.");
    reply(is_dropped ? rest_error(422, "transaction.dropped", error.message) : from_error(error));
}

void post_transaction(Service& service, const RestRequest& request, std::string_view,
                      const RestReply& reply) {
    auto body = read_transaction_body(request.body);
    if (!body) return reply(rest_error(400, "api.bad_request", body.error()));
    const Retries retries = retries_for(service, request.caller);
    if (!body->wait) {
        return send(service, std::move(body->raw), retries, [reply](const SendResult& sent) {
            if (!sent) return reply(from_error(sent.error()));
            if (sent->is_repeated)
                return reply(from_error(Error{.code = mempool::errc::already_known}));
            reply(pending_response(sent->hash));
        });
    }
    const auto until = std::chrono::milliseconds(service.config().request_timeout_ms);
    send_and_wait(service, std::move(body->raw), retries, service.now() + until,
                  [weak = service.weak_from_this(), reply,
                   may_read = !request.caller.refusal](const ReceiptWait& awaited) {
                      if (const auto self = weak.lock())
                          reply_after_wait(*self, awaited, may_read, reply);
                  });
}

void reply_with_mining(Service& service, std::optional<bool> on, const RestReply& reply) {
    switch_mining(service, on, [reply](const Result<std::string>& work) {
        reply(work ? ok(*work) : from_error(work.error()));
    });
}

void get_mine(Service& service, const RestRequest&, std::string_view, const RestReply& reply) {
    reply_with_mining(service, std::nullopt, reply);
}

/// {"on":true}
void post_mine(Service& service, const RestRequest& request, std::string_view,
               const RestReply& reply) {
    std::string problem;
    const auto document = Document::parse(request.body, problem);
    const boost::json::object* object =
        document == nullptr ? nullptr : document->root().if_object();
    const boost::json::value* on = object == nullptr ? nullptr : object->if_contains("on");
    if (on == nullptr || !on->is_bool() || object->size() != 1)
        return reply(rest_error(400, "api.bad_request", "expected {\"on\": true} or false"));
    reply_with_mining(service, on->get_bool(), reply);
}

}  // namespace

std::span<const RestRoute> rest_routes() {
    static constexpr auto routes = std::to_array<RestRoute>({
        {"GET", "/", &get_root, Effect::other, Trust::anyone},
        {"GET", "/health", &get_health, Effect::other, Trust::anyone},
        {"GET", "/live", &get_live, Effect::other, Trust::anyone},
        {"GET", "/metrics", &get_metrics, Effect::other, Trust::anyone},
        {"GET", "/console", &get_console, Effect::other, Trust::anyone},
        {"GET", "/console/blocks", &get_blocks_page},
        {"GET", "/console/blocks/{before}", &get_blocks_page},
        {"GET", "/console/block/{block}", &get_found_page},
        {"GET", "/console/transaction/{hash}", &get_found_page},
        {"GET", "/console/account/{address}", &get_found_page},
        {"GET", "/console/contract/{address}", &get_contract_page},
        {"GET", "/console/ledgers", &get_ledgers_page},
        {"GET", "/console/proposals", &get_proposals_page},
        {"GET", "/console/proposal/{id}", &get_proposals_page},
        {"GET", "/console/find", &get_found_page},
        {"GET", "/console/{file}", &get_console_file, Effect::other, Trust::anyone},
        {"GET", "/openapi.json", &get_openapi, Effect::other, Trust::anyone},
        {"GET", "/v1/chain", &get_chain, Effect::reads},
        {"GET", "/v1/blocks/{block}", &get_block, Effect::reads},
        {"GET", "/v1/accounts/{address}", &get_account, Effect::reads},
        {"GET", "/v1/contracts/{address}", &get_contract, Effect::reads},
        {"GET", "/v1/transactions/{hash}", &get_transaction, Effect::reads},
        {"POST", "/v1/transactions", &post_transaction, Effect::other, Trust::anyone},
        {"GET", "/mine", &get_mine, Effect::other, Trust::operators},
        {"POST", "/mine", &post_mine, Effect::other, Trust::operators},
    });
    return routes;
}

}  // namespace holdfast::api

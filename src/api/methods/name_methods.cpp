// holdfast_transactionByName: finds the transaction that has succeeded with a name.
#include "api/methods/fill.h"
#include "api/methods/methods.h"
#include "api/wire/eth_values.h"
#include "ledger/named_transactions.h"
#include "ledger/rules/rules_vote.h"

namespace holdfast::api::method {
namespace {

struct NameQuery {
    Address sender;
    Hash32 name;
};

/// Null: the name is free, or its block may still be rolled back.
Result<std::optional<ledger::NameUse>> final_use(Service& service, const ledger::LedgerView& reader,
                                                 const NameQuery& query) {
    const chain::Genesis& genesis = service.backend().genesis();
    TRY(ledger::check_names_supported(ledger::rules_after(reader.head(), reader, genesis)));
    const auto use = ledger::find_name(reader, query.sender, query.name);
    if (use && genesis.traits().may_roll_back && use->block > reader.final()) return std::nullopt;
    return use;
}

/// `block` is null if this node does not have it.
std::string name_use_json(const NameQuery& query, const ledger::NameUse& use,
                          const BlockPtr& block) {
    const auto index =
        block ? ledger::index_of_name(block->block, block->receipts, query.sender, query.name)
              : std::nullopt;
    JsonOut out;
    out.object().key("blockNumber").quantity(use.block);
    out.key("contentHash").data(use.content.view()).key("receipt");
    index ? out.raw(receipt_json({block, *index})) : out.null();
    return out.end_object().take();
}

// The slot proves the success, so an archive that is out of reach costs only the receipt.
void reply_with_use(Service& service, const Call& call, const NameQuery& query,
                    const ledger::NameUse& use) {
    service.read(
        [&service, call, query, use](const ledger::LedgerView& reader) {
            const BlockPtr block = service.blocks().load(reader, use.block);
            return [call, json = name_use_json(query, use, block)] { call.reply(json); };
        },
        [call, query, use](const Error& error) {
            if (error.code == errc::overloaded) return call.reply(rpc_fail(error));
            call.reply(name_use_json(query, use, nullptr));
        });
}

/// On the loop's thread. Calls `if_absent` there, with null or an error, unless it finds the name.
void look_for_name(Service& service, const Call& call, const NameQuery& query,
                   const std::function<void(RpcResult)>& if_absent) {
    const auto self = service.shared_from_this();
    service.read_briefly(
        [=](const ledger::LedgerView& reader) {
            return [=, use = final_use(*self, reader, query)] {
                self->dispatch([=] {
                    if (!use) return if_absent(rpc_fail(use.error()));
                    if (!*use) return if_absent("null");
                    reply_with_use(*self, call, query, **use);
                });
            };
        },
        call.error_reply());
}

}  // namespace

// A used name stays used, so any node may report it at once. But a node that is behind may lack
// the name, or the vote for rules 9.
void transaction_by_name(Service& service, const Call& call) {
    const auto sender = call.params().address(0);
    if (!sender) return call.reply(std::unexpected(sender.error()));
    const auto name = call.params().hash(1);
    if (!name) return call.reply(std::unexpected(name.error()));
    const NameQuery query{.sender = *sender, .name = *name};
    const auto look_again = [self = service.shared_from_this(), call, query](const Status& waited) {
        if (!waited) return call.reply(rpc_fail(waited.error()));
        look_for_name(*self, call, query,
                      [call](RpcResult absent) { call.reply(std::move(absent)); });
    };
    look_for_name(service, call, query,
                  [self = service.shared_from_this(), call, look_again](const RpcResult&) {
                      await_linearizable(*self, call, look_again);
                  });
}

}  // namespace holdfast::api::method

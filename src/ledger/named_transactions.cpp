// A name is checked before its transaction's call, and taken after that call has succeeded.
#include "ledger/named_transactions.h"

#include <fmt/format.h>

#include "chain/errors.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

bool has_tag(const chain::Transaction& transaction) {
    return chain::named_call(transaction.to, transaction.data).has_value();
}

/// Tracers see a call that reverts at once.
evm::Result fail_as_repeat(evm::Execution& execution, const evm::Message& message,
                           const NameUsed& used) {
    evm::Result result{.exit = evm::Exit::revert,
                       .gas_left = message.gas,
                       .output = encode_name_used(used),
                       .created = {}};
    if (evm::Tracer* tracer = execution.tracer()) {
        tracer->begin_transaction(execution.host());
        tracer->begin_call(message);
        tracer->end_call(result);
    }
    return result;
}

evm::Result call_once(evm::Execution& execution, const evm::Message& message, const Hash32& name) {
    Host& host = execution.host();
    const Hash32 slot = name_slot(message.caller, name);
    const auto content = chain::content_hash(message.recipient, message.value, message.input);
    if (const auto first = name_use_in(host.storage(names_address(), slot)))
        return fail_as_repeat(execution, message, {first->block, first->content == content});
    evm::Result result = execution.run(message);
    if (result.success())
        host.set_storage(names_address(), slot, slot_value_of({host.block().number, content}));
    return result;
}

}  // namespace

std::optional<chain::NamedCall> named_call(const chain::Transaction& transaction,
                                           chain::RuleSet rules) {
    if (!rules.has_named_transactions()) return std::nullopt;
    return chain::named_call(transaction.to, transaction.data);
}

ByteView call_data(const chain::Transaction& transaction, chain::RuleSet rules) {
    const auto named = named_call(transaction, rules);
    return named ? named->call : ByteView(transaction.data);
}

uint64_t least_gas(const chain::Transaction& transaction, chain::RuleSet rules,
                   chain::Revision revision) {
    if (!named_call(transaction, rules)) return chain::least_gas(transaction, revision);
    return std::max(chain::intrinsic_gas(transaction, revision) + name_gas,
                    chain::floor_gas(transaction, revision));
}

Status check_names_supported(chain::RuleSet rules) {
    if (rules.has_named_transactions()) return {};
    return fail(errc::name_unsupported,
                fmt::format("this ledger has rules {}, under which a name protects nothing. Its "
                            "operators must adopt rules 9 first",
                            rules.number));
}

Status check_tag(const chain::Transaction& transaction, chain::RuleSet rules,
                 chain::Revision revision) {
    if (!has_tag(transaction)) return {};
    TRY(check_names_supported(rules));
    const uint64_t least = least_gas(transaction, rules, revision);
    if (transaction.gas_limit >= least) return {};
    return fail(chain::errc::tx_gas_below_intrinsic,
                fmt::format("gas {}, at least {} with its name", transaction.gas_limit, least));
}

std::optional<NameUsed> find_repeat(const ReadSlot& names, const Address& sender,
                                    const chain::Transaction& transaction, chain::RuleSet rules) {
    const auto named = named_call(transaction, rules);
    const auto first = named ? name_use_in(names(name_slot(sender, named->name))) : std::nullopt;
    if (!first) return std::nullopt;
    const auto content = chain::content_hash(*transaction.to, transaction.value, named->call);
    return NameUsed{.block = first->block, .same_content = first->content == content};
}

evm::CallWrapper name_guard(evm::Execution& execution, const chain::Transaction& transaction,
                            chain::RuleSet rules) {
    const auto named = named_call(transaction, rules);
    if (!named) return {};
    return {.gas = name_gas, .run = [&execution, named = *named](evm::Message message) {
                message.input = named.call;
                return call_once(execution, message, named.name);
            }};
}

std::optional<NameUse> find_name(const LedgerView& reader, const Address& sender,
                                 const Hash32& name) {
    return name_use_in(slots_of(reader, names_address())(name_slot(sender, name)));
}

std::optional<size_t> index_of_name(const chain::Block& block,
                                    std::span<const chain::Receipt> receipts, const Address& sender,
                                    const Hash32& name) {
    for (size_t i = 0; i < std::min(receipts.size(), block.transactions.size()); ++i) {
        const chain::RecoveredTransaction& one = *block.transactions[i];
        if (one.sender != sender || !receipts[i].success) continue;
        const auto named = chain::named_call(one.transaction.to, one.transaction.data);
        if (named && named->name == name) return i;
    }
    return std::nullopt;
}

chain::RuleSet rules_for_tags(const LedgerView& reader, const chain::Block& block) {
    const auto rules_after_header = [](const chain::Header& header) {
        return chain::extra_of(header).value_or(chain::Extra{}).next_rules;
    };
    const chain::RuleSet next = rules_after_header(block.header);
    const auto is_tagged = [](const auto& one) { return has_tag(one->transaction); };
    if (!next.has_named_transactions() || std::ranges::none_of(block.transactions, is_tagged))
        return next;
    if (const auto parent = reader.header(block.header.number.previous()))
        return rules_after_header(*parent);
    return next;  // the oldest block that this node keeps
}

}  // namespace holdfast::ledger

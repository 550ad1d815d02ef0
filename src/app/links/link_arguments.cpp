// Names on the command line, and who answers to them.
#include "app/links/link_arguments.h"

#include <fmt/format.h>

#include "app/client/contract_client.h"
#include "app/folder/keys.h"
#include "ledger/contracts/links.h"
#include "ledger/contracts/links_corrections.h"
#include "ledger/queries/link_proof.h"

namespace holdfast::app {

Result<std::vector<LedgerPlace>> places_of(const LinkArguments& options, size_t least) {
    std::vector<LedgerPlace> places;
    for (const std::string& text : options.ledgers) {
        auto place = parse_ledger_place(text);
        if (!place)
            return fail(errc::ledger_unnamed,
                        text + ": give NAME=HOST:PORT, such as bank=127.0.0.1:8545");
        if (const auto key = read_account_key(options.key)) place->key = *key;
        places.push_back(std::move(*place));
    }
    if (places.size() < least)
        return fail(errc::ledger_unnamed,
                    "name the ledgers, two or more where something moves: --ledger "
                    "bank=127.0.0.1:8545 --ledger "
                    "shop=127.0.0.1:9545, or the same in " +
                        std::string(ledgers_variable) + ", with a comma between them");
    return places;
}

Result<LinkedNodes> connect_all(const LinkArguments& options) {
    const auto places = TRY(places_of(options));
    LinkedNodes nodes;
    for (const LedgerPlace& place : places) {
        nodes.push_back(TRY(LinkedNode::connect(place)));
    }
    return nodes;
}

Result<LinkedNodes> connect_some(const LinkArguments& options) {
    const auto places = TRY(places_of(options, 1));
    LinkedNodes nodes;
    std::optional<Error> last;
    for (const LedgerPlace& place : places) {
        auto node = LinkedNode::connect(place);
        if (node) {
            nodes.push_back(std::move(*node));
            continue;
        }
        last = node.error();
        fmt::print(stderr, "holdfast: {}: {}\n", place.name, describe(*last));
    }
    if (nodes.empty()) return std::unexpected(std::move(*last));
    return nodes;
}

Result<std::vector<links::Difference>> differences_between(LinkedNode& one, LinkedNode& other,
                                                           const LinkedNodes& all) {
    std::vector<links::LinkedLedger*> ledgers;
    for (const auto& node : all) ledgers.push_back(node.get());
    return links::differences_between(one, other, ledgers, UINT64_MAX);
}

Result<std::optional<ClosedLink>> closed_link(LinkedNode& at, LinkedNode& other) {
    const auto known = TRY(at.link(other.ledger()));
    if (!known) return std::nullopt;
    const auto recoveries = TRY(other.recoveries());
    ClosedLink link{.known = *known, .reopened = {}};
    const U256 instance = TRY(at.slot(ledger::link_instance_slot(other.ledger())));
    link.known.instance = {instance.to_big_endian()};
    if (recoveries.empty() || recoveries.back().name() == link.known.instance) return std::nullopt;
    // A backup can end below that block.
    const auto steps = other.steps_after(ledger::ask_steps_after(known->height));
    const auto reopened = ledger::reopened_link(link.known, recoveries,
                                                steps.value_or(std::vector<chain::MemberStep>{}));
    if (!reopened) return std::nullopt;
    link.reopened = *reopened;
    return link;
}

namespace {

/// Under rules 5, a ledger credits all money of a payment on the word of the one that decides it.
/// That can be a private ledger, where one dishonest member of two is enough.
Status check_private_links(const LinkedNodes& nodes) {
    std::string name_of_private, name_of_old;
    chain::RuleSet old;
    for (const auto& node : nodes) {
        const auto rules = TRY(node->rules());
        if (!rules.asks_each_source()) {
            name_of_old = node->name();
            old = rules;
        } else if (TRY(node->is_private())) {
            name_of_private = node->name();
        }
    }
    if (name_of_private.empty() || name_of_old.empty()) return {};
    return fail(errc::old_rules, fmt::format("{} has rules {}, and {} is private", name_of_old,
                                             old.number, name_of_private));
}

}  // namespace

Status let_know(const LinkArguments& options, const LinkedNodes& nodes) {
    TRY(check_private_links(nodes));
    const auto key = TRY(read_account_key(options.key));
    const auto allowance = parse_amount(options.allowance);
    if (!allowance) return fail(errc::link_argument, "--allowance: give such as 100ether");
    for (const auto& here : nodes)
        for (const auto& other : nodes) {
            if (here == other) continue;
            const auto known = TRY(here->link(other->ledger()));
            if (known && allowance->is_zero()) continue;
            const auto genesis = TRY(other->encoded_genesis());
            TRY(execute(here->client(), key,
                        {.to = ledger::links_address(),
                         .value = {},
                         .data = ledger::encode_admit(genesis, *allowance),
                         .wait_ms = options.wait_ms}));
            fmt::print("{} knows {} ({})\n", here->name(), other->name(),
                       to_hex0x(other->ledger().view()));
        }
    return {};
}

}  // namespace holdfast::app

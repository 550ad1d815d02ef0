// Names on the command line, and who answers to them.
#include "app/links/link_arguments.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/client/refusals.h"
#include "app/config/keys.h"
#include "app/config/print.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_corrections.h"
#include "ledger/queries/link_proof.h"
#include "links/comparison.h"

namespace holdfast::app {

Result<std::vector<LedgerEndpoint>> places_of(const LinkArguments& options, size_t least,
                                              const std::string& reader) {
    std::vector<LedgerEndpoint> places;
    for (const std::string& text : options.ledgers) {
        auto place = parse_ledger_place(text);
        if (!place)
            return fail(
                errc::ledger_unnamed,
                without_password(text) + ": give NAME=HOST:PORT, such as bank=127.0.0.1:8545");
        if (const auto key = read_account_key(options.key)) place->key = *key;
        place->reader = options.keys.empty() ? reader : options.keys.front();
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

Result<LinkedNodes> connect_all(const LinkArguments& options, const std::string& reader) {
    const auto places = TRY(places_of(options, 2, reader));
    LinkedNodes nodes;
    for (const LedgerEndpoint& place : places) nodes.push_back(TRY(LinkedNode::connect(place)));
    return nodes;
}

Status ReachedLedgers::check_all(std::string_view effect) const {
    if (unreached.empty()) return {};
    return fail(errc::ledger_unchecked,
                fmt::format("could not ask {}: {}", fmt::join(unreached, ", "), effect));
}

Result<ReachedLedgers> connect_some(const LinkArguments& options, const std::string& reader) {
    const auto places = TRY(places_of(options, 1, reader));
    ReachedLedgers reached;
    std::optional<Error> last;
    for (const LedgerEndpoint& place : places) {
        auto node = LinkedNode::connect(place);
        if (node) {
            reached.nodes.push_back(std::move(*node));
            continue;
        }
        reached.unreached.push_back(place.name);
        last = node.error();
        print_err("holdfast: {}: {}\n", place.name, describe(*last));
    }
    if (reached.nodes.empty()) return std::unexpected(std::move(*last));
    return reached;
}

Result<LinkedNode*> linked_node_named(const LinkedNodes& nodes, const std::string& name) {
    const auto found = std::ranges::find(nodes, name, [](const auto& one) { return one->name(); });
    if (found == nodes.end()) return fail(errc::ledger_unnamed, name + ": no ledger has this name");
    return found->get();
}

Result<std::unique_ptr<LinkedNode>> connect_named(const std::vector<std::string>& ledgers,
                                                  const std::string& name,
                                                  const crypto::AccountKey& reader) {
    for (const std::string& text : ledgers)
        if (const auto place = parse_ledger_place(text); place && place->name == name)
            return LinkedNode::connect({place->name, place->endpoint, reader});
    return fail(errc::ledger_unnamed,
                fmt::format("no address for {}: give --ledger {}=HOST:PORT, or set {}", name, name,
                            ledgers_variable));
}

Result<Hash32> money_of(const std::vector<std::string>& ledgers, const std::string& name,
                        const crypto::AccountKey& reader) {
    const auto home = connect_named(ledgers, name, reader);
    return home ? (*home)->money() : std::unexpected(home.error());
}

std::optional<RemoteAccount> parse_remote_address(std::string_view text) {
    const size_t colon = text.find(':');
    if (colon == std::string_view::npos || colon == 0) return std::nullopt;
    return RemoteAccount{.ledger = std::string(text.substr(0, colon)),
                         .account = std::string(text.substr(colon + 1))};
}

Result<std::vector<links::Difference>> differences_between(LinkedNode& one, LinkedNode& other,
                                                           const LinkedNodes& all,
                                                           const std::set<Hash32>& issued) {
    links::Comparison comparison{.one = one, .other = other, .all = {}};
    for (const auto& node : all) comparison.all.push_back(node.get());
    return links::differences_in(TRY(links::compare(comparison, issued)));
}

namespace {

/// Proof of work names no restarts. It has had one if it has another final block where `followed`
/// has its newest final one. That block's checkpoint then names the restart.
Result<std::optional<ClosedLink>> closed_work_link(const links::FollowStatus& followed,
                                                   LinkedNode& other) {
    const ledger::Link& known = followed.link;
    if (known.height == Height{}) return std::nullopt;
    const auto there = other.confirming_work(known.height, 0);
    if (!there && there.error().code == errc::rpc_unreachable)
        return std::unexpected(there.error());
    // The node may be behind, or may have deleted that block.
    if (!there || there->checkpoint == known.members ||
        there->head < known.height + followed.tracked->pow.final_depth)
        return std::nullopt;
    ClosedLink link{.known = known, .reopened = known};
    link.reopened.members = link.reopened.instance = there->checkpoint;
    return link;
}

}  // namespace

Result<std::optional<ClosedLink>> closed_link(LinkedNode& at, LinkedNode& other) {
    auto all = TRY(at.followed());
    const auto found = all.find(other.ledger());
    if (found == all.end()) return std::nullopt;
    ledger::Link& known = found->second.link;
    const U256 instance = TRY(at.slot(ledger::link_instance_slot(other.ledger())));
    known.instance = {instance.to_big_endian()};
    if (found->second.tracked) return closed_work_link(found->second, other);
    const auto recoveries = TRY(other.recoveries());
    const chain::RuleSet rules = TRY(at.rules());
    const auto reopened = ledger::find_reopened_link(
        known, recoveries, std::bind_front(&LinkedNode::steps_after, &other), rules);
    if (!reopened) return std::nullopt;
    return ClosedLink{.known = known, .reopened = *reopened};
}

namespace {

/// Under rules 5, a ledger credits all money of a payment on the statement of the one that decides
/// it. That can be a private ledger, where one dishonest member of two is enough.
Status check_private_links(const LinkedNodes& nodes) {
    std::string name_of_private, name_of_old;
    chain::RuleSet old;
    for (const auto& node : nodes) {
        const auto rules = TRY(node->rules());
        if (!rules.verifies_each_source()) {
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

/// The label names the other ledger, so the order of --ledger does not matter for a repeat.
Result<Step> admission_step(LinkedNode& other, const U256& allowance, uint64_t wait_ms) {
    const Bytes genesis = TRY(other.encoded_genesis());
    return Step{.label = "admit " + to_hex0x(other.ledger().view()),
                .to = ledger::links_address(),
                .data = ledger::encode_admit(genesis, allowance),
                .wait_ms = wait_ms,
                .is_quiet = true};
}

/// Tries the calls that `here` still has to get. Its allowances come from one reserve, and its fees
/// from one account, so both are tried as sums.
Status try_allowances(LinkedNode& here, const LinkedNodes& nodes, const Address& sender,
                      const U256& allowance, uint64_t wait_ms, Action& action) {
    U256 sum, fees;
    for (const auto& other : nodes) {
        if (other.get() == &here) continue;
        const Step step = TRY(admission_step(*other, allowance, wait_ms));
        if (TRY(action.find(here.client(), sender, step))) continue;
        sum += allowance;
        const Bytes with_sum = TRY(admission_step(*other, sum, wait_ms)).data;
        const auto trial = prepare(here.client(), sender, ledger::links_address(), {}, with_sum);
        if (!trial) return action.refuse(trial.error());
        fees += trial->max_fee_per_gas * U256(trial->gas_limit);
    }
    const U256 balance = TRY(fetch_balance(here.client(), sender));
    if (balance >= fees) return {};
    return action.refuse(
        fail_with_reason(
            fmt::format("insufficient funds: the account has {}, and needs up to {} for gas",
                        amount_text(balance), amount_text(fees)))
            .error());
}

Status admit_each_other(const LinkArguments& options, const LinkedNodes& nodes,
                        const crypto::AccountKey& key, const U256& allowance, Action& action) {
    for (const auto& here : nodes)
        for (const auto& other : nodes) {
            if (here == other) continue;
            if (allowance.is_zero() && TRY(here->link(other->ledger()))) continue;
            const Step step = TRY(admission_step(*other, allowance, options.wait_ms));
            // A second link without an allowance changes nothing, so it needs no name.
            const Executed done =
                TRY(allowance.is_zero() ? here->transact(key, step.data, step.wait_ms)
                                        : action.send(here->client(), key, step));
            print_out("{} knows {} ({}){}{}\n", here->name(), other->name(),
                      to_hex0x(other->ledger().view()),
                      allowance.is_zero()
                          ? ""
                          : fmt::format(", and allows it {} more", amount_text(allowance)),
                      done.is_repeat ? ", by an earlier run" : "");
            std::fflush(stdout);
        }
    return {};
}

}  // namespace

Status register_ledgers(const LinkArguments& options, const LinkedNodes& nodes, Action& action) {
    TRY(check_private_links(nodes));
    const auto key = TRY(read_account_key(options.key));
    const auto allowance = parse_amount(options.allowance);
    if (!allowance) return fail(errc::link_argument, "--allowance: give such as 100ether");
    if (allowance->is_zero()) return admit_each_other(options, nodes, key, {}, action);
    // No call lowers an allowance, and each action adds to it.
    bool are_all_named = true;
    for (const auto& here : nodes) {
        are_all_named = are_all_named && TRY(has_names(here->client()));
        Status tried =
            try_allowances(*here, nodes, account_of(key), *allowance, options.wait_ms, action);
        if (tried) continue;
        print_err("holdfast: the trial has failed on {}, so no ledger was changed\n", here->name());
        return tried;
    }
    Status done = admit_each_other(options, nodes, key, *allowance, action);
    if (!done && !action.may_be_repeat())
        print_err(
            "holdfast: the command has stopped before its end. Each allowance that it has "
            "printed is granted, and the next one may be. {}\n",
            are_all_named
                ? "To grant only the rest, repeat it with --reference " + action.reference()
                : "Another run adds them again");
    return done;
}

}  // namespace holdfast::app

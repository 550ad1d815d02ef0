// The contracts use much gas in few steps, so a run stays short.
#include "sim/combined/extremes.h"

#include <ranges>

#include <fmt/format.h>

#include "chain/block.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t greedy_user = first_user;

Address greedy_address(uint8_t number) {
    Address address;
    address.bytes.fill(0x6d);
    address.bytes.back() = number;
    return address;
}

Address gas_burner() {
    return greedy_address(1);
}

Address log_writer() {
    return greedy_address(2);
}

/// The lowest nonce comes last, so that a proposer finds all at once.
void send_together(LedgerSite& site, const ContractCall& call, uint64_t count) {
    Machine* via = site.any_server();
    if (via == nullptr) return;
    const ledger::LedgerView reader = ledger::reader_at_head(via->store_disk());
    const uint64_t first = via->node()->pool().next_nonce(account(greedy_user));
    for (const uint64_t nonce : std::views::iota(first, first + count) | std::views::reverse)
        site.submit(site.sign(greedy_user, nonce, call, reader), via);
}

// The first block leaves a reply to the absent member open, and the second does not fit into it.
void fill_blocks(LedgerSite& site, Script& script) {
    constexpr size_t data_bytes = 97'000;
    constexpr uint64_t data_gas = 1'000'000;
    if (const NodeId absent = site.members().back(); site.can_spare(absent))
        site.stop(absent, CrashCause::killed, 4s);
    for (const uint64_t count : {20U, 80U}) {
        send_together(site, {.to = account(treasury), .data = Bytes(data_bytes), .gas = data_gas},
                      count);
        script.wait(1s);
    }
}

// It would keep all later transactions of its sender waiting.
void request_too_much_gas(LedgerSite& site, Script& script) {
    Machine* via = site.any_server();
    if (via == nullptr) return;
    const auto call = site.sign(greedy_user, via->node()->pool().next_nonce(account(greedy_user)),
                                {.to = gas_burner(), .gas = chain::block_gas_max + 1},
                                ledger::reader_at_head(via->store_disk()));
    site.submit(call, via);
    if (via->up() && via->node()->pool().find(call->hash))
        script.violate("block-gas", site.name() + ": a pool takes what no block can have");
}

}  // namespace

void add_greedy_contracts(chain::Genesis& genesis) {
    genesis.alloc[gas_burner()] = {.nonce = 1, .code = {0xfe}};  // INVALID
    // PUSH4 17 MiB, PUSH1 0, LOG0
    genesis.alloc[log_writer()] = {.nonce = 1, .code = {0x63, 1, 0x10, 0, 0, 0x60, 0, 0xa0}};
}

void watch_extremes(LedgerSite& site, Script& script) {
    site.on_block.emplace_back([&site, &script](NodeId node, const ledger::Executed& executed) {
        const chain::Header& header = executed.block.header;
        const auto violate = [&](std::string_view rule, std::string_view what) {
            script.violate(rule, fmt::format("{}: block {} {}", site.name(), header.number, what));
        };
        if (header.gas_used > chain::block_gas_max) violate("block-gas", "uses too much gas");
        const ledger::LedgerView reader = ledger::reader_at_head(site.machine(node).store_disk());
        if (header.number >= reader.lowest_block() && !reader.receipts(header.number))
            violate("readable", "has receipts that cannot be read");
    });
}

void go_to_extremes(LedgerSite& site, OperatorActions& operator_actions, Script& script) {
    operator_actions.vote_for_largest_blocks();
    const auto is_in_force = [&site] {
        const ledger::LedgerView reader = site.newest();
        return reader.header(reader.head()).value().gas_limit >= chain::block_gas_max;
    };
    if (!script.wait(8s, is_in_force)) return;
    script.note(site.name() + " gets the largest blocks");
    script.count("largest blocks");
    request_too_much_gas(site, script);
    send_together(site, {.to = gas_burner(), .gas = chain::block_gas_max}, 2);
    script.wait(1s);
    if (script.random().chance(1, 2)) return fill_blocks(site, script);
    site.send(greedy_user, {.to = log_writer(), .gas = chain::block_gas_max});
}

}  // namespace holdfast::sim

// Does the steps that docs/develop/linked-ledgers.md describes for operators.
#include "app/commands/run/local_parts.h"

#include <fmt/format.h>

#include "app/config/development.h"
#include "app/config/genesis_file.h"
#include "app/links/link_arguments.h"
#include "app/setup/new_node.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

std::string name_of(size_t number) {
    return fmt::format("ledger{}", number + 1);
}

}  // namespace

Result<std::vector<fs::path>> make_parts(const InitOptions& options, size_t count) {
    std::vector<fs::path> folders;
    const size_t ports = std::max<size_t>(100, options.node_count() * ports_per_node);
    TRY(check_ports(options.port_base, count * ports / ports_per_node));
    const auto port_of = [&](size_t part) {
        return static_cast<uint16_t>(options.port_base + part * ports);
    };
    std::string first;
    for (size_t part = 0; part < count; ++part) {
        InitOptions one = options;
        one.out = options.out / name_of(part);
        one.port_base = port_of(part);
        one.rules = chain::newest_rules.number;
        one.part = part;
        one.family = first;
        one.is_gas_free = true;
        for (size_t other = 0; other < count; ++other)
            if (other != part)
                one.links.push_back(
                    fmt::format("{}={}:{}", name_of(other), options.host, port_of(other)));
        if (!fs::exists(one.out / "genesis.json")) TRY(init_ledger(one));
        if (part == 0) {
            const auto genesis = TRY(read_genesis(one.out / "genesis.json"));
            first = to_hex0x(chain::genesis_hash(genesis).view());
        }
        folders.push_back(one.out);
    }
    return folders;
}

Status join_parts(const std::vector<std::unique_ptr<LocalCluster>>& clusters) {
    LinkArguments options;
    for (size_t i = 0; i < clusters.size(); ++i)
        options.ledgers.push_back(
            fmt::format("{}={}", name_of(i), clusters[i]->nodes().front().api));
    const auto nodes = TRY(connect_all(options));
    const auto parts = TRY(nodes.back()->client().call("holdfast_parts"));
    if (!parts.is_null()) return {};
    // The operators of a development ledger have the public development keys.
    for (const DevelopmentAccount& account : development_accounts())
        options.keys.push_back(to_hex0x(account.key.view()));
    options.key = options.keys.front();
    TRY(register_ledgers(options, nodes));
    return decide_parts(options, nodes);
}

}  // namespace holdfast::app

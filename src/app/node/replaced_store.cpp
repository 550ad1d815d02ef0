// The old store cannot be read, so the new one is compared with what the settings ask it to keep.
#include "app/node/replaced_store.h"

#include <fmt/ranges.h>

#include "app/config/data_folder.h"
#include "app/config/store_notes.h"
#include "ledger/queries/followers.h"
#include "ledger/recovery/recoveries.h"
#include "storage/damage_marker.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

/// Whether the ledger has recovered since the node replaced its store by itself.
bool has_recovered_since(const std::filesystem::path& data, const ledger::LedgerView& reader) {
    constexpr size_t bytes_max = 100;
    const auto record = storage::read_file(data / store_replaced_name, bytes_max);
    const auto instance = record ? fixed_from_hex<Hash32>(text_of(*record)) : std::nullopt;
    return instance && *instance != ledger::newest_instance(reader.view(), reader.genesis());
}

}  // namespace

std::optional<node::Problem> replaced_store_problem(const Config& config,
                                                    const chain::Genesis& genesis,
                                                    const ledger::LedgerView& reader,
                                                    bool has_caught_up, Height archived) {
    const std::filesystem::path data = config.path(config.data);
    std::vector<std::string> names;
    for (const auto& one : storage::damaged_stores_set_aside(store_folder(data)))
        names.push_back(one.lexically_relative(data).string());
    if (names.empty()) return std::nullopt;

    std::vector<std::string> facts{
        fmt::format("the old store is {} in the data folder", fmt::join(names, " and "))};
    if (!has_caught_up) facts.push_back(fmt::format("the new store is at block {}", reader.head()));
    const Height lowest = reader.lowest_block();
    const uint64_t kept = config.store.blocks_kept, head = reader.head().value;
    const Height wanted =
        std::max(archived.next(), Height(kept == 0 || kept > head ? 0 : head - kept + 1));
    // How many blocks fit into a number of bytes is not known without the blocks.
    const bool lacks_blocks = lowest > wanted && config.store.block_bytes_kept == 0;
    if (lacks_blocks)
        facts.push_back(
            fmt::format("no peer has supplied blocks {} to {} so far", wanted, lowest.previous()));
    else if (lowest > archived.next())
        facts.push_back(fmt::format("the new store begins at block {}", lowest));
    if (config.store.old_states && reader.oldest_state() > reader.first().next())
        facts.push_back(fmt::format("only the old store can have the states before block {}",
                                    reader.oldest_state()));
    if (has_recovered_since(data, reader))
        facts.emplace_back(
            "the ledger has recovered since, and the old store may have blocks that the recovery "
            "discarded: keep a copy of it");
    if (const auto barred = ledger::why_barred(reader, genesis, NodeId(config.id)); !barred.empty())
        facts.push_back("this node is " + barred);
    return node::Problem{.kind = has_caught_up && !lacks_blocks
                                     ? node::ProblemKind::store_replaced
                                     : node::ProblemKind::store_incomplete,
                         .details = fmt::format("{}", fmt::join(facts, "; "))};
}

}  // namespace holdfast::app

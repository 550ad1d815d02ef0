// Starts a node from the store of a backup.
#include "app/node/restored.h"

#include "app/config/data_folder.h"
#include "app/config/keys.h"
#include "base/check.h"
#include "env/memory_device.h"
#include "storage/files.h"

namespace holdfast::app {

bool is_for_looking(const Config& config) {
    return is_restored(config.path(config.data)) && !is_in_device(config.voting_key) &&
           !storage::is_there(config.path(config.voting_key)) &&
           !storage::is_there(config.path(config.transport_key));
}

Result<RestoredNode> make_restored_node(Config& config, const chain::Genesis& genesis) {
    RestoredNode result;
    if (!is_for_looking(config)) {
        result.keys = TRY(read_keys(config, genesis));
    } else {
        result.keys = {.voting = crypto::VotingKey(new_node_key()), .transport = new_node_key()};
        config.id = net::number_of(crypto::NodeKey(result.keys.transport).public_key()).value;
        // Members reject nodes that they do not know: repeated calls would only fill their logs.
        if (genesis.traits().members_vote) config.bootstrap = {.epoch = UINT64_MAX, .members = {}};
    }
    if (!config.listen.operator_token.empty() &&
        !storage::is_there(config.path(config.listen.operator_token))) {
        config.listen.operators.clear();  // never open without its token
        config.listen.operator_token.clear();
    }
    if (!config.tls.key.empty() && !storage::is_there(config.path(config.tls.key))) {
        // Without certificates, nothing else may guard it.
        if (!config.tls.clients.empty() && config.listen.operator_token.empty())
            config.listen.operators.clear();
        config.tls = {};  // so only for this machine
        for (std::string* endpoint :
             {&config.listen.api, &config.listen.operators, &config.listen.gateway})
            if (!endpoint->empty())
                *endpoint = fmt::format("127.0.0.1:{}", parse_endpoint(*endpoint)->port);
    }
    config.mining.on = false;
    config.observer = {};
    config.backup = {};  // the original may still run, and write to that place
    config.report_key.clear();
    // With proof of work there are no attestations, and the engine needs the node's own id.
    result.self = genesis.traits().is_mined
                      ? NodeId(config.id)
                      : net::number_of(crypto::NodeKey(new_node_key()).public_key());
    result.journal = journal_in_memory(
        {.genesis = instance_of(config.path(config.data), genesis), .node = result.self});
    return result;
}

std::unique_ptr<env::ByteDevice> journal_in_memory(const journal::Identity& identity) {
    auto device = std::make_unique<env::MemoryDevice>();
    const auto made =
        journal::Journal::create(*device, identity, journal::JoinMode::newborn, random_number());
    CHECK(made.has_value(), "an empty journal can be begun");
    return device;
}

}  // namespace holdfast::app

// The second half of the settings: see config_fields.h.
#pragma once

#include <cstdint>

namespace holdfast::app {

struct Bounds {
    uint64_t least = 0;
    uint64_t most = UINT32_MAX;
};

/// Store, mining, links, queues, threads and the log.
template <class AnyConfig, class Visitor>
void visit_machine(AnyConfig& c, Visitor& v) {
    v.section("store");
    v.field("blocks_kept", c.store.blocks_kept, Bounds{0, INT64_MAX},
            "How many of the newest blocks keep bodies and receipts; 0: all. Headers, hashes of\n"
            "transactions (50 bytes each), certificates and blocks above the newest certified\n"
            "one always stay. A peer that is further behind fetches a snapshot instead of blocks.");
    v.field("block_bytes_kept", c.store.block_bytes_kept, Bounds{0, INT64_MAX},
            "Size of the newest blocks that stay; 0: all. Older ones move to the archive once all\n"
            "its keepers have their pieces, and are read from there.");
    v.field("catch_up_blocks_max", c.store.catch_up_blocks_max, Bounds{0, INT64_MAX},
            "If the ledger is longer, a node without blocks takes the state from a peer. It gets\n"
            "the blocks later, and gives no proofs about them. 0: it executes each block.");
    v.field("old_states", c.store.old_states,
            "Keep the whole state at each block from now on, for explorers and auditors;\n"
            "otherwise only at the newest 256 blocks. A payment needs 150 to 900 bytes more.");
    v.field("cache_bytes", c.store.cache_bytes, Bounds{1 << 20, uint64_t{1} << 40},
            "Block cache of the store.");
    v.field("state_cache_bytes", c.store.state_cache_bytes, Bounds{1 << 20, uint64_t{1} << 40},
            "Cache for used accounts and slots, and the upper part of their tries. The default\n"
            "has room for 1.5 million accounts.");
    v.field("write_buffer_bytes", c.store.write_buffer_bytes, Bounds{1 << 20, uint64_t{4} << 30},
            "Size at which a buffer is written to disk. If larger: fewer, but longer pauses.");

    v.section("mining");
    v.field("on", c.mining.on,
            "Mine from the start (engine pow). `holdfast mine` switches it on and off.");
    v.field("threads", c.mining.threads, Bounds{0, 1024},
            "Threads that mine, at the lowest priority; 0: one for each processor.");
    v.field("hashes_per_second_max", c.mining.hashes_per_second_max, Bounds{0, INT64_MAX},
            "Limit for all of them together; 0: none. For tests and shared machines.");

    v.section("links");
    v.field(
        "ledgers", c.links.ledgers,
        "Other ledgers, each as \"name=host:port\" or \"name=https://host:port\" of one of its\n"
        "nodes. This node relays proofs between them and its own ledger, and pays with report_key\n"
        "on each. Empty: others must.");

    v.section("shared");
    v.field("nodes", c.shared.nodes,
            "For a private ledger: your node of the shared ledger that keeps it, as \"host:port\", "
            "and\nperhaps others that you trust like it. The first one that answers is used.");
    v.field("key", c.shared.key,
            "Key of the account there that pays for the posts of this node. Mode 0600.");
    v.field_if_set("inbox", c.shared.inbox, "Set by commands if the ledger has moved.");
    v.field_if_set("genesis", c.shared.genesis,
                   "For an auditor without a seat: the genesis hash of the shared ledger. Then no "
                   "node is\ntrusted, and the key only signs passes.");
    v.field_if_set("first_block", c.shared.first_block, Bounds{0, INT64_MAX},
                   "Set by commands for such an auditor: the block with the first post.");

    v.section("queues");
    v.field("messages_max", c.queues.messages_max, Bounds{256, 10'000'000},
            "Messages from peers that wait for the core thread. Of more, the newest are dropped.");
    v.field("calls_max", c.queues.calls_max, Bounds{256, 10'000'000},
            "Calls of clients that wait for it. Further calls get the error node.overloaded.");

    v.section("threads");
    v.field("verify", c.threads.verify, Bounds{0, 1024},
            "Threads that check signatures; 0: one for each processor.");
    v.field_if_set("api", c.threads.api, Bounds{0, 16},
                   "Threads for the connections of clients; 0: by the number of processors.");
    v.field_if_set("peers", c.threads.peers, Bounds{0, 16},
                   "Threads for the connections to peers; 0: by the number of processors.");

    v.section("log");
    v.field("level", c.log.level, "debug, info, warn or error.");
    v.field("format", c.log.format, "text or json, one line for each event.");
    v.field("file", c.log.file,
            "Log file. SIGHUP reopens it, for log rotation. Empty: standard error.");
}

}  // namespace holdfast::app

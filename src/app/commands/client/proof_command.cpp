// holdfast proof: writes a file that proves an account, a slot or a receipt. To check it, the hash
// of the genesis is enough. The nodes need no trust: the proof is checked before it is written.
#include <algorithm>
#include <deque>

#include <fmt/format.h>

#include "app/backup/verify.h"
#include "app/client/block_by_time.h"
#include "app/client/connection.h"
#include "app/client/fetch_proof.h"
#include "app/commands/output_file.h"
#include "app/commands/verbs.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "consensus/pow/work_proof.h"
#include "crypto/typed_address.h"
#include "diagnosis/installation.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/queries/prove.h"
#include "ledger/recovery/recoveries.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;

struct ProofArguments {
    std::vector<std::string> rpc;
    std::string config, address, slot, transaction, ledger, out = "proof.json";
    std::optional<uint64_t> block;
    std::optional<std::string> before;
    uint64_t wait_ms = 10'000;
    bool json = false;
};

/// Null if an argument is invalid. Then prints the reason on standard error.
std::optional<ProofQuery> query_from(const ProofArguments& options, ProofQuery::Kind kind) {
    ProofQuery query{.kind = kind};
    const auto refuse = [](std::string_view what, const std::string& text) {
        print_err("holdfast: {} is not a {}\n", text, what);
        return std::nullopt;
    };
    if (options.block) query.height = Height(*options.block);
    if (options.before) {
        query.before_s = parse_time(*options.before);
        if (!query.before_s)
            return refuse("time: use 2026-10-01 for midnight UTC, or 2026-10-01T00:00:00+02:00",
                          *options.before);
    }
    if (kind == ProofQuery::Kind::receipt) {
        const auto hash = fixed_from_hex<Hash32>(options.transaction);
        if (!hash)
            return refuse("transaction hash: use 0x and 64 hexadecimal digits",
                          options.transaction);
        query.transaction = *hash;
        return query;
    }
    if (!options.ledger.empty()) {
        const auto ledger = fixed_from_hex<Hash32>(options.ledger);
        if (!ledger)
            return refuse("genesis hash: use 0x and 64 hexadecimal digits", options.ledger);
        query.address = ledger::links_address();
        query.slot = ledger::link_members_slot(*ledger);
        return query;
    }
    // A mistyped address would give a proof that the account does not exist.
    const auto address = crypto::typed_address(options.address);
    if (!address) {
        report(address.error());
        return std::nullopt;
    }
    query.address = *address;
    if (kind == ProofQuery::Kind::slot) {
        const auto slot = U256::parse(options.slot);
        if (!slot) return refuse("slot: use a number, or 0x and hexadecimal digits", options.slot);
        query.slot = Hash32::from(slot->to_big_endian()).value_or(Hash32{});
    }
    return query;
}

Result<chain::Proof> from_nodes(const ProofArguments& options, const ProofQuery& query) {
    std::deque<RpcClient> nodes;
    std::vector<RpcClient*> clients;
    for (const std::string& url : endpoints_of({.rpc = options.rpc, .cluster = {}}))
        clients.push_back(&nodes.emplace_back(url));
    return fetch_proof(clients, query, options.wait_ms);
}

Result<chain::Proof> from_data(const ProofArguments& options, ProofQuery& query) {
    const auto config = TRY(read_config(options.config));
    auto genesis = TRY(read_genesis(config.path(config.genesis)));
    const auto data = config.path(config.data);
    const auto lock = TRY(storage::FolderLock::take_to_read(data));
    const auto store = TRY(storage::open_rocks_store(store_folder(data), {.read_only = true}));
    const ledger::LedgerView reader(store->snapshot());
    const auto time_of_block = [&reader](Height height) -> Result<std::optional<uint64_t>> {
        const auto header = reader.header(height);
        return header ? std::optional(header->timestamp) : std::nullopt;
    };
    if (query.before_s)
        query.height =
            TRY(last_block_before(*query.before_s, reader.head(), time_of_block, reader.first()));
    constexpr auto effort = ledger::ProofEffort::unlimited;
    const auto evidence = TRY([&] {
        switch (query.kind) {
            case ProofQuery::Kind::account:
                return ledger::prove_account(reader, query.address, query.height, effort);
            case ProofQuery::Kind::slot:
                return ledger::prove_slot(reader, query.address, query.slot, query.height, effort);
            case ProofQuery::Kind::receipt:
                break;
        }
        return ledger::prove_receipt(reader, query.transaction);
    }());
    chain::Proof proof{.genesis = std::move(genesis),
                       .history = {},
                       .recoveries = {},
                       .block = evidence.block,
                       .work = evidence.work,
                       .claim = evidence.claim};
    if (!proof.genesis.traits().members_sign) return proof;
    Height upto = proof.block.header.number.previous();
    while (true) {
        auto page = TRY(ledger::member_changes(reader, upto));
        if (page.empty()) break;
        upto = page.back().block.header.number.previous();
        std::ranges::move(page, std::back_inserter(proof.history));
    }
    std::ranges::reverse(proof.history);
    proof.recoveries = chain::before(ledger::recoveries(reader.view()), proof.block.header.number);
    return proof;
}

Result<chain::Proof> read_earlier_proof(const std::string& path) {
    const Bytes text = TRY(storage::read_file(path, chain::proof_bytes_max));
    return chain::parse_proof(text_of(text), chain::JsonStrictness::any);
}

Result<ExitCode> write_proof(const ProofArguments& options, ProofQuery::Kind kind) {
    auto query = query_from(options, kind);
    if (!query) return ExitCode::usage;
    TRY(check_replaceable(options.out, "a proof", read_earlier_proof));
    const auto proof =
        TRY(options.config.empty() ? from_nodes(options, *query) : from_data(options, *query));
    // The nodes are not trusted, so check the proof in the same way as its reader will.
    const Hash32 genesis = chain::genesis_hash(proof.genesis);
    const auto proven = TRY(chain::check_proof(proof, genesis, pow::check_work_proof));
    const std::string text = chain::proof_to_json(proof);
    TRY(chain::parse_proof(text, chain::JsonStrictness::strict));
    TRY(storage::write_file(options.out, view_of(text), 0644));
    if (options.json)
        return print_json(json::object{{"file", options.out},
                                       {"bytes", text.size()},
                                       {"height", proven.height.value},
                                       {"membershipChanges", proven.changes},
                                       {"genesis", to_hex0x(genesis.view())}});
    print_out("{}: {} bytes, block {}, {} changes of the members\n", options.out, text.size(),
              proven.height, proven.changes);
    print_out("check it anywhere: holdfast verify-proof {} --genesis {}\n",
              diagnosis::shell_quoted(options.out), to_hex0x(genesis.view()));
    return ExitCode::ok;
}

}  // namespace

void add_proof_command(CLI::App& app, Run& chosen) {
    using Kind = ProofQuery::Kind;
    auto options = std::make_shared<ProofArguments>();
    CliCommand proof(app, "proof", "Write a file that proves a part of the ledger");
    const auto verb = [&](const char* name, const char* summary, Kind kind) {
        return proof.verb(name, summary).runs(chosen, [options, kind] {
            return write_proof(*options, kind);
        });
    };
    CliCommand account =
        verb("account", "Prove the balance, nonce and code of an account", Kind::account);
    CliCommand slot = verb("slot", "Prove a slot of a contract's storage", Kind::slot);
    CliCommand receipt = verb("receipt", "Prove the receipt of a transaction", Kind::receipt);
    CliCommand anchor =
        verb("anchor", "Prove which members this ledger knows of another one", Kind::slot);
    for (CliCommand one : {account, slot})
        one.option("address", options->address, "Address of the account", opt::required)
            .option("--block", options->block,
                    "Prove the state after this block (default: the newest certified one)")
            .option("--before", options->before,
                    "Prove the last state before this time: 2026-10-01 for midnight UTC, or "
                    "2026-10-01T00:00:00+02:00",
                    opt::excludes("--block"));
    slot.option("slot", options->slot, "Slot: a number, or 0x and hexadecimal digits",
                opt::required);
    receipt.option("hash", options->transaction, "Hash of the transaction", opt::required);
    anchor.option("ledger", options->ledger, "Genesis hash of the other ledger", opt::required);
    for (CliCommand one : {account, slot, receipt, anchor})
        one.option("--rpc", options->rpc,
                   "Node's API, as host:port (default: HOLDFAST_RPC, or 127.0.0.1:8545). "
                   "Repeat it to name nodes that may have older changes of the members")
            .config(options->config, "a stopped node, to read its data instead")
            .option("--out", options->out, "File to write", opt::shows_default)
            .wait_ms(options->wait_ms, "the block's certificate")
            .json(options->json);
}

}  // namespace holdfast::app

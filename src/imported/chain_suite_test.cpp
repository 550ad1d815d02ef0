// The Ethereum project's blockchain tests: short chains with good and bad blocks, of every fork.
#include <gtest/gtest.h>

#include "chain/testing/test_vectors.h"
#include "env/memory_store.h"
#include "imported/import.h"

namespace holdfast::imported {
namespace {

using chain::Json;
using chain::Revision;

/// Tests that need what an import does not check, and why.
const std::map<std::string_view, std::string_view> not_checked{
    {"powToPosBlockRejection", "the total difficulty at which the merge comes"},
};

ethereum::BlobRules blobs_of(Revision revision) {
    if (revision < Revision::cancun) return {};
    if (revision < Revision::prague) return {.target = 3, .max = 6, .fee_fraction = 3'338'477};
    return {.target = 6, .max = 9, .fee_fraction = 5'007'716};
}

void add_fork(ethereum::Forks& forks, Revision revision, uint64_t since) {
    const ethereum::Fork fork{.since = since, .revision = revision, .blobs = blobs_of(revision)};
    // Paris is London without work.
    if (revision > Revision::paris)
        forks.by_time.push_back(fork);
    else
        forks.by_number.push_back(
            {.since = since, .revision = std::min(revision, Revision::london), .blobs = {}});
}

std::optional<Revision> revision_of(std::string_view name) {
    if (name == "ArrowGlacier") return Revision::london;  // and another difficulty, much later
    if (name == "Merge") return Revision::paris;
    const auto known = chain::test::revisions().find(std::string(name));
    return known == chain::test::revisions().end() ? std::nullopt : std::optional(known->second);
}

/// "Berlin", "BerlinToLondonAt5", "ParisToShanghaiAtTime15k". Null: unknown.
std::optional<ethereum::Forks> forks_of(std::string_view network) {
    ethereum::Forks forks;
    forks.chain_id = 1;
    // The tests assume the main network's. From Prague on, its logs are requests. [EIP-6110]
    forks.deposit_contract =
        fixed_from_hex<Address>("0x00000000219ab540356cbb839cbe05303d7705fa").value();
    const size_t to = network.find("To"), at = network.find("At");
    const auto first = revision_of(network.substr(0, to));
    if (!first) return std::nullopt;
    if (*first > Revision::paris) add_fork(forks, Revision::london, 0);
    add_fork(forks, *first, 0);
    if (to == std::string_view::npos) return forks;
    constexpr uint64_t number = 5, time = 15'000;
    const std::string_view second = network.substr(to + 2, at - to - 2);
    if (second == "Dao") {
        forks.dao_fork = number;
        return forks;
    }
    const auto next = revision_of(second);
    if (!next) return std::nullopt;
    if (*next != Revision::paris) add_fork(forks, *next, *next > Revision::paris ? time : number);
    return forks;
}

Bytes bytes_in(const Json& json, std::string_view name) {
    const Json* found = json.find(name);
    return found == nullptr ? Bytes{} : from_hex(found->text).value_or(Bytes{});
}
U256 amount_in(const Json& json, std::string_view name) {
    const Json* found = json.find(name);
    return found == nullptr ? U256{} : U256::parse(found->text).value_or(U256{});
}

ethereum::Genesis genesis_of(const Json& test, const ethereum::Forks& forks) {
    ethereum::Genesis genesis{.forks = forks, .work = {}, .header = {}, .alloc = {}};
    genesis.header = ethereum::decode_block(bytes_in(test, "genesisRLP")).value().header;
    for (const auto& [name, account] : test.find("pre")->fields) {
        chain::GenesisAccount& given = genesis.alloc[fixed_from_hex<Address>(name).value()];
        given.balance = amount_in(account, "balance");
        given.nonce = amount_in(account, "nonce").low64();
        given.code = bytes_in(account, "code");
        for (const auto& [slot, value] : account.find("storage")->fields)
            given.storage[{U256::parse(slot).value().to_big_endian()}] = {
                U256::parse(value.text).value().to_big_endian()};
    }
    return genesis;
}

/// Only its bytes are given then.
bool is_bad(const Json& block) {
    return block.find("blockHeader") == nullptr;
}

/// Empty: all is as it should be.
std::string problem_of(const Json& test, const ethereum::Forks& forks) {
    env::MemoryStore store;
    const auto import = Import::open(store, genesis_of(test, forks));
    if (!import) return describe(import.error());
    const Bytes genesis = bytes_in(*test.find("genesisBlockHeader"), "hash");
    if (!equal((*import)->head_hash().view(), genesis)) return "block 0 has another hash";
    for (const Json& one : test.find("blocks")->items) {
        const Bytes rlp = bytes_in(one, "rlp");
        const auto block = ethereum::decode_block(rlp);
        // An import has no side chains.
        if (!is_bad(one) && block && block->header.parent_hash != (*import)->head_hash()) return {};
        const Status added = (*import)->add(rlp);
        if (added && is_bad(one))
            return fmt::format("bad block {} is taken", block->header.number.value);
        if (!added && !is_bad(one)) return describe(added.error());
    }
    return {};
}

TEST(ChainSuite, BlockchainTests) {
    HOLDFAST_VECTORS_OR_SKIP(folder, "ethereum-chain-tests", "BlockchainTests");
    size_t held = 0;
    for (const std::string& file : chain::test::json_files(*folder)) {
        const auto json = chain::test::read_json(file);
        if (!json) continue;  // a few are missing from the copy
        for (const auto& [name, test] : json->fields) {
            const Json* network = test.find("network");
            const auto forks = network == nullptr ? std::nullopt : forks_of(network->text);
            if (!forks || not_checked.contains(std::string_view(name).substr(0, name.find('_'))))
                continue;
            const std::string problem = problem_of(test, *forks);
            EXPECT_EQ(problem, "") << file << " " << name;
            held += problem.empty() ? 1U : 0U;
        }
    }
    EXPECT_GE(held, 550U);
}

}  // namespace
}  // namespace holdfast::imported

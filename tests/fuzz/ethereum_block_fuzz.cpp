// Blocks and genesis files of other chains: what decodes encodes to the same bytes.
#include <cstdint>

#include "base/check.h"
#include "ethereum/block.h"
#include "ethereum/genesis_file.h"
#include "ethereum/seals.h"
#include "json_mutator.h"

namespace {

/// The input as the extra data of each engine.
void read_as_seals(holdfast::ByteView extra) {
    using enum holdfast::ethereum::Engine;
    namespace ethereum = holdfast::ethereum;
    const holdfast::chain::Header header{.number = holdfast::Height(1),
                                         .extra_data = holdfast::to_bytes(extra)};
    const size_t fields = ethereum::header_fields(holdfast::chain::Revision::berlin);
    for (const ethereum::Engine engine : {clique, istanbul, qbft, ibft2}) {
        const ethereum::Forks forks{
            .dialect = {.client = ethereum::Client::goquorum, .stages = {{.engine = engine}}}};
        const auto seals = ethereum::read_seals(header, fields, forks);
        if (!seals) continue;
        CHECK(ethereum::block_hash(header, fields, forks), "a block with seals has a hash");
        CHECK((*seals)->proposer == ethereum::proposer_of(header, forks), "it has one proposer");
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    namespace ethereum = holdfast::ethereum;
    const holdfast::ByteView input(data, size);
    if (const auto block = ethereum::decode_block(input)) {
        CHECK(holdfast::equal(ethereum::encode_block(*block), input), "a block has one encoding");
        CHECK(ethereum::list_bytes(input) == size, "its beginning tells how long it is");
        const auto rest = ethereum::decode_rest(ethereum::encode_rest(block->rest));
        CHECK(rest == block->rest, "what is kept beside a block comes back");
    }
    read_as_seals(input);
    for (const auto client :
         {ethereum::Client::geth, ethereum::Client::goquorum, ethereum::Client::besu}) {
        const auto genesis = ethereum::read_genesis(holdfast::text_of(input), client);
        if (!genesis) continue;
        const auto forks = ethereum::decode_forks(ethereum::encode_forks(genesis->forks));
        CHECK(forks == genesis->forks, "forks are read as they were written");
        // Whatever a file says, a price is a number that is found in no time.
        const ethereum::Fork fork = genesis->forks.at(genesis->header);
        CHECK(!ethereum::blob_base_fee(genesis->header.excess_blob_gas, fork.blobs).is_zero(),
              "blobs cost something");
    }
    return 0;
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t size_max,
                                          unsigned seed) {
    return holdfast::fuzz::JsonMutator(seed).mutate(data, size, size_max);
}

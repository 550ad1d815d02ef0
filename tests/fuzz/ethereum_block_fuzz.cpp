// Blocks and genesis files of other chains: what decodes encodes to the same bytes.
#include <cstdint>

#include "base/check.h"
#include "ethereum/block.h"
#include "ethereum/genesis_file.h"
#include "json_mutator.h"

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
    if (const auto genesis = ethereum::read_genesis(holdfast::text_of(input))) {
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

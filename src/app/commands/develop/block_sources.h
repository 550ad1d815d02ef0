// Where `holdfast import` gets its blocks: from a file, or from a running node of the old network.
#pragma once

#include <fstream>

#include "app/client/rpc_client.h"
#include "base/bytes.h"

namespace holdfast::app {

/// Blocks in RLP, in their order. After an error, `blocks` has those before it.
struct BlockBatch {
    std::vector<Bytes> blocks;
    Status error;
};

/// A sequence of blocks, as `geth export` and `besu blocks export` write it.
class BlockFile {
  public:
    explicit BlockFile(const std::string& path);

    /// None at the end. Errors: import.malformed, storage.cannot_read.
    BlockBatch next_batch();
    /// How much is read, in words. The size of a pipe is unknown.
    [[nodiscard]] std::string progress() const;

  private:
    Result<Bytes> next();
    [[nodiscard]] std::unexpected<Error> malformed(std::string_view why) const;
    void read_up_to(size_t size, Bytes& block);

    std::string path_;
    std::ifstream file_;
    uint64_t size_ = 0, read_ = 0;
};

/// Rebuilds these blocks from eth_getBlockByNumber, which every client serves. The import checks
/// them like any others, so the node need not be trusted. Errors: errc rpc.*.
BlockBatch fetch_blocks(RpcClient& node, Height from, Height upto);

}  // namespace holdfast::app

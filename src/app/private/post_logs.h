// Finds the logs of posts, in as many requests as the node of the shared ledger wants.
#pragma once

#include <vector>

#include <boost/json.hpp>

#include "app/client/call_node.h"
#include "base/bytes.h"
#include "base/result.h"
#include "private/sealing/post.h"

namespace holdfast::app {

class PostLogs {
  public:
    /// Null `inbox`: of all.
    PostLogs(CallNode call_node, std::optional<Address> inbox)
        : call_node_(std::move(call_node)), inbox_(inbox) {}

    /// The logs from block `from` on, up to block `upto`, which is moved back if that is too much
    /// for one answer. Null `kind`: all.
    CallResult<std::vector<boost::json::value>> find(uint64_t from, uint64_t& upto,
                                                     std::optional<sealing::PostKind> kind);
    CallResult<std::vector<boost::json::value>> find_all(uint64_t from, uint64_t upto,
                                                         std::optional<sealing::PostKind> kind);

  private:
    CallNode call_node_;
    std::optional<Address> inbox_;
    uint64_t range_ = UINT64_MAX;  ///< blocks in one request
};

}  // namespace holdfast::app

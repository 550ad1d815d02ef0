// testing_buildBlockV1: builds the block with these transactions. [execution-apis]
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::imported {

api::RpcResult build_next_block(api::Service& service, const api::Call& call,
                                const ledger::LedgerView& reader);

}  // namespace holdfast::imported

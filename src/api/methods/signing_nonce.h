// The nonces from which clients sign. A node that is a moment behind would return one that is used
// already. The client would then sign the bytes of an equal, earlier payment, and get its receipt.
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::api {

/// With safe retries, waits until this node has all that any node has acknowledged. Call it on the
/// loop's thread, where `then` comes too. Errors: those of Backend::check_current and
/// Backend::linearizable.
void await_acknowledged(Service& service, const Call& call,
                        const std::function<void(Status)>& then);

/// The next nonce of the account after that wait, with this node's pool. `then` comes on any
/// thread. An error is the reply to `call`.
void read_signing_nonce(Service& service, const Call& call, const Address& account,
                        std::function<void(uint64_t)> then);

}  // namespace holdfast::api

// The shared ledger is back at a block before the private one was created. Genesis names the
// address of the inbox, so only the account that created the inbox can bring it back, with the same
// nonce.
#pragma once

#include <functional>

#include "app/folder/config.h"
#include "app/private/shared_node.h"
#include "chain/genesis.h"

namespace holdfast::app {

/// Whether the inbox has the post that creates this private ledger.
Result<bool> has_first_key_post(const Config& config, const chain::Genesis& genesis,
                                SharedNode& shared, const group::HostBlock& newest);

/// Creates the inbox if it is gone, and posts a new first group key for the same genesis.
/// `shared_node`: an address. Errors: errc::private_no_inbox, before anything is sent.
Status found_again(const Config& config, const chain::Genesis& genesis,
                   const std::string& shared_node, const std::function<Status()>& publish_card);

}  // namespace holdfast::app

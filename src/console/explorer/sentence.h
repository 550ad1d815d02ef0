// Says in one sentence what a transaction did.
#pragma once

#include "console/explorer/names.h"
#include "private/sealing/post.h"

namespace holdfast::console::explorer {

/// The kind of post that this log announces for a private ledger. Null: it is another log.
std::optional<sealing::PostKind> post_kind(const chain::Log& log);
/// The data of the transaction is a sealed post, and went to the contract that announces it.
bool is_sealed_post(const chain::Transaction& transaction, const chain::Log& log);
/// The log of its post; null if it has none.
const chain::Log* post_log(const chain::Receipt& receipt);

/// Without a receipt, or with that of a failure, it says what was asked for. `rules` decide
/// whether a tag is a name, and so no part of the call.
std::string sentence(Names& names, const chain::RecoveredTransaction& transaction,
                     chain::RuleSet rules, const chain::Receipt* receipt);
/// "50 CRN from A to B".
std::string transfer_text(Names& names, const ledger::TokenTransfer& transfer);

/// An item of a list of transactions. `place` says when or where it was. With `account`, the item
/// also has the transfers of this account that the sentence leaves out.
std::string list_item(Names& names, const chain::RecoveredTransaction& transaction,
                      chain::RuleSet rules, const chain::Receipt& receipt, std::string_view place,
                      const std::optional<Address>& account = {});
std::string list_of(std::string_view items);

}  // namespace holdfast::console::explorer

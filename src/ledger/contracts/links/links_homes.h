// The links contract's part in homes: the operators' decision about parts, and bundles that move
// accounts home.
#pragma once

#include "ledger/contracts/links/homes.h"
#include "ledger/contracts/links/links_accounts.h"

namespace holdfast::ledger {

Bytes encode(const PartitionMap& spread);
/// Errors: codec_errc.
Result<PartitionMap> decode_partition_map(ByteView bytes);

/// `decision` is an encoded PartitionMap, and `approvals` are the operators' joined signatures.
Reason decide_spread(LinksStore& store, LinkAccounts& accounts, const Rules& rules,
                     ByteView decision, ByteView approvals);

/// True if the bundle only moves money from here to the homes of its owners. Then it needs no
/// consent, and cannot fail without it. If gas has a price, the accounts of operators stay: their
/// nodes pay with them, also to relay such bundles.
///
/// From rules 6 on, money also moves to a part where the address has code, whatever the ring says:
/// on any other part, no key controls it. This ledger cannot see that code. So that part is the
/// coordinator, and the bundle first asks it for the code: nothing is held here before it has
/// confirmed that.
bool only_moves_home(LinksStore& store, const LinkAccounts& accounts, const Rules& rules,
                     const chain::Bundle& bundle);

/// A move of nothing that asks whether `contract` has code on `part`. The part accepts the bundle
/// only if it has. Then all parts in the bundle know that the address belongs there.
chain::Move code_query(const Hash32& part, const Address& contract);
/// Returns whether the address has code here, or null if the move is no such query.
std::optional<bool> resolve_code_query(LinksStore& store, const Rules& rules,
                                       const chain::Move& move);
/// Reads all of the account's code. From rules 8 on, each word of it costs one gas.
bool has_own_code(LinksStore& store, const Rules& rules, const Address& account);

/// False for an account that has moved so often that its nonces on this part could run out.
bool has_nonces_for_move(LinksStore& store, const Rules& rules, const chain::Move& move);
/// Call it after the account's money is held. Only genesis can give storage to an account without
/// code or nonce; if that were now empty, its storage would have no account. [EIP-161]
void keep_storage_owner(Host& host, const Rules& rules, const Address& account);
/// Call it after the move. An account that moved to itself on another part belongs there from now
/// on; if it moved nothing, by its own choice. From rules 6 on, it skips nonces on both parts, so
/// that no earlier signature is valid later.
void record_move(LinksStore& store, const LinkAccounts& accounts, const Rules& rules,
                 const chain::Move& move);

}  // namespace holdfast::ledger

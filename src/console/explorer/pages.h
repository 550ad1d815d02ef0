// The pages of the explorer. Each shows a limited part of its subject; the API has all of it.
#pragma once

#include <functional>

#include "console/frame.h"
#include "ledger/ledger.h"
#include "ledger/queries/account_history.h"
#include "node/shared/status.h"
#include "solidity/verified.h"

namespace holdfast::console::explorer {

/// The query of the page's address.
struct PageQuery {
    std::string typed;              ///< "q": what was searched
    std::optional<uint64_t> from;   ///< where a list continues
    std::optional<uint64_t> index;  ///< in an account's list: before this transaction of the block
    bool shows_calls = false;
};
PageQuery parse_page_query(std::string_view query);
/// Of a query or a path. The result is limited, and longer than anything that can be found.
std::string url_decoded(std::string_view text);

/// What the node knows of a hash, in addition to the ledger.
struct Unconfirmed {
    ledger::TransactionPtr pending;
    std::optional<Error> dropped;
    std::optional<Height> rolled_back;  ///< the block that had the transaction, or this hash
};

struct Context {
    const ledger::LedgerView& reader;  ///< may include the archive
    const chain::Genesis& genesis;
    const Texts& texts;
    const Links& links;
    PageQuery page_query = {};
    Height here_from = {};  ///< reading an earlier block means waiting for the archive
    /// False for `holdfast dev` and imported chains: their blocks are never certified or final.
    bool is_node = true;
    const ledger::AccountIndex* accounts = nullptr;
    const solidity::Sources* sources = nullptr;
    /// Whether a block with this number was rolled back. Null: none was.
    std::function<bool(Height)> was_replaced = {};
};

struct Page {
    Frame frame;
    unsigned status = 200;
};

/// The newest blocks, or those from `upto` down.
Page blocks_page(const Context& context, std::optional<Height> upto);
Page block_page(const Context& context, Height height);
Page transaction_page(const Context& context, const Hash32& hash, const Unconfirmed& unconfirmed);
Page account_page(const Context& context, const Address& address);
/// The verified source and interface.
Page contract_page(const Context& context, const Address& address);
/// Linked ledgers, private ledgers and the archive.
Page ledgers_page(const Context& context, const node::ArchiveStatus& archive);

/// The whole hash that `typed` is, if it is one.
std::optional<Hash32> hash_in(std::string_view typed);
/// The page of what `typed` names, a list if several things start like it, or why there is nothing.
Page search_page(const Context& context, std::string_view typed, const Unconfirmed& unconfirmed);

/// For clients that may not read the ledger.
Page refusal_page(const Texts& texts, const Links& links);
/// The node could not read what the page needs.
Page failure_page(const Error& error, const Texts& texts, const Links& links);

}  // namespace holdfast::console::explorer

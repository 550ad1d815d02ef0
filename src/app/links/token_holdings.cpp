// Any account can add assets to these lists, and a token's code may never end. So both are limited.
#include "app/links/token_holdings.h"

#include <set>

#include "ledger/contracts/abi.h"
#include "ledger/contracts/links/links.h"

namespace holdfast::app {
namespace {

namespace json = boost::json;
namespace token_link = links::token_link;

class HoldingsSearch {
  public:
    HoldingsSearch(LinkedNode& node, const Address& account, uint64_t newest)
        : node_(node), account_(account), newest_(newest) {}

    Result<TokenHoldings> run(const LinkedNodes& nodes) {
        const auto linked = TRY(node_.followed());
        for (const auto& [other, followed] : linked) add_asset(other);  // its money
        for (const bool is_unique : {false, true})
            for (const Address& owner : {account_, token_link::mailbox_of(account_)})
                TRY(add_list(ledger::AssetList::of_account(owner, is_unique)));
        const std::vector<Hash32> own = assets_;
        for (const bool is_unique : {false, true}) {
            TRY(add_list(ledger::AssetList::of_account(token_link::address(), is_unique)));
            for (const auto& other : nodes)
                TRY(add_list(ledger::AssetList::of_ledger(other->ledger(), is_unique)));
        }
        TRY(find_owned(nodes));
        TRY(find_waiting(nodes, own));
        for (TokenHolding& holding : found_.all)
            holding.asset = as_seen_on(node_.ledger(), std::move(holding.asset));
        return std::move(found_);
    }

  private:
    void add_asset(const Hash32& asset) {
        if (seen_.insert(asset).second) assets_.push_back(asset);
    }

    Status add_list(const ledger::AssetList& list) {
        const uint64_t count = TRY(node_.slot(list.count_slot())).low64();
        found_.list_size_max = std::max(found_.list_size_max, count);
        std::vector<Hash32> keys;
        for (uint64_t i = count - std::min(count, newest_); i < count; ++i)
            keys.push_back(list.entry_slot(i));
        const auto entries = TRY(node_.slots(keys));
        for (const U256& entry : entries) add_asset({entry.to_big_endian()});
        return {};
    }

    [[nodiscard]] json::array holding_query(const TokenHolding& holding) const {
        constexpr uint64_t gas_max = 200'000;
        const token_link::Token& token = *holding.asset.token;
        const Bytes data =
            token.is_unique ? ledger::abi::call_to("ownerOf(uint256)").word(token.number).take()
                            : ledger::abi::call_to("balanceOf(address)").address(account_).take();
        return {json::object{{"to", to_hex0x(holding.contract->view())},
                             {"gas", U256(gas_max).to_hex_quantity()},
                             {"data", to_hex0x(data)}},
                "latest"};
    }

    Status find_owned(const LinkedNodes& nodes) {
        const auto tokens = TRY(find_tokens(node_, assets_));
        std::vector<Bytes> calls;
        for (const auto& token : tokens) calls.push_back(token_link::encode_wrapper_of(token));
        const auto wrappers = TRY(query_contract(node_.client(), token_link::address(), calls));
        // An item gets another asset whenever it is deposited with another URI.
        std::set<std::tuple<Address, bool, U256>> distinct;
        std::vector<TokenHolding> candidates;
        std::vector<json::array> queries;
        for (size_t i = 0; i < tokens.size(); ++i) {
            const token_link::Token& token = tokens[i];
            const Address contract = token.home == node_.ledger()
                                         ? token.origin
                                         : ledger::abi::Decoder(wrappers[i]).address();
            if (!distinct.emplace(contract, token.is_unique, token.number).second) continue;
            candidates.push_back(
                {.asset = {.name = token.asset(), .token = token}, .contract = contract});
            queries.push_back(holding_query(candidates.back()));
        }
        const auto responses = TRY(node_.client().batch("eth_call", queries));
        for (size_t i = 0; i < candidates.size(); ++i) {
            // A contract may revert, as for an item that was burnt. If the node itself has failed,
            // it is unknown what the account owns.
            if (!responses[i] && is_failed_execution(responses[i].error())) continue;
            const auto word = Hash32::from(TRY(decode_response<Bytes>("eth_call", responses[i])));
            if (!word) continue;
            TokenHolding& holding = candidates[i];
            holding.amount = holding.asset.token->is_unique
                                 ? U256(*word == ledger::abi::word_of(account_) ? 1 : 0)
                                 : *U256::from_big_endian(word->view());
            if (holding.amount.is_zero()) continue;
            holding.asset = TRY(present_token(nodes, *holding.asset.token));
            found_.all.push_back(std::move(holding));
        }
        return {};
    }

    Status find_waiting(const LinkedNodes& nodes, const std::vector<Hash32>& assets) {
        const Address mailbox = token_link::mailbox_of(account_);
        std::vector<Hash32> keys;
        for (const Hash32& asset : assets)
            for (const Address& owner : {account_, mailbox})
                keys.push_back(ledger::token_slot(asset, owner));
        const auto balances = TRY(node_.slots(keys));
        for (size_t i = 0; i < assets.size(); ++i) {
            const U256 &own = balances[2 * i], &mailed = balances[2 * i + 1];
            if (own.is_zero() && mailed.is_zero()) continue;
            const KnownAsset asset = TRY(find_asset(nodes, assets[i]));
            // The account's own balance of money is no token.
            const U256 amount = asset.issued ? own + mailed : mailed;
            if (!amount.is_zero()) found_.all.push_back({.asset = asset, .amount = amount});
        }
        const Hash32 money = TRY(node_.money());
        const U256 mailed = TRY(fetch_balance(node_.client(), mailbox));
        if (!mailed.is_zero()) found_.all.push_back({.asset = {.name = money}, .amount = mailed});
        return {};
    }

    LinkedNode& node_;
    Address account_;
    uint64_t newest_;
    std::vector<Hash32> assets_;
    std::set<Hash32> seen_;  ///< the same
    TokenHoldings found_;
};

}  // namespace

Result<TokenHoldings> fetch_token_holdings(LinkedNode& node, const LinkedNodes& nodes,
                                           const Address& account, uint64_t newest) {
    if (!TRY(node.rules()).has_issued_assets()) return TokenHoldings{};
    return HoldingsSearch(node, account, newest).run(nodes);
}

}  // namespace holdfast::app

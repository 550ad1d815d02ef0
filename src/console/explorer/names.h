// Names the accounts on one page, and decodes their calls, logs and errors. A name that a contract
// chose is always next to its address.
#pragma once

#include <map>

#include "chain/bundle.h"
#include "console/explorer/html.h"
#include "links/token_link.h"

namespace holdfast::console::explorer {

/// What a contract says about itself. Empty: it does not answer, or needs too much gas.
struct Token {
    std::string name, symbol;
    std::optional<size_t> decimals;
    /// What it stands for, if the token link has created it.
    std::optional<links::token_link::Token> wrapped;
};

class Names : public Html {
  public:
    /// For one question to a token; for one to the subject of a page; for all names on a page.
    static constexpr uint64_t call_gas_max = 100'000, subject_gas_max = 1'000'000,
                              page_gas_max = 8'000'000;

    explicit Names(const Context& context) : Html(context), context_(context) {}

    const Token& token(const Address& address, uint64_t gas = call_gas_max);
    /// Null: the token does not answer. It does not count towards page_gas_max.
    std::optional<U256> balance_in(const Address& token, const Address& owner);
    /// Null: it has no verified source.
    const solidity::Verified* verified(const Address& address);
    /// The texts for a native contract that this ledger has. Empty: it is none.
    [[nodiscard]] std::string native(const Address& address) const;

    /// Of a native contract, a token that was asked, or a verified source. Empty: it has none.
    std::string name(const Address& address);
    /// A link with the start and the end of the address.
    [[nodiscard]] std::string address(const Address& address) const;
    /// The same after its name, if it has one.
    std::string account(const Address& address);
    /// A link with the whole address, and its name.
    std::string whole_account(const Address& address);
    /// "50 CRN 0xee170e…5200".
    std::string amount(const Address& token, const U256& amount, bool is_item);
    /// For a wrapper, a space and its original. Otherwise empty.
    std::string home_of(const Address& token);
    /// An amount in the links contract: of money, of a token, or of another issuer's asset.
    std::string asset(const Hash32& asset, const U256& amount);
    /// "This ledger", or the hash of another one.
    [[nodiscard]] std::string ledger_name(const Hash32& ledger) const;
    [[nodiscard]] std::string status(chain::BundleStatus status) const;
    /// The payments that a bundle proposes, as a list. Show its status next to them.
    std::string moves(const chain::Bundle& bundle);

    std::optional<solidity::Decoded> call(const Address& contract, ByteView data);
    std::optional<solidity::Decoded> error(const Address& contract, ByteView data);
    std::optional<solidity::Decoded> event(const chain::Log& log);
    /// The name of the function, event or error, as code.
    static std::string name_of(const solidity::Decoded& decoded);
    /// A list of names and values. Empty if there are none.
    [[nodiscard]] std::string values(const solidity::Decoded& decoded) const;

  private:
    /// Null: the token link does not know it, or the page has no gas left.
    std::optional<links::token_link::Token> linked_token(Bytes call);
    /// "0xee170e…5200 on this ledger".
    [[nodiscard]] std::string party(const Hash32& ledger, const Address& account) const;
    [[nodiscard]] std::string home_of(const links::token_link::Token& token) const;
    /// `identity` follows the symbol.
    [[nodiscard]] std::string amount(const Token& about, const U256& amount, bool is_item,
                                     const std::string& identity) const;
    const solidity::Abi* own_abi(const Address& contract);
    [[nodiscard]] std::string value(const solidity::Value& value) const;

    const Context& context_;
    std::map<Address, Token> tokens_;
    std::map<Address, std::shared_ptr<const solidity::Verified>> verified_;
    std::map<Hash32, std::optional<links::token_link::Token>> assets_;
    uint64_t gas_left_ = page_gas_max;
};

}  // namespace holdfast::console::explorer

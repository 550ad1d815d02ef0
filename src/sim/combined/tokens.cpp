// The descriptions are what the sample contracts return. If the vault reads others, its assets have
// other names, and the rules do not find them.
#include "sim/combined/tokens.h"

#include <algorithm>

#include <fmt/format.h>

#include "crypto/hash.h"
#include "ledger/contracts/abi.h"
#include "ledger/simulate/simulate.h"
#include "links/sample_tokens.h"
#include "sim/combined/link_steps.h"

namespace holdfast::sim {
namespace {

namespace token_link = links::token_link;

constexpr uint64_t nfts_per_ledger = 3;

Address token_factory() {
    Address address;
    address.bytes.fill(0x6e);
    return address;
}

Address address_in(const Hash32& word) {
    return *Address::from(word.view().last(Address::size_bytes));
}

/// [EIP-1014]
Address created_from(const Bytes& code) {
    const Bytes prefix{0xff};
    ledger::abi::Encoder preimage;
    preimage.raw(prefix).raw(token_factory().view()).hash({}).hash(crypto::keccak256(code));
    return address_in(crypto::keccak256(preimage.take()));
}

/// Zero if the call fails, or finds no contract.
Hash32 word_from(const LedgerSite& site, const ledger::Call& call) {
    const ledger::LedgerView reader = site.newest();
    const auto result = ledger::simulate(reader, site.genesis(), reader.head(), call);
    return result && result->success ? Hash32::from(result->output).value_or(Hash32{}) : Hash32{};
}

/// Before any ledger has the token link.
Address future_address(const LedgerSite& site, Bytes call) {
    const ledger::AccountOverride link{.address = token_link::address(),
                                       .code = token_link::code()};
    return address_in(
        word_from(site, {.to = link.address, .data = std::move(call), .overrides = {link}}));
}

}  // namespace

// CALLDATASIZE PUSH0 PUSH0 CALLDATACOPY, PUSH0 CALLDATASIZE PUSH0 PUSH0 CREATE2
void add_token_factory(chain::Genesis& genesis) {
    genesis.alloc[token_factory()] = {
        .nonce = 1, .code = {0x36, 0x5f, 0x5f, 0x37, 0x5f, 0x36, 0x5f, 0x5f, 0xf5}};
}

std::string_view TravellingToken::kind() const {
    return is_money() ? "money" : is_unique() ? "NFT" : "ERC-20";
}

std::string TravellingToken::name() const {
    return fmt::format("{}'s {}{}", home->name(), kind(),
                       is_unique() ? " " + description.number.to_decimal() : "");
}

Tokens::Tokens(std::vector<LedgerSite*> sites) : sites_(std::move(sites)) {
    const LedgerSite& bank = *sites_.front();
    if (!bank.uses(Aspect::tokens)) return;
    for (uint64_t user = first_user; user < first_user + user_count; ++user)
        mailboxes_.push_back(future_address(bank, token_link::encode_mailbox_of(account(user))));
    const Address coin = created_from(links::sample_erc20()),
                  bond = created_from(links::sample_erc721());
    for (LedgerSite* home : sites_) {
        if (home->money() != home->id()) continue;
        add(*home, {.decimals = 18,
                    .name = "Money of ledger " + to_hex0x(home->id().view().first(4)),
                    .symbol = "MONEY"});
        add(*home, {.origin = coin, .decimals = 6, .name = "Sample Coin", .symbol = "COIN"});
        for (uint64_t number = 1; number <= nfts_per_ledger; ++number)
            add(*home, {.origin = bond,
                        .is_unique = true,
                        .number = U256(number),
                        .name = "Sample Bond",
                        .symbol = "BOND",
                        .uri = fmt::format("urn:bond:{}", number)});
    }
}

void Tokens::add(LedgerSite& home, token_link::Token description) {
    description.home = home.id();
    all_.push_back({.description = description,
                    .asset = description.asset(),
                    .home = &home,
                    .wrapper = future_address(home, token_link::encode_wrapper_of(description))});
}

const TravellingToken* Tokens::find(const Hash32& asset) const {
    const auto found = std::ranges::find(all_, asset, &TravellingToken::asset);
    return found == all_.end() ? nullptr : &*found;
}

std::vector<TokenHolding> Tokens::holdings(const TravellingToken& token) const {
    using enum TokenHolding::Form;
    std::vector<TokenHolding> found;
    for (LedgerSite* site : sites_)
        for (uint64_t user = first_user; user < first_user + user_count; ++user) {
            const auto note = [&](TokenHolding::Form form, const U256& amount) {
                if (!amount.is_zero()) found.push_back({&token, site, user, form, amount});
            };
            if (!token.is_money()) note(balance, holding(*site, token.asset, user));
            note(wallet, in_wallet(*site, token, account(user)));
            note(mailbox, holding(*site, token.asset, mailboxes_[user - first_user]));
        }
    return found;
}

std::vector<TokenHolding> Tokens::claims() const {
    std::vector<TokenHolding> found;
    for (const TravellingToken& token : all_)
        for (const TokenHolding& one : holdings(token))
            if (!one.is_original()) found.push_back(one);
    return found;
}

bool has_contract(const LedgerSite& site, const Address& contract) {
    return site.newest().account_at_head(contract).code_hash != chain::new_account().code_hash;
}

ContractCall creation_of(const TravellingToken& token) {
    return {.to = token_factory(),
            .data = token.is_unique() ? links::sample_erc721() : links::sample_erc20()};
}

Address owner_on(const LedgerSite& site, const TravellingToken& nft) {
    Bytes call = ledger::abi::call_to("ownerOf(uint256)").word(nft.description.number).take();
    return address_in(word_from(site, {.to = nft.contract_on(site), .data = std::move(call)}));
}

U256 in_wallet(const LedgerSite& site, const TravellingToken& token, const Address& owner) {
    if (token.is_unique()) return owner_on(site, token) == owner ? U256(1) : U256{};
    Bytes call = ledger::abi::call_to("balanceOf(address)").address(owner).take();
    const Hash32 word = word_from(site, {.to = token.contract_on(site), .data = std::move(call)});
    return ledger::abi::number_of(word);
}

}  // namespace holdfast::sim

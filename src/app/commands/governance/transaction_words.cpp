// A function without a sentence here is shown by its name and its arguments. A sentence must show
// each argument that changes what happens.
#include "app/commands/governance/transaction_words.h"

#include <fmt/args.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/client/action.h"
#include "app/client/rights_client.h"
#include "app/private/inbox.h"
#include "base/shown_text.h"
#include "base/time.h"
#include "chain/proposals/change.h"
#include "chain/transactions/transaction_name.h"
#include "console/explorer/known_abi.h"
#include "crypto/typed_address.h"
#include "ledger/contracts/staking/staking.h"
#include "private/sealing/card.h"
#include "private/sealing/key_offer.h"

namespace holdfast::app {
namespace {

struct CallSentence {
    std::string_view function, words;
};

constexpr std::array call_sentences{
    CallSentence{"addMember",
                 "Approve the new member {id} at {endpoint}, with the weight {weight}\n"
                 "operator {account}\nvoting key {votingKey}\ntransport key {transportKey}"},
    CallSentence{"removeMember", "Approve the removal of member {id}"},
    CallSentence{"moveMember", "Change the address of member {id} to {endpoint}"},
    CallSentence{"changeKeys",
                 "Replace the keys of member {id}\nvoting key {votingKey}\ntransport key "
                 "{transportKey}"},
    CallSentence{"setZone", "Set the zone of member {id} to {zone}"},
    CallSentence{"setName", "Set the name of member {id} to {name}"},
    CallSentence{"replaceOperator",
                 "Replace the operator of member {id} by {account}\n"
                 "It also gets the old operator's stake in that member, or its other members"},
    CallSentence{"setAway", "Announce that member {id} {until}"},
    CallSentence{"setRoom", "Give member {id} room for {gigabytes} GB of old blocks"},
    CallSentence{"bond",
                 "Stake money for the new candidate {id} at {endpoint}\n"
                 "voting key {votingKey}\ntransport key {transportKey}"},
    CallSentence{"bondMore", "Stake more money for candidate {id}"},
    CallSentence{"unbond", "Take back {amount} of the stake at candidate {id}"},
    CallSentence{"withdraw", "Pay out the stake that was taken back from candidate {id}"},
    CallSentence{"unjail", "Let candidate {id} return from jail"},
    CallSentence{"delegate", "Delegate money to candidate {id}"},
    CallSentence{"redelegate", "Move {amount} of the stake from candidate {from} to {to}"},
    CallSentence{"grant", "Grant {account} these roles: {roles}"},
    CallSentence{"revoke", "Revoke these roles of {account}: {roles}"},
    CallSentence{"demand", "Demand these roles of all accounts: {roles}"},
    CallSentence{"limit",
                 "Let each account use {gas} gas (0: any amount) in {periodSeconds} s, and more "
                 "for {hashesPerGas} hashes each (0: no more)"},
    CallSentence{"allow", "Let {account} use {gas} gas in each period (0: as much as all others)"},
    CallSentence{"approveChange", "Approve this change:\n{change}"},
};

std::string roles_words(const U256& roles) {
    const auto names = names_of(roles.low64());
    if (U256(typed_roles(names).value_or(0)) != roles) return roles.to_hex_quantity();
    return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

std::string number_words(const Address& contract, const solidity::Value& value) {
    const U256 number = ledger::abi::Decoder(value.bytes).number();
    if (value.name == "roles") return roles_words(number);
    if (contract == ledger::staking_address() && value.name == "amount")
        return number == U256{} - U256(1) ? "all" : amount_text(number);
    if (contract != ledger::validators_address() || value.name != "until")
        return number.to_decimal();
    if (number.is_zero()) return "is back";
    return "may be away until " +
           (number > U256(UINT32_MAX) ? number.to_decimal() : utc_text(number.low64() * 1000));
}

std::string value_words(const Address& contract, const solidity::Value& value) {
    const ByteView bytes = value.bytes;
    if (value.kind == solidity::Kind::unsigned_number) return number_words(contract, value);
    if (value.kind == solidity::Kind::string) return quoted_text(text_of(bytes));
    if (value.kind == solidity::Kind::address) {
        Address address;
        std::ranges::copy(bytes.last(address.bytes.size()), address.bytes.begin());
        return crypto::with_checksum(address);
    }
    if (value.name == "zone" ||
        (value.name == "name" && value.kind == solidity::Kind::fixed_bytes)) {
        const std::string_view padded = text_of(bytes);
        return quoted_text(padded.substr(0, padded.find_last_not_of('\0') + 1));
    }
    if (value.name == "change")
        if (const auto change = chain::decode_change(bytes)) return chain::change_text(*change);
    return to_hex0x(bytes);
}

std::string call_words(const Address& contract, const solidity::Decoded& call) {
    const auto* sentence = std::ranges::find(call_sentences, call.name, &CallSentence::function);
    std::string listed = fmt::format("Call {} of the native contract {}", call.name,
                                     crypto::with_checksum(contract));
    fmt::dynamic_format_arg_store<fmt::format_context> values;
    for (const solidity::Value& value : call.values) {
        values.push_back(fmt::arg(value.name.c_str(), value_words(contract, value)));
        listed += fmt::format("\n{}: {}", value.name, value_words(contract, value));
    }
    return sentence == call_sentences.end() ? listed : fmt::vformat(sentence->words, values);
}

std::optional<std::string> creation_words(ByteView creation) {
    const ByteView post = card_in(creation);
    if (const auto card = sealing::read_card(post))
        return fmt::format(
            "Publish the keys of member {} for private ledgers\nsealing key {}\nvoting key {}\n"
            "operator there {}",
            card->member, to_hex0x(card->sealing_key.view()), to_hex0x(card->voting_key.view()),
            crypto::with_checksum(card->operator_account));
    if (const auto offer = sealing::read_offer(post))
        return fmt::format("Publish {} spare keys of member {} for private ledgers",
                           offer->spare.size(), offer->member);
    return std::nullopt;
}

ByteView untagged(const chain::Transaction& transaction) {
    const auto named = chain::named_call(transaction.to, transaction.data);
    return named ? named->call : ByteView(transaction.data);
}

/// The file's reference is shown only if the name follows from it.
std::string name_words(const TransactionFile& file, const chain::Transaction& transaction) {
    const auto named = chain::named_call(transaction.to, transaction.data);
    if (!named) return "no name";
    if (named->name == name_of_step(file.reference, {}))
        return "reference " + quoted_text(file.reference);
    return "name " + to_hex0x(named->name.view());
}

}  // namespace

std::optional<solidity::Decoded> native_call_of(const chain::Transaction& transaction) {
    if (!transaction.to || console::explorer::native_name(*transaction.to).empty())
        return std::nullopt;
    auto call = console::explorer::native_abi().call(untagged(transaction));
    const auto is_cut = [](const solidity::Value& one) { return one.bytes.size() < one.size; };
    if (call && (call->has_more || std::ranges::any_of(call->values, is_cut))) return std::nullopt;
    return call;
}

std::optional<std::string> transaction_words(const chain::Transaction& transaction) {
    if (transaction.to && untagged(transaction).empty())
        return fmt::format("Pay {} to {}", amount_text(transaction.value),
                           crypto::with_checksum(*transaction.to));
    auto words = transaction.to ? std::nullopt : creation_words(transaction.data);
    if (const auto call = native_call_of(transaction)) words = call_words(*transaction.to, *call);
    if (words && !transaction.value.is_zero())
        *words += fmt::format("\nThis takes {} from the signer", amount_text(transaction.value));
    return words;
}

std::string transaction_file_report(const TransactionFile& file) {
    std::string report =
        fmt::format("signer    {}{}\nchain id  {}\ngenesis   {} (only the file's claim)\n",
                    crypto::with_checksum(file.signer), file.is_signed() ? ", who has signed" : "",
                    file.transactions.at(0).chain_id.value(), to_hex0x(file.ledger.view()));
    for (const chain::Transaction& one : file.transactions)
        report += fmt::format(
            "\n{}\n(nonce {}, a fee of at most {}, {})\n",
            transaction_words(one).value_or("A transaction that this program cannot explain"),
            one.nonce, amount_text(one.max_fee_per_gas * U256(one.gas_limit)),
            name_words(file, one));
    return report;
}

}  // namespace holdfast::app

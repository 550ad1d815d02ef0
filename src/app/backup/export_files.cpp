// The state is written as a stream: it may be larger than the memory.
#include "app/backup/export_files.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "app/backup/export.h"
#include "ledger/state/live_state.h"
#include "ledger/verify/column_cursor.h"

namespace holdfast::app {
namespace {

/// Every fork up to Osaka from the start. The three addresses are those of Ethereum: clients demand
/// them since Prague.
constexpr std::string_view foreign_forks = R"(
    "homesteadBlock": 0, "eip150Block": 0, "eip155Block": 0, "eip158Block": 0,
    "byzantiumBlock": 0, "constantinopleBlock": 0, "petersburgBlock": 0, "istanbulBlock": 0,
    "berlinBlock": 0, "londonBlock": 0, "terminalTotalDifficulty": 0,
    "shanghaiTime": 0, "cancunTime": 0, "pragueTime": 0, "osakaTime": 0,
    "depositContractAddress": "0x00000000219ab540356cbb839cbe05303d7705fa",
    "withdrawalRequestContractAddress": "0x00000961ef480eb55e80d19ad83579a64c007002",
    "consolidationRequestContractAddress": "0x0000bbddc7ce488642fb579f8b00f3a590007251",
    "blobSchedule": {
      "cancun": {"target": 3, "max": 6, "baseFeeUpdateFraction": 3338477},
      "prague": {"target": 6, "max": 9, "baseFeeUpdateFraction": 5007716},
      "osaka": {"target": 6, "max": 9, "baseFeeUpdateFraction": 5007716}
    })";

std::string foreign_head(const chain::Genesis& genesis, const chain::Block& last) {
    return fmt::format(R"({{
  "config": {{
    "chainId": {},{}
  }},
  "nonce": "0x0",
  "difficulty": "0x0",
  "timestamp": "{:#x}",
  "gasLimit": "{:#x}",
  "baseFeePerGas": "{}",
  "extraData": "{}",
  "alloc": {{)",
                       genesis.chain_id, foreign_forks, last.header.timestamp,
                       last.header.gas_limit, last.header.base_fee_per_gas.to_hex_quantity(),
                       to_hex0x(last.hash.view()));
}

Result<std::string> name_for(StateNames& names, env::Column column, ByteView hash) {
    if (const auto name = names.find(column, hash)) return to_hex0x(*name);
    return fail(errc::export_needs_state,
                fmt::format("no address or slot key is known for the hash {}", to_hex0x(hash)));
}

/// Accounts come in the order of `slots`.
Status write_foreign_slots(NewFile& out, ledger::ColumnCursor& slots, ByteView account,
                           StateNames& names) {
    // An old genesis may have given storage to an empty account. No state root covers that.
    while (slots.here() != nullptr && ByteOrder()(slots.here()->key, account)) slots.next();
    bool is_first = true;
    for (const auto* slot = slots.here();
         slot != nullptr && equal(ByteView(slot->key).first(account.size()), account);
         slots.next(), slot = slots.here()) {
        const auto key =
            TRY(name_for(names, env::Column::slots, ByteView(slot->key).subspan(account.size())));
        TRY(out.add(view_of(fmt::format("{}\n      \"{}\": \"0x{:0>64}\"",
                                        std::exchange(is_first, false) ? ", \"storage\": {" : ",",
                                        key, to_hex(slot->value)))));
    }
    return is_first ? Status() : out.add(view_of("}"));
}

}  // namespace

std::string history_line(const ledger::LedgerView& source, const ledger::Executed& executed) {
    namespace json = boost::json;
    const chain::Header& header = executed.block.header;
    json::object line{{"number", header.number.value},
                      {"hash", to_hex0x(executed.block.hash.view())},
                      {"header", to_hex0x(chain::ethereum_header(header))}};
    if (!header.extra_preimage.empty()) line["extraPreimage"] = to_hex0x(header.extra_preimage);
    if (const auto certificate = source.certificate(header.number)) {
        json::object& signatures = line["signatures"].emplace_object();
        for (const auto& [signer, signature] : certificate->signatures)
            signatures[std::to_string(signer.value)] = to_hex0x(signature.view());
    }
    if (source.is_final_by_work())
        line["mark"] = to_hex0x(source.checkpoint(header.number).value_or(Bytes{}));
    if (executed.members_changed) line["members"] = to_hex0x(encoded(executed.members));
    json::array transactions, receipts;
    for (const auto& one : executed.block.transactions)
        transactions.emplace_back(to_hex0x(one->raw));
    for (const chain::Receipt& one : executed.receipts)
        receipts.emplace_back(to_hex0x(chain::encode_receipt(one)));
    line["transactions"] = std::move(transactions);
    line["receipts"] = std::move(receipts);
    return json::serialize(line) + '\n';
}

Result<uint64_t> write_foreign_genesis(const std::filesystem::path& file,
                                       const chain::Genesis& genesis, const chain::Block& last,
                                       const env::StateView& state, StateNames& names) {
    auto out = TRY(NewFile::create(file, {}));
    TRY(out.add(view_of(foreign_head(genesis, last))));
    ledger::ColumnCursor accounts(state, env::Column::accounts), slots(state, env::Column::slots);
    uint64_t count = 0;
    for (; accounts.here() != nullptr; accounts.next(), ++count) {
        const auto& [hash, stored] = *accounts.here();
        const chain::Account account = ledger::account_from(stored);
        const auto address = TRY(name_for(names, env::Column::accounts, hash));
        std::string text = fmt::format(
            "{}\n    \"{}\": {{\"balance\": \"{}\", \"nonce\": \"{:#x}\"", count == 0 ? "" : ",",
            address, account.balance.to_hex_quantity(), account.nonce);
        if (const auto code = state.get(env::Column::code, account.code_hash.view()))
            text += fmt::format(R"(, "code": "{}")", to_hex0x(*code));
        TRY(out.add(view_of(text)));
        if (account.storage_root != chain::empty_trie_root())
            TRY(write_foreign_slots(out, slots, hash, names));
        TRY(out.add(view_of("}")));
    }
    TRY(out.add(view_of("\n  }\n}\n")));
    TRY(out.finish());
    return count;
}

}  // namespace holdfast::app

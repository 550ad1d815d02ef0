// Genesis as JSON, readable for people. parse_genesis reads it back as the same value.
#include "base/check.h"
#include "chain/genesis/genesis_encoding.h"
#include "chain/genesis/genesis_lists.h"

namespace holdfast::chain {
namespace {

/// Indented JSON. Commas and line ends depend on whether the container has a field already.
class JsonText {
  public:
    void begin(std::string_view name, char bracket) {
        label(name);
        text_ += bracket;
        empty_.push_back(true);
    }
    void end(char bracket) {
        const bool empty = empty_.back();
        empty_.pop_back();
        if (!empty) new_line();
        text_ += bracket;
    }
    void string(std::string_view name, std::string_view value) {
        label(name);
        quote(value);
    }
    void number(std::string_view name, uint64_t value) {
        label(name);
        text_ += std::to_string(value);
    }
    void boolean(std::string_view name, bool value) {
        label(name);
        text_ += value ? "true" : "false";
    }
    void bytes(std::string_view name, ByteView value) { string(name, to_hex0x(value)); }
    [[nodiscard]] std::string take() { return std::move(text_) + "\n"; }

  private:
    void label(std::string_view name) {
        if (empty_.empty()) return;
        if (!empty_.back()) text_ += ',';
        empty_.back() = false;
        new_line();
        if (name.empty()) return;
        quote(name);
        text_ += ": ";
    }
    void new_line() { text_.append("\n").append(2 * empty_.size(), ' '); }
    void quote(std::string_view value) {
        text_ += '"';
        for (const char c : value) {
            if (c == '"' || c == '\\')
                text_.append(1, '\\').append(1, c);
            else if (static_cast<unsigned char>(c) < 0x20)
                text_ += fmt::format("\\u{:04x}", static_cast<unsigned>(c));
            else
                text_ += c;
        }
        text_ += '"';
    }

    std::string text_;
    std::vector<bool> empty_;  ///< per open container: no field yet
};

void write_alloc(JsonText& out, const std::map<Address, GenesisAccount>& alloc) {
    out.begin("alloc", '{');
    for (const auto& [address, account] : alloc) {
        out.begin(to_hex0x(address.view()), '{');
        out.string("balance", account.balance.to_hex_quantity());
        if (account.nonce != 0) out.string("nonce", U256(account.nonce).to_hex_quantity());
        if (!account.code.empty()) out.bytes("code", account.code);
        if (!account.storage.empty()) {
            out.begin("storage", '{');
            for (const auto& [key, value] : account.storage)
                out.bytes(to_hex0x(key.view()), value.view());
            out.end('}');
        }
        out.end('}');
    }
    out.end('}');
}

void write_members(JsonText& out, const MemberSet& set) {
    out.begin("members", '[');
    for (const Member& member : set.members) {
        out.begin("", '{');
        out.number("id", member.id.value);
        out.bytes("votingKey", member.voting_key.view());
        out.bytes("transportKey", member.transport_key.view());
        out.bytes("account", member.operator_account.view());
        out.string("endpoint", member.endpoint);
        out.number("weight", member.weight);
        out.end('}');
    }
    out.end(']');
}

struct FieldWriter {
    JsonText& out;
    void number(std::string_view name, uint64_t value, uint64_t, uint64_t) const {
        out.number(name, value);
    }
    void amount(std::string_view name, const U256& value, uint64_t, unsigned) const {
        out.string(name, value.to_hex_quantity());
    }
    void boolean(std::string_view name, bool value) const { out.boolean(name, value); }
};

void write_bft(JsonText& out, const BftParameters& bft) {
    out.begin("bft", '{');
    out.string("policy", to_string(bft.policy));
    visit_bft(bft, FieldWriter{out});
    if (bft.policy != Policy::poa) visit_stakes(bft, FieldWriter{out});
    out.end('}');
}

void write_pow(JsonText& out, const PowParameters& pow) {
    out.begin("pow", '{');
    visit_pow(pow, FieldWriter{out});
    out.end('}');
}

void write_hosted(JsonText& out, const HostedParameters& hosted) {
    out.begin("hosted", '{');
    out.bytes("ledger", hosted.ledger.view());
    out.bytes("inbox", hosted.inbox.view());
    out.end('}');
}

void write_previous(JsonText& out, const PreviousChain& previous) {
    out.begin("previous", '{');
    out.number("lastBlock", previous.last.value);
    out.begin("hashes", '[');
    for (const Hash32& hash : previous.hashes) out.bytes("", hash.view());
    out.end(']');
    out.end('}');
}

void write_holdfast(JsonText& out, const Genesis& genesis) {
    out.begin("holdfast", '{');
    if (genesis.rules > RuleSet{}) out.number("rules", genesis.rules.number);
    out.string("engine", to_string(genesis.engine));
    out.boolean("dev", genesis.dev);
    out.boolean("allowUnprotected", genesis.allow_unprotected);
    if (genesis.transaction_gas_max != Genesis{}.transaction_gas_max)
        out.number("transactionGasMax", genesis.transaction_gas_max);
    if (genesis.imported) {
        out.begin("imported", '{');
        out.bytes("root", genesis.imported->root.view());
        out.string("supply", genesis.imported->supply.to_hex_quantity());
        out.end('}');
    }
    if (genesis.previous) write_previous(out, *genesis.previous);
    out.begin("fees", '{');
    visit_fees(genesis.fees, FieldWriter{out});
    out.end('}');
    out.begin("parameters", '{');
    visit_parameters(genesis.parameters, FieldWriter{out});
    for (const auto& [name, value, text] : changed_parameters(genesis.parameters))
        text.empty() ? out.number(name, value) : out.string(name, text);
    out.end('}');
    if (genesis.engine == EngineKind::bft) write_bft(out, genesis.bft);
    if (genesis.engine == EngineKind::pow) write_pow(out, genesis.pow);
    if (genesis.engine == EngineKind::hosted) write_hosted(out, genesis.hosted);
    write_members(out, genesis.members);
    out.end('}');
}

}  // namespace

std::string genesis_to_json(const Genesis& genesis) {
    CHECK(!genesis.alloc_summary, "only a genesis with its accounts is written");
    JsonText out;
    out.begin("", '{');
    out.begin("config", '{');
    out.number("chainId", genesis.chain_id);
    out.end('}');
    out.string("timestamp", U256(genesis.timestamp).to_hex_quantity());
    out.string("gasLimit", U256(genesis.gas_limit).to_hex_quantity());
    out.bytes("coinbase", genesis.coinbase.view());
    out.bytes("mixHash", genesis.mix_hash.view());
    out.bytes("extraData", genesis.extra_data);
    out.string("baseFeePerGas", genesis.fees.base_fee_initial.to_hex_quantity());
    write_alloc(out, genesis.alloc);
    write_holdfast(out, genesis);
    out.end('}');
    return out.take();
}

}  // namespace holdfast::chain

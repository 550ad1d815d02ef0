// The calls of the token link, and their outputs.
#include "links/token_link.h"

#include <algorithm>

#include "crypto/hash.h"
#include "ledger/contracts/links/issued_assets.h"
#include "ledger/contracts/links/links.h"
#include "ledger/contracts/links/links_install.h"

namespace holdfast::links::token_link {
namespace {

using ledger::abi::call_to;
using ledger::abi::Decoder;
using ledger::abi::Encoder;
using ledger::abi::word_bytes;

constexpr size_t token_fields = 8;
/// As in Metadata.sol.
constexpr size_t name_bytes_max = 128;
constexpr size_t uri_bytes_max = 2048;

Bytes tuple_of(const Token& token) {
    Encoder head, tail;
    head.hash(token.home).address(token.origin).flag(token.is_unique);
    head.word(token.decimals).word(token.number);
    for (const std::string* text : {&token.name, &token.symbol, &token.uri}) {
        head.word(token_fields * word_bytes + tail.size());
        tail.bytes(view_of(*text));
    }
    return head.raw(tail.take()).take();
}

Bytes tuple_of(const Order& order) {
    Encoder out;
    out.address(order.token).flag(order.is_unique).word(order.value);
    out.hash(order.to_ledger).address(order.to);
    return out.hash(crypto::keccak256(view_of(order.reference))).word(order.attempt).take();
}

/// As the only argument or output of a function.
Bytes encode_token(const Token& token) {
    return Encoder().word(word_bytes).raw(tuple_of(token)).take();
}

Bytes encode_approval(const U256& value) {
    return call_to("approve(address,uint256)").address(address()).word(value).take();
}

}  // namespace

const Address& address() {
    static const Address installed = ledger::installed_address(code());
    return installed;
}

// [EIP-1014]
Address mailbox_of(const Address& owner) {
    Hash32 salt;
    std::ranges::copy(owner.bytes, salt.bytes.begin());
    Encoder input;
    input.raw(view_of("\xff")).raw(address().view()).hash(salt);
    const Hash32 hash = crypto::keccak256(input.hash(crypto::keccak256(mailbox_code())).take());
    Address mailbox;
    std::ranges::copy(hash.view().last(mailbox.bytes.size()), mailbox.bytes.begin());
    return mailbox;
}

Hash32 Token::asset() const {
    if (origin.is_zero()) return home;
    const ledger::IssuedAsset issued{.home = home,
                                     .issuer = address(),
                                     .id = crypto::keccak256(encode_token(*this)),
                                     .is_unique = is_unique};
    return issued.name();
}

Bytes encode_send(const Order& order, uint64_t deadline) {
    auto out = call_to("send((address,bool,uint256,bytes32,address,bytes32,uint8),uint64)");
    return out.raw(tuple_of(order)).word(deadline).take();
}

Bytes encode_cancel(const chain::Bundle& bundle) {
    return call_to("cancel(bytes)").word(word_bytes).bytes(chain::encode(bundle)).take();
}

Bytes encode_deliver(const Token& token, const Address& owner) {
    auto out = call_to("deliver((bytes32,address,bool,uint8,uint256,bytes,bytes,bytes),address)");
    return out.word(2 * word_bytes).address(owner).raw(tuple_of(token)).take();
}

Bytes encode_collect(const Hash32& asset, const Address& to) {
    return call_to("collect(bytes32,address)").hash(asset).address(to).take();
}

Bytes encode_deposit(const Address& local, bool is_unique, const U256& value) {
    auto out = call_to("deposit(address,bool,uint256)");
    return out.address(local).flag(is_unique).word(value).take();
}

Bytes encode_withdraw(const Token& token, const U256& amount) {
    auto out = call_to("withdraw((bytes32,address,bool,uint8,uint256,bytes,bytes,bytes),uint256)");
    return out.word(2 * word_bytes).word(amount).raw(tuple_of(token)).take();
}

Bytes encode_waiting(const Hash32& asset, const Address& owner) {
    return call_to("waiting(bytes32,address)").hash(asset).address(owner).take();
}

Bytes encode_mailbox_of(const Address& owner) {
    return call_to("mailboxOf(address)").address(owner).take();
}

Bytes encode_arrival_of(const Hash32& from_ledger, const Address& sender, const Order& order) {
    auto out =
        call_to("arrivalOf(bytes32,address,(address,bool,uint256,bytes32,address,bytes32,uint8))");
    return out.hash(from_ledger).address(sender).raw(tuple_of(order)).take();
}

Bytes encode_wrapper_of(const Token& token) {
    auto out = call_to("wrapperOf((bytes32,address,bool,uint8,uint256,bytes,bytes,bytes))");
    return out.raw(encode_token(token)).take();
}

Bytes encode_token_of(const Hash32& asset) {
    return call_to("tokenOf(bytes32)").hash(asset).take();
}

Bytes encode_token_at(const Address& local, bool is_unique, const U256& number) {
    auto out = call_to("tokenAt(address,bool,uint256)");
    return out.address(local).flag(is_unique).word(number).take();
}

// The comparison at the end checks the offsets, and the range of `decimals`.
std::optional<Token> decode_token(ByteView output) {
    Decoder in(output);
    in.expect(word_bytes);
    Token token;
    token.home = in.hash();
    token.origin = in.address();
    token.is_unique = in.flag();
    token.decimals = static_cast<uint8_t>(in.number64());
    token.number = in.number();
    for (int offsets = 0; offsets < 3; ++offsets) in.number64();
    token.name = text_of(in.bytes(name_bytes_max));
    token.symbol = text_of(in.bytes(name_bytes_max));
    token.uri = text_of(in.bytes(uri_bytes_max));
    if (!in.done() || !equal(encode_token(token), output)) return std::nullopt;
    return token;
}

Bytes encode_transfer_of(const Address& sender, const Order& order) {
    auto out = call_to("transferOf(address,(address,bool,uint256,bytes32,address,bytes32,uint8))");
    return out.address(sender).raw(tuple_of(order)).take();
}

std::optional<Transfer> decode_transfer(ByteView output) {
    Decoder in(output);
    Transfer transfer;
    const uint64_t status = in.number64();
    transfer.asset = in.hash();
    transfer.amount = in.number();
    in.expect(4 * word_bytes);
    const ByteView bytes = in.bytes(chain::bundle_bytes_max);
    if (!in.done() || status > static_cast<uint64_t>(chain::BundleStatus::aborted))
        return std::nullopt;
    transfer.status = static_cast<chain::BundleStatus>(status);
    if (bytes.empty()) return transfer;
    auto bundle = chain::decode_bundle(bytes);
    if (!bundle) return std::nullopt;
    transfer.bundle = std::move(*bundle);
    return transfer;
}

Bytes encode_next_approval(const Order& order) {
    auto out = call_to("nextApproval((address,bool,uint256,bytes32,address,bytes32,uint8))");
    return out.raw(tuple_of(order)).take();
}

std::optional<Bytes> decode_next_approval(ByteView output, const Order& order,
                                          const Hash32& money) {
    const bool is_money = order.token.is_zero();
    const Bytes approval = is_money ? ledger::encode_approve_asset(money, address(), order.value)
                                    : encode_approval(order.value);
    Decoder in(output);
    in.expect(word_bytes);
    Bytes input = to_bytes(in.bytes(approval.size()));
    const bool is_reset = !is_money && !order.is_unique && input == encode_approval({});
    if (!in.done() || (!input.empty() && input != approval && !is_reset)) return std::nullopt;
    return input;
}

Address approval_contract(const Order& order) {
    return order.token.is_zero() ? ledger::links_address() : order.token;
}

}  // namespace holdfast::links::token_link

// The links contract's read-only functions, and payments with tokens on one ledger.
#include "ledger/contracts/links/links_contract.h"

namespace holdfast::ledger {
namespace {

constexpr std::string_view sent_event = "Sent(bytes32,address,address,uint256)";

}  // namespace

using links::malformed;

Reason Links::on_send(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    const Address to = in.address();
    const U256 amount = in.number();
    if (!in.done()) return malformed;
    return asset == accounts_.money() ? links::own_money : send(asset, caller_, to, amount);
}

Reason Links::send(const Hash32& asset, const Address& from, const Address& to,
                   const U256& amount) {
    if (const Reason why = accounts_.send(asset, from, to, amount)) return why;
    store_.storage().emit(sent_event, asset, abi::word_of(to),
                          abi::Encoder().address(from).word(amount).take());
    return std::nullopt;
}

Reason Links::on_status_of(abi::Decoder& in) {
    const Hash32 bundle = in.hash();
    if (!in.done()) return malformed;
    output =
        abi::Encoder().word(static_cast<uint64_t>(store_.status(bundle).visible_state())).take();
    return std::nullopt;
}

Reason Links::on_balance_of(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    const Address owner = in.address();
    if (!in.done()) return malformed;
    output = abi::Encoder().word(store_.balance(asset, owner)).take();
    return std::nullopt;
}

Reason Links::on_supply_of(abi::Decoder& in) {
    const Hash32 asset = in.hash();
    if (!in.done()) return malformed;
    output = abi::Encoder().word(store_.supply(asset)).take();
    return std::nullopt;
}

Reason Links::on_money_with(abi::Decoder& in) {
    const Hash32 ledger = in.hash(), asset = in.hash();
    if (!in.done()) return malformed;
    output = abi::Encoder().word(store_.there(ledger, asset)).take();
    return std::nullopt;
}

Reason Links::on_link_of(abi::Decoder& in) {
    const auto link = store_.link(in.hash());
    if (!in.done()) return malformed;
    abi::Encoder out;
    if (link)
        out.word(static_cast<uint64_t>(link->engine)).word(link->height.value).hash(link->members);
    else
        out.word(0).word(0).word(0);
    output = out.take();
    return std::nullopt;
}

Reason Links::on_home_of(abi::Decoder& in) {
    const Address account = in.address();
    if (!in.done()) return malformed;
    const ReadSlot read = HomesStore(store_.storage()).reader();
    const Home home = home_of(read, here_, rules_.set, account, store_.host().account(account));
    output = abi::Encoder().hash(home.ledger).take();
    return std::nullopt;
}

}  // namespace holdfast::ledger

// The steps that `link list --payments` prints. The functional tests run them on real ledgers.
#include <gtest/gtest.h>

#include "app/links/payments_report.h"
#include "crypto/hash.h"
#include "crypto/typed_address.h"

namespace holdfast::app {
namespace {

Hash32 name_of(uint64_t number) {
    return crypto::sha256(U256(number).to_big_endian());
}

Address account(uint8_t number) {
    Address address;
    address.bytes.back() = number;
    return address;
}

TEST(PaymentsText, AdvisesOneSingleReleaseAndOnlyItsDelivery) {
    const Hash32 token = name_of(3);
    PaymentsReport report{.here = {.ledger = name_of(1), .name = "away"},
                          .other = {.ledger = name_of(2), .name = "home"},
                          .instance = name_of(1),
                          .rules = chain::newest_rules};
    report.assets[token] = {
        .title = {.name = token, .home = report.other, .kind = links::Asset::Kind::fungible}};
    const auto payment = [&](const Address& owner, const Address& mailbox) {
        links::MissingPayment it{
            .bundle = {}, .account = owner, .next = links::MissingPayment::Next::single};
        it.bundle.moves.push_back({.from_ledger = report.other.ledger,
                                   .from = {},
                                   .to_ledger = report.here.ledger,
                                   .to = mailbox,
                                   .asset = token,
                                   .amount = U256(5)});
        return it;
    };
    report.found.list.assets.push_back(
        {.asset = token,
         .missing = {payment(account(1), account(11)), payment(account(2), account(12))}});

    const std::string text = payments_text(report);
    const auto names = [&text](const char* before, uint8_t number) {
        return text.contains(before + crypto::with_checksum(account(number)));
    };
    EXPECT_TRUE(names("release the payment to ", 1)) << text;
    EXPECT_TRUE(names("--to ", 11) && names("--for ", 1)) << text;
    EXPECT_FALSE(names("--to ", 12) || names("--for ", 2)) << text;
}

}  // namespace
}  // namespace holdfast::app

// Typed options are either taken as intended, or refused with the repair.
#include "app/setup/typed.h"

#include <fstream>

#include <gtest/gtest.h>

#include "app/config/development.h"
#include "app/config/testing/test_folder.h"
#include "crypto/typed_address.h"
#include "storage/files.h"

namespace holdfast::app {
namespace {

const std::string account = "0x00000000000000000000000000000000000000aa";

std::string host_of(std::string_view typed) {
    const auto host = typed_host(typed);
    return host ? *host : host.error().detail;
}
std::string refusal_of(const std::vector<std::string>& alloc) {
    const auto amounts = typed_alloc(alloc);
    return amounts ? "none" : amounts.error().detail;
}

TEST(TypedHost, TakesNamesAndAddresses) {
    for (const char* host : {"10.0.0.2", "localhost", "node-2.example", "node_2", "node2.example.",
                             "::1", "2001:db8::7", "3com.example"})
        EXPECT_EQ(host_of(host), host);
    EXPECT_EQ(host_of("[::1]"), "::1");
    EXPECT_EQ(host_of("2001:DB8:0::7"), "2001:db8::7") << "two forms of one address are one";
}

TEST(TypedHost, ProposesWhatWasMeant) {
    for (const char* typed :
         {"127.0.0.1:9000", "http://127.0.0.1", "https://127.0.0.1:80/x", "127.0.0.1/"})
        EXPECT_NE(host_of(typed).find("--host 127.0.0.1;"), std::string::npos) << host_of(typed);
    EXPECT_NE(host_of("[::1]:9000").find("--host ::1;"), std::string::npos);
}

TEST(TypedHost, RefusesWhatNoAccountCanCall) {
    for (const char* typed :
         {"0.0.0.0", "::", "[::]", "0.0.0.0:8545", "224.0.0.1", "10.0.0.256", "10.0.0", "", " ",
          "a b", "a..b", ".a", "-a", "ä.example", "[", "[::1", "http://", "::1::2", "a\"b"})
        EXPECT_FALSE(typed_host(typed)) << typed;
    EXPECT_FALSE(typed_host(std::string(250, 'a')));
    EXPECT_NE(host_of("0.0.0.0").find("listen.peers"), std::string::npos);
}

TEST(TypedEndpoint, WantsAHostAndAPort) {
    EXPECT_EQ(*typed_endpoint("--rpc", "http://10.0.0.1:8545/"), "10.0.0.1:8545");
    EXPECT_EQ(*typed_endpoint("--peer", "[::1]:8546"), "[::1]:8546");
    EXPECT_EQ(*typed_endpoint("--rpc", "http://10.0.0.1:8545/?x&pass=1.ab"),
              "10.0.0.1:8545?x&pass=1.ab")
        << "the node may ask for it";
    for (const char* typed :
         {"10.0.0.1", "10.0.0.1:0", "", "8545", "10.0.0.1:99999", "10.0.0.1/x:8545"})
        EXPECT_FALSE(typed_endpoint("--rpc", typed)) << typed;
    EXPECT_EQ(*typed_endpoint("--rpc", "https://10.0.0.1:8545"), "https://10.0.0.1:8545");
    EXPECT_FALSE(typed_endpoint("--peer", "https://10.0.0.1:8546"));
}

TEST(TypedAlloc, TakesEtherAndUnits) {
    const auto wei = [](const std::string& amount) {
        const auto amounts = typed_alloc({account + "=" + amount});
        return amounts ? amounts->begin()->second.to_decimal() : amounts.error().detail;
    };
    EXPECT_EQ(wei("5"), ether(5).to_decimal());
    EXPECT_EQ(wei("0x10"), ether(16).to_decimal());
    EXPECT_EQ(wei("1.5"), "1500000000000000000");
    EXPECT_EQ(wei("1.5ether"), "1500000000000000000");
    EXPECT_EQ(wei("20gwei"), "20000000000");
    EXPECT_EQ(wei("7wei"), "7");
    for (const char* amount : {"", "x", "-1", "1,000", "1.5wei", "ether", "0.0000000000000000001"})
        EXPECT_FALSE(typed_alloc({account + "=" + amount})) << amount;
    EXPECT_FALSE(typed_alloc({account + "=" + std::string(78, '9')})) << "over 2^256";
}

TEST(TypedAlloc, RefusesWhatWouldLoseMoney) {
    const std::string right = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8";
    EXPECT_EQ(refusal_of({right + "=1"}), "none");
    std::string mistyped = right;
    mistyped.back() = '9';
    EXPECT_NE(refusal_of({mistyped + "=1"}).find("wrong checksum"), std::string::npos);
    EXPECT_NE(refusal_of({account + "=1", account + "=2"}).find("twice"), std::string::npos);
    for (const std::string& bad : {account, account + "0=1", std::string("=1")})
        EXPECT_NE(refusal_of({bad}), "none") << bad;
}

TEST(TypedId, CountsFromOne) {
    EXPECT_TRUE(check_id(1));
    EXPECT_FALSE(check_id(0));
    EXPECT_FALSE(check_id(UINT64_MAX)) << "no configuration could hold it";
}

TEST(TypedOut, IsAFolderOrBecomesOne) {
    const TestFolder folder;
    EXPECT_TRUE(make_out((folder / "a/b").string()));
    EXPECT_TRUE(make_out((folder / "a/b/").string())) << "it may be there";
    std::ofstream(folder / "file") << "x";
    for (const char* bad : {"file", "file/b", "file/b/c"}) {
        const auto made = make_out((folder / bad).string());
        ASSERT_FALSE(made) << bad;
        EXPECT_NE(made.error().detail.find("file is a file"), std::string::npos)
            << made.error().detail;
    }
}

// As editors and `cast code` save it.
TEST(TypedContracts, ReadTheirCodeFromFiles) {
    const TestFolder folder;
    const std::string file = (folder / "code.hex").string();
    const std::string address = "0xcA11bde05977b3631167028862bE2a173976CA11";
    for (const char* text : {"0x6001", "0x6001\n",
                             "\xef\xbb\xbf"
                             "0x6001\r\n",
                             "\"0x6001\"\n"}) {
        ASSERT_TRUE(storage::write_file(file, view_of(text), 0644));
        const auto contracts = typed_contracts({"create2", address + "=" + file});
        ASSERT_TRUE(contracts) << describe(contracts.error());
        EXPECT_EQ(contracts->size(), 2U);
        EXPECT_EQ(contracts->at(*crypto::typed_address(address)), (Bytes{0x60, 0x01})) << text;
    }
    const auto refusal = [&](const std::string& text) {
        EXPECT_TRUE(storage::write_file(file, view_of(text), 0644));
        return describe(typed_contracts({address + "=" + file}).error());
    };
    EXPECT_NE(refusal("0x").find("must have the code"), std::string::npos);
    EXPECT_NE(refusal("function"), "");
    EXPECT_NE(refusal("0x" + std::string(2 * 24'577, '0')).find("24577 bytes"), std::string::npos);
    EXPECT_FALSE(typed_contracts({address}));
    EXPECT_FALSE(typed_contracts({address + "=" + file + ".missing"}));
}

TEST(TypedEndpoint, ANameThatLooksLikeLoopbackIsNotNear) {
    EXPECT_TRUE(is_near("127.0.0.1:8546"));
    EXPECT_FALSE(is_near("127.example.org:8546"));
}

}  // namespace
}  // namespace holdfast::app

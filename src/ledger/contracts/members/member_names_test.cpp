// A member's name: who sets it, and which texts are refused.
#include "ledger/contracts/members/member_names.h"

#include "ledger/testing/proposal_chain.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

TEST(MemberNames, OnlyItsOperatorSetsOne) {
    ProposalChain net(under_rules(9));
    const NodeId id(2);
    EXPECT_EQ(net.run(1, validators_address(), encode_set_name(id, "North")),
              "the caller does not operate this member");
    for (const std::string& name :
         {std::string(64, 'x'), std::string("Société <b> & 银行"), std::string()}) {
        ASSERT_EQ(net.run(2, validators_address(), encode_set_name(id, name)), "");
        const LedgerView reader = net.chain.reader();
        EXPECT_EQ(member_name(validators_slots(reader), id), name);
        EXPECT_EQ(member_name(validators_slots(reader), NodeId(1)), "");
        EXPECT_EQ(net.result(validators_address(), encode_name_of(id)),
                  abi::Encoder().word(32).bytes(view_of(name)).take());
    }
}

TEST(MemberNames, ArePlainText) {
    ProposalChain net(under_rules(9));
    const auto refusal = [&](std::string_view name) {
        return net.reason(2, validators_address(), encode_set_name(NodeId(2), name));
    };
    EXPECT_EQ(refusal(std::string(65, 'x')), "the name is too long");
    for (const char* name : {"a\", member 1 \"b", "a\\", "a\nb", "\x1b[2J", "a\xe2\x80\x8b",
                             "\xe2\x80\x8f", "\xff", "\xe9\x93", " a", "a ", "a\u00a0b", "a\u201d"})
        EXPECT_EQ(refusal(name), "the name is not plain text") << name;
    EXPECT_EQ(refusal({"a\0b", 3}), "the name is not plain text");
}

TEST(MemberNames, NeedRulesNine) {
    ProposalChain net(under_rules(8));
    for (const Bytes& call : {encode_set_name(NodeId(2), "North"), encode_name_of(NodeId(2))})
        EXPECT_EQ(net.reason(2, validators_address(), call), unknown_function);
}

}  // namespace
}  // namespace holdfast::ledger

// The approvals from the command line come first, in their order.
#include "app/client/operator_approvals.h"

#include <algorithm>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/client/fetch_status.h"
#include "app/client/json_at.h"
#include "app/config/keys.h"
#include "chain/genesis/genesis.h"
#include "chain/members/operator_approval.h"

namespace holdfast::app {

Result<chain::MemberSet> fetch_operators(RpcClient& client) {
    const auto response = TRY(client.call("holdfast_members"));
    const auto malformed = fail(errc::rpc_malformed, "the answer contains no members");
    const boost::json::value* list = field_at(response, "/members");
    if (list == nullptr || !list->is_array()) return malformed;
    chain::MemberSet set;
    for (const boost::json::value& one : list->as_array()) {
        const auto address = fixed_from_hex<Address>(string_at(one, "/operatorAccount"));
        if (!address) return malformed;
        set.members.push_back({.id = NodeId(one.at("id").to_number<uint64_t>()),
                               .operator_account = *address,
                               .weight = one.at("weight").to_number<uint64_t>()});
    }
    return set;
}

Status check_enough(RpcClient& client, const std::string& text,
                    const std::vector<crypto::RecoverableSignature>& approvals) {
    const auto members = TRY(fetch_operators(client));
    const auto status = TRY(fetch_status(client));
    const auto engine = chain::engine_kind_from(text_at(status, "/engine"));
    const chain::QuorumRule rule = chain::quorum_rule_of(engine.value_or(chain::EngineKind::bft));
    const auto approved =
        chain::approving_operators(chain::digest_of_text(text), approvals, members);
    if (chain::is_operator_quorum(approved, members, rule)) return {};
    std::string others;
    for (const chain::Member& member : members.members)
        if (member.weight > 0 &&
            std::ranges::find(approved, member.operator_account) == approved.end())
            others += fmt::format("{}{} of member {}", others.empty() ? "" : ", ",
                                  to_hex0x(member.operator_account.view()), member.id);
    return fail(
        errc::rpc_refused,
        fmt::format("not approved by enough operators: {} approved \"{}\", but {} must; not "
                    "yet: {}",
                    approved.size(), text,
                    rule == chain::QuorumRule::majority
                        ? "more than half of the operators"
                        : "those with more than two thirds of the weight",
                    others));
}

std::optional<crypto::RecoverableSignature> read_approval(std::string_view typed) {
    const auto bytes = from_hex(typed);
    return bytes ? chain::decode_approval(*bytes) : std::nullopt;
}

Result<crypto::RecoverableSignature> sign_approval(std::string_view text,
                                                   const crypto::AccountKey& key) {
    return key.sign(chain::digest_of_text(text));
}

Result<OperatorApprovals> collect_approvals(const std::string& text,
                                            const std::vector<std::string>& approvals,
                                            const std::vector<std::string>& keys,
                                            const Errc& malformed) {
    OperatorApprovals collected;
    for (const std::string& typed : approvals) {
        const auto approval = read_approval(typed);
        if (!approval)
            return fail(malformed,
                        "--approval must be 65 bytes in hex, as --print-approval printed them");
        collected.approvals.push_back(*approval);
    }
    for (const std::string& typed : keys) {
        const auto key = TRY(read_account_key(typed));
        if (!collected.payer) collected.payer = key;
        collected.approvals.push_back(TRY(sign_approval(text, key)));
    }
    return collected;
}

void print_approvals(const std::string& text,
                     const std::vector<crypto::RecoverableSignature>& approvals) {
    fmt::print(stderr,
               "{}\n"
               "Send this to the operator who runs the command without --print-approval, for "
               "--approval:\n",
               text);
    for (const auto& approval : approvals)
        fmt::print("{}\n", to_hex0x(chain::encode_approval(approval)));
}

}  // namespace holdfast::app

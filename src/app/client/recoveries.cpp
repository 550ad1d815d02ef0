// Only a node that does not know a method is asked in another way: other errors are returned.
#include "app/client/recoveries.h"

#include "app/client/json_at.h"
#include "chain/members/recovery_restart.h"

namespace holdfast::app {

Result<chain::Recoveries> recoveries_in(const boost::json::value& genesis) {
    if (!genesis.is_object()) return fail(errc::rpc_malformed, "the answer is no genesis");
    const auto bytes = from_hex(text_at(genesis, "/continuations"));
    TRY(check_json_types());
    if (!bytes) return fail(errc::rpc_malformed, "its recoveries are not in hex");
    return bytes->empty() ? chain::Recoveries{} : chain::decode_recoveries(*bytes);
}

Result<chain::Recoveries> fetch_recoveries(const CallNode& call_node) {
    auto response = call_node("holdfast_genesis", {});
    if (!response && response.error().is(RpcFailure::unknown_method)) return chain::Recoveries{};
    return recoveries_in(TRY(std::move(response)));
}

Result<RecoveryNames> fetch_recovery_names(const CallNode& call_node) {
    auto fetched = call_node("holdfast_recoveries", {});
    RecoveryNames names{
        .all = {}, .is_of_older_node = !fetched && fetched.error().is(RpcFailure::unknown_method)};
    if (names.is_of_older_node) {
        for (const chain::Recovery& one : TRY(fetch_recoveries(call_node)))
            names.all.push_back({.name = one.name(),
                                 .height = one.height.value,
                                 .is_restart = chain::is_restart(one)});
        return names;
    }
    const boost::json::value response = TRY(std::move(fetched));
    if (!response.is_array())
        return fail(errc::rpc_malformed, "the answer is no list of recoveries");
    for (const boost::json::value& one : response.get_array()) {
        const auto name = fixed_from_hex<Hash32>(text_at(one, "/name"));
        if (!name) return fail(errc::rpc_malformed, "a recovery without a name");
        names.all.push_back({.name = *name,
                             .height = quantity_at(one, "/height"),
                             .is_restart = text_at(one, "/kind") == "restart"});
    }
    TRY(check_json_types());
    return names;
}

}  // namespace holdfast::app

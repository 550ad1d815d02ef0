// Only a node that does not know a method is asked in another way: other errors are returned.
#include "app/client/recoveries.h"

#include "chain/members/recovery.h"

namespace holdfast::app {
namespace {

/// The small part of a GenesisResponse. The rest can have many megabytes.
struct GenesisRecoveries {
    Bytes encoded;
    void read(Fields& json) { json.if_present("continuations", encoded); }
};

}  // namespace

Result<chain::Recoveries> recoveries_in(ByteView encoded) {
    return encoded.empty() ? chain::Recoveries{} : chain::decode_recoveries(encoded);
}

Result<chain::Recoveries> fetch_recoveries(const CallNode& call_node) {
    const auto response = call_node("holdfast_genesis", {});
    if (!response && response.error().is(RpcFailure::unknown_method)) return chain::Recoveries{};
    return recoveries_in(
        TRY(decode_response<GenesisRecoveries>("holdfast_genesis", response)).encoded);
}

void RecoveryNames::NamedRecovery::read(Fields& json) {
    std::string kind;
    json("name", name).quantity("height", height)("kind", kind);
    is_restart = kind == "restart";
}

Result<RecoveryNames> fetch_recovery_names(const CallNode& call_node) {
    const auto fetched = call_node("holdfast_recoveries", {});
    RecoveryNames names{
        .all = {}, .is_of_older_node = !fetched && fetched.error().is(RpcFailure::unknown_method)};
    if (names.is_of_older_node) {
        for (const chain::Recovery& one : TRY(fetch_recoveries(call_node)))
            names.all.push_back({.name = one.name(),
                                 .height = one.height.value,
                                 .is_restart = chain::is_restart(one)});
        return names;
    }
    names.all = TRY(decode_response<decltype(names.all)>("holdfast_recoveries", fetched));
    return names;
}

}  // namespace holdfast::app

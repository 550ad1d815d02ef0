// The options that describe a new member or observer, as `holdfast init --join` prints them.
#pragma once

#include "app/commands/verbs.h"
#include "chain/members/member.h"

namespace holdfast::app {

struct TypedMember {
    uint64_t id = 0, weight = 1;
    std::string voting_key, transport_key, account, endpoint;
};
void add_member_id_option(CLI::App& verb, TypedMember& typed);
void add_weight_option(CLI::App& verb, TypedMember& typed);
/// All but the weight.
void add_new_node_options(CLI::App& verb, TypedMember& typed);

/// Calls `act` unless an option is wrong.
Result<ExitCode> with_typed_member(const TypedMember& typed,
                                   const std::function<Result<ExitCode>(chain::Member)>& act);

}  // namespace holdfast::app

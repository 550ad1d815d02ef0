// What `holdfast private new` and the start of a private node give to src/private/group.
#pragma once

#include <map>

#include "private/group/group_client.h"
#include "sim/world/machine.h"

namespace holdfast::sim {

/// `machine` and `random` must outlive the result.
group::GroupClient::Setup client_setup_of(Machine& machine, const chain::Genesis& genesis,
                                          Random& random);
/// `files` must outlive the result.
group::Records records_in(std::map<std::string, Bytes>& files);
/// By the first member.
Bytes first_key_post(const chain::Genesis& genesis, Random& random);

}  // namespace holdfast::sim

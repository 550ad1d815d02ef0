// The function of a method that reads the ledger, whatever workers it runs on.
#pragma once

#include "api/methods/rpc.h"

namespace holdfast::api {

/// Only for the three kinds of reads.
inline ReadMethod read_method(const Method& method) {
    if (const auto* brief = std::get_if<BriefRead>(&method.run)) return brief->run;
    if (const auto* lasting = std::get_if<LongRead>(&method.run)) return lasting->run;
    return std::get<ReadMethod>(method.run);
}

}  // namespace holdfast::api

// Checks from proofs that ledgers agree about every asset: see docs/reference/link-audit.md. All
// that cannot be checked is named, and keeps the result from being `agree`.
#pragma once

#include <boost/json/object.hpp>

#include "chain/proofs/proof.h"
#include "links/comparison.h"

namespace holdfast::app {

struct AuditedLedger {
    std::string name, endpoint;
    Hash32 genesis;
};

struct AuditLimits {
    uint64_t age_max_s = 600;
    uint64_t assets_max = 0;       ///< of each list
    std::optional<U256> work_min;  ///< null: no work is enough
};

struct LinkAudit {
    enum class Verdict : uint8_t { agree, differ, unchecked };
    struct Block {
        links::NamedLedger of;
        chain::Proven proven;
        uint64_t age_s = 0;
    };
    struct Pair {
        std::string one, other;
        std::vector<links::Finding> findings;
    };
    struct Gap {
        std::string_view reason;  ///< for programs
        std::string text;         ///< safe to print
    };
    std::vector<Block> blocks;
    std::vector<Pair> pairs;
    std::vector<Gap> unchecked;

    [[nodiscard]] Verdict verdict() const;
};

/// Each two of them.
LinkAudit audit_ledgers(const std::vector<AuditedLedger>& ledgers, const AuditLimits& limits);

std::string audit_text(const LinkAudit& audit);
boost::json::object audit_json(const LinkAudit& audit);

}  // namespace holdfast::app

// How far a block is: certified by the members, or buried under work; and final.
#pragma once

#include "console/explorer/html.h"

namespace holdfast::console::explorer {

enum class StepStatus : uint8_t { no, yes, failed };

/// One step of the line at the top of a page.
std::string step(const Html& html, StepStatus reached, std::string_view title,
                 std::string_view detail);
/// The two last steps, for a transaction in this block. Null: it is in none.
std::string last_steps(const Context& context, std::optional<Height> height);
std::string steps_line(std::string_view steps);

/// Nothing about the block will change any more.
bool is_settled(const Context& context, Height height);
/// Only the ledger of a node has them: by certificates, or by work.
bool has_proofs(const Context& context);
/// "member 2", or the account that mined it. Empty: the header does not say.
std::string proposer(const Context& context, const chain::Header& header);

}  // namespace holdfast::console::explorer

// What a page may ask the lab to do.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"

namespace holdfast::app {

enum class LabVerb : uint8_t { start, end, fault, heal, pay, write, read };
enum class FaultKind : uint8_t { kill, pause, cut, slow, oneway, corrupt };
std::string_view fault_name(FaultKind kind);

/// A shorter text could be found in any file by chance.
inline constexpr size_t secret_bytes_min = 8, secret_bytes_max = 200;

struct LabCommand {
    LabVerb verb = LabVerb::heal;
    FaultKind kind = FaultKind::kill;
    uint64_t ledger = 0;
    uint64_t member = 0, peer = 0;  ///< 0: none
    std::string text = {};
};
/// Errors: errc::lab_bad_command.
Result<LabCommand> parse_lab_command(std::string_view body);

}  // namespace holdfast::app

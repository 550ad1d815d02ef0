// Checks all that needs no world.
#include "app/lab/command.h"

#include <array>

#include <boost/json.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/lab/errors.h"

namespace holdfast::app {
namespace {

constexpr std::array<std::string_view, 7> verb_names{"start", "end",   "fault", "heal",
                                                     "pay",   "write", "read"};
constexpr std::array<std::string_view, 6> fault_names{"kill", "pause",  "cut",
                                                      "slow", "oneway", "corrupt"};

/// Empty if there is no such string, which each caller refuses with its own message.
std::string string_in(const boost::json::object& object, const char* key) {
    const auto* value = object.if_contains(key);
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
}

template <class Choice>
Result<Choice> choice_in(const boost::json::object& object, const char* key, const auto& names) {
    const auto found = std::ranges::find(names, string_in(object, key));
    if (found != names.end()) return static_cast<Choice>(found - names.begin());
    return fail(errc::lab_bad_command,
                fmt::format("\"{}\" must be one of: {}", key, fmt::join(names, ", ")));
}

Result<uint64_t> number_in(const boost::json::object& object, const char* key, int64_t least) {
    const auto* value = object.if_contains(key);
    if (value == nullptr || value->is_null()) return 0;
    if (value->is_int64() && value->get_int64() >= least)
        return static_cast<uint64_t>(value->get_int64());
    return fail(errc::lab_bad_command,
                fmt::format("\"{}\" must be a whole number from {} on", key, least));
}

}  // namespace

std::string_view fault_name(FaultKind kind) {
    return fault_names.at(static_cast<size_t>(kind));
}

Result<LabCommand> parse_lab_command(std::string_view body) {
    const auto bad = [](std::string why) { return fail(errc::lab_bad_command, std::move(why)); };
    boost::system::error_code error;
    const boost::json::value value = boost::json::parse(body, error);
    if (error || !value.is_object()) return bad("a command is one JSON object");
    const boost::json::object& object = value.get_object();
    LabCommand command;
    command.verb = TRY(choice_in<LabVerb>(object, "do", verb_names));
    command.ledger = TRY(number_in(object, "ledger", 0));
    command.member = TRY(number_in(object, "member", 1));
    command.peer = TRY(number_in(object, "peer", 1));
    if (command.peer != 0 && (command.member == 0 || command.member == command.peer))
        return bad("a line is between a \"member\" and another one, its \"peer\"");
    if (command.verb == LabVerb::write) {
        command.text = string_in(object, "text");
        if (command.text.size() < secret_bytes_min || command.text.size() > secret_bytes_max)
            return bad(fmt::format("\"text\" must have {} to {} bytes", secret_bytes_min,
                                   secret_bytes_max));
    }
    if (command.verb != LabVerb::fault) return command;
    command.kind = TRY(choice_in<FaultKind>(object, "kind", fault_names));
    if (command.member == 0) return bad("a fault needs a \"member\"");
    const bool is_for_lines = command.kind == FaultKind::cut || command.kind == FaultKind::slow ||
                              command.kind == FaultKind::oneway;
    if (command.peer != 0 && !is_for_lines)
        return bad(fmt::format("{} is for a member, not for a line", fault_name(command.kind)));
    return command;
}

}  // namespace holdfast::app

// The only code that decides by the words of a node. The words are those of releases up to 0.3.0,
// so they never change. Later nodes report their problems by name.
#include <algorithm>
#include <array>
#include <charconv>

#include "diagnosis/problems.h"
#include "session/session.h"

namespace holdfast::diagnosis {
namespace {

/// The first row whose words are in the text applies.
constexpr auto kinds_by_words = std::to_array<std::pair<std::string_view, ProblemKind>>({
    {"store.old_states", ProblemKind::blocks_unavailable},
    {"`holdfast restore`", ProblemKind::blocks_unavailable},
    {"`holdfast init --refound", ProblemKind::journals_lost},
    {"`holdfast init --found`", ProblemKind::journals_lost},
    {"`holdfast mine on`", ProblemKind::no_miner},
    {"restored from a backup", ProblemKind::restored},
    {"keep this node running", ProblemKind::leaving},
    {"stop this node", ProblemKind::removed},
    {"approved as a member", ProblemKind::awaits_seat},
    {"given up when", ProblemKind::no_seat},
    {"not a member", ProblemKind::no_seat},
    {"not admitted", ProblemKind::no_seat},
    {"no leader since", ProblemKind::no_progress},
    {"no block since", ProblemKind::no_progress},
});

/// The numbers in "OPTION 2,3".
std::vector<NodeId> ids_after(std::string_view option, std::string_view text) {
    std::vector<NodeId> ids;
    const size_t at = text.find(option);
    if (at == std::string_view::npos) return ids;
    for (text.remove_prefix(at + option.size());; text.remove_prefix(1)) {
        uint64_t id = 0;
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
        if (error != std::errc{}) return ids;
        ids.emplace_back(id);
        text.remove_prefix(static_cast<size_t>(end - text.data()));
        if (!text.starts_with(',')) return ids;
    }
}

ProblemKind kind_in(const node::NodeStatus& status) {
    if (status.is_ready) return ProblemKind::noted;
    for (const auto& [words, kind] : kinds_by_words)
        if (status.problem.contains(words)) return kind;
    if (!status.has_quorum && status.engine == chain::to_string(chain::EngineKind::hosted))
        return ProblemKind::no_shared_ledger;
    return problem_of(node::public_part_of(status).availability).value_or(ProblemKind::noted);
}

}  // namespace

std::vector<Problem> problems_in_text(const node::NodeStatus& status) {
    const std::string &text = status.problem, &note = status.agreement.note;
    if (status.state == node::NodeState::stopped)
        return {{.kind = ProblemKind::stopped,
                 .lost = ids_after("`holdfast recover plan --lost ", text),
                 .without_journal = ids_after(" --without-journal ", text)}};
    std::vector<Problem> all;
    if (!status.is_ready || !text.empty())
        all.push_back({.kind = kind_in(status), .details = text});
    const bool must_rejoin = note.contains("`holdfast init --rejoin --discard`");
    if (!text.contains(note))
        all.push_back(
            {.kind = must_rejoin ? ProblemKind::must_rejoin : ProblemKind::noted, .details = note});
    return all;
}

std::string_view error_in_text(std::string_view problem) {
    return problem.substr(0, problem.find(':'));
}

Contact contact_in_text(NodeId id, const std::string& last_error) {
    Contact contact{.id = id, .last_error = last_error};
    contact.has_no_listener = last_error.contains("Connection refused");
    for (const Errc known : {session::errc::wrong_genesis, session::errc::other_recovery})
        if (error_in_text(last_error) == known.name) contact.last_error_code = known;
    return contact;
}

}  // namespace holdfast::diagnosis

// What an operator needs to know first: whether the ledger is well, and how each member is.
#pragma once

#include "diagnosis/diagnosis.h"

namespace holdfast::console {

using diagnosis::as_non_voter;
using diagnosis::Contact;
using diagnosis::Finding;
using diagnosis::is_clock_wrong;
using diagnosis::Problem;
using diagnosis::ProblemKind;

enum class Level : uint8_t {
    well,
    attention,  ///< clients are served, but an operator has something to do
    stopped,    ///< here or anywhere, nothing new is accepted
};

Finding finding_of(node::Availability availability);
Level level_of(Finding finding);

/// Codes for programs, and for the keys of texts.
std::string_view name_of(Level level);
std::string_view name_of(Finding finding);

struct MemberView {
    NodeId id;
    std::string endpoint;
    bool is_here = false;  ///< this node
    /// Its last report, without an address that is unfit for a link. Null: none.
    std::optional<node::MachineReport> machine_report = {};
    std::optional<Problem> absence = {};             ///< null: it is in touch
    std::optional<Problem> non_voter = {};           ///< null: it votes, or is away
    std::optional<chain::RuleSet> known_rules = {};  ///< the newest of its program; null: not known

    [[nodiscard]] bool is_unreached() const {
        return absence && absence->kind == ProblemKind::member_unreached;
    }
};

/// An observer may follow any node, so it is no fault if it is not connected to this one.
struct ObserverView {
    NodeId id;
    std::string endpoint;
    bool is_here = false;  ///< this node
    bool is_connected = false;
    std::optional<Height> head = {};  ///< by its own report
};
std::vector<ObserverView> observers_of(const node::NodeStatus& status,
                                       std::span<const Contact> contacts);

struct Overview {
    Finding finding = Finding::well;
    Level level = Level::well;
    std::vector<Problem> problems;
    std::vector<MemberView> members;
    std::vector<ObserverView> observers;
    std::vector<NodeId> away, not_voting;
    /// This node watches the others. Without this, none of them is away, and none is in touch.
    bool is_watching = false;
    /// So many more members may be lost, whichever they are. Null: not known, or none are needed.
    std::optional<size_t> may_lose;
    /// Without a quorum: so many of `away` and `not_voting` have to come back.
    size_t wanted = 0;
    /// Too many members are known not to run or vote. Otherwise, only this node may be cut off.
    bool is_stopped_everywhere = false;
    /// So many members have to be in touch. Null: their votes differ, or none are needed.
    std::optional<size_t> needed;
    /// What the node itself reports, in English; empty: nothing.
    std::string reason;
};
/// `config`: the settings of this node, as in commands; empty: not known.
Overview overview_of(const node::NodeStatus& status, chain::EngineKind engine,
                     std::span<const Contact> contacts, const std::string& config);

/// Where a browser can probably reach another node.
struct OtherNode {
    NodeId id;
    std::string api;  ///< "https://host:port", or "//host:port" if it is a guess
    /// The ledger names this host for the member. A dishonest member could report any other.
    bool is_own_host = false;
};
/// `api`: the "host:port" where it has reached this one. A member that reports no address is taken
/// to have the same distance between its two ports. The page asks a node before it offers it.
std::vector<OtherNode> other_nodes(const Overview& overview, std::string_view api);

}  // namespace holdfast::console

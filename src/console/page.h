// The page on which a node says how the ledger is. It needs no JavaScript and no quorum.
#pragma once

#include <string>

#include "console/duties.h"
#include "console/events.h"
#include "console/frame.h"
#include "console/history.h"
#include "console/overview.h"
#include "console/texts.h"

namespace holdfast::console {

/// What a node has kept of its past.
struct NodeHistory {
    WallMillis until_ms = 0;    ///< where the newest sample ends
    std::vector<Sample> steps;  ///< of the range that the query names (plots.h)
    std::vector<Event> events;  ///< the oldest first
    std::map<NodeId, uint64_t> lies;
};
/// So many events are on the page, and so many more when the reader asks for them.
inline constexpr size_t events_shown = 6, events_folded = 24;

struct PageFacts {
    const node::NodeStatus& status;
    const chain::Genesis& genesis;
    std::string version;  ///< of this program
    std::string config;   ///< this node's settings, as in commands; empty: not known
    std::string api;      ///< "host:port" where the browser has reached this node
    std::vector<Contact> contacts;
    std::optional<NodeHistory> past = {};
    std::span<const OpenDecision> decisions = {};
    std::map<NodeId, std::string> names = {};  ///< users' text, of the members that have one
};
struct HealthPage {
    std::string html;    ///< a whole document
    std::string policy;  ///< plain_policy, but the page may ask the other nodes if they are there
};
HealthPage health_page(const PageFacts& facts, const Texts& texts, const Links& links);
/// Only the verdict: for a client that needs a pass for more, and for a blank status.
HealthPage public_page(const node::PublicStatus& status, bool needs_pass, const Texts& texts,
                       const Links& links);
/// Only those parts of a query that change the page. `until_ms`: as in NodeHistory.
std::string health_query(const Links& links, bool keeps_pass, WallMillis until_ms);

/// With a button that copies it.
std::string command_box(const std::string& command, const Texts& texts);

/// For a browser at the operator's listener that has not shown the console's key.
Frame operator_page(const Texts& texts);
/// Lets a page that asks for a pass get one from a wallet, and keep it out of its address.
void offer_wallet(Frame& frame, const Texts& texts);

/// Only files of this node, and nothing inline.
inline constexpr std::string_view plain_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'self'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

}  // namespace holdfast::console

// What the commands print about a proposal. Text from files and nodes is escaped.
#pragma once

#include <boost/json/object.hpp>

#include "app/proposals/progress.h"
#include "app/proposals/proposal_file.h"

namespace holdfast::app {

/// The subject in plain words. They come from its signed fields alone.
std::string subject_report(const Subject& subject);

enum class ReviewSource : uint8_t { node, file };
std::string review_report(const Review& review, ReviewSource source);
boost::json::object review_json(const Review& review, ReviewSource source);

/// The state, and each operator's verdict. `progress` is null without a network.
std::string progress_report(const ProposalFile& file, const std::optional<VoteProgress>& progress,
                            const LedgerClient& client);
boost::json::object proposal_json(const ProposalFile& file,
                                  const std::optional<VoteProgress>& progress);
/// For lists.
std::string summary_report(const ListedProposal& listed);

}  // namespace holdfast::app

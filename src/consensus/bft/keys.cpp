// A key in memory signs at once. A device is asked once for each statement.
#include "consensus/bft/keys.h"

namespace holdfast::bft {
namespace {

constexpr size_t withdrawn_max = 8;

}  // namespace

Keys::Keys(const Config& config) : genesis_(config.genesis), all_{config.voting_key} {
    all_.insert(all_.end(), config.other_voting_keys.begin(), config.other_voting_keys.end());
}

void Keys::choose(const Epoch& epoch, NodeId self) {
    const consensus::Voter* voter = epoch.voter(self);
    if (voter == nullptr) return;
    const auto named = std::ranges::find(all_, voter->voting_key, &crypto::VotingKey::public_key);
    if (named != all_.end()) chosen_ = static_cast<size_t>(named - all_.begin());
}

std::optional<crypto::NodeSignature> Keys::sign(const Statement& statement) {
    if (const auto found = ready_.find(statement); found != ready_.end()) return found->second;
    return all_.at(chosen_).sign_at_once(chain::statement_bytes(genesis_, statement));
}

std::optional<consensus::Sign> Keys::request_signature(const Statement& statement,
                                                       consensus::RequestId request_id,
                                                       Instant now) {
    const auto is_same = [&](const auto& entry) { return entry.second == statement; };
    if (std::ranges::any_of(requested_, is_same)) return std::nullopt;
    requested_.emplace(request_id, statement);
    if (!waiting_since_) waiting_since_ = now;
    return consensus::Sign{.request_id = request_id,
                           .key = in_force(),
                           .message = chain::statement_bytes(genesis_, statement)};
}

std::optional<SignedStatement> Keys::take(const consensus::Signed& response, Instant now) {
    const auto requested = requested_.extract(response.request_id);
    // Whatever it has signed, the device works.
    withdrawn_ = 0;
    waiting_since_ = requested_.empty() ? std::nullopt : std::optional(now);
    if (requested.empty()) return std::nullopt;
    return SignedStatement{requested.mapped(), response.signature};
}

std::vector<consensus::RequestId> Keys::forget(EpochView floor) {
    std::vector<consensus::RequestId> needless;
    for (const auto& [request_id, statement] : requested_)
        if (place_of(statement) <= floor) needless.push_back(request_id);
    for (const consensus::RequestId request_id : needless) requested_.erase(request_id);
    // The others may have been faster now and then. But if that is always so, the device is stuck.
    withdrawn_ += needless.size();
    if (requested_.empty() && withdrawn_ < withdrawn_max) waiting_since_.reset();
    std::erase_if(ready_, [&](const auto& entry) { return place_of(entry.first) <= floor; });
    return needless;
}

}  // namespace holdfast::bft

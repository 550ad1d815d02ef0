// One request at a time: the device may have only one session, and the order stays.
#include "node/shared/signing.h"

namespace holdfast::node {
namespace {

/// Devices in a network need some milliseconds.
constexpr Duration late_after = 1s;
constexpr Duration request_again = 500ms;
constexpr std::string_view no_votes =
    "this node cannot vote until the device with its voting key works";

}  // namespace

void Signing::sign(const crypto::VotingKey& key, Bytes message, OnSigned then) {
    if (const auto signature = key.sign_at_once(message)) return then(*signature);
    const auto is_same = [&](const Request& one) { return one.message == message; };
    if ((current_ && is_same(*current_)) || std::ranges::any_of(waiting_, is_same)) return;
    waiting_.push_back({key, std::move(message), std::move(then), {}});
    call_device();
}

void Signing::sign(const crypto::VotingKey& key, const consensus::Sign& statement, OnSigned then) {
    const auto place = std::ranges::find(waiting_, consensus::RequestId{}, &Request::request_id);
    waiting_.insert(place, {key, statement.message, std::move(then), statement.request_id});
    call_device();
}

void Signing::cancel(consensus::RequestId statement) {
    std::erase_if(waiting_,
                  [statement](const Request& one) { return one.request_id == statement; });
    if (current_ && current_->request_id == statement) current_->is_needed = false;
}

void Signing::call_device() {
    if (current_ || waiting_.empty() || (refusal_ && clock_.now() < retry_at_)) return;
    current_ = std::move(waiting_.front());
    waiting_.pop_front();
    requested_at_ = clock_.now();
    struct Job {
        crypto::VotingKey key;
        Bytes message;
        Result<crypto::NodeSignature> response;
    };
    auto job = std::make_shared<Job>(Job{current_->key, current_->message, {}});
    lanes_.run(
        env::Lane::sign, [job] { job->response = job->key.sign(job->message); },
        [this, job] { on_response(job->response); });
}

void Signing::on_response(const Result<crypto::NodeSignature>& response) {
    Request request = std::move(*current_);
    current_.reset();
    if (!response) {
        if (!std::exchange(is_reported_, true))
            logger_.error("node", "{}: {}", no_votes, describe(response.error()));
        refusal_ = response.error();
        retry_at_ = clock_.now() + request_again;
        if (request.is_needed) waiting_.push_front(std::move(request));
        return;
    }
    refusal_.reset();
    if (std::exchange(is_reported_, false))
        logger_.info("node", "the device with the voting key signs again");
    call_device();  // it works while the node goes through this answer
    request.then(*response);
}

bool Signing::is_late() const {
    return current_ && clock_.now() >= requested_at_ + late_after;
}

std::string Signing::problem() const {
    if (refusal_) return fmt::format("{}: {}", no_votes, describe(*refusal_));
    if (!is_late()) return {};
    return fmt::format("{}: it has not answered for {} s", no_votes,
                       (clock_.now() - requested_at_) / 1s);
}

void Signing::on_tick() {
    call_device();
    if (is_late() && !std::exchange(is_reported_, true)) logger_.error("node", "{}", problem());
}

std::optional<Instant> Signing::deadline() const {
    if (current_) return is_reported_ ? std::nullopt : std::optional(requested_at_ + late_after);
    return waiting_.empty() ? std::nullopt : std::optional(retry_at_);
}

}  // namespace holdfast::node

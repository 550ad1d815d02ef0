// Batches, retries, and what the answers mean.
#include "dev/fork/remote_node.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/retry.h"

namespace holdfast::dev::fork {
namespace {

namespace json = boost::json;

/// The server is busy, or a proxy cannot reach it.
constexpr std::array temporary_statuses{429L, 502L, 503L, 504L};
/// The same as errors of JSON-RPC: [EIP-1474] and providers.
constexpr int limit_exceeded = -32005;
constexpr std::array temporary_codes{429, limit_exceeded, -32016};

std::string message_of(const json::value& error) {
    const json::object* object = error.if_object();
    const json::value* message = object != nullptr ? object->if_contains("message") : nullptr;
    const json::string* text = message != nullptr ? message->if_string() : error.if_string();
    return text != nullptr ? std::string(*text) : json::serialize(error);
}

/// The codes also mean that a request is too large, and then a retry would not help. For logs, that
/// is the usual case, and each program has other words for it.
bool is_temporary(const json::value& error, std::string_view method) {
    const json::object* object = error.if_object();
    const json::value* code = object != nullptr ? object->if_contains("code") : nullptr;
    boost::system::error_code problem;
    const int number = code != nullptr ? code->to_number<int>(problem) : 0;
    if (problem || std::ranges::count(temporary_codes, number) == 0) return false;
    const std::string words = message_of(error);
    return method != "eth_getLogs" || number != limit_exceeded || words.contains(" rate") ||
           words.starts_with("rate") || words.starts_with("Rate");
}

const json::value* error_in(const json::value& answer) {
    const json::object* object = answer.if_object();
    const json::value* error = object != nullptr ? object->if_contains("error") : nullptr;
    return error != nullptr && !error->is_null() ? error : nullptr;
}

json::object request_of(const RemoteCall& call, size_t id) {
    return {{"jsonrpc", "2.0"}, {"id", id}, {"method", call.method}, {"params", call.params}};
}

}  // namespace

RemoteNode::RemoteNode(const std::string& url, const RetryRules& rules, Post post, Wait wait)
    : url_(url), rules_(rules), post_(std::move(post)), wait_(std::move(wait)) {}

Result<RemoteNode::Answers> RemoteNode::ask(const std::vector<RemoteCall>& calls) {
    const MutexLock lock(mutex_);
    Answers answers;
    while (answers.size() < calls.size()) {
        const Calls rest = Calls(calls).subspan(answers.size());
        auto some = ask_some(rest.first(std::min(rest.size(), batch_max_)));
        if (!some) return std::unexpected(some.error());
        if (some->empty()) batch_max_ = std::min(rest.size(), batch_max_) / 2;
        std::ranges::move(*some, std::back_inserter(answers));
    }
    return answers;
}

RemoteAnswer RemoteNode::ask(std::string method, json::array params) {
    auto answers = ask({{std::move(method), std::move(params)}});
    if (!answers) return std::unexpected(RemoteError{answers.error(), {}});
    return std::move(answers->front());
}

RemoteError RemoteNode::refusal(const json::value& error) const {
    return {{errc::refused, fmt::format("{}: {}", name(), url_.clean(message_of(error)))},
            url_.clean(json::serialize(error))};
}

Result<RemoteNode::Answers> RemoteNode::ask_some(Calls calls) {
    Retry waits({.first = rules_.backoff, .cap = std::max(rules_.backoff, wait_max)}, 0);
    for (uint64_t retries = 0;; ++retries) {
        Trial trial = try_once(calls);
        if (trial.problem.empty()) return std::move(trial.answers);
        if (trial.is_batch_refused && (!trial.is_temporary || retries > 0 || rules_.retries == 0 ||
                                       trial.problem.contains("batch")))
            return Answers{};
        if (!trial.is_temporary)
            return fail(trial.code, fmt::format("{}: {}", name(), url_.clean(trial.problem)));
        if (retries == rules_.retries)
            return fail(errc::unreachable, fmt::format("{}: {} (retries: {})", name(),
                                                       url_.clean(trial.problem), retries));
        wait_(std::min(std::max(waits.next(), trial.retry_after), wait_max),
              fmt::format("{}: {}", name(), url_.clean(trial.problem)));
    }
}

RemoteNode::Trial RemoteNode::try_once(Calls calls) {
    std::string body;
    if (calls.size() == 1) {  // not all nodes accept batches
        body = json::serialize(request_of(calls.front(), 0));
    } else {
        json::array requests;
        for (size_t i = 0; i < calls.size(); ++i) requests.push_back(request_of(calls[i], i));
        body = json::serialize(requests);
    }
    const auto reply = post_(body);
    if (!reply)
        return {.problem = reply.error().detail,
                .code = reply.error().code,
                .is_temporary = reply.error().code == errc::unreachable};
    return read_reply(calls, *reply);
}

RemoteNode::Trial RemoteNode::read_reply(Calls calls, const HttpReply& reply) const {
    constexpr size_t shown_max = 200;
    if (std::ranges::find(temporary_statuses, reply.status) != temporary_statuses.end())
        return {.problem = fmt::format("HTTP {}", reply.status),
                .is_temporary = true,
                .retry_after = reply.retry_after};
    const bool is_batch = calls.size() > 1;
    boost::system::error_code problem;
    const json::value value = json::parse(reply.body, problem);
    const json::array* items = problem ? nullptr : value.if_array();
    // For too many calls, geth sends a list with one error.
    if (items != nullptr && is_batch && items->size() >= calls.size())
        return read_batch(calls, *items);
    const json::value* error = problem ? nullptr : error_in(value);
    // Besu has one code for that and for being busy. If a wait does not help, a half may.
    if (error != nullptr && is_temporary(*error, calls.front().method))
        return {.problem = message_of(*error), .is_temporary = true, .is_batch_refused = is_batch};
    const bool is_ok = reply.status >= 200 && reply.status < 300;
    if (is_batch) return {.problem = "refuses batches", .is_batch_refused = true};
    if (error != nullptr) return {.answers = {std::unexpected(refusal(*error))}};
    if (!is_ok)
        return {
            .problem = fmt::format("HTTP {}: {}", reply.status, reply.body.substr(0, shown_max)),
            .is_temporary = reply.status >= 500};
    const json::object* object = problem ? nullptr : value.if_object();
    const json::value* result = object != nullptr ? object->if_contains("result") : nullptr;
    if (result == nullptr)
        return {.problem = "the answer is not JSON-RPC: " + reply.body.substr(0, shown_max),
                .code = errc::malformed};
    return {.answers = {*result}};
}

RemoteNode::Trial RemoteNode::read_batch(Calls calls, const json::array& items) const {
    const size_t count = calls.size();
    const RemoteError none{{errc::malformed, name() + ": no answer to a call"}, {}};
    Trial trial{.answers = Answers(count, std::unexpected(none))};
    for (const json::value& item : items) {
        const json::object* object = item.if_object();
        const json::value* id = object != nullptr ? object->if_contains("id") : nullptr;
        const json::value* result = object != nullptr ? object->if_contains("result") : nullptr;
        boost::system::error_code problem;
        const size_t index = id != nullptr ? id->to_number<size_t>(problem) : count;
        if (const json::value* error = error_in(item)) {
            if (is_temporary(*error, calls[problem ? 0 : index % count].method))
                return {.problem = message_of(*error), .is_temporary = true};
            if (!problem && index < count) trial.answers[index] = std::unexpected(refusal(*error));
        } else if (result != nullptr && !problem && index < count) {
            trial.answers[index] = *result;
        }
    }
    return trial;
}

}  // namespace holdfast::dev::fork

// Standard input is polled. A line counts as consent only if it was typed after the plan was shown.
#include "app/recover/dialogue.h"

#include <array>

#include <boost/algorithm/string.hpp>
#include <poll.h>
#include <unistd.h>

#include "app/client/operator_approvals.h"
#include "app/config/keys.h"
#include "app/config/print.h"
#include "app/recover/progress_text.h"

namespace holdfast::app {
namespace {

using node::RecoveryStage;

constexpr Duration settle_time = 1500ms, height_interval = 5s;
constexpr size_t line_bytes_max = 4096;

}  // namespace

std::vector<std::string> RecoveryDialogue::read_lines() {
    pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    if (has_input_ended_ || ::poll(&input, 1, 0) <= 0) return {};
    std::array<char, line_bytes_max> buffer{};
    const ssize_t size = ::read(STDIN_FILENO, buffer.data(), buffer.size());
    has_input_ended_ = size == 0 || (size < 0 && errno != EINTR && errno != EAGAIN);
    if (size > 0) partial_line_.append(buffer.data(), static_cast<size_t>(size));
    std::vector<std::string> lines;
    boost::split(lines, partial_line_, boost::is_any_of("\n"));
    partial_line_ = lines.back().substr(0, line_bytes_max);
    if (!has_input_ended_) lines.pop_back();
    for (std::string& line : lines) boost::trim(line);
    std::erase(lines, "");
    return lines;
}

Status RecoveryDialogue::on_tick(Instant now, node::RecoveryExchange& exchange) {
    const node::RecoveryProgress& progress = exchange.progress();
    show_progress(now, progress);
    Status done;
    if (progress.stage == RecoveryStage::confirming) done = confirm(exchange, read_lines());
    if (progress.stage == RecoveryStage::approving) done = approve(now, exchange, read_lines());
    std::fflush(stdout);
    return done;
}

void RecoveryDialogue::show_progress(Instant now, const node::RecoveryProgress& progress) {
    if (const std::string text = progress_text(progress, rule_); text != current_) {
        current_ = text;
        current_since_ = now;
    }
    if (current_ != shown_ && now >= current_since_ + settle_time) {
        shown_ = current_;
        print_text(stdout, shown_);
        // The same plan may return, and its prompt must then be the last thing on the screen.
        if (!shown_.empty()) offered_.reset();
    }
    if (now < show_height_at_ || progress.plan) return;
    show_height_at_ = now + height_interval;
    if (std::exchange(shown_height_, progress.certified).value_or(progress.certified) <
        progress.certified)
        print_out("Fetched the certified blocks up to {}.\n", progress.certified);
}

Status RecoveryDialogue::confirm(node::RecoveryExchange& exchange,
                                 std::span<const std::string> lines) {
    const node::PlanSummary& plan = *exchange.progress().plan;
    const Hash32 name = plan.recovery.name();
    const bool is_new = std::exchange(offered_, name) != name;
    if (is_new) print_text(stdout, plan_text(exchange.progress()));
    const bool is_complete = plan.dropped.empty() && plan.partly_read.empty() && !plan.has_gap;
    const bool is_typed = !is_new && !lines.empty();
    if (is_typed && !boost::iequals(lines.front(), "yes"))
        return fail(errc::recovery_not_confirmed, "the reply was not \"yes\"");
    if (is_typed || (options_.is_confirmed && (is_complete || options_.accept_loss))) {
        exchange.confirm(name);
        return {};
    }
    if (has_input_ended_ && options_.is_confirmed)
        return fail(errc::recovery_not_confirmed, "the plan may lack transactions",
                    "to accept the plan all the same, add --accept-loss");
    if (has_input_ended_) return fail(errc::recovery_not_confirmed, "there is no more input");
    if (is_new)
        print_out(
            "If you accept the plan, this node does not start again until the plan is approved.\n"
            "Type yes to accept it, and to approve it with the operator's key:\n");
    return {};
}

Status RecoveryDialogue::approve(Instant now, node::RecoveryExchange& exchange,
                                 std::span<const std::string> lines) {
    const chain::Recovery recovery = exchange.progress().plan->recovery;
    const auto add_typed = [&](const std::string& typed) {
        const auto approval = read_approval(typed);
        const Status added = approval ? exchange.add_approval(*approval)
                                      : fail(chain::errc::recovery_invalid,
                                             "it is not the line that `recover approve` prints");
        if (added)
            print_out("The approval is added.\n");
        else
            print_out("That approval does not count, because {}.\n", added.error().detail);
    };
    if (!signed_at_) {
        signed_at_ = now;
        for (const crypto::AccountKey& key : keys_)
            if (!exchange.add_approval(TRY(sign_approval(recovery.text(), key))))
                print_out("The key of {} does not count, because it operates no member.\n",
                          to_hex0x(account_of(key).view()));
        std::ranges::for_each(options_.approvals, add_typed);
    }
    std::ranges::for_each(lines, add_typed);
    if (now >= *signed_at_ + settle_time && !std::exchange(has_shown_command_, true))
        print_out(
            "An operator whose key is elsewhere runs this command there. It signs at once, and an "
            "approval cannot be withdrawn:\n"
            "  {}\n"
            "Paste the line that it prints here, and press Enter.\n",
            approve_command(recovery));
    return {};
}

}  // namespace holdfast::app

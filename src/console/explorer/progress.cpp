// With members, a block is final when it is executed, and its certificate follows. With proof of
// work, no block has a certificate.
#include "console/explorer/progress.h"

#include <fmt/format.h>

#include "console/explorer/names.h"
#include "console/format.h"
#include "console/picture.h"

namespace holdfast::console::explorer {
namespace {

std::string certified_step(const Context& context, std::optional<Height> height) {
    const Html html(context);
    const std::string title = html.translate("explorer.step.certified");
    if (!height) return step(html, StepStatus::no, title, "");
    const auto certificate = context.reader.certificate(*height);
    const auto members = certificate ? context.reader.members(height->previous()) : std::nullopt;
    if (members)
        return step(html, StepStatus::yes, title,
                    html.translate("explorer.step.signed", {grouped(certificate->signatures.size()),
                                                            grouped(members->members.size())}));
    const bool is_covered = *height <= context.reader.certified();
    return step(html, is_covered ? StepStatus::yes : StepStatus::no, title,
                html.translate(is_covered ? "explorer.step.covered" : "explorer.step.unsigned"));
}

std::string confirmed_step(const Context& context, std::optional<Height> height) {
    const Html html(context);
    const std::string title = html.translate("explorer.step.confirmed");
    if (!height) return step(html, StepStatus::no, title, "");
    const uint64_t depth = context.genesis.pow.final_depth;
    const uint64_t on_top = std::min(context.reader.head() - *height, depth);
    return step(html, on_top == depth ? StepStatus::yes : StepStatus::no, title,
                html.translate("explorer.step.on_top", {grouped(on_top), grouped(depth)}));
}

}  // namespace

std::string step(const Html& html, StepStatus reached, std::string_view title,
                 std::string_view detail) {
    const std::string bullet =
        reached == StepStatus::no
            ? fmt::format(R"(<span class="ring" role="img" aria-label="{}"></span>)",
                          html.translate("explorer.step.open"))
            : icon(reached == StepStatus::yes ? Level::well : Level::stopped);
    return fmt::format(R"(<li class="{}">{}<b>{}</b><small>{}</small></li>)",
                       reached == StepStatus::yes  ? "reached"
                       : reached == StepStatus::no ? "open"
                                                   : "failed",
                       bullet, title, detail);
}

std::string last_steps(const Context& context, std::optional<Height> height) {
    if (!context.is_node) return {};
    const Html html(context);
    const bool is_pow = context.reader.is_final_by_work();
    const bool is_final = height && *height <= context.reader.finalized();
    const std::string detail =
        height ? html.translate(is_final ? "explorer.step.stays" : "explorer.step.may_go") : "";
    return (is_pow ? confirmed_step(context, height) : certified_step(context, height)) +
           step(html, is_final ? StepStatus::yes : StepStatus::no,
                html.translate("explorer.step.final"), detail);
}

std::string steps_line(std::string_view steps) {
    return fmt::format(R"(<ol class="progress">{}</ol>)", steps);
}

bool has_proofs(const Context& context) {
    return context.is_node;
}

bool is_settled(const Context& context, Height height) {
    return !context.is_node || height <= context.reader.settled() ||
           context.reader.certificate(height).has_value();
}

std::string proposer(const Context& context, const chain::Header& header) {
    if (header.number == Height{}) return {};
    const auto extra = chain::extra_of(header);
    if (context.reader.is_final_by_work() || !extra)
        return Names(context).address(header.beneficiary);
    if (extra->origin.proposer == NodeId{}) return {};
    return context.texts.translate("explorer.member",
                                   {std::to_string(extra->origin.proposer.value)});
}

}  // namespace holdfast::console::explorer

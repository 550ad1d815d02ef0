// Texts are placed in per cent, and lines are in a stretched picture between them. So a plot fits
// any width, and its letters keep their size.
#include "console/plots.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include <fmt/format.h>

#include "base/time.h"
#include "console/format.h"

namespace holdfast::console {
namespace {

/// Null: the sample has none.
using ValueOf = std::optional<double> (*)(const Sample&);

struct Curve {
    std::string_view name;  ///< of its texts, "plot.NAME"
    ValueOf value;
    std::string (*text)(double value);
    ValueOf second = nullptr;  ///< a dotted line above the first
};

std::optional<double> value_if(bool is_known, double value) {
    return is_known ? std::optional(value) : std::nullopt;
}

/// The first two are for all ranges. The others change too slowly for the shortest.
constexpr std::array curves{
    Curve{"rate",
          [](const Sample& it) { return value_if(it.ran_ms != 0, it.transactions_per_second()); },
          rate_text},
    Curve{"receipt", [](const Sample& it) { return value_if(it.receipts != 0, it.median_us); },
          [](double us) { return wait_text(static_cast<uint64_t>(us)); },
          [](const Sample& it) { return value_if(it.receipts != 0, it.slowest_us); }},
    Curve{"waiting", [](const Sample& it) { return value_if(it.ran_ms != 0, it.waiting); },
          rate_text},
    Curve{"disk", [](const Sample& it) { return value_if(it.ran_ms != 0, it.disk_free_mb); },
          [](double mb) { return size_text(static_cast<uint64_t>(mb * 1e6)); }}};

/// A round number at or above it, whose half is round too.
double round_above(double value) {
    const double power = std::pow(10.0, std::floor(std::log10(std::max(value, 1.0))));
    for (const double factor : {1.0, 2.0, 3.0, 4.0, 6.0, 8.0})
        if (factor * power >= value) return factor * power;
    return 10 * power;
}

class Plot {
  public:
    Plot(const Curve& curve, std::span<const Sample> steps, const PlotRange& range,
         const Texts& texts)
        : curve_(curve), steps_(steps), range_(range), texts_(texts) {
        for (const Sample& step : steps_)
            highest_ =
                std::max(highest_, (curve.second ? curve.second : curve.value)(step).value_or(0));
        top_ = round_above(highest_);
    }

    std::string whole() {
        const std::string name = fmt::format("plot.{}", curve_.name);
        Sample all;
        std::optional<double> newest;
        for (const Sample& step : steps_) {
            all.add(step);
            if (step.ran_ms != 0) newest = curve_.value(step);
        }
        const auto usual = curve_.value(all);
        add(R"(<figure class="plot"><figcaption><h3>{}</h3><b>{}</b></figcaption>)",
            texts_.translate(name), newest ? curve_.text(*newest) : "–");
        picture(usual.has_value());
        add("<p>{}</p>",
            usual ? texts_.translate(name + ".says", {curve_.text(*usual), curve_.text(highest_)})
                  : texts_.translate(all.ran_ms == 0 ? "plot.nothing" : "plot.no_receipt"));
        if (usual) table(texts_.translate(name));
        return html_ + "</figure>";
    }

  private:
    static constexpr int above = 22, tall = 100, step_width = 10;

    template <class... Args>
    void add(fmt::format_string<Args...> format, Args&&... args) {
        fmt::format_to(std::back_inserter(html_), format, std::forward<Args>(args)...);
    }
    [[nodiscard]] double percent(double step) const {
        return 100 * step / static_cast<double>(steps_.size());
    }
    [[nodiscard]] std::string time_text(WallMillis time) const {
        constexpr size_t month_at = 5, hour_at = 11;
        const uint64_t shown_ms = steps_.size() * range_.step_ms;
        const std::string all = utc_text(time);
        return shown_ms > 86'400'000 ? all.substr(month_at, 11)
                                     : all.substr(hour_at, shown_ms < 300'000 ? 8 : 5);
    }

    void picture(bool has_values) {
        add(R"(<svg width="100%" height="{}" aria-hidden="true">)", above + tall + 22);
        outages();
        for (const int half : {0, 1, 2}) {
            const int y = above + tall - half * tall / 2;
            add(R"(<line x2="100%" y1="{0}" y2="{0}"/>)", y);
            if (has_values)
                add(R"(<text class="left" x="-8" y="{}">{}</text>)", y + 4,
                    half == 0 ? "0" : curve_.text(top_ * half / 2));
        }
        for (const size_t sixth : {1U, 3U, 5U}) {
            const size_t step = steps_.size() * sixth / 6;
            add(R"(<text x="{:.1f}%" y="{}">{}</text>)", percent(static_cast<double>(step)),
                above + tall + 18, time_text(steps_[step].time_ms));
        }
        add(R"(<svg y="{0}" height="{1}" viewBox="0 0 {2} {1}" preserveAspectRatio="none">)", above,
            tall, steps_.size() * step_width);
        line(curve_.value, "first", curve_.second == nullptr);
        if (curve_.second != nullptr) line(curve_.second, "second", false);
        add("</svg></svg>");
    }

    /// A band for each time in which members were away. The newest one has a name.
    void outages() {
        const auto kind = [](const Sample& it) {
            return it.lacked_quorum ? 2 : it.members_away != 0;
        };
        std::string label;
        for (size_t first = 0, end = 0; first < steps_.size(); first = end) {
            const Sample& step = steps_[first];
            while (end < steps_.size() && kind(steps_[end]) == kind(step)) ++end;
            if (kind(step) == 0) continue;
            const std::string_view level = step.lacked_quorum ? "stopped" : "attention";
            const double from = percent(static_cast<double>(first));
            const double to = percent(static_cast<double>(end));
            add(R"(<rect class="{}" x="{:.1f}%" y="{}" width="{:.1f}%" height="{}"/>)", level, from,
                above, to - from, tall);
            const std::string then = time_text(step.time_ms);
            const bool is_right = from > 50;
            label = fmt::format(
                R"(<text class="{} {}" x="{:.1f}%" y="14">{}</text>)", level,
                is_right ? "left" : "right", is_right ? to : from,
                step.lacked_quorum ? texts_.translate("plot.no_quorum", {then})
                : step.members_away == 1
                    ? texts_.translate("plot.away", {fmt::format("{}", step.away), then})
                    : texts_.translate("plot.away.many", {grouped(step.members_away), then}));
        }
        html_ += label;
    }

    /// It has gaps where nothing is known. Each run of values is as wide as its steps.
    void line(ValueOf value, std::string_view name, bool is_filled) {
        std::string path, area;
        for (size_t at = 0; at < steps_.size(); ++at) {
            const size_t first = at;
            std::string points;
            long y = 0;
            for (; at < steps_.size() && value(steps_[at]); ++at) {
                y = tall - std::lround(*value(steps_[at]) / top_ * tall);
                if (at == first) points = fmt::format("{} {}", at * step_width, y);
                points += fmt::format(" {} {}", at * step_width + step_width / 2, y);
            }
            if (points.empty()) continue;
            const std::string run = fmt::format("M{} {} {}", points, at * step_width, y);
            path += run;
            area += fmt::format("{}V{}H{}Z", run, tall, first * step_width);
        }
        if (path.empty()) return;
        if (is_filled) add(R"(<path class="area" d="{}"/>)", area);
        add(R"(<path class="{}" d="{}"/>)", name, path);
    }

    void table(const std::string& title) {
        constexpr size_t rows_max = 10;
        const size_t joined = (steps_.size() + rows_max - 1) / rows_max;
        add(R"(<div class="unseen"><table><caption>{0}</caption><tr><th>{1}<th>{0}{2}<th>{3})",
            title, texts_.translate("plot.from"),
            curve_.second ? "<th>" + texts_.translate("plot.slowest") : "",
            texts_.translate("plot.members_away"));
        for (size_t at = 0; at < steps_.size(); at += joined) {
            Sample row;
            for (const Sample& step : steps_.subspan(at, std::min(joined, steps_.size() - at)))
                row.add(step);
            const auto value = curve_.value(row);
            if (!value) continue;
            add("<tr><td>{}<td>{}", time_text(steps_[at].time_ms), curve_.text(*value));
            if (curve_.second != nullptr) add("<td>{}", curve_.text(*curve_.second(row)));
            add("<td>{}", row.members_away);
        }
        add("</table></div>");
    }

    const Curve& curve_;
    std::span<const Sample> steps_;
    const PlotRange& range_;
    const Texts& texts_;
    double highest_ = 0, top_ = 1;
    std::string html_;
};

}  // namespace

TimeBuckets PlotRange::steps(WallMillis until_ms) const {
    const uint64_t end = std::max<uint64_t>((until_ms + step_ms - 1) / step_ms, count);
    return {.from_ms = (end - count) * step_ms, .step_ms = step_ms, .count = count};
}

const PlotRange& plot_range(std::string_view name) {
    const auto* found = std::ranges::find(plot_ranges, name, &PlotRange::name);
    return found == plot_ranges.end() ? plot_ranges.front() : *found;
}

std::string plots_of(std::span<const Sample> steps, WallMillis until_ms, const Texts& texts,
                     const Links& links) {
    const std::string version = std::to_string(until_ms / sample_ms);
    if (links.drawn() == version) return R"(<section id="plots" data-same></section>)";
    const PlotRange& range = plot_range(links.range());
    const bool is_shortest = &range == &plot_ranges.front();
    // A young node would have all its past at the right edge.
    constexpr size_t steps_least = 6;
    while (is_shortest && steps.size() > steps_least && steps.front().ran_ms == 0)
        steps = steps.subspan(1);
    std::string html = fmt::format(
        R"(<section id="plots" data-drawn="{}"><div class="heading"><h2>{}</h2><nav aria-label="{}">)",
        version, texts.translate("plots"), texts.translate("plots.range"));
    const std::string here = links.to("/console");
    for (const PlotRange& one : plot_ranges)
        html += fmt::format(R"(<a href="{}{}range={}#plots"{}>{}</a>)", here,
                            here.contains('?') ? "&amp;" : "?", one.name,
                            &one == &range ? R"( aria-current="true")" : "",
                            texts.translate(fmt::format("range.{}", one.name)));
    html += R"(</nav></div><div class="pair">)";
    for (const Curve& curve : std::span(curves).first(is_shortest ? 2 : curves.size()))
        html += Plot(curve, steps, range, texts).whole();
    return html + "</div></section>";
}

}  // namespace holdfast::console

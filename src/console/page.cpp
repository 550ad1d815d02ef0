// Users and other machines name things here, so everything is escaped.
#include "console/page.h"

#include <ranges>

#include <fmt/format.h>

#include "base/shown_text.h"
#include "console/api_url.h"
#include "console/checks.h"
#include "console/format.h"
#include "console/picture.h"
#include "console/plots.h"
#include "console/verdict.h"

namespace holdfast::console {
namespace {

/// `reason` is text, and `figure` is HTML. Both may be empty.
std::string verdict_block(const Verdict& verdict, Level level, std::string_view reason,
                          std::string_view figure, const Texts& texts) {
    return fmt::format(
        R"(<div class="verdict {}"><div><div role="status"><p class="label">{}{}</p>)"
        "<h1>{}</h1></div><p>{}</p>{}</div>{}</div>",
        name_of(level), icon(level), verdict.label, verdict.title, verdict.text,
        reason.empty()
            ? ""
            : fmt::format(R"(<p class="said"><span>{}</span> <bdi lang="en">{}</bdi></p>)",
                          texts.translate("node.says"), escaped(reason)),
        figure);
}

Frame health_frame(std::string title, std::string main, std::string foot) {
    return {.place = NavTab::health,
            .title = std::move(title),
            .main = std::move(main),
            .foot = std::move(foot),
            .is_live = true,
            .styles = {"health.css"},
            .scripts = {"health.js"}};
}

class Page {
  public:
    Page(const PageFacts& facts, const Texts& texts, const Links& links)
        : facts_(facts),
          status_(facts.status),
          texts_(texts),
          links_(links),
          overview_(overview_of(facts.status, facts.genesis.engine, facts.contacts, facts.config)),
          verdict_(verdict_of(overview_, facts.status, texts)),
          self_(fmt::format("{}", facts.status.self)),
          others_(other_nodes(overview_, facts.api)) {}

    [[nodiscard]] std::string policy() const {
        std::string others;
        for (const OtherNode& place : others_) {
            // With a path, the policy would allow only that one address.
            const std::string origin =
                place.api.substr(0, place.api.find('/', place.api.find("//") + 2));
            others += " " + (origin.starts_with("//") ? origin.substr(2) : origin);
        }
        constexpr std::string_view here = "connect-src 'self'";
        std::string policy(plain_policy);
        return policy.insert(policy.find(here) + here.size(), others);
    }

    std::string whole() {
        lost();
        head();
        steps();
        causes();
        duties();
        if (const auto& past = facts_.past)
            html_ += plots_of(past->steps, past->until_ms, texts_, links_);
        members();
        observers();
        given_up();
        add(R"(<div class="pair">)");
        if (facts_.past) events();
        checks();
        add("</div>");
        const std::string foot =
            fmt::format("<span>{}</span><span>{}</span><span>{}</span>",
                        translate("foot", {self_, std::to_string(facts_.genesis.chain_id)}),
                        escaped(facts_.version), translate("foot.time", {time(status_.clock_ms)}));
        return framed(health_frame(verdict_.title, std::move(html_), foot), texts_, links_);
    }

  private:
    template <class... Args>
    void add(fmt::format_string<Args...> format, Args&&... args) {
        fmt::format_to(std::back_inserter(html_), format, std::forward<Args>(args)...);
    }
    /// The values are HTML.
    [[nodiscard]] std::string translate(std::string_view key,
                                        const std::vector<std::string>& values = {}) const {
        return texts_.translate(key, values);
    }
    [[nodiscard]] std::string time(WallMillis then) const { return moment(then, status_.clock_ms); }

    /// Shown by the scripts when this node no longer answers.
    void lost() {
        add(R"(<div id="lost" role="alert" hidden><p role="heading" aria-level="1">{}</p>)",
            translate("live.lost", {self_, time(status_.clock_ms)}));
        std::vector<NodeId> tried;
        for (const OtherNode& place : others_) {
            const std::string id = fmt::format("{}", place.id);
            add(R"(<a href="{0}/console?lang={1}" data-live="{0}/live" data-going="{2}" hidden>)"
                "{3} ({4})</a>",
                escaped(place.api), translate("code"),
                place.is_own_host ? translate("live.going", {id}) : "",
                translate("live.other", {id}), escaped(place.api.substr(place.api.find("//") + 2)));
            tried.push_back(place.id);
        }
        if (!tried.empty())
            add(R"(<span id="going" hidden></span><button id="stay" type="button" hidden>{}</button>)"
                R"(<span id="alone" hidden>{}</span>)",
                translate("live.stay"), translate("live.alone", {texts_.list(tried)}));
        add("</div>");
    }

    void head() {
        // Without a quorum, the node's reason only repeats the verdict.
        html_ += verdict_block(verdict_, overview_.level,
                               overview_.is_stopped_everywhere ? "" : overview_.reason, figure(),
                               texts_);
    }
    [[nodiscard]] std::string figure() const {
        if (!overview_.may_lose || overview_.members.size() == 1) return {};
        const bool is_short = overview_.wanted != 0;
        const size_t count = is_short ? overview_.wanted : *overview_.may_lose;
        return fmt::format("<figure><figcaption>{} <b>{}</b></figcaption>{}</figure>",
                           translate(is_short ? "bears.wanted" : "bears"),
                           count == 0 ? translate("bears.none") : std::to_string(count),
                           picture_of(overview_, texts_));
    }

    void steps() {
        const auto all = diagnosis::steps_of(overview_.problems, status_.self);
        // Always there, so that live.js changes nothing else when it appears.
        add(R"(<section id="steps"{}><h2>{}</h2>)", all.empty() ? " hidden" : "",
            translate("steps"));
        add(" <small>{}</small>", overview_.away.size() == 1 ? absence() : "");
        add(R"(<ol class="card steps">)");
        for (const diagnosis::Step& step : all) {
            const std::string key = fmt::format("step.{}", step.code);
            const std::string members = texts_.list(step.members);
            add(R"(<li data-step="{}"><span><b>{}</b>{}{}</span>{}</li>)", step.code,
                step.bytes == 0 ? translate(key, {members})
                                : translate(key + ".amount", {members, size_text(step.bytes)}),
                translate(key + ".more"), machine_of(step),
                step.command.empty() ? "" : command_box(step.command, texts_));
        }
        add("</ol></section>");
    }
    /// Empty: the step has no command, or the host is not known.
    [[nodiscard]] std::string machine_of(const diagnosis::Step& step) const {
        const auto member = std::ranges::find(overview_.members, step.place, &MemberView::id);
        if (step.command.empty() || member == overview_.members.end()) return {};
        const auto place = host_and_port(member->endpoint);
        if (!place) return {};
        return fmt::format("<small>{}</small>", translate("steps.host", {escaped(place->host)}));
    }
    /// Of the only member that is away.
    [[nodiscard]] std::string absence() const {
        const MemberView& member =
            *std::ranges::find(overview_.members, overview_.away.front(), &MemberView::id);
        if (member.is_unreached()) return {};
        const uint64_t ms = status_.clock_ms - std::min(member.absence->since_ms, status_.clock_ms);
        return translate("away.for", {fmt::format("{}", member.id), texts_.duration(ms / 1000),
                                      cause(*member.absence)});
    }
    [[nodiscard]] std::string cause(const Problem& problem) const {
        return translate(fmt::format("cause.{}", diagnosis::row_of(problem.kind).name));
    }

    void causes() {
        constexpr size_t shown_max = 12;
        add(R"(<section id="causes"{}><h2>{}</h2><ul class="card sentences">)",
            overview_.problems.empty() ? " hidden" : "", translate("causes"));
        for (const Problem& one : overview_.problems | std::views::take(shown_max)) {
            const std::string_view name = diagnosis::row_of(one.kind).name;
            add(R"(<li data-problem="{}">{}<span><b>{}{}</b> <small>{}</small></span>)", name,
                icon(Level::attention),
                one.member == NodeId{} ? ""
                                       : translate("causes.member", {texts_.list({one.member})}),
                cause(one), one.until_ms == 0 ? translate(fmt::format("repair.{}", name)) : "");
        }
        add("</ul></section>");
    }

    void duties() {
        constexpr size_t shown_max = 4;
        const OwnOperator own = OwnOperator::of(status_);
        const Duties all = duties_of(facts_.decisions, own);
        if (all.waiting.empty()) return add(R"(<section id="duties" hidden></section>)");
        add(R"(<section id="duties"><h2>{}</h2> <small><a href="{}">{}</a></small>)"
            R"(<ul class="card sentences">)",
            translate("duties", {self_}), links_.to("/console/proposals"),
            translate("duties.all", {grouped(all.waiting.size()), grouped(all.open)}));
        for (const OpenDecision* one : all.waiting | std::views::take(shown_max))
            add(R"(<li>{}<span><b>{}</b> <small>{}</small></span><a href="{}">{}</a>)",
                icon(Level::attention), change_title(one->change, texts_),
                deadline_text(*one, own.now_s, texts_),
                links_.to("/console/proposal/" + to_hex0x(one->id.view())),
                translate("duties.open"));
        add("</ul></section>");
    }

    /// Between quotes, so that it cannot pass for a part of the id.
    [[nodiscard]] std::string chosen_name(NodeId id) const {
        const auto named = facts_.names.find(id);
        if (named == facts_.names.end()) return {};
        return fmt::format(" <bdi>{}</bdi>", escaped(quoted_text(named->second)));
    }

    void members() {
        add(R"(<section id="members"><h2>{}</h2> <small>{}</small><table class="card"><thead><tr>)"
            R"(<th>{}<th>{}<th class="number">{}<th class="number wide">{}<th class="number wide">{})"
            R"(<th class="number wide">{}<tbody>)",
            translate("members"),
            translate("members.seen", {self_, texts_.duration(status_.head_age_ms / 1000)}),
            translate("member"), translate("state"), translate("member.block"),
            translate("member.disk"), translate("member.clock"), translate("member.rules"));
        for (const MemberView& member : overview_.members) {
            const auto [level, state] = state_of(member);
            add(R"(<tr class="{}"><td><b>{}</b>{} <bdi class="wide">{}</bdi>{}<td>{})",
                name_of(level), member.id, chosen_name(member.id), escaped(member.endpoint),
                member.is_here
                    ? fmt::format(R"( <span class="wide tag">{}</span>)", translate("here"))
                    : "",
                state);
            const auto& machine_report = member.machine_report;
            const bool is_new = machine_report && !member.absence;
            const bool has_disk = machine_report && machine_report->disk_free_bytes &&
                                  (is_new || machine_report->is_disk_low);
            add(R"(<td class="number">{}<td class="number wide">{}<td class="number wide">{})",
                machine_report ? grouped(machine_report->head.value) : "–",
                has_disk ? size_text(*machine_report->disk_free_bytes) : "–",
                is_new && overview_.is_watching
                    ? fmt::format("{} ms", machine_report->clock_ahead_ms)
                    : "–");
            add(R"(<td class="number wide">{})",
                member.known_rules ? std::to_string(member.known_rules->number) : "–");
        }
        add("</table></section>");
    }
    [[nodiscard]] std::pair<Level, std::string> state_of(const MemberView& member) const {
        const auto state = [](Level level, const std::string& html) {
            return std::pair(level, icon(level) + html);
        };
        const auto since = [&](std::string_view key, const Problem& problem) {
            return state(std::max(overview_.level, Level::attention),
                         fmt::format("{}<small>{}</small>",
                                     translate(key, {time(problem.since_ms)}), cause(problem)));
        };
        if (member.is_unreached()) return {Level::well, translate("not.reached")};
        if (member.absence) return since("away.since", *member.absence);
        if (member.is_here &&
            (overview_.finding == Finding::halted || overview_.finding == Finding::hanging))
            return state(Level::stopped, translate("here.down"));
        if (!member.is_here && (!overview_.is_watching || overview_.finding == Finding::halted))
            return {Level::well,
                    translate(member.id == status_.follows ? "followed" : "not.watched")};
        if (member.non_voter && member.non_voter->kind != ProblemKind::member_catching_up)
            return since("not_voting.since", *member.non_voter);
        for (const Problem& one : overview_.problems)
            if (one.member == (member.is_here ? NodeId{} : member.id) &&
                (diagnosis::row_of(one.kind).finding == Finding::disk ||
                 diagnosis::finding_of(one) == Finding::slow))
                return state(Level::attention, translate(diagnosis::row_of(one.kind).name));
        if (member.machine_report && member.machine_report->is_catching_up)
            return state(Level::attention, translate("catching.up"));
        return state(Level::well, translate(member.is_here ? "here.up" : "in.touch"));
    }

    void observers() {
        add(R"(<section id="observers"{}>)", overview_.observers.empty() ? " hidden" : "");
        if (overview_.observers.empty()) return add("</section>");
        add(R"(<h2>{}</h2> <small>{}</small><table class="card"><thead><tr>)"
            R"(<th>{}<th>{}<th class="number">{}<tbody>)",
            translate("observers"), translate("observers.about"), translate("observer"),
            translate("state"), translate("member.block"));
        for (const ObserverView& one : overview_.observers)
            add(R"(<tr class="well"><td><b>{}</b> <bdi class="wide">{}</bdi><td>{}<td class="number">{})",
                one.id, escaped(one.endpoint),
                translate(one.is_here                 ? "here"
                          : one.id == status_.follows ? "followed"
                          : one.is_connected          ? "observer.connected"
                                                      : "observer.elsewhere"),
                one.head ? grouped(one.head->value) : "–");
        add("</table></section>");
    }

    void given_up() {
        add(R"(<section id="given-up"{}>)", status_.given_up.empty() ? " hidden" : "");
        if (status_.given_up.empty()) return add("</section>");
        add(R"(<h2>{}</h2> <small>{}</small><table class="card"><tbody>)", translate("given_up"),
            translate("given_up.about"));
        for (const chain::Member& one : status_.given_up)
            add(R"(<tr><td><b>{}</b> <bdi>{}</bdi>)", one.id, escaped(one.endpoint));
        add("</table></section>");
    }

    void events() {
        add(R"(<section id="events"><h2>{}</h2><div class="card"><ol>)", translate("events"));
        size_t count = 0;
        for (const Event& event : facts_.past->events | std::views::reverse) {
            if (count++ == events_shown)
                add("</ol><details><summary>{}</summary><ol>", translate("events.earlier"));
            add(R"(<li class="{}"><time>{}</time>{})", name_of(name_of(event.what).level),
                time(event.time_ms), sentence_of(event, texts_));
        }
        add("</ol>{}</div></section>", count > events_shown ? "</details>" : "");
    }

    void checks() {
        const auto all =
            checks_of(overview_, status_,
                      facts_.past ? facts_.past->lies : std::map<NodeId, uint64_t>{}, texts_);
        const bool is_well = std::ranges::all_of(all, &Check::is_well);
        add(R"(<section id="checks"><h2>{}</h2><dl class="card">)",
            translate(!is_well                            ? "checks.look"
                      : overview_.level == Level::stopped ? "checks.other"
                                                          : "checks.well"));
        for (const Check& check : all)
            add("<div><dt>{}</dt><dd{}>{}{}</dd></div>", check.name,
                check.is_well ? "" : R"( class="attention")",
                check.is_well ? "" : icon(Level::attention), check.text);
        add("</dl></section>");
    }

    const PageFacts& facts_;
    const node::NodeStatus& status_;
    const Texts& texts_;
    const Links& links_;
    Overview overview_;
    Verdict verdict_;
    std::string self_;
    std::vector<OtherNode> others_;
    std::string html_;
};

}  // namespace

HealthPage health_page(const PageFacts& facts, const Texts& texts, const Links& links) {
    Page page(facts, texts, links);
    std::string policy = page.policy();
    return {.html = page.whole(), .policy = std::move(policy)};
}

HealthPage public_page(const node::PublicStatus& status, bool needs_pass, const Texts& texts,
                       const Links& links) {
    const Verdict verdict = verdict_of(status, texts);
    std::string main =
        fmt::format(R"(<div id="lost" role="alert" hidden><p>{}</p></div>)",
                    texts.translate("live.silent")) +
        verdict_block(verdict, level_of(finding_of(status.availability)), status.reason, "", texts);
    if (needs_pass)
        main += fmt::format(R"(<p id="stranger">{} <a href="{}">{}</a></p>)",
                            texts.translate("stranger"), links.to("/console/blocks"),
                            texts.translate("stranger.link"));
    return {.html = framed(health_frame(verdict.title, std::move(main), ""), texts, links),
            .policy = std::string(plain_policy)};
}

std::string command_box(const std::string& command, const Texts& texts) {
    constexpr size_t command_bytes_max = 16'384;  // half a command must not be run
    // A line ends between words. Only a word that is too long for any line ends after a slash.
    std::string spans;
    for (const char c : escaped(command, command_bytes_max)) {
        if (c == ' ')
            spans += "</span></span> <span><span>";
        else
            spans += c;
        if (c == '/' && !spans.ends_with(">/")) spans += "</span><span>";
    }
    return fmt::format(
        R"(<div class="command"><code translate="no"><span><span>{}</span></span></code>)"
        R"(<button type="button" data-copied="{}" hidden>{}</button></div>)",
        spans, texts.translate("copied"), texts.translate("copy"));
}

std::string health_query(const Links& links, bool keeps_pass, WallMillis until_ms) {
    const std::string& language = links.language();
    const bool is_range = plot_range(links.range()).name == links.range();
    const bool is_drawn = links.drawn() == std::to_string(until_ms / sample_ms);
    return fmt::format("lang={}&range={}&drawn={}&pass={}",
                       language.empty() ? "" : Texts::in(language).translate("code"),
                       is_range ? links.range() : "", is_drawn ? links.drawn() : "",
                       keeps_pass ? links.pass() : "");
}

Frame operator_page(const Texts& texts) {
    return {.title = texts.translate("operator"),
            .main = fmt::format(R"(<h1>{}</h1><p class="sentence">{}</p>{})",
                                texts.translate("operator"), texts.translate("operator.how"),
                                command_box("holdfast console --config FILE", texts)),
            .foot = ""};
}

void offer_wallet(Frame& frame, const Texts& texts) {
    frame.main += fmt::format(
        R"(<p class="pass"><button id="wallet" type="button" hidden>{}</button>)"
        R"(<span id="pass-said" role="status" data-refused="{}" data-failed="{}"></span></p>)",
        texts.translate("wallet"), texts.translate("wallet.refused"),
        texts.translate("wallet.failed"));
    frame.scripts.emplace_back("pass.js");
}

}  // namespace holdfast::console

// Five situations, and which sentence and command each leads to. Also: nothing that others wrote
// can change the page.
#include <gtest/gtest.h>

#include "console/checks.h"
#include "console/page.h"
#include "console/verdict.h"

namespace holdfast::console {
namespace {

class Console : public ::testing::Test {
  protected:
    Console() {
        status.self = NodeId(1);
        status.engine = "raft";
        status.phase = node::Phase::serving;
        status.clock_ms = 1'798'761'600'000;
        genesis.engine = chain::EngineKind::raft;
        members(3);
    }
    void members(uint64_t count) {
        status.members.members.clear();
        for (uint64_t id = 1; id <= count; ++id)
            status.members.members.push_back(
                {.id = NodeId(id), .endpoint = "10.0.0." + std::to_string(id) + ":8546"});
    }
    void lose(uint64_t id) {
        status.missing.push_back({.id = NodeId(id), .since_ms = status.clock_ms - 5'000});
    }
    /// What member `id` has reported just now.
    node::MachineReport& report_of(uint64_t id) {
        contacts.push_back({.id = NodeId(id),
                            .machine_report = node::MachineReport{.api = "https://bank.example",
                                                                  .config = "/srv/bank/node.toml",
                                                                  .data = "/mnt/data"},
                            .received_ms = status.clock_ms});
        return *contacts.back().machine_report;
    }
    std::string title() { return verdict_of(overview(), status, texts).title; }
    std::string verdict_text() { return verdict_of(overview(), status, texts).text; }
    std::vector<std::string> commands(const std::string& config = "node1/config.toml") {
        std::vector<std::string> all;
        for (const diagnosis::Step& step :
             diagnosis::steps_of(overview(config).problems, status.self))
            all.push_back(step.command);
        return all;
    }
    Overview overview(const std::string& config = "") {
        status.engine = chain::to_string(genesis.engine);
        return overview_of(status, genesis.engine, contacts, config);
    }
    void lose_quorum() {
        status.has_quorum = status.is_ready = false;
        status.problems = {{.kind = ProblemKind::no_quorum}};
    }
    std::string page() { return whole_page().html; }
    HealthPage whole_page() {
        return health_page({.status = status,
                            .genesis = genesis,
                            .version = "test",
                            .config = "node1/config.toml",
                            .api = "localhost:8545",
                            .contacts = contacts},
                           texts, Links(""));
    }

    node::NodeStatus status;
    chain::Genesis genesis;
    std::vector<Contact> contacts;
    const Texts& texts = Texts::in("en");
};

using Commands = std::vector<std::string>;

TEST_F(Console, ReportsThatAllIsWell) {
    EXPECT_EQ(title(), "The ledger is well.");
    EXPECT_TRUE(verdict_text().contains("Any one could fail"));
    EXPECT_TRUE(commands().empty());
    EXPECT_EQ(overview().needed, 2);
    members(5);
    EXPECT_TRUE(verdict_text().contains("Any 2 could fail"));
    members(1);
    EXPECT_TRUE(verdict_text().contains("one member"));
    genesis.engine = chain::EngineKind::bft;
    members(4);
    EXPECT_EQ(overview().needed, 3);
}

TEST_F(Console, ReportsWhichMemberToStart) {
    members(5);
    lose(4);
    contacts = {{.id = NodeId(4), .last_error = "refused", .has_no_listener = true}};
    EXPECT_EQ(title(), "The ledger keeps working without member 4.");
    EXPECT_TRUE(verdict_text().contains("can lose 1 more"));
    EXPECT_EQ(overview().members[3].absence->kind, ProblemKind::member_no_program);
    EXPECT_EQ(commands()[0], "holdfast node --config node4/config.toml");
    EXPECT_EQ(commands("/etc/holdfast/config.toml")[0], "systemctl start holdfast");
    EXPECT_EQ(commands("/etc/holdfast/bank/config.toml")[0], "systemctl start holdfast@bank");
    EXPECT_TRUE(commands("/etc/holdfast/a/b/config.toml")[0].starts_with("holdfast node"));
    EXPECT_TRUE(page().contains("Run on 10.0.0.4"));
    EXPECT_EQ(commands("/etc/holdfast/config.toml")[2],
              "runuser -u holdfast -- holdfast init --rejoin --config /etc/holdfast/config.toml && "
              "systemctl start holdfast");
    EXPECT_EQ(commands("/it's/node1/a.toml")[0],
              R"(holdfast node --config '/it'\''s/node4/a.toml')");
    status.missing[0].is_connected = true;  // it may have stopped itself, so no restart
    EXPECT_EQ(commands(), Commands{"holdfast doctor --config node4/config.toml"});
    lose(5);
    EXPECT_EQ(title(), "The ledger keeps working without members 4 and 5.");
    EXPECT_TRUE(verdict_text().contains("One more loss"));
}

TEST_F(Console, ReportsHowManyHaveToComeBack) {
    members(5);
    for (const uint64_t id : {2U, 3U, 4U, 5U}) lose(id);
    lose_quorum();
    EXPECT_EQ(title(), "Node 1 cannot accept transactions.");
    EXPECT_TRUE(verdict_text().contains("as soon as 2 of them are back"));
    EXPECT_EQ(commands().back(), "holdfast recover --config node1/config.toml --lost 2,3,4,5");
    EXPECT_EQ(diagnosis::steps_of(overview().problems, status.self).back().place, status.self);
    EXPECT_EQ(overview().level, Level::stopped);
    EXPECT_EQ(commands().front(), "");  // this node may be the one that is cut off
    for (const uint64_t id : {2U, 3U, 4U})
        contacts.push_back({.id = NodeId(id), .last_error = "refused", .has_no_listener = true});
    EXPECT_EQ(title(), "The ledger has stopped.");
    status.has_quorum = status.is_ready = true;  // the node still waits for its leader
    status.problems.clear();
    EXPECT_EQ(title(), "The ledger has stopped.");
    EXPECT_EQ(commands().front(), "holdfast node --config node2/config.toml");
}

TEST_F(Console, DistinguishesAFullDiskOfAnotherMember) {
    const std::string largest = R"sh(du -axh "$(stat -c %m /mnt/data)" | sort -rh | head -20)sh";
    node::MachineReport& report = report_of(3);
    report.is_disk_low = true;
    EXPECT_EQ(title(), "The disk of member 3 is almost full.");
    EXPECT_EQ(commands(), Commands{largest});
    EXPECT_TRUE(page().contains("Free disk space at member 3."));
    report.disk_lacking_bytes = 35'000'000;
    EXPECT_TRUE(page().contains("Free about 35 MB of disk space at member 3."));
    report.leaving = node::StopReason::disk_full;
    lose(3);
    EXPECT_TRUE(page().contains("The disk of member 3 is full"));
    EXPECT_EQ(commands(), (Commands{largest, "holdfast node --config /srv/bank/node.toml"}));
    report.leaving = node::StopReason::failed;
    EXPECT_EQ(commands(), (Commands{"holdfast doctor --config /srv/bank/node.toml", largest}));
    contacts.back().received_ms -=
        3'600'000;  // it has run since, with a program that reports nothing
    EXPECT_EQ(overview().members[2].absence->kind, ProblemKind::member_away);
    EXPECT_EQ(commands()[0], "holdfast node --config node3/config.toml");
}

TEST_F(Console, DoesNotCallALargeDiskAlmostFull) {
    node::MachineReport& report = report_of(3);
    report.is_disk_low = true;
    report.disk_free_bytes = 243'000'000'000;
    EXPECT_EQ(title(), "The disk of member 3 may be full within a day.");
    EXPECT_FALSE(page().contains("almost full"));
}

TEST_F(Console, WarnsThatNoMemberMayFail) {
    members(2);
    EXPECT_EQ(verdict_of(overview(), status, texts).label, "No member may fail");
}

TEST_F(Console, NamesNoTimeBeforeTheFirstBlock) {
    lose_quorum();
    EXPECT_FALSE(page().contains("1970"));
}

TEST_F(Console, ShowsWhichRulesEachMemberKnows) {
    status.peers_know = {{NodeId(2), {7}}};
    lose(3);
    status.missing[0].known_rules = chain::RuleSet{6};
    const auto all = overview().members;
    EXPECT_EQ(all[1].known_rules, chain::RuleSet{7});
    EXPECT_EQ(all[2].known_rules, chain::RuleSet{6});
    EXPECT_TRUE(page().contains(R"(<td class="number wide">7<tr)"));
}

TEST(Events, HaveEachRecoveryThatThisNodeHasLivedThroughOnce) {
    chain::Recovery recovery;
    recovery.height = Height(50);
    std::vector<Event> kept{{.what = EventType::node_started, .args = {51}}};
    EXPECT_FALSE(event_of(recovery, kept)) << "it would get the wrong time";
    kept[0].args = {50};
    kept.push_back(event_of(recovery, kept).value());
    EXPECT_TRUE(sentence_of(kept.back(), Texts::in("en")).contains("after block 50"));
    EXPECT_FALSE(event_of(recovery, kept));
}

TEST_F(Console, PutsNoTextOfAMemberIntoACommandOrThePolicy) {
    lose(3);
    node::MachineReport& report = report_of(3);
    for (const std::string path : {"/a; reboot", "/$(reboot)", "--discard", "/a\nreboot", "/a'b"}) {
        report.config = path;
        EXPECT_EQ(commands()[0], "holdfast node --config node3/config.toml") << path;
    }
    EXPECT_TRUE(whole_page().policy.contains(" https://bank.example;"));
    report.api = "https://bank.example/ledger";
    EXPECT_TRUE(whole_page().policy.contains(" https://bank.example;"));
    EXPECT_TRUE(whole_page().html.contains("https://bank.example/ledger/live"));
    for (const std::string url :
         {"https://a; script-src *", "javascript:a", "http://a/b;c", "http://", "http://a@b",
          "http://a:99999", "http://127.0.0.1:1"}) {
        report.api = url;
        EXPECT_EQ(other_nodes(overview(), "10.0.0.1:8545").size(), 1U) << url;
    }
}

TEST_F(Console, MovesByItselfOnlyToTheHostThatTheLedgerNames) {
    node::MachineReport& report = report_of(2);
    report.api = "https://10.0.0.2";
    EXPECT_TRUE(other_nodes(overview(), "10.0.0.1:8545").at(0).is_own_host);
    report.api = "https://elsewhere.example";
    EXPECT_FALSE(other_nodes(overview(), "10.0.0.1:8545").at(0).is_own_host);
    EXPECT_TRUE(page().contains(R"(data-going="" hidden>Continue at node 2 (elsewhere.example))"));
    status.members.members[1].endpoint = "127.0.0.1:8546";
    report.api = "http://127.elsewhere.example";
    EXPECT_FALSE(other_nodes(overview(), "localhost:8545").at(0).is_own_host);
}

TEST_F(Console, ListsFewEventsOfWhatKeepsChanging) {
    node::MachineReport& report = report_of(2);
    uint64_t lies = 0;
    const auto away = [&](bool is_away) { is_away ? lose(3) : status.missing.clear(); };
    const std::map<std::string, std::function<void(bool)>> changes{
        {"Member 3 is back", away},
        {"Member 2 has enough", [&](bool on) { report.is_disk_low = on; }},
        {"The quorum is back", [&](bool on) { status.has_quorum = !on; }},
        {"Member 1 is the leader", [&](bool on) { status.agreement.leader = NodeId(on ? 2 : 1); }},
        {"The clock of this machine is right",
         [&](bool on) { status.clock_ahead_ms = on ? 60'000 : 0; }},
        {"This node is no longer", [&](bool on) { status.sheds.assign(on ? 1 : 0, "reads"); }},
        {"Member 2 was proven", [&](bool /*on*/) { ++lies; }}};
    for (const auto& [end, change] : changes) {
        status.agreement.leader.reset();
        EventFinder finder;
        std::vector<std::string> all;
        constexpr int hour_s = 3'600, quiet_s = 600;
        for (int second = 0; second < hour_s + quiet_s; ++second, status.clock_ms += 1000) {
            if (second < hour_s) change(second % 2 == 0);
            for (const Event& event : finder.look(status, contacts, {{NodeId(2), lies}}))
                all.push_back(sentence_of(event, texts));
        }
        ASSERT_LT(all.size(), 20U) << end;
        EXPECT_TRUE(all.at(10).contains("keeps recurring")) << end;
        EXPECT_TRUE(all.back().starts_with(end)) << "the list ends with the truth: " << end;
    }
}

TEST_F(Console, ListsEachOfManyRareAbsences) {
    EventFinder finder;
    size_t count = 0;
    for (int hour = 0; hour < 100; ++hour, status.clock_ms += 3'600'000) {
        lose(3);
        count += finder.look(status, contacts, {}).size();
        status.missing.clear();
        count += finder.look(status, contacts, {}).size();
    }
    EXPECT_EQ(count, 200U);
}

TEST_F(Console, NamesWhatElseNeedsALook) {
    EXPECT_TRUE(page().contains("All else is well"));
    report_of(2).clock_ahead_ms = -60'000;
    status.archive.ranges = status.archive.at_risk = 2;
    std::vector<std::string> found;
    for (const Check& check :
         checks_of(overview(), status, {{NodeId(1), 0}, {NodeId(3), 1}}, texts))
        if (!check.is_well) found.push_back(check.name + ": " + check.text);
    ASSERT_EQ(found.size(), 3U);
    EXPECT_TRUE(found[0].starts_with("Clocks: wrong at member 2"));
    EXPECT_TRUE(found[1].starts_with("Proven lies: by member 3"));
    EXPECT_TRUE(found[2].starts_with("Archive: one more lost node"));
    EXPECT_FALSE(page().contains("All else is well"));
}

TEST_F(Console, FindsEachChangeOnce) {
    EventFinder finder;
    const auto look = [&](uint64_t lies = 0) {
        status.members_in_touch = 3 - status.missing.size();
        std::string all;
        for (const Event& event : finder.look(status, contacts, {{NodeId(2), lies}}))
            all += sentence_of(event, texts) + "|";
        return all;
    };
    status.phase = node::Phase::starting;
    lose(2);
    EXPECT_EQ(look(), "");
    status.phase = node::Phase::degraded;
    EXPECT_EQ(look(), "Member 2 is away. In touch: 2 of 3.|");
    EXPECT_EQ(look(), "");
    report_of(3).leaving = node::StopReason::disk_full;
    lose(3);
    status.has_quorum = false;
    status.head = Height(1'234);
    EXPECT_EQ(look(),
              "Member 3 stopped with a full disk. In touch: 1 of 3.|No quorum after block 1,234.|");
    status.missing.pop_back();
    status.has_quorum = true;
    EXPECT_EQ(look(), "Member 3 is back. In touch: 2 of 3.|The quorum is back at block 1,234.|");
    status.rules.number = 7;
    EXPECT_EQ(look(1), "Rules 7 came into force.|Member 2 was proven dishonest.|");
}

TEST(Events, HaveWordsAndSurviveAFile) {
    for (uint8_t what = 0; what <= static_cast<uint8_t>(EventType::restarted); ++what) {
        const Event event{.number = 9, .time_ms = 8, .what = EventType{what}, .args = {1, 2, 3}};
        EXPECT_EQ(decoded<Event>(encoded(event)).value(), event);
        for (const std::string_view language : {"en", "zh"})
            EXPECT_FALSE(sentence_of(event, Texts::in(language)).contains('{'));
    }
}

TEST_F(Console, ReportsWhatIsWrongWithThisNode) {
    status.phase = node::Phase::degraded;
    status.clock_ahead_ms = -90'000;
    EXPECT_EQ(title(), "The clock of this machine is wrong.");
    EXPECT_TRUE(verdict_text().contains("90 s behind"));
    status.clock_ahead_ms = 0;
    status.space = {.free_bytes = 12'300'000'000, .full_in_seconds = 7'300};
    EXPECT_EQ(title(), "The disk of this node may be full in 2 h.");
    EXPECT_TRUE(verdict_text().contains("12 GB"));
    status.state = node::NodeState::syncing;
    status.problems = {{.kind = ProblemKind::catching_up}};
    status.sync_target = Height(9'000);
    EXPECT_TRUE(verdict_text().contains("9000 blocks"));
    status.state = node::NodeState::stopped;
    status.problem = status.stop_error = "journal.damaged";
    EXPECT_EQ(title(), "This node has stopped itself.");
    EXPECT_EQ(commands(), Commands{"holdfast doctor --config node1/config.toml"});
    EXPECT_TRUE(page().contains("journal.damaged"));
}

TEST_F(Console, NamesMembersThatDoNotVoteAndDoesNotCountThem) {
    genesis.engine = chain::EngineKind::bft;
    members(4);
    status.not_voting = {{.id = NodeId(3), .since_ms = status.clock_ms}};
    EXPECT_EQ(title(), "Member 3 is connected, but does not vote.");
    EXPECT_EQ(overview().may_lose, 0);
    EXPECT_EQ(commands(), Commands{"holdfast doctor --config node3/config.toml"});
    status.not_voting.push_back({.id = NodeId(4), .cause = node::Participation::cannot_sign});
    lose_quorum();
    EXPECT_EQ(title(), "The ledger has stopped.");
    EXPECT_TRUE(verdict_text().starts_with("Members 3 and 4 are connected, but do not vote."));
    EXPECT_EQ(overview().wanted, 1U);
    EXPECT_TRUE(page().contains("Its signing device fails."));
    EXPECT_FALSE(page().contains("repair the network"));
}

TEST_F(Console, NamesSlowMembersAndAHangingDisk) {
    members(4);
    status.slow = {{.id = NodeId(3), .part = consensus::SlowPart::execution}};
    EXPECT_EQ(title(), "Member 3 is slow.");
    EXPECT_TRUE(page().contains("It executes blocks too slowly."));
    EXPECT_TRUE(page().contains("slow execution"));
    EXPECT_TRUE(overview().away.empty());
    status.slow.insert(status.slow.begin(), {.id = status.self, .part = consensus::SlowPart::disk});
    EXPECT_EQ(title(), "Members 1 and 3 are slow.");
    status.problems = {{.kind = ProblemKind::journal_hangs}};
    EXPECT_EQ(title(), "The disk of this node hangs.");
    EXPECT_EQ(overview().may_lose, 0);
}

TEST_F(Console, BelievesOnlyLastingAndFreshReportsOfNoVote) {
    using enum node::Participation;
    Contact contact{.id = NodeId(2)};
    const auto is_named_after = [&](node::Participation participation) {
        contact.take({.participation = participation}, status.clock_ms += 1000);
        return as_non_voter(contact, status).has_value();
    };
    for (const auto brief : {abstains, votes, abstains, catching_up})
        EXPECT_FALSE(is_named_after(brief));
    EXPECT_TRUE(is_named_after(abstains));
    lose(2);
    EXPECT_FALSE(is_named_after(abstains)) << "it would be named twice";
    status.missing.clear();
    contact.id = NodeId(9);
    EXPECT_FALSE(is_named_after(abstains)) << "it is no member";
    contact.id = NodeId(2);
    status.clock_ms += 60'000;
    EXPECT_FALSE(as_non_voter(contact, status));
}

TEST_F(Console, ListsObserversAndTakesNoAdviceFromThem) {
    status.observers = {{.id = NodeId(7), .endpoint = "<b>:1"}, {.id = NodeId(8)}};
    report_of(7).is_disk_low = true;
    contacts.back().is_connected = true;
    EXPECT_EQ(title(), "The ledger is well.");
    EXPECT_EQ(overview().may_lose, 1);
    EXPECT_TRUE(page().contains("&lt;b&gt;:1</bdi><td>connected"));
    EXPECT_FALSE(page().contains("bank"));
    status.self = NodeId(8);
    status.is_member = false;
    status.is_observer = true;
    status.follows = NodeId(7);
    EXPECT_EQ(overview().level, Level::well);
    EXPECT_TRUE(verdict_text().ends_with("Its blocks come from node 7."));
    EXPECT_FALSE(overview().may_lose);
    status.self = NodeId(7);
    status.space.emplace();
    EXPECT_EQ(title(), "The disk of this node is almost full.");
}

TEST(Duties, EndWithAResponseOrByTheClock) {
    Address own, other;
    other.bytes[0] = 1;
    const std::vector<OpenDecision> all{{.waiting = {own, other}, .deadline_s = 300},
                                        {.waiting = {other}, .deadline_s = 150},
                                        {.waiting = {own}, .deadline_s = 200},
                                        {.waiting = {own}, .last_block = Height(9)}};
    const Duties early = duties_of(all, {.account = own, .now_s = 100});
    EXPECT_EQ(early.waiting, (std::vector{&all[3], &all[2], all.data()}));
    EXPECT_EQ(early.seconds_left, 100U);
    const Duties late = duties_of(all, {.account = own, .now_s = 300});
    EXPECT_EQ(late.open, 1U);
    EXPECT_FALSE(late.seconds_left) << "blocks have no known pace";
    EXPECT_TRUE(duties_of(all, {.account = std::nullopt}).waiting.empty());
}

TEST(Duties, HaveWordsForEachKindAndState) {
    const Texts& texts = Texts::in("en");
    [&]<class... Kinds>(const std::variant<Kinds...>& /*any*/) {
        for (const std::string& title : {change_title(Kinds{}, texts)...})
            EXPECT_FALSE(title.contains('{'));
    }(chain::ProposedChange{});
    for (uint8_t state = 0; state <= static_cast<uint8_t>(ledger::ProposalState::voided); ++state)
        EXPECT_TRUE(
            texts.all().contains("badge." + std::string(to_string(ledger::ProposalState{state}))));
    EXPECT_EQ(change_title(chain::SetParameters{.values = {{"<i>", U256(1000)}}}, texts),
              "Set &lt;i&gt; = 1,000");
}

TEST(HealthQuery, HasOnlyWhatChangesThePage) {
    const auto plain = [](std::string_view query) {
        return health_query(Links(query), false, 70'000);
    };
    for (const std::string_view query : {"x=1", "q=1", "range=1", "drawn=1", "pass=1"})
        EXPECT_EQ(plain(query), plain("")) << query;
    EXPECT_EQ(plain("lang=zh-1"), plain("lang=zh"));
    const Links all(health_query(Links("pass=1.2&drawn=7&range=day&lang=zh"), true, 70'000));
    EXPECT_EQ(all.pass() + all.drawn() + all.range() + all.language(), "1.27dayzh");
}

TEST_F(Console, CountsThisNodeAsLostIfItHasNoVote) {
    EXPECT_EQ(overview().may_lose, 1);
    status.state = node::NodeState::stopped;
    EXPECT_EQ(overview().may_lose, 0);
    status.state = node::NodeState::running;
    status.agreement.role = "abstaining";
    EXPECT_EQ(overview().may_lose, 0);
    genesis.engine = chain::EngineKind::hosted;
    EXPECT_FALSE(overview().is_watching);
}

TEST_F(Console, ShowsTextOfOthersAsText) {
    status.state = node::NodeState::stopped;
    status.problem = "<script>alert(1)</script>\x01" + std::string(10'000, 'x');
    status.members.members[1].endpoint = "a;script-src *:8546";
    status.members.members[2].endpoint = "\"><img src=x>:8546";
    const std::string html = page();
    EXPECT_FALSE(html.contains("<script>alert"));
    EXPECT_FALSE(html.contains("<img src=x>"));
    EXPECT_FALSE(html.contains('\x01'));
    EXPECT_LT(html.size(), 10'000U);
    const std::string policy = whole_page().policy;
    EXPECT_FALSE(policy.contains("script-src *"));
}

TEST_F(Console, GuessesWhereOtherNodesListen) {
    std::vector<std::string> found;
    for (const OtherNode& place : other_nodes(overview(), "10.0.0.1:8545"))
        found.push_back(place.api);
    EXPECT_EQ(found, (std::vector<std::string>{"//10.0.0.2:8545", "//10.0.0.3:8545"}));
    EXPECT_TRUE(other_nodes(overview(), "name").empty());
}

TEST(Frame, MakesInvisibleCharactersVisible) {
    EXPECT_EQ(escaped("<a b=\"&\">账本"), "&lt;a b=&quot;&amp;&quot;&gt;账本");
    EXPECT_EQ(escaped("a\u202eb\u202c\u200b\n\U000e0041"),
              "a[U+202E]b[U+202C][U+200B][U+000A][U+E0041]");
    for (const std::string_view bad : {"\x80", "\xff", "\xe8", "\xf5"})
        EXPECT_EQ(escaped(std::string(bad) + "<"), "&#xfffd;&lt;");
    EXPECT_EQ(escaped("\xc0\xbc"), "&#xfffd;&#xfffd;");              // '<' in too many bytes
    EXPECT_EQ(escaped("\xed\xa0\x80"), "&#xfffd;&#xfffd;&#xfffd;");  // a surrogate
}

TEST(Frame, EndsALongTextAfterACharacter) {
    EXPECT_EQ(escaped("账本", 6), "账本");
    EXPECT_EQ(escaped("账本", 5), "账...");
    EXPECT_EQ(escaped(std::string(10'000, 'x')).size(), shown_bytes_max + 3);
}

TEST(Frame, NamesFurtherFilesAndOnlyALabOnThisMachine) {
    const auto page = [] {
        return framed(
            {.title = "", .main = "", .foot = "", .styles = {"a.css"}, .scripts = {"b.js"}},
            Texts::in("en"), Links(""));
    };
    EXPECT_TRUE(page().contains(R"(<link rel="stylesheet" href="/console/a.css">)"));
    EXPECT_TRUE(page().contains(R"(<script type="module" src="/console/b.js">)"));
    link_to_lab("http://127.0.0.1:8000/lab");
    EXPECT_TRUE(page().contains(R"(<a href="http://127.0.0.1:8000/lab?lang=en">Break it)"));
    for (const std::string_view url :
         {"http://127.0.0.1:1@example.org/", "http://127.0.0.1.example.org:1", "javascript:x",
          "http://localhost:1/\"", "http://localhost:", ""}) {
        link_to_lab(url);
        EXPECT_FALSE(page().contains("Break it")) << url;
    }
}

TEST(Texts, LeaveValuesAsTheyAre) {
    EXPECT_EQ(Texts::in("en").translate("foot", {"{1}", "{0}"}), "Node {1} of ledger {0}");
}

TEST(Texts, AreTheSameInAllLanguages) {
    const Texts &english = Texts::in("en-GB,en;q=0.9"), &chinese = Texts::in("zh-CN,zh;q=0.9,en");
    ASSERT_NE(&english, &chinese);
    EXPECT_EQ(&Texts::in(""), &english);
    EXPECT_EQ(&Texts::in("fr"), &english);
    const auto places = [](const std::string& text) { return std::ranges::count(text, '{'); };
    ASSERT_EQ(english.all().size(), chinese.all().size());
    for (const auto& [key, text] : english.all()) {
        ASSERT_TRUE(chinese.all().contains(key)) << key;
        EXPECT_EQ(places(chinese.all().at(key)), places(text)) << key;
    }
    EXPECT_EQ(english.list({NodeId(2), NodeId(3), NodeId(5)}), "2, 3 and 5");
}

}  // namespace
}  // namespace holdfast::console

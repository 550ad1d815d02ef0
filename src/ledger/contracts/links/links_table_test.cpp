// Sends each step to a bundle in each state, under each number of rules, and compares the result
// with the table of steps in README.md. So the table is complete, and cannot become false.
#include <fstream>
#include <ranges>
#include <set>

#include <gtest/gtest.h>

#include "ledger/testing/bare_links.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;
using chain::BundleStatus;

constexpr uint64_t table_deadline = BareLedger::start_time + 600;

/// All that the table can depend on.
struct StepCase {
    uint64_t rules = 0;
    std::string step;
    bool is_coordinator = false;
    BundleStatus status = BundleStatus::unknown, proven = BundleStatus::unknown;
    uint64_t proof_time = 0;
    bool is_after_deadline = false, is_exchange = false, is_forgotten = false;
    bool is_sent_by_payer = false, lacks_statement = false, pays_third_ledger = false;

    [[nodiscard]] bool pays_here() const { return is_coordinator || is_exchange; }
    /// A participant waits for statements only in a bundle of three ledgers.
    [[nodiscard]] bool has_third_ledger() const {
        return !is_coordinator && (step == "acknowledge" || lacks_statement);
    }
    [[nodiscard]] bool meets(const std::string& condition) const {
        const std::map<std::string, bool> all{
            {"before the deadline", !is_after_deadline},
            {"after the deadline", is_after_deadline},
            {"deadline forgotten", is_forgotten},
            {"caller is no payer", !is_sent_by_payer || !pays_here()},
            {"participant is a source", is_exchange},
            {"it pays another participant", pays_third_ledger},
            {"statement missing", lacks_statement},
            {"proof before the deadline", proof_time < table_deadline},
            {"proof a day after the deadline", proof_time >= table_deadline + 86'400}};
        return all.at(condition);
    }
    [[nodiscard]] std::string text() const {
        return fmt::format(
            "rules {}, {} at coordinator {} in {}, proof of {} at {}, after deadline {}, exchange "
            "{}, forgotten {}, by payer {}, lacks statement {}",
            rules, step, is_coordinator, to_string(status), to_string(proven), proof_time,
            is_after_deadline, is_exchange, is_forgotten, is_sent_by_payer, lacks_statement);
    }
};

/// The parts of a text, without the spaces and backticks around them.
std::vector<std::string> parts_of(const std::string& text, char separator) {
    std::vector<std::string> parts;
    for (const auto range : std::views::split(text, separator)) {
        std::string part(range.begin(), range.end());
        std::erase(part, '`');
        part.erase(0, part.find_first_not_of(' '));
        parts.push_back(part.erase(part.find_last_not_of(' ') + 1));
    }
    return parts;
}

struct StepRow {
    std::string line, step, role, states, proofs, conditions, rules, result, accounts;

    [[nodiscard]] bool fits(const StepCase& one) const {
        const auto allows = [](const std::string& cell, std::string_view word) {
            return cell.empty() || cell.contains(word);
        };
        return step == one.step && allows(role, one.is_coordinator ? "coord" : "participant") &&
               allows(states, to_string(one.status)) && allows(proofs, to_string(one.proven)) &&
               allows(rules, std::to_string(std::min<uint64_t>(one.rules, 8))) &&
               std::ranges::all_of(parts_of(conditions, ','),
                                   [&](const std::string& part) { return one.meets(part); });
    }
};

/// The rows of all tables with seven columns. The heading above a table names its step.
std::vector<StepRow> read_step_rows() {
    std::ifstream readme(HOLDFAST_TEST_DIR "/links/README.md");
    std::vector<StepRow> rows;
    std::string step;
    for (std::string line; std::getline(readme, line);) {
        if (line.starts_with("### `")) step = parts_of(line.substr(4), ':').front();
        const auto cell = parts_of(line, '|');
        if (cell.size() == 9 && cell[1] != "at" && cell[1] != "---")
            rows.push_back(
                {line, step, cell[1], cell[2], cell[3], cell[4], cell[5], cell[6], cell[7]});
    }
    return rows;
}

/// One ledger in the state of a case. The coordinator pays 10 to the participant. In an exchange
/// the participant pays 7 back, and a third ledger pays 7 to the participant.
class StepTrial {
  public:
    StepTrial(const StepCase& one, const std::vector<BareLedger>& linked)
        : case_(one),
          here_(linked[one.is_coordinator ? 0 : 1]),
          peer_(linked[one.is_coordinator       ? 1
                       : one.has_third_ledger() ? 2
                                                : 0]),
          coordinator_(linked[0]),
          bundle_{.deadline = table_deadline, .moves = {linked[0].pays(linked[1], 10)}} {
        if (one.is_exchange) bundle_.moves.push_back(linked[1].pays(linked[0], 7));
        if (one.has_third_ledger()) bundle_.moves.push_back(linked[2].pays(linked[1], 7));
        if (one.pays_third_ledger) bundle_.moves.push_back(linked[1].pays(linked[2], 5));
        one.is_coordinator ? set_up_coordinator() : set_up_participant();
        if (one.is_forgotten) here_.put(forgotten_slot(table_deadline), U256{} - 1);
        here_.now = one.is_after_deadline ? table_deadline : table_deadline - 1;
        EXPECT_EQ(here_.record(bundle_).status, one.status);
    }

    /// Adds the step's gas, logs and state to `trace`.
    void expect(const StepRow& row, ByteWriter& trace) {
        const StatusRecord before = here_.record(bundle_);
        U256 payer = here_.money(alice), receiver = here_.tokens(peer_.id, bob);
        const U256 paid = case_.is_coordinator ? 10 : case_.is_exchange ? 7 : 0;
        if (row.accounts.contains("debited")) payer -= paid;
        if (row.accounts.contains("refunded")) payer += paid;
        for (const chain::Move& move : bundle_.moves)
            if (row.accounts.contains("credited") && move.from_ledger == peer_.id)
                receiver += move.amount;

        const Bytes data = encode_step();
        const Address caller = case_.is_sent_by_payer ? alice : BareLedger::relayer;
        const bool reverts = row.result.starts_with("reverts: ");
        EXPECT_EQ(here_.call(caller, data), reverts ? row.result.substr(9) : "");
        EXPECT_EQ(here_.money(alice), payer);
        EXPECT_EQ(here_.tokens(peer_.id, bob), receiver);
        EXPECT_EQ(here_.money(bob), U256(BareLedger::first_balance));
        EXPECT_EQ(here_.money(links_address()), U256(BareLedger::first_balance) - payer);
        EXPECT_EQ(here_.slot(owed_slot()), here_.money(links_address()));
        expect_record(reverts ? "nothing" : row.result, before);

        const Hash32 state = here_.state_hash();
        trace(here_.result.gas_used, state);
        for (const chain::Log& log : here_.logs) {
            for (const Hash32& topic : log.topics) trace(topic);
            trace.bytes(log.data);
        }
        here_.call(caller, data);
        EXPECT_EQ(here_.state_hash(), state) << "a repeated step has no effect";
        EXPECT_TRUE(here_.logs.empty());
    }

  private:
    static inline const Address alice = BareLedger::alice, bob = BareLedger::bob;

    void expect_record(const std::string& result, StatusRecord expected) {
        const StatusRecord after = here_.record(bundle_);
        if (result == "nothing") {
            EXPECT_TRUE(here_.logs.empty());
        } else if (result == "recorded") {
            expected.reporters = case_.is_coordinator ? 1 : 0;
            expected.is_partial = expected.status == BundleStatus::committed &&
                                  expected.awaited != 0 && case_.proven != BundleStatus::committed;
            expected.awaited = 0;
        } else if (result == "erased") {
            expected = {};
        } else if (result == "kept") {
            expected = {.status = expected.status,
                        .is_kept = true,
                        .total_keepers = expected.total_keepers};
        } else {
            EXPECT_EQ("becomes " + std::string(to_string(after.status)), result);
            const std::vector topics{abi::topic(bundle_status_event), bundle_.name(),
                                     abi::word_of(static_cast<uint64_t>(after.status))};
            EXPECT_EQ(std::ranges::count(here_.logs, topics, &chain::Log::topics), 1);
            return;
        }
        EXPECT_EQ(encode_status(after), encode_status(expected));
    }
    [[nodiscard]] chain::StorageProof statement(const BareLedger& of, BundleStatus status,
                                                uint64_t time = 0) const {
        const bool has_totals = case_.rules >= 8 && status == BundleStatus::committed;
        return of.statement(bundle_, {.status = status, .total_keepers = has_totals ? 3U : 0U},
                            time);
    }
    void send(const Bytes& data) { EXPECT_EQ(here_.call(alice, data), ""); }
    void set_up_coordinator() {
        if (case_.status == BundleStatus::unknown) return;
        send(encode_begin(bundle_));
        if (case_.status == BundleStatus::preparing) return;
        const bool commits = case_.status == BundleStatus::committed;
        send(commits ? encode_vote(peer_.id, bundle_, statement(peer_, BundleStatus::held))
                     : encode_cancel(bundle_));
        if (case_.step == "forget" && !case_.lacks_statement)
            send(encode_acknowledge(peer_.id, bundle_, statement(peer_, case_.status)));
    }
    void set_up_participant() {
        if (case_.is_exchange) send(encode_agree(bundle_.name()));
        if (case_.status == BundleStatus::unknown) return;
        if (case_.status == BundleStatus::refused) return send(encode_refuse(bundle_));
        send(encode_prepare(bundle_, statement(coordinator_, BundleStatus::preparing)));
        if (case_.status != BundleStatus::held)
            send(encode_finish(bundle_, statement(coordinator_, case_.status)));
    }
    [[nodiscard]] Bytes encode_step() const {
        if (case_.step == "begin") return encode_begin(bundle_);
        if (case_.step == "cancel") return encode_cancel(bundle_);
        if (case_.step == "refuse") return encode_refuse(bundle_);
        if (case_.step == "forget") return encode_forget(bundle_);
        const auto proof = statement(peer_, case_.proven, case_.proof_time);
        if (case_.step == "prepare") return encode_prepare(bundle_, proof);
        if (case_.step == "finish") return encode_finish(bundle_, proof);
        if (case_.step == "vote") return encode_vote(peer_.id, bundle_, proof);
        return encode_acknowledge(peer_.id, bundle_, proof);
    }

    StepCase case_;
    BareLedger here_;
    const BareLedger& peer_;
    const BareLedger& coordinator_;
    Bundle bundle_;
};

/// Replaces each case by one for each value of the field, where `is_possible` allows that.
template <class Value>
void vary(std::vector<StepCase>& cases, Value StepCase::* field, const std::vector<Value>& values,
          const std::function<bool(const StepCase&)>& is_possible = {}) {
    std::vector<StepCase> varied;
    for (StepCase one : cases)
        for (const Value& value : values) {
            one.*field = value;
            if (value == values.front() || !is_possible || is_possible(one)) varied.push_back(one);
        }
    cases = std::move(varied);
}

std::vector<StepCase> all_step_cases(uint64_t rules) {
    using enum BundleStatus;
    const std::vector statuses{unknown, preparing, held, refused, committed, aborted};
    const std::vector both{false, true};
    const auto has_proof = [](const StepCase& one) {
        return std::string_view("prepare vote finish acknowledge").contains(one.step);
    };
    std::vector<StepCase> cases{{.rules = rules}};
    vary(cases, &StepCase::step,
         {"begin", "prepare", "vote", "cancel", "refuse", "finish", "acknowledge", "forget"});
    vary(cases, &StepCase::is_coordinator, both);
    vary(cases, &StepCase::is_after_deadline, both);
    vary(cases, &StepCase::is_exchange, both);
    vary(cases, &StepCase::status, statuses, [](const StepCase& one) {
        if (one.status == preparing) return one.is_coordinator;
        if (one.status == refused) return !one.is_coordinator && one.is_exchange;
        return one.status != held || !one.is_coordinator;
    });
    vary(cases, &StepCase::is_forgotten, both,
         [](const auto& one) { return one.is_after_deadline; });
    vary(cases, &StepCase::is_sent_by_payer, both, std::not_fn(has_proof));
    vary(cases, &StepCase::lacks_statement, both,
         [](const auto& one) { return one.step == "forget"; });
    vary(cases, &StepCase::pays_third_ledger, both, [](const StepCase& one) {
        return one.step == "forget" && !one.is_coordinator && one.is_exchange;
    });
    vary(cases, &StepCase::proven, statuses, has_proof);
    vary(cases, &StepCase::proof_time,
         {table_deadline - 1, table_deadline, table_deadline + 86'399, table_deadline + 86'400},
         [&](const StepCase& one) { return has_proof(one) && one.proven == unknown; });
    return cases;
}

TEST(LinksTable, EachStepInEachStateDoesWhatTheReadmeStates) {
    const std::vector<StepRow> rows = read_step_rows();
    std::set<const StepRow*> used;
    ByteWriter trace;
    for (uint64_t rules = 5; rules <= chain::newest_rules.number; ++rules) {
        std::vector<BareLedger> linked{{0, {rules}}, {1, {rules}}, {2, {rules}}};
        for (BareLedger& at : linked)
            for (const BareLedger& other : linked) at.admit(other);
        for (const StepCase& one : all_step_cases(rules)) {
            SCOPED_TRACE(one.text());
            const auto row =
                std::ranges::find_if(rows, [&](const StepRow& next) { return next.fits(one); });
            ASSERT_NE(row, rows.end()) << "the table lacks this case";
            used.insert(&*row);
            StepTrial(one, linked).expect(*row, trace);
            ASSERT_FALSE(HasFailure()) << row->line;
        }
        if (rules != 8) continue;
        // The released rules, which end with 8, never change, not even in their gas.
        EXPECT_EQ(to_hex0x(crypto::sha256(trace.take()).view()),
                  "0xb86da718e46e6d9c145dc794b199c06608db69d0d4cece259fe33c62e5256b53");
    }
    for (const StepRow& row : rows) EXPECT_TRUE(used.contains(&row)) << "never fits: " << row.line;
}

}  // namespace
}  // namespace holdfast::ledger

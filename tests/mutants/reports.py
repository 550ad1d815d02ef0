"""Writes what tests/reports shows about the planted bugs."""
import re
import statistics
import textwrap

from catalogue import ANY_CHECKER, KINDS, Mutant
from judges import FUNCTIONAL, SCENARIO, SEEDS, UNIT, Settings
from results import Result

Rows = list[tuple[Mutant, Result]]

SCORE_HEADING = "## Planted bugs\n"
SCORE = SCORE_HEADING + """
We also plant bugs by hand, as [patches](../mutants/README.md). They show that the tests find the
bugs that we have thought of, and nothing about other bugs. `tests/mutants/run` writes this section,
and [kills.tsv](../mutants/kills.tsv), which names the judge that killed each bug.
"""
# By the first letter of their ids. A second run cannot measure these again.
BLIND_BUGS = {
    "[^N]": "Of 24 bugs that were written without a look at the tests, **the tests of that time "
            "killed 19**. Tests for the others came later.",
    "N": "Of 30 more (N), aimed at three blind spots, **the tests of that time killed 14**: 5 of "
         "10 about blocks out of order, 2 of 10 about counters and timers, and 7 of 10 about "
         "decisions that are not yet in force. Each met the unit tests of its module, 30 seeds and "
         "the scenarios. The 18 that were left met `./test` all at once."}
EXPLORED = """# Exploration score

Which planted bugs ([how](../mutants/README.md)) does `holdfast sim --exhaustive` find alone? A
violation counts only if the same exploration passes without the bug.
`tests/mutants/run --by exploration` writes this page, and [explored.tsv](../mutants/explored.tsv),
which has the result for each bug. [kills.tsv](../mutants/kills.tsv) has those of the random
simulator.
"""


def item(text: str) -> list[str]:
    return textwrap.wrap(f"- {text}", 100, subsequent_indent="  ", break_on_hyphens=False)


def share(rows: Rows) -> str:
    return f"{sum(result.is_kill for _, result in rows)} of {len(rows)}"


def rows_of(mutants: list[Mutant], results: dict[str, Result]) -> Rows:
    return [(one, results[one.id]) for one in mutants if one.id in results]


def totals(mutants: list[Mutant], rows: Rows, code: str) -> list[str]:
    untried = len(mutants) - len(rows)
    older = sum(result.code != code for _, result in rows)
    return (item(f"**Killed when they were last tried: {share(rows)}**" +
                 (f"; {untried} more have not been tried yet" if untried else "")) +
            item(f"{older} of these results are from older versions of the code, and may not hold "
                 "for this one" if older else "All were tried on one version of the code"))


def survivors(rows: Rows, with_reasons: bool) -> list[str]:
    lines: list[str] = []
    for one, result in rows:
        if not result.is_kill:
            reason = [one.fields.get("Survives", "no reason is known")] if with_reasons else []
            lines += item("; ".join([f"**{one.id}** {result.what}", *reason, *result.notes]))
    return ["", "Not killed:", "", *lines] if lines else []


def score(page: str, mutants: list[Mutant], results: dict[str, Result], code: str,
          settings: Settings) -> str:
    """The page with a new last section."""
    rows = rows_of(mutants, results)
    lines = [page.partition(SCORE_HEADING)[0] + SCORE, *totals(mutants, rows, code)]
    for family, at_first in BLIND_BUGS.items():
        if blind := [row for row in rows
                     if row[0].checker == ANY_CHECKER and re.match(family, row[0].id)]:
            lines += item(f"{at_first} Now: {share(blind)}")
    for kind, word in KINDS.items():
        lines += item(f"{word.capitalize()}: {share([row for row in rows if row[0].kind == kind])}")
    judges = [result.judge for _, result in rows]
    lines += item("Kills by judge: " + ", ".join(
        f"{judge} {judges.count(judge)}" for judge in (SEEDS, SCENARIO, UNIT, FUNCTIONAL)))
    if seeds := [result.seeds for _, result in rows if result.judge == SEEDS]:
        lines += item(f"Number of the seed that killed: median {statistics.median(seeds):g}, "
                      f"at most {max(seeds)}")
    lines += item(f"Fault profile `{settings.faults}` and {settings.nodes} nodes, unless the patch "
                  "sets others")
    return "\n".join(lines + survivors(rows, with_reasons=True)) + "\n"


def exploration(mutants: list[Mutant], results: dict[str, Result], code: str,
                scored: dict[str, Result]) -> str:
    rows = rows_of(mutants, results)
    lines = [EXPLORED, *totals(mutants, rows, code)]
    if kills := [result for _, result in rows if result.is_kill]:
        states = [result.states for result in kills]
        lines += item(f"States up to the violation: median {statistics.median(states):g}, at most "
                      f"{max(states)}, in at most {max(one.seconds for one in kills):.1f} s")
    if missed := [one.id for one, result in rows if result.is_kill and one.id in scored and
                  scored[one.id].seeds > 0 and scored[one.id].judge != SEEDS]:
        lines += item("Found here, and by no seed of the random simulator: " + ", ".join(missed))
    return "\n".join(lines + survivors(rows, with_reasons=False)) + "\n"

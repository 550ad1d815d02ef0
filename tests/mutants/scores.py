#!/usr/bin/env python3
"""Prints the survivors and the score of a draw, in Markdown.

usage: scores.py RESULTS [LABELS]

A line of LABELS has the number of a survivor, its label and the reason, with tabs between them.
A survivor without a label counts as one that changes behaviour."""
import sys
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

sys.dont_write_bytecode = True
import drawn  # noqa: E402
from drawn import DIFFERED, KILLED, REACHED, UNREACHED, Drawn  # noqa: E402
from sites import OPERATORS, folder_of  # noqa: E402

BEHAVIOUR, EQUIVALENT, SPEED_OR_LOG = "behaviour", "equivalent", "speed-or-log"
HOW_FAR = {UNREACHED: "No judge reaches it.",
           REACHED: "Judges reach it, but it never has another value than the original.",
           DIFFERED: "It makes a difference in {passed} judges that pass, and in {untried} for "
                     "which there was no time."}
CHANGE_LETTERS_MAX = 200
Labels = Mapping[int, tuple[str, str]]


def read_labels(file: Path) -> Labels:
    rows = [line.split("\t") for line in file.read_text(encoding="utf-8").splitlines()
            if not line.startswith("#")]
    if unknown := {row[1] for row in rows} - {BEHAVIOUR, EQUIVALENT, SPEED_OR_LOG}:
        raise ValueError(f"{file} has unknown labels: {', '.join(sorted(unknown))}")
    return {int(number): (label, reason) for number, label, reason in rows}


def count_by_operator(mutants: Sequence[Drawn]) -> str:
    operators = [one.site.operator for one in mutants]
    return ", ".join(f"{name} {operators.count(name)}" for name in OPERATORS)


def title(mutant: Drawn) -> str:
    site = mutant.site
    return (f"{mutant.number}, {site.path}:{site.line} in `{site.function}`: "
            f"{site.change[:CHANGE_LETTERS_MAX]}")


def survivors(mutants: Iterable[Drawn], labels: Labels) -> str:
    lines = []
    for one in sorted(mutants, key=lambda one: one.site):
        if one.result != KILLED:
            lines += [f"- {title(one)}", f"  - `{one.site.text.splitlines()[0].strip()}`",
                      "  - " + HOW_FAR[one.result].format(passed=one.passed, untried=one.untried)]
            if one.number in labels:
                lines.append("  - **{}**: {}".format(*labels[one.number]))
    return "\n".join(lines) + "\n"


def row(name: str, mutants: Sequence[Drawn], labels: Labels) -> str:
    alive = [labels.get(one.number, (BEHAVIOUR, ""))[0] for one in mutants if one.result != KILLED]
    killed, missed = len(mutants) - len(alive), alive.count(BEHAVIOUR)
    share = f"{100 * killed / (killed + missed):.0f} %" if killed + missed else ""
    return (f"| {name} | {len(mutants)} | {killed} | {missed} | {alive.count(EQUIVALENT)} | "
            f"{alive.count(SPEED_OR_LOG)} | {share} |")


def tables(mutants: Sequence[Drawn], labels: Labels) -> str:
    lines = ["| | drawn | killed | missed | equivalent | only speed or log | score |",
             "|---" * 7 + "|", row("**all**", mutants, labels)]
    for folder in sorted({folder_of(one.site.path) for one in mutants}):
        lines.append(row(folder, [one for one in mutants if folder_of(one.site.path) == folder],
                         labels))
    for name in OPERATORS:
        lines.append(row(name, [one for one in mutants if one.site.operator == name], labels))
    return "\n".join(lines)


def main() -> int:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    mutants = drawn.load(Path(sys.argv[1]))
    labels = read_labels(Path(sys.argv[2])) if sys.argv[2:] else {}
    print(survivors(mutants, labels), tables(mutants, labels), sep="\n")
    return 0


if __name__ == "__main__":
    sys.exit(main())

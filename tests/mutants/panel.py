"""The judges of drawn mutants: each is one test, scenario or seed, in a process of its own.

Each judge first runs without a mutant. That run records its cost, and the mutants that would have
made a difference in it. A mutant then meets only those judges, because it cannot fail the others.
All runs are appended to a file, and are not repeated until their program changes."""
import hashlib
import json
import math
import re
import sys
import tempfile
import threading
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from drawn import DIFFERED, KILLED, REACHED, UNREACHED, Drawn
from processes import Processes
from recipes import call
from workshop import ROOT, SECOND_PROGRAMS

sys.path.append(str(ROOT / "scripts"))
from runner.modes import NEW_SEEDS  # noqa: E402
from runner.plan import ENGINES  # noqa: E402
from runner.unit import LONG_SIMULATIONS, LONG_TESTS  # noqa: E402

UNIT, SIMULATOR, FUNCTIONAL = "unit tests", "simulator", "functional tests"
KINDS = (UNIT, SIMULATOR, FUNCTIONAL)
SLOWER_MAX = 5       # a mutant hangs if a judge needs this many times its usual processor time
WAIT_SECONDS = 120   # or if it waits this long without using the processor
FUNCTIONAL_SECONDS = 900


@dataclass(frozen=True)
class Judge:
    name: str
    kind: str
    command: tuple[str, ...]
    program: Path
    version: str  # a digest of the program


class Run(NamedTuple):
    passed: bool
    processor_s: float
    seen: dict[str, str]  # by the number of a mutant: REACHED or DIFFERED


def digest_of(*files: Path) -> str:
    return hashlib.sha256(b"".join(file.read_bytes() for file in files)).hexdigest()[:16]


def tests_of(program: Path) -> Iterator[Judge]:
    """The tests of a program that `./test` runs."""
    module, version, suite = program.name.removesuffix("_test"), digest_of(program), ""
    for line in call([str(program), "--gtest_list_tests"], ROOT).splitlines():
        word = line.partition("#")[0].strip()
        if not line.startswith(" "):
            suite = word
        elif not re.search(f"{LONG_SIMULATIONS}|{LONG_TESTS}", f"{module}.{suite}{word}"):
            yield Judge(f"{module}.{suite}{word}", SIMULATOR if module.startswith("sim_") else UNIT,
                        (str(program), f"--gtest_filter={suite}{word}"), program, version)


def simulations_of(program: Path) -> Iterator[Judge]:
    """The saved scenarios, and as many seeds as `./test` simulates."""
    version = digest_of(program.with_name(SECOND_PROGRAMS[program.name]))
    runs = [f"--scenario {file.relative_to(ROOT)}"
            for file in sorted(ROOT.glob("src/sim/testdata/*.txt"))]
    runs += [f"--engine {engine} --nodes 4 --jobs 1 --seeds 1 --seed {seed}"
             for engine in ENGINES for seed in range(1, NEW_SEEDS + 1)]
    for options in runs:
        yield Judge(f"sim {options}", SIMULATOR, (str(program), "sim", "--quiet", *options.split()),
                    program, version)


def functional_tests_of(program: Path, pattern: str) -> Iterator[Judge]:
    for file in sorted(ROOT.glob("tests/functional/*.test.mjs")):
        if pattern and re.search(pattern, file.name):
            yield Judge(file.name, FUNCTIONAL, ("node", "--test", "--test-force-exit", str(file)),
                        program, digest_of(program, file))


def queue_of(runs: Mapping[Judge, Run], nearby: Set[str]) -> list[tuple[Judge, float]]:
    """The judges in order, each with the time at which it starts. Half of the time goes to the
    cheapest. Hundreds of those only start a node, so the other half goes to the judges that reach
    the most mutants nearby."""
    cheapest = sorted(runs, key=lambda judge: runs[judge].processor_s)
    closest = sorted(cheapest, key=lambda judge: -len(runs[judge].seen.keys() & nearby))
    starts = dict.fromkeys(cheapest, math.inf)
    for order in (cheapest, closest):
        start_s = 0.0
        for judge in order:
            starts[judge] = min(starts[judge], start_s)
            start_s += 2 * runs[judge].processor_s
    return sorted(starts.items(), key=lambda entry: entry[1])


class Panel:
    """Safe for threads, if each mutant is in one thread at a time."""

    def __init__(self, file: Path, judge_seconds: int) -> None:
        self.processes = Processes()
        self._file, self._judge_seconds, self._lock = file, judge_seconds, threading.Lock()
        lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else []
        self._runs = {key: Run(*run) for key, run in map(json.loads, lines)}

    def baseline(self, judge: Judge) -> Run:
        """A judge that fails here, or that takes too long, judges no mutant."""
        passed = f"{judge.version} {judge.name}"
        failed = f"{passed} within {self._judge_seconds} s"  # more time gives it another chance
        if passed not in self._runs and failed not in self._runs:
            with tempfile.NamedTemporaryFile("r") as log:
                run = self._run(judge, {"HOLDFAST_MUTANT_LOG": log.name}, self._judge_seconds)
                # In reverse order, DIFFERED comes after REACHED and replaces it.
                lines = sorted(log.read().splitlines(), reverse=True)
                self._keep(passed if run.passed else failed,
                           run._replace(seen=dict(map(str.split, lines))))
        return self._runs.get(passed) or self._runs[failed]

    def try_mutant(self, mutant: Drawn, judges: Sequence[Judge], seconds: float,
                   nearby: Set[str] = frozenset()) -> None:
        """Each kind of judge has `seconds`, but functional tests have no such cap. `nearby` has the
        numbers of the mutants in the same folder."""
        runs = {judge: run for judge in judges if (run := self.baseline(judge)).passed}
        seen = {judge: run.seen.get(str(mutant.number)) for judge, run in runs.items()}
        able = {judge: run for judge, run in runs.items() if seen[judge] == DIFFERED}
        mutant.result = DIFFERED if able else REACHED if any(seen.values()) else UNREACHED
        mutant.passed = mutant.untried = 0
        for kind in KINDS:
            queue = queue_of({judge: able[judge] for judge in able if judge.kind == kind}, nearby)
            for judge, start_s in queue:
                key = f"{judge.version} {judge.name} with {mutant.number}"
                if start_s >= seconds and kind != FUNCTIONAL and key not in self._runs:
                    mutant.untried += 1
                elif self._kills(judge, mutant.number, key):
                    mutant.result, mutant.by, mutant.untried = KILLED, judge.name, 0
                    return
                else:
                    mutant.passed += 1

    def _kills(self, judge: Judge, number: int, key: str) -> bool:
        """A test must fail twice, because some use sockets and clocks. The simulator uses none."""
        if key not in self._runs:
            limit_s = math.ceil(1 + SLOWER_MAX * self.baseline(judge).processor_s)
            for _ in range(1 if judge.kind == SIMULATOR else 2):
                if (run := self._run(judge, {"HOLDFAST_MUTANT": str(number)}, limit_s)).passed:
                    break
            self._keep(key, run)
        return not self._runs[key].passed

    def _run(self, judge: Judge, variables: dict[str, str], limit_s: int) -> Run:
        if judge.kind == FUNCTIONAL:
            outcome = self.processes.run(list(judge.command), ROOT, FUNCTIONAL_SECONDS,
                                         variables | {"HOLDFAST": str(judge.program)})
        else:
            outcome = self.processes.run(list(judge.command), ROOT, WAIT_SECONDS + limit_s,
                                         variables, limit_s)
        return Run(outcome.code == 0, round(outcome.processor_s, 4), {})

    def _keep(self, key: str, run: Run) -> None:
        with self._lock, self._file.open("a", encoding="utf-8") as file:
            self._runs[key] = run
            file.write(json.dumps([key, run]) + "\n")

"""Asks the judges about one planted bug. A failure is a kill only if the same judge passes without
the bug. A test must also fail a second time, since a busy machine can fail one by chance."""
import re
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from catalogue import ANY_CHECKER, Mutant
from processes import Outcome, Processes
from results import KILLED, Result
from workshop import Bug, Workshop

SEEDS, SCENARIO, UNIT, FUNCTIONAL = "seeds", "scenario", "unit test", "functional test"
EXPLORATION = "exploration"
PORTIONS = (10, 20, 50, 100, 200)  # of seeds, for one call of the simulator
FALSE_ALARMS_MAX = 5               # of one program; then the next judge is asked


@dataclass(frozen=True)
class Settings:
    nodes: int = 3
    faults: str = "swarm"
    extra: str = ""
    seeds_max: int = 5000
    seeds_seconds: float = 180
    timeout_seconds: float = 900
    functional: str = ""  # a pattern for more functional tests than the patch names


@dataclass
class Court:
    """What the trials of one run share."""
    workshop: Workshop
    settings: Settings
    processes: Processes = field(default_factory=Processes)
    _controls: dict[str, Outcome] = field(default_factory=dict)
    _locks: dict[str, threading.Lock] = field(default_factory=dict)

    def control(self, name: str, run: Callable[[], Outcome]) -> Outcome:
        """A run without a bug, made once."""
        with self._locks.setdefault(name, threading.Lock()):
            if name not in self._controls:
                self._controls[name] = run()
            return self._controls[name]


def violated_rule(outcome: Outcome) -> str | None:
    """None also for a crash that names no rule."""
    line = re.search(r"^violated: (.*)$", outcome.output, re.M)
    if not line or not outcome.code:
        return None
    if line[1].startswith("CHECK"):  # only its words, without condition and place
        return re.sub(r" \(.*\) at \S+.*", "", line[1].strip())
    return line[1].split(":")[0].strip() if outcome.code in (2, 3) else None


def number_in(outcome: Outcome, name: str) -> int | None:
    lines = re.findall(rf"^{name}: (\d[\d,]*)", outcome.output, re.M)
    return int(lines[-1].replace(",", "")) if lines else None


def ending(outcome: Outcome) -> str:
    if outcome.code is None:
        return "takes too long"
    return f"violates {rule}" if (rule := violated_rule(outcome)) else f"ends with {outcome.code}"


def failed_test(outcome: Outcome) -> str | None:
    """The first test that failed, or else the one that crashed or hung."""
    failed = re.findall(r"^\[  FAILED  \] ([\w/]+\.[\w/]+)", outcome.output, re.M)
    begun = re.findall(r"^\[ RUN      \] (\S+)", outcome.output, re.M)
    return next(iter(failed + begun[-1:]), None)


class Trial:
    """Each judge returns whether it has killed the bug."""

    def __init__(self, court: Court, mutant: Mutant, bug: Bug) -> None:
        self.court, self.mutant, self.bug = court, mutant, bug
        self.workshop, self.settings = court.workshop, court.settings
        self.result = Result()
        self._asked: set[str] = set()

    def by_tests(self, last: Result | None = None) -> Result:
        """First what killed the bug last time, then the judge that the patch names: a test, or the
        seeds for a rule. Bugs of the exploration score meet the seeds first, from the first seed,
        because that page compares the two."""
        if last and "Explore" not in self.mutant.fields and self._kills_again(last):
            return self.result
        checker = self.mutant.checker
        judges = [self._unit_tests, self._seeds, self._scenarios, self._functional_tests]
        if "Explore" in self.mutant.fields:
            judges = [self._seeds, self._named_unit_tests, self._scenarios, self._unit_tests,
                      self._functional_tests]
        elif checker.endswith("_test"):
            judges.insert(0, self._named_unit_tests)
        elif checker.endswith(".test"):
            judges.insert(0, lambda: self._functional_test(f"{checker}.mjs"))
        elif checker != ANY_CHECKER:
            judges = [self._seeds, self._scenarios, self._unit_tests, self._functional_tests]
        any(judge() for judge in judges)
        return self.result

    def by_exploration(self) -> Result:
        options = ["--exhaustive", *self.mutant.fields["Explore"].split()]
        outcome = self._simulate(options)
        self.result.states = number_in(outcome, "states") or 0
        self._judge_simulation(EXPLORATION, "the exploration", options, outcome)
        return self.result

    def _kills_again(self, last: Result) -> bool:
        if last.judge == SEEDS:
            return self._seed(last.seeds)
        if last.judge == SCENARIO:
            return self._scenarios(last.by.split(", ")[-1])
        if last.judge == UNIT:
            return self._unit_test(*last.by.split())
        return False

    def _kill(self, judge: str, by: str) -> bool:
        self.result.what, self.result.judge, self.result.by = KILLED, judge, by
        return True

    def _note(self, text: str) -> bool:
        self.result.notes.append(text)
        return False

    def _run(self, target: str, run: Callable[[Path], Outcome]) -> Outcome:
        program = self.bug.program(target)
        start = time.monotonic()
        outcome = run(program)
        self.result.seconds += time.monotonic() - start
        return outcome

    def _caller(self, words: list[str], seconds: float | None = None) -> Callable[[Path], Outcome]:
        return lambda program: self.court.processes.run(
            [str(program), *words], self.workshop.copy, seconds or self.settings.timeout_seconds)

    def _passes_without(self, name: str, key: str, target: str,
                        run: Callable[[Path], Outcome]) -> bool:
        control = self.court.control(key, lambda: run(self.workshop.sound(target)))
        return control.code == 0 or self._note(f"without the bug, {name} {ending(control)}")

    # ---------------------------------------------------------------------------- the simulator

    def _simulate(self, options: list[str], seconds: float | None = None) -> Outcome:
        return self._run("holdfast", self._caller(["sim", *options], seconds))

    def _judge_simulation(self, judge: str, name: str, options: list[str],
                          outcome: Outcome) -> bool:
        rule = violated_rule(outcome)
        if rule is None:
            return outcome.code != 0 and self._note(f"{name} {ending(outcome)}")
        again = self._caller(["sim", *options])
        return (self._passes_without(name, " ".join(options), "holdfast", again) and
                self._kill(judge, f"{rule}, {name}" if judge == SCENARIO else rule))

    def _seed_options(self, first: int, count: int) -> list[str]:
        own = self.mutant.options
        is_scripted = "--combinations" in own or "--recoveries" in own
        usual = {} if is_scripted else {"--faults": self.settings.faults}
        if usual and "--ledgers" not in own:  # else each has its own engine and size
            usual |= {"--engine": "raft", "--nodes": str(self.settings.nodes)}
        return [*(word for pair in usual.items() if pair[0] not in own for word in pair),
                *self.settings.extra.split(), *own, "--jobs", "1", "--quiet",
                "--seed", str(first), "--seeds", str(count)]

    def _seeds(self) -> bool:
        end = self.result.seconds + self.settings.seeds_seconds
        portions, alarms = iter(PORTIONS), 0
        while (self.result.seeds < self.settings.seeds_max and self.result.seconds < end and
               alarms < FALSE_ALARMS_MAX):
            first = self.result.seeds + 1
            count = min(next(portions, PORTIONS[-1]), self.settings.seeds_max - first + 1)
            outcome = self._simulate(self._seed_options(first, count), end - self.result.seconds)
            if outcome.code == 0:
                self.result.seeds += count
                continue
            seed = number_in(outcome, "seed")
            if seed is None:
                return outcome.code is not None and self._note(f"the simulator {ending(outcome)}")
            self.result.seeds = seed
            if self._judge_simulation(SEEDS, f"seed {seed}", self._seed_options(seed, 1), outcome):
                return True
            alarms += 1
        return False

    def _seed(self, seed: int) -> bool:
        options = self._seed_options(seed, 1)
        outcome = self._simulate(options, self.settings.seeds_seconds)
        if self._judge_simulation(SEEDS, f"seed {seed}", options, outcome):
            self.result.seeds = seed
        return self.result.is_kill

    def _scenarios(self, pattern: str = "*.txt") -> bool:
        for file in sorted((self.workshop.copy / "src/sim/testdata").glob(pattern)):
            options = ["--scenario", str(file), "--quiet"]
            outcome = self._simulate(options, self.settings.seeds_seconds)
            if self._judge_simulation(SCENARIO, file.name, options, outcome):
                return True
        return False

    # ------------------------------------------------------------------------------------ tests

    def _is_confirmed(self, name: str, key: str, target: str,
                      run: Callable[[Path], Outcome]) -> bool:
        return self._passes_without(name, key, target, run) and (
            self._run(target, run).code != 0 or self._note(f"{name} failed only once"))

    def _unit_programs(self) -> list[str]:
        """Those with the bug: of its own module, then the ones that link the fewest modules."""
        links = self.workshop.recipes.links
        own = {unit.target.removeprefix("holdfast_") + "_test" for unit in self.bug.units}
        # A module without a program of its own, such as api_http, has that of its folder.
        own = {name if name in links else name.split("_")[0] + "_test" for name in own}
        return sorted((name for name in links if name.endswith("_test") and self.bug.reaches(name)),
                      key=lambda name: (name not in own, len(links[name]), name))

    def _named_unit_tests(self) -> bool:
        """The patch names a program, or one of its files."""
        name = self.mutant.checker
        named = {unit.target for unit in self.workshop.recipes.units if unit.target == name or
                 any(Path(source).stem == name for source in unit.sources)}
        return any(self._unit_program(one) for one in self._unit_programs() if one in named)

    def _unit_tests(self) -> bool:
        return any(self._unit_program(one) for one in self._unit_programs())

    def _unit_test(self, target: str, test: str) -> bool:
        return (target in self._unit_programs() and
                self._run(target, self._caller([f"--gtest_filter={test}"])).code != 0 and
                self._judge_unit_test(target, test))

    def _judge_unit_test(self, target: str, test: str) -> bool:
        name = f"{target} {test}"
        return (self._is_confirmed(name, name, target, self._caller([f"--gtest_filter={test}"])) and
                self._kill(UNIT, name))

    def _unit_program(self, target: str) -> bool:
        if target in self._asked:
            return False
        self._asked.add(target)
        left_out: list[str] = []
        while len(left_out) < FALSE_ALARMS_MAX:
            outcome = self._run(target, self._caller(
                ["--gtest_fail_fast", "--gtest_filter=*-" + ":".join(left_out)]))
            test = failed_test(outcome)
            if outcome.code == 0 or test is None:
                return outcome.code != 0 and self._note(f"{target} {ending(outcome)}")
            if self._judge_unit_test(target, test):
                return True
            left_out.append(test)
        return False

    def _functional_tests(self) -> bool:
        """First the files whose name, then whose text has words of the patch's name and paths."""
        if not self.settings.functional:
            return False
        words = set(re.findall("[a-z]{4,}", " ".join([self.mutant.path.stem, *self.mutant.files])))

        def distance(file: Path) -> tuple[int, int, str]:
            text = file.read_text(encoding="utf-8")
            return (-sum(word in file.name for word in words),
                    -sum(word in text for word in words), file.name)
        files = sorted((self.workshop.tree / "tests/functional").glob("*.test.mjs"), key=distance)
        return any(self._functional_test(file.name) for file in files
                   if re.search(self.settings.functional, file.name))

    def _functional_test(self, name: str) -> bool:
        if name in self._asked:
            return False
        self._asked.add(name)
        chosen = dict(zip(self.mutant.options, self.mutant.options[1:]))
        variables = {"HOLDFAST_ENGINE": chosen.get("--engine", "raft"),
                     "HOLDFAST_POLICY": chosen.get("--policy", "")}

        def run(program: Path) -> Outcome:  # in the tree itself, which has the clients' packages
            return self.court.processes.run(
                ["node", "--test", "--test-force-exit", f"tests/functional/{name}"],
                self.workshop.tree, self.settings.timeout_seconds,
                variables | {"HOLDFAST": str(program)})
        return (self._run("holdfast", run).code != 0 and
                self._is_confirmed(name, f"{name} {variables}", "holdfast", run) and
                self._kill(FUNCTIONAL, name))

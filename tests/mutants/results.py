"""What became of each bug, kept in a file so that a run can be interrupted."""
import hashlib
import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

KILLED, SURVIVED = "killed", "survived"


@dataclass
class Result:
    what: str = SURVIVED  # or "does not apply", "does not build"
    judge: str = ""
    by: str = ""          # the rule, or the test
    seeds: int = 0        # the one that killed, or how many held
    states: int = 0
    seconds: float = 0    # of the judges, without the compiler
    notes: list[str] = field(default_factory=list)  # failures that are no kill
    patch: str = ""       # digests of what the result holds for
    code: str = ""
    tests: str = ""

    @property
    def is_kill(self) -> bool:
        return self.what == KILLED


@dataclass(frozen=True)
class Version:
    code: str   # of the program, with the simulator
    tests: str  # of the tests, and of how hard they are tried

    def keeps(self, result: Result | None, patch: str) -> bool:
        """A kill outlives a change of the tests. A survivor gets another trial."""
        return (result is not None and (result.patch, result.code) == (patch, self.code) and
                (result.is_kill or result.tests == self.tests))


def version_of(tree: Path, paths: list[str], settings: str) -> Version:
    code, tests = hashlib.sha256(), hashlib.sha256(settings.encode())
    for path in paths:
        if path.endswith(".md") or path.startswith("tests/mutants/"):
            continue
        is_test = path.endswith(("_test.cpp", "_test.h")) or "/testdata/" in path
        is_code = path.startswith(("src/", "cmake/", "CMake")) and not is_test
        (code if is_code else tests).update(
            path.encode() + hashlib.sha256((tree / path).read_bytes()).digest())
    return Version(code.hexdigest()[:16], tests.hexdigest()[:16])


def load(file: Path) -> dict[str, Result]:
    stored = json.loads(file.read_text(encoding="utf-8")) if file.exists() else {}
    return {name: Result(**one) for name, one in stored.items()}


def save(file: Path, results: dict[str, Result]) -> None:
    new = file.with_suffix(".new")
    new.write_text(json.dumps({name: asdict(one) for name, one in results.items()}, indent=1),
                   encoding="utf-8")
    new.replace(file)


def read_explored(file: Path) -> dict[str, Result]:
    """The committed results of the exploration. They are of no known version."""
    rows = [line.split("\t") for line in file.read_text(encoding="utf-8").splitlines()[1:]]
    return {name: Result(what, judge, by, states=int(states), seconds=float(seconds))
            for name, what, judge, by, states, seconds in rows}


def write_explored(file: Path, results: dict[str, Result]) -> None:
    """`states` and `seconds` count up to the violation."""
    file.write_text("id\tresult\tjudge\tby\tstates\tseconds\n" + "".join(
        f"{name}\t{one.what}\t{one.judge}\t{one.by}\t{one.states}\t{one.seconds:.1f}\n"
        for name, one in results.items()), encoding="utf-8")


def read_kills(file: Path) -> dict[str, Result]:
    """The results that are committed. They are of no known version."""
    rows = [line.split("\t") for line in file.read_text(encoding="utf-8").splitlines()[1:]]
    return {name: Result(what, judge, by, int(seeds)) for name, what, judge, by, seeds in rows}


def write_kills(file: Path, results: dict[str, Result]) -> None:
    """`seeds` has the seed that killed the bug, or else the number of seeds that it survived."""
    file.write_text("id\tresult\tjudge\tby\tseeds\n" + "".join(
        f"{name}\t{one.what}\t{one.judge}\t{one.by}\t{one.seeds}\n"
        for name, one in results.items()), encoding="utf-8")

"""Reads the tags of a functional test, which are lines such as `// @run bft pow`.
tests/README.md explains them."""
import dataclasses
import re
from pathlib import Path

from runner import ROOT

VOTING = ("bft", "bft-pos", "bft-dpos", "raft", "paxos")
ENGINES = (*VOTING, "pow", "hosted")
SUBFOLDER = re.compile(r"tests/functional/\w+/")
TAG = re.compile(r"^// @(?!ts-)(\S+)(.*)$", re.M)


class BadTag(Exception):
    """The text names the file and the tag."""


@dataclasses.dataclass(frozen=True)
class TestFile:
    path: str
    every_run: tuple[str, ...]
    only_with_engines: tuple[str, ...]
    covers: tuple[str, ...]
    packages: tuple[str, ...]
    is_slow: bool
    is_long: bool

    @property
    def is_usual(self) -> bool:
        """The files in subfolders of tests/functional belong to a long test."""
        return not SUBFOLDER.match(self.path)

    @property
    def name(self) -> str:
        path = Path(self.path)
        name = path.name if self.is_usual else f"{path.parent.name}/{path.name}"
        return name.removesuffix(".test.mjs")

    @property
    def first_engine(self) -> str:
        return (*self.every_run, *self.only_with_engines)[0]


def engines_of(path: str, words: list[str]) -> tuple[str, ...]:
    groups = {"voting": VOTING, "none": ()}
    engines = [engine for word in words for engine in groups.get(word, (word,))]
    if not words or not set(engines) <= set(ENGINES):
        raise BadTag(f"{path}: '{' '.join(words)}' must be some of "
                     f"{', '.join([*ENGINES, *groups])}")
    return tuple(dict.fromkeys(engines))


def parse(path: str, text: str) -> TestFile:
    tags: dict[str, list[str]] = {}
    for name, words in TAG.findall(text):
        if name not in ("run", "engines", "covers", "npm", "slow", "long"):
            raise BadTag(f"{path}: there is no tag @{name}")
        tags.setdefault(name, []).extend(words.split())
    every_run = engines_of(path, tags.get("run", ["bft"]))
    others = tuple(engine for engine in engines_of(path, tags.get("engines", ["voting"]))
                   if engine not in every_run)
    if not every_run and not others:
        raise BadTag(f"{path}: with these tags it never runs")
    return TestFile(path, every_run, others, tuple(tags.get("covers", ())),
                    tuple(tags.get("npm", ())), "slow" in tags or "long" in tags, "long" in tags)


def read_files(*patterns: str) -> list[TestFile]:
    return [parse(str(file.relative_to(ROOT)), file.read_text(encoding="utf-8"))
            for pattern in patterns for file in sorted(ROOT.glob(pattern))]


def usual_files() -> list[TestFile]:
    return read_files("tests/functional/*.test.mjs", "tests/spec/*.test.mjs")


def functional_files() -> list[TestFile]:
    return [*usual_files(), *read_files("tests/functional/*/*.test.mjs")]

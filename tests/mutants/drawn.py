"""The mutants of one draw, and what became of each. The file has one line of JSON for each."""
import json
from dataclasses import asdict, dataclass
from pathlib import Path

from sites import Site

# What the best judge did with a mutant, from the worst to the best.
UNREACHED, REACHED, DIFFERED, KILLED = "unreached", "reached", "differed", "killed"


@dataclass
class Drawn:
    number: int  # its place in the order of the seed, from 1
    site: Site
    result: str = UNREACHED
    by: str = ""      # the judge that killed it
    passed: int = 0   # judges in which it made a difference, and that passed all the same
    untried: int = 0  # such judges for which there was no time


def load(file: Path) -> list[Drawn]:
    rows = map(json.loads, file.read_text(encoding="utf-8").splitlines())
    return [Drawn(**row | {"site": Site(**row["site"])}) for row in rows]


def save(file: Path, mutants: list[Drawn]) -> None:
    new = file.with_suffix(".new")
    new.write_text("".join(json.dumps(asdict(one)) + "\n" for one in mutants), encoding="utf-8")
    new.replace(file)

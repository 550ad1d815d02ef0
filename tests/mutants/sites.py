"""A site is a place in a source, with the one change that makes a mutant of it."""
import dataclasses
import random
import re
from collections.abc import Iterable
from dataclasses import dataclass

DROP, COMPARISON, NEIGHBOUR = "drop", "comparison", "neighbour"
OPERATORS = (DROP, COMPARISON, NEIGHBOUR)
FOLDERS = ("src/ledger/contracts", "src/ledger/state", "src/node")
# Sources are read in this encoding, so that an index into the text is also an offset in bytes.
BYTEWISE = "latin-1"


@dataclass(frozen=True, order=True)
class Site:
    """Positions count from the start of `text`, so that a site outlives edits of other lines."""
    path: str
    line: int        # the first line of `text`
    start: int       # of the statement or the expression
    end: int
    operator: str
    token: int       # where `old` starts
    old: str         # a comparison's sign, a variable, or a field with its `.` or `->`
    new: str
    is_read: bool    # the variable is only read here, so an equal neighbour changes nothing
    function: str
    text: str        # the whole lines that contain the site

    @property
    def change(self) -> str:
        """For example: `a < b` becomes `a <= b`."""
        before = self.text[self.start:self.end]
        if self.operator == DROP:
            return f"drop `{' '.join(before.split())}`"
        after = (self.text[self.start:self.token] + self.new +
                 self.text[self.token + len(self.old):self.end])
        return f"`{' '.join(before.split())}` becomes `{' '.join(after.split())}`"

    def found_in(self, source: str) -> "Site | None":
        """The same site in another version of its source, unless its lines have changed."""
        lines = [source.count("\n", 0, match.start()) + 1
                 for match in re.finditer(f"^{re.escape(self.text)}$", source, re.M)]
        if not lines:
            return None
        return dataclasses.replace(self, line=min(lines, key=lambda line: abs(line - self.line)))


def is_production(path: str, folders: Iterable[str]) -> bool:
    return (path.endswith(".cpp") and not path.endswith("_test.cpp") and
            any(path == folder or path.startswith(f"{folder}/") for folder in folders))


def folder_of(path: str) -> str:
    """The row of a report in which a source is counted."""
    folder = path.removeprefix("src/").rpartition("/")[0]
    if folder.startswith("ledger/contracts") and folder != "ledger/contracts/links":
        return "ledger/contracts without links"
    return folder


def shuffled(sites: Iterable[Site], seed: int) -> list[Site]:
    """Each site is equally likely at each place, so each start of the list is a uniform draw."""
    order = sorted(sites)
    random.Random(seed).shuffle(order)
    return order

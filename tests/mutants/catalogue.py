"""The planted bugs: reading their headers."""
import hashlib
import re
from pathlib import Path

FOLDER = Path(__file__).resolve().parent
ROOT = FOLDER.parents[1]
FIELDS = ("Id", "Kind", "Source", "Wrong", "Scenario", "Checker", "Options")
OPTIONAL_FIELDS = ("Explore", "Survives", "Callers")
ANY_CHECKER = "any"
KINDS = {"S": "safety", "L": "liveness", "D": "durability"}
NAME = re.compile(r"([A-Z]+[0-9]+[a-z]?)-[a-z0-9-]+\.patch")


class Mutant:
    """One patch: `fields` by name, `problems` of the header in words, `diff` as it stands."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.name = path.name
        header, separator, self.diff = path.read_text(encoding="utf-8").partition("\n\n--- ")
        self.problems = [] if separator else ["no empty line between header and diff"]
        self.fields: dict[str, str] = {}
        for line in header.splitlines():
            key, _, value = line.partition(": ")
            if key not in FIELDS + OPTIONAL_FIELDS or key in self.fields or not value.strip():
                self.problems.append(f"unknown, repeated or empty header line: {line}")
            else:
                self.fields[key] = value.strip()
        missing = [key for key in FIELDS if key not in self.fields]
        if missing:
            self.problems.append("the header lacks " + ", ".join(missing))
        elif self.kind not in KINDS:
            self.problems.append(f"kind {self.kind} is none of {', '.join(KINDS)}")
        match = NAME.fullmatch(self.name)
        if not match or match[1] != self.fields.get("Id"):
            self.problems.append("the file is not named <Id>-<short-name>.patch")

    @property
    def id(self) -> str:
        return self.fields.get("Id", self.name)

    @property
    def kind(self) -> str:
        return self.fields["Kind"]

    @property
    def checker(self) -> str:
        return self.fields["Checker"]

    @property
    def options(self) -> list[str]:
        return [] if self.fields["Options"] == "none" else self.fields["Options"].split()

    @property
    def files(self) -> list[str]:
        return sorted(set(re.findall(r"^(?:--- a|\+\+\+ b)/(\S+)", "--- " + self.diff, re.M)))

    def digest(self, *keys: str) -> str:
        """Of the change and these keys. A result outlives a change of the other keys."""
        parts = [self.diff, *(self.fields.get(key, "") for key in keys)]
        return hashlib.sha256("\0".join(parts).encode()).hexdigest()[:16]


def order(mutant: Mutant) -> tuple[int, str, int, str]:
    """R1, R2, …, R10, then the other families, our own last."""
    letters, number, rest = re.findall(r"([A-Z]*)(\d*)(.*)", mutant.id)[0]
    families = ["R", "P", "B", "W", "G"]
    rank = families.index(letters) if letters in families else len(families)
    return rank, letters, int(number or 0), rest


def load(folder: Path = FOLDER) -> list[Mutant]:
    return sorted((Mutant(path) for path in Path(folder).glob("*.patch")), key=order)

"""Words that the project has retired. Some name a person where English names the thing: pages,
comments and messages have none. Others were private terms: names in C++ have none."""
from __future__ import annotations

import functools
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from pages import FENCED

GIVEN_UP = re.compile(
    r"\b(whoever|nobody|somebody|anybody|anew|for good|for ever|once more|went on|goes on"
    r"|(?:his|its) word|liars?)\b", re.I)
# These are signed, returned by a contract, or names that users and seeds rely on.
FIXED = re.compile(
    r"Whoever shows this may read|somebody does not agree|nobody delegates by this policy"
    r"|nobody worked for that block|nobody can decide that by proof of work"
    r"|who are gone for ever"
    r'|"(?:went on|for good|liars?|NoBody )"|--liars|liar-run')
RETIRED = {word: instead
           for line in Path(__file__).with_name("retired_words.txt").read_text("utf-8").splitlines()
           if not line.startswith("#")
           for words, instead in [line.split(": ")] for word in words.split()}

PAGES = re.compile(r"^(?:(?:docs|src|bench|examples)/.+|README|CHANGELOG|CONTRIBUTING)\.md$")
QUOTED = re.compile(r"`[^`\n]*`")
SOURCES = re.compile(r"^src/.*\.(?:h|cpp)$")
# Comments and literals. The titles of tests count as names.
NOT_NAMES = re.compile(r'''//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|'\\?.\'''',
                       re.S)


def blank(match: re.Match[str]) -> str:
    return re.sub(r"[^\n]", " ", match[0])


def persons(path: str, text: str) -> Iterator[str]:
    for found in GIVEN_UP.finditer(text):
        line = text.count("\n", 0, found.start()) + 1
        yield f'{path}:{line}: "{found[0]}": name the thing, not a person'


@functools.cache
def retired_word_in(name: str) -> str | None:
    parts = "_".join(re.findall(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])", name)).lower()
    return next((word for word in RETIRED if f"_{word}_" in f"_{parts}_"), None)


def retired_names(path: str, text: str) -> Iterator[str]:
    for name in sorted({Path(path).stem, *re.findall(r"\w+", NOT_NAMES.sub(" ", text))}):
        if word := retired_word_in(name):
            yield f'{path}: {name}: "{word}" is retired; write {RETIRED[word]}'


def check(root: str, files: Iterable[str]) -> list[str]:
    problems: list[str] = []
    for path in files:
        if not PAGES.match(path) and not SOURCES.match(path):
            continue
        text = Path(root, path).read_text(encoding="utf-8", errors="replace")
        if PAGES.match(path):  # code and quoted output stay as the program has them
            problems += persons(path, QUOTED.sub(blank, FENCED.sub(blank, text)))
        else:
            problems += [*persons(path, FIXED.sub("", text)), *retired_names(path, text)]
    return problems

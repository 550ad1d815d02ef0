"""Rules for the manual: its index is complete, and what other files cite of it exists."""
from __future__ import annotations

import os
import re

INDEX = "docs/README.md"

FENCED = re.compile(r"^ *```.*?^ *```", re.M | re.S)
URL = re.compile(r"https?://\S+")
ADJACENT_LITERALS = re.compile(r'(?<!\\)"\n\s*"')
# A path with or without an anchor, `"Heading" in PATH`, `[PATH, Heading]`, or
# `PATH has the limits: "Heading"`.
CITATION = re.compile(r'(?:"(?P<before>[A-Z][^"\\\n]*)\\?" in )?'
                      r"\b(?P<page>docs/[\w./-]+\.(?:md|svg|png))"
                      r"(?:#(?P<anchor>[\w-]+)|, (?P<after>[\w ]+)\]"
                      r'|[a-z ]*: \\?"(?P<quoted>[A-Z][^"\\\n]*))?')
# Records of releases, data of others, and the invented trees of self-tests.
NOT_CITING = re.compile(r"tests/compat/.+/|tests/fuzz/corpus/|scripts/(check_\w+|\w+_test)\.py"
                        r"|tests/functional/site\.test\.mjs")
OTTERSCAN_PAGE = "docs/custom-jsonrpc.md"


def read(root: str, path: str) -> str:
    with open(os.path.join(root, path), encoding="utf-8", errors="replace") as file:
        return file.read()


def slug(heading: str) -> str:
    """The anchor that a page makes of a heading."""
    text = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading).strip().lower()
    return re.sub(r"[^\w\- ]", "", text).replace(" ", "-")


def anchors(text: str) -> set[str]:
    return {slug(title) for title in re.findall(r"^#+ (.+)$", FENCED.sub("", text), re.M)}


def is_page(path: str) -> bool:
    return path.startswith("docs/") and path.endswith(".md")


def check_index(root: str, files: list[str]) -> list[str]:
    index = read(root, INDEX) if INDEX in files else ""
    return [f"{INDEX}: no link to {path}" for path in sorted(filter(is_page, files))
            if path != INDEX and f"]({path.removeprefix('docs/')})" not in index]


def check_citations(root: str, files: list[str]) -> list[str]:
    """In files of any kind: messages, comments, the console, alert rules, patches."""
    headings = {path: anchors(read(root, path)) if is_page(path) else set()
                for path in files if path.startswith("docs/")}
    problems = []
    for path in sorted(files):
        if NOT_CITING.match(path) or "docs/" not in (text := read(root, path)):
            continue
        for found in CITATION.finditer(URL.sub("", ADJACENT_LITERALS.sub("", text))):
            page = found["page"]
            heading = found["anchor"] or found["before"] or found["after"] or found["quoted"]
            if page == OTTERSCAN_PAGE:
                continue
            if page not in headings:
                problems.append(f"{path}: there is no {page}")
            elif heading and slug(heading) not in headings[page]:
                problems.append(f'{path}: {page} has no heading "{heading}"')
    return problems

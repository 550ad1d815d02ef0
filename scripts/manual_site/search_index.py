"""What static/search.js searches: each section, each row of a table, and each setting.

Sphinx's own search splits `journal.missing` into words, finds only whole pages, and shows no
excerpt from file://. But the repair of an error is one row of a long page."""
from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any, Iterator, NamedTuple
from urllib.parse import quote

FILE = "_static/search-index.js"


class Entry(NamedTuple):
    address: str
    place: str
    title: str
    names: list[str]  # what the entry defines
    text: str


def plain(text: str) -> str:
    return " ".join(text.split())


def all_of(node: Any, tag: str) -> list[Any]:
    return list(node.findall(lambda found: found.tagname == tag))


def rows_of(page: str, place: str, table: Any, taken: set[str]) -> Iterator[Entry]:
    """Also gives each row an anchor. No heading's anchor has a colon."""
    head, *rows = all_of(table, "row")
    columns = [plain(cell.astext()) for cell in head.children[1:]]
    for row in rows:
        title, *cells = (plain(cell.astext()) for cell in row.children)
        codes = [plain(code.astext()) for code in all_of(row[0], "literal")]
        names = [re.split(r"\(|(?<=\w) (?=[A-Z\[])", code)[0] for code in codes] or [title]
        anchor = stem = "row:" + re.sub(r"[^\w.]+", "-", names[0], flags=re.A).strip("-")[:40]
        count = 1
        while anchor in taken:
            count += 1
            anchor = f"{stem}-{count}"
        taken.add(anchor)
        row["ids"] = [anchor]
        if len(cells) > 1:
            cells = [f"{column}: {cell}" for column, cell in zip(columns, cells) if cell]
        yield Entry(f"{page}#{anchor}", place, title, names, " · ".join(cells))


def settings_of(address: str, place: str, toml: str) -> Iterator[Entry]:
    """Each key that has a comment. The address lets the browser scroll to that comment."""
    table = ""
    comment: list[str] = []
    for line in toml.splitlines():
        if line.startswith("#"):
            comment.append(line.lstrip("# "))
            continue
        if line.startswith("["):
            table = line.strip("[]") + "."
        elif comment and (key := re.match(r"\w+(?= =)", line)):
            words = quote(comment[0], safe="").replace("-", "%2D")
            yield Entry(f"{address}:~:text={words}", place, table + key[0],
                        [table + key[0], key[0]], " ".join([*comment, line]))
        comment = []


def entries_of(name: str, tree: Any) -> Iterator[Entry]:
    page, sections = f"{name}.html", all_of(tree, "section")
    taken: set[str] = set()
    for section in sections:
        title, page_title = section[0].astext(), sections[0][0].astext()
        place = page_title if section is sections[0] else f"{page_title} › {title}"
        address = f"{page}#{section['ids'][0]}"
        prose = []
        for part in section.children[1:]:
            if part.tagname == "table":
                yield from rows_of(page, place, part, taken)
            elif part.tagname == "literal_block" and name == "reference/settings":
                yield from settings_of(address, place, part.astext())
            elif part.tagname != "section":
                prose.append(part.astext())
        yield Entry(address, page_title, title, [title.removeprefix("holdfast "), title],
                    plain(" ".join(prose)))


def write(site: Path, entries: list[Entry]) -> None:
    """As a script, because a page from file:// may not fetch other files."""
    text = json.dumps(entries, separators=(",", ":"))
    (site / FILE).write_text(f"globalThis.search_index = {text};\n", encoding="utf-8")

"""The extension of Sphinx: GitHub's anchors, links between the pages, and our own search.

Sphinx and its nodes are typed as Any, because Debian has no types for docutils."""
from __future__ import annotations

import importlib
import json
import posixpath
from collections import Counter
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from pages import slug

from . import search_index, sources

nodes: Any = importlib.import_module("docutils.nodes")
COLOURED = {"cpp", "ini", "java", "js", "json", "nginx", "python", "sh", "solidity", "toml", "yaml"}
SHORT_CELL_LETTERS_MAX = 50


def set_anchors(tree: Any) -> None:
    """GitHub counts equal headings: "usage", "usage-1"."""
    for note in list(tree.findall(nodes.system_message)):  # about equal headings, with a path
        note.parent.remove(note)
    seen: Counter[str] = Counter()
    for section in tree.findall(nodes.section):
        anchor = slug(section[0].astext())
        section["ids"] = [f"{anchor}-{seen[anchor]}" if seen[anchor] else anchor]
        seen[anchor] += 1


def set_languages(tree: Any) -> None:
    for block in tree.findall(nodes.literal_block):
        if block.get("language") == "output":
            block["classes"].append("output")
        if block.get("language") not in COLOURED:
            block["language"] = "text"


def mark_sentences(tree: Any) -> None:
    for cell in tree.findall(nodes.entry):
        if len(cell.astext()) > SHORT_CELL_LETTERS_MAX:
            cell["classes"].append("sentences")


def set_links(tree: Any, source: str, names: dict[str, str]) -> None:
    for image in list(tree.findall(nodes.image)):
        if path := sources.resolve(source, image["uri"]):
            image["uri"] = f"/{path}"
        else:
            image.replace_self(nodes.inline(text=image.get("alt", "")))
    for link in list(tree.findall(nodes.reference)):
        if "refuri" not in link or not (path := sources.resolve(source, link["refuri"])):
            continue
        if path in names:
            page = posixpath.relpath(f"{names[path]}.html", posixpath.dirname(names[source]) or ".")
            anchor = urlsplit(link["refuri"]).fragment
            link["refuri"] = f"{page}#{anchor}" if anchor else page
        else:
            place = [nodes.Text(" (in the source: "), nodes.literal(text=path), nodes.Text(")")]
            link.replace_self(nodes.inline("", "", *link.children, *place))


def setup(app: Any) -> None:
    names, source_of = json.loads(Path(app.srcdir, sources.NAMES).read_text(encoding="utf-8"))
    entries: list[search_index.Entry] = []

    def on_start(_: Any) -> None:
        app.builder.search = False

    def on_read(_: Any, tree: Any) -> None:
        name = app.env.docname
        set_anchors(tree)
        set_languages(tree)
        mark_sentences(tree)
        set_links(tree, source_of[name], names)
        if not name.startswith(sources.COPIES):
            entries.extend(search_index.entries_of(name, tree))

    def on_page(_: Any, _name: str, _template: str, context: Any, _tree: Any) -> None:
        # Sphinx's own scripts, with jQuery, serve only its search.
        context["script_files"] = [
            script for script in context["script_files"]
            if str(getattr(script, "filename", script)).endswith(("furo.js", "site.js"))]

    def on_end(_: Any, error: Exception | None) -> None:
        if not error:
            search_index.write(Path(app.outdir), entries)

    app.connect("builder-inited", on_start)
    app.connect("doctree-read", on_read, priority=400)  # before Sphinx notes anchors and images
    app.connect("html-page-context", on_page, priority=900)
    app.connect("build-finished", on_end)

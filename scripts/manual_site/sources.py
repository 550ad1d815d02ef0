"""Chooses the pages of the site, and copies them into the folder that Sphinx reads.

The site has the manual, the changelog, and a copy of each file or folder that these link to. The
links of such a copy add no further pages, or the site would hold the whole repository."""
from __future__ import annotations

import json
import posixpath
import re
import shutil
from pathlib import Path
from urllib.parse import unquote, urlsplit

from pages import FENCED, INDEX, is_page

CHANGELOG = "CHANGELOG.md"
COPIES = "source/"
NAMES = "names.json"
LINK = re.compile(r"(!?)\[(?:[^\[\]]|\[[^\]]*\])*\]\(([^)\s]+)\)")
CODE = re.compile(r"`[^`\n]*`")
LANGUAGES = {".h": "cpp", ".cpp": "cpp", ".mjs": "js", ".js": "js", ".yaml": "yaml",
             ".yml": "yaml", ".json": "json", ".py": "python", ".sol": "solidity"}


def resolve(source: str, address: str) -> str | None:
    """The path in the repository that a link of `source` names. None for another site."""
    url = urlsplit(address)
    if url.scheme or url.netloc:
        return None
    if not url.path:
        return source
    return posixpath.normpath(posixpath.join(posixpath.dirname(source), unquote(url.path)))


def links_of(source: str, text: str) -> list[tuple[bool, str]]:
    """For each link within the repository: whether it is an image, and its path."""
    found = LINK.findall(CODE.sub("", FENCED.sub("", text)))
    return [(bool(mark), path) for mark, address in found if (path := resolve(source, address))]


def name_of(path: str) -> str:
    """The address of a page in the site, without ".html"."""
    if path in (INDEX, CHANGELOG):
        return "index" if path == INDEX else "changelog"
    if is_page(path):
        return path.removeprefix("docs/").removesuffix(".md")
    # Web servers often hide folders such as .github.
    return COPIES + re.sub(r"(^|/)\.", r"\1dot-", path.removesuffix(".md"))


def navigation(index: str) -> str:
    """A group for each row of the index's tables, and for the other links below each heading."""
    groups: dict[str, list[str]] = {}
    listed = {INDEX}
    heading = ""
    for line in index.splitlines():
        if line.startswith("##"):
            heading = line.lstrip("# ")
        cell = line.split("|")[1].strip() if line.startswith("|") else ""
        caption = ": ".join(part for part in (heading, cell) if part and "](" not in part)
        for _, path in links_of(INDEX, line):
            if is_page(path) and path not in listed:
                listed.add(path)
                groups.setdefault(caption or "Manual", []).append(name_of(path))
    groups.setdefault("Releases", []).append(name_of(CHANGELOG))
    return "".join("\n```{toctree}\n:hidden:\n"
                   f":caption: {json.dumps(caption)}\n\n" + "\n".join(names) + "\n```\n"
                   for caption, names in groups.items())


def listing(file: Path) -> str:
    try:
        text = file.read_text(encoding="utf-8")
    except UnicodeDecodeError:
        return "This file is not text.\n"
    fence = "`" * max([3, *(len(run) + 1 for run in re.findall("`+", text))])
    return f"{fence}{LANGUAGES.get(file.suffix, 'text')}\n{text.rstrip()}\n{fence}\n"


def copy_of(root: Path, files: list[str], path: str) -> str:
    """The page for a file outside the manual, or for a folder that has no README."""
    note = f"*This is a copy of `{path}` in the source of Holdfast.*\n\n"
    if path.endswith(".md"):
        return note + (root / path).read_text(encoding="utf-8")
    if path in files:
        return f"{note}# `{posixpath.basename(path)}`\n\n{listing(root / path)}"
    inside = sorted(file[len(path) + 1:] for file in files if file.startswith(f"{path}/"))
    text = f"{note}# `{path}`\n\n" + "".join(f"- `{name}`\n" for name in inside)
    return text + "".join(f"\n## `{name}`\n\n{listing(root / path / name)}" for name in inside
                          if "/" not in name and name != "package-lock.json")


def stage(root: Path, files: list[str], folder: Path) -> list[str]:
    """Returns the links to files that do not exist."""
    known = {*files, *(str(parent) for file in files for parent in Path(file).parents)}
    manual = sorted([CHANGELOG, *filter(is_page, files)])
    texts = {path: (root / path).read_text(encoding="utf-8") for path in manual}
    names = {path: name_of(path) for path in manual}
    for source in manual:
        for is_image, path in links_of(source, texts[source]):
            if path in known and path not in names and not is_image:
                readme = posixpath.normpath(f"{path}/README.md")
                page = readme if readme in known else path
                names[path] = names[page] = name_of(page)
                if page not in texts:
                    texts[page] = copy_of(root, files, page)
    problems = []
    for source, text in texts.items():
        for is_image, path in links_of(source, text):
            if path not in known:
                problems.append(f"{source}: there is no {path}")
            elif is_image:
                (folder / path).parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(root / path, folder / path)
        file = folder / f"{names[source]}.md"
        file.parent.mkdir(parents=True, exist_ok=True)
        # check_text reports a page that the index lacks, so Sphinx need not.
        file.write_text(text + navigation(text) if source == INDEX else
                        f"---\norphan: true\n---\n{text}", encoding="utf-8")
    sources = {names[source]: source for source in texts}
    (folder / NAMES).write_text(json.dumps([names, sources]), encoding="utf-8")
    return problems

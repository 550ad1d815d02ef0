"""Makes the theme's files of a built site work without a web server.

Debian ships Furo's sources unbundled. They take normalize.css from the server's root, import a
module, which a page from file:// may not do, and lack the colours for a system in dark mode."""
from __future__ import annotations

import re
import shutil
from pathlib import Path

NORMALIZE = "/javascript/normalize.css/normalize.css"
DARK_COLOURS = re.compile(r'body\[data-theme="dark"\] (\{\s*--color[^}]*\})')
LICENSED = ("furo", "node-normalize.css", "python3-pygments")


def bundle_style(file: Path) -> None:
    text = file.read_text(encoding="utf-8")
    if NORMALIZE in text:
        normalize = Path(f"/usr/share{NORMALIZE}").read_text(encoding="utf-8")
        text = text.replace(f"@import url({NORMALIZE});", normalize)
    if "prefers-color-scheme" not in text and (dark := DARK_COLOURS.search(text)):
        text += ("@media screen and (prefers-color-scheme: dark) {\n"
                 f'  body:not([data-theme="light"]) {dark[1]} }}\n')
    file.write_text(text, encoding="utf-8")


def bundle_script(file: Path) -> None:
    def inline(found: re.Match[str]) -> str:
        module = file.parent / found[1]
        text = module.read_text(encoding="utf-8")
        module.unlink()
        return text

    text = re.sub(r'^import \w+ from "(.+)";', inline, file.read_text(encoding="utf-8"))
    file.write_text(text, encoding="utf-8")


def bundle(static: Path) -> None:
    bundle_style(static / "styles" / "furo.css")
    bundle_script(static / "scripts" / "furo.js")
    for package in LICENSED:
        if (notice := Path("/usr/share/doc", package, "copyright")).exists():
            shutil.copyfile(notice, static / f"copyright-{package}.txt")

"""Checks a built site: each link and anchor resolves, and no page loads from the network."""
from __future__ import annotations

import html
import os
import re
from pathlib import Path
from urllib.parse import unquote, urlsplit

ADDRESS = re.compile(r'<(\w+)\b[^<>]*?\s(?:href|src|action)="([^"]*)"')
ID = re.compile(r'\sid="([^"]*)"')


def check(site: Path) -> list[str]:
    files = {str(path.relative_to(site)) for path in site.rglob("*") if path.is_file()}
    texts = {page: (site / page).read_text(encoding="utf-8")
             for page in sorted(files) if page.endswith(".html")}
    anchors = {page: {"", *ID.findall(text)} for page, text in texts.items()}
    problems = []
    for page, text in texts.items():
        for tag, address in sorted(set(ADDRESS.findall(text))):
            url = urlsplit(html.unescape(address))
            if url.scheme or url.netloc:
                if tag != "a":
                    problems.append(f"{page}: loads {address} from the network")
                continue
            path = os.path.join(os.path.dirname(page), unquote(url.path)) if url.path else page
            path = os.path.normpath(path)
            if path not in files:
                problems.append(f"{page}: there is no {path}")
            elif path in anchors and unquote(url.fragment) not in anchors[path]:
                problems.append(f"{page}: {path} has no anchor #{url.fragment}")
    return problems

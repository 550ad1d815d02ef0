#!/usr/bin/env python3
"""Runs `holdfast tour`, and draws what it prints as an animation: docs/images/tour.svg.

usage: record_tour.py [BINARY]      default: build/release/holdfast"""
from __future__ import annotations

import html
import os
import subprocess
import sys
import time

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
TARGET = os.path.join(ROOT, "docs", "images", "tour.svg")
COMMAND = "$ ./run tour"
LINE_HEIGHT, CHARACTER_WIDTH, MARGIN = 20, 8.0, 16
SHOWN_AT_THE_END_S = 8.0
LONGEST_PAUSE_S = 2.0  # the tour waits longer, and its viewers should not

Line = tuple[float, str]  # when it appears, in seconds


def record(binary: str) -> list[Line]:
    """Each line with the time at which it came; long pauses are cut short."""
    lines: list[Line] = [(0.0, COMMAND)]
    shown, last = 0.0, time.monotonic()
    with subprocess.Popen([binary, "tour"], stdout=subprocess.PIPE, text=True) as tour:
        assert tour.stdout is not None
        for text in tour.stdout:
            now = time.monotonic()
            shown += min(now - last, LONGEST_PAUSE_S)
            last = now
            lines.append((shown, text.rstrip()))
    if tour.returncode != 0:
        sys.exit(f"{binary} tour: exit code {tour.returncode}")
    return lines


def draw(lines: list[Line]) -> str:
    """The whole picture repeats. Where people want no motion, all lines are there at once."""
    lasts = lines[-1][0] + SHOWN_AT_THE_END_S
    width = round(2 * MARGIN + CHARACTER_WIDTH * max(len(text) for _, text in lines))
    height = 2 * MARGIN + LINE_HEIGHT * len(lines)
    rules, texts = [], []
    for number, (at, text) in enumerate(lines):
        begin = 100 * at / lasts
        rules.append(f"@keyframes l{number}{{0%,{begin:.2f}%{{opacity:0}}"
                     f"{min(begin + 0.01, 100):.2f}%,100%{{opacity:1}}}}"
                     f"#l{number}{{animation:l{number} {lasts:.1f}s infinite}}")
        baseline = MARGIN + LINE_HEIGHT * (number + 1) - 6
        texts.append(f'<text id="l{number}" x="{MARGIN}" y="{baseline}">{html.escape(text)}</text>')
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}">',
        "<title>holdfast tour: a ledger survives the loss of its leader</title>",
        "<style>text{font:13px ui-monospace,Menlo,Consolas,monospace;fill:#d8dee9;white-space:pre}",
        "@media (prefers-reduced-motion:no-preference){", *rules, "}</style>",
        f'<rect width="{width}" height="{height}" rx="8" fill="#1b2028"/>', *texts, "</svg>", ""])


def main() -> None:
    arguments = sys.argv[1:]
    if len(arguments) > 1 or (arguments and arguments[0].startswith("-")):
        sys.exit(__doc__)
    binary = arguments[0] if arguments else os.path.join(ROOT, "build", "release", "holdfast")
    picture = draw(record(binary))
    with open(TARGET, "w", encoding="utf-8") as file:
        file.write(picture)
    print(f"{os.path.relpath(TARGET, ROOT)}: {len(picture)} bytes")


if __name__ == "__main__":
    main()

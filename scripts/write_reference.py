#!/usr/bin/env python3
"""Writes the pages on commands, settings, errors, metrics and methods in docs/reference.

The program prints the first three. The others come from its tables in src/api: a node does not list
its methods, and serves some metrics only in certain states. The text before a page's marker is
written by hand. HOLDFAST names another program than that of the release build."""
import argparse
import os
import re
import subprocess
import sys
import textwrap
from collections.abc import Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PROGRAM = Path(os.environ.get("HOLDFAST", ROOT / "build/release/holdfast")).resolve()
SCRIPT = "scripts/write_reference.py"
MARKER = f"<!-- Generated from here on: {SCRIPT} -->"
METRIC = re.compile(r'\b(gauge|counter|metric|each|add|render_histogram)\(\s*(?:text,\s*)?"(\w+)",'
                    r'\s*(?:"(gauge|counter)",\s*)?((?:"[^"]*"\s*)+)')
METHOD = re.compile(r'\{"(\w+_\w+)",\s*(\d+),([^"]*)(?=\{"|\};)')
ERROR = re.compile(r"^`([\w.]+)` \((\d+)\)\n(.*?)\. Repair: (.*)\.$", re.M)
ACCESS = {"anyone": "open", "operators": "operator"}


def output_of(*arguments: str) -> str:
    """Without the caller's environment, so that no variable changes a default."""
    return subprocess.check_output([PROGRAM, *arguments], env={"LC_ALL": "C"}, encoding="utf-8")


def manual() -> str:
    """The man page without its escapes. Bold and italic text becomes code."""
    text = re.sub(r"\\f[BIR]", "`", output_of("manual").replace(r"\fR \fI", " "))
    return text.replace(r"\-", "-").replace(r"\&", "").replace(r"\e", "\\")


def api_source(name: str) -> str:
    [path] = (ROOT / "src/api").rglob(name)
    return path.read_text(encoding="utf-8")


def table(head: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    first, *others = ("| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |\n"
                      for row in [head, *rows])
    return first + "|---" * len(head) + "|\n" + "".join(others)


def commands() -> str:
    parts = []
    section = manual().partition(".SH COMMANDS\n")[2].partition("\n.SH ")[0]
    for entry in sorted(section.split("\n.SS ")[1:]):
        entry, _, footer = entry.partition("\n.PP\n.nf\n")
        (name, summary), *options = (one.split("\n", 1) for one in entry.split("\n.TP\n"))
        parts.append(f"{'#' * len(name.split())} {name}\n\n{textwrap.fill(summary, 100)}\n")
        if options:
            rows = [[option, " ".join(meaning.split())] for option, meaning in options]
            parts.append(table(["argument", "meaning"], rows))
        if footer:
            parts.append(f"```text\n{footer.removesuffix('.fi')}```\n")
    return "\n".join(parts)


def settings() -> str:
    return f"```toml\n{output_of('config')}```\n"


def errors() -> str:
    rows = [[f"`{name}`", *rest] for name, *rest in ERROR.findall(manual())]
    return table(["name", "exit code", "meaning", "repair"], sorted(rows))


def metrics() -> str:
    rows = [[f"`{prefix}_{name}`", kind or call.removeprefix("render_"),
             "".join(re.findall(r'"([^"]*)"', meaning))]
            for prefix, file in [("holdfast", "metrics.cpp"), ("process", "process_metrics.cpp")]
            for call, name, kind, meaning in METRIC.findall(api_source(file))]
    return table(["metric", "type", "meaning"], rows)  # a text may refer to the one before


def methods() -> str:
    rows = [[f"`{name}`", count,
             next((ACCESS[trust] for trust in ACCESS if f" {trust}}}" in rest), "reader")]
            for name, count, rest in METHOD.findall(api_source("method_table.cpp"))]
    return table(["method", "parameters, at most", "access"], sorted(rows))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="only report stale pages")
    only_checks = parser.parse_args().check
    status = 0
    for generate in (commands, settings, errors, metrics, methods):
        path = ROOT / "docs/reference" / f"{generate.__name__}.md"
        present = path.read_text(encoding="utf-8")
        page = f"{present.partition(MARKER)[0]}{MARKER}\n\n{generate()}"
        if not only_checks:
            path.write_text(page, encoding="utf-8")
        elif present != page:
            print(f"{path.relative_to(ROOT)} is stale: run {SCRIPT}", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())

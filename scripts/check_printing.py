#!/usr/bin/env python3
"""Commands print only through src/app/config/print.h, which makes text safe for a terminal.

usage: check_printing.py [--self-test]"""
import re
import sys
from pathlib import Path

from check import run, try_rules

PRINTS = re.compile(
    r"\bfmt::v?print(ln)?\b|\bstd::(print(ln)?|w?cout|w?cerr|w?clog)\b"
    r"|(?<![\w.>])(v?[fd]?printf|f?puts|f?putc|putchar|fwrite|perror)\(|\bapp\.exit\(\w+\)"
    r"|\bwrite\w*\((STDOUT|STDERR)_FILENO")
# The prompt has only constant text, and takes streams so that a test can reply to it.
ALLOWED = "prompt_for_engine(std::cin, std::cout,"
EXEMPT = (
    "src/app/config/print.cpp",
    "src/app/node/logging.cpp",  # It never waits for a reader, and uses shown_line itself.
    "src/app/dev/dev_output.cpp",  # It never waits for a reader, and dev::Report has escaped it.
    "src/app/sim/",  # The simulator is another program, and has no peers or users' contracts.
)


def check(root: str) -> tuple[list[str], int]:
    files = [file for file in sorted(Path(root, "src/app").rglob("*"))
             if file.suffix in (".h", ".cpp") and not file.name.endswith("_test.cpp")]
    problems = []
    for file in files:
        path = file.relative_to(root).as_posix()
        if path.startswith(EXEMPT):
            continue
        for number, line in enumerate(file.read_text(encoding="utf-8").splitlines(), 1):
            if PRINTS.search(line.split("//")[0].replace(ALLOWED, "")):
                problems.append(f"{path}:{number}: use print_out or print_err: {line.strip()}")
    return problems, len(files)


def self_test() -> list[str]:
    command = "src/app/commands/a.cpp"
    good = {command: 'print_out("{}", puts_hash(x));  // not fmt::print\n',
            "src/app/config/print.cpp": 'fmt::print(stream, "{}", text);\n'}
    bad = ['fmt::print("{}", x);', "std::cerr << x;", 'std::fprintf(stderr, "%s", x);', "puts(x);",
           "::write(STDOUT_FILENO, x, 1);", "app.exit(error);"]
    return try_rules(check, good, {line: {command: line} for line in bad})


if __name__ == "__main__":
    sys.exit(run("check_printing", check, self_test))

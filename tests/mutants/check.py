#!/usr/bin/env python3
"""The planted bugs must stay plantable: every patch applies to the tree, and every header is
complete. Needs no repository.

usage: check.py [--self-test]"""
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
import catalogue  # noqa: E402


def does_not_apply(mutant: catalogue.Mutant, root: Path) -> str | None:
    """What `patch` says if the diff does not fit; None if it does."""
    tried = subprocess.run(["patch", "--dry-run", "-p1", "-F0", "-s", "-f", "-r", "-",
                            "-i", mutant.path],
                           cwd=root, capture_output=True, text=True, check=False)
    return (tried.stdout + tried.stderr).strip() if tried.returncode else None


def problems_of(mutants: list[catalogue.Mutant], root: Path) -> list[str]:
    problems: list[str] = []
    ids: dict[str, str] = {}
    for mutant in mutants:
        problems += [f"{mutant.name}: {problem}" for problem in mutant.problems]
        other = ids.setdefault(mutant.id, mutant.name)
        if other != mutant.name:
            problems.append(f"{mutant.name}: has the id of {other}")
        if any(not path.startswith("src/") or path.endswith("_test.cpp") for path in mutant.files):
            problems.append(f"{mutant.name}: changes more than production code")
        misfit = does_not_apply(mutant, root)
        if misfit:
            problems.append(f"{mutant.name}: does not apply: {misfit.splitlines()[0]}")
    return problems


GOOD = """Id: R1
Kind: S
Source: own
Wrong: adds one too many
Scenario: any
Checker: agreement
Options: none
Explore: --engine raft
Survives: no test adds

--- a/src/a.cpp
+++ b/src/a.cpp
@@ -1,3 +1,3 @@
 int f(int a) {
-    return a + 1;
+    return a + 2;
 }
"""


def self_test() -> list[str]:
    """Each rule must be able to fail."""
    source = "int f(int a) {\n    return a + 1;\n}\n"
    bad = {
        "missing field": {"patch": GOOD.replace("Checker: agreement\n", "")},
        "unknown field": {"patch": GOOD.replace("Options:", "Explored: all\nOptions:")},
        "wrong kind": {"patch": GOOD.replace("Kind: S", "Kind: X")},
        "wrong name": {"name": "R2-one.patch"},
        "does not apply": {"source": source.replace("+ 1", "+ 3")},
        "not production code": {"patch": GOOD.replace("src/a.cpp", "tests/a.cpp")},
    }

    def problems_with(change: dict[str, str]) -> list[str]:
        root = Path(tempfile.mkdtemp())
        try:
            for folder in ("src", "tests"):
                os.mkdir(os.path.join(root, folder))
                with open(os.path.join(root, folder, "a.cpp"), "w", encoding="utf-8") as file:
                    file.write(change.get("source", source))
            path = os.path.join(root, change.get("name", "R1-one.patch"))
            with open(path, "w", encoding="utf-8") as file:
                file.write(change.get("patch", GOOD))
            return problems_of(catalogue.load(root), root)
        finally:
            shutil.rmtree(root)

    failures = [f"a sound folder is refused: {p}" for p in problems_with({})]
    return failures + [f"not noticed: {name}" for name, change in bad.items()
                       if not problems_with(change)]


def main() -> int:
    if "--self-test" in sys.argv:
        problems, subject = self_test(), "self-test"
    else:
        mutants = catalogue.load()
        problems = problems_of(mutants, catalogue.ROOT)
        subject = f"{len(mutants)} planted bugs"
    for problem in problems:
        print(problem)
    print(f"check: {subject}, {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())

"""Which files have changed, and which tests are nearest to them.

Almost every test depends on a low module, and a run of all takes too long for each edit. So a
source chooses the unit tests of its own module, the tests that include its header, and the
functional tests with a tag that covers it. Another file chooses the tests that name it."""
import dataclasses
import functools
import re
import subprocess
from collections.abc import Iterable
from pathlib import Path

from runner.tags import TestFile

MODULE = re.compile(r"^holdfast_module\((\w+)|add_executable\((\w+)_test ", re.M)
SHARED_TESTS = "tests/*/*_test.cpp"
INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
FILE_NAME = re.compile(r"[\w./-]+\.\w+")
COMMENT = re.compile(r"^\s*(//|/?\*).*$", re.M)


class GitError(Exception):
    """The text has what git has printed."""


@dataclasses.dataclass
class Choice:
    modules: set[str] = dataclasses.field(default_factory=set)
    fuzzers: set[str] = dataclasses.field(default_factory=set)
    functional: list[TestFile] = dataclasses.field(default_factory=list)


def is_cpp(path: str) -> bool:
    return path.endswith((".h", ".cpp"))


def changes_everything(path: str) -> bool:
    return path.startswith("cmake/") or path in ("CMakeLists.txt", "CMakePresets.json")


class Tree:
    """The files that git knows or could add. Paths are relative to the root."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.files = [path for path in self.git("ls-files", "-zco", "--exclude-standard")
                      if (root / path).is_file()]

    def git(self, *arguments: str) -> list[str]:
        done = subprocess.run(["git", *arguments], cwd=self.root, capture_output=True, text=True,
                              check=False)
        if done.returncode != 0:
            raise GitError(done.stderr.strip())
        return [word for word in done.stdout.strip().split("\0") if word]

    def changed_since(self, commit: str) -> list[str]:
        """Also new and deleted files."""
        return sorted({*self.git("diff", "-z", "--name-only", "--no-renames", commit, "--"),
                       *self.git("ls-files", "-zo", "--exclude-standard")})

    def not_pushed(self) -> list[str]:
        """If all is pushed, as in a new clone, the files of the last commit."""
        for base in (["merge-base", "HEAD", "@{upstream}"], ["rev-parse", "HEAD"],
                     ["rev-parse", "--verify", "HEAD~"]):
            try:
                if changed := self.changed_since(self.git(*base)[0]):
                    return changed
            except GitError:
                continue
        return []

    def text(self, path: str) -> str:
        return (self.root / path).read_text(encoding="utf-8", errors="replace")

    @functools.cached_property
    def includers(self) -> dict[str, list[str]]:
        found: dict[str, list[str]] = {}
        for path in filter(is_cpp, self.files):
            for name in INCLUDE.findall(self.text(path)):
                beside = Path(path).parent / name
                header = str(beside) if (self.root / beside).exists() else f"src/{name}"
                found.setdefault(header, []).append(path)
        return found

    def users(self, header: str) -> list[str]:
        """The sources that include it, the nearest first: also through other headers."""
        found = list(self.includers.get(header, []))
        for path in found:
            found += [user for user in self.includers.get(path, []) if user not in found]
        return [path for path in found if path.endswith(".cpp")]

    def tested_module(self, path: str) -> str | None:
        """Its own module, or else one around it that has the tests of its subfolders."""
        patterns = ["**/*_test.cpp"]
        for folder in Path(path).parents:
            if (self.root / folder / "CMakeLists.txt").is_file():
                name = MODULE.search(self.text(str(folder / "CMakeLists.txt")))
                if name and any(any((self.root / folder).glob(one)) for one in patterns):
                    return name[1] or name[2]
                patterns = [SHARED_TESTS]
        return None

    @functools.cached_property
    def named_by_scripts(self) -> dict[str, set[str]]:
        """A script imports, starts or reads a file by a path from its folder or from the root."""
        known = set(self.files)
        found = {}
        for path in self.files:
            if path.startswith("tests/") and path.endswith(".mjs"):
                names = FILE_NAME.findall(COMMENT.sub("", self.text(path)))
                found[path] = known & {str((self.root / folder / name).resolve())
                                       .removeprefix(f"{self.root}/")
                                       for name in names for folder in (Path(path).parent, Path())}
        return found

    def reached_from(self, script: str) -> set[str]:
        found = [script]
        for path in found:
            found += self.named_by_scripts.get(path, set()) - set(found)
        return set(found)


def nearest_cpp(tree: Tree, path: str) -> list[str]:
    """The file itself, and the tests that include its header. All users of a helper of tests."""
    if "/testing/" in path or path.endswith("_test.h") or path.startswith("tests/"):
        return [path, *tree.users(path)]
    header = str(Path(path).with_suffix(".h"))
    return [path, *(user for user in tree.includers.get(header, [])
                    if user.endswith(("_test.cpp", "_fuzz.cpp")))]


def choose(tree: Tree, changed: list[str], tests: Iterable[TestFile]) -> Choice:
    choice = Choice()
    for path in changed:
        if corpus := re.match(r"tests/fuzz/corpus/(\w+)/", path):
            path = f"tests/fuzz/{corpus[1]}_fuzz.cpp"
        for near in nearest_cpp(tree, path) if is_cpp(path) else [path]:
            if near.endswith("_fuzz.cpp") and near in tree.files:
                choice.fuzzers.add(Path(near).stem.removesuffix("_fuzz"))
            elif not near.endswith(".md") and (module := tree.tested_module(near)):
                choice.modules.add(module)
    product = [path for path in changed
               if not re.search(r"_test\.(cpp|h)$|/test(ing|data)/|^src/.*README\.md$", path)]
    choice.functional = [test for test in tests
                         if any(path.startswith(test.covers) for path in product)
                         or not tree.reached_from(test.path).isdisjoint(changed)]
    return choice

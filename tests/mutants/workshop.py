#!/usr/bin/env python3
"""Builds programs with one bug planted. The workshop is a copy of the tree and its release build.

    workshop = Workshop(scratch)
    workshop.prepare(["holdfast", "raft_test"])
    with workshop.planted(patch) as bug:
        with_bug, without = bug.program("holdfast"), workshop.sound("holdfast")

A bug changes no file of the copy, so taking it out costs nothing, and several can be planted at
once. Only the patched source is compiled. It is linked first, and its functions replace those of
its unity group. For that, the group is compiled once more, for all its bugs, with -fPIC: gcc then
inlines no function that the linker might replace.

usage: workshop.py PATCH TARGET...    prints the programs with the bug, and keeps them"""
import contextlib
import hashlib
import os
import re
import shutil
import sys
import threading
from collections.abc import Iterator, Sequence
from pathlib import Path

sys.dont_write_bytecode = True
from recipes import BuildError, Recipes, Unit, call, is_built_from  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
SCRATCH = ROOT / "build" / "mutants"
BUILD = "build/release"
# Takes a tenth longer than -O0 for one source, since the headers take most of the time.
QUICK = ("-O1", "-w")
SECOND_PROGRAMS = {"holdfast": "holdfast-sim"}  # the first starts the second from its own folder


class PatchError(BuildError):
    """The patch does not apply."""


def files_below(tree: Path, folder: str) -> list[str]:
    return [str(Path(parent, name).relative_to(tree))
            for parent, _, names in os.walk(tree / folder) for name in names]


def source_files(tree: Path) -> list[str]:
    """What the programs are built from, and what their tests read."""
    if (tree / ".git").exists():
        listed = call(["git", "ls-files", "-coz", "--exclude-standard"], tree).split("\0")
    else:
        listed = [path for path in files_below(tree, ".")
                  if not {"build", "node_modules"} & set(Path(path).parts)]
    return sorted(path for path in listed if (tree / path).is_file())


def mirror(tree: Path, paths: list[str], copy: Path) -> None:
    """Afterwards, `copy` has these files and no others."""
    def stamp(file: Path) -> tuple[int, int]:
        return file.stat().st_size, file.stat().st_mtime_ns
    for path in set(files_below(copy, ".")) - set(paths):
        (copy / path).unlink()
    for path in paths:
        if not (copy / path).exists() or stamp(copy / path) != stamp(tree / path):
            (copy / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(tree / path, copy / path)


class Workshop:
    """The tree may change once `prepare` has returned. Safe for threads."""
    recipes: Recipes

    def __init__(self, scratch: Path = SCRATCH, tree: Path = ROOT) -> None:
        self.scratch, self.tree = Path(scratch).resolve(), tree
        self.copy = self.scratch / "tree"
        self.build = self.copy / BUILD
        self._locks: dict[str, threading.Lock] = {}
        self._groups: dict[str, Path] = {}

    def prepare(self, targets: Sequence[str] = ("holdfast",)) -> None:
        """Brings these targets of the ordinary release build up to date, and copies everything."""
        build = self.tree / BUILD
        targets = [*targets, *(SECOND_PROGRAMS[one] for one in targets if one in SECOND_PROGRAMS)]
        if not (build / "build.ninja").exists():
            call(["cmake", "--preset", "release"], self.tree)
        if not is_built_from(build, self.tree):
            raise BuildError(f"{build} was configured for another folder: delete it")
        call(["ninja", *targets], build)
        mirror(self.tree, source_files(self.tree) + files_below(self.tree, BUILD), self.copy)
        self.recipes = Recipes(self.tree, build, self.copy, list(targets))
        self._groups.clear()

    def sound(self, target: str) -> Path:
        """The program without a bug. Unit tests run in the folder `copy`."""
        return self.build / self.recipes.program(target)

    @contextlib.contextmanager
    def planted(self, patch: Path) -> Iterator["Bug"]:
        """Raises PatchError. The bug's programs are deleted at the end."""
        bug = Bug(self, Path(patch))
        try:
            yield bug
        finally:
            shutil.rmtree(bug.folder)

    def compile(self, unit: Unit, sources: Sequence[Path], stem: Path,
                first: Sequence[str] = ()) -> Path:
        """With the options of `unit`, and its compiler cache. `first`: options before those."""
        stem.parent.mkdir(parents=True, exist_ok=True)
        source, output = Path(f"{stem}.cxx"), Path(f"{stem}.o")
        source.write_text("".join(f'#include "{one}"\n' for one in sources), encoding="utf-8")
        command = list(unit.compiler)
        place = next((i for i, word in enumerate(command) if word.startswith("-I")), len(command))
        command[place:place] = first
        call([*command, *QUICK, "-c", str(source), "-o", str(output)], self.build)
        return output

    def replaceable(self, unit: Unit) -> Path:
        """The unit without a bug, compiled so that the linker can replace each function."""
        with self._locks.setdefault(unit.output, threading.Lock()):
            if unit.output not in self._groups:
                self._groups[unit.output] = self.compile(
                    unit, [self.copy / source for source in unit.sources],
                    self.scratch / "groups" / unit.output, ["-fPIC"])
            return self._groups[unit.output]


class Bug:
    """The patched files, in a folder that the compiler searches first. Builds only on demand."""

    def __init__(self, workshop: Workshop, patch: Path) -> None:
        self.workshop = workshop
        text = patch.read_text(encoding="utf-8")
        self.files: list[str] = re.findall(r"^\+\+\+ b/(\S+)", text, re.M)
        callers = re.search(r"^Callers: (.*)", text, re.M)
        self._callers = callers[1].split() if callers else []
        self._objects: dict[str, list[Path]] = {}
        # The compiler cache does not notice a new header in a folder that it has seen before.
        digest = hashlib.sha256(text.encode()).hexdigest()[:8]
        self.folder = workshop.scratch / "bugs" / f"{patch.stem}-{digest}"
        try:
            mirror(workshop.copy, self.files, self.folder)
            call(["patch", "-p1", "-F0", "-s", "-f", "-i", str(patch.resolve())], self.folder)
        except (BuildError, FileNotFoundError) as error:
            shutil.rmtree(self.folder, ignore_errors=True)
            raise PatchError(f"{patch.name} does not apply: {error}") from error
        self.units = [unit for unit in workshop.recipes.units if self._changes(unit)]
        if not self.units:
            shutil.rmtree(self.folder)
            raise BuildError(f"{patch.name} changes nothing in the targets that were prepared")

    def reaches(self, target: str) -> bool:
        """Whether the program is linked with a changed module."""
        return any(unit.is_linked_by(self.workshop.recipes.links[target]) for unit in self.units)

    def program(self, target: str) -> Path:
        """The program with the bug. Raises BuildError."""
        sound, output = self.workshop.sound(target), self.folder / "bin" / target
        if output.exists():
            return output
        link = list(self.workshop.recipes.links[target])
        units = [unit for unit in self.units if unit.is_linked_by(link)]
        objects = [str(one) for unit in units for one in self._objects_of(unit)]
        link[link.index("-o") + 1] = str(output)
        replaced = {unit.output for unit in units}
        output.parent.mkdir(exist_ok=True)
        # Of two definitions, the linker takes the first. It no longer needs the archive's member.
        call([link[0], *objects, *(word for word in link[1:] if word not in replaced),
              "-Wl,--allow-multiple-definition"], self.workshop.build)
        if sound.parent == self.workshop.build:  # functional tests look for their tools next to it
            for tool in sound.parent.glob(f"{target}_*"):
                (output.parent / tool.name).symlink_to(tool)
        if target in SECOND_PROGRAMS:
            self.program(SECOND_PROGRAMS[target])
        return output

    def _text(self, source: str) -> str:
        return self._place(source).read_text(encoding="utf-8")

    def _place(self, source: str) -> Path:
        return (self.folder if source in self.files else self.workshop.copy) / source

    def _changes(self, unit: Unit) -> bool:
        if any(file in unit.sources for file in self.files):
            return True
        if unit.includes.isdisjoint(self.files):
            return False
        words = rf"\b({'|'.join(map(re.escape, self._callers))})\b"
        return not self._callers or any(re.search(words, self._text(one)) for one in unit.sources)

    def _compile(self, unit: Unit, sources: Sequence[str]) -> Path:
        return self.workshop.compile(unit, [self._place(source) for source in sources],
                                     self.folder / "objects" / unit.output,
                                     [f"-I{self.folder / 'src'}"])

    def _objects_of(self, unit: Unit) -> list[Path]:
        if unit.output not in self._objects:
            self._objects[unit.output] = (self._patched_sources(unit) or
                                          [self._compile(unit, unit.sources)])
        return self._objects[unit.output]

    def _patched_sources(self, unit: Unit) -> list[Path]:
        """Empty if the whole unit has to be compiled: the linker cannot replace inline code or
        templates, and would let a global variable be constructed twice."""
        patched = [source for source in unit.sources if source in self.files]
        has_header = not unit.includes.isdisjoint(set(self.files) - set(patched))
        has_template = any(re.search(r"^template \w", self._text(one), re.M) for one in patched)
        if has_header or has_template or len(patched) == len(unit.sources):
            return []
        alone = self._compile(unit, patched)
        if re.search(r" [BD] ", call(["nm", "--defined-only", str(alone)], self.folder)):
            return []
        return [alone, self.workshop.replaceable(unit)]


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    workshop = Workshop()
    try:
        workshop.prepare(sys.argv[2:])
        bug = Bug(workshop, Path(sys.argv[1]))
        for target in sys.argv[2:]:
            print(bug.program(target))
    except (BuildError, OSError) as error:
        sys.exit(str(error))
    return 0


if __name__ == "__main__":
    sys.exit(main())

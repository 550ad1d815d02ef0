"""Builds variants of the release build's programs, in which some unity groups are compiled from
other sources or with other options. All other objects and libraries are the release build's."""
import re
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

import switches
from recipes import BuildError, Recipes, Unit, call
from sites import BYTEWISE, Site, is_production
from workshop import BUILD, QUICK, ROOT, SECOND_PROGRAMS

PROGRAMS = ("holdfast", *SECOND_PROGRAMS.values())


class Variants:
    """The tree must not change while they are built or run. Safe for threads."""

    def __init__(self, scratch: Path, tree: Path = ROOT) -> None:
        self.scratch, self.tree, self.build = scratch.resolve(), tree, tree / BUILD
        if not (self.build / "build.ninja").exists():
            call(["cmake", "--preset", "release"], tree)
        call(["ninja", "build.ninja"], self.build)
        self.recipes = Recipes(tree, self.build, tree, ["all"])

    def units(self, folders: Iterable[str]) -> dict[Unit, list[str]]:
        """The groups with production sources in these folders, and those sources."""
        found = {unit: [path for path in unit.sources if is_production(path, folders)]
                 for unit in self.recipes.units}
        return {unit: paths for unit, paths in found.items() if paths}

    def programs(self, units: Iterable[Unit], pattern: str) -> list[str]:
        """The programs whose names match, and that are linked with one of the groups."""
        return [name for name, link in self.recipes.links.items()
                if (name.endswith("_test") or name in PROGRAMS) and re.search(pattern, name) and
                any(unit.is_linked_by(link) for unit in units)]

    def update(self, programs: Sequence[str], jobs: int) -> None:
        """Brings the release build of these programs up to date."""
        call(["ninja", f"-j{jobs}", *programs], self.build)

    def object_of(self, unit: Unit) -> Path:
        return self.scratch / "objects" / unit.output

    def compile(self, unit: Unit, sources: Sequence[Path], compiler: Sequence[str]) -> None:
        output = self.object_of(unit)
        output.parent.mkdir(parents=True, exist_ok=True)
        group = output.with_suffix("")
        group.write_text("".join(f'#include "{one}"\n' for one in sources), encoding="utf-8")
        call([*compiler, "-c", str(group), "-o", str(output)], self.build)

    def compile_mutants(self, unit: Unit, mutants: Mapping[int, Site]) -> set[int]:
        """Takes those of the mutants that are in the group. Returns those that do not compile."""
        own = {number: site for number, site in mutants.items() if site.path in unit.sources}
        left = dict(own)
        while True:
            copies = [self._copy_with(path, left) for path in unit.sources]
            try:
                self.compile(unit, [switches.HEADER, *copies], [*unit.compiler, *QUICK])
                return own.keys() - left.keys()
            except BuildError as error:
                if not (broken := blamed(error.output, left)):
                    raise
                left = {number: site for number, site in left.items() if number not in broken}

    def link(self, program: str, units: Iterable[Unit], more: Sequence[str] = ()) -> Path:
        """The linker takes the variant's objects first, and then does not need the originals."""
        link = list(self.recipes.links[program])
        objects = [str(self.object_of(unit)) for unit in units if unit.is_linked_by(link)]
        output = self.scratch / "bin" / program
        output.parent.mkdir(parents=True, exist_ok=True)
        link[link.index("-o") + 1] = str(output)
        call([link[0], *objects, *link[1:], *more], self.build)
        return output

    def _copy_with(self, path: str, mutants: Mapping[int, Site]) -> Path:
        own = {number: site for number, site in mutants.items() if site.path == path}
        copy = self.scratch / path
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_text(switches.with_switches((self.tree / path).read_text(encoding=BYTEWISE),
                                               own), encoding=BYTEWISE)
        return copy


def blamed(output: str, mutants: Mapping[int, Site]) -> set[int]:
    """For each line that gcc's errors name, the narrowest mutant that can fail to compile."""
    broken = set()
    for path, line in re.findall(r"^(\S+\.cpp):(\d+):\d+: +(?:error|required from)", output, re.M):
        there = [(site.end - site.start, number) for number, site in mutants.items()
                 if site.old and path.endswith(site.path) and
                 0 <= int(line) - site.line <= site.text.count("\n")]
        if there:
            broken.add(min(there)[1])
    return broken

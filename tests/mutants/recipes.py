"""How a finished build was made: its units, what each includes, and how each program is linked.
Only reads the build folder."""
import json
import os
import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path


class BuildError(Exception):
    """The text says which step failed, and has the end of its output."""

    def __init__(self, step: str, output: str = "") -> None:
        super().__init__(f"{step}\n{output[-4000:]}".rstrip())
        self.output = output


def call(command: list[str], folder: Path) -> str:
    done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise BuildError(shlex.join(command)[:200], done.stdout + done.stderr)
    return done.stdout


@dataclass(frozen=True)
class Unit:
    """One call of the compiler. Paths of sources are relative to the tree."""
    output: str                # relative to the build folder
    compiler: tuple[str, ...]  # the command without its files
    sources: tuple[str, ...]   # several, in a unity build
    includes: frozenset[str]   # sources and headers

    @property
    def target(self) -> str:
        return self.output.split("CMakeFiles/")[-1].split(".dir/")[0]

    def is_linked_by(self, link: list[str]) -> bool:
        return self.output in link or f"lib{self.target}.a" in map(os.path.basename, link)


class Recipes:
    """The commands of the build of `tree`, changed so that they work in `copy`."""

    def __init__(self, tree: Path, build: Path, copy: Path, targets: list[str]) -> None:
        self.tree, self.build, self.copy = tree, build, copy
        includes = self._includes()
        self.units: list[Unit] = []
        self.links: dict[str, list[str]] = {}
        for line in call(["ninja", "-t", "commands", *targets], build).splitlines():
            words = shlex.split(line)
            if "-c" in words and "-MD" in words:
                self.units.append(self._unit(words, includes))
            elif words[:2] == [":", "&&"] and "-o" in words:
                link = self._moved(words[2:words.index("&&", 2)])
                self.links[Path(link[link.index("-o") + 1]).name] = link

    def program(self, target: str) -> str:
        """Its path in the build folder."""
        if target not in self.links:
            raise BuildError(f"{target} is no program that the workshop was prepared for")
        return self.links[target][self.links[target].index("-o") + 1]

    def _moved(self, words: list[str]) -> list[str]:
        return [word.replace(str(self.tree), str(self.copy)) for word in words]

    def _includes(self) -> dict[str, set[str]]:
        found: dict[str, set[str]] = {}
        current: set[str] = set()
        prefix = f"{self.tree}/"
        for line in call(["ninja", "-t", "deps"], self.build).splitlines():
            if ": #deps" in line:
                current = found.setdefault(line.split(": #deps")[0], set())
            elif line:
                path = os.path.normpath(os.path.join(self.build, line.strip()))
                if path.startswith(prefix):
                    current.add(path.removeprefix(prefix))
        return found

    def _unit(self, words: list[str], includes: dict[str, set[str]]) -> Unit:
        output, source = words[words.index("-o") + 1], self.build / words[words.index("-c") + 1]
        sources = [str(source)]
        if source.parent.name == "Unity":
            sources = re.findall(r'^#include "(.*)"', source.read_text(encoding="utf-8"), re.M)
        return Unit(output, tuple(self._moved(words[:words.index("-MD")])),
                    tuple(os.path.relpath(one, self.tree) for one in sources),
                    frozenset(includes.get(output, ())))


def is_built_from(build: Path, tree: Path) -> bool:
    """False for a build folder that was moved: its commands would change another tree."""
    commands = json.loads((build / "compile_commands.json").read_text(encoding="utf-8"))
    return Path(commands[0]["directory"]) == build and build.is_relative_to(tree)

"""Finds the public test vectors, and fetches those that tests/vectors.toml lists."""
import dataclasses
import hashlib
import os
import shutil
import subprocess
import tempfile
import tomllib
import urllib.request
from pathlib import Path

from runner import BUILD, ROOT
from runner.tally import Tally

STALLED_SECONDS_MAX = 60


class CannotFetch(Exception):
    """The text says why."""


@dataclasses.dataclass(frozen=True)
class Source:
    """A git repository at a commit, or else a tar file with its SHA-256."""
    name: str
    url: str
    folders: dict[str, str]  # the name here, and the path at the source
    commit: str = ""
    sha256: str = ""


def read_sources(file: Path = ROOT / "tests" / "vectors.toml") -> list[Source]:
    return [Source(name, **fields)
            for name, fields in tomllib.loads(file.read_text(encoding="utf-8")).items()]


def home() -> Path:
    if named := os.environ.get("HOLDFAST_VECTORS"):
        return Path(named).resolve()
    beside = ROOT.parent / "shared" / "vectors"
    return beside if beside.is_dir() else BUILD / "vectors"


def is_here(source: Source, folder: Path) -> bool:
    """In one of the forms that src/chain/testing/test_vectors.h reads."""
    return (folder / f"{source.name}.tar.zst").is_file() or all(
        (folder / source.name / part).is_dir() or (folder / part).is_dir()
        for part in source.folders)


def check(tally: Tally, sources: list[Source], folder: Path, are_required: bool) -> None:
    missing = [source.name for source in sources if not is_here(source, folder)]
    if not missing:
        return
    print(f"{'FAILED ' if are_required else 'warning'} {folder} lacks the vectors "
          f"{', '.join(missing)}: run ./test --fetch-vectors")
    if are_required:
        tally.failed += [f"vectors {name}" for name in missing]


def call(folder: Path, *command: str) -> None:
    done = subprocess.run(command, cwd=folder, env=os.environ | {"GIT_TERMINAL_PROMPT": "0"},
                          capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != 0:
        raise CannotFetch(done.stderr.strip())


def check_out(source: Source, folder: Path) -> None:
    """Only one commit, and of that only the files that are needed."""
    call(folder, "git", "init", "-q")
    call(folder, "git", "remote", "add", "origin", source.url)
    call(folder, "git", "config", "http.lowSpeedLimit", "1")
    call(folder, "git", "config", "http.lowSpeedTime", str(STALLED_SECONDS_MAX))
    call(folder, "git", "sparse-checkout", "set", "--no-cone",
         *(f"/{path}/" for path in source.folders.values()))
    call(folder, "git", "fetch", "-q", "--depth=1", "--filter=blob:none", "origin", source.commit)
    call(folder, "git", "checkout", "-q", source.commit)


def unpack(source: Source, folder: Path) -> None:
    file = folder / "download.tar.gz"
    with urllib.request.urlopen(source.url, timeout=STALLED_SECONDS_MAX) as response, \
            file.open("w+b") as copy:
        shutil.copyfileobj(response, copy)
        copy.seek(0)
        digest = hashlib.file_digest(copy, "sha256").hexdigest()
    if digest != source.sha256:
        raise CannotFetch(f"its SHA-256 is {digest}, not {source.sha256}")
    call(folder, "tar", "--no-same-owner", "-xzf", file.name, *source.folders.values())


def fetch_one(source: Source, folder: Path) -> None:
    """The vectors get their name only when they are complete."""
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder, prefix="unfinished.") as aside:
        fetched, kept = Path(aside, "fetched"), Path(aside, "kept")
        fetched.mkdir()
        (check_out if source.commit else unpack)(source, fetched)
        for name, path in source.folders.items():
            if not (fetched / path).is_dir():
                raise CannotFetch(f"it has no folder {path}")
            (kept / name).parent.mkdir(parents=True, exist_ok=True)
            (fetched / path).rename(kept / name)
        kept.rename(folder / source.name)


def fetch(tally: Tally, sources: list[Source], folder: Path) -> None:
    for source in sources:
        try:
            if not is_here(source, folder):
                print(f"fetching {source.url}")
                fetch_one(source, folder)
        except (CannotFetch, OSError) as error:
            print(f"FAILED  {source.name}, from {source.url}: {error}")
            tally.failed.append(f"vectors {source.name}")
        else:
            print(f"ok      {source.name} is in {folder}")
            tally.passed += 1

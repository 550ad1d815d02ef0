"""Runs other programs, and turns their failure into a message."""
import os
import shutil
import subprocess
from pathlib import Path

from releasing import ROOT

Word = str | Path


class Refusal(Exception):
    """The text says what is wrong, and what to do."""


def require(*programs: str) -> None:
    if missing := [name for name in programs if not shutil.which(name)]:
        raise Refusal(f"install these programs first: {', '.join(missing)}")


def run(*command: Word, variables: dict[str, str] | None = None) -> None:
    """For a command whose output the user should see."""
    print("+", *command, flush=True)
    if subprocess.run(command, cwd=ROOT, env=os.environ | (variables or {}),
                      stdin=subprocess.DEVNULL, check=False).returncode != 0:
        raise Refusal(f"this command failed: {' '.join(map(str, command))}")


def attempt(*command: Word, text: str = "") -> subprocess.CompletedProcess[str]:
    """`text` is the command's input. Pass secrets there, because all users can read arguments."""
    return subprocess.run(command, cwd=ROOT, input=text, capture_output=True, encoding="utf-8",
                          check=False)


def output(*command: Word, text: str = "") -> str:
    done = attempt(*command, text=text)
    if done.returncode != 0:
        raise Refusal(f"this command failed: {' '.join(map(str, command))}\n{done.stderr.strip()}")
    return done.stdout.strip()

"""Publishes to npm's registry, where a version can never be replaced. The registry trusts the
workflow itself, so there is no token."""
import base64
import json
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from releasing import sources
from releasing.files import Files, digest
from releasing.programs import Refusal, attempt, output, run

TRUSTED_SINCE = (11, 5, 1)


def view(package: str, field: str) -> Any:
    """None if the registry lacks the package or its version."""
    done = attempt("npm", "view", "--json", package, field)
    if done.returncode == 0:
        value = json.loads(done.stdout or "null")
        # Some versions of npm put a single result into a list.
        return value[0] if isinstance(value, list) and len(value) == 1 else value
    if "E404" in done.stderr + done.stdout:
        return None
    raise Refusal(f"npm cannot look up {package}, so try again later:\n{done.stderr.strip()}")


def problems_of_names(owner: str) -> Iterator[str]:
    for name in Files(Path(), sources.version()).npm:
        found = view(name, "maintainers") or []
        accounts = [one["name"] if isinstance(one, dict) else one.split()[0]
                    for one in (found if isinstance(found, list) else [found])]
        if owner not in accounts:
            yield f"the account {owner} does not own the name {name} at npm"


def problems_of_login() -> Iterator[str]:
    if not os.environ.get("ACTIONS_ID_TOKEN_REQUEST_URL"):
        yield "npm cannot identify this job: it needs the permission id-token: write"
    version = output("npm", "--version")
    if tuple(map(int, re.findall(r"\d+", version))) < TRUSTED_SINCE:
        yield f"npm is {version}, but publishing needs {'.'.join(map(str, TRUSTED_SINCE))} or newer"


def unpublished(files: Files) -> list[Path]:
    left = []
    for name, file in files.npm.items():
        there = view(f"{name}@{sources.version()}", "dist.integrity")
        if there is None:
            left.append(file)
        elif there != "sha512-" + base64.b64encode(digest(file, "sha512")).decode():
            raise Refusal(f"npm already has {name} {sources.version()} with other content, and "
                          "never replaces a version: release a new version")
    return left


def publish(file: Path) -> None:
    run("npm", "publish", "--access", "public", file)

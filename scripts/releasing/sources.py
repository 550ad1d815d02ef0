"""What the checkout says about its release: the version, the commit and the notes."""
import re

from releasing import ROOT
from releasing.programs import Refusal, output


def version() -> str:
    text = (ROOT / "CMakeLists.txt").read_text(encoding="utf-8")
    if found := re.search(r"^project\(holdfast VERSION (\S+)", text, re.M):
        return found[1]
    raise Refusal("CMakeLists.txt has no line project(holdfast VERSION ...)")


def tag() -> str:
    return f"v{version()}"


def commit() -> str:
    return output("git", "rev-parse", "HEAD")


def commit_time_s() -> int:
    return int(output("git", "log", "-1", "--format=%ct"))


def require_clean_tree() -> None:
    if changed := output("git", "status", "--porcelain"):
        raise Refusal(f"a release holds only what is committed, so use a fresh clone:\n{changed}")


def newest_changes() -> tuple[str, str]:
    """The heading and the text of the changelog's first section."""
    text = (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    found = re.search(r"^## ([^\n]*)\n(.*?)(?=^## |\Z)", text, re.M | re.S)
    return (found[1], found[2].strip()) if found else ("", "")


def notes(address: str) -> str:
    """The changelog's relative links would lead nowhere on the page of a release."""
    def absolute(link: re.Match[str]) -> str:
        return f"]({address}/blob/{tag()}/{'CHANGELOG.md' if link[1] else ''}{link[1]}"
    return re.sub(r"\]\((?!\w+:)(#?)", absolute, newest_changes()[1])

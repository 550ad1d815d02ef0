"""Writes many mutants into one source, each behind a switch of switch.h. No line moves."""
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path

from sites import COMPARISON, DROP, Site

HEADER = Path(__file__).resolve().with_name("switch.h")
CLOSE, OPEN, REPLACE = range(3)  # the order of edits at one position

# The position, the kind, the order among edits of that kind, the length to remove, and the text.
Edit = tuple[int, int, int, int, str]


def wrapping(number: int, site: Site) -> tuple[str, str, str]:
    """What is written before the site, instead of its token, and after it."""
    if site.operator == DROP:
        return f"if (::mutants::is_chosen({number})) {{}} else ", "", ""
    if site.operator == COMPARISON:
        old, new = (f"[](auto& l_, auto& r_) -> bool {{ return l_ {sign} r_; }}"
                    for sign in (site.old, site.new))
        return "::mutants::Operands{", ",", f"}}.compare({number}, {old}, {new})"
    choose = f"::mutants::choose({number}, {str(site.is_read).lower()}, "
    if site.token == site.start:
        return choose, site.old, f", {site.new})"
    old, new = (f"decltype(o_)(o_){field}" for field in (site.old, site.new))
    return f"[](auto&& o_) -> decltype(auto) {{ return {choose}{old}, {new}); }}(", ")", ""


def edits_of(number: int, site: Site, first: int) -> Iterator[Edit]:
    """`first` is the position of the site's text. Outer sites open first, and close last."""
    before, instead, after = wrapping(number, site)
    width = sys.maxsize if site.operator == DROP else site.end - site.start
    yield first + site.start, OPEN, -width, 0, before
    yield first + site.token, REPLACE, len(site.old), len(site.old), instead
    yield first + site.end, CLOSE, width, 0, after


def with_switches(source: str, mutants: Mapping[int, Site]) -> str:
    starts = [0, *(place + 1 for place, letter in enumerate(source) if letter == "\n")]
    edits = sorted(edit for number, site in mutants.items()
                   for edit in edits_of(number, site, starts[site.line - 1]))
    parts, done = [], 0
    for position, _, _, length, text in edits:
        parts += [source[done:position], text]
        done = position + length
    return "".join(parts) + source[done:]

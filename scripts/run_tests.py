#!/usr/bin/env python3
"""Builds what is needed, and runs lint, unit tests, fuzz corpora and functional tests. The last
line is "N passed, N failed, N skipped"; the lines above it name each skip and each failure."""
import argparse
import io
import os
import re
import signal
import sys
import textwrap

from runner import BUILD, long, modes, vectors
from runner.changes import GitError
from runner.steps import CannotContinue
from runner.tags import BadTag
from runner.tally import Skip, Tally

OTHER_COMMANDS = [Skip("it has a command of its own", f"./test {options}") for options in (
    "--asan", "--tsan", "--fuzz", *(f"--long {name}" for name in long.TESTS if name != "full"))]


def long_tests() -> str:
    return "\n".join(["tests of --long; most write a page in tests/reports:", *(
        textwrap.fill(" ".join((test.__doc__ or "").split()), 80, initial_indent=f"  {name:<14}",
                      subsequent_indent=" " * 16) for name, test in long.TESTS.items())])


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser("./test", description=__doc__, epilog=long_tests(),
                                     formatter_class=argparse.RawDescriptionHelpFormatter,
                                     allow_abbrev=False)
    add = parser.add_mutually_exclusive_group().add_argument
    add("name", nargs="?", metavar="NAME", help="only the tests whose names match. HOLDFAST_ENGINE "
        "and HOLDFAST_POLICY choose another engine for functional tests")
    add("--changed", nargs="?", const="HEAD", metavar="COMMIT",
        help="only the tests nearest to the files that differ from the last commit, or from COMMIT")
    add("--engines", action="store_true", help="the functional tests with all engines and "
        "policies that plain ./test leaves out")
    add("--package", action="store_true",
        help="the packages and the portable archive on a clean Debian, npm, and the library")
    add("--asan", action="store_true", help="unit tests and a cluster with the address and "
        "undefined behaviour sanitizers; also compares the simulator's traces with gcc and clang")
    add("--tsan", action="store_true", help="tests with threads, under that sanitizer")
    add("--fuzz", nargs="?", const=60, type=int, metavar="SECONDS", help="each fuzzer for so long")
    add("--tidy", action="store_true", help="also clang-tidy over all files, not only changed ones")
    add("--long", nargs=argparse.REMAINDER, help="one of the tests below, and its arguments")
    add("--rewrite", nargs="?", const="script", metavar="NAME",
        help="protocol scripts accept what the engines do now: read the diff")
    add("--fetch-vectors", action="store_true",
        help="fetches the public test vectors into build/vectors, or into HOLDFAST_VECTORS")
    arguments = parser.parse_args()
    if arguments.long is not None and (not arguments.long or arguments.long[0] not in long.TESTS):
        parser.error(f"--long needs one of: {', '.join(long.TESTS)}")
    if arguments.long and arguments.long[0] == "full" and \
            not re.fullmatch(r"([1-9][0-9]*)?", " ".join(arguments.long[1:])):
        parser.error("--long full takes only a number of minutes")
    if arguments.fuzz is not None and arguments.fuzz < 1:
        parser.error("--fuzz needs at least one second")
    try:
        re.compile(arguments.name or "")
    except re.error as error:
        parser.error(f"NAME is no regular expression: {error}")
    return arguments


def run(tally: Tally, arguments: argparse.Namespace) -> None:
    if arguments.name:
        modes.by_name(tally, arguments.name)
    elif arguments.changed:
        modes.changed(tally, arguments.changed)
    elif arguments.engines:
        modes.engines(tally)
    elif arguments.package:
        modes.package(tally)
    elif arguments.asan:
        modes.asan(tally)
    elif arguments.tsan:
        modes.tsan(tally)
    elif arguments.fuzz:
        modes.fuzz(tally, arguments.fuzz)
    elif arguments.long:
        long.TESTS[arguments.long[0]](tally, arguments.long[1:])
        if arguments.long[0] == "full":
            tally.skipped += OTHER_COMMANDS
    elif arguments.rewrite:
        modes.rewrite(tally, arguments.rewrite)
    elif arguments.fetch_vectors:
        vectors.fetch(tally, vectors.read_sources(), vectors.home())
    else:
        modes.usual(tally, is_tidy_for_all=arguments.tidy)
        tally.skipped += OTHER_COMMANDS


def main() -> int:
    arguments = parse_arguments()
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True, errors="replace")
    BUILD.mkdir(exist_ok=True)
    os.environ["HOLDFAST_VECTORS"] = str(vectors.home())
    tally = Tally()
    try:
        run(tally, arguments)
    except CannotContinue:
        pass
    except (BadTag, GitError) as error:
        tally.failed.append(str(error))
    except KeyboardInterrupt:
        print("interrupted")
        return 128 + signal.SIGINT
    print(tally.summary())
    return 1 if tally.failed else 0


if __name__ == "__main__":
    sys.exit(main())

"""Runs ctest, and counts from its report. Its own last lines count a skipped test as passed."""
import re
import subprocess
from pathlib import Path
from xml.etree import ElementTree

from runner import BUILD
from runner.steps import CORES, read_log, run_into, tail
from runner.tally import Skip, Tally

FAILURES_SHOWN = 5
# Each takes up to half a minute, so `./test` leaves them to `./test --long full`.
LONG_SIMULATIONS = (r"^sim_run\.(Mining|Misled|Speed\.(WhoIsDead|ThreeSilent)|Disasters\.TheFaults)"
                    r"|^sim_combined\.Vaults\.AreExact(AfterRepayments|WhileAnNft)")
# `./test` leaves these out too. Do not add one that tests/mutants/kills.tsv names.
LONG_TESTS = "|".join(f"^{re.escape(start)}" for start in (
    "app.InterruptedCommands", "app.InterruptedOn", "bft.Chaos.ManySeedsWithAByzantineNode",
    "crypto.InLanes.RandomSignatures", "imported.StateSuite.General",
    "ledger_contracts.Each/Policies.BearRandomCalls", "ledger_contracts.LinksAtRandom.Who",
    "ledger_contracts.LinksWorkAtRandom", "links.RandomRestarts", "sim_campaign.Smoke.No",
    "sim_combined.Seeds/", "sim_combined.Vaults.AreExactAfterARestart",
    "sim_payments.ExplorePayments.ARing", "sim_run.Engines/LostQuorum"))
SKIP_REASON = re.compile(r": Skipped\n(.*)")


def count_report(report: str) -> tuple[Tally, list[str]]:
    """Also the output of each test that failed. A test whose program is missing has failed."""
    tally, outputs = Tally(), []
    for case in ElementTree.fromstring(report).iter("testcase"):
        name, output = case.get("name", ""), case.findtext("system-out", "")
        not_run = case.find("skipped")
        cause = "" if not_run is None else not_run.get("message", "")
        if case.get("status") == "run":
            tally.passed += 1
        elif case.get("status") == "disabled":
            tally.skipped.append(Skip("it is disabled", name))
        elif cause.startswith("SKIP_"):
            reason = SKIP_REASON.search(output)
            tally.skipped.append(Skip(reason[1] if reason else "", name))
        else:
            tally.failed.append(name)
            outputs.append(f"{name}:\n{tail(output or cause, 30)}")
    return tally, outputs


def names_of(folder: Path, pattern: str) -> list[str]:
    listed = subprocess.run(["ctest", "--test-dir", folder, "-N", "-R", pattern],
                            capture_output=True, text=True, check=True).stdout
    return re.findall(r"^ *Test +#\d+: (\S+)", listed, re.M)


def run_ctest(folder: Path, arguments: tuple[str, ...], log: Path,
              variables: dict[str, str] | None = None) -> tuple[Tally, list[str]]:
    report = log.with_suffix(".xml")
    report.unlink(missing_ok=True)
    code = run_into(log, ["ctest", "--test-dir", folder, "-j", str(CORES), "--output-on-failure",
                          "--output-junit", report, *arguments], variables)
    tally, outputs = count_report(read_log(report)) if report.exists() else (Tally(), [])
    if code != 0 and not tally.failed:
        tally.failed.append("ctest")
        outputs.append(tail(read_log(log), 20))
    return tally, outputs


def unit(tally: Tally, preset: str, *arguments: str,
         variables: dict[str, str] | None = None) -> int:
    """Returns how many tests were chosen."""
    found, outputs = run_ctest(BUILD / preset, arguments, BUILD / f"test.unit-{preset}.log",
                               variables)
    if found.total() > 0:
        print("\n".join([*outputs[:FAILURES_SHOWN], f"unit ({preset}): {found.line()}"]))
    tally.add(found)
    return found.total()

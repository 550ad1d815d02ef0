"""Runs the programs that judge a bug. A bug may make them hang or leave files, so each has a time
limit, a process group and a temporary folder."""
import os
import resource
import select
import signal
import subprocess
import tempfile
import threading
import time
from dataclasses import dataclass, field
from pathlib import Path

POLL_S = 0.2
GRACE_S = 5  # for a test to end its nodes
OUTPUT_BYTES_MAX = 16 << 20
MEMORY_BYTES_MAX = 4 << 30


class Stopped(Exception):
    """The run ends, and the bug has no result yet."""


@dataclass(frozen=True)
class Outcome:
    code: int | None  # None: the time was up
    output: str
    processor_s: float = field(default=0, compare=False)


class Processes:
    def __init__(self) -> None:
        self.stop = threading.Event()

    def run(self, command: list[str], folder: Path, seconds: float,
            variables: dict[str, str] | None = None, processor_s: int | None = None) -> Outcome:
        """A limit on processor time does not depend on the machine's load. It limits memory too."""
        end = time.monotonic() + seconds
        with (tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch,
              tempfile.TemporaryFile() as log):
            os.chmod(scratch, 0o755)  # some tests run nodes as another user
            process = subprocess.Popen(
                command, cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env=os.environ | {"TMPDIR": scratch} | (variables or {}), start_new_session=True)
            if processor_s is not None:
                limit(process.pid, processor_s)
            used_s = self._wait(process, end)
            code = process.returncode
            if code is None:
                end_group(process)
            if self.stop.is_set():
                raise Stopped
            log.seek(max(0, log.seek(0, os.SEEK_END) - OUTPUT_BYTES_MAX))
            return Outcome(None if code == -signal.SIGXCPU else code,
                           log.read().decode(errors="replace"), used_s)

    def _wait(self, process: "subprocess.Popen[bytes]", end: float) -> float:
        """Returns the processor time that the process has used, if it ends in time."""
        with os.fdopen(os.pidfd_open(process.pid)) as ended:
            while time.monotonic() < end and not self.stop.is_set():
                if select.select([ended], [], [], POLL_S)[0]:
                    _, status, usage = os.wait4(process.pid, 0)
                    process.returncode = os.waitstatus_to_exitcode(status)
                    return usage.ru_utime + usage.ru_stime
        return 0


def limit(pid: int, processor_s: int) -> None:
    resource.prlimit(pid, resource.RLIMIT_CPU, (processor_s, processor_s + GRACE_S))
    resource.prlimit(pid, resource.RLIMIT_DATA, (MEMORY_BYTES_MAX, MEMORY_BYTES_MAX))
    resource.prlimit(pid, resource.RLIMIT_CORE, (0, 0))


def end_group(process: "subprocess.Popen[bytes]") -> None:
    os.killpg(process.pid, signal.SIGTERM)
    try:
        process.wait(GRACE_S)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()

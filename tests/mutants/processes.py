"""Runs the programs that judge a bug. A bug may make them hang or leave files, so each has a time
limit, a process group and a temporary folder."""
import contextlib
import os
import signal
import subprocess
import tempfile
import threading
import time
from dataclasses import dataclass
from pathlib import Path

POLL_S = 0.2
GRACE_S = 5  # for a test to end its nodes
OUTPUT_BYTES_MAX = 16 << 20


class Stopped(Exception):
    """The run ends, and the bug has no result yet."""


@dataclass(frozen=True)
class Outcome:
    code: int | None  # None: the time was up
    output: str


class Processes:
    def __init__(self) -> None:
        self.stop = threading.Event()

    def run(self, command: list[str], folder: Path, seconds: float,
            variables: dict[str, str] | None = None) -> Outcome:
        end = time.monotonic() + seconds
        with (tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch,
              tempfile.TemporaryFile() as log):
            os.chmod(scratch, 0o755)  # some tests run nodes as another user
            process = subprocess.Popen(
                command, cwd=folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env=os.environ | {"TMPDIR": scratch} | (variables or {}), start_new_session=True)
            while process.poll() is None and time.monotonic() < end and not self.stop.is_set():
                with contextlib.suppress(subprocess.TimeoutExpired):
                    process.wait(POLL_S)
            code = process.poll()
            if code is None:
                end_group(process)
            if self.stop.is_set():
                raise Stopped
            log.seek(max(0, log.seek(0, os.SEEK_END) - OUTPUT_BYTES_MAX))
            return Outcome(code, log.read().decode(errors="replace"))


def end_group(process: "subprocess.Popen[bytes]") -> None:
    os.killpg(process.pid, signal.SIGTERM)
    try:
        process.wait(GRACE_S)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()

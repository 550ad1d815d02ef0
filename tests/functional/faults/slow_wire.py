#!/usr/bin/env python3
"""Wires on which frames take as long as they are told to. The kernel's own delays are a module that
not every machine has.

usage: slow_wire.py COUNT SEED

Makes two ends of each wire, `members1` and `far1` and so on, and says `ok`: either may be moved to
another network namespace. Lines on standard input say `NUMBER MILLISECONDS`: so long each frame
takes on that wire, either way, and up to half of it longer or shorter. None overtakes another.
Each line is answered with `set`."""
import fcntl
import heapq
import os
import random
import select
import struct
import sys
import time

SET_NAME = 0x400454CA  # TUNSETIFF [include/uapi/linux/if_tun.h]
FRAMES_OF_ETHERNET = 0x0002 | 0x1000  # IFF_TAP, IFF_NO_PI
FRAME_BYTES_MAX = 65536
ORDER_BYTES_MAX = 4096
WAITING_MAX = 100_000


def new_end(name):
    fd = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(fd, SET_NAME, struct.pack("16sH22x", name.encode(), FRAMES_OF_ETHERNET))
    return fd


class Wires:
    def __init__(self, count, seed):
        self.dice = random.Random(seed)
        self.other = {}  # the end where a frame comes out, by the one where it went in
        self.number = {}
        self.seconds = {}  # by the wire's number
        self.last = {}  # when the last frame comes out, by the end where it went in
        self.waiting = []
        self.sequence = 0
        for number in range(1, count + 1):
            near, far = new_end(f"members{number}"), new_end(f"far{number}")
            self.other |= {near: far, far: near}
            self.number |= {near: number, far: number}
            self.last |= {near: 0, far: 0}
            self.seconds[number] = 0

    def take(self, end):
        """All that has come in at one end."""
        while True:
            try:
                frame = os.read(end, FRAME_BYTES_MAX)
            except OSError:  # no more, or an end that is not up
                return
            seconds = self.seconds[self.number[end]]
            now = time.monotonic()
            if seconds == 0 and self.last[end] <= now:
                self.give(self.other[end], frame)
            elif len(self.waiting) < WAITING_MAX:
                due = max(now + seconds * self.dice.uniform(0.5, 1.5), self.last[end])
                self.last[end] = due
                self.sequence += 1
                heapq.heappush(self.waiting, (due, self.sequence, self.other[end], frame))

    def give(self, end, frame):
        try:
            os.write(end, frame)
        except OSError:  # full, or not up: lost, as on any wire
            pass

    def give_due(self):
        """How long until the next; None if none is on its way."""
        while self.waiting:
            late = time.monotonic() - self.waiting[0][0]
            if late < 0:
                return -late
            _, _, end, frame = heapq.heappop(self.waiting)
            self.give(end, frame)
        return None


def main():
    wires = Wires(*map(int, sys.argv[1:]))
    poll = select.epoll()
    for end in [sys.stdin.fileno(), *wires.other]:
        poll.register(end, select.EPOLLIN)
    print("ok", flush=True)
    unread = b""
    while True:
        for ready, _ in poll.poll(wires.give_due()):
            if ready != sys.stdin.fileno():
                wires.take(ready)
                continue
            # Without a buffer: epoll would not report the lines that are left in one.
            more = os.read(ready, ORDER_BYTES_MAX)
            if not more:
                return
            *lines, unread = (unread + more).split(b"\n")
            for line in lines:
                number, milliseconds = map(int, line.split())
                wires.seconds[number] = milliseconds / 1_000
                print("set", flush=True)


main()

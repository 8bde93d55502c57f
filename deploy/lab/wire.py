"""A cable that loses, delays and reorders frames, for kernels with and without netem.

While a Wire is in use, a port of the lab's switch is taken off its bridge, and a thread carries the
frames between the port and the bridge. What GSO and checksum offload leave to the hardware travels in
the virtio header of each frame (packet(7), PACKET_VNET_HDR), so that TCP sees nothing of the detour.
"""
import heapq
import random
import select
import socket
import threading
import time

from lab import Inside, Lab

SOL_PACKET, PACKET_VNET_HDR, PACKET_IGNORE_OUTGOING = 263, 15, 23
ETH_P_ALL = 0x0003
FRAME_MAX = 70000
HELD_MAX = 4096  # frames on the way; more are lost, as in a switch that is full


class Quality:
    """What happens to the frames of one direction: @loss is a part of 1, @delay a range in seconds.
    A range that is wider than the time between two frames puts them out of order."""

    def __init__(self, loss: float = 0.0, delay: tuple[float, float] = (0.0, 0.0)) -> None:
        self.loss, self.delay = loss, delay


class Wire:
    """Use it in a with statement, or call close(). @up is from the node to the bridge, @down the other way."""

    def __init__(self, lab: Lab, port: str, bridge: str, up: Quality, down: Quality, seed: int | None = None) -> None:
        self.lab, self.port, self.bridge = lab, port, bridge
        self.random = random.Random(seed)
        self.inner, self.outer = f"w{port}", f"x{port}"
        self.held: list[tuple[float, int, socket.socket, bytes]] = []
        self.n_held = 0
        self.is_over = False
        lab.ip(lab.switch, "link", "add", self.inner, "type", "veth", "peer", "name", self.outer)
        lab.ip(lab.switch, "link", "set", self.inner, "up")
        lab.ip(lab.switch, "link", "set", self.outer, "master", bridge, "up")
        lab.ip(lab.switch, "link", "set", port, "nomaster", "promisc", "on")
        ends = self._open(port), self._open(self.inner)
        self.ways = {ends[0]: (ends[1], up), ends[1]: (ends[0], down)}
        self.thread = threading.Thread(target=self._carry, daemon=True)
        self.thread.start()

    def __enter__(self) -> "Wire":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _open(self, interface: str) -> socket.socket:
        with Inside(self.lab.switch):
            s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
        s.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)
        s.setsockopt(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1)
        s.setblocking(False)
        s.bind((interface, ETH_P_ALL))
        return s

    def _carry(self) -> None:
        while not self.is_over:
            now = time.monotonic()
            wait = min(0.05, max(0.0, self.held[0][0] - now)) if self.held else 0.05
            for end in select.select(list(self.ways), [], [], wait)[0]:
                self._read(end)
            self._deliver(time.monotonic())

    def _read(self, end: socket.socket) -> None:
        to, quality = self.ways[end]
        for _ in range(64):
            try:
                frame = end.recv(FRAME_MAX)
            except BlockingIOError:
                return
            if self.random.random() >= quality.loss and len(self.held) < HELD_MAX:
                due = time.monotonic() + self.random.uniform(*quality.delay)
                self.n_held += 1
                heapq.heappush(self.held, (due, self.n_held, to, frame))

    def _deliver(self, now: float) -> None:
        while self.held and self.held[0][0] <= now:
            _, _, to, frame = heapq.heappop(self.held)
            try:
                to.send(frame)
            except OSError:  # the queue is full or the cable is gone: lost
                pass

    def close(self) -> None:
        if self.is_over:
            return
        self.is_over = True
        self.thread.join()
        for end in self.ways:
            end.close()
        self.lab.ip(self.lab.switch, "link", "del", self.inner)
        self.lab.ip(self.lab.switch, "link", "set", self.port, "promisc", "off",
                    "master", self.bridge)

"""Hundreds of simulated clients on one interface, by figure 5 of RFC 2131, with clocks of their own.

A client obtains an address, renews it at T1 by unicast, rebinds at T2, and begins again when its lease has
ended. Now and then it releases, declines, reboots, or is switched off for longer than its lease. What it is
told goes to the Ledger. All of them run in one thread, so that their history has one order.
"""
import heapq
import json
import math
import random
import select
import socket
import struct
import threading
import time

from rawclient import (ACK, BROADCAST, COOKIE, DECLINE, DISCOVER, NAK, OFFER, RELEASE, REQUEST, Reply,
                       udp_frame)

SOL_PACKET, PACKET_ADD_MEMBERSHIP, PACKET_IGNORE_OUTGOING = 263, 1, 23
FIRST_WAIT_S, LAST_WAIT_S = 1.0, 16.0   # between repetitions; RFC 2131 4.1 has 4 to 64
ANY = "0.0.0.0"


class Client:
    def __init__(self, crowd, number):
        self.crowd, self.number = crowd, number
        self.mac = bytes([2, 0xC0, 0, 0, number >> 8, number & 255])
        self.name = self.mac.hex(":")
        self.address = self.server = self.offer = None
        self.until = 0.0            # of the lease, by the monotonic clock
        self.state, self.wait = "init", FIRST_WAIT_S
        self.xid, self.began, self.sent = 0, 0.0, 0.0
        self.due = 0.0              # of the one timer that counts

    # -- what it says

    def begin(self, state):
        self.state, self.wait = state, FIRST_WAIT_S
        self.xid = self.crowd.random.getrandbits(32)
        self.began = self.sent = time.monotonic()

    def say(self, kind, options=(), ciaddr=ANY, to=None):
        """Broadcasts, or sends to a server by its address."""
        secs = min(65535, int(time.monotonic() - self.began))
        header = struct.pack("!BBBBIHH", 1, 1, 6, 0, self.xid, secs, 0)
        header += socket.inet_aton(ciaddr) + bytes(12) + self.mac.ljust(208, b"\0") + COOKIE
        listed = [(53, bytes([kind])), *options]
        body = b"".join(bytes([code, len(value)]) + value for code, value in listed) + b"\xff"
        mac = self.crowd.macs.get(to)
        if kind == REQUEST and not mac:  # what one node alone hears may be lost with that node
            self.crowd.ledger.request()
        self.crowd.send(udp_frame(self.mac, mac or b"\xff" * 6, ciaddr, to if mac else BROADCAST, (68, 67),
                                  (header + body).ljust(300, b"\0")))

    def address_options(self):
        return [(50, socket.inet_aton(self.address)), (54, socket.inet_aton(self.server))]

    def repeat_later(self):
        self.crowd.wake(self, self.wait * self.crowd.random.uniform(0.9, 1.1))
        self.wait = min(2 * self.wait, LAST_WAIT_S)

    # -- when its timer runs out, by state

    def run(self):
        getattr(self, f"run_{self.state}")()

    def run_init(self):
        self.begin("selecting")
        self.run_selecting()

    def run_selecting(self):
        self.say(DISCOVER)
        self.repeat_later()

    def run_requesting(self):
        if self.wait > 4 * FIRST_WAIT_S:
            self.run_init()
            return
        self.say(REQUEST, [(50, socket.inet_aton(self.offer.yiaddr)), (54, self.offer.options[54])])
        self.repeat_later()

    def run_rebooting(self):
        if self.wait > 4 * FIRST_WAIT_S:
            self.keep_or_begin()
            return
        self.say(REQUEST, [(50, socket.inet_aton(self.address))])
        self.repeat_later()

    def keep_or_begin(self):
        """No answer to its reboot: RFC 2131 3.2 lets it use the rest of its lease."""
        if self.until - time.monotonic() > 1:
            self.state = "bound"
            self.crowd.wake(self, (self.until - time.monotonic()) / 2)
        else:
            self.run_init()

    def run_bound(self):
        chance = self.crowd.random.random()
        if chance < 0.06:
            self.release()
        elif chance < 0.10:
            self.begin("rebooting")
            self.run_rebooting()
        elif chance < 0.15:     # switched off; it comes back with what it remembers
            self.state = "off"
            self.crowd.wake(self, self.crowd.random.uniform(0.2, 2.5) * self.crowd.lease_s)
        else:
            self.run_renewing()

    def run_off(self):
        self.begin("rebooting")
        self.run_rebooting()

    def run_renewing(self):
        """By unicast until T2, by broadcast after; each time a transaction of its own, so that an ACK
        belongs to one sending."""
        left = self.until - time.monotonic()
        if left < 0.5:
            self.lose()
            return
        self.begin("renewing")
        to_server = left > self.crowd.lease_s / 8
        self.say(REQUEST, ciaddr=self.address, to=self.server if to_server else None)
        self.crowd.wake(self, max(0.5, left / 3))

    def release(self):
        self.begin("init")
        self.crowd.ledger.end(self.address, self.name)
        self.say(RELEASE, [(54, socket.inet_aton(self.server))], ciaddr=self.address, to=self.server)
        self.until = 0.0
        self.crowd.wake(self, self.crowd.random.uniform(0.5, 10))

    def decline(self):
        self.begin("init")
        self.crowd.ledger.end(self.address, self.name)
        self.say(DECLINE, self.address_options())
        self.until = 0.0
        self.crowd.wake(self, 10)  # RFC 2131 3.1: at least ten seconds

    def lose(self):
        self.crowd.ledger.end(self.address, self.name)
        self.until = 0.0
        self.run_init()

    # -- what it hears

    def hear(self, reply):
        if reply.type == NAK and self.state in ("bound", "rebooting", "renewing"):
            self.crowd.ledger.nak(self.address, self.name, reply.source)
        if self.state == "selecting" and reply.type == OFFER:
            self.offer, self.state, self.wait = reply, "requesting", FIRST_WAIT_S
            self.sent = time.monotonic()
            self.run_requesting()
        elif self.state in ("requesting", "rebooting", "renewing") and reply.type == ACK:
            self.hear_ack(reply)
        elif self.state in ("requesting", "rebooting", "renewing") and reply.type == NAK:
            self.crowd.ledger.n_naks += 1
            if self.address:
                self.crowd.ledger.end(self.address, self.name)
            self.until = 0.0
            self.state = "init"
            self.crowd.wake(self, self.crowd.random.uniform(0.1, 1))

    def hear_ack(self, ack):
        if self.address and self.address != ack.yiaddr:
            self.crowd.ledger.end(self.address, self.name)
        is_new = self.state == "requesting"
        self.address, self.server = ack.yiaddr, ack.server_id
        lease = min(ack.lease, self.crowd.most_s)
        self.until = self.sent + lease
        self.state = "bound"
        self.crowd.ledger.ack(ack.yiaddr, self.name, self.until, ack.server_id)
        if is_new and self.crowd.random.random() < 0.01:
            self.decline()
        else:
            self.crowd.wake(self, lease * self.crowd.random.uniform(0.4, 0.5))


class Crowd:
    """Use it in a with statement; pause() and resume() between checks. Its clients use at most @most_s of a lease."""

    def __init__(self, lab, ledger, n_clients, lease_s, seed, most_s=math.inf):
        self.most_s = most_s
        self.ledger, self.lease_s, self.random = ledger, lease_s, random.Random(seed)
        namespace = lab.add_client("crowd", "02:00:00:00:aa:aa")
        self.socket = lab.lan_socket(namespace)
        self.socket.setsockopt(SOL_PACKET, PACKET_ADD_MEMBERSHIP, struct.pack("IHH8s", 2, 1, 0, b""))
        self.socket.setsockopt(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
        self.socket.setblocking(False)
        self.macs = {node.address: self._mac_of(lab, node) for node in lab.nodes.values()}
        self.clients = [Client(self, n) for n in range(n_clients)]
        self.by_mac = {c.mac: c for c in self.clients}
        self.timers, self.n_timers = [], 0
        self.is_over, self.may_run, self.is_idle = False, threading.Event(), threading.Event()
        self.failure = None
        for c in self.clients:
            self.wake(c, self.random.uniform(0, 5))
        self.thread = threading.Thread(target=self._run, daemon=True)
        self.may_run.set()
        self.thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    @staticmethod
    def _mac_of(lab, node):
        shown = json.loads(lab.ip(node.namespace, "-j", "link", "show", "lan0"))
        return bytes.fromhex(shown[0]["address"].replace(":", ""))

    def wake(self, client, seconds):
        """The one timer of the client; the one before is forgotten."""
        client.due = time.monotonic() + seconds
        self.n_timers += 1
        heapq.heappush(self.timers, (client.due, self.n_timers, client))

    def send(self, frame):
        try:
            self.socket.send(frame)
        except OSError:
            pass  # lost; the client repeats itself

    def pause(self):
        """Returns when no client says or hears anything any more."""
        self.may_run.clear()
        self.is_idle.wait()
        self.ledger.pause()

    def resume(self):
        self.is_idle.clear()
        self.may_run.set()

    def close(self):
        self.is_over = True
        self.may_run.set()
        self.thread.join()
        self.socket.close()

    def _run(self):
        try:
            while not self.is_over:
                if not self.may_run.is_set():
                    self._read()  # what came for them before the silence
                    self.is_idle.set()
                    self.may_run.wait()
                self._turn()
        except Exception as e:  # pylint: disable=broad-except
            self.failure = e
            self.is_idle.set()
            raise

    def _turn(self):
        now = time.monotonic()
        while self.timers and self.timers[0][0] <= now:
            due, _, client = heapq.heappop(self.timers)
            if due == client.due:
                client.run()
        wait = min(0.2, max(0.0, self.timers[0][0] - time.monotonic())) if self.timers else 0.2
        if select.select([self.socket], [], [], wait)[0]:
            self._read()

    def _read(self):
        for _ in range(256):
            try:
                frame = self.socket.recv(2048)
            except BlockingIOError:
                return
            if frame[12:14] == b"\x08\x06":
                self._hear_arp(frame)
            else:
                self._hear(frame)

    def _hear_arp(self, frame):
        """Who has an address says so; the nodes send ACKs of renewals there."""
        if frame[20:22] != b"\0\1":
            return
        address = socket.inet_ntoa(frame[38:42])
        name = self.ledger.believers.get(address, (None, 0))[0]
        if name:
            mac, asker = bytes.fromhex(name.replace(":", "")), frame[22:32]
            self.send(asker[:6] + mac + frame[12:20] + b"\0\2" + mac + frame[38:42] + asker)

    def _hear(self, frame):
        if frame[12:14] != b"\x08\x00" or frame[23] != 17:
            return
        at = 14 + (frame[14] & 15) * 4
        payload = frame[at + 8:]
        if frame[at:at + 2] != b"\x00\x43" or len(payload) < 240 or payload[0] != 2:
            return
        client = self.by_mac.get(payload[28:34])
        if client and struct.unpack("!I", payload[4:8])[0] == client.xid:
            source, destination = (socket.inet_ntoa(frame[i:i + 4]) for i in (26, 30))
            client.hear(Reply(payload, source, destination, 68))

"""Hosts that behave on the wire as real ones do, in a time that can skip, and know who uses which address."""
import contextlib
import socket
import threading
import time

import faults
from dhcp6 import ADVERTISE, CONFIRM, DECLINE, RENEW, REQUEST, SOLICIT, duid_uuid, ia_na
from lab import LAN, LAN6
from rawclient import ACK, DISCOVER, NAK, OFFER, RawClient
from rawclient import REQUEST as REQUEST4
from rawclient6 import Cable, Client6

NETWORKS = {"lan": (LAN, f"{LAN6}:"), "yard": ("192.168.78", "2001:db8:78:")}
SQUATTER = "02:00:00:00:ff:01"
ATTEMPT_S = 1.5  # a host that has no answer by then asks again later
RETRY_S = 60


def address_in(network, family, number):
    return f"{NETWORKS[network][0]}.{number}" if family == 4 else f"{NETWORKS[network][1]}:{number}"


def network_of(address):
    return next(name for name, starts in NETWORKS.items() if address.startswith(starts))


def octets(mac):
    return bytes.fromhex(mac.replace(":", ""))


class Wire:
    """Both networks, with all hosts behind one port of each. It answers probes for the addresses in use."""

    def __init__(self, lab):
        """Before the nodes start."""
        self.lab, self.skipped_s, self.is_over = lab, 0, False
        self.users, self.freed_at, self.lock = {}, {}, threading.Lock()  # by address: the MAC address, and the time
        self.server_macs = {}
        lab.add_bridge("yard")
        for node in lab.nodes.values():
            faults.make_skipping(lab, node)
            lab.plug(node.namespace, "yard0", "yard", f"{address_in('yard', 4, node.number)}/24")
            lab.ip(node.namespace, "address", "add", f"{address_in('yard', 6, node.number)}/64", "dev", "yard0")
            self.server_macs.update({address_in(n, 4, node.number): octets(lab.mac(node.namespace, f"{n}0")) for n in NETWORKS})
        self.cables = {name: Cable(lab, lab.add_client(name, None, name)) for name in NETWORKS}
        self.threads = [threading.Thread(target=self._answer_arp, args=(name,), daemon=True) for name in NETWORKS]
        for thread in self.threads:
            thread.start()

    def close(self):
        self.is_over = True
        for thread in self.threads:
            thread.join()
        for cable in self.cables.values():
            cable.close()

    def now(self):
        return time.monotonic() + self.skipped_s

    def skip(self, seconds):
        self.skipped_s += seconds
        faults.skip_to(self.lab, self.skipped_s)

    def use(self, address, mac):
        with self.lock:
            assert self.users.setdefault(address, mac) == mac, f"{mac} got {address}, which {self.users[address]} uses"
        if ":" in address:
            self.cables[network_of(address)].macs[address] = octets(mac)

    def leave(self, address):
        self.cables[network_of(address)].macs.pop(address, None)
        self.freed_at[address] = self.now()
        del self.users[address]

    def _answer_arp(self, network):
        with self.lab.lan_socket(self.cables[network].namespace) as link:
            link.settimeout(0.2)
            while not self.is_over:
                with contextlib.suppress(TimeoutError):
                    frame = link.recv(2048)
                    mac = frame[12:14] + frame[20:22] == b"\x08\x06\0\1" and self.users.get(socket.inet_ntoa(frame[38:42]))
                    if mac:
                        link.send(frame[22:28] + octets(mac) + frame[12:20] + b"\0\2" + octets(mac) + frame[38:42] + frame[22:32])


class Host:
    """A host of one family, with one card in use. The fifth octet of all its cards is its number."""

    def __init__(self, wire, number):
        self.wire, self.number, self.duid = wire, number, duid_uuid()
        self.n_cards, self.network = 0, "lan"
        self.mac = self.new_card()
        self.address = self.server = None
        self.due_at = self.expires_at = 0
        self.is_booting = False

    def new_card(self):
        self.n_cards += 1
        return f"02:00:00:00:{self.number:02x}:{self.n_cards:02x}"

    def drop(self):
        if self.address:
            self.wire.leave(self.address)
        self.address = None

    def take(self, address, lease_s, renew_s):
        if address != self.address:
            self.drop()
        self.wire.use(address, self.mac)
        self.address, self.is_booting = address, False
        self.due_at, self.expires_at = self.wire.now() + renew_s, self.wire.now() + lease_s

    def restart(self, mac, network, remembers):
        """A host that @remembers its lease asks whether that is still right, unless it is another card's."""
        if not remembers or mac != self.mac:
            self.drop()
        self.mac, self.network, self.is_booting, self.due_at = mac, network, True, 0

    def act(self):
        """Sends what is due, and what follows from the answers."""
        if self.wire.now() >= self.expires_at:
            self.drop()
        self.due_at = self.wire.now() + (0 if self.address else RETRY_S)
        self.converse()


class Host4(Host):
    family = 4

    def converse(self):
        namespace = self.wire.cables[self.network].namespace
        with contextlib.closing(RawClient(self.wire.lab, namespace, octets(self.mac))) as client:
            if self.address:
                self.obey(self.ask_to_keep(client))
            if not self.address:
                client.new_transaction()
                client.send(DISCOVER)
                offer = client.receive(ATTEMPT_S, (OFFER,))
                self.obey(offer and client.request(offer))

    def ask_to_keep(self, client):
        if self.is_booting:
            return client.reboot(self.address, ATTEMPT_S)
        client.send(REQUEST4, ciaddr=self.address, source=self.address, to=self.server, to_mac=self.wire.server_macs[self.server])
        return client.receive(ATTEMPT_S, (ACK, NAK))

    def obey(self, reply):
        if reply and reply.type == ACK:
            self.server = reply.server_id
            self.take(reply.yiaddr, reply.lease, int.from_bytes(reply.options[58], "big"))
        elif reply:
            self.drop()


class Host6(Host):
    family = 6

    def converse(self):
        client = Client6(self.wire.cables[self.network], self.duid, octets(self.mac))
        client.server, iaid = self.server, octets(self.mac)[5]
        if self.address and self.is_booting:
            reply = client.ask(CONFIRM, ia_na(iaid, self.address), seconds=ATTEMPT_S)
            if reply and reply.status:
                self.drop()
            elif reply:
                self.is_booting, self.due_at = False, self.renews_at
        elif self.address:
            self.obey(client, client.ask(RENEW, ia_na(iaid, self.address), seconds=ATTEMPT_S))
        if not self.address:
            offer = client.ask(SOLICIT, ia_na(iaid), seconds=ATTEMPT_S)
            if offer and offer.type == ADVERTISE and offer.addresses:
                self.obey(client, client.ask(REQUEST, offer.na.again()))

    def obey(self, client, reply):
        if not reply:
            return
        self.server = client.server
        if not reply.addresses:
            self.drop()
        elif self.wire.users.get(reply.addresses[0]) == SQUATTER:  # duplicate address detection
            self.drop()
            client.ask(DECLINE, reply.na.again())
        else:
            self.take(reply.addresses[0], max(lease.valid for lease in reply.na.leases), reply.na.t1)
            self.renews_at = self.due_at

"""Clients that come after a backup was made, and the new ones that must not get their addresses after its restore."""
import time

from rawclient import ACK, RawClient

N_OLDER, N_NEWER, N_NEW = 30, 15, 15  # for a pool of 100
AT_ONCE_S = 4  # a real client asks again after that


class Client(RawClient):
    relay = None

    def send(self, kind, options=(), **how):
        if self.relay:
            how.update(giaddr=self.relay, source=self.relay, ports=(67, 67))
        super().send(kind, options, **how)


class NewerClients:
    """Call its steps in order. Every second client asks through @relay, an unused address of the LAN's /24."""

    def __init__(self, lab, relay):
        self.lab, self.relay, self.all, self.newer = lab, relay, [], []
        self.namespace = lab.add_client("newer", "02:00:00:00:ab:00")
        lab.ip(self.namespace, "address", "add", f"{relay}/24", "dev", "eth0")
        lab.run_in(self.namespace, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore")

    def _obtain(self, **how):
        client = Client(self.lab, self.namespace, bytes([2, 0, 0, 0, 0xac, len(self.all)]))
        client.relay = self.relay if len(self.all) % 2 else None
        with client.socket:
            assert client.obtain(**how), f"client {len(self.all)} got no lease"
        self.all.append(client)
        return client

    def _stay_awake(self, client):
        """The kernel answers ARP and pings for it."""
        name = f"awake{client.mac[-1]}"
        self.lab.ip(self.namespace, "link", "add", name, "link", "eth0", "address", client.mac.hex(":"), "up", "type", "macvlan")
        self.lab.ip(self.namespace, "address", "add", f"{client.address}/32", "dev", name)

    def come_before_the_backup(self):
        for _ in range(N_OLDER):
            self._obtain()

    def come_after_the_backup(self):
        """Two of three then sleep."""
        self.newer = [self._obtain() for _ in range(N_NEWER)]
        for client in self.newer[::3]:
            self._stay_awake(client)

    def assert_kept_after_the_restore(self):
        """The new clients come first, while the cluster knows none of the newer ones. Returns the longest wait of a new one."""
        longest = 0
        for _ in range(N_NEW):
            began = time.monotonic()
            self._obtain(seconds=AT_ONCE_S, retry=AT_ONCE_S)
            longest = max(longest, time.monotonic() - began)
        addresses = [client.address for client in self.all]
        assert not {address for address in addresses if addresses.count(address) > 1}, addresses
        for i, client in enumerate(self.newer):
            with self.lab.lan_socket(self.namespace) as client.socket:
                answer = client.reboot() if i % 3 == 2 else client.rebind()
            assert answer and (answer.type, answer.yiaddr) == (ACK, client.address), f"newer client {i} lost {client.address}"
        return longest

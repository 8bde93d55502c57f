"""Real DHCPv6 clients as routers run them: each asks on eth0 for an address and a prefix, and uses the prefix on down0.

Used by the demo and by the system tests. A client has namespaces of its own for network, mounts and host name. Its /run and
/var/lib are folders of the lab and its /etc is read-only, so it changes nothing on the machine.
"""
import glob
import os
import shlex
import subprocess

from lab import DHCLIENT, DHCLIENT_CONF, HERE, UNPACKED, Lab

SCRIPT = os.path.join(HERE, "client-script")


def unpacked(name: str) -> list[str]:
    """The words that start a program which deploy/install-packages has unpacked."""
    libraries = ":".join(glob.glob(f"{UNPACKED}/lib/*-linux-gnu"))
    return ["env", f"LD_LIBRARY_PATH={libraries}", f"{UNPACKED}/sbin/{name}"]


def advertise(lab: Lab, namespace: str, interface: str, inside: str) -> None:
    """Makes the namespace a router that advertises itself; @inside is what radvd.conf says of the interface."""
    files = os.path.join(lab.folder, f"{namespace}.radvd")
    with open(f"{files}.conf", "w") as f:
        f.write(f"interface {interface} {{ AdvSendAdvert on; MinRtrAdvInterval 3; MaxRtrAdvInterval 4; {inside} }};\n")
    lab.set_ipv6(namespace, "all/forwarding", 1)
    lab.spawn(namespace, *unpacked("radvd"), "--nodaemon", "--logmethod", "stderr", "--config", f"{files}.conf",
              "--pidfile", f"{files}.pid")


class RealClient6:
    """What all of them have in common. Its down0 leads to a bridge of its own, `behind`."""
    name = ""

    def __init__(self, lab: Lab, mac: str, bridge: str = "lan") -> None:
        self.lab, self.mac, self.behind = lab, mac, f"behind{lab.n_ports}"
        self.namespace = lab.add_client(f"{self.name[:6]}{lab.n_ports}", mac, bridge)
        lab.add_bridge(self.behind)
        lab.plug(self.namespace, "down0", self.behind)
        self.link_local = lab.link_local(self.namespace, "eth0")
        lab.set_ipv6(self.namespace, "eth0/accept_dad", 1)  # as on any host; the lab turns it off elsewhere
        self.folder = os.path.join(lab.folder, self.namespace)
        self.log = os.path.join(self.folder, "log")
        self.process: subprocess.Popen[bytes] | None = None
        for part in ("run", "var"):
            os.makedirs(os.path.join(self.folder, part))

    def write(self, name: str, text: str) -> str:
        path = os.path.join(self.folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as f:
            f.write(text)
        return path

    def command(self) -> str:
        """Writes its configuration, and returns the line of the shell that starts it."""
        raise NotImplementedError

    def start(self) -> None:
        apart = (f"mount --bind {self.folder}/run /run && mount --bind {self.folder}/var /var/lib && "
                 "mount --bind /etc /etc && mount -o remount,ro,bind /etc")
        with open(self.log, "ab") as log:
            self.process = self.lab.spawn(self.namespace, "unshare", "-m", "-u", "sh", "-c",
                                          f"{apart} && {self.command()}", output=log)

    def log_text(self) -> str:
        with open(self.log, errors="replace") as f:
            return f.read()

    def addresses(self) -> list[str]:
        return sorted(self.lab.addresses6(self.namespace, "eth0"))

    def addresses_behind(self) -> list[str]:
        """What it has made of its prefix."""
        return sorted(self.lab.addresses6(self.namespace, "down0"))


class Dhclient6(RealClient6):
    name = "dhclient"

    def command(self) -> str:
        return f"exec {DHCLIENT} -6 -N -P -d -v -sf {SCRIPT} -cf {DHCLIENT_CONF} -lf /var/lib/leases -pf /run/pid eth0"


class Dhcpcd6(RealClient6):
    name = "dhcpcd"
    CONF = "duid\nipv6only\nnoipv6rs\ninterface eth0\nia_na 1\nia_pd 2 down0/1\n"

    def command(self) -> str:
        conf = self.write("dhcpcd.conf", self.CONF)
        return f"mkdir -p /run/dhcpcd /var/lib/dhcpcd && exec dhcpcd -B -d -f {conf} -c /bin/true eth0"


class Networkd6(RealClient6):
    """systemd-networkd without the rest of systemd: no bus, and /sys read-only, for there is no udev."""
    name = "networkd"
    # Its usual DUID is made of /etc/machine-id, which all clients of the lab share.
    UP = ("[Match]\nName=eth0\n[Network]\nDHCP=ipv6\nIPv6AcceptRA=no\n"
          "[DHCPv6]\nWithoutRA=solicit\nDUIDType=link-layer\nUseHostname=no\n")
    DOWN = "[Match]\nName=down0\n[Network]\nIPv6AcceptRA=no\nDHCPPrefixDelegation=yes\n"

    def command(self) -> str:
        self.write("run/systemd/network/eth0.network", self.UP)
        self.write("run/systemd/network/down0.network", self.DOWN)
        return ("mount -o remount,ro,bind /sys && "
                "mkdir -p /run/systemd/netif/links /run/systemd/netif/leases /run/systemd/netif/lldp && "
                "chown -R systemd-network: /run/systemd/netif && SYSTEMD_LOG_LEVEL=debug exec /lib/systemd/systemd-networkd")


class Dhcp6c(RealClient6):
    """That of wide-dhcpv6. It renews its address and its prefix with a message each."""
    name = "dhcp6c"
    CONF = ("interface eth0 { send ia-na 1; send ia-pd 2; request domain-name-servers; };\n"
            "id-assoc na 1 { };\nid-assoc pd 2 { prefix-interface down0 { sla-id 1; sla-len 8; }; };\n")

    def command(self) -> str:
        conf = self.write("dhcp6c.conf", self.CONF)
        return f"mkdir -p /var/lib/dhcpv6 && exec {shlex.join(unpacked('dhcp6c'))} -f -D -c {conf} -p /run/pid eth0"


CLIENTS6 = (Dhclient6, Dhcpcd6, Networkd6, Dhcp6c)

"""A domain of Active Directory in the lab: Debian's Samba, unpacked below build/, with only its DNS server and its KDC.

Samba looks for its modules below /usr, so each of its programs gets a mount namespace in which the unpacked files lie
over that. The controllers are processes on one database, which stands in for their replication.
"""
import os
import subprocess
import tempfile

from dns_servers import DnsServer, add_host
from lab import LAN, PATIENCE_S, wait_for
from old_servers import UNPACKED

ZONE, REVERSE, PREFIX = "corp.example", "16.172.in-addr.arpa", "172.16"
ACCOUNT, OTHER, PASSWORD = f"dhcp@{ZONE}", f"other@{ZONE}", 'Пароль "1" ;x '
OVERLAY = ["unshare", "--mount", "sh", "-ec", 'mount -t overlay -o "lowerdir=$0:/usr" overlay /usr; exec "$@"', UNPACKED]
TOOL = os.path.join(os.path.dirname(os.path.abspath(__file__)), "domain_tool.py")


class Controller(DnsServer):
    def __init__(self, lab, name, address, shared):
        super().__init__(lab, add_host(lab, name, address), address)
        self.environment = {}
        places = "".join(f"{key} = {self.folder}\n" for key in (
            "lock directory", "cache directory", "pid directory", "ncalrpc dir", "binddns dir", "ntp signd socket directory"))
        self.config = self.write("smb.conf", f"""\
[global]
server role = active directory domain controller
realm = {ZONE.upper()}
workgroup = CORP
netbios name = DC
server services = dns kdc
interfaces = {address}/24
bind interfaces only = yes
private dir = {shared}
state directory = {shared}
log file = {self.log}
{places}
[sysvol]
path = {shared}/sysvol
[netlogon]
path = {shared}/sysvol/{ZONE}/scripts
""")

    def start(self):
        with open(self.log, "ab") as log:
            self.process = self.lab.spawn(self.namespace, *OVERLAY, "/usr/sbin/samba", "--foreground", "--debug-stdout",
                                          "--no-process-group", "--model=single", "-s", self.config, output=log,
                                          environment=self.environment)
        wait_for(lambda: self.process.poll() is not None or self.values(ZONE, "SOA"), 6 * PATIENCE_S, 0.5)
        assert self.process.poll() is None and self.values(ZONE, "SOA"), self.text()[-3000:]
        return self

    def run(self, *words, **how):
        done = subprocess.run(["ip", "netns", "exec", self.namespace, *words], capture_output=True, text=True, **how)
        assert done.returncode == 0, done.stdout + done.stderr

    def tool(self, *words):
        self.run(*OVERLAY, "/usr/bin/python3.11", "-B", TOOL, self.config, *words)


class Domain:
    """Two controllers that do not run yet, the users ACCOUNT and OTHER, and the network of updated.Machine."""
    prefix, zone = PREFIX, ZONE

    def __init__(self, lab):
        self.folder = tempfile.mkdtemp(prefix="domain.", dir=lab.folder)
        self.first, self.second = (Controller(lab, f"c{i}", f"{LAN}.{53 + i}", self.folder) for i in range(2))
        self.first.tool("make", self.first.address, REVERSE, PASSWORD, "DHCP", "other")

    def keytab(self, account):
        path = os.path.join(self.folder, account.replace("/", "-") + ".keytab")
        if not os.path.exists(path):
            self.first.tool("keytab", account.partition("@")[0], path)
        return path

    def update_as(self, account, controller, *lines):
        """Changes records as a member of the domain or another DHCP server does. The caller checks the result, because
        nsupdate rejects the signatures of Samba before 4.21."""
        config = controller.write("krb5.conf", f"[libdefaults]\ndefault_realm = {ZONE.upper()}\ndns_lookup_kdc = no\n"
                                  "dns_canonicalize_hostname = no\nrdns = no\n"
                                  f"[realms]\n{ZONE.upper()} = {{\nkdc = {controller.address}\n}}\n")
        text = f"server {controller.address}\n" + "".join(f"update {line}\nsend\n" for line in lines)
        subprocess.run(["ip", "netns", "exec", controller.namespace, "env", f"KRB5_CONFIG={config}", "KRB5CCNAME=MEMORY:",
                        f"KRB5_CLIENT_KTNAME={self.keytab(account)}", "nsupdate", "-g"], input=text, text=True,
                       capture_output=True)

"""The set-up page of a server without node.yaml, by its requests."""
import base64
import http.client
import json
import re
import ssl

from lab import PATIENCE_S, Inside, wait_for

PASSWORD = "seven green herons"
PASSPHRASE = "пять серых цапель у реки"
EXPORT = """\
# 2025-05-20 12:00:00 by RouterOS 7.18.2
/ip pool
add name=pool1 ranges={pool}
/ip dhcp-server
add address-pool=pool1 interface=bridge lease-time=10m name=dhcp1
/ip dhcp-server lease
add address=192.168.1.10 mac-address=02:00:00:00:00:01 server=dhcp1
{more}/ip dhcp-server network
add address=192.168.1.0/24 dns-server=192.168.1.1 gateway=192.168.1.1
"""
DNSMASQ = "port=0\ndhcp-range=192.168.1.210,192.168.1.220,1h\n"


def rest_lease(address, mac):
    return json.dumps([{"address": address, "active-address": address, "mac-address": mac, "active-mac-address": mac,
                        "server": "dhcp1", "status": "bound", "dynamic": "true", "expires-after": "9m30s"}])


# Two routers that split their addresses; the second has one more static lease.
ROUTERS = {
    "a.rsc": EXPORT.format(pool="192.168.1.100-192.168.1.149", more=""),
    "b.rsc": EXPORT.format(pool="192.168.1.150-192.168.1.199",
                           more="add address=192.168.1.198 mac-address=02:00:00:00:00:02 server=dhcp1\n"),
    "a.json": rest_lease("192.168.1.120", "02:00:00:00:00:0A"),
    "b.json": rest_lease("192.168.1.199", "02:00:00:00:00:0B"),
}

VRRP_EXPORT = """\
# 2025-05-20 12:00:00 by RouterOS 7.18.2
/interface bridge
add dhcp-snooping=yes name=bridge
/interface vlan
add interface=bridge name=vlan20 vlan-id=20
/interface vrrp
add interface=bridge name=vrrp1 vrid=1
add interface=vlan20 name=vrrp20 vrid=20
/ip pool
add name=office ranges=192.168.1.{office}
add name=guests ranges=192.168.20.{guests}
/ip dhcp-server
add address-pool=office {delay}interface=bridge lease-time=10m name=lan
add address-pool=guests {delay}interface=vlan20 lease-time=10m name=guest
/ip address
add address=192.168.1.{own}/24 interface=bridge network=192.168.1.0
add address=192.168.20.{own}/24 interface=vlan20 network=192.168.20.0
add address=192.168.1.1 interface=vrrp1 network=192.168.1.1
add address=192.168.20.1 interface=vrrp20 network=192.168.20.1
/ip dhcp-server lease
add address=192.168.1.{lease} server=lan
/ip dhcp-server network
add address=192.168.1.0/24 dns-server=192.168.1.{own} gateway=192.168.1.{own}
add address=192.168.20.0/24 gateway=192.168.20.{own}
"""
# Two routers with a VLAN that name themselves, and a script of static leases. RouterOS escapes the bytes of CP1251 in an export.
VRRP_ROUTERS = {
    "b.rsc": VRRP_EXPORT.format(own=252, office="150-192.168.1.199", guests="150-192.168.20.252", delay="delay-threshold=5s ",
                                lease='11 comment="Принтер на складе" mac-address=02:00:00:00:00:02'),
    "a.rsc": VRRP_EXPORT.format(own=251, office="100-192.168.1.149", guests="100-192.168.20.149", delay="",
                                lease=r'10 comment="\C1\F3\F5\E3\E0\EB\F2\E5\F0\E8\FF" mac-address=02:00:00:00:00:01'),
    "leases.rsc": '/ip dhcp-server lease\n'
                  'add address=192.168.1.12 comment="Ноутбук директора" mac-address=02:00:00:00:00:03 server=lan\n',
}


def last_link(read_log):
    """The last link to the set-up page in a log, and its code."""
    found = wait_for(lambda: re.findall(r"open=(https://\S+#code=([\w-]+))", read_log()))
    assert found, read_log()
    return found[-1]


def reset_link(read_log):
    """The last link for a forgotten password in a log."""
    found = wait_for(lambda: re.findall(r"event=reset-link open=(\S+)", read_log()))
    assert found, read_log()
    return found[-1]


def uploads(files):
    return [{"name": name, "content": base64.b64encode(content.encode() if isinstance(content, str) else content).decode()}
            for name, content in files.items()]


class Visitor:
    """A browser without the page, in a network namespace."""

    def __init__(self, namespace, address, port=8443, patience=PATIENCE_S):
        self.namespace, self.address, self.port, self.cookie, self.certificates = namespace, address, port, "", set()
        self.patience = patience

    def ask(self, method, path, body=None, **headers):
        """The status and the JSON, text or file of the response; 0 if there is none."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(self.address, self.port, context=context, timeout=4 * self.patience)
        try:
            with Inside(self.namespace):
                connection.connect()
            self.certificates.add(connection.sock.getpeercert(True))
            connection.request(method, path, None if body is None else json.dumps(body),
                               {"Content-Type": "application/json", "Cookie": self.cookie or "a=b", **headers})
            answer = connection.getresponse()
            content = answer.read()
        except (OSError, http.client.HTTPException):
            return 0, {}
        finally:
            connection.close()
        self.cookie = answer.headers.get("Set-Cookie", self.cookie).partition(";")[0]
        kind = answer.headers["Content-Type"]
        return answer.status, json.loads(content) if "json" in kind else content if "octet-stream" in kind else content.decode()

    def post(self, path, body, status=200):
        got, said = self.ask("POST", path, body)
        assert got == status, (path, got, said)
        return said

    def enter(self, code, status=200):
        return self.post("/v1/setup:enter", {"code": code}, status).get("detail")

    def step(self, step, **body):
        return self.post(f"/v1/setup/{step}", body)

    def refusal(self, step, **body):
        return self.post(f"/v1/setup/{step}", body, 422)["detail"]

    def account(self, **other):
        return {"name": "admin", "password": PASSWORD, "address": self.address, **other}

    def sign_in(self):
        assert wait_for(lambda: self.ask("GET", "/v1/sign-in")[1].get("accounts"), self.patience, 0.1)
        self.post("/v1/session", {"name": "admin", "password": PASSWORD})

    def found(self, read_log):
        """From the code to a node without settings."""
        self.enter(last_link(read_log)[1])
        self.step("found", **self.account())
        self.sign_in()
        return self

    def accept_suggestions(self, files):
        """Returns the settings that the page makes of @files, on the node of the main router."""
        questions = self.step("review", files=files, partial=True)["questions"]
        answers = {question["id"]: question["suggestion"] for question in questions if question.get("suggestion")}
        answers |= {question["id"]: "others" for question in questions if "backup" in question and "options" in question}
        return self.step("review", files=files, answers=answers, partial=True)["settings"]

    def serve(self):
        """Switches over, with the suggested settings, which it returns."""
        settings = self.step("review")["settings"]
        self.step("start", settings=settings, force=True)
        return settings


def found_pair(namespace, first, second):
    """Starts two empty nodes, and makes them a cluster without settings. Returns the visitor of the first."""
    first.start()
    second.start()
    owner, other = Visitor(namespace, first.address).found(first.log_text), Visitor(namespace, second.address)
    other.enter(last_link(second.log_text)[1])
    other.step("join", token=json.loads(first.ctl("node", "invite", "--json"))["token"])
    assert wait_for(lambda: [m["role"] for m in second.status().get("members", [])] == ["voter"] * 2, 60)
    return owner

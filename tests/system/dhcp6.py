"""Messages of DHCPv6 as octets and back (RFC 9915), written apart from the server's code.

An option is a pair (code, octets), so a test can send any. Reading is strict: a length that does not fit raises Malformed.
"""
import ipaddress
import struct

from chance import chance

(SOLICIT, ADVERTISE, REQUEST, CONFIRM, RENEW, REBIND, REPLY, RELEASE, DECLINE, RECONFIGURE, INFORMATION_REQUEST,
 RELAY_FORW, RELAY_REPL, LEASEQUERY, LEASEQUERY_REPLY, LEASEQUERY_DONE, LEASEQUERY_DATA) = range(1, 18)

CLIENT_ID, SERVER_ID, IA_NA, IA_TA, IA_ADDRESS, ORO, PREFERENCE, ELAPSED, RELAY_MESSAGE = range(1, 10)
UNICAST, STATUS, RAPID_COMMIT, USER_CLASS, VENDOR_CLASS, VENDOR_OPTIONS, INTERFACE_ID = range(12, 19)
DNS_SERVERS, DOMAIN_SEARCH, IA_PD, IA_PREFIX = range(23, 27)
INFORMATION_REFRESH, REMOTE_ID, SUBSCRIBER_ID, FQDN, ECHO, RELAY_ID, BOOT_FILE_URL, ARCHITECTURE = 32, 37, 38, 39, 43, 53, 59, 61
RELAY_SUPPLIED, PD_EXCLUDE, LINK_LAYER_ADDRESS, SOL_MAX_RT, INF_MAX_RT, RELAY_PORT = 66, 67, 79, 82, 83, 135

SUCCESS, UNSPEC_FAIL, NO_ADDRS_AVAIL, NO_BINDING, NOT_ON_LINK, USE_MULTICAST, NO_PREFIX_AVAIL = range(7)
NEVER = 0xFFFFFFFF
ADDR_REG_INFORM, ADDR_REG_REPLY, ADDR_REG_ENABLE = 36, 37, 148


class Malformed(ValueError):
    pass


def packed(address):
    return ipaddress.IPv6Address(address).packed


def text(octets):
    return str(ipaddress.IPv6Address(bytes(octets)))


def is_in(inner, outer):
    """True when the address or prefix lies in the prefix."""
    return ipaddress.IPv6Network(inner).subnet_of(ipaddress.IPv6Network(outer))


def encode(options):
    return b"".join(struct.pack("!HH", code, len(value)) + value for code, value in options)


def decode(octets):
    found, at = [], 0
    while at < len(octets):
        end = at + 4 + int.from_bytes(octets[at + 2:at + 4], "big")
        if end > len(octets):
            raise Malformed(f"an option goes beyond its container: {octets[at:].hex()}")
        found.append((int.from_bytes(octets[at:at + 2], "big"), octets[at + 4:end]))
        at = end
    return found


def message(kind, xid, options):
    return struct.pack("!I", kind << 24 | xid) + encode(options)


def envelope(inner, link="::", peer="::", options=(), hops=0):
    """A RELAY-FORW around a message or another envelope."""
    return bytes([RELAY_FORW, hops]) + packed(link) + packed(peer) + encode([*options, (RELAY_MESSAGE, inner)])


def duid_uuid():
    """A new DUID that tells no hardware address."""
    return b"\0\4" + chance.randbytes(16)


def duid_ll(mac):
    return b"\0\3\0\1" + mac


def duid_llt(mac, seconds=1):
    return b"\0\1\0\1" + struct.pack("!I", seconds) + mac


def u16s(*numbers):
    return struct.pack(f"!{len(numbers)}H", *numbers)


def oro(*codes):
    return ORO, u16s(*codes)


def labels(name):
    return b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))


def fqdn(name, flags=1):
    """Option 39; a name that ends with a dot is a whole one."""
    return FQDN, bytes([flags]) + labels(name)


def ia_na(iaid=1, *addresses, times=(0, 0), lifetimes=(0, 0)):
    inside = [(IA_ADDRESS, packed(a) + struct.pack("!II", *lifetimes)) for a in addresses]
    return IA_NA, struct.pack("!III", iaid, *times) + encode(inside)


def ia_pd(iaid=1, *prefixes, times=(0, 0), lifetimes=(0, 0)):
    """A prefix is text; "::/56" names a length alone."""
    parts = [prefix.split("/") for prefix in prefixes]
    inside = [(IA_PREFIX, struct.pack("!IIB", *lifetimes, int(length)) + packed(a)) for a, length in parts]
    return IA_PD, struct.pack("!III", iaid, *times) + encode(inside)


class Options:
    """What holds options, and after them nothing."""

    def __init__(self, octets, head):
        if len(octets) < head:
            raise Malformed(f"{type(self).__name__} is too short: {octets.hex()}")
        self.raw, self.options = octets, decode(octets[head:])
        self.codes = [code for code, _ in self.options]

    def get(self, code):
        """The first option of the code, or None."""
        return next((value for c, value in self.options if c == code), None)

    def number(self, code):
        return None if self.get(code) is None else int.from_bytes(self.get(code), "big")

    @property
    def status(self):
        """No status is Success (21.13)."""
        return int.from_bytes((self.get(STATUS) or b"")[:2], "big")


class Lease(Options):
    """Option 5 or 26; `text` is the address, or the prefix with its length."""

    def __init__(self, code, octets):
        super().__init__(octets, 24 if code == IA_ADDRESS else 25)
        if code == IA_ADDRESS:
            self.text, times = text(octets[:16]), octets[16:24]
        else:
            self.text, times = f"{text(octets[9:25])}/{octets[8]}", octets[:8]
        self.preferred, self.valid = struct.unpack("!II", times)

    def __repr__(self):
        return f"{self.text} {self.preferred}/{self.valid}"


class IA(Options):
    def __init__(self, code, octets):
        super().__init__(octets, 12)
        self.code = code
        self.iaid, self.t1, self.t2 = struct.unpack("!III", octets[:12])
        self.leases = [Lease(c, value) for c, value in self.options if c in (IA_ADDRESS, IA_PREFIX)]
        self.given = [lease.text for lease in self.leases if lease.valid]
        self.withdrawn = [lease.text for lease in self.leases if not lease.valid]

    def again(self):
        """The option with which a client names what it was given."""
        return (ia_na if self.code == IA_NA else ia_pd)(self.iaid, *self.given)

    def __repr__(self):
        return f"<{'NA' if self.code == IA_NA else 'PD'} {self.iaid} T {self.t1}/{self.t2} status {self.status} {self.leases}>"


class Envelope(Options):
    def __init__(self, octets):
        super().__init__(octets, 34)
        self.type, self.hops, self.link, self.peer = octets[0], octets[1], text(octets[2:18]), text(octets[18:34])


class Message(Options):
    """A message, with its `envelopes` from the outermost on; `size` is that of the whole."""

    def __init__(self, octets):
        self.size, self.envelopes = len(octets), []
        while octets and octets[0] in (RELAY_FORW, RELAY_REPL):
            self.envelopes.append(Envelope(octets))
            octets = self.envelopes[-1].get(RELAY_MESSAGE) or b""
        super().__init__(octets, 4)
        self.type, self.xid = octets[0], int.from_bytes(octets[1:4], "big")
        self.ias = [IA(code, value) for code, value in self.options if code in (IA_NA, IA_PD)]
        self.addresses = [given for ia in self.ias if ia.code == IA_NA for given in ia.given]
        self.prefixes = [given for ia in self.ias if ia.code == IA_PD for given in ia.given]
        self.na, self.pd = (next((ia for ia in self.ias if ia.code == code), None) for code in (IA_NA, IA_PD))

    def __repr__(self):
        return f"<type {self.type} status {self.status} options {self.codes} {self.ias}>"

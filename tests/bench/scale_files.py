"""The campus of tests/bench/scale in the files of those servers that `settings export` does not write."""
from scale_site import RESERVED, net, reserved_mac


def hosts(n):
    return [(f"{net(n)}.{10 + i}", reserved_mac(n, i), f"fixed-{n}-{i}") for i in range(RESERVED)]


def rsc(networks):
    menus = {
        "/ip address": [f"address={net(n)}.1/24 interface=vlan-{n}" for n in networks],
        "/ip pool": [f"name=pool-{n} ranges={net(n)}.50-{net(n)}.249" for n in networks],
        "/ip dhcp-server": [f"name=vlan-{n} interface=vlan-{n} address-pool=pool-{n}" for n in networks],
        "/ip dhcp-server network": [f"address={net(n)}.0/24 gateway={net(n)}.1" for n in networks],
        "/ip dhcp-server lease": [f"address={address} mac-address={mac} server=vlan-{n} comment={name}"
                                  for n in networks for address, mac, name in hosts(n)]}
    return "".join(f"{menu}\n" + "".join(f"add {row}\n" for row in rows) for menu, rows in menus.items())


def windows(networks):
    def scope(n):
        yield f'add scope {net(n)}.0 255.255.255.0 "vlan-{n}" ""'
        for line in ("set state 1", f"Add iprange {net(n)}.10 {net(n)}.249", f'set optionvalue 3 IPADDRESS "{net(n)}.1"',
                     *(f'Add reservedip {address} {mac.replace(":", "")} "{name}" "" "BOTH"' for address, mac, name in hosts(n))):
            yield f"Scope {net(n)}.0 {line}"

    return "".join(f"Dhcp Server \\\\dhcp.example {line}\n" for n in networks for line in scope(n))


def openwrt(networks):
    def section(head, **options):
        return f"config {head}\n" + "".join(f"\toption {key} '{value}'\n" for key, value in options.items())

    return section("dnsmasq") + "".join(
        section(f"interface 'vlan{n}'", proto="static", ipaddr=f"{net(n)}.1", netmask="255.255.255.0") +
        section(f"dhcp 'vlan{n}'", interface=f"vlan{n}", start=50, limit=200) +
        "".join(section("host", name=name, mac=mac, ip=address) for address, mac, name in hosts(n)) for n in networks)


def firewall(root, networks):
    interfaces = "".join(f"<opt{n}><enable>1</enable><descr>vlan{n}</descr>"
                         f"<ipaddr>{net(n)}.1</ipaddr><subnet>24</subnet></opt{n}>\n"
                         for n in networks)
    servers = "".join(
        f"<opt{n}><enable>1</enable><range><from>{net(n)}.50</from><to>{net(n)}.249</to></range>\n" +
        "".join(f"<staticmap><mac>{mac}</mac><ipaddr>{address}</ipaddr><hostname>{name}</hostname></staticmap>\n"
                for address, mac, name in hosts(n)) + f"</opt{n}>\n" for n in networks)
    return f"<{root}><interfaces>{interfaces}</interfaces><dhcpd>{servers}</dhcpd></{root}>\n"


WRITERS = {"rsc": rsc, "windows": windows, "openwrt": openwrt,
           "pfsense": lambda networks: firewall("pfsense", networks), "opnsense": lambda networks: firewall("opnsense", networks)}

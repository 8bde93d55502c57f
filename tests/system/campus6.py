"""The settings by which two scenarios ask for the rules of DHCPv6: a LAN, and a network behind relays for each special case."""
from dhcp6 import duid_ll, ia_na, ia_pd

LONG = "http://boot.example/" + "x" * 900
SETTINGS = f"""\
classes:
  - {{name: banned, match: {{hw-address-prefix: "06:66:66"}}, block: yes}}
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
        reservations: [{{hw-address: "02:00:00:00:00:10", hostname: nas, address: 192.168.77.10, address6: "::10"}}]
    ipv6:
      lease-time: 4000s
      preference: 200
      subnets: [{{subnet: "2001:db8:77::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/40", length: 56}}]
      options:
        dns-servers: ["2001:db8:77::53", "2001:db8:77::54"]
        domain-search: [a.lab.example, b.lab.example]
        sntp-servers: {{value: ["2001:db8:77::123"], force: yes}}
        ntp-servers: ["2001:db8:77::123"]
        sol-max-rt: 600
        inf-max-rt: 700
        information-refresh: 7200
        boot-file-url: {LONG}
        captive-portal: {LONG}
      reservations:
        - {{duid: "00:02:00:00:7e:d9:00:11", address6: "::11", options: {{dns-servers: ["2001:db8:77::55"]}}}}
        - {{duid: "00:02:00:00:7e:d9:00:12", address6: "::12"}}
        - {{hw-address: "02:00:00:00:00:13", address6: "::13", prefixes: ["2001:db8:7013::/48"]}}
        - {{hw-address: "02:00:00:00:00:14", address6: "::14"}}
        - {{hw-address: "02:00:00:00:00:15", address6: "::15"}}
  - name: twin
    authoritative: yes
    ipv6:
      rapid-commit: yes
      lease-time: 1000s
      preferred: 50%
      renew-time: 100s
      rebind-time: 200s
      subnets: [{{subnet: "2001:db8:2::/64"}}, {{subnet: "fd00:2::/64"}}]
      options: {{boot-file-url: {LONG}, captive-portal: {LONG}, dns-servers: ["2001:db8:2::53"]}}
      reservations:
        - {{hw-address: "02:00:00:00:00:20", address6: "::20"}}
        - {{hw-address: "02:00:00:00:00:21", address6: "::21"}}
        - {{hw-address: "02:00:00:00:00:22", address6: "::22"}}
  - name: full
    ipv6: {{subnets: [{{subnet: "2001:db8:3::/64", range: "::100-::100"}}], options: {{sol-max-rt: 900}}}}
  - name: forever
    ipv6: {{lease-time: infinite, subnets: [{{subnet: "2001:db8:4::/64"}}]}}
  - name: three
    ipv6: {{subnets: [{{subnet: "2001:db8:5::/64", range: "::100-::102"}}]}}
  - name: clones
    ipv6: {{match-duid: no, subnets: [{{subnet: "2001:db8:6::/64"}}]}}
  - name: brief
    ipv6: {{lease-time: 5s, headroom: 0s, subnets: [{{subnet: "2001:db8:7::/64", range: "::100-::100"}}]}}
  - name: eight
    ipv6: {{subnets: [{{subnet: "2001:db8:8::/64", range: "::100-::107"}}]}}
  - name: limited
    ipv6: {{max-leases: 2, subnets: [{{subnet: "2001:db8:9::/64"}}]}}
  - name: options
    ipv6:
      subnets: [{{subnet: "2001:db8:a::/64"}}]
      options:
        vendor-options: ["32473 1 one", "32473 300 0x02", "9 1 other"]
        sip-domains: [sip.example]
        posix-timezone: CET-1CEST
        ntp-servers: ["2001:db8::123", "ff05::101", ntp.example]
        boot-file-parameters: [quiet, root=/dev/a]
        aftr-name: aftr.example
        s46-map-e:
          rules: [{{ip4: 192.0.2.0/24, ip6: "2001:db8::/40", ea-bits: 16, forwarding: yes}}]
          relays: ["2001:db8::1"]
          ports: {{offset: 6, id: 0x34/8}}
        resolvers: "1 dns.example 2001:db8::53 alpn=dot"
"""
LAN, POOL, ELSEWHERE = "2001:db8:77::/64", "2001:db8:8000::/40", "2001:db8:dead::1"
TWIN, FULL, FOREVER, THREE, CLONES, BRIEF, EIGHT, LIMITED, OPTIONS = (f"2001:db8:{n:x}::1" for n in range(2, 11))
STRANGER = duid_ll(bytes.fromhex("02000000beef"))


def both():
    return ia_na(1), ia_pd(2)


def bound_rows(site, client):
    return site.sql(f"select address from active_leases6 where replace(duid, ':', '') = '{client.duid.hex()}'")

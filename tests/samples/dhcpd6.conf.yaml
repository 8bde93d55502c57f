server-duid: "00:03:00:01:02:00:00:00:00:aa"
options6:
  dns-servers: ["2001:db8:53::1", "2001:db8:53:0:0:0:0:2"]
  domain-search: [example.net, lab.example.net]
networks:
- name: 2001-db8-77
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 2h, min: 2h, max: 2h}
    preferred: 1h
    options:
      sntp-servers: "2001:db8:77::123"
      site-code: 77
    subnets:
    - subnet: "2001:db8:77::/64"
      pools:
      - {range: "2001:db8:77::1000-2001:db8:77::1fff"}
    delegation:
    - {prefix: "2001:db8:7700::/49", length: 56}
    - {prefix: "2001:db8:7700:8000::/50", length: 56}
    reservations:
    - {duid: "00:03:00:01:02:00:00:00:06:05", address6: "2001:db8:77::5", prefixes: ["2001:db8:5500::/56"], comment: gate}
    - {hw-address: "02:00:00:00:06:06", address6: "2001:db8:77::6", comment: printer, options: {dns-servers: "2001:db8:77::53"}}
- name: customers
  ipv6:
    preference: 255
    lease-time: {default: 1d, min: 1d, max: 1d}
    preferred: 12h
    renew-time: 1h
    rebind-time: 2h
    options:
      vendor-options: "32473 1 0x68747470733a2f2f6163732e6578616d706c652e6e65742f"
    subnets:
    - subnet: "2001:db8:9::/64"
      pools:
      - {range: "2001:db8:9:0:1::-2001:db8:9:0:1:ffff:ffff:ffff"}
    - subnet: "2001:db8:ffff::/64"
      pools: []
    delegation:
    - {prefix: "2001:db8:9000::/40", length: 48, classes: [business]}
    - {prefix: "2001:db8:8000::/40", length: 56, classes: [range-44]}
    reservations:
    - {interface-id: olt1/7, prefixes: ["2001:db8:8000:700::/56"], comment: line-7}
classes:
- name: business
  match: {interface-id: {starts-with: olt3/}}
- name: elsif-26
  match: {network: 2001-db8-77, not: {user-class: {starts-with: iPXE}}, architecture: 7}
  options6:
    boot-file-url: "tftp://[2001:db8:77::80]/ipxe.efi"
- name: if-24
  match: {network: 2001-db8-77, user-class: {starts-with: iPXE}}
  options6:
    boot-file-url: "http://[2001:db8:77::80]/menu.ipxe"
- name: range-44
  match: {not: {class: business}}
option-definitions:
- {name: site-code, code: 65001, type: u16, family: ipv6}

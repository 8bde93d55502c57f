server-duid: "00:02:00:00:7e:d9:0a:0b:0c:0d"
options6:
  dns-servers: ["2001:db8:53::1", "2001:db8:53::2"]
  domain-search: [example.net, lab.example.net]
networks:
- name: customers
  ipv6:
    links: ["2001:db8:ffff::1"]
    preference: 255
    lease-time: {default: 1d, min: 1d, max: 1d}
    preferred: 12h
    renew-time: 1h
    rebind-time: 2h
    options:
      vendor-options: {value: "32473 1 0x68747470733a2f2f6163732e6578616d706c652e6e65742f", force: yes}
    subnets:
    - subnet: "2001:db8:9::/64"
      kea-id: 2
      pools:
      - {range: "2001:db8:9:0:1::-2001:db8:9:0:1:ffff:ffff:ffff"}
    delegation:
    - {prefix: "2001:db8:9000::/40", length: 48, classes: [business]}
    - {prefix: "2001:db8:8000::/40", length: 56}
- name: lan0
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 2h, min: 2h, max: 2h}
    preferred: 1h
    options:
      sntp-servers: "2001:db8:77::123"
      site-code: {value: 77, force: yes}
    subnets:
    - subnet: "2001:db8:77::/64"
      kea-id: 1
      pools:
      - {range: "2001:db8:77::1000-2001:db8:77::1fff"}
    delegation:
    - {prefix: "2001:db8:7700::/48", length: 56, exclude: 255}
    reservations:
    - {duid: "00:03:00:01:02:00:00:00:06:05", address6: "2001:db8:77::5", prefixes: ["2001:db8:5500::/56"], hostname: gate}
    - {hw-address: "02:00:00:00:06:06", address6: "2001:db8:77::6", options: {dns-servers: "2001:db8:77::53"}}
classes:
- name: ipxe
  match: {user-class: {starts-with: iPXE}}
  options6:
    boot-file-url: "http://[2001:db8:77::80]/menu.ipxe"
- name: efi
  match: {architecture: 7}
  options6:
    boot-file-url: "tftp://[2001:db8:77::80]/ipxe.efi"
    boot-file-parameters: [quiet, "root=/dev/vda"]
- name: business
  match: {interface-id: {starts-with: olt3/}}
option-definitions:
- {name: site-code, code: 65001, type: u16, family: ipv6}

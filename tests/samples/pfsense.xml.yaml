lease-time: {default: 2h, min: 5m, max: 1d}
options:
  domain-name: office.example.net
networks:
- name: lan
  authoritative: yes
  bootp: dynamic
  subnets:
  - subnet: 192.168.1.0/24
    lease-time: {default: 1h, min: 5m, max: 1d}
    next-server: 192.168.1.5
    options:
      routers: 192.168.1.1
      domain-name-servers: 192.168.1.1
      domain-search: [office.example.net, lab.example.net]
      ntp-servers: 192.168.1.5
      tftp-server-address: 192.168.1.5
      wpad-url: "http://wpad/"
    pools:
    - {range: 192.168.1.100-192.168.1.199}
    - {range: 192.168.1.200-192.168.1.220, classes: [lan-allow-42-0], options: {domain-name-servers: 192.168.1.7}}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 192.168.1.20, hostname: printer_1, comment: "by the \"stairs\""}
    - {hw-address: "02:00:00:00:00:02", address: 192.168.1.21, hostname: desk, options: {routers: 192.168.1.2},
      classes: [lease-2h]}
- name: guests---visitors
  authoritative: yes
  bootp: dynamic
  subnets:
  - subnet: 10.20.0.0/22
    options:
      domain-name-servers: 10.20.0.1
    pools:
    - {range: 10.20.0.10-10.20.3.250}
classes:
- name: lease-2h
  lease-time: {default: 2h}
- name: lan-allow-42-0
  match: {hw-address-prefix: ["00:50:56", "02:11:22"]}
- name: else-52-3
  match: {all: [{network: lan}, {not: {architecture: 6}}, {not: {architecture: 7}}, {not: {architecture: 9}}]}
  boot-file: undionly.kpxe
- name: else-52-2
  match: {all: [{network: lan}, {not: {architecture: 6}}, {not: {architecture: 7}}, {architecture: 9}]}
  boot-file: ipxe64.efi
- name: else-52
  match: {network: lan, not: {architecture: 6}, architecture: 7}
  boot-file: ipxe64.efi
- name: if-52
  match: {network: lan, architecture: 6}
  boot-file: ipxe32.efi

lease-time: {default: 1h6m40s, min: 1m, max: 2h13m20s}
options:
  domain-name-servers: [192.0.2.1, 192.0.2.2]
  domain-name: example.net
networks:
- name: campus
  authoritative: yes
  subnets:
  - subnet: 198.51.100.0/25
    kea-id: 8
    pools:
    - {range: 198.51.100.2-198.51.100.100}
  - subnet: 198.51.100.128/25
    kea-id: 9
- name: lab
  subnets:
  - subnet: 192.0.2.0/24
    kea-id: 7
    options:
      routers: {value: 192.0.2.1, force: yes}
      option-224: "0x0a0b"
    pools:
    - {range: 192.0.2.10-192.0.2.200}
    - {range: 192.0.2.208-192.0.2.223}
    reservations:
    - {hw-address: "1a:1b:1c:1d:1e:1f", address: 192.0.2.201, hostname: printer, next-server: 192.0.2.5, boot-file: printer.img}
    - {client-id: "01:11:22:33:44:55:66", address: 192.0.2.202, classes: [lab-boot, x, "y"]}
    - {duid: "00:03:00:01:02:00:00:00:00:01", address: 192.0.2.203}
classes:
- name: lab-boot
  next-server: 192.0.2.8
  boot-file: lab.efi
  options:
    ntp-servers: 192.0.2.9
- name: x
- name: "y"
  match: {class: x}
  lease-time: {default: 10m, min: 10m, max: 10m}
- name: phones
  match: {vendor-class: phone}
  lease-time: {default: 15m, min: 15m, max: 15m}

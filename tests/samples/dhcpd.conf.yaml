lease-time: {default: 10m, min: 5m, max: 2h}
options:
  domain-name: example.org
  domain-name-servers: [192.0.2.1, 192.0.2.2]
networks:
- name: 192.0.2.0
  authoritative: yes
  subnets:
  - subnet: 192.0.2.0/24
    next-server: 192.0.2.5
    boot-file: pxelinux.0
    options:
      routers: 192.0.2.254
    pools:
    - {range: 192.0.2.10-192.0.2.100}
    - {range: 192.0.2.150-192.0.2.160, classes: [unknown-clients]}
    reservations:
    - {hw-address: "02:00:00:00:00:07", address: 192.0.2.7, hostname: printer, next-server: 192.0.2.6, boot-file: printer.img,
      server-name: boothost}
- name: campus
  authoritative: yes
  subnets:
  - subnet: 198.51.100.0/25
    pools:
    - {range: 198.51.100.9}
  - subnet: 198.51.100.128/25
    reservations:
    - {client-id: "0x01020a", address: 198.51.100.200, comment: id}
classes:
- name: unknown-clients
  match: {not: {known: yes}}
reservations:
- {client-id: "0x01020a"}
- {hw-address: "02:00:00:00:00:08", comment: roams}
- {hw-address: "02:00:00:00:00:09", hostname: roamer, comment: anywhere}

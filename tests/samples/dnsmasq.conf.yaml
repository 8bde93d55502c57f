lease-time: {min: 2m}
next-server: 192.168.5.4
boot-file: pxelinux.0
server-name: boothost
options:
  routers: 192.168.5.1
  domain-name-servers: [192.168.5.1, 192.168.5.2]
  pxelinux-magic: {value: "0xf100747e", force: yes}
  domain-name: example.com
networks:
- name: 192.168.5.0
  authoritative: yes
  subnets:
  - subnet: 192.168.5.0/24
    lease-time: 12h
    options:
      interface-mtu: 1400
    pools:
    - {range: 192.168.5.50-192.168.5.150}
    reservations:
    - {hw-address: "02:00:00:00:00:21", address: 192.168.5.21, hostname: lathe, classes: [lease-infinite]}
    - {hw-address: "02:00:00:00:00:25", address: 192.168.5.25, classes: [red]}
    - {hw-address: "02:00:00:00:00:23", address: 192.168.5.23, hostname: mill}
- name: 192.168.6.0
  authoritative: yes
  subnets:
  - subnet: 192.168.6.0/24
    lease-time: 1h
    reservations:
    - {client-id: "01:02:03", address: 192.168.6.22}
classes:
- name: lease-infinite
  lease-time: infinite
- name: not-lan
  match: {not: {network: 192.168.5.0}}
  options:
    ntp-servers: 192.168.5.11
- name: red
  next-server: 192.168.5.8
  boot-file: red.efi
  options:
    ntp-servers: 192.168.5.9
reservations:
- {hw-address: "02:00:00:00:00:24", hostname: saw}

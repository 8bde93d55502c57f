options:
  domain-name-servers: [10.20.0.2, 10.20.0.3]
  domain-name: corp.example.net
  netbios-node-type: 8
networks:
- name: head-office
  subnets:
  - subnet: 10.20.0.0/24
    lease-time: 1w1d
    options:
      routers: 10.20.0.1
      classless-static-routes: "10.30.0.0/24 10.20.0.1"
    pools:
    - {range: 10.20.0.200-10.20.0.239, classes: [head-office-phones]}
    - {range: 10.20.0.21-10.20.0.199, classes: [head-office-others]}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.20.0.30, comment: "printer-1.corp.example.net: second floor"}
    - {client-id: "ff:56:85:98:08:00:01:00:01:27:9c:3c:b3:02:00:00:00:00:31", address: 10.20.0.31, comment: boot,
      next-server: 10.20.0.5, boot-file: "boot\\x64\\wdsnbp.com", options: {tftp-server-name: 10.20.0.5, boot-file-name: "boot\\x64\\wdsnbp.com"}}
- name: floors
  bootp: dynamic
  subnets:
  - subnet: 10.20.1.0/24
    lease-time: infinite
    options:
      routers: 10.20.1.1
    pools:
    - {range: 10.20.1.10-10.20.1.200}
  - subnet: 10.20.2.0/24
    lease-time: 12h
    pools:
    - {range: 10.20.2.10-10.20.2.200}
- name: six
  ipv6:
    lease-time: {default: 1w5d, min: 1w5d, max: 1w5d}
    preferred: 1w1d
    subnets:
    - subnet: "fd00:20::/64"
      pools:
      - {range: "fd00:20::-fd00:20::ffff:ffff:ffff:ffff"}
classes:
- name: denied
  match: {family: ipv4, hw-address-prefix: ["02:00:00:00:00:66", "02:66"]}
  block: yes
- name: head-office-phones
  match: {family: ipv4, network: head-office, any: [{vendor-class: {starts-with: DeskPhone}}, {hw-address-prefix: "02:11:11"}]}
  lease-time: 1h
  options:
    ip-telephone: sip.example.net
- name: head-office-others
  match: {not: {class: head-office-phones}}
- name: head-office-kiosk
  match: {network: head-office, user-class: kiosk}
  options:
    domain-name: kiosk.example.net
- name: microsoft-windows-2000-options
  match: {vendor-class: "MSFT 5.0"}
  options:
    vendor-encapsulated-options: "0x010400000002"

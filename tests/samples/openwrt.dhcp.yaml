lease-time: {min: 2m}
options:
  domain-name: lan
names:
  zone: lan
  records:
    nas: 192.168.1.6
networks:
- name: lan
  authoritative: yes
  subnets:
  - subnet: 192.168.1.0/24
    lease-time: 12h
    options:
      ntp-servers: 192.168.1.5
      tftp-server-name: 192.168.1.5
      routers: 192.168.1.1
      domain-name-servers: 192.168.1.1
    pools:
    - {range: 192.168.1.100-192.168.1.249}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 192.168.1.20, hostname: printer}
    - {hw-address: ["02:00:00:00:00:02", "02:00:00:00:00:03"], address: 192.168.1.21, hostname: laptop, classes: [
        quiet, lease-2h]}
- name: guest
  authoritative: yes
  subnets:
  - subnet: 10.7.0.0/22
    lease-time: 1h
    options:
      routers: 10.7.0.254
      domain-name-servers: [9.9.9.9, 1.1.1.1]
    pools:
    - {range: 10.7.1.10-10.7.3.254}
classes:
- name: efi
  match: {vendor-class: {contains: "PXEClient:Arch:00007"}}
  next-server: 192.168.1.5
  boot-file: ipxe.efi
  server-name: boot
- name: quiet
  options:
    interface-mtu: {value: 1400, force: yes}
- name: ignored-54
  match: {hw-address-prefix: "02:00:00:00:00:04"}
  block: yes
- name: lease-2h
  lease-time: 2h

=== a matcher is a class, with its pool and options
/ip pool
add name=a ranges=192.168.5.100-192.168.5.199
add name=phones ranges=192.168.5.50-192.168.5.59
/ip dhcp-server option
add code=66 name=tftp value="'192.168.5.7'"
/ip dhcp-server option sets
add name=phones options=tftp
/ip dhcp-server
add address-pool=a interface=bridge1 name=lan
/ip dhcp-server matcher
add address-pool=phones code=60 matching-type=substring name=yealink option-set=phones server=lan value=yealink
/ip dhcp-server network
add address=192.168.5.0/24 dns-none=yes gateway=192.168.5.1 netmask=32
--- told
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 192.168.5.0/24
    options:
      routers: 192.168.5.1
      subnet-mask: 255.255.255.255
    pools:
    - {range: 192.168.5.100-192.168.5.199, classes: [others-of-lan]}
    - {range: 192.168.5.50-192.168.5.59, classes: [yealink]}
classes:
- name: yealink
  match: {vendor-class: {contains: yealink}, network: lan}
  options:
    option-66: "0xc0a80507"
- name: others-of-lan
  match: {not: {class: yealink}}
=== the name servers of the router are those of its clients
/ip dns
set allow-remote-requests=yes servers=192.0.2.1,192.0.2.2
/ip pool
add name=a ranges=192.168.5.100-192.168.5.199
/ip dhcp-server
add add-arp=yes address-pool=a interface=bridge1 name=lan relay=10.0.0.1 use-radius=yes
/ip dhcp-server network
add address=192.168.5.0/24 gateway=192.168.5.1
/ip firewall filter
add action=drop chain=input
--- told
8 changed: no dns-server for clients of 192.168.5.0/24: RouterOS hands out its own name servers then, which are written as they are in /ip dns: 192.0.2.1,192.0.2.2
6 left out: relay=10.0.0.1: a client gets an address in the subnet of its relay, and this relay is in no subnet of the server: give it an address there, or its clients are not served
6 changed: relay=10.0.0.1: at the switch-over, point this relay at the nodes, or its clients get no answer
6 left out: use-radius=yes: Leasehold does not ask the RADIUS server and sends it no accounting, so every client is served from the pools; write reservations
6 left out: add-arp=yes: on an interface with arp=reply-only clients reach the router only through the ARP entries that its DHCP server added; set arp=enabled there
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 192.168.5.0/24
    options:
      routers: 192.168.5.1
      domain-name-servers: [192.0.2.1, 192.0.2.2]
    pools:
    - {range: 192.168.5.100-192.168.5.199}
=== version 6 has defaults of its own
# jul/02/2017 19:49:03 by RouterOS 6.39.2
/ip pool
add name=a ranges=192.168.5.100-192.168.5.199
/ip dhcp-server
add address-pool=a disabled=no interface=bridge1 name=lan
/ip dhcp-server network
add address=192.168.5.0/24 dns-server=192.168.5.1 gateway=192.168.5.1
--- told
--- made
networks:
- name: lan
  authoritative: after-2s
  lease-time: 10m
  subnets:
  - subnet: 192.168.5.0/24
    options:
      routers: 192.168.5.1
      domain-name-servers: 192.168.5.1
    pools:
    - {range: 192.168.5.100-192.168.5.199}
=== one odd line costs itself
#error exporting "/ip/dhcp-server/lease" (timeout)
/ip address
add address=192.168.6.1/24 interface=bridge2
/ip pool
add name=a ranges=192.168.5.100-192.168.5.199
/ip dhcp-server
add address-pool=a interface=bridge1 name=lan
add address-pool=gone interface=bridge3 name=attic
add interface=bridge2 name=cameras
/ip dhcp-server lease
add address=192.168.5.10 mac-address=zz server=lan
add address=192.168.77.10 mac-address=02:00:00:00:00:01 server=lan
add address=192.168.5.11 lease-time=1d mac-address=02:00:00:00:00:02 server=lan
add address=192.168.5.11 mac-address=02:00:00:00:00:03 server=lan
add address=192.168.5.12 block-access=yes mac-address=02:00:00:00:00:04 server=lan
/ip dhcp-server network
add address=192.168.5.0/24 dns-none=yes gateway=192.168.5.1
add address=192.168.6.0/24 dns-none=yes gateway=192.168.6.1
add address=nonsense
--- told
1 problem: the export says that a part about DHCP failed (#error exporting): what it contains is missing here; export again
8 left out: the pool gone of the server attic is not in the file, so nobody gets its addresses; export /ip pool too
19 problem: the network has no address/length
11 problem: the lease has no mac-address or client-id that can be read: it is skipped
12 left out: a lease: 192.168.77.10 is in no network of the file's servers, so its client gets another address
15 changed: the client 02:00:00:00:00:04 stays blocked in its network
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
14 changed: a host: 192.168.5.11 is reserved in line 13 too: one reservation has the MAC addresses of both, and one at a time gets it
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 192.168.5.0/24
    options:
      routers: 192.168.5.1
    pools:
    - {range: 192.168.5.100-192.168.5.199}
    reservations:
    - {hw-address: ["02:00:00:00:00:02", "02:00:00:00:00:03"], address: 192.168.5.11, classes: [lease-1d]}
- name: cameras
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 192.168.6.0/24
    options:
      routers: 192.168.6.1
classes:
- name: blocked-15
  match: {hw-address-prefix: "02:00:00:00:00:04", network: lan}
  block: yes
- name: lease-1d
  lease-time: 1d
=== networks whose names are no good here are called after their interfaces
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add name=b ranges=10.8.0.100-10.8.0.199
add name=c ranges=10.9.0.100-10.9.0.199
/ip dhcp-server
add address-pool=a interface=ether2 lease-time=10m name="\DD\F2\E0\E6"
add address-pool=b interface=ether3 name="Wi Fi"
add address-pool=c interface=ether4 name="wi-fi"
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1
add address=10.8.0.0/24 dns-server="" domain=""
add address=10.9.0.0/24 dns-none=yes
--- told
11 left out: no dns-server for clients of 10.8.0.0/24: RouterOS hands out its own name servers then, here none are sent; write domain-name-servers
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
6 changed: the network "Этаж" is called ether2 here; --map "ether2=NAME" calls it otherwise
8 changed: the network "wi-fi" is called ether4 here; --map "ether4=NAME" calls it otherwise
--- made
networks:
- name: ether2
  authoritative: yes
  lease-time: 10m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
- name: wi-fi
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.8.0.0/24
    pools:
    - {range: 10.8.0.100-10.8.0.199}
- name: ether4
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.9.0.0/24
    pools:
    - {range: 10.9.0.100-10.9.0.199}
=== a pool goes on in the next one
/ip pool
add name=a next-pool=b ranges=10.7.0.100-10.7.0.109
add name=b next-pool=a ranges=10.7.0.120-10.7.0.129
/ip dhcp-server
add address-pool=a interface=ether2 name=lan
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes
--- told
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    pools:
    - {range: 10.7.0.100-10.7.0.109}
    - {range: 10.7.0.120-10.7.0.129}
=== a server without a pool has its leases
/ip dhcp-server
add interface=ether2 name=doors
/ip dhcp-server lease
add address=10.7.0.10 mac-address=02:00:00:00:00:01 server=doors
add comment=lodge mac-address=02:00:00:00:00:02 server=doors
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes gateway=10.7.0.1
#error exporting "/interface/wifi" (timeout)
--- told
--- made
networks:
- name: doors
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.7.0.10}
    - {hw-address: "02:00:00:00:00:02", comment: lodge}
=== a pool outside of all networks costs its server alone
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add name=b ranges=10.66.0.100-10.66.0.199
/ip dhcp-server
add address-pool=b interface=ether3 name=cellar
add address-pool=a interface=ether2 name=lan
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes
--- told
3 left out: the range 10.66.0.100-10.66.0.199 of the server cellar: no /ip dhcp-server network is around it, so nobody gets its addresses; add the network there, export, and import again
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    pools:
    - {range: 10.7.0.100-10.7.0.199}
=== a network inside of another is for the addresses in it
# 2024-01-02 10:00:00 by RouterOS 7.14
/ip pool
add name=p ranges=10.5.0.10-10.5.0.80
/ip dhcp-server
add address-pool=p interface=ether2 name=srv1
/ip address
add address=10.5.0.1/24 interface=ether2
/ip dhcp-server network
add address=10.5.0.0/24 gateway=10.5.0.1 dns-server=10.5.0.1
add address=10.5.0.64/26 gateway=10.5.0.65 dns-server=9.9.9.9 netmask=24
add address=10.5.0.12/32 gateway=10.5.0.254 dns-server=1.1.1.1 netmask=24
/ip dhcp-server lease
add address=10.5.0.12 mac-address=02:00:00:00:00:01 server=srv1
add address=10.5.0.70 mac-address=02:00:00:00:00:02 server=srv1
--- told
--- made
networks:
- name: srv1
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.5.0.0/24
    options:
      routers: 10.5.0.1
      domain-name-servers: 10.5.0.1
    pools:
    - {range: 10.5.0.10-10.5.0.63}
    - {range: 10.5.0.64-10.5.0.80, options: {routers: 10.5.0.65, domain-name-servers: 9.9.9.9}}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.5.0.12, options: {routers: 10.5.0.254, domain-name-servers: 1.1.1.1}}
    - {hw-address: "02:00:00:00:00:02", address: 10.5.0.70, options: {routers: 10.5.0.65, domain-name-servers: 9.9.9.9}}
=== an export without its header is of version 6 when its servers say disabled=no
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add name=b ranges=10.8.0.100-10.8.0.199
/ip dhcp-server
add address-pool=a disabled=no interface=ether2 name=lan
add address-pool=b interface=ether3 name=hall
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes gateway=10.7.0.1
add address=10.8.0.0/24 dns-none=yes gateway=10.8.0.1
--- told
5 changed: the file names no version, but has disabled=no as RouterOS 6 writes it: so servers without that are disabled, and the defaults are lease-time=10m and authoritative=after-2sec-delay
6 left out: a server that is disabled: version 6 says disabled=no of the others
9 left out: the network 10.8.0.0/24, in which no running server has a pool or a lease
--- made
networks:
- name: lan
  authoritative: after-2s
  lease-time: 10m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
=== what a server gives goes before its networks, and may name their gateway
/ip dhcp-server option
add code=121 name=routes value="0x08'10'\$(NETWORK_GATEWAY)"
add code=6 name=dns value="'10.7.0.53'"
add code=12 name=host value="\$(HOSTNAME)"
/ip dhcp-server option sets
add name=all options=routes,dns
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add name=b ranges=10.8.0.100-10.8.0.199
/ip dhcp-server
add address-pool=a dhcp-option-set=all interface=ether2 name=lan
add address-pool=b dhcp-option=routes,host interface=ether3 name=hall
enable lan
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1,10.7.0.2
add address=10.8.0.0/24 dns-server=10.8.0.1 gateway=10.8.0.1
--- told
12 left out: dhcp-option host: the file has no /system identity for its $(HOSTNAME)
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: [10.7.0.1, 10.7.0.2]
      domain-name-servers: 10.7.0.53
      classless-static-routes: "10.0.0.0/8 10.7.0.1"
    pools:
    - {range: 10.7.0.100-10.7.0.199}
- name: hall
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.8.0.0/24
    options:
      routers: 10.8.0.1
      domain-name-servers: 10.8.0.1
      classless-static-routes: "10.0.0.0/8 10.8.0.1"
    pools:
    - {range: 10.8.0.100-10.8.0.199}
=== several networks divide one subnet, and who is blocked at one server is served by another
/ip address
add address=10.7.0.1/24 interface=main network=10.7.0.0
/ip pool
add name=a ranges=10.7.0.230-10.7.0.239
add name=b ranges=10.8.0.100-10.8.0.199
/ip dhcp-server
add address-pool=a interface=main lease-time=1h name=main
add address-pool=b interface=guests lease-time=1h name=guests
/ip dhcp-server lease
add address=10.7.0.10 mac-address=02:00:00:00:00:01 server=main
add address=10.7.0.70 mac-address=02:00:00:00:00:02 server=main
add address=10.8.0.10 block-access=yes mac-address=02:00:00:00:00:01 server=guests
/ip dhcp-server network
add address=10.7.0.0/27 dns-server=10.7.0.1 gateway=10.7.0.1 netmask=24 ntp-server=10.7.0.1
add address=10.7.0.64/26 dns-server=10.7.0.53 gateway=10.7.0.1 netmask=24
add address=10.7.0.224/27 dns-server=10.7.0.1 gateway=10.7.0.1 netmask=24
add address=10.8.0.0/25 dns-none=yes gateway=10.8.0.1 netmask=24
add address=10.8.0.128/25 dns-none=yes gateway=10.8.0.2 netmask=24
--- told
12 changed: the client 02:00:00:00:00:01 stays blocked in its network
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
--- made
networks:
- name: main
  authoritative: yes
  lease-time: 1h
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.230-10.7.0.239, options: {domain-name-servers: 10.7.0.1}}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.7.0.10, options: {domain-name-servers: 10.7.0.1, ntp-servers: 10.7.0.1}}
    - {hw-address: "02:00:00:00:00:02", address: 10.7.0.70, options: {domain-name-servers: 10.7.0.53}}
- name: guests
  authoritative: yes
  lease-time: 1h
  subnets:
  - subnet: 10.8.0.0/24
    pools:
    - {range: 10.8.0.100-10.8.0.127, options: {routers: 10.8.0.1}}
    - {range: 10.8.0.128-10.8.0.199, options: {routers: 10.8.0.2}}
classes:
- name: blocked-12
  match: {hw-address-prefix: "02:00:00:00:00:01", network: guests}
  block: yes
=== several matchers have one pool, which may be that of everybody
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add name=b ranges=10.7.0.50-10.7.0.59
/ip dhcp-server option
add code=67 name=bios value="'undionly.kpxe'"
add code=67 name=uefi value="'ipxe.efi'"
/ip dhcp-server option sets
add name=bios options=bios
add name=uefi options=uefi
/ip dhcp-server
add address-pool=a interface=ether2 name=lan
/ip dhcp-server matcher
add address-pool=a code=93 name=bios option-set=bios server=lan value=0x0000
add address-pool=a code=93 name=uefi option-set=uefi server=lan value=0x0007
add address-pool=b code=60 name=phone server=lan value=Phone
add address-pool=b code=60 matching-type=substring name=door server=lan value=Door
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes gateway=10.7.0.1 next-server=10.7.0.4
--- told
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    next-server: 10.7.0.4
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199, classes: [others-of-lan]}
    - {range: 10.7.0.50-10.7.0.59, classes: [phone, door]}
classes:
- name: bios
  match: {option: {client-system: "0x0000"}, network: lan}
  options:
    boot-file-name: undionly.kpxe
- name: uefi
  match: {option: {client-system: "0x0007"}, network: lan}
  options:
    boot-file-name: ipxe.efi
- name: phone
  match: {vendor-class: Phone, network: lan}
- name: door
  match: {vendor-class: {contains: Door}, network: lan}
- name: others-of-lan
  match: {not: {class: [phone, door]}}
=== a range may go on in the next network
/ip pool
add name=a ranges=10.7.0.10-10.7.2.50
/ip dhcp-server
add address-pool=a interface=ether2 name=lan
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes gateway=10.7.0.1
add address=10.7.1.0/24 dns-none=yes gateway=10.7.1.1
--- told
2 changed: a range goes up to the edge of its subnet, which no client can have: it is 10.7.0.10-10.7.0.254 here
2 changed: a range goes up to the edge of its subnet, which no client can have: it is 10.7.1.1-10.7.1.254 here
2 left out: the range 10.7.2.0-10.7.2.50 of the server lan: no /ip dhcp-server network is around it, so nobody gets its addresses; add the network there, export, and import again
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.10-10.7.0.254}
  - subnet: 10.7.1.0/24
    options:
      routers: 10.7.1.1
    pools:
    - {range: 10.7.1.1-10.7.1.254}
=== a lease of a server that is disabled is nobody's, and a smaller network has a boot file of its own
/ip pool
add name=p ranges=10.7.0.100-10.7.0.149
/ip dhcp-server
add address-pool=p interface=ether2 name=s1
add address-pool=p interface=ether3 name=s2 disabled=yes
/ip dhcp-server lease
add address=10.7.0.20 mac-address=02:00:00:00:00:01 server=s1
add address=10.7.0.21 mac-address=02:00:00:00:00:02 server=s2
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1
add address=10.7.0.96/27 boot-file-name=hall.img dns-server=10.7.0.1 gateway=10.7.0.1 netmask=24 next-server=10.7.0.4
--- told
5 left out: a server that is disabled
8 left out: a static lease whose server does not run
--- made
networks:
- name: s1
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.127, next-server: 10.7.0.4, boot-file: hall.img}
    - {range: 10.7.0.128-10.7.0.149}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.7.0.20}
=== a smaller network has nothing of the one around it, but what the server says
/ip pool
add name=p ranges=10.7.0.100-10.7.0.149
/ip dhcp-server option
add code=150 name=tftp value="'10.7.0.7'"
add code=42 name=ntp value="'10.7.0.8'"
/ip dhcp-server
add address-pool=p dhcp-option-set=all interface=ether2 name=s1
/ip dhcp-server option sets
add name=all options=tftp,ntp
/ip dhcp-server lease
add address=10.7.0.40 mac-address=02:00:00:00:00:01 server=s1
/ip dhcp-server network
add address=10.7.0.0/24 boot-file-name=all.img dns-server=10.7.0.1 domain=example.net gateway=10.7.0.1 next-server=10.7.0.4
add address=10.7.0.32/27 dns-server=10.7.0.2 gateway=10.7.0.1 netmask=24
add address=10.7.0.96/27 dns-none=yes gateway=10.7.0.1 netmask=24 ntp-server=10.7.0.9
--- told
15 changed: a network without a boot file inside of one with all.img: its clients get that file here; write it into a class for the clients that need it
14 changed: a network without a boot file inside of one with all.img: its clients get that file here; write it into a class for the clients that need it
--- made
networks:
- name: s1
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    next-server: 10.7.0.4
    boot-file: all.img
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
      domain-name: example.net
      tftp-server-address: 10.7.0.7
      ntp-servers: 10.7.0.8
    pools:
    - {range: 10.7.0.100-10.7.0.127, options: {domain-name-servers: {send: no}, domain-name: {send: no}}}
    - {range: 10.7.0.128-10.7.0.149}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.7.0.40, options: {domain-name-servers: 10.7.0.2, domain-name: {
          send: no}}}
=== machines boot from the router where no other server is named
/ip address
add address=10.7.0.1/24 interface=ether2
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add name=b ranges=10.8.0.100-10.8.0.199
/ip dhcp-server
add address-pool=a interface=ether2 name=lan
add address-pool=b interface=ether3 name=lab relay=255.255.255.255
/ip dhcp-server network
add address=10.7.0.0/24 boot-file-name=pxelinux.0 dns-none=yes gateway=10.7.0.1
add address=10.8.0.0/24 boot-file-name=pxelinux.0 dns-none=yes gateway=10.8.0.1
--- told
11 left out: no next-server for clients of 10.8.0.0/24: they boot from the router then, and the file does not say its address there; write next-server
8 changed: relay=255.255.255.255, which is any relay: here a relay is served when it has an address in a subnet of the settings, and its clients get addresses of that subnet; point each relay at the nodes
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    next-server: 10.7.0.1
    boot-file: pxelinux.0
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
- name: lab
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.8.0.0/24
    boot-file: pxelinux.0
    options:
      routers: 10.8.0.1
    pools:
    - {range: 10.8.0.100-10.8.0.199}
=== leases of a server may be in another network, or say its pool
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add name=b ranges=10.7.0.50-10.7.0.59
/ip dhcp-server
add address-pool=a interface=ether2 name=lan
/ip dhcp-server lease
add address=10.8.0.10 mac-address=02:00:00:00:00:01 server=lan
add address=a comment=desk mac-address=02:00:00:00:00:02 server=lan
add address=b mac-address=02:00:00:00:00:03 server=lan
add address=10.9.0.10 disabled=yes mac-address=02:00:00:00:00:04 server=lan
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes gateway=10.7.0.1
add address=10.8.0.0/24 dns-none=yes gateway=10.8.0.1
add address=10.9.0.0/24 dns-none=yes gateway=10.9.0.1
--- told
14 left out: the network 10.9.0.0/24, in which no running server has a pool or a lease
10 left out: a static lease that is disabled
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199, classes: [others-of-lan]}
    - {range: 10.7.0.50-10.7.0.59, classes: [pool-b]}
    reservations:
    - {hw-address: "02:00:00:00:00:02", comment: desk}
    - {hw-address: "02:00:00:00:00:03", classes: [pool-b]}
  - subnet: 10.8.0.0/24
    options:
      routers: 10.8.0.1
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.8.0.10}
    - {hw-address: "02:00:00:00:00:02", comment: desk}
    - {hw-address: "02:00:00:00:00:03", classes: [pool-b]}
classes:
- name: pool-b
- name: others-of-lan
  match: {not: {class: pool-b}}
=== a matcher keeps its clients to reserved addresses, and a menu goes on behind another one
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
network add address=10.7.0.0/24 dns-none=yes gateway=10.7.0.1
add address-pool=a interface=ether2 name=lan
matcher add address-pool=static-only code=60 name=camera server=lan value=camera
--- told
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199, classes: [others-of-lan]}
classes:
- name: camera
  match: {vendor-class: camera, network: lan}
- name: others-of-lan
  match: {not: {class: camera}}
=== name servers of IPv6 and the address 0.0.0.0 are none of the clients'
/ip dns
set servers=2001:db8::53,192.0.2.1
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
add address-pool=a interface=ether2 name=lan
/ip dhcp-server network
add address=10.7.0.0/24 gateway=0.0.0.0 next-server=0.0.0.0
--- told
8 changed: no dns-server for clients of 10.7.0.0/24: RouterOS hands out its own name servers then, which are written as they are in /ip dns: 192.0.2.1
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      domain-name-servers: 192.0.2.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
=== leases were shorter before version 7.9
# nov/09/2022 15:49:15 by RouterOS 7.6
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
add address-pool=a interface=bridge name=defconf
/ip dhcp-server network
add address=10.7.0.0/24 dns-none=yes gateway=10.7.0.1
--- told
--- made
networks:
- name: defconf
  authoritative: yes
  lease-time: 10m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
=== the clients of all matchers stay out of the pool of the others, however many they are
# 2024-01-02 by RouterOS 7.14
/ip pool
add name=p ranges=10.7.0.10-10.7.0.99
/ip dhcp-server network
add address=10.7.0.0/24 gateway=10.7.0.1 dns-server=10.7.0.1
/ip dhcp-server
add name=s interface=lan address-pool=p
/ip dhcp-server matcher
add name=m0 code=60 value=v0 server=s address-pool=static-only
add name=m1 code=60 value=v1 server=s address-pool=static-only
add name=m2 code=60 value=v2 server=s address-pool=static-only
add name=m3 code=60 value=v3 server=s address-pool=static-only
add name=m4 code=60 value=v4 server=s address-pool=static-only
add name=m5 code=60 value=v5 server=s address-pool=static-only
add name=m6 code=60 value=v6 server=s address-pool=static-only
add name=m7 code=60 value=v7 server=s address-pool=static-only
add name=m8 code=60 value=v8 server=s address-pool=static-only
add name=m9 code=60 value=v9 server=s address-pool=static-only
add name=m10 code=60 value=v10 server=s address-pool=static-only
add name=m11 code=60 value=v11 server=s address-pool=static-only
add name=m12 code=60 value=v12 server=s address-pool=static-only
add name=m13 code=60 value=v13 server=s address-pool=static-only
add name=m14 code=60 value=v14 server=s address-pool=static-only
add name=m15 code=60 value=v15 server=s address-pool=static-only
add name=m16 code=60 value=v16 server=s address-pool=static-only
add name=m17 code=60 value=v17 server=s address-pool=static-only
add name=m18 code=60 value=v18 server=s address-pool=static-only
add name=m19 code=60 value=v19 server=s address-pool=static-only
add name=m20 code=60 value=v20 server=s address-pool=static-only
add name=m21 code=60 value=v21 server=s address-pool=static-only
add name=m22 code=60 value=v22 server=s address-pool=static-only
add name=m23 code=60 value=v23 server=s address-pool=static-only
add name=m24 code=60 value=v24 server=s address-pool=static-only
add name=m25 code=60 value=v25 server=s address-pool=static-only
add name=m26 code=60 value=v26 server=s address-pool=static-only
add name=m27 code=60 value=v27 server=s address-pool=static-only
add name=m28 code=60 value=v28 server=s address-pool=static-only
add name=m29 code=60 value=v29 server=s address-pool=static-only
add name=m30 code=60 value=v30 server=s address-pool=static-only
add name=m31 code=60 value=v31 server=s address-pool=static-only
add name=m32 code=60 value=v32 server=s address-pool=static-only
--- told
--- made
networks:
- name: s
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.10-10.7.0.99, classes: [others-of-s]}
classes:
- name: m0
  match: {vendor-class: v0, network: s}
- name: m1
  match: {vendor-class: v1, network: s}
- name: m2
  match: {vendor-class: v2, network: s}
- name: m3
  match: {vendor-class: v3, network: s}
- name: m4
  match: {vendor-class: v4, network: s}
- name: m5
  match: {vendor-class: v5, network: s}
- name: m6
  match: {vendor-class: v6, network: s}
- name: m7
  match: {vendor-class: v7, network: s}
- name: m8
  match: {vendor-class: v8, network: s}
- name: m9
  match: {vendor-class: v9, network: s}
- name: m10
  match: {vendor-class: v10, network: s}
- name: m11
  match: {vendor-class: v11, network: s}
- name: m12
  match: {vendor-class: v12, network: s}
- name: m13
  match: {vendor-class: v13, network: s}
- name: m14
  match: {vendor-class: v14, network: s}
- name: m15
  match: {vendor-class: v15, network: s}
- name: m16
  match: {vendor-class: v16, network: s}
- name: m17
  match: {vendor-class: v17, network: s}
- name: m18
  match: {vendor-class: v18, network: s}
- name: m19
  match: {vendor-class: v19, network: s}
- name: m20
  match: {vendor-class: v20, network: s}
- name: m21
  match: {vendor-class: v21, network: s}
- name: m22
  match: {vendor-class: v22, network: s}
- name: m23
  match: {vendor-class: v23, network: s}
- name: m24
  match: {vendor-class: v24, network: s}
- name: m25
  match: {vendor-class: v25, network: s}
- name: m26
  match: {vendor-class: v26, network: s}
- name: m27
  match: {vendor-class: v27, network: s}
- name: m28
  match: {vendor-class: v28, network: s}
- name: m29
  match: {vendor-class: v29, network: s}
- name: m30
  match: {vendor-class: v30, network: s}
- name: m31
  match: {vendor-class: v31, network: s}
- name: m32
  match: {vendor-class: v32, network: s}
- name: others-of-s
  match: {not: {class: [m0, m1, m2, m3, m4, m5, m6, m7, m8, m9, m10, m11, m12, m13, m14, m15, m16, m17, m18, m19,
        m20, m21, m22, m23, m24, m25, m26, m27, m28, m29, m30, m31, m32]}}
=== a server without a pool has the subnets of its leases before others do
# 2024-01-02 by RouterOS 7.14
/ip pool
add name=p ranges=10.7.0.10-10.7.0.99
/ip dhcp-server network
add address=10.7.0.0/24 gateway=10.7.0.1 dns-server=10.7.0.1
add address=10.8.0.0/24 gateway=10.8.0.1 dns-server=10.7.0.1
/ip dhcp-server
add name=a interface=lan address-pool=p
add name=b interface=lan2 address-pool=static-only
/ip dhcp-server lease
add address=10.8.0.5 mac-address=02:00:00:00:00:01 server=a
add address=10.8.0.6 mac-address=02:00:00:00:00:02 server=b
--- told
11 left out: a lease of the server a with an address in a subnet of another one: its client does not get it; write a reservation with another address into the network of a
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
--- made
networks:
- name: a
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.10-10.7.0.99}
- name: b
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.8.0.0/24
    options:
      routers: 10.8.0.1
      domain-name-servers: 10.7.0.1
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.8.0.5}
    - {hw-address: "02:00:00:00:00:02", address: 10.8.0.6}
=== scripts and queues are told, and what no server uses is not
# by RouterOS 7.16
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
add comment="for the tunnel" name=vpn ranges=10.9.0.2-10.9.0.99
/ip dhcp-server option
add code=66 name=old value="'10.7.0.5'"
/ip dhcp-server
add add-dns-entries-suffix=lan address-pool=a allow-dual-stack-queue=yes dynamic-lease-identifiers=client-mac insert-queue-before=bottom \
    interface=b lease-script=":log info \$leaseActIP" name=lan parent-queue=guests use-reconfigure=yes brand-new=7 add-arp=no
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1 brand-new=8
/ip dhcp-server lease
add address=10.7.0.5 address-lists=guests client-id=1:2:3:4 mac-address=02:00:00:00:00:01 queue-type=default rate-limit=5M/5M server=lan
add address=10.7.0.6 disabled=yes mac-address=02:00:00:00:00:02 rate-limit=5M/5M server=lan
--- told
14 left out: a static lease that is disabled
8 left out: lease-script=:log info $leaseActIP of a server: the old server ran this script for each lease, and Leasehold does not: let a hook do its work (MONITORING.md)
8 left out: parent-queue=guests of a server: the router made queues that limit the speed of its clients, and Leasehold makes none: add queues for their addresses on the router
8 left out: use-reconfigure=yes of a server: the nodes cannot make a client renew, so a change waits until it does
8 left out: brand-new=7 of a server
11 left out: brand-new=8 of a network
13 changed: rate-limit=5M/5M of 10.7.0.5: the router needs a queue in its place; next step, when its DHCP server is off: /queue simple add name=lease-10.7.0.5 target=10.7.0.5/32 max-limit=5M/5M limit-at=5M/5M queue=default/default
13 changed: the nodes publish the address list "guests", and each router must fetch it (FIREWALL.md)
0 changed: the files do not tell from which addresses the routers reach the nodes: check routers below address-lists, for no other address gets the lists
--- made
address-lists:
  routers: [10.7.0.1]
  secret: the-secret-of-the-lists
  lists:
  - {name: guests, tag: guests}
networks:
- name: lan
  authoritative: yes
  match-client-id: no
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.7.0.5, tags: [rate-limit.5m-5m, guests]}
=== a static lease keeps its client-id only if that tells it from another with the MAC address
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
add address-pool=a interface=b name=lan
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1
/ip dhcp-server lease
add address=10.7.0.5 client-id=ff:1:2:3 mac-address=02:00:00:00:00:01 server=lan
add address=10.7.0.6 client-id=ff:1:2:4 mac-address=02:00:00:00:00:02 server=lan
add address=10.7.0.7 client-id=1:2:0:0:0:0:2 mac-address=02:00:00:00:00:02 server=lan
--- told
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.7.0.5}
    - {hw-address: "02:00:00:00:00:02", client-id: "ff:01:02:04", address: 10.7.0.6}
    - {hw-address: "02:00:00:00:00:02", address: 10.7.0.7}
=== a DHCPv6 server joins the network on its interface, with pools, options and bindings
# 2026-03-01 10:00:00 by RouterOS 7.20
/ip pool
add name=four ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
add address-pool=four interface=bridge name=lan
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1
/ipv6 pool
add name=hosts prefix=2001:db8:7::/120 prefix-length=128
add name=routers prefix=2001:db8:8000::/40 prefix-length=56
/ipv6 address
add address=2001:db8:7::1 interface=bridge
/ipv6 dhcp-server option
add code=23 name=dns1 value="'2001:db8::53'"
add code=23 name=dns2 value=0x20010db8000000000000000000000054
add code=24 name=search value="0x07'example'0x03'net'0x00"
add code=59 name=boot value="'tftp://[2001:db8::69]/ipxe.efi'"
/ipv6 dhcp-server option sets
add name=usual options=dns1,dns2,search
/ipv6 dhcp-server
add address-pool=hosts dhcp-option=usual interface=bridge lease-time=1d name=lan6 preference=10 \
    prefix-pool=routers rapid-commit=no
/ipv6 dhcp-server binding
add address=2001:db8:7::1234/128 comment="Hall 2" dhcp-option=boot duid=0x00030001020000000001 \
    ia-type=na iaid=1 life-time=1d prefix-pool=hosts server=lan6
add address=2001:db8:8000:100::/56 duid=0x00030001020000000001 ia-type=pd iaid=2 server=lan6
add address=2001:db8:9000::/48 duid=0x020000000002 iaid=1 life-time=1w rate-limit=10M/10M
add address=2001:db8:8000:300::/56 duid=0x2b7e1a44020000000003 iaid=1 server=lan6
add address=2001:db8:8000:400::/56 disabled=yes duid=0x00030001020000000004 iaid=1 server=lan6
--- told
21 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
27 changed: a binding whose duid has six octets and no type: they are taken for the MAC address of its client
28 left out: a binding whose duid "0x2b7e1a44020000000003" is no whole DUID: its client gets another prefix or address; write a reservation with the DUID that it sends
29 left out: a static binding that is disabled
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
27 left out: rate-limit=10M/10M of a binding: the router made queues that limit the speed of its clients, and Leasehold makes none: add queues for their addresses on the router
26 changed: a host: line 24 is for the same client in the same network; the two become one reservation
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
  ipv6:
    preference: 10
    lease-time: {default: 1d, min: 1d, max: 1d}
    preferred: "90%"
    options:
      dns-servers: ["2001:db8::53", "2001:db8::54"]
      domain-search: example.net
    subnets:
    - subnet: "2001:db8:7::/64"
      pools:
      - {range: "2001:db8:7::2-2001:db8:7::ff"}
    delegation:
    - {prefix: "2001:db8:8000::/40", length: 56}
    reservations:
    - {duid: "00:03:00:01:02:00:00:00:00:01", address6: "2001:db8:7::1234", prefixes: ["2001:db8:8000:100::/56"],
      comment: "Hall 2", options: {boot-file-url: "tftp://[2001:db8::69]/ipxe.efi"}}
    - {hw-address: "02:00:00:00:00:02", prefixes: ["2001:db8:9000::/48"], classes: [lease-1w]}
classes:
- name: lease-1w
  lease-time: 1w
=== before 7.17 address-pool has the prefixes, and servers of one name may be on two links
/ip pool
add name=four ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
add address-pool=four interface=ether2 name=server1
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1
/ip dns
set servers=192.0.2.53,2001:db8::53
/ipv6 pool
add name=a prefix=2001:db8:a000::/40 prefix-length=48
add name=b prefix=2001:db8:b000::/56 prefix-length=64
/ipv6 address
add address=::1 from-pool=b interface=ether4
/ipv6 dhcp-server
add address-pool=a interface=ether3 name=server1
add address-pool=b binding-script=":log info x" interface=ether4 name=server2
add address-pool=a interface=ether5 name=server3
/ipv6 dhcp-server binding
add address=2001:db8:b000:5::/64 duid=0x00030001020000000001 iaid=1 server=all
--- told
15 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
16 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
13 left out: from-pool=b: the router took a prefix of this pool for itself, and here a client may get that; give the interface a fixed prefix outside the pool
17 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
16 left out: binding-script=:log info x of a DHCPv6 server: the old server ran this script for each lease, and Leasehold does not: let a hook do its work (MONITORING.md)
15 changed: the network server1-ipv6 has IPv6 alone: if it is on the link of a network of IPv4, join them; --map ether3=NAME does that
16 changed: the network server2 has IPv6 alone: if it is on the link of a network of IPv4, join them; --map server2=NAME does that
17 changed: the network server3 has IPv6 alone: if it is on the link of a network of IPv4, join them; --map server3=NAME does that
10 left out: a pool of prefixes: the pool of prefixes 2001:db8:a000::/40 overlaps the pool of prefixes 2001:db8:a000::/40 of network server1-ipv6
--- made
networks:
- name: server1
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
- name: server1-ipv6
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    options:
      dns-servers: "2001:db8::53"
    delegation:
    - {prefix: "2001:db8:a000::/40", length: 48}
- name: server2
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    options:
      dns-servers: "2001:db8::53"
    delegation:
    - {prefix: "2001:db8:b000::/56", length: 64}
    reservations:
    - {duid: "00:03:00:01:02:00:00:00:00:01", prefixes: ["2001:db8:b000:5::/64"]}
- name: server3
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    options:
      dns-servers: "2001:db8::53"
=== the pool of a DHCPv6 client is a named prefix, and what the file does not say whole is left out
/ipv6 dhcp-client
add interface=ether1 pool-name=provider request=prefix
/ipv6 pool
add name=ppp prefix=2001:db8:c000::/40 prefix-length=56
/ppp profile
add dhcpv6-pd-pool=ppp name=customers on-up="/ipv6 dhcp-server binding print"
/ipv6 dhcp-server
add address-pool=provider interface=bridge name=home
add disabled=yes interface=ether5 name=old
set [ find name=home ] lease-time=1h
/ipv6 dhcp-server binding
add address=2001:db8:1::/64 duid=0x00030001020000000001 iaid=1 server=old
--- told
6 changed: the script in on-up of /ppp profile "customers" works with the router's DHCP server: that will be off, so turn the script off or adapt it; one that copies leases is no longer needed
6 left out: dhcpv6-pd-pool=ppp: the router starts a DHCPv6 server for each PPP session; leave these clients and their pool to it
10 left out: /ipv6 dhcp-server set: only "add" is imported; write what it changes into the settings
8 changed: the IPv6 pool provider is taken for a /56: if /ipv6 pool print shows another length, add it to the DHCPv6 client in the file, as in prefix-hint=::/48, and import again
8 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
9 left out: a server that is disabled
12 left out: a static binding whose server does not run
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
2 left out: the value of the prefix provider, a /56: nobody gets a lease in it until you add from and router under prefixes, or the router calls leasehold prefix set (IPV6.md)
--- made
prefixes:
- {name: provider, length: 56}
networks:
- name: home
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    delegation:
    - {prefix: "provider::/56", length: 64}
=== the router keeps the lower half of the provider's prefix
/ipv6 dhcp-client
add interface=ether1 pool-name="My ISP" pool-prefix-length=60 prefix-hint=::/48 request=prefix
/ipv6 address
add address=::1 from-pool="My ISP" interface=bridge
/ipv6 dhcp-server
add interface=bridge name=lan prefix-pool="My ISP"
/ipv6 dhcp-server binding
add address=2001:db8:7:8010::/60 duid=0x00030001020000000001 iaid=1 server=lan
--- told
2 changed: from-pool=My ISP: the router takes prefixes of this pool for itself, so clients get only its upper half, my-isp:8000::/49; check with /ipv6 pool used print that the router has none there
6 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
8 changed: the binding of 2001:db8:7:8010::/60 stays fixed: if it lies in the provider's prefix, write it with the name of that prefix, or the nodes refuse the provider's prefix
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
2 left out: the value of the prefix my-isp, a /48: nobody gets a lease in it until you add from and router under prefixes, or the router calls leasehold prefix set (IPV6.md)
--- made
prefixes:
- {name: my-isp, length: 48}
networks:
- name: lan
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    delegation:
    - {prefix: "my-isp:8000::/49", length: 60}
    reservations:
    - {duid: "00:03:00:01:02:00:00:00:00:01", prefixes: ["2001:db8:7:8010::/60"]}
=== a pool with from-pool is a part of that pool
/ipv6 dhcp-client
add interface=ether1 pool-name=isp prefix-hint=::/56 request=prefix
/ipv6 pool
add from-pool=isp name=hosts prefix=0:0:0:3::/64 prefix-length=128
add from-pool=isp name=routers prefix=0:0:0:c0::/58 prefix-length=62
add name=own prefix=2001:db8:7::/48 prefix-length=56
add from-pool=own name=part prefix=0:0:0:100::/56 prefix-length=60
add from-pool=isp name=beyond prefix=0:0:0:100::/64 prefix-length=128
add from-pool=loop name=loop prefix=::/60 prefix-length=64
/ipv6 dhcp-server
add address-pool=hosts interface=bridge name=lan prefix-pool=routers
add address-pool=beyond interface=ether3 name=lab prefix-pool=part
add address-pool=missing interface=ether4 name=none prefix-pool=loop
--- told
11 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
8 problem: the IPv6 pool beyond: its prefix does not fit into its from-pool; nobody gets it
12 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
13 left out: the IPv6 pool missing: the file has neither it nor a DHCPv6 client that fills it; export all of /ipv6, and import again
9 problem: the IPv6 pool loop: its prefix does not fit into its from-pool; nobody gets it
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
13 left out: the network none: no subnet of the file is in it, so nobody is served there; add its subnet and import again
2 left out: the value of the prefix isp, a /56: nobody gets a lease in it until you add from and router under prefixes, or the router calls leasehold prefix set (IPV6.md)
--- made
prefixes:
- {name: isp, length: 56}
networks:
- name: lan
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    subnets:
    - subnet: "isp:3::/64"
      pools:
      - {range: "::-::ffff:ffff:ffff:ffff"}
    delegation:
    - {prefix: "isp:c0::/58", length: 62}
- name: lab
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    delegation:
    - {prefix: "2001:db8:7:100::/56", length: 60}
=== servers that share a pool get a part each, without the subnets that the router has pinned
/ipv6 dhcp-client
add interface=ether1 pool-name=isp prefix-hint=::/60 request=prefix
/ipv6 address
add address=::1 from-pool=isp interface=home
add address=::f:0:0:0:1/64 from-pool=isp interface=cameras
add address=::8:0:0:0:1 disabled=yes from-pool=isp interface=unused
/ipv6 dhcp-server
add interface=home name=home prefix-pool=isp
add address-pool=isp interface=lab name=lab
add disabled=yes interface=unused name=unused prefix-pool=isp
--- told
2 changed: from-pool=isp: the router takes prefixes of this pool for itself, so clients get only its upper half, isp:8::/61; check with /ipv6 pool used print that the router has none there
8 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
2 changed: from-pool=isp: the router takes prefixes of this pool for itself, so clients get only its upper half, isp:8::/61; check with /ipv6 pool used print that the router has none there
9 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
10 left out: a server that is disabled
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
8 changed: the network home shared its pool of prefixes with others: it has isp:8::/62 here, and leases outside that cannot be imported
9 changed: the network lab shared its pool of prefixes with others: it has isp:c::/62 here, and leases outside that cannot be imported
2 changed: the pool of prefixes isp:c::/62 has a subnet in it: nobody gets the prefix with that, and the others are several pools here
2 left out: the value of the prefix isp, a /60: nobody gets a lease in it until you add from and router under prefixes, or the router calls leasehold prefix set (IPV6.md)
--- made
prefixes:
- {name: isp, length: 60}
networks:
- name: home
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    delegation:
    - {prefix: "isp:8::/62", length: 64}
- name: lab
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    delegation:
    - {prefix: "isp:c::/63", length: 64}
    - {prefix: "isp:e::/64", length: 64}
=== a pool that does not say its part has a name of its own, and none is longer than its prefixes
/ipv6 dhcp-client
add interface=ether1 pool-name=isp prefix-hint=::/56 request=prefix
add interface=ether2 pool-name=wide pool-prefix-length=48 request=prefix
/ipv6 pool
add from-pool=isp name=hosts prefix-length=128
/ipv6 address
add address=::1 from-pool=hosts from-pool-policy=without-acquire interface=bridge
/ipv6 dhcp-server
add address-pool=hosts interface=bridge name=lan prefix-pool=wide
--- told
5 changed: the IPv6 pool hosts is a named prefix of its own, because the file does not say which part of its from-pool it is; if the settings name both, add that part, as in prefix=0:0:0:3::/64, and import again
9 changed: the IPv6 pool wide is taken for a /48: if /ipv6 pool print shows another length, add it to the DHCPv6 client in the file, as in prefix-hint=::/48, and import again
9 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
5 left out: the value of the prefix hosts, a /64: nobody gets a lease in it until you add from and router under prefixes, or the router calls leasehold prefix set (IPV6.md)
3 left out: the value of the prefix wide, a /48: nobody gets a lease in it until you add from and router under prefixes, or the router calls leasehold prefix set (IPV6.md)
--- made
prefixes:
- {name: hosts, length: 64}
- {name: wide, length: 48}
networks:
- name: lan
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    subnets:
    - subnet: "hosts::/64"
      pools:
      - {range: "::-::ffff:ffff:ffff:ffff"}
    delegation:
    - {prefix: "wide::/48", length: 48}
=== a lease without an address is for the subnets of its server, or without one for all
/ip address
add address=10.7.0.1/24 interface=e1
add address=10.8.0.1/24 interface=e2
/ip dhcp-server
add interface=e1 name=one
add interface=e2 name=two
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1
add address=10.8.0.0/24 dns-server=10.7.0.1
/ip dhcp-server lease
add mac-address=02:00:00:00:00:01 lease-time=1h
add mac-address=02:00:00:00:00:02 lease-time=1h server=two
--- told
0 changed: let your firewall pass pings from the nodes to the clients: like RouterOS, they check that an address is unused
--- made
networks:
- name: one
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      domain-name-servers: 10.7.0.1
- name: two
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.8.0.0/24
    options:
      domain-name-servers: 10.7.0.1
    reservations:
    - {hw-address: "02:00:00:00:00:02", classes: [lease-1h]}
classes:
- name: lease-1h
  lease-time: 1h
reservations:
- {hw-address: "02:00:00:00:00:01", classes: [lease-1h]}
=== the address lists of DHCPv6 are the same lists, without the delegated prefixes
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
add address-lists=both,four address-pool=a interface=b name=lan
/ip address
add address=10.7.0.1/24 interface=b
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1
/ipv6 pool
add name=hosts prefix=2001:db8:1::/112 prefix-length=128
add name=homes prefix=2001:db8:100::/48 prefix-length=56
/ipv6 dhcp-server
add address-lists=both,six address-pool=hosts interface=b name=lan6 prefix-pool=homes
/ipv6 dhcp-server binding
add address=2001:db8:100:100::/56 address-lists=sites duid=0x00030001020000000001 server=lan6
add address=2001:db8:1::5 address-lists=admins duid=0x00030001020000000001 server=lan6
/ip firewall filter
add chain=forward src-address-list=six
add chain=forward src-address-list=both
/ipv6 firewall filter
add chain=input src-address-list=admins
add chain=forward src-address-list=four
--- told
13 left out: the routes of delegated prefixes, which the router made as their server: let it relay to the nodes, or see Routes of prefixes in IPV6.md
15 left out: the address list "sites" loses 2001:db8:100:100::/56, because the nodes publish no delegated prefix: add a fixed entry under /ipv6 firewall address-list
0 left out: the DUID of the old server: its clients renew in vain, and keep their leases only when they rebind; write it as server-duid (/ipv6 dhcp-server print detail shows it)
16 changed: a host: line 15 is for the same client in the same network; the two become one reservation
16 changed: the nodes publish the address list "admins", and each router must fetch it (FIREWALL.md)
16 changed: after a restart of a router, the address list "admins" is empty until a node answers: meanwhile the IPv6 input rule in line 21 (accept) does not admit its clients
13 left out: the address list "both" loses the prefixes of lan, because the nodes publish no delegated prefix: add a fixed entry under /ipv6 firewall address-list
4 changed: the nodes publish the address list "both", and each router must fetch it (FIREWALL.md)
4 changed: after a restart of a router, the address list "both" is empty until a node answers: meanwhile the forward rule in line 19 (accept) does not admit its clients
22 problem: this rule will match all clients of lan, which were on the address list "four" only in IPv4, because a list has both families; if it must not, give it a list of another name
4 changed: the nodes publish the address list "four", and each router must fetch it (FIREWALL.md)
4 changed: after a restart of a router, the address list "four" is empty until a node answers: meanwhile the IPv6 forward rule in line 22 (accept) does not admit its clients
13 left out: the address list "six" loses the prefixes of lan, because the nodes publish no delegated prefix: add a fixed entry under /ipv6 firewall address-list
18 problem: this rule will match all clients of lan, which were on the address list "six" only in IPv6, because a list has both families; if it must not, give it a list of another name
13 changed: the nodes publish the address list "six", and each router must fetch it (FIREWALL.md)
13 changed: after a restart of a router, the address list "six" is empty until a node answers: meanwhile the forward rule in line 18 (accept) does not admit its clients
0 changed: the files do not tell from which addresses the routers reach the nodes: check routers below address-lists, for no other address gets the lists
--- made
address-lists:
  routers: [10.7.0.1]
  secret: the-secret-of-the-lists
  lists:
  - {name: admins, tag: admins}
  - {name: both, networks: [lan]}
  - {name: four, networks: [lan]}
  - {name: six, networks: [lan]}
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
  ipv6:
    preference: 255
    rapid-commit: yes
    lease-time: {default: 3d, min: 3d, max: 3d}
    preferred: "90%"
    subnets:
    - subnet: "2001:db8:1::/64"
      pools:
      - {range: "2001:db8:1::-2001:db8:1::ffff"}
    delegation:
    - {prefix: "2001:db8:100::/48", length: 56}
    reservations:
    - {duid: "00:03:00:01:02:00:00:00:00:01", address6: "2001:db8:1::5", prefixes: ["2001:db8:100:100::/56"], tags: [
        admins]}
=== address lists become tags and lists, and the report says what the rules do while one is empty
/ip pool
add name=a ranges=10.7.0.100-10.7.0.199
/ip dhcp-server
add address-lists=leased address-pool=a interface=b name=lan
/ip address
add address=192.0.2.7/24 interface=wan
add address=10.7.0.1/24 interface=b
/ip dhcp-server network
add address=10.7.0.0/24 dns-server=10.7.0.1 gateway=10.7.0.1
/ip dhcp-server lease
add address=10.7.0.5 address-lists="VIP,vip,dhcp-server,\D1\EA\EB\E0\E4" mac-address=02:00:00:00:00:01 server=lan
add address-lists=leased mac-address=02:00:00:00:00:02 server=lan
add address=10.7.0.6 address-lists=dropped mac-address=02:00:00:00:00:01 rate-limit=1M server=lan
add address=10.7.0.7 mac-address=02:00:00:00:00:03 rate-limit="1000M/1000M 2000M/2000M 1500M/1500M 16s/16s 8 100M/100M" server=lan
add address=10.7.0.8 mac-address=02:00:00:00:00:04 rate-limit="\$x" server=lan
/ip firewall filter
add action=drop chain=forward src-address-list=!leased
add action=drop chain=forward disabled=yes src-address-list=vip
add chain=input src-address-list=VIP
add action=reject chain=forward dst-address-list=VIP
/ip firewall mangle
add action=mark-routing chain=prerouting new-routing-mark=fast src-address-list=VIP
add action=mark-routing chain=prerouting new-routing-mark=slow src-address-list=!VIP
--- told
15 left out: rate-limit=$x of 10.7.0.8: that is no rate
13 left out: a host with the address 10.7.0.6: line 11 is for the same client, and wins
14 changed: rate-limit=1000M/1000M 2000M/2000M 1500M/1500M 16s/16s 8 100M/100M of 10.7.0.7: the router needs a queue in its place; next step, when its DHCP server is off: /queue simple add name=lease-10.7.0.7 target=10.7.0.7/32 max-limit=1000M/1000M limit-at=100M/100M burst-limit=2000M/2000M burst-threshold=1500M/1500M burst-time=16s/16s priority=8/8
11 changed: the nodes publish the address list "VIP", and each router must fetch it (FIREWALL.md)
11 changed: after a restart of a router, the address list "VIP" is empty until a node answers: meanwhile the input rule in line 19 (accept) does not admit its clients; the forward rule in line 20 (reject) does not block its clients; the prerouting rule in line 22 (mark-routing) skips its clients; further rules that name it: 1
11 changed: the nodes publish the address list "vip", and each router must fetch it (FIREWALL.md)
11 changed: the nodes publish the address list "dhcp-server", and each router must fetch it (FIREWALL.md)
11 changed: the nodes publish the address list "Склад", and each router must fetch it (FIREWALL.md)
12 changed: the nodes publish the address list "leased", and each router must fetch it (FIREWALL.md)
12 changed: after a restart of a router, the address list "leased" is empty until a node answers: meanwhile the forward rule in line 17 (drop) blocks its clients too
0 changed: the files do not tell from which addresses the routers reach the nodes: check routers below address-lists, for no other address gets the lists
--- made
address-lists:
  routers: [10.7.0.1]
  secret: the-secret-of-the-lists
  lists:
  - {name: VIP, tag: vip}
  - {name: vip, tag: list-d923bd48}
  - {name: dhcp-server, tag: list-d427b6a9}
  - {name: "Склад", tag: list-f76aacf5}
  - {name: leased, tag: leased, networks: [lan]}
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.7.0.0/24
    options:
      routers: 10.7.0.1
      domain-name-servers: 10.7.0.1
    pools:
    - {range: 10.7.0.100-10.7.0.199}
    reservations:
    - {hw-address: "02:00:00:00:00:01", address: 10.7.0.5, tags: [vip, list-d923bd48, list-d427b6a9, list-f76aacf5]}
    - {hw-address: "02:00:00:00:00:02", tags: [leased]}
    - {hw-address: "02:00:00:00:00:03", address: 10.7.0.7, tags: [rate-limit.1000m-1000m]}
    - {hw-address: "02:00:00:00:00:04", address: 10.7.0.8}
=== a network that has only the pool of a matcher is not left out
/ip pool
add name=loaders ranges=10.3.0.201-10.3.0.206
/ip dhcp-server
add interface=bridge name=lan
/ip dhcp-server matcher
add address-pool=loaders code=60 name=loaders server=lan value=LOADER
/ip dhcp-server network
add address=10.3.0.0/24 dns-server=10.3.0.1 gateway=10.3.0.1
--- told
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.3.0.0/24
    options:
      routers: 10.3.0.1
      domain-name-servers: 10.3.0.1
    pools:
    - {range: 10.3.0.201-10.3.0.206, classes: [loaders]}
classes:
- name: loaders
  match: {vendor-class: LOADER, network: lan}
=== what the router did for its clients beside DHCP is named
/interface ethernet
set [ find default-name=ether2 ] arp=reply-only
/ip pool
add name=a ranges=10.3.0.100-10.3.0.199
/ip dhcp-server
add add-arp=yes address-pool=a interface=ether2 name=lan use-radius=accounting
/ip dhcp-server alert
add disabled=no interface=ether2 on-alert=":log error rogue"
add disabled=yes interface=ether3
/ip dhcp-server lease
add address=10.3.0.5 mac-address=02:00:00:00:00:05 routes=10.9.0.0/24 server=lan
/ip dhcp-server network
add address=10.3.0.0/24 dns-server=10.3.0.1 gateway=10.3.0.1
--- told
8 changed: /ip dhcp-server alert takes the nodes for rogue servers, and runs its script: add their MAC addresses to valid-server, or disable it
6 left out: use-radius=accounting: the RADIUS server gets no more accounting of leases; let a hook report them (MONITORING.md)
6 left out: add-arp=yes: "ether2" has arp=reply-only, so the router reaches no client there once this server is off; first set arp=enabled
11 left out: routes=10.9.0.0/24 of a lease: the router loses its routes through this client; add them under /ip route
--- made
networks:
- name: lan
  authoritative: yes
  lease-time: 30m
  subnets:
  - subnet: 10.3.0.0/24
    options:
      routers: 10.3.0.1
      domain-name-servers: 10.3.0.1
    pools:
    - {range: 10.3.0.100-10.3.0.199}
    reservations:
    - {hw-address: "02:00:00:00:00:05", address: 10.3.0.5}

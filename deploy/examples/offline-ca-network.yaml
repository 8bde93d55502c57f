# The settings for the cluster of offline-ca-node.yaml. They are the same for all nodes, so you need
# this file on one node only. SETTINGS.md explains the keys, and
# `leasehold settings check network.yaml` reports all errors without applying anything.
networks:
  - name: lan
    authoritative: after-2s
    lease-time: 1h
    options: {domain-name-servers: [192.168.1.1], domain-name: example.net}
    subnets:
      - subnet: 192.168.1.0/24
        pools: [{range: 192.168.1.100-192.168.1.200, exclude: [192.168.1.150]}]
        options: {routers: [192.168.1.1]}
        reservations:
          - {hw-address: "02:00:00:00:00:01", address: 192.168.1.10, hostname: director}

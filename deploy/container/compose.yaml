# A server (docs/guides/INSTALL.md). ./leasehold stays empty, unless you write node.yaml yourself.
services:
  leasehold:
    image: leasehold:0.8.0
    network_mode: host # clients broadcast, and the node has the host's addresses
    environment: # as given to `up`, unless you write NAME=VALUE here
      - LEASEHOLD_JOIN
      - LEASEHOLD_ADDRESS
      - LEASEHOLD_FORGOT_PASSWORD
      - TZ
    restart: always # Debian 13's Podman starts no other at boot
    logging: {driver: journald} # Docker's own log has no limit, and a power cut can break it
    cap_drop: [ALL]
    cap_add: [NET_ADMIN, NET_BIND_SERVICE, NET_RAW]
    read_only: true
    tmpfs: [/run, /tmp]
    volumes:
      - ./leasehold:/etc/leasehold
      - data:/var/lib/leasehold
volumes:
  data:

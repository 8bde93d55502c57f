# The name of the cluster. Its certificates contain it.
leasehold_cluster: office
# The inventory group with the nodes. Each host needs its own leasehold_node.
leasehold_group: leasehold
# Address and port on which a node listens for the others.
leasehold_address: "{{ ansible_host }}"
leasehold_port: 6767
# The package: a file on the control node.
leasehold_package: leasehold.deb
# The interfaces of each node, and their networks.
leasehold_links: [{interface: eth0, network: lan}]
# True for a host that stores the leases and votes, but answers no clients. It ignores leasehold_links.
leasehold_witness: false
# The notify section of node.yaml, and its secret files: {NAME: content} becomes /etc/leasehold/NAME.
leasehold_notify: {}
leasehold_notify_secrets: {}
# The first settings: a file on the control node. Change them later with `leasehold settings edit`.
leasehold_settings: network.yaml
# The CA: a directory on the control node. It stays here; keep a copy.
leasehold_pki: pki
# The program that creates the certificates on the control node. It is part of the package.
leasehold_program: leasehold

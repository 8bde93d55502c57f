# The name of the cluster. Its certificates contain it.
leasehold_cluster: office
# The inventory group with the nodes. Each host needs its own leasehold_node.
leasehold_group: leasehold
# Address and port on which a node listens for the others.
leasehold_address: "{{ ansible_host }}"
leasehold_port: 6767
# The package: a file on this machine.
leasehold_package: leasehold.deb
# The interfaces of each node, and their networks.
leasehold_links: [{interface: eth0, network: lan}]
# The first settings: a file on this machine. Change them later with `leasehold settings edit`.
leasehold_settings: network.yaml
# The CA: a folder on this machine. It stays here; keep a copy.
leasehold_pki: pki
# The program that creates the certificates on this machine. It is part of the package.
leasehold_program: leasehold
